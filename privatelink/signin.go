package privatelink

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"net/http"
	"reflect"
	"slices"
	"strings"

	"github.com/Azure/azure-sdk-for-go/sdk/azcore"
	"github.com/Azure/azure-sdk-for-go/sdk/azcore/runtime"

	"github.com/tidb-azure/tidbprivatelink/internal/failure"
	"github.com/tidb-azure/tidbprivatelink/internal/pipeline"
)

// This file inspects azidentity's types with reflection, because importing azidentity would add it and
// its dependencies to every program. The tests use the real types.

// errTokenTimeout means that every attempt to get a token exceeded the client's timeout.
var errTokenTimeout = errors.New("the token request timed out")

// signInError means that the credential returned no token, so no request was sent to Azure Resource
// Manager.
type signInError struct {
	err       error
	found     string
	advice    failure.Advice
	temporary bool
	// uncertain means that only the absence of a response suggests a network failure.
	uncertain bool
}

func (e *signInError) Error() string { return "cannot sign in to Azure: " + e.found }

func (e *signInError) Unwrap() error { return e.err }

// Is matches [ErrTemporary] for an outage, and [ErrAuthentication] for every other failure.
func (e *signInError) Is(target error) bool {
	if e.temporary {
		return target == ErrTemporary
	}
	return target == ErrAuthentication
}

func (e *signInError) remedy() failure.Advice { return e.advice }

// newSignInError classifies an error from GetToken.
func newSignInError(err error) *signInError {
	e := &signInError{err: err, found: err.Error()}
	resp, unreachable := signInResponse(err)
	var network net.Error
	switch {
	case errors.Is(err, errTokenTimeout):
		e.temporary = true
		e.advice = "check your network connection and proxy settings, then try again; for interactive sign-in, call the credential's Authenticate method first"
	case resp != nil:
		e.describe(resp)
	case unreachable, errors.As(err, &network), errors.Is(err, ErrTemporary):
		e.uncertain = unreachable
		e.temporary, e.advice = true, "check your Azure credential, network connection, proxy settings and CA certificates (SSL_CERT_FILE), then try again"
	default:
		e.advice = "run az login, use a managed identity, or set AZURE_TENANT_ID, AZURE_CLIENT_ID and AZURE_CLIENT_SECRET"
	}
	return e
}

// describe classifies the response of a token endpoint.
func (e *signInError) describe(resp *http.Response) {
	var body struct {
		Error       string `json:"error"`
		Description string `json:"error_description"`
		Codes       []int  `json:"error_codes"`
	}
	payload, _ := runtime.Payload(resp)
	_ = json.Unmarshal(payload, &body) // without a body, the status decides
	page, isPage := pipeline.Page(resp)
	description, _, _ := strings.Cut(cmp.Or(body.Description, body.Error, page), "\n") // the other lines are trace IDs
	e.found = strings.TrimSuffix(fmt.Sprintf("the token request returned %d: %s", resp.StatusCode, strings.TrimSpace(description)), ": ")

	switch {
	case failure.TemporaryStatus(resp.StatusCode), body.Error == "temporarily_unavailable":
		e.temporary, e.advice = true, "Microsoft Entra ID is unavailable or is throttling requests; try again later"
	case isPage && resp.StatusCode != http.StatusUnauthorized, resp.StatusCode < http.StatusBadRequest:
		e.temporary, e.advice = true, "check that no proxy is intercepting requests to Microsoft Entra ID, then try again"
	default:
		e.advice = remedyForSignIn(body.Codes)
	}
}

// remedyForSignIn returns the remedy for the first AADSTS code that it knows. The codes are documented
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
		case 700024:
			return "get a new federated token or client assertion, and check this machine's clock"
		case 50076, 50078, 50079:
			return remedyMFA
		case 53003:
			return "ask an administrator of the tenant which Conditional Access policy blocks the sign-in"
		}
	}
	return "check the credential's tenant ID and client ID, and make sure that its secret, certificate or sign-in has not expired"
}

// signInResponse returns the HTTP response behind a credential's error, if there is one.
//
// azidentity reduces a network error to its text, in an AuthenticationFailedError without a response.
// unreachable reports that case. Developer tools such as the Azure CLI never have a response, so their
// errors do not count.
func signInResponse(err error) (resp *http.Response, unreachable bool) {
	var response *azcore.ResponseError
	if errors.As(err, &response) {
		return response.RawResponse, false
	}
	failed := findAuthenticationFailed(err)
	if !failed.IsValid() {
		return nil, false
	}
	if field := failed.FieldByName("RawResponse"); field.IsValid() {
		resp, _ = field.Interface().(*http.Response)
	}
	developerTools := []string{"AzureCLICredential", "AzureDeveloperCLICredential", "AzurePowerShellCredential"}
	source := failed.FieldByName("credType").String()
	return resp, resp == nil && !slices.Contains(developerTools, source)
}

// findAuthenticationFailed returns the azidentity.AuthenticationFailedError in err's chain, or the zero
// Value.
func findAuthenticationFailed(err error) reflect.Value {
	if value := reflect.Indirect(reflect.ValueOf(err)); isAzidentityType(value, "AuthenticationFailedError") {
		return value
	}
	switch wrapper := err.(type) {
	case interface{ Unwrap() error }:
		return findAuthenticationFailed(wrapper.Unwrap())
	case interface{ Unwrap() []error }:
		for _, inner := range wrapper.Unwrap() {
			if value := findAuthenticationFailed(inner); value.IsValid() {
				return value
			}
		}
	}
	return reflect.Value{}
}

// interactive reports whether a credential may wait for a person. azidentity's interactive credentials
// have an Authenticate method, and a chain is interactive if any of its sources is.
func interactive(credential reflect.Value) bool {
	if _, ok := credential.Type().MethodByName("Authenticate"); ok {
		return true
	}
	chain := reflect.Indirect(credential)
	if !isAzidentityType(chain, "ChainedTokenCredential") {
		return false
	}
	if sources := chain.FieldByName("sources"); sources.Kind() == reflect.Slice {
		for _, source := range sources.Seq2() {
			if interactive(source.Elem()) {
				return true
			}
		}
	}
	return false
}

func isAzidentityType(value reflect.Value, name string) bool {
	return value.IsValid() && value.Type().Name() == name && value.Type().PkgPath() == "github.com/Azure/azure-sdk-for-go/sdk/azidentity"
}
