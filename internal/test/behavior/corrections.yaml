# Intended differences from the latest release. List only corrections of wrong results.
#
# Copy the names of the cases and their changes from the output of .ci/behavior. A * stands for any text.

- reason: A dead private endpoint remained in Azure, although a host name that may work protects only its registration.
  cases: ['Go, overlapping networks: clean up (Disconnected in an overlap)']
  changes:
    - 'result: "azure=[staging tidb] tidbcloud=[staging tidb]" -> "azure=[staging] tidbcloud=[staging tidb]"'
    - 'time: 1m0s -> *'
    - 'requests: 19 -> *'

- reason: A permanent failure of Verify seemed temporary, because a list that cannot change its result had failed.
  cases:
    - 'Go, all clusters unavailable: Endpoint.Verify (Rejected)'
    - 'Go, all clusters unavailable: Service.Verify (Rejected)'
    - 'Go, all clusters unavailable: four steps (Rejected)'
  changes: ['lost: ErrTemporary']

- reason: A throttled optional read stopped the creation. The call now continues until its deadline, which ends before the activation.
  cases:
    - 'Go, network throttled: Connect (no endpoint)'
  changes: ['time: 0s -> *', 'requests: 5 -> *']

- reason: A throttled optional read stopped CreateEndpoint. It now succeeds, and a later step times out without having been throttled.
  cases:
    - 'Go, network throttled: four steps (no endpoint)'
  changes: ['lost: ErrRateLimited', 'lost: ErrTemporary', 'lost: azcore.ResponseError', 'time: 0s -> *', 'requests: 5 -> *']
