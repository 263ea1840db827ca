# Intended differences from the latest release. List only corrections of wrong results.
#
# Copy the names of the cases and their changes from the output of .ci/behavior. A * stands for any text.

- reason: >-
    If a requested pause does not fit in the timeout, the timeout is what ends the command.
    Running it again resumes the work, which is the meaning of exit code 4.
  cases: ['* throttled: * --timeout *']
  changes: ['exit: 1 -> 4', 'error.exitCode: 1 -> 4', 'error.code: "RateLimited" -> "Timeout"']

- reason: >-
    Exit code 3 and failed checks made a healthy endpoint look faulty. As after any other timeout,
    inspect prints an error and no report.
  cases: ['* throttled: inspect * --timeout *']
  changes: ['exit: 3 -> 4', 'stdout: {*} -> ""']

- reason: An entry that a pause keeps from finishing has timed out, like the command.
  cases: ['* throttled: fleet *']
  changes: ['stdout.endpoints[*].code: "RateLimited" -> "Timeout"']

- reason: An empty list of findings looked like a clean audit. As after any other timeout, audit prints no result.
  cases: ['* throttled: audit *']
  changes: ['stdout: {*} -> ""']

- reason: >-
    The suggested replacement made a dynamic IP address static. If Azure rejected that address, the
    old endpoint would already be deleted.
  cases: ['repair: connect *', 'repair: inspect *', 'failed acceptance: connect *']
  changes: ['*.command: "* --ip * --max-replacements *" -> "* --max-replacements *"']
