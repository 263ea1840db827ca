# The cases that .ci/behavior compares. library.go, cli.go and server.go describe the fields.
#
# Use only commands and flags that the latest release has. A result must not depend on the order of
# concurrent requests, or on the jitter of retries. So give new fleet entries static IP addresses, and
# keep timeouts well away from the time that a command needs. A timeout with a fraction of a second
# cannot expire at the same moment as a poll.

files:
  shop.yaml: |
    name: shop
    defaults: {cluster: shop, resourceGroup: network, subnet: app/front, tags: {team: shop}}
    endpoints:
      - {endpoint: cart, ip: 10.0.0.21, nic: cart-nic, message: hello}
      - {endpoint: search, ip: 10.0.1.22, subnet: app/back, tags: {tier: back}}
  cart.yaml: |
    name: shop
    defaults: {cluster: shop, resourceGroup: network, subnet: app/front, tags: {team: shop}}
    endpoints: [{endpoint: cart, ip: 10.0.0.21}]
  existing.yaml: |
    name: shop
    endpoints: [{endpoint: orders, cluster: shop, resourceGroup: network, subnet: app/front}]
  repair.yaml: |
    defaults: {cluster: shop, resourceGroup: network, subnet: app/front}
    endpoints: [{endpoint: orders}, {endpoint: failed}, {endpoint: rejected, maxReplacements: 1, ip: 10.0.0.30}]
  misspelled.yaml: 'endpoints: [{endpoint: cart, subnte: app/front}]'
  duplicate.yaml: 'endpoints: [{endpoint: cart}, {endpoint: CART}]'

# The name of each library group starts with "Go", so that -run ^Go selects them.
library:
  - name: Go, existing endpoints
    states: &existing
      - Creating
      - Discovered
      - Pending
      - Active
      - Failed
      - Rejected
      - Disconnected
      - Deleting
      - Gone
      - WrongAddress
      - just created
      - re-created
      - Active and paused
      - Active and paused later
      - disconnected later
      - deleted later
      - cluster deleted later
    calls: &calls
      - Connect
      - Disconnect
      - Get
      - Inspect
      - List
      - Plan
      - Service.CreateEndpoint
      - Service.Endpoint
      - Service.Refresh
      - Service.Verify
      - Endpoint.Accept
      - Endpoint.Delete
      - Endpoint.Refresh
      - Endpoint.Unregister
      - Endpoint.Verify
      - Endpoint.WaitUntilActive
      - clean up
      - four steps
  - name: Go, overlapping networks
    states: &overlaps [Active in an overlap, Discovered in an overlap, Gone in an overlap, Rejected in an overlap, Disconnected in an overlap]
    calls: *calls
  - {name: "Go, unused host names", states: *overlaps, calls: [clean up unused host names]}
  - {name: "Go, approval", states: *existing, calls: [Endpoint.Accept with IP address, Endpoint.Reject]}
  - {name: "Go, withdrawal", states: *existing, calls: [Endpoint.Unregister with NoWait]}
  - name: Go, monitor
    timeout: 30.5s
    states: [80 endpoints]
    calls: [refresh all]

  - name: Go, new endpoints
    states: &new
      - no endpoint
      - no endpoint in an overlap
      - static IP address
      - wrong IP address
      - misspelled subnet
      - wrong region
      - new network
      - paused
      - paused later
    calls: &create [Connect, Plan, Service.CreateEndpoint, four steps]
  - {name: "Go, new endpoints and read lag", condition: read lag, states: *new, calls: *create}
  - {name: "Go, new endpoints and minimal role", condition: minimal role, states: *new, calls: *create}
  - {name: "Go, new endpoints and mock", mock: error, states: *new, calls: *create}

  - {name: "Go, mock", mock: error, states: &usual [no endpoint, Discovered, Active, Rejected], calls: *calls}
  - {name: "Go, mock with 404", mock: "404", states: &working [no endpoint, Active], calls: *calls}
  - {name: "Go, mock of several projects", mock: error, states: [several projects], calls: [List]}
  - {name: "Go, instant mock", condition: instant, mock: error, timeout: 10.5s, states: *working, calls: *calls}
  - {name: "Go, short timeout", timeout: 5.5s, states: *usual, calls: *calls}
  - {name: "Go, timeout of a minute", timeout: 60.5s, states: [Pending, Gone, cluster deleted later], calls: *calls}
  - {name: "Go, fail fast", condition: fail fast, states: [Pending, Failed], calls: *calls}
  - {name: "Go, read lag", condition: read lag, states: [just created, deleted later], calls: *calls}
  - {name: "Go, read-only key", condition: read-only key, states: *usual, calls: *calls}
  - {name: "Go, minimal role", condition: minimal role, states: [Discovered, Active, Gone], calls: *calls}
  - {name: "Go, reader role", condition: reader role, states: *usual, calls: *calls}

  - {name: "Go, cluster unavailable", condition: cluster unavailable, states: *usual, calls: *calls}
  - {name: "Go, all clusters unavailable", condition: all clusters unavailable, states: *usual, calls: *calls}
  - {name: "Go, projects unavailable", condition: projects unavailable, states: *working, calls: *calls}
  - {name: "Go, writes unavailable", condition: writes unavailable, timeout: 60.5s, states: *usual, calls: *calls}
  - {name: "Go, network throttled", condition: network throttled, timeout: 122.5s, states: *working, calls: *calls}
  - {name: "Go, locks throttled", condition: locks throttled, timeout: 122.5s, states: *working, calls: *calls}
  - {name: "Go, TiDB Cloud throttled", condition: TiDB Cloud throttled, timeout: 30.5s, states: *working, calls: *calls}

  - name: Go, without Azure
    withoutAzure: true
    states: [no endpoint, just created, Discovered, Pending, Active, Failed, Deleting, WrongAddress, Active and paused]
    calls: &approver
      - Get
      - List
      - Service.Endpoint
      - Endpoint.Accept
      - Endpoint.Accept with IP address
      - Endpoint.Refresh
      - Endpoint.Reject
      - Endpoint.Unregister
      - Endpoint.Unregister with NoWait
      - Endpoint.Verify with IP address
      - Endpoint.WaitUntilActive
  - {name: "Go, without Azure and mock", withoutAzure: true, mock: error, states: [no endpoint, Discovered, Active], calls: *approver}
  - {name: "Go, without Azure and short timeout", withoutAzure: true, timeout: 25.5s, states: [Discovered, Active], calls: *approver}
  - {name: "Go, without Azure and read-only key", withoutAzure: true, condition: read-only key, states: [Discovered], calls: *approver}

cli:
  - name: healthy
    scenario: &healthy
      subscriptionId: 00000000-0000-4000-8000-000000000001
      clusters: [{name: shop, id: 1001}]
      networks: [{name: app, subnets: [{name: front}, {name: back}]}]
      endpoints:
        - {name: orders, tags: {team: orders}}
        - {name: waiting, subnet: back, state: Discovered}
    formats: &all [json, yaml, tsv, name]
    commands:
      - audit
      - clusters
      - connect billing
      - connection-string orders
      - disconnect orders --dry-run
      - disconnect orders --yes
      - export
      - fleet -f shop.yaml
      - fleet -f shop.yaml --dry-run
      - inspect orders
      - plan billing
      - service
      - status
      - status orders
      - verify waiting

  - name: accept and reject
    scenario: *healthy
    formats: [json, tsv]
    commands:
      - accept missing
      - accept waiting
      - accept waiting --dry-run
      - accept waiting --no-azure
      - accept waiting --no-azure --ip 10.0.1.4
      - connection-string orders --no-azure
      - disconnect orders --no-azure --dry-run
      - disconnect orders --no-azure --yes
      - reject orders --yes
      - reject waiting --dry-run
      - reject waiting --no-azure --yes
      - reject waiting --yes
      - service --no-azure
      - status --no-azure
      - verify waiting --no-azure --ip 10.0.1.4

  - name: wrong target
    scenario:
      clusters: [{name: shop, id: 1001}, {name: live, id: 1002}]
      endpoints: [{name: waiting, cluster: live, state: Discovered}]
    commands:
      - disconnect waiting --cluster shop --no-azure --yes
      - reject waiting --cluster shop --no-azure --yes
      - status -A --subscription Production
      - status -A --resource-group network/
      - export -A --subscription Production

  - name: options
    scenario: *healthy
    commands:
      - audit --delete --kind NotRegistered --yes
      - connect billing --ip 10.0.0.40 --nic billing-nic --message hello --tag team=billing
      - connect billing --dry-run
      - connect orders
      - connect orders --tag team=other --update-tags
      - connect waiting --subnet app/back
      - connection-string orders --format dotnet
      - connection-string orders --format go
      - connection-string orders --format jdbc --user app
      - disconnect missing --yes
      - fleet -f existing.yaml
      - fleet -f existing.yaml --adopt
      - inspect waiting
      - plan orders
      - status orders --wait
      - verify orders
      - version

  - name: mistakes
    scenario: *healthy
    commands:
      - connect
      - connect bad*name
      - connect billing --cluster missing
      - connect billing --ip 192.0.2.7
      - connect billing --subnet app/missing
      - connect billing --timeout soon
      - connect orders --ip 10.0.0.41
      - connect orders --subnet app/back
      - connection-string missing
      - connection-string orders --format missing
      - connection-string waiting
      - disconnect missing --yes --must-exist
      - disconnect orders
      - disconnect orders --yes --cluster=
      - disconnect orders --yes --subnet app/back
      - fleet -f duplicate.yaml
      - fleet -f missing.yaml
      - fleet -f misspelled.yaml
      - inspect missing
      - status --cluster=
      - status --unknown
      - status missing
      - verify missing
      - verify waiting --ip 10.0.1.41

  - name: short timeout
    scenario: *healthy
    formats: [json, tsv]
    commands:
      - connect billing --timeout 5.5s
      - connect billing --timeout 122.5s
      - disconnect orders --yes --timeout 5.5s
      - fleet -f cart.yaml --timeout 122.5s
      - status waiting --wait --timeout 122.5s

  - name: broken
    scenario: &broken
      <<: *healthy
      endpoints:
        - {name: orders}
        - {name: failed, state: Failed}
        - {name: rejected, state: Rejected, privateIpAddress: 10.0.0.30}
        - {name: disconnected, state: Disconnected}
        - {name: misdirected, state: WrongAddress}
        - {name: gone, state: Gone}
    formats: *all
    commands: [audit, audit --delete --dry-run, fleet -f repair.yaml --dry-run, status]

  - name: repair
    scenario: *broken
    commands:
      - audit --delete --yes
      - connect failed
      - connect failed --max-replacements 1
      - connect misdirected
      - connection-string disconnected
      - disconnect gone --yes
      - disconnect rejected --yes
      - export
      - fleet -f repair.yaml
      - inspect disconnected
      - inspect gone
      - inspect misdirected
      - plan rejected
      - plan rejected --max-replacements 1
      - status --broken
      - status failed
      - verify rejected

  - name: overlapping networks
    scenario:
      <<: *healthy
      clusters: [{name: shop, id: 1001}, {name: staging, id: 1002}]
      networks: [{name: app, addressPrefix: 10.0.0.0/16}, {name: tests, addressPrefix: 10.0.0.0/16}]
      endpoints:
        - {name: orders, state: Disconnected}
        - {name: trial, cluster: staging, network: tests}
    commands:
      - audit
      - audit --delete --yes
      - audit --delete --yes --host-names-unused
      - audit --delete --yes --host-names-unused --endpoint /subscriptions/00000000-0000-4000-8000-000000000001/resourceGroups/network/providers/Microsoft.Network/privateEndpoints/orders

  - name: several clusters
    scenario:
      <<: *healthy
      clusters:
        - {name: shop, id: 1001, nodeGroups: [{name: reports}]}
        - {name: staging, id: 1002}
        - {name: tokyo, id: 1003, region: japaneast}
      endpoints:
        - {name: orders}
        - {name: reports, nodeGroup: reports}
        - {name: trial, cluster: staging, resourceGroup: tests}
    commands:
      - audit -A
      - connect billing --cluster tokyo
      - connect trial --resource-group tests
      - disconnect trial --yes
      - export -A
      - inspect reports
      - status -A
      - status trial
      - status trial --cluster staging

  - name: paused cluster
    scenario: {<<: *healthy, clusters: [{name: shop, id: 1001, state: Paused}]}
    commands: &every
      - audit
      - connect billing
      - connection-string orders
      - disconnect orders --yes
      - export
      - fleet -f cart.yaml
      - inspect orders
      - plan billing
      - service
      - status
      - status orders
      - verify waiting

  - name: failed service
    scenario: {<<: *healthy, clusters: [{name: shop, id: 1001, service: Failed}], endpoints: []}
    commands: [connect billing --fail-fast, plan billing, service]

  - name: failed acceptance
    scenario: {<<: *healthy, clusters: [{name: shop, id: 1001, failAcceptances: [quota]}], endpoints: []}
    commands: [connect billing, connect billing --max-replacements 1]

  - name: azure outage
    scenario: {<<: *healthy, faults: [{cloud: azure, status: 503, times: -1}]}
    commands: *every
  - name: tidbcloud outage
    scenario: {<<: *healthy, faults: [{cloud: tidbcloud, status: 503, times: -1}]}
    commands: *every
  - name: outage and short timeout
    scenario: {<<: *healthy, faults: [{cloud: azure, status: 503, times: -1}]}
    commands:
      - connect billing --timeout 1.5s
      - disconnect orders --yes --timeout 1.5s
      - fleet -f cart.yaml --timeout 1.5s
      - inspect orders --timeout 1.5s
      - status orders --timeout 1.5s
  - name: azure denies
    scenario: {<<: *healthy, faults: [{cloud: azure, status: 403, code: AuthorizationFailed, times: -1}]}
    commands: *every
  - name: interfaces denied
    scenario: {<<: *healthy, faults: [{path: networkInterfaces/**, status: 403, code: AuthorizationFailed, times: -1}]}
    commands: *every
  - name: wrong key
    scenario: {<<: *healthy, faults: [{cloud: tidbcloud, status: 401, times: -1}]}
    commands: &some [connect billing, disconnect orders --yes, fleet -f cart.yaml, status orders]
  - name: garbled responses
    scenario: {<<: *healthy, faults: [{cloud: tidbcloud, kind: garble, times: -1}]}
    commands: *some
  - name: lost responses
    scenario: {<<: *healthy, faults: [{method: "PUT,DELETE", kind: lose-reply, times: 2}]}
    commands: *some
  - name: brief outage
    scenario: {<<: *healthy, faults: [{cloud: azure, status: 503, times: 2}]}
    commands: *some
  - name: brief throttling
    scenario: {<<: *healthy, faults: [{cloud: azure, status: 429, retryAfter: 30s, times: 2}]}
    commands: *some

  - name: azure throttled
    scenario: {<<: *healthy, faults: [{cloud: azure, status: 429, retryAfter: 45s, times: -1}]}
    commands: &hurried
      - audit --timeout 32.5s
      - connect billing --timeout 32.5s
      - connect billing --timeout 202.5s
      - connection-string orders --timeout 32.5s
      - disconnect orders --yes --timeout 32.5s
      - export --timeout 32.5s
      - fleet -f cart.yaml --timeout 32.5s
      - inspect orders --timeout 32.5s
      - plan billing --timeout 32.5s
      - status --timeout 32.5s
      - status orders --timeout 32.5s
      - verify waiting --timeout 32.5s
  - name: tidbcloud throttled
    scenario: {<<: *healthy, faults: [{cloud: tidbcloud, status: 429, retryAfter: 45s, times: -1}]}
    commands: *hurried
  - name: writes throttled
    scenario: {<<: *healthy, faults: [{method: "PUT,DELETE", status: 429, retryAfter: 8m, times: -1}]}
    commands: [connect billing --timeout 5m, disconnect orders --yes --timeout 5m, fleet -f cart.yaml --timeout 5m]
  - name: slow responses
    scenario: {<<: *healthy, faults: [{cloud: azure, kind: delay-reply, delay: 5m, times: -1}]}
    commands: *hurried
  - name: pause of an hour
    scenario: {<<: *healthy, faults: [{cloud: azure, status: 429, retryAfter: 1h, times: -1}]}
    commands: *some
  - name: no Retry-After
    scenario: {<<: *healthy, faults: [{cloud: azure, status: 429, times: -1}]}
    commands: [connect billing --timeout 32.5s, fleet -f cart.yaml --timeout 32.5s]

  - name: saved fleet
    scenario: *healthy
    setup: [fleet -f shop.yaml, export > exported.yaml, export -o json > exported.json]
    formats: [json, tsv, name]
    commands:
      - fleet -f cart.yaml --prune
      - fleet -f cart.yaml --prune --dry-run
      - fleet -f cart.yaml --prune --yes
      - fleet -f exported.json
      - fleet -f exported.yaml --dry-run
      - fleet -f shop.yaml
      - fleet -f shop.yaml --delete --yes

  - name: saved profiles
    scenario: *healthy
    setup: [status, config set cluster shop, config set subnet app/back --profile jobs]
    formats: [json, tsv]
    commands:
      - config get cluster
      - config get subnet
      - config list --profile jobs
      - config profiles
      - config set resource-group network
      - config set unknown value
      - config unset subnet --profile jobs

servers:
  - {name: flags, flags: -ca ca.pem -latency instant -rate-limit 10 -state state.json}
  - {name: flags, flags: -http -name localhost -latency realistic -response-latency 1ms -journal-limit -1 -quiet}
  - {name: flags, flags: -ca ca.pem -fast-clients}
  - {name: flags, flags: -latency soon}
  - {name: flags, flags: -scenario missing.yaml}
  - {name: flags, flags: -state shop.yaml}
  - {name: flags, flags: -unknown}
  - {name: flags, flags: -help}
  - {name: flags, flags: -version}

  - name: control API
    scenario: *healthy
    flags: -http -scenario scenario.json
    requests:
      - POST reset {"speed":0}
      - GET health
      - GET clock
      - GET snapshot
      - GET verdicts
      - GET endpoints
      - GET environment
      - GET commands
      - GET documents?path=/v1beta1/clusters
      - GET documents?path=$AZURE_SUBNET_ID
      - GET documents
      - GET unknown
      - PUT clock
      - POST clock/advance {"duration":"10m"}
      - POST clock/advance {"duration":10}
      - POST commands/AddCluster {"clusterId":"1002","displayName":"staging"}
      - POST commands/AddCluster {"unknown":true}
      - POST commands/AddVirtualNetwork {"name":"spoke"}
      - POST commands/AddEndpoint {"name":"failed","subnetId":"$AZURE_SUBNET_ID","clusterId":"1001","state":"Failed"}
      - POST commands/AddEndpoint {"name":"incomplete"}
      - POST commands/FailNextAcceptance {"clusterId":"1001","message":"quota"}
      - POST commands/PauseCluster {"clusterId":"1002"}
      - POST commands/PauseCluster {"clusterId":"9"}
      - POST commands/Unknown {}
      - POST inspect {"clusterId":"1001","nodeGroupId":"$TIDBCLOUD_NODE_GROUP_ID","endpointId":"/subscriptions/$AZURE_SUBSCRIPTION_ID/resourceGroups/network/providers/Microsoft.Network/privateEndpoints/orders"}
      - POST plan-disconnect {"clusterId":"1001","nodeGroupId":"$TIDBCLOUD_NODE_GROUP_ID","endpointId":"/subscriptions/$AZURE_SUBSCRIPTION_ID/resourceGroups/network/providers/Microsoft.Network/privateEndpoints/orders"}
      - POST inspect {}
      - GET snapshot
      - PUT state {}
      - POST reset {"scenario":{"endpoints":[{"name":"slow","state":"Pending"}]},"speed":0}
      - GET snapshot
      - POST reset {"scenario":1}
      - POST stop

  - name: faults and journal
    scenario: *healthy
    flags: -http -scenario scenario.json
    requests:
      - POST reset {"speed":0}
      - POST faults {"cloud":"azure","method":"GET","status":503}
      - POST faults {"cloud":"tidbcloud","status":429,"retryAfter":"45s","skip":1,"for":"1h"}
      - POST faults {"path":"no/such/route","status":500}
      - POST faults {"cloud":"unknown","status":500}
      - POST requests {"method":"GET","path":"$AZURE_SUBNET_ID?api-version=2025-09-01"}
      - POST requests {"method":"GET","path":"/v1beta1/clusters/1001"}
      - GET faults
      - DELETE faults/fault-2
      - DELETE faults/fault-9
      - DELETE faults
      - POST requests {"method":"GET","path":"/v1beta1/clusters/1001"}
      - POST requests {"method":"GET","path":"/v1beta1/clusters/9"}
      - POST requests not JSON
      - GET journal?cloud=azure&status=503
      - GET journal?method=GET&path=/v1beta1/**
      - GET journal?methd=PUT&method=PUT
      - GET journal?after=first
      - GET journal?format=text
      - GET journal/1
      - GET journal/9999

  - name: strict server
    flags: -http -strict
    requests:
      - GET journal?methd=PUT
      - POST faults {"path":"no/such/route","status":500}
      - POST reset {"sped":0}
