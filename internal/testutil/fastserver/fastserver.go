// Package fastserver imitates privatelinksim -fast-clients without a socket, for tests in a synctest bubble.
package fastserver

import (
	"fmt"
	"net/http"
	"time"

	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// URL is the address of the server. Nothing listens there.
const URL = "https://simulator.invalid:8443"

// Transport sends every request to a simulator, and adds the simulator's speed to the response.
type Transport struct{ Simulator *simulator.Simulator }

// Do implements policy.Transporter.
func (t *Transport) Do(req *http.Request) (*http.Response, error) {
	resp, err := t.Simulator.Do(req)
	if err == nil {
		resp.Header.Set("Simulator-Speed", fmt.Sprint(URL, " ", float64(time.Hour)/float64(t.Simulator.Real(time.Hour))))
	}
	return resp, err
}

// Environment returns the variables that the server exports.
func (t *Transport) Environment() map[string]string {
	account := t.Simulator.Account()
	return map[string]string{
		"PRIVATELINKSIM_FOLLOW":        URL,
		"AZURE_AUTHORITY_HOST":         URL,
		"ARM_ENDPOINT":                 URL,
		"TIDBCLOUD_DEDICATED_ENDPOINT": URL,
		"AZURE_TENANT_ID":              account.TenantID,
		"AZURE_CLIENT_ID":              account.ClientID,
		"AZURE_CLIENT_SECRET":          string(account.ClientSecret),
		"AZURE_SUBSCRIPTION_ID":        account.SubscriptionID,
		"TIDBCLOUD_PUBLIC_KEY":         account.APIKey.Public,
		"TIDBCLOUD_PRIVATE_KEY":        string(account.APIKey.Private),
	}
}
