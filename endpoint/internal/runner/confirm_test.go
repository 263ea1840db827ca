package runner_test

import (
	"bytes"
	"context"
	"errors"
	"io"
	"maps"
	"net/http"
	"path"
	"regexp"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/Azure/azure-sdk-for-go/sdk/azcore/policy"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/test/fixture"
	"github.com/tidb-azure/tidbprivatelink/internal/testutil/testsize"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// oddity is a wrong reply: another status, or a replacement in the body. It meets GETs of paths
// whose last or last but one segment is named.
type oddity struct {
	segment  string
	status   int
	old, new string
}

// oddities returns wrong replies that contradict a healthy connection.
func oddities() map[string]oddity {
	return map[string]oddity{
		"no private endpoint":                   {segment: "privateEndpoints", status: 404},
		"no network interface":                  {segment: "networkInterfaces", status: 404},
		"connection Pending":                    {segment: "privateEndpoints", old: `"status":"Approved"`, new: `"status":"Pending"`},
		"connection Rejected":                   {segment: "privateEndpoints", old: `"status":"Approved"`, new: `"status":"Rejected"`},
		"connection Disconnected":               {segment: "privateEndpoints", old: `"status":"Approved"`, new: `"status":"Disconnected"`},
		"connection Removed":                    {segment: "privateEndpoints", old: `"status":"Approved"`, new: `"status":"Removed"`},
		"connection of an unknown status":       {segment: "privateEndpoints", old: `"status":"Approved"`, new: `"status":"Resting"`},
		"another target":                        {segment: "privateEndpoints", old: `(?i)privateLinkServices/`, new: `privateLinkServices/not-`},
		"another subnet":                        {segment: "privateEndpoints", old: `/subnets/default`, new: `/subnets/other`},
		"another region":                        {segment: "privateEndpoints", old: `"location":"eastus2"`, new: `"location":"japaneast"`},
		"another address":                       {segment: "networkInterfaces", old: `"10\.0\.0\.4"`, new: `"10.0.0.9"`},
		"provisioning Failed":                   {segment: "privateEndpoints", old: `"provisioningState":"Succeeded"`, new: `"provisioningState":"Failed"`},
		"provisioning Deleting":                 {segment: "privateEndpoints", old: `"provisioningState":"Succeeded"`, new: `"provisioningState":"Deleting"`},
		"not listed":                            {segment: "privateEndpointConnections", old: `(?s).*`, new: `{"privateEndpointConnections":[],"totalSize":0,"nextPageToken":""}`},
		"listed as FAILED":                      {segment: "privateEndpointConnections", old: `"ACTIVE","message":""`, new: `"FAILED","message":"no ip"`},
		"listed as DISCOVERED":                  {segment: "privateEndpointConnections", old: `"ACTIVE","message"`, new: `"DISCOVERED","message"`},
		"listed as DELETING":                    {segment: "privateEndpointConnections", old: `"ACTIVE","message"`, new: `"DELETING","message"`},
		"listed as PENDING":                     {segment: "privateEndpointConnections", old: `"ACTIVE","message"`, new: `"PENDING","message"`},
		"listed without a status":               {segment: "privateEndpointConnections", old: `"endpointState":"ACTIVE"`, new: `"endpointState":null`},
		"listed as another's":                   {segment: "privateEndpointConnections", old: `/privateEndpoints/tidb"`, new: `/privateEndpoints/other"`},
		"listed with another address":           {segment: "privateEndpointConnections", old: `"10\.0\.0\.4"`, new: `"10.0.0.9"`},
		"service DELETING":                      {segment: "privateLinkService", old: `"ACTIVE"`, new: `"DELETING"`},
		"service CREATING":                      {segment: "privateLinkService", old: `"ACTIVE"`, new: `"CREATING"`},
		"service FAILED":                        {segment: "privateLinkService", old: `"ACTIVE"`, new: `"FAILED"`},
		"empty object for a service":            {segment: "privateLinkService", old: `(?s).*`, new: `{}`},
		"service without a resource ID":         {segment: "privateLinkService", old: `"serviceName":"[^"]*"`, new: `"serviceName":""`},
		"no service":                            {segment: "privateLinkService", status: 404},
		"no cluster":                            {segment: "clusters", status: 404},
		"cluster PAUSED":                        {segment: "clusters", old: `"ACTIVE"`, new: `"PAUSED"`},
		"cluster DELETED":                       {segment: "clusters", old: `"ACTIVE"`, new: `"DELETED"`},
		"list of connections that is not there": {segment: "privateEndpointConnections", status: 404},
	}
}

// meets reports whether a request reads what the oddity is about.
func (o oddity) meets(r *http.Request) bool {
	last := path.Base(r.URL.Path)
	return r.Method == http.MethodGet && (strings.EqualFold(last, o.segment) || strings.EqualFold(path.Base(path.Dir(r.URL.Path)), o.segment))
}

// transport returns a simulator whose replies are wrong while odd returns true.
func (o oddity) transport(odd func() bool) func(*simulator.Simulator) policy.Transporter {
	return func(sim *simulator.Simulator) policy.Transporter {
		return fixture.TransportFunc(func(r *http.Request) (*http.Response, error) {
			if !o.meets(r) {
				return sim.Do(r)
			}
			resp, err := sim.Do(r)
			if err != nil || resp.StatusCode != http.StatusOK || !odd() {
				return resp, err
			}
			return o.passing(r, func() (*http.Response, error) { return resp, nil })
		})
	}
}

// passing returns the reply of pass as the oddity shows it.
func (o oddity) passing(r *http.Request, pass func() (*http.Response, error)) (*http.Response, error) {
	resp, err := pass()
	if err != nil || resp.StatusCode != http.StatusOK || !o.meets(r) {
		return resp, err
	}
	body, err := io.ReadAll(resp.Body)
	if err != nil {
		return nil, err
	}
	if o.status != 0 {
		resp.StatusCode, resp.Status = o.status, http.StatusText(o.status)
		body = []byte(`{"error":{"code":"ResourceNotFound","message":"not here"},"code":5,"message":"not here","details":[]}`)
	} else {
		body = regexp.MustCompile(o.old).ReplaceAll(body, []byte(o.new))
	}
	resp.Body, resp.ContentLength = io.NopCloser(bytes.NewReader(body)), int64(len(body))
	return resp, nil
}

// One wrong reply, or wrong replies for 45 seconds, harm nothing: no verb writes, and none refuses
// the connection.
func TestOddReadingsHarmNothing(t *testing.T) {
	t.Parallel()
	cases := testsize.Matrix(t, 8)
	for name, oddity := range oddities() {
		for verb, act := range fixture.Connectors() {
			for _, length := range []time.Duration{0, 45 * time.Second} {
				cases.Add(name+"/"+verb+"/"+length.String(), func(t *testing.T) {
					t.Parallel()
					synctest.Test(t, func(t *testing.T) {
						var until time.Time
						met, once := 0, false
						w := fixture.New(t, fixture.Options{Transport: oddity.transport(func() bool {
							if !once && time.Now().After(until) {
								return false
							}
							once = false
							met++
							return true
						})})
						w.Connect(t)
						w.Spec.MaxReplacements = 1
						before := len(w.Sim.Journal())
						until, once = time.Now().Add(length), true
						if length == 0 {
							until = time.Time{}
						}
						if err := act(t.Context(), w); err != nil && (verb != "Plan" || !strings.Contains(err.Error(), onlyOnce)) {
							t.Errorf("refused: %v", err)
						}
						if n := w.Writes(before); n != 0 {
							t.Errorf("wrote %d times", n)
						}
						w.WantConnected(t)
						if met == 0 && verb != "ConnectAll" { // which lists where others get
							t.Error("nobody met the oddity")
						}
					})
				})
			}
		}
	}
	cases.Run()
}

// A contradiction that lasts gives an error, but not before a minute has passed. A Pending
// connection may be a picture from before the approval, however long it lasts, so it condemns
// nothing.
func TestLastingContradictionsAreTold(t *testing.T) {
	t.Parallel()
	const first = time.Minute
	cases := testsize.Matrix(t, 3)
	for name, is := range map[string]error{
		"no private endpoint": endpoint.ErrUnusable, "connection Pending": nil, "connection Rejected": endpoint.ErrUnusable,
		"connection Disconnected": endpoint.ErrUnusable, "connection Removed": endpoint.ErrUnusable, "another target": endpoint.ErrMismatch,
		"another subnet": endpoint.ErrMismatch, "another region": endpoint.ErrMismatch, "another address": endpoint.ErrUnusable,
		"listed as FAILED": endpoint.ErrUnusable, "listed with another address": endpoint.ErrUnusable, "no cluster": endpoint.ErrNotFound, "no service": endpoint.ErrNotFound,
	} {
		for verb, act := range fixture.Connectors() {
			if verb == "Plan" {
				continue // it answers at once
			}
			cases.Add(name+"/"+verb, func(t *testing.T) {
				t.Parallel()
				synctest.Test(t, func(t *testing.T) {
					odd, looks := false, 0
					w := fixture.New(t, fixture.Options{Transport: oddities()[name].transport(func() bool {
						if odd {
							looks++
						}
						return odd
					})})
					w.Connect(t)
					odd = true
					start, before := time.Now(), len(w.Sim.Journal())
					err := act(t.Context(), w)
					var typed *endpoint.Error
					if is != nil && !errors.Is(err, is) || is == nil && errors.Is(err, endpoint.ErrUnusable) || !errors.As(err, &typed) || typed.Remedy == "" && !strings.Contains(typed.Found, ";") {
						t.Errorf("error %v, want %v with a remedy", err, is)
					}
					if took := time.Since(start); took < first || took > 10*time.Minute {
						t.Errorf("told after %v", took)
					}
					if looks < 4 {
						t.Errorf("told after %d looks", looks)
					}
					if n := w.Writes(before); n != 0 {
						t.Errorf("wrote %d times", n)
					}
				})
			})
		}
	}
	cases.Run()
}

// Only a cloud's own word that something is gone lets a client replace it or take it for deleted.
// Any other reply, however long it lasts, changes nothing and is told.
func TestRepliesThatProveNothing(t *testing.T) {
	t.Parallel()
	all := fixture.Connectors()
	maps.Copy(all, map[string]func(context.Context, *fixture.Clouds) error{
		"Disconnect": func(ctx context.Context, w *fixture.Clouds) error { return w.Client.Disconnect(ctx, w.Spec, nil) },
	})
	azure := func(r *http.Request) bool { return path.Base(path.Dir(r.URL.Path)) == "privateEndpoints" }
	tidb := func(r *http.Request) bool { return strings.Contains(r.URL.Host, fixture.TiDBHost) }
	cases := testsize.Matrix(t, 3)
	for name, reply := range map[string]struct {
		meets  func(*http.Request) bool
		status int
		body   string
	}{
		"a gateway's 404":           {tidb, 404, `{"message":"no Route matched with those values"}`},
		"a proxy's 404":             {azure, 404, "<html>404 Not Found</html>"},
		"a 404 without a body":      {azure, 404, ""},
		"subscription not found":    {azure, 404, `{"error":{"code":"SubscriptionNotFound","message":"The subscription could not be found."}}`},
		"version without this type": {azure, 404, `{"error":{"code":"InvalidResourceType","message":"The resource type could not be found."}}`},
		"empty object":              {azure, 200, `{}`},
		"no properties":             {azure, 200, `{"properties":null}`},
		"another endpoint": {azure, 200, `{"id":"/subscriptions/00000000-0000-0000-0000-000000000000/resourceGroups/network/providers/Microsoft.Network/privateEndpoints/other",` +
			`"location":"eastus2","properties":{"provisioningState":"Succeeded"}}`},
	} {
		for verb, act := range all {
			cases.Add(name+"/"+verb, func(t *testing.T) {
				t.Parallel()
				synctest.Test(t, func(t *testing.T) {
					odd := false
					w := fixture.New(t, fixture.Options{Transport: func(sim *simulator.Simulator) policy.Transporter {
						return fixture.TransportFunc(func(r *http.Request) (*http.Response, error) {
							if !odd || r.Method != http.MethodGet || !reply.meets(r) {
								return sim.Do(r)
							}
							return &http.Response{StatusCode: reply.status, Request: r, Header: http.Header{}, Body: io.NopCloser(strings.NewReader(reply.body))}, nil
						})
					}})
					w.Connect(t)
					w.Spec.MaxReplacements = 1
					before := len(w.Sim.Journal())
					odd = true
					err := act(t.Context(), w)
					var typed *endpoint.Error
					if !errors.As(err, &typed) || typed.Remedy == "" || errors.Is(err, endpoint.ErrNotFound) || errors.Is(err, endpoint.ErrUnusable) {
						t.Errorf("error %v, want one that says what is wrong with the reply", err)
					}
					if n := w.Writes(before); n != 0 {
						t.Errorf("wrote %d times", n)
					}
					w.WantConnected(t)
					odd = false
					if err := act(t.Context(), w); err != nil {
						t.Errorf("afterwards: %v", err)
					}
				})
			})
		}
	}
	cases.Run()
}

// A reply need not show what only confirms the rest.
func TestMembersThatMayBeMissing(t *testing.T) {
	t.Parallel()
	for name, missing := range map[string]struct{ host, member, instead string }{
		"region of the endpoint":      {fixture.AzureHost, `"location":"eastus2"`, `"location":null`},
		"cluster of the registration": {fixture.TiDBHost, `"clusterId"`, `"other"`},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				w := fixture.New(t, fixture.Options{Transport: fixture.Rewrite(missing.host, missing.member, missing.instead)})
				w.Connect(t)
				if err := w.Client.Disconnect(t.Context(), w.Spec, nil); err != nil {
					t.Error(err)
				}
			})
		})
	}
}

// A wait that Azure's status holds up says so.
func TestWaitForAnUnknownStatusOfAzure(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := fixture.New(t, fixture.Options{Transport: fixture.Rewrite(fixture.AzureHost, `"status":"Approved"`, `"status":"Resting"`)})
		ctx, cancel := context.WithTimeout(t.Context(), time.Hour)
		defer cancel()
		_, err := w.Client.Connect(ctx, w.Spec, nil)
		var typed *endpoint.Error
		if !errors.As(err, &typed) || typed.Origin != endpoint.OriginAzure || !strings.Contains(typed.Found, "the connection in Azure was Resting") {
			t.Errorf("error %v, want Azure's status", err)
		}
	})
}

// A proxy answers the question for the service, once, with the reply about that of another
// cluster. Connect looks again and leads to the right one.
func TestReplyAboutAnotherService(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		var replies [][]byte
		w := fixture.New(t, fixture.Options{Transport: func(sim *simulator.Simulator) policy.Transporter {
			return fixture.TransportFunc(func(r *http.Request) (*http.Response, error) {
				resp, err := sim.Do(r)
				if err != nil || resp.StatusCode != http.StatusOK || !strings.HasSuffix(r.URL.Path, "/privateLinkService") {
					return resp, err
				}
				body, err := io.ReadAll(resp.Body)
				if replies = append(replies, body); len(replies) == 2 {
					body = replies[0]
				}
				resp.Body, resp.ContentLength = io.NopCloser(bytes.NewReader(body)), int64(len(body))
				return resp, err
			})
		}})
		other := w.Sim.AddCluster(simulator.Cluster{})
		if _, err := w.Client.Service(t.Context(), endpoint.NodeGroupID{Cluster: other.ClusterID}, nil); err != nil {
			t.Fatal(err)
		}
		w.Connect(t)
		w.WantConnected(t)
		if len(replies) < 3 {
			t.Errorf("%d replies about services; one was mixed up and the look was not repeated", len(replies))
		}
	})
}

// onlyOnce is what a plan adds to an error that Connect and Disconnect would confirm.
const onlyOnce = " (based on a single read)"
