package failure

// AzureSkipped is endpoint.CodeAzureSkipped.
const AzureSkipped Code = "AzureSkipped"
