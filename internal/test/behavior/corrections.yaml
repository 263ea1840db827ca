# Intended differences from the latest release. List only corrections of wrong results.
#
# Copy the names of the cases and their changes from the output of .ci/behavior. A * stands for any text.

- reason: A dead private endpoint remained in Azure, although a host name that may work protects only its registration.
  cases: ['Go, overlapping networks: clean up (Disconnected in an overlap)']
  changes:
    - 'result: "azure=[staging tidb] tidbcloud=[staging tidb]" -> "azure=[staging] tidbcloud=[staging tidb]"'
    - 'time: 1m0s -> *'
    - 'requests: 19 -> *'
