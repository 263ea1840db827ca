package chaos

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/Azure/azure-sdk-for-go/sdk/azcore/policy"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/test/wire"
	"github.com/tidb-azure/tidbprivatelink/internal/testutil/testsize"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// accountSeeds is the first seed whose plan also has an account fault and one of TiDB Cloud's error
// behaviors. The coverage check of TestChaos does not include these faults, because
// TestAccountFaults brings each of them to each request without relying on chance.
const accountSeeds = 1 << 32

// accountFault is a failure of a credential or of a cloud's API as a whole.
type accountFault struct {
	chaosKind
	// sentinel must match the errors that this fault alone causes.
	sentinel error
	// brief means that the fault may end a call only while nothing has been changed.
	brief bool
}

func accountFaults() []accountFault {
	signIn := func(name string, status int, code string) chaosKind {
		return chaosKind{name: name, meets: anyRequest, act: func(w *chaosWorld, f chaosFault) bool {
			w.expireTokens()
			return w.failFor(f.length, simulator.Fault{Cloud: "entra", Method: http.MethodPost, Status: status, Code: code})
		}}
	}
	return []accountFault{
		{signIn("wrong client secret", http.StatusUnauthorized, ""), endpoint.ErrAuthentication, false},
		{signIn("expired client secret", http.StatusUnauthorized, "AADSTS7000222"), endpoint.ErrAuthentication, false},
		{signIn("Entra ID outage", http.StatusServiceUnavailable, ""), endpoint.ErrTemporary, false},
		{chaosKind{name: "API key revoked", meets: anyRequest, act: (*chaosWorld).revokeKey}, endpoint.ErrAuthentication, false},
		{chaosKind{name: "TiDB Cloud throttles", meets: anyRequest, act: func(w *chaosWorld, f chaosFault) bool {
			return w.failFor(f.length, simulator.Fault{Cloud: "tidbcloud", Status: http.StatusTooManyRequests, Code: "49900007"})
		}}, endpoint.ErrTemporary, false},
		{chaosKind{name: "a single 401", meets: anyRequest, single: true,
			wire: func(_ *chaosWorld, r *http.Request, _ func() (*http.Response, error)) (*http.Response, error) {
				return wire.Refusal(r, http.StatusUnauthorized), nil
			}}, endpoint.ErrAuthentication, true},
	}
}

// failFor makes the simulator fail all matching requests for a time, with the cloud's own error body.
func (w *chaosWorld) failFor(length time.Duration, fault simulator.Fault) bool {
	fault.Kind, fault.For, fault.MayMiss = simulator.FaultKindRefuse, length, true
	w.later(length, func() {}) // the plan is not over before the fault is
	return w.sim.InjectFault(fault) == nil
}

// expireTokens forces the client to sign in again. The other user gets a new token at once.
func (w *chaosWorld) expireTokens() {
	w.sim.ExpireCredentials()
	token := must(w.sim.Credential().GetToken(context.Background(), policy.TokenRequestOptions{}))
	w.other.token.Store(&token.Token)
}

// revokeKey revokes the client's API key, and later rotates it in the running client.
func (w *chaosWorld) revokeKey(f chaosFault) bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.sim.RevokeAPIKey(w.key.Public) != nil {
		return false
	}
	w.later(f.length, func() {
		w.mu.Lock()
		defer w.mu.Unlock()
		w.key = w.sim.AddAPIKey(simulator.RoleOrganizationOwner)
		if err := w.credential.Update(w.key.Public, string(w.key.Private)); err != nil {
			panic(err)
		}
	})
	return true
}

// errorBehaviors returns each error format of TiDB Cloud with each status for a deleted resource
// that a client must recover from.
func errorBehaviors() (all []simulator.TiDBCloudBehavior) {
	for _, format := range simulator.PossibleErrorFormats() {
		for _, status := range []int{http.StatusNotFound, http.StatusInternalServerError} {
			all = append(all, simulator.TiDBCloudBehavior{ErrorFormat: format, NotFoundStatus: status})
		}
	}
	return all
}

// addAccountFault draws an error behavior and an account fault, which begins with the same kind of
// request as the plan's first fault.
func (p *chaosPlan) addAccountFault() {
	r := rand.New(rand.NewPCG(p.seed, accountSeeds))
	p.behavior = drawn(r, errorBehaviors()...)
	f := drawFault(r, *p)
	f.kind, f.request = drawn(r, accountFaults()...).chaosKind, p.faults[0].request
	p.faults = append(p.faults, f)
}

// TestAccountFaults starts each account fault with each kind of request that a verb sends, and
// checks the invariants of TestChaos and the sentinel of each error.
func TestAccountFaults(t *testing.T) {
	testsize.SkipIfShort(t)
	t.Parallel()
	behaviors := errorBehaviors()
	cases := testsize.Matrix(t, 8)
	for _, verb := range slices.Compact(slices.Clone(chaosVerbs)) {
		plain := chaosPlan{
			seed: 1, verb: verb, connected: verb == "Disconnect", clusters: []bool{false}, specs: []chaosSpec{{replacements: 1}},
			retryDelay: time.Second, keepSpecs: everyone, keepFaults: everyone,
		}
		var requests []wire.Request
		for _, plain.behavior = range behaviors {
			out := plain.play(t, false)
			if len(out.wrong)+len(out.returned) > 0 {
				t.Fatalf("%swithout faults: %q %v", plain, out.wrong, out.returned)
			}
			// Only the requests that every behavior has in common are certain to be sent.
			if requests == nil {
				requests = out.kinds
			}
			requests = slices.DeleteFunc(requests, func(r wire.Request) bool { return !slices.Contains(out.kinds, r) })
		}
		if len(requests) < 5 {
			t.Fatalf("%s sends only %q", verb, requests)
		}
		for i, fault := range accountFaults() {
			cases.Add(verb+"/"+fault.name, func(t *testing.T) {
				t.Parallel()
				failed := false
				for j, request := range requests {
					p := plain
					p.behavior = behaviors[(i*len(requests)+j)%len(behaviors)]
					p.faults = []chaosFault{{kind: fault.chaosKind, request: request, times: 1, length: 20 * time.Minute}}
					out := p.play(t, false)
					failed = failed || len(out.returned) > 0
					if wrong := fault.check(out, request); len(wrong) > 0 {
						t.Errorf("%s%s", p, strings.Join(wrong, "\n"))
					}
				}
				if errors.Is(fault.sentinel, endpoint.ErrAuthentication) && !fault.brief && !failed {
					t.Errorf("%s: no call returned an error in 20 minutes", fault.name)
				}
			})
		}
	}
	cases.Run()
}

// check returns what is wrong with the outcome of a plan that has only this fault.
func (f accountFault) check(out chaosOutcome, request wire.Request) []string {
	wrong := out.wrong
	if out.reached[chaosCell{f.name, request}] == 0 {
		wrong = append(wrong, "the fault did not occur")
	}
	if f.brief && out.interrupted {
		wrong = append(wrong, fmt.Sprintf("the call ended after its first change: %v", out.returned))
	}
	for _, err := range out.returned {
		if !errors.Is(err, f.sentinel) {
			return append(wrong, fmt.Sprintf("got the error %q, want %v", err, f.sentinel))
		}
	}
	return wrong
}
