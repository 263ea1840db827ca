# Runs commands of the Azure CLI that Debian installed, one for each line of standard
# input, which is a JSON list of arguments; answers each with a line of JSON. Loading
# the CLI takes longer than most commands, so it is loaded once, and every command runs
# in a process forked from there. See debian.py for the version that is named.
import atexit
import gc
import importlib
import json
import os
import runpy
import sys
import tempfile

from azure.cli.core.profiles import ResourceType, _shared

_shared.AZURE_API_PROFILES["latest"][ResourceType.MGMT_NETWORK] = "2022-07-01"


def learn(names):
    """Imports what a command has imported, so that the next one finds it."""
    for name in names:
        if name not in sys.modules:
            try:
                importlib.import_module(name)
            except ImportError:
                pass  # another module has put it there under this name


def run(args, imported):
    """Runs a command and ends the process, without freeing each object first."""
    sys.argv, sys.stdin, status = ["az"] + args, open(os.devnull), 0
    try:
        runpy.run_module("azure.cli", run_name="__main__")
    except SystemExit as end:
        status = end.code or 0
    atexit._run_exitfuncs()
    imported.write("\n".join(sys.modules))
    for file in (sys.stdout, sys.stderr, imported):
        file.flush()
    os._exit(status)


def serve():
    """Answers requests."""
    for line in sys.stdin:
        with tempfile.TemporaryFile() as out, tempfile.TemporaryFile() as message, tempfile.TemporaryFile("w+") as imported:
            child = os.fork()
            if child == 0:
                for file, descriptor in ((open(os.devnull), 0), (out, 1), (message, 2)):
                    os.dup2(file.fileno(), descriptor)
                run(json.loads(line), imported)
            _, status = os.waitpid(child, 0)
            for file in (out, message, imported):
                file.seek(0)
            learn(imported.read().split())
            answer = {"out": out.read().decode(), "message": message.read().decode(), "status": os.waitstatus_to_exitcode(status)}
        print(json.dumps(answer), flush=True)


# A command ends before it needs a collection, which would copy all pages of the parent.
gc.disable()
serve()
