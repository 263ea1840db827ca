package failure

// AzureSkipped is the code of an Azure request that was not sent, because the user of the CLI works with
// only a TiDB Cloud API key. Results then show Azure's side as unchecked rather than as failed. It is not
// one of the public codes.
const AzureSkipped Code = "AzureSkipped"
