package tolerance

import (
	"bytes"
	"encoding/json"
	"slices"
	"strings"
	"time"

	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// deleteOrphans deletes the registrations whose private endpoint is gone.
func deleteOrphans(x *exchange) {
	for _, c := range x.sim.Snapshot().Connections {
		if c.State == "ACTIVE" && c.Message != "" {
			_, x.err = x.direct.BeginDeletePrivateEndpointConnection(x.req.Context(), c.ClusterID, c.NodeGroupID, c.ID, nil)
			time.Sleep(time.Millisecond)
		}
	}
}

func showModifying(x *exchange, cluster object) {
	if slices.ContainsFunc(x.sim.Snapshot().Connections, func(c simulator.ConnectionSnapshot) bool { return c.State == "PENDING" || c.State == "DELETING" }) {
		cluster["state"] = "MODIFYING"
	}
}

func addTwins(_ *exchange, list []object) []object {
	for _, c := range list {
		if c[stateField] == "PENDING" {
			list = append([]object{{"endpointId": c["endpointId"], "tidbNodeGroupId": c["tidbNodeGroupId"], stateField: "DISCOVERED"}}, list...)
		}
	}
	return list
}

// renumbering gives a Discovered entry an ID that ends with its acceptance.
func renumbering() change {
	const prefix = "77"
	translate := func(x *exchange) {
		id, renumbered := strings.CutPrefix(x.id(), prefix)
		switch c := x.registration(id); {
		case !renumbered:
		case c.State != "DISCOVERED":
			notFound(x)
		case deletion(x):
			_, x.err = x.direct.BeginDeletePrivateEndpointConnection(x.req.Context(), c.ClusterID, c.NodeGroupID, id, nil)
			respond(200, `{}`)(x)
		default:
			entry, err := x.direct.GetPrivateEndpointConnection(x.req.Context(), c.ClusterID, c.NodeGroupID, id, nil)
			x.code, x.err = 200, err
			x.body, _ = json.Marshal(entry) // it was just decoded
		}
	}
	return all(byID.then(translate), each("DISCOVERED", func(c object) { c[idField] = prefix + text(c, idField) }))
}

// lingering keeps a Discovered entry for some time after its private endpoint is gone.
func lingering(span time.Duration, deletable bool) change {
	entries, seen := map[string]object{}, map[string]time.Time{}
	expire := func(x *exchange) {
		for id := range entries {
			if state := x.registration(id).State; state == "DISCOVERED" {
				seen[id] = time.Now()
			} else if state != "" || time.Since(seen[id]) > span {
				delete(entries, id)
			}
		}
	}
	serve := func(x *exchange) {
		if entry := entries[x.id()]; entry != nil && x.status() == 404 {
			x.code = 200
			x.body, _ = json.Marshal(entry) // it was decoded from a list
		}
		if deletable && deletion(x) {
			delete(entries, x.id())
		}
	}
	extend := func(x *exchange, list []object) []object {
		for _, c := range list {
			if id := text(c, idField); c[stateField] == "DISCOVERED" {
				entries[id], seen[id] = c, time.Now()
			}
		}
		for id, entry := range entries {
			if x.registration(id).State == "" {
				list = append(list, entry)
			}
		}
		return list
	}
	return all(registrations.then(expire), byID.then(serve), editList(extend))
}

// softDeletion repeats the last response for a registration that was Deleting. Lists omit it.
func softDeletion() change {
	last := map[string][]byte{}
	return readByID.then(func(x *exchange) {
		if x.status() == 200 {
			last[x.id()] = x.body
		} else if bytes.Contains(last[x.id()], []byte("DELETING")) {
			x.code, x.body = 200, last[x.id()]
		}
	})
}
