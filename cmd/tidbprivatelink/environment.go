package main

import (
	"os"
	"slices"
	"strings"
)

// The variables of the environment that the command reads itself; variables says
// what they are for.
const (
	envPublicKey          = "TIDBCLOUD_PUBLIC_KEY"
	envPrivateKey         = "TIDBCLOUD_PRIVATE_KEY"
	envPrivateKeyFile     = "TIDBCLOUD_PRIVATE_KEY_FILE"
	envCluster            = "TIDBCLOUD_CLUSTER_ID"
	envNodeGroup          = "TIDBCLOUD_NODE_GROUP_ID"
	envTiDBCloud          = "TIDBCLOUD_DEDICATED_ENDPOINT"
	envSubscription       = "AZURE_SUBSCRIPTION_ID"
	envAuthority          = "AZURE_AUTHORITY_HOST"
	envResourceManager    = "ARM_ENDPOINT"
	envPassword           = "TIDB_PASSWORD"
	envTrustStorePassword = "TIDB_TRUST_STORE_PASSWORD"
	envProfile            = "TIDBPRIVATELINK_PROFILE"
	envNoColor            = "NO_COLOR"
)

// unended returns what a variable holds without the line ends that the file it came from had, as
// secrets of Kubernetes and the output of echo do.
func unended(value string) string { return strings.TrimRight(value, "\r\n") }

// readByOthers are the beginnings of variables that azidentity reads itself.
var readByOthers = []string{"AZURE_", "IDENTITY_", "MSI_"}

// tidyEnvironment does for those what [unended] does for the command's own.
func tidyEnvironment() {
	for _, variable := range os.Environ() {
		name, value, _ := strings.Cut(variable, "=")
		if unended(value) != value && slices.ContainsFunc(readByOthers, func(start string) bool { return strings.HasPrefix(name, start) }) {
			_ = os.Setenv(name, unended(value)) // it was set before, so it can be
		}
	}
}

// variable is a variable of the environment and what it is for.
type variable struct{ name, meaning string }

// variables returns all variables, as the help shows them.
func variables() []variable {
	return []variable{
		{envPublicKey, "Public key of your TiDB Cloud API key"},
		{envPrivateKey, "Private key of your TiDB Cloud API key. If this variable is not set, you are prompted for the key on a terminal."},
		{envPrivateKeyFile, "Path to a file that contains the private key. Overrides " + envPrivateKey + "."},
		{envCluster, "Default value of --cluster"},
		{envNodeGroup, "Default value of --node-group. Applies only to the default cluster."},
		{envSubscription, "Default value of --subscription"},
		{envPassword, `Database password for "connection-string --show-password"`},
		{envTrustStorePassword, `Java trust store password for "connection-string --show-password"`},
		{envTiDBCloud, "Custom URL of the TiDB Cloud Dedicated API"},
		{envResourceManager, "Custom URL of Azure Resource Manager"},
		{envAuthority, "Custom URL of Microsoft Entra ID"},
		{"SSL_CERT_FILE", "Path to a file with additional CA certificates to trust"},
		{envProfile, "Default value of --profile"},
		{envNoColor, "Set to any value to disable colored output"},
	}
}
