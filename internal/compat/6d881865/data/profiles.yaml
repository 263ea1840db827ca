default:
  cluster: "10757619094071000000"
  subnet: app/web
staging:
  cluster: "10778167009759000000"
  node-group: "1935675400000000000"
  resource-group: apps
  subnet: spoke/endpoints
  subscription: 00000000-0000-4000-8000-000000000002
