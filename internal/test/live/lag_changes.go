package live

import (
	"cmp"
	"context"
	"encoding/json"
	"net/http"
	"path"
	"regexp"
	"slices"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/tidbcloud"
)

// A change is a write that a cloud has accepted.
type change struct {
	name     string
	undoneAt []string // the paths at which a later write can undo it
	visible  func(context.Context) (bool, error)
}

// changeDecoder works out from a write and its response what later reads should show.
type changeDecoder struct {
	reader    *accounts
	endpoints map[string]endpointBody // the last response to a PUT, by endpoint name
	accepted  map[string]string       // endpoint labels by registration ID
}

func newChangeDecoder(reader *accounts) changeDecoder {
	return changeDecoder{reader, map[string]endpointBody{}, map[string]string{}}
}

var (
	endpointPath     = regexp.MustCompile(`/privateEndpoints/[^/]+$`)
	registrationPath = regexp.MustCompile(`/clusters/([^/]+)/tidbNodeGroups/([^/]+)/privateEndpointConnections`)
)

// decode returns nil if the write has not changed a private endpoint or a registration.
func (d changeDecoder) decode(req *http.Request, status int, body []byte) *change {
	at := req.URL.Path
	if ids := registrationPath.FindStringSubmatch(at); ids != nil {
		group := endpoint.NodeGroupID{Cluster: ids[1], ID: ids[2]}
		if req.Method == http.MethodDelete {
			return d.unregistered(group, at)
		}
		return d.registered(group, at, body)
	}
	switch {
	case !endpointPath.MatchString(at), status == http.StatusNoContent:
		return nil
	case req.Method == http.MethodDelete:
		return d.deleted(at)
	}
	return d.written(at, body)
}

// endpointBody contains the fields of a private endpoint that show the suite's writes.
type endpointBody struct {
	Tags       struct{ Env string }
	Properties struct{ ResourceGUID, ProvisioningState string }
}

func (b endpointBody) shows(written endpointBody) bool {
	guid := written.Properties.ResourceGUID // the response to a write may lack it
	return b.Tags == written.Tags && (guid == "" || b.Properties.ResourceGUID == guid)
}

func (d changeDecoder) written(at string, body []byte) *change {
	var want endpointBody
	if json.Unmarshal(body, &want) != nil {
		return nil
	}
	name, action := path.Base(at), "create "
	if before, exists := d.endpoints[name]; exists {
		if before.shows(want) {
			return nil
		}
		action = "update the tags of "
	}
	d.endpoints[name] = want
	return &change{"Azure: " + action + endpointLabel(name), []string{at}, func(ctx context.Context) (bool, error) {
		got, exists, err := d.readEndpoint(ctx, at)
		return exists && got.shows(want), err
	}}
}

func (d changeDecoder) deleted(at string) *change {
	name := path.Base(at)
	delete(d.endpoints, name)
	return &change{"Azure: delete " + endpointLabel(name), []string{at}, func(ctx context.Context) (bool, error) {
		got, exists, err := d.readEndpoint(ctx, at)
		return !exists || got.Properties.ProvisioningState == "Deleting", err
	}}
}

func (d changeDecoder) readEndpoint(ctx context.Context, at string) (got endpointBody, exists bool, err error) {
	body, err := d.reader.call(ctx, request{method: http.MethodGet, path: at, version: netVersion})
	if status, _ := statusOf(err); status == http.StatusNotFound {
		return got, false, nil
	}
	if err == nil {
		err = json.Unmarshal(body, &got)
	}
	return got, true, err
}

func (d changeDecoder) registered(group endpoint.NodeGroupID, at string, body []byte) *change {
	var created registration
	if json.Unmarshal(body, &created) != nil || created.EndpointID == "" {
		return nil
	}
	id, name := created.PrivateEndpointConnectionID, endpointLabel(path.Base(created.EndpointID))
	d.accepted[id] = name
	return &change{"TiDB Cloud: accept " + name, []string{at + "/" + id, created.EndpointID}, func(ctx context.Context) (bool, error) {
		return d.listedUnless(ctx, group, id, tidbcloud.EndpointStateDiscovered)
	}}
}

func (d changeDecoder) unregistered(group endpoint.NodeGroupID, at string) *change {
	id := path.Base(at)
	name := cmp.Or(d.accepted[id], "a Discovered endpoint")
	return &change{"TiDB Cloud: unregister " + name, []string{path.Dir(at)}, func(ctx context.Context) (bool, error) {
		remains, err := d.listedUnless(ctx, group, id, tidbcloud.EndpointStateDeleting)
		return !remains, err
	}}
}

// listedUnless reports whether the list shows a registration in any state except one.
func (d changeDecoder) listedUnless(ctx context.Context, group endpoint.NodeGroupID, id string, except tidbcloud.EndpointState) (bool, error) {
	all, err := d.reader.registrations(ctx, group, "")
	return slices.ContainsFunc(all, func(r registration) bool { return r.PrivateEndpointConnectionID == id && r.EndpointState != except }), err
}
