package base

import (
	"os"
	"slices"
	"strings"
)

// The variables of the environment that the command reads itself; Variables says
// what they are for.
const (
	EnvPublicKey          = "TIDBCLOUD_PUBLIC_KEY"
	EnvPrivateKey         = "TIDBCLOUD_PRIVATE_KEY"
	EnvPrivateKeyFile     = "TIDBCLOUD_PRIVATE_KEY_FILE"
	EnvCluster            = "TIDBCLOUD_CLUSTER_ID"
	EnvNodeGroup          = "TIDBCLOUD_NODE_GROUP_ID"
	EnvTiDBCloud          = "TIDBCLOUD_DEDICATED_ENDPOINT"
	EnvSubscription       = "AZURE_SUBSCRIPTION_ID"
	EnvAuthority          = "AZURE_AUTHORITY_HOST"
	EnvResourceManager    = "ARM_ENDPOINT"
	EnvPassword           = "TIDB_PASSWORD"
	EnvTrustStorePassword = "TIDB_TRUST_STORE_PASSWORD"
	envProfile            = "TIDBPRIVATELINK_PROFILE"
	EnvNoColor            = "NO_COLOR"
)

// unended returns what a variable holds without the line ends that the file it came from had, as
// secrets of Kubernetes and the output of echo do.
func unended(value string) string { return strings.TrimRight(value, "\r\n") }

// readByOthers are the beginnings of variables that azidentity reads itself.
var readByOthers = []string{"AZURE_", "IDENTITY_", "MSI_"}

// TidyEnvironment does for those what [unended] does for the command's own.
func TidyEnvironment() {
	for _, variable := range os.Environ() {
		name, value, _ := strings.Cut(variable, "=")
		if unended(value) != value && slices.ContainsFunc(readByOthers, func(start string) bool { return strings.HasPrefix(name, start) }) {
			_ = os.Setenv(name, unended(value)) // it was set before, so it can be
		}
	}
}

// Variable is a variable of the environment and what it is for.
type Variable struct{ Name, Meaning string }

// Variables returns all variables, as the help shows them.
func Variables() []Variable {
	return []Variable{
		{EnvPublicKey, "Public key of your TiDB Cloud API key"},
		{EnvPrivateKey, "Private key of your TiDB Cloud API key. If this variable is not set, you are prompted for the key on a terminal."},
		{EnvPrivateKeyFile, "Path to a file that contains the private key. Overrides " + EnvPrivateKey + "."},
		{EnvCluster, "Default value of --cluster, except in fleet"},
		{EnvNodeGroup, "Default value of --node-group, except in fleet. Applies only to the default cluster."},
		{EnvSubscription, "Default value of --subscription, except in fleet"},
		{EnvPassword, `Database password for "connection-string --show-password"`},
		{EnvTrustStorePassword, `Java trust store password for "connection-string --show-password"`},
		{EnvTiDBCloud, "Custom URL of the TiDB Cloud Dedicated API"},
		{EnvResourceManager, "Custom URL of Azure Resource Manager"},
		{EnvAuthority, "Custom URL of Microsoft Entra ID"},
		{"SSL_CERT_FILE", "Path to a file with additional CA certificates to trust"},
		{"PRIVATELINKSIM_FOLLOW", "URL of a simulator server whose speed the waits follow, if every cloud points to it. privatelinksim -fast-clients sets it."},
		{envProfile, "Default value of --profile, except in fleet"},
		{EnvNoColor, "Set to any value to disable colored output"},
	}
}
