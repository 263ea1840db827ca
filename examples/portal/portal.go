package main

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"strings"
	"sync"
	"time"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/privatelink"
)

// readTimeout limits a call that only reads. It leaves time to wait for TiDB Cloud's rate limit.
const readTimeout = 2 * time.Minute

// portal connects endpoints in one subnet to one cluster.
type portal struct {
	client    *endpoint.Client
	clusterID string
	subnetID  privatelink.SubnetID

	mu   sync.Mutex
	jobs map[string]job // by endpoint name in lowercase, because Azure ignores case
}

// job is the progress of one call of Connect.
type job struct {
	Running bool     `json:"running"`
	Events  []string `json:"events,omitempty"`
	Host    string   `json:"host,omitempty"`
	Error   string   `json:"error,omitempty"`
}

func newPortal(client *endpoint.Client, clusterID string, subnetID privatelink.SubnetID) *portal {
	return &portal{client: client, clusterID: clusterID, subnetID: subnetID, jobs: map[string]job{}}
}

// handler returns the routes. A job outlives its HTTP request, and stops when ctx ends.
func (p *portal) handler(ctx context.Context) http.Handler {
	mux := http.NewServeMux()
	mux.HandleFunc("GET /{$}", index)
	mux.HandleFunc("PUT /connections/{name}", func(w http.ResponseWriter, r *http.Request) { p.start(ctx, w, r.PathValue("name")) })
	mux.HandleFunc("GET /connections/{name}", p.progress)
	mux.HandleFunc("GET /endpoints", p.list)
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		// Otherwise, a website could reach the portal through a host name that resolves to loopback.
		if host := (&url.URL{Host: r.Host}).Hostname(); host != "127.0.0.1" && host != "localhost" {
			http.Error(w, "the host must be 127.0.0.1 or localhost", http.StatusForbidden)
			return
		}
		mux.ServeHTTP(w, r)
	})
}

const usage = `Connect an endpoint:  curl -X PUT http://%[1]s/connections/orders
Show its progress:    curl http://%[1]s/connections/orders
List all endpoints:   curl http://%[1]s/endpoints
`

// index shows a command for each route.
func index(w http.ResponseWriter, r *http.Request) {
	w.Header().Set("Content-Type", "text/plain; charset=utf-8")
	_, _ = fmt.Fprintf(w, usage, r.Host) // fails only if the client has disconnected
}

// start starts a job, unless the endpoint already has a running job.
func (p *portal) start(ctx context.Context, w http.ResponseWriter, name string) {
	spec := endpoint.Spec{
		NodeGroup:  endpoint.NodeGroupID{Cluster: p.clusterID},
		EndpointID: privatelink.PrivateEndpointID{Name: name},
		SubnetID:   p.subnetID,
	}
	if err := spec.ID().Validate(); err != nil {
		http.Error(w, err.Error(), http.StatusBadRequest)
		return
	}
	respond(w, http.StatusAccepted, p.update(name, func(j *job) {
		if !j.Running {
			*j = job{Running: true}
			go p.connect(ctx, spec)
		}
	}))
}

func (p *portal) connect(ctx context.Context, spec endpoint.Spec) {
	ctx, cancel := context.WithTimeout(ctx, 30*time.Minute)
	defer cancel()
	name := spec.EndpointID.Name
	ctx = endpoint.WithProgress(ctx, func(e endpoint.Event) {
		p.update(name, func(j *job) {
			j.Events = append(j.Events, strings.TrimSpace(string(e.Step)+": "+e.State+" "+e.Message))
		})
	})
	ep, err := p.client.Connect(ctx, spec, nil)
	p.update(name, func(j *job) {
		j.Running = false
		if err != nil {
			j.Error = err.Error()
		} else {
			j.Host = ep.Snapshot().Connection.Host
		}
	})
}

// update changes a job and returns the result.
func (p *portal) update(name string, change func(*job)) job {
	p.mu.Lock()
	defer p.mu.Unlock()
	j := p.jobs[strings.ToLower(name)]
	change(&j)
	p.jobs[strings.ToLower(name)] = j
	return j
}

func (p *portal) progress(w http.ResponseWriter, r *http.Request) {
	p.mu.Lock()
	j, ok := p.jobs[strings.ToLower(r.PathValue("name"))]
	p.mu.Unlock()
	if !ok {
		http.NotFound(w, r)
		return
	}
	respond(w, http.StatusOK, j)
}

type list struct {
	Endpoints []row  `json:"endpoints"`
	Warning   string `json:"warning,omitempty"`
}

type row struct {
	Name   string         `json:"name"`
	State  endpoint.State `json:"state"`
	Reason string         `json:"reason,omitempty"`
	Host   string         `json:"host,omitempty"`
}

func (p *portal) list(w http.ResponseWriter, r *http.Request) {
	ctx, cancel := context.WithTimeout(r.Context(), readTimeout)
	defer cancel()
	all, err := p.client.List(ctx, &endpoint.ListOptions{ClusterIDs: []string{p.clusterID}})
	if err != nil && len(all) == 0 {
		http.Error(w, err.Error(), http.StatusBadGateway)
		return
	}
	result := list{Endpoints: []row{}}
	if err != nil {
		result.Warning = err.Error() // the list is partial
	}
	for _, e := range all {
		snapshot := e.Endpoint.Snapshot()
		result.Endpoints = append(result.Endpoints, row{snapshot.ID.Name, e.State, e.Reason, snapshot.Connection.Host})
	}
	respond(w, http.StatusOK, result)
}

func respond(w http.ResponseWriter, status int, body any) {
	w.Header().Set("Content-Type", "application/json")
	w.WriteHeader(status)
	_ = json.NewEncoder(w).Encode(body) // fails only if the client has disconnected
}
