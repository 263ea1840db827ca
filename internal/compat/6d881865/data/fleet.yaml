name: shop
clusters: [reports]
updateTags: true
defaults:
  cluster: 1234
  subscription: 00000000-0000-4000-8000-000000000001
  resourceGroup: apps
  tags: {owner: platform}
endpoints:
  - endpoint: orders
    subnet: &web app/web
    ip: 10.1.0.50
    nic: orders-nic
    message: hello
    tags: {team: orders}
    maxReplacements: 1
  - {endpoint: billing, cluster: shop, subnet: *web}
