subscriptionId: 00000000-0000-4000-8000-000000000001
apiKey: {public: public, private: private}
tidbCloud: {notFoundStatus: 404, defaultProjectOnly: false}
clusters:
  - {name: shop, id: 1234, region: eastus2, service: Active}
  - {name: reports, id: 5678, region: azure-japaneast, project: analytics, failAcceptances: [quota]}
networks:
  - name: app
    resourceGroup: apps
    location: eastus2
    addressPrefix: 10.1.0.0/16
    subnets: [{name: web, addressPrefix: 10.1.0.0/24}, {name: batch}]
endpoints:
  - {name: unowned, cluster: shop, network: apps/app, privateIpAddress: 10.1.0.9, tags: {team: web}}
  - {name: failed, subnet: batch, State: failed, message: internal error}
faults:
  - {method: PUT, path: privateEndpoints/*, status: 429, times: 2}
