package privatelink_test

import (
	"context"
	"regexp"
	"runtime"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/Azure/azure-sdk-for-go/sdk/azcore"
	"github.com/Azure/azure-sdk-for-go/sdk/azcore/policy"
	"github.com/Azure/azure-sdk-for-go/sdk/azidentity"

	"github.com/tidb-azure/tidbprivatelink/internal/testutil/testhome"
	"github.com/tidb-azure/tidbprivatelink/privatelink"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// The messages of az in this file are made up. They have the form that azidentity passes on.

const (
	suggestedLogin = `az login --tenant "11111111-2222-3333-4444-555555555555" --scope "https://management.core.windows.net//.default"`
	suggestion     = "\nRun this to sign in again:\n"
	pythonFrames   = "Traceback (most recent call last):\n  File \"module.py\", line 37, in load\n    call()\n"
	orOtherWays    = ". Otherwise, unset AZURE_TOKEN_CREDENTIALS to use a managed identity or a client secret"
)

// touchesPunctuation matches a command that cannot be copied without the character after it.
var touchesPunctuation = regexp.MustCompile(`(\b(az (login|logout|account set)|azd auth login|unset \w+|Connect-AzAccount)( --\S+ \S*[\w"=])*|=AzureCLICredential)[.,;:)]( |$)`)

// checkCommands fails the test unless every command in an error can be pasted, even if a sentence follows the error.
func checkCommands(t *testing.T, err error) {
	t.Helper()
	if text := err.Error() + ". Another sentence"; touchesPunctuation.MatchString(text) || strings.Contains(text, "az logout az login") {
		t.Errorf("a command cannot be pasted from: %s", text)
	}
}

func selecting(credentials, azError string) machine {
	m := machine{env: map[string]string{"AZURE_TOKEN_CREDENTIALS": credentials}, metadata: metadataReturns(400, noIdentity)}
	if azError != "" {
		m.tools = map[string]string{"az": azError}
	}
	return m
}

func TestRemedyForAnErrorOfTheAzureCLI(t *testing.T) {
	const login = "run " + suggestedLogin + " to sign in, then retry"
	const logoutAndLogin = "run az logout to discard the cached token. Afterward, " + login
	for name, test := range map[string]struct{ message, cause, remedy string }{
		"signed out": {"ERROR: nobody is signed in", "ERROR: nobody is signed in", "run az login to sign in" + orOtherWays},
		"expired":    {"ERROR: AADSTS700082: Too old." + suggestion + suggestedLogin, "AADSTS700082: Too old", login},
		"MFA":        {"ERROR: AADSTS50076: No MFA." + suggestion + "az logout\n" + suggestedLogin, "AADSTS50076: No MFA", logoutAndLogin},
		"Windows line endings": {
			strings.ReplaceAll("ERROR: AADSTS700082: Too old."+suggestion+"az logout\n"+suggestedLogin, "\n", "\r\n"), "AADSTS700082: Too old", logoutAndLogin,
		},
		"Conditional Access": {
			"ERROR: AADSTS53003: Blocked." + suggestion + suggestedLogin, "AADSTS53003: Blocked",
			login + ". If that fails, ask an administrator of the tenant which Conditional Access policy blocks the sign-in",
		},
		"wrong tenant": {
			"ERROR: AADSTS90002: No such tenant." + suggestion + suggestedLogin, "AADSTS90002: No such tenant",
			"check AZURE_TENANT_ID if it is set, and run az login --tenant with the ID of the subscription's tenant",
		},
		"expired secret": {
			"ERROR: AADSTS7000222: Expired." + suggestion + "az logout\n" + suggestedLogin, "AADSTS7000222: Expired",
			"the client secret has expired; create a new secret for the app registration and use it instead",
		},
		"proxy": {
			"ERROR: HTTPSConnectionPool(host='login.example'): CERTIFICATE_VERIFY_FAILED", "CERTIFICATE_VERIFY_FAILED",
			"check the Azure CLI's network connection, proxy settings and CA certificates (REQUESTS_CA_BUNDLE), then try again",
		},
		"crash": {
			strings.Repeat(pythonFrames+"FileNotFoundError: logs\n\n", 20) + pythonFrames + "OSError: Read-only file system", "AzureCLICredential: OSError: Read-only file system",
			"fix the Azure CLI's error, then try again; run az account get-access-token --output none to see all of it",
		},
		"a command that is not only a login": {"ERROR: Too old." + suggestion + "az login --scope x; echo y", "echo y", "run az login to sign in" + orOtherWays},
	} {
		for _, credentials := range []string{"dev", "AzureCLICredential"} {
			t.Run(name+"/"+credentials, func(t *testing.T) {
				got := selecting(credentials, test.message).signIn(t)
				checkSignInError(t, got, privatelink.ErrAuthentication, test.cause)
				if got.Remedy != test.remedy {
					t.Errorf("got the remedy %q, want %q", got.Remedy, test.remedy)
				}
				if !strings.Contains(test.message, "echo") {
					checkCommands(t, got)
				}
			})
		}
	}
}

func TestRemedyOffersOnlyTheSelectedCredentials(t *testing.T) {
	const identities = "use a managed identity, or set AZURE_TENANT_ID, AZURE_CLIENT_ID and AZURE_CLIENT_SECRET"
	const install = "install the Azure CLI or add it to PATH, then run az login to sign in" + orOtherWays
	withSecret := selecting("dev", "signed out")
	withSecret.env["AZURE_CLIENT_ID"], withSecret.env["AZURE_CLIENT_SECRET"], withSecret.env["ARM_CLIENT_ID"] = "client", "", "client"
	for name, test := range map[string]struct {
		machine machine
		want    string
	}{
		"no selection":        {machine{tools: map[string]string{"az": "signed out"}}, "run az login to sign in, " + identities},
		"prod":                {selecting("prod", "signed out"), identities + ". Only the credentials that AZURE_TOKEN_CREDENTIALS selects are tried"},
		"dev without az":      {selecting("dev", ""), install},
		"only az, without it": {selecting("azureclicredential", ""), install},
		"dev with variables":  {withSecret, "run az login to sign in" + orOtherWays},
	} {
		t.Run(name, func(t *testing.T) {
			got := test.machine.signIn(t)
			if got.Remedy != test.want {
				t.Errorf("got the remedy %q, want %q", got.Remedy, test.want)
			}
			checkCommands(t, got)
		})
	}
}

// A client ID makes another source the likely cause, so the error keeps the whole list of sources.
func TestLoginInTheWholeChainCanBePasted(t *testing.T) {
	got := machine{
		env:   map[string]string{"AZURE_CLIENT_ID": "client"},
		tools: map[string]string{"az": "ERROR: AADSTS700082: Too old." + suggestion + "az logout\n" + suggestedLogin},
	}.signIn(t)
	checkSignInError(t, got, privatelink.ErrAuthentication, "EnvironmentCredential: missing environment variable")
	checkSignInError(t, got, privatelink.ErrAuthentication, suggestedLogin)
	checkCommands(t, got)
}

func TestHangingAzureCLIIsReportedAsATimeout(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		hanging := credentialFunc(func(ctx context.Context, _ policy.TokenRequestOptions) (azcore.AccessToken, error) {
			<-ctx.Done()
			return azcore.AccessToken{}, azidentity.NewCredentialUnavailableError("AzureCLICredential: signal: killed")
		})
		err := listWith(t, simulator.ForTest(t, nil), hanging)
		checkSignInError(t, err, privatelink.ErrTemporary, ": the Azure CLI timed out; check the Azure CLI's network connection")
	})
}

func TestWholeChainGetsTheRemedyOfTheCode(t *testing.T) {
	got := machine{
		env:   map[string]string{"AZURE_CLIENT_ID": "client"},
		tools: map[string]string{"az": "ERROR: AADSTS7000222: Expired." + suggestion + suggestedLogin},
	}.signIn(t)
	checkSignInError(t, got, privatelink.ErrAuthentication, "; the client secret has expired; create a new secret")
	checkCommands(t, got)
}

func TestAzureCLICredentialWithoutTheAzureCLI(t *testing.T) {
	dir := t.TempDir()
	t.Setenv("PATH", testhome.ToolPath(dir))
	if runtime.GOOS == "windows" { // azidentity recognizes a missing tool only by the English message of Windows' own shell
		testhome.FailingTool(t, dir, "az", "'az' is not recognized")
	}
	credential, err := azidentity.NewAzureCLICredential(nil)
	if err != nil {
		t.Fatal(err)
	}
	err = listWith(t, simulator.ForTest(t, nil), credential)
	checkSignInError(t, err, privatelink.ErrAuthentication, "; install the Azure CLI or add it to PATH, then run az login to sign in")
}
