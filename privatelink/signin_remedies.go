package privatelink

import (
	"cmp"

	"github.com/tidb-azure/tidbprivatelink/internal/plumbing/failure"
)

// In these remedies, a word follows every command. Callers append sentences to a remedy, and users would
// copy the period together with the command.

// remedyForSignIn returns the remedy for the first AADSTS code that it knows, or "". The codes are documented
// at https://learn.microsoft.com/entra/identity-platform/reference-error-codes.
func remedyForSignIn(codes []int) failure.Advice {
	for _, code := range codes {
		switch code {
		case 7000222:
			return "the client secret has expired; create a new secret for the app registration and use it instead"
		case 7000215:
			return "use the value of a current client secret, not the secret's ID"
		case 90002:
			return "check the credential's tenant ID"
		case 700016, 7000229:
			return "check the credential's client ID and tenant ID, and make sure that the application has a service principal in that tenant"
		case 7000112:
			return "ask an administrator of the tenant to enable the application"
		case 700027:
			return "check that the client certificate has not expired and has been uploaded to the app registration"
		case 70021, 700211, 700212, 700213:
			return "configure the identity with a federated credential that matches the issuer, subject and audience of the workload's token"
		case 70025: // (reported)
			return "the identity has no federated credential; add one that matches the issuer, subject and audience of the workload's token"
		case 700024:
			return "get a new federated token or client assertion, and check this machine's clock"
		case 50076, 50078, 50079:
			return remedyMFA
		case 53003:
			return "ask an administrator of the tenant which Conditional Access policy blocks the sign-in"
		}
	}
	return ""
}

// adviceToLogIn returns the advice to run a login command, after az logout if logOutFirst is set.
func adviceToLogIn(command string, logOutFirst bool) failure.Advice {
	advice := "run " + failure.Text(command) + " to sign in, then retry"
	if logOutFirst {
		return "run az logout to discard the cached token. Afterward, " + advice
	}
	return advice
}

const adviceOtherIdentity = "use a managed identity, or set AZURE_TENANT_ID, AZURE_CLIENT_ID and AZURE_CLIENT_SECRET"

// adviceToSignIn lists the ways to sign in, starting with the developer tool that failed, if there is one.
func adviceToSignIn(source string) failure.Advice {
	return "run " + cmp.Or(loginCommand(source), "az login") + " to sign in, " + adviceOtherIdentity
}

// loginCommand returns the command that signs in to a developer tool, or "" for any other credential.
func loginCommand(source string) failure.Advice {
	switch source {
	case azureCLISource:
		return "az login"
	case "AzureDeveloperCLICredential":
		return "azd auth login"
	case "AzurePowerShellCredential":
		return "Connect-AzAccount"
	}
	return ""
}
