# Intended differences from the latest release. List only corrections of wrong results.
#
# Copy the names of the cases and their changes from the output of .ci/behavior. A * stands for any text.

- reason: The endpoint was reported as disconnected, although its registration remained at another cluster.
  cases: ['wrong target: disconnect waiting --cluster shop --no-azure --yes -o json']
  changes: ['stdout.disconnected: true -> false']

- reason: A filter that can never match gave an empty list, which hid broken endpoints.
  cases: ['wrong target: status -A *']
  changes: ['exit: 0 -> 2', 'stdout: {"endpoints":[]} -> ""']

- reason: A filter that can never match was reported as a lack of connected endpoints.
  cases: ['wrong target: export -A --subscription Production -o json']
  changes: ['error.code: "Unexpected" -> "InvalidArgument"', 'error.exitCode: 1 -> 2', 'exit: 1 -> 2']
