package differential

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"path"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
)

type failure struct {
	class, detail, journal string
	round                  int
}

// invalidates reports whether what follows a failure is noise. A wrong report of Audit, Inspect or Plan changes nothing.
func (f failure) invalidates() bool { return !strings.HasPrefix(f.class, "report") }

func (w *testbed) fail(class, format string, args ...any) {
	w.failures = append(w.failures, failure{class: class, detail: w.driver + ": " + fmt.Sprintf(format, args...), round: w.at})
}

// allowance is the number of requests that a round may take: linear in the work.
func (w *testbed) allowance() int { return 800 + 60*w.Crowd }

// guard notes what a change is about to hit, and returns what judges it if the cloud carries it out.
func (w *testbed) guard(r *http.Request) func() {
	var s *slot
	inAzure, last := strings.HasPrefix(r.URL.Path, "/subscriptions/"), path.Base(r.URL.Path)
	if inAzure {
		s = w.slotOf(last)
	} else if r.Method == http.MethodDelete {
		for _, c := range w.Simulator.Snapshot().Connections {
			if c.ID == last {
				s = w.slotOf(c.EndpointID)
			}
		}
	}
	if s == nil {
		return func() {}
	}
	t, written := w.truth(s.name), ownerIn(r)
	return func() {
		hit := r.Method == http.MethodDelete && t.works() && (inAzure || t.listed[t.target].ID == last)
		fail := func(class string) { w.fail("ownership: "+class, "%s on pe%d: %v", r.Method, s.name, t) }
		handsOver := r.Method == http.MethodPut && t.adoptable(s.want)
		hidden := time.Now().Before(s.shown) && !t.works() // no read can tell its owner yet
		switch {
		case r.Method == http.MethodPut && (s.want == nil || written != s.want.Ownership.Owner):
			fail("writes another owner than the spec's")
		case inAzure && t.exists() && !hidden && !s.actsFor(t):
			fail("changes an endpoint of another owner")
		case r.Method == http.MethodPut && r.Header.Get("If-Match") == "" && t.ProvisioningState == "Succeeded" && s.listed && s.maker != "program":
			fail("overwrites a listed endpoint")
		case r.Method == http.MethodPut && t.works() && !handsOver && (!t.fits(s.want) || !s.want.UpdateTags):
			fail("updates a working endpoint without being asked")
		case hit && w.round.has("reader"):
			fail("a reader's key cuts a connection")
		case hit && s.old != nil && (t.fits(s.old) || t.fits(s.had)):
		case hit && (t.fits(s.want) || t.adoptable(s.want)):
			fail("deletes a working endpoint that is wanted")
		case hit && s.old != nil && t.target == s.old.Target:
			fail("deletes a working endpoint of another subnet")
		case hit:
			fail("deletes a working endpoint of another node group")
		case r.Method == http.MethodDelete && inAzure && s.old == nil && s.maker != "program" && t.madeAgain():
			fail("deletes what somebody has created again") // see Spec.MaxReplacements
		}
		if r.Method == http.MethodPut {
			s.owner.Store(int32(written))
		}
		if handsOver {
			s.had = s.want
		}
		if s.cut = s.cut || r.Method == http.MethodDelete; r.Method == http.MethodPut && !t.exists() {
			if s.maker = "program"; s.had == nil || !t.registered(s.had.Target) {
				s.had = s.want
			}
		}
	}
}

// gets reports whether a program in a subnet gets to a cluster through a host name.
func (w *testbed) gets(subnet int, host string, target int) bool {
	ctx, cancel := context.WithTimeout(context.Background(), time.Second)
	defer cancel()
	conn, err := w.Simulator.Network(w.subnets[subnet].String()).DialContext(ctx, "tcp", host+":4000")
	return err == nil && conn.Close() == nil && w.reached == w.targets[target].cluster
}

func (w *testbed) clusterState(target int) string {
	for _, cluster := range w.Simulator.Snapshot().Clusters {
		if cluster.ID == w.targets[target].cluster {
			return cluster.State
		}
	}
	return ""
}

// inspect compares what the program was told, and what the package says now, with the truth.
func (w *testbed) inspect() {
	troubled, stopped := w.round.has(lasting...), w.round.has("stop")
	w.round.Events, w.sent = nil, 0
	for _, s := range w.slots {
		t := w.truth(s.name)
		fail := func(class string) { w.fail(class, "pe%d: %v; result: %v", s.name, t, s.err) }
		good := t.works() && t.fits(s.want)
		if t.works() && w.clusterState(t.target) == "ACTIVE" && !w.gets(t.subnet, t.listed[t.target].Host, t.target) {
			fail("harness: what works cannot be dialled")
		}
		switch {
		case stopped:
		case s.host != "" && (!good || s.host != t.listed[t.target].Host):
			fail("agreement: ready, but it does not lead to the cluster")
		case s.host == "" && s.old == nil && good && !troubled:
			fail("agreement: not ready, but it works")
		case s.want == nil && s.old == nil && s.had != nil && t.fits(s.had) && !s.loose:
			fail("leftover: a private endpoint after its removal")
		case s.err != nil || s.had == nil || !t.registered(s.had.Target) || t.listed[s.had.Target].ID != s.hadID || t.exists() && t.target == s.had.Target:
		case s.want == nil:
			fail("leftover: a registration after its removal")
		case slices.Index(drivers, w.driver) < 2:
			fail("leftover: a fleet's registration at its former node group")
		}
		switch tags := w.tags(s.name); {
		case stopped || s.host == "" || !good:
		case s.want.UpdateTags && s.want.Tag > 0 && t.ProvisioningState == "Succeeded" && tags["team"] != strconv.Itoa(s.want.Tag):
			fail("tags: ready, but they are not updated")
		case s.tagged && tags["creator"] == "" && s.maker != "program":
			fail("tags: a tag of somebody else is removed")
		}
		if s.old == nil && s.want == nil && !stopped {
			s.had, s.hadID = nil, ""
		} else if t.fits(s.want) && s.old == nil {
			s.had, s.hadID = s.want, t.listed[t.target].ID
		}
		if s.want != nil && s.name < 2 && w.driver == drivers[0] {
			w.ask(s, t)
		}
	}
	if w.driver == drivers[0] {
		w.audit()
		w.listOwned()
	}
}

// ask checks Plan and Inspect.
func (w *testbed) ask(s *slot, t truth) {
	ctx, spec, good := context.Background(), w.spec(s.name, *s.want), t.works() && t.fits(s.want)
	if plan, err := w.process().Plan(ctx, spec, nil); (err == nil && (len(plan.Actions) == 0 || plan.Actions[0] == endpoint.ActionUpdateTags)) != good && !t.adoptable(s.want) {
		w.fail("report: Plan", "pe%d: %v; plan: %v, %v", s.name, t, plan.Actions, err)
	}
	network := w.Simulator.Network(spec.SubnetID.String())
	report := must(w.process().Inspect(ctx, spec, &endpoint.InspectOptions{LookupHost: network.LookupHost, DialContext: network.DialContext}))
	if good = good && w.clusterState(t.target) == "ACTIVE"; report.OK() && !good || good && !report.Reachable() {
		w.fail("report: Inspect", "pe%d: %v; report: %v", s.name, t, report.Err())
	}
}

func (w *testbed) audit() {
	scope := endpoint.AuditScope{SubscriptionIDs: []string{w.Spec.EndpointID.SubscriptionID}}
	for bit, target := range []int{0, 2, 3} {
		if w.round.Scope>>bit&1 != 0 && w.clusterState(target) != "" {
			scope.ClusterIDs = append(scope.ClusterIDs, w.targets[target].cluster)
		}
	}
	audit, err := w.process().Audit(context.Background(), scope, nil)
	if err != nil {
		return // no cluster of the scope is left
	}
	for _, s := range w.slots[:2] {
		t, found := w.truth(s.name), [4]bool{}
		for _, f := range audit.Findings {
			if w.slotOf(f.EndpointID) != s {
				continue
			}
			if t.works() && (slices.Contains(f.SafeToDelete, endpoint.OriginAzure) || len(f.SafeToDelete) > 0 && f.Connection.ID == t.listed[t.target].ID) {
				w.fail("report: what works is safe to delete", "pe%d: %v; %s", s.name, t, f.Kind)
			}
			for i, to := range w.targets {
				found[i] = found[i] || f.Kind != endpoint.FindingKindDuplicate && (f.NodeGroup.ID == to.group || f.Connection.NodeGroup.ID == to.group || strings.EqualFold(f.ServiceID, to.service))
			}
		}
		for i, to := range w.targets {
			here := t.exists() && t.target == i
			broken := (t.registered(i) || here && strings.EqualFold(t.Target, to.service)) && (!here || !t.works())
			if slices.Contains(scope.ClusterIDs, to.cluster) && broken && !found[i] {
				w.fail("report: Audit misses what is broken", "pe%d: %v; no finding at %d, scope %03b", s.name, t, i, w.round.Scope)
			} else if slices.Contains(scope.ClusterIDs, to.cluster) && here && t.works() && found[i] {
				w.fail("report: Audit blames what works", "pe%d: %v", s.name, t)
			}
		}
	}
}

// An outcome is how a round has ended for a name.
type outcome struct {
	clouds, kind string
	err          error
	loose        bool
}

func (w *testbed) outcomes() (all []outcome) {
	for _, s := range w.slots {
		t := w.truth(s.name)
		// Which kind of dead a connection is depends on how far a denied removal has come.
		o := outcome{clouds: strings.Replace(t.String(), "Rejected", "Disconnected", 1), kind: kind(s.err), err: s.err, loose: s.loose}
		if t.exists() {
			o.clouds += ", made by " + s.maker
		}
		all = append(all, o)
	}
	return all
}

func kind(err error) string {
	if err == nil {
		return "success"
	}
	for i, sentinel := range []error{endpoint.ErrTemporary, endpoint.ErrPermission, endpoint.ErrNotFound, endpoint.ErrMismatch, endpoint.ErrUnusable, endpoint.ErrInvalidArgument} {
		if errors.Is(err, sentinel) {
			return []string{"Temporary", "Permission", "NotFound", "Mismatch", "Unusable", "InvalidArgument"}[i]
		}
	}
	return "other"
}

// compare returns the first difference between drivers. Its class has the result of each, or "-".
func compare(outcomes [][][]outcome) []failure {
	for at := 0; !slices.ContainsFunc(outcomes, func(rounds [][]outcome) bool { return at >= len(rounds) }); at++ {
		for name := range outcomes[0][at] {
			class, detail, different := "equivalence:", fmt.Sprint("pe", name), map[string]bool{}
			for d := range outcomes {
				o := outcomes[d][at][name]
				if o.loose {
					class += " -"
					continue
				}
				if drivers[d] == "steps" && sameCause(outcomes[d-1][at][name].err, o.err) {
					o.kind = outcomes[d-1][at][name].kind
				}
				class, different[o.clouds+o.kind] = class+" "+o.kind, true
				detail += fmt.Sprintf("\n    %s: %s; %v", drivers[d], o.clouds, o.err)
			}
			if len(different) > 1 {
				return []failure{{class: class, detail: detail, round: at}}
			}
		}
	}
	return nil
}
