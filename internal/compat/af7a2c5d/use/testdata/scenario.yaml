subscriptionId: 00000000-0000-4000-8000-000000000001
clusters:
  - {name: shop, id: 1234}
networks:
  - {name: app, resourceGroup: apps, subnets: [{name: web}]}
endpoints:
  - {name: active, privateIpAddress: 10.0.0.9, tags: {team: web}}
  - {name: failed, state: Failed}
  - {name: rejected, state: Rejected}
