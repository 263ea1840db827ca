package control

import (
	"encoding/json"
	"net"
	"net/http"
	"slices"
	"strings"
)

// VerdictsRoute returns a snapshot and whether each of its registered endpoints works. A server
// that includes the library overrides it in [Options].Routes.
const VerdictsRoute = "GET /_sim/verdicts"

// Verdict reports whether applications can connect through an endpoint, and if not, why.
type Verdict struct {
	Works  bool   `json:"works"`
	Reason string `json:"reason,omitempty"`
}

// ReplyVerdicts writes the response of [VerdictsRoute]. The keys are lower-case resource IDs.
func ReplyVerdicts(rw http.ResponseWriter, snapshot any, verdicts map[string]Verdict) {
	Reply(rw, http.StatusOK, map[string]any{"snapshot": snapshot, "verdicts": verdicts})
}

// verdicts serves [VerdictsRoute] for a simulator that is embedded without the library. It does not
// repeat the library's rules, but tries each endpoint in the simulated network.
func (a *api) verdicts(rw http.ResponseWriter, _ *http.Request) {
	world := a.current()
	snapshot, err := world.Apply(PageAgent, "Snapshot", nil)
	var verdicts map[string]Verdict
	if err == nil {
		verdicts, err = probeAll(world, snapshot)
	}
	if err != nil {
		Refuse(rw, http.StatusInternalServerError, "check the endpoints: "+err.Error())
		return
	}
	ReplyVerdicts(rw, snapshot, verdicts)
}

// probedEndpoint contains the fields of a snapshot's private endpoint that a probe needs.
type probedEndpoint struct{ ID, SubnetID, PrivateIPAddress string }

// probedConnection contains the fields of a snapshot's registration that a probe needs.
type probedConnection struct{ EndpointID, ClusterID, Host string }

func probeAll(world World, snapshot json.RawMessage) (map[string]Verdict, error) {
	var state struct {
		PrivateEndpoints []probedEndpoint
		Connections      []probedConnection
	}
	if err := json.Unmarshal(snapshot, &state); err != nil {
		return nil, err
	}
	endpoints := map[string]probedEndpoint{}
	for _, e := range state.PrivateEndpoints {
		endpoints[strings.ToLower(e.ID)] = e
	}
	verdicts := map[string]Verdict{}
	for _, c := range state.Connections {
		id := strings.ToLower(c.EndpointID)
		if verdicts[id].Works {
			continue // through another registration
		}
		reason, err := probe(world, endpoints[id], c)
		if err != nil {
			return nil, err
		}
		verdicts[id] = Verdict{Works: reason == "", Reason: reason}
	}
	return verdicts, nil
}

// probe returns why the registration's host name does not reach its cluster through the endpoint, or
// "" if it does.
func probe(world World, e probedEndpoint, c probedConnection) (reason string, err error) {
	end := strings.LastIndex(strings.ToLower(e.SubnetID), "/subnets/")
	switch {
	case end < 0:
		return "the private endpoint does not exist", nil
	case c.Host == "" || e.PrivateIPAddress == "":
		return "the endpoint has no host name or IP address yet", nil
	}
	network := e.SubnetID[:end]
	var result struct {
		Addresses []string
		Reached   bool
		ClusterID string
	}
	if err := query(world, "LookupHost", map[string]string{"networkId": network, "host": c.Host}, &result); err != nil {
		return "", err
	}
	if !slices.Contains(result.Addresses, e.PrivateIPAddress) {
		return "the host name does not resolve to the endpoint's IP address", nil
	}
	if err := query(world, "Reach", map[string]string{"networkId": network, "address": net.JoinHostPort(e.PrivateIPAddress, "4000")}, &result); err != nil {
		return "", err
	}
	if !result.Reached {
		return "the cluster does not respond at the endpoint's IP address", nil
	}
	if result.ClusterID != c.ClusterID {
		return "a different cluster responds at the endpoint's IP address", nil
	}
	return "", nil
}

// query runs a command that changes nothing and decodes its result.
func query(world World, name string, arguments map[string]string, result any) error {
	encoded, err := json.Marshal(arguments)
	if err != nil {
		return err
	}
	response, err := world.Apply(PageAgent, name, encoded)
	if err != nil {
		return err
	}
	return json.Unmarshal(response, result)
}
