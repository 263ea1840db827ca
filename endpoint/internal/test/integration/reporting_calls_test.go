package integration

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/endpoint/fleetfile"
)

// answer is what one call reports about an endpoint.
type answer struct {
	state    endpoint.State
	codes    []endpoint.Code // of the error, or of the failed checks
	note     string
	forecast bool // the codes include those that Connect would end with
}

func forecast(state endpoint.State, err error) answer {
	a := answerOf(state, err)
	a.forecast = true
	return a
}

func answerOf(state endpoint.State, err error) answer {
	if err == nil {
		return answer{state: state}
	}
	return answer{state: state, codes: []endpoint.Code{endpoint.CodeOf(err)}}
}

func (a answer) String() string {
	text := string(a.state) + a.note
	for _, code := range a.codes {
		text += "!" + string(code)
	}
	return cmp.Or(text, "-")
}

// calls are the columns of the table.
var calls = []struct {
	name    string
	ask     func(scene, context.Context) answer
	changes bool // the next call needs a new scene
}{
	{"Get", scene.get, false},
	{"List", scene.list, false},
	{"String", scene.print, false},
	{"ConnectionString", scene.connectionString, false},
	{"Inspect", scene.inspect, false},
	{"Verify", scene.verify, false},
	{"Plan", scene.plan, false},
	{"Audit", scene.audit, false},
	{"Accept", scene.accept, true},
	{"Reconcile", scene.reconcile, true},
	{"fleet file", scene.apply, false},
}

func (s scene) get(ctx context.Context) answer {
	listed, err := s.Client.Get(ctx, s.Spec, nil)
	return answerOf(listed.State, err)
}

func (s scene) list(ctx context.Context) answer {
	all, err := s.Client.List(ctx, nil)
	for _, listed := range all {
		if listed.Service.NodeGroup.Cluster == s.Spec.NodeGroup.Cluster {
			return answerOf(listed.State, err)
		}
	}
	return answerOf("", err)
}

func (s scene) print(ctx context.Context) answer {
	listed, _ := s.Client.Get(ctx, s.Spec, nil)
	if listed.Endpoint == nil {
		return answer{}
	}
	_, state, _ := strings.Cut(strings.TrimSuffix(listed.Endpoint.String(), ")"), "(")
	return answer{state: endpoint.State(state)}
}

func (s scene) connectionString(ctx context.Context) answer {
	listed, _ := s.Client.Get(ctx, s.Spec, nil)
	if listed.Endpoint == nil {
		return answer{}
	}
	if _, err := listed.Endpoint.ConnectionString(endpoint.FormatGoDriver, nil); err != nil {
		return answerOf("", err)
	}
	return answer{note: "DSN"}
}

func (s scene) inspect(ctx context.Context) answer {
	return reported(s.Client.Inspect(ctx, s.Spec, nil))
}

func (s scene) verify(ctx context.Context) answer {
	a := reported(s.earlier.Verify(ctx, nil))
	a.forecast = true
	return a
}

func reported(report *endpoint.Report, err error) answer {
	if err != nil {
		return answerOf("", err)
	}
	a := answer{state: report.State}
	for _, c := range report.Checks {
		if c.Code != "" && !slices.Contains(a.codes, c.Code) {
			a.codes = append(a.codes, c.Code)
		}
	}
	return a
}

func (s scene) plan(ctx context.Context) answer {
	plan, err := s.Client.Plan(ctx, s.Spec, nil)
	if err != nil {
		return forecast("", err)
	}
	return answer{state: endpoint.StateOf(plan.Service, plan.Endpoint)}
}

func (s scene) audit(ctx context.Context) answer {
	scope := endpoint.AuditScope{SubscriptionIDs: []string{s.Spec.SubnetID.SubscriptionID}, ClusterIDs: []string{s.Spec.NodeGroup.Cluster}}
	audit, err := s.Client.Audit(ctx, scope, nil)
	if audit == nil || len(audit.Findings) == 0 {
		return answerOf("", err)
	}
	return answerOf(audit.Findings[0].State, err)
}

func (s scene) accept(ctx context.Context) answer {
	if err := s.earlier.Accept(ctx, nil); err != nil {
		return answerOf("", err)
	}
	return answer{note: "ok"}
}

func (s scene) reconcile(ctx context.Context) answer {
	result, err := s.Client.Reconcile(ctx, s.Spec, &endpoint.ReconcileOptions{})
	return answerOf(endpoint.StateOf(result.Service, result.Endpoint), err)
}

// apply returns the progress of a fleet file. It returns the plan instead if the entry would be changed or awaited.
func (s scene) apply(ctx context.Context) (last answer) {
	entry := fleetfile.Entry{Endpoint: s.Spec.EndpointID.Name, Cluster: s.Spec.NodeGroup.Cluster, Subnet: s.Spec.SubnetID.String()}
	plan, err := fleetfile.NewPlan(ctx, s.Client, &fleetfile.File{Endpoints: []fleetfile.Entry{entry}}, nil)
	if err != nil {
		return answerOf("", err)
	}
	item := plan.Entries[0]
	if len(item.Actions) > 0 || item.State == endpoint.StateDeleting || item.State == endpoint.StateUnregistered {
		return forecast(item.State, item.Err)
	}
	_, err = plan.Apply(ctx, &fleetfile.ApplyOptions{Progress: func(item fleetfile.Item) { last = answerOf(item.State, item.Err) }})
	if last.state == "" {
		return answerOf("", err)
	}
	return last
}
