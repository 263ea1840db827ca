package main

import (
	"context"
	"errors"
	"fmt"
	"path"
	"slices"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
)

// firstIPAddress is what Azure assigns to the first endpoint in the subnet.
const firstIPAddress = "10.0.0.4"

// call uses the library as an application does. It returns a summary of its result, without wording
// or generated IDs.
type call func(ctx context.Context, f *fixture) (string, error)

// A call whose name starts with "Endpoint." gets a handle of the endpoint first.
var calls = map[string]call{
	"Connect": func(ctx context.Context, f *fixture) (string, error) {
		return describe(f.Client.Connect(ctx, f.Spec, nil))
	},
	"Disconnect": func(ctx context.Context, f *fixture) (string, error) {
		return f.remaining(f.Client.Disconnect(ctx, f.Spec, nil))
	},
	"Get": func(ctx context.Context, f *fixture) (string, error) {
		listed, err := f.Client.Get(ctx, f.Spec, nil)
		return describeListed(listed), err
	},
	"Inspect": func(ctx context.Context, f *fixture) (string, error) {
		network := f.Simulator.Network(f.networkID())
		return "", verified(f.Client.Inspect(ctx, f.Spec, &endpoint.InspectOptions{LookupHost: network.LookupHost, DialContext: network.DialContext}))
	},
	"Plan": func(ctx context.Context, f *fixture) (string, error) {
		plan, err := f.Client.Plan(ctx, f.Spec, nil)
		return fmt.Sprint(plan.Actions), err
	},

	"Service.CreateEndpoint": func(ctx context.Context, f *fixture) (string, error) {
		return describe(f.service.CreateEndpoint(ctx, f.Spec, nil))
	},
	"Service.Endpoint": func(ctx context.Context, f *fixture) (string, error) {
		return describe(f.service.Endpoint(ctx, f.endpointID(), nil))
	},
	"Service.Refresh": func(ctx context.Context, f *fixture) (string, error) {
		err := f.service.Refresh(ctx, nil)
		return string(f.service.Snapshot().Status), err
	},
	"Service.Verify": func(ctx context.Context, f *fixture) (string, error) {
		return "", verified(f.service.Verify(ctx, f.endpointID(), firstIPAddress, nil)) //nolint:staticcheck // deprecated calls must keep working too
	},

	"Endpoint.Accept": func(ctx context.Context, f *fixture) (string, error) {
		return describe(f.endpoint, f.endpoint.Accept(ctx, nil))
	},
	"Endpoint.Accept with IP address": func(ctx context.Context, f *fixture) (string, error) {
		return describe(f.endpoint, f.endpoint.Accept(ctx, &endpoint.AcceptOptions{PrivateIPAddress: firstIPAddress}))
	},
	"Endpoint.Delete": func(ctx context.Context, f *fixture) (string, error) {
		return f.remaining(f.endpoint.Delete(ctx, nil)) //nolint:staticcheck // deprecated calls must keep working too
	},
	"Endpoint.Refresh": func(ctx context.Context, f *fixture) (string, error) {
		return describe(f.endpoint, f.endpoint.Refresh(ctx, nil))
	},
	"Endpoint.Reject": func(ctx context.Context, f *fixture) (string, error) {
		return f.remaining(f.endpoint.Reject(ctx, nil))
	},
	"Endpoint.Unregister": func(ctx context.Context, f *fixture) (string, error) {
		return f.remaining(f.endpoint.Unregister(ctx, nil))
	},
	"Endpoint.Unregister with NoWait": func(ctx context.Context, f *fixture) (string, error) {
		return f.remaining(f.endpoint.Unregister(ctx, &endpoint.UnregisterOptions{NoWait: true}))
	},
	"Endpoint.Verify": func(ctx context.Context, f *fixture) (string, error) {
		return "", verified(f.endpoint.Verify(ctx, nil))
	},
	"Endpoint.Verify with IP address": func(ctx context.Context, f *fixture) (string, error) {
		return "", verified(f.endpoint.Verify(ctx, &endpoint.VerifyOptions{PrivateIPAddress: firstIPAddress}))
	},
	"Endpoint.WaitUntilActive": func(ctx context.Context, f *fixture) (string, error) {
		return describe(f.endpoint, f.endpoint.WaitUntilActive(ctx, nil))
	},

	"clean up": func(ctx context.Context, f *fixture) (string, error) {
		return cleanUp(ctx, f, nil)
	},
	"clean up unused host names": func(ctx context.Context, f *fixture) (string, error) {
		return cleanUp(ctx, f, &endpoint.DeleteFindingsOptions{HostNamesUnused: true})
	},

	"List":        list,
	"four steps":  fourSteps,
	"refresh all": refreshAll,
}

func list(ctx context.Context, f *fixture) (string, error) {
	all, err := f.Client.List(ctx, nil)
	var entries []string
	for _, listed := range all {
		entries = append(entries, describeListed(listed))
	}
	slices.Sort(entries)
	return fmt.Sprint(entries), err
}

func cleanUp(ctx context.Context, f *fixture, options *endpoint.DeleteFindingsOptions) (string, error) {
	scope := endpoint.AuditScope{SubscriptionIDs: []string{f.Spec.EndpointID.SubscriptionID}, ClusterIDs: []string{f.Spec.NodeGroup.Cluster}}
	audit, err := f.Client.Audit(ctx, scope, nil)
	if err != nil {
		return "", err
	}
	for result := range f.Client.DeleteFindings(ctx, audit.Findings, options) {
		err = errors.Join(err, result.Err)
	}
	return f.remaining(err)
}

func fourSteps(ctx context.Context, f *fixture) (string, error) {
	if err := f.service.WaitUntilActive(ctx, nil); err != nil {
		return "", err
	}
	e, err := f.service.CreateEndpoint(ctx, f.Spec, nil)
	if err != nil {
		return "", err
	}
	if err := verified(e.Verify(ctx, nil)); err != nil {
		return "", err
	}
	if err := e.Accept(ctx, nil); err != nil {
		return "", err
	}
	return describe(e, e.WaitUntilActive(ctx, nil))
}

func refreshAll(ctx context.Context, f *fixture) (string, error) {
	for i, listed := range f.listed {
		if err := listed.Endpoint.Refresh(ctx, nil); err != nil {
			return "", fmt.Errorf("endpoint %d of %d: %w", i+1, len(f.listed), err)
		}
	}
	return fmt.Sprint(len(f.listed), " endpoints"), nil
}

// verified turns a failed check into an error, as applications do.
func verified(report *endpoint.Report, err error) error {
	if err != nil {
		return err
	}
	return report.Err()
}

func describe(e *endpoint.Endpoint, err error) (string, error) {
	if err != nil {
		return "", err
	}
	_, unusable := e.ConnectionString(endpoint.FormatGoDriver, nil)
	return fmt.Sprintf("status=%s ip=%s usable=%t", e.Status(), e.Snapshot().PrivateIPAddress, unusable == nil), nil
}

func describeListed(listed endpoint.Listed) string {
	return fmt.Sprintf("state=%s error=%t", listed.State, listed.Err != nil)
}

// remaining summarizes a deletion by the names of the endpoints that each cloud still has.
func (f *fixture) remaining(err error) (string, error) {
	var azure, tidb []string
	snapshot := f.Simulator.Snapshot()
	for _, e := range snapshot.PrivateEndpoints {
		azure = append(azure, path.Base(e.ID))
	}
	for _, c := range snapshot.Connections {
		tidb = append(tidb, path.Base(c.EndpointID))
	}
	slices.Sort(azure)
	slices.Sort(tidb)
	return fmt.Sprintf("azure=%s tidbcloud=%s", azure, tidb), err
}
