// Package wire classifies the requests to both clouds, for tests that inject a fault into one kind of request.
package wire

import (
	"net/http"
	"path"
	"strings"
)

// Request is a kind of request that the clients send.
type Request string

const (
	GetToken       Request = "token"
	GetEndpoint    Request = "GET endpoint"
	PutEndpoint    Request = "PUT endpoint"
	DeleteEndpoint Request = "DELETE endpoint"
	GetInterface   Request = "GET interface"
	GetOperation   Request = "GET operation"
	GetNetwork     Request = "GET network"
	GetCluster     Request = "GET cluster"
	GetService     Request = "GET service"
	GetConnection  Request = "GET connection"
	ListGroup      Request = "list group"
	ListAll        Request = "list all"
	Register       Request = "POST connection"
	Validate       Request = "POST validate"
	Unregister     Request = "DELETE connection"
	// ListNodeGroups is sent only after an unexpected response about a cluster. It triggers no fault.
	ListNodeGroups Request = "list node groups"
	// ListClusters lists projects or clusters, to confirm that a cluster was deleted. No fault begins with it.
	ListClusters Request = "list clusters"
)

// Azure reports whether Azure Resource Manager answers.
func (k Request) Azure() bool {
	switch k {
	case GetEndpoint, PutEndpoint, DeleteEndpoint, GetInterface, GetOperation, GetNetwork:
		return true
	}
	return false
}

// Reads reports whether a request changes nothing.
func (k Request) Reads() bool {
	switch k {
	case PutEndpoint, DeleteEndpoint, Register, Unregister, Validate, GetToken:
		return false
	}
	return true
}

// RequestOf returns the kind of a request, "" for one of another kind.
func RequestOf(r *http.Request) Request {
	last, parent := path.Base(r.URL.Path), path.Base(path.Dir(r.URL.Path))
	for name, kind := range map[string]Request{
		"privateEndpoints": "endpoint", "networkInterfaces": "interface", "virtualNetworks": "network",
		"operations": "operation", "operationResults": "operation", "clusters": "cluster", "privateEndpointConnections": "connection",
	} {
		if strings.EqualFold(parent, name) {
			return Request(r.Method) + " " + kind
		}
	}
	switch {
	case last == "token":
		return GetToken
	case last == "privateLinkService":
		return GetService
	case last == "privateEndpointConnections" && r.Method == http.MethodPost && r.URL.Query().Get("validateOnly") == "true":
		return Validate
	case last == "privateEndpointConnections" && r.Method == http.MethodPost:
		return Register
	case last == "privateEndpointConnections" && strings.Contains(r.URL.Path, "/clusters/-/"):
		return ListAll
	case last == "privateEndpointConnections":
		return ListGroup
	case last == "tidbNodeGroups":
		return ListNodeGroups
	case last == "projects", last == "clusters":
		return ListClusters
	}
	return ""
}
