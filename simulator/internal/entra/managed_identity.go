package entra

import (
	"crypto/subtle"
	"net/url"
	"strconv"
	"strings"
	"time"

	"github.com/tidb-azure/tidbprivatelink/simulator/internal/kernel"
)

// machinePath is where programs on Azure ask for a token of their managed identity.
const machinePath = "/metadata/identity/oauth2/token"

// imds is the address of the instance metadata service of a virtual machine. Only programs in
// the simulator's process reach it there.
const imds = "http://169.254.169.254"

// uncachedLifetime is the longest lifetime that the instance metadata service reports. MSAL for Go
// shares a managed identity's token across the whole process while it has five minutes left, so one
// simulator would receive the token of another.
const uncachedLifetime = 4 * time.Minute

// machineToken issues a token to a managed identity. A virtual machine needs only the Metadata
// header. An App Service, whose endpoint other processes can use, must send the identity's
// client secret in the X-IDENTITY-HEADER header.
func (s *State) machineToken(now time.Time, r *kernel.Request) kernel.Reply {
	query, err := url.ParseQuery(r.Query)
	resource := strings.TrimSuffix(query.Get("resource"), "/.default")
	switch {
	case r.IdentityHeader == "":
		return machineFailure("Required metadata header not specified")
	case err != nil || resource == "":
		return machineFailure("Required query variable 'resource' is missing")
	}
	for _, p := range s.Principals {
		if !p.isMachine(r, query, s.machine) {
			continue
		}
		value, lifetime, _ := s.IssueToken(now, p.ClientID, resource)
		s.Tokens[TokenSignature(value)].Home = r.BaseURL
		if r.BaseURL == imds {
			lifetime = min(lifetime, uncachedLifetime)
		}
		// By the clock of the client, which need not be the simulated one.
		seconds := strconv.Itoa(kernel.CeilSeconds(lifetime))
		return reply(200, "GET managed identity token", map[string]any{
			"access_token": value, "client_id": p.ClientID, "expires_in": seconds, "ext_expires_in": seconds,
			"resource": resource, "token_type": "Bearer",
		})
	}
	return machineFailure("Identity not found")
}

// isMachine reports whether a request comes from the machine of the application. usual is the
// application of a machine that names none.
func (p *Application) isMachine(r *kernel.Request, query url.Values, usual string) bool {
	if r.BaseURL != imds {
		return subtle.ConstantTimeCompare([]byte(r.IdentityHeader), []byte(p.secret)) == 1
	}
	client, object := query.Get("client_id"), query.Get("object_id")
	switch {
	case query.Get("msi_res_id") != "" || query.Get("mi_res_id") != "":
		return false // identities are no resources here
	case client == "" && object == "":
		return p.ClientID == usual
	}
	return strings.EqualFold(client, p.ClientID) || strings.EqualFold(object, p.ObjectID)
}

func machineFailure(text string) kernel.Reply {
	return reply(400, "error", map[string]any{"error": "invalid_request", "error_description": text})
}
