package tolerance

import (
	"bytes"
	"errors"
	"io"
	"net/http"
	"path"

	"github.com/tidb-azure/tidbprivatelink/simulator"
	"github.com/tidb-azure/tidbprivatelink/tidbcloud"
)

// cloud is a transport that lets a change edit or replace the simulator's responses.
type cloud struct {
	sim    *simulator.Simulator
	direct *tidbcloud.Client // bypasses the change
	change change
	turn   chan struct{} // unlike a mutex, a channel does not stop virtual time
}

// A change sees each request. The simulator responds, unless the change has done so first.
type change func(*exchange)

// An exchange is one request and its response.
type exchange struct {
	*cloud
	req     *http.Request
	payload []byte
	code    int
	header  http.Header
	body    []byte
	err     error
}

func (c *cloud) Do(req *http.Request) (*http.Response, error) {
	if req.Header.Get("Authorization") == "" {
		return c.sim.Do(req) // it gets a Digest challenge
	}
	c.turn <- struct{}{}
	defer func() { <-c.turn }()
	x := &exchange{cloud: c, req: req, header: http.Header{"Content-Type": {"application/json"}}}
	if req.Body != nil {
		x.payload, _ = io.ReadAll(req.Body) // it is in memory
		req.Body = io.NopCloser(bytes.NewReader(x.payload))
	}
	if c.change != nil {
		c.change(x)
	}
	if x.status(); x.err != nil {
		return nil, x.err
	}
	x.header.Del("Content-Length")
	return &http.Response{StatusCode: x.code, Header: x.header, Body: io.NopCloser(bytes.NewReader(x.body)), Request: req}, nil
}

// status sends the request to the simulator if there is no response yet.
func (x *exchange) status() int {
	if x.code == 0 && x.err == nil {
		var resp *http.Response
		if resp, x.err = x.sim.Do(x.req); x.err == nil {
			x.code, x.header = resp.StatusCode, resp.Header
			x.body, x.err = io.ReadAll(resp.Body)
			x.err = errors.Join(x.err, resp.Body.Close())
		}
	}
	return x.code
}

// id returns the last segment of the request's path.
func (x *exchange) id() string { return path.Base(x.req.URL.Path) }

// registration returns the simulator's registration with an ID, or the zero value.
func (x *exchange) registration(id string) simulator.ConnectionSnapshot {
	for _, c := range x.sim.Snapshot().Connections {
		if c.ID == id {
			return c
		}
	}
	return simulator.ConnectionSnapshot{}
}
