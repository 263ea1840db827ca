// Package crowd fills the lists of a simulated subscription with other teams' resources. It generates them
// page by page, which is much faster than creating them in the simulator.
package crowd

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"path"
	"strconv"
	"strings"
	"sync/atomic"

	"github.com/Azure/azure-sdk-for-go/sdk/azcore/policy"
	"github.com/Azure/azure-sdk-for-go/sdk/azcore/runtime"
)

const (
	// PageSize is the number of entries on a page (assumed).
	PageSize = 500
	// entrySize is the median size of a network interface in bytes (recorded).
	entrySize = 1865
)

// Transport pages the lists of one resource type, and puts unrelated resources before the real entries.
type Transport struct {
	// Inner is the simulator.
	Inner policy.Transporter
	// Type is the last segment of a list's path, such as networkInterfaces.
	Type string
	// Group is the resource group of the unrelated resources.
	Group string
	// Size is the number of unrelated resources.
	Size int

	// Requests and Bytes count all requests to Azure and their response bodies.
	Requests, Bytes atomic.Int64
}

// Do implements policy.Transporter.
func (t *Transport) Do(req *http.Request) (*http.Response, error) {
	resp, err := t.Inner.Do(req)
	if err != nil || !strings.HasPrefix(req.URL.Path, "/subscriptions/") {
		return resp, err
	}
	body, err := runtime.Payload(resp)
	if err == nil && resp.StatusCode == http.StatusOK && path.Base(req.URL.Path) == t.Type {
		body, err = t.page(req, body)
	}
	t.Requests.Add(1)
	t.Bytes.Add(int64(len(body)))
	resp.Body = io.NopCloser(bytes.NewReader(body))
	return resp, err
}

// list is a page of a list.
type list struct {
	Value    []json.RawMessage `json:"value"`
	NextLink string            `json:"nextLink,omitempty"`
}

// entries returns the entries of the simulator's page in body, and of the pages after it.
func (t *Transport) entries(req *http.Request, body []byte) ([]json.RawMessage, error) {
	var own list
	err := json.Unmarshal(body, &own)
	if err != nil || own.NextLink == "" {
		return own.Value, err
	}
	next := req.Clone(req.Context())
	if next.URL, err = url.Parse(own.NextLink); err != nil {
		return nil, err
	}
	resp, err := t.Inner.Do(next)
	if err != nil {
		return nil, err
	}
	if resp.StatusCode != http.StatusOK {
		return nil, runtime.NewResponseError(resp)
	}
	if body, err = runtime.Payload(resp); err != nil {
		return nil, err
	}
	rest, err := t.entries(next, body)
	return append(own.Value, rest...), err
}

// page returns the requested page of a list whose real entries begin in body.
func (t *Transport) page(req *http.Request, body []byte) ([]byte, error) {
	own, err := t.entries(req, body)
	if err != nil {
		return nil, err
	}
	var page list
	segments := strings.Split(req.URL.Path, "/")
	unrelated := t.Size
	if segments[3] == "resourceGroups" && !strings.EqualFold(segments[4], t.Group) {
		unrelated = 0
	}
	query := req.URL.Query()
	start, _ := strconv.Atoi(query.Get("start")) // 0 for the first page
	total := unrelated + len(own)
	end := min(start+PageSize, total)
	for i := start; i < end; i++ {
		if i < unrelated {
			page.Value = append(page.Value, t.entry(segments[2], i))
		} else {
			page.Value = append(page.Value, own[i-unrelated])
		}
	}
	if end < total {
		query.Set("start", strconv.Itoa(end))
		next := *req.URL
		next.RawQuery = query.Encode()
		page.NextLink = next.String()
	}
	return json.Marshal(page)
}

func (t *Transport) entry(subscription string, i int) json.RawMessage {
	head := fmt.Sprintf(`{"id":"/subscriptions/%s/resourceGroups/%s/providers/Microsoft.Network/%s/other-%d","padding":"`, subscription, t.Group, t.Type, i)
	const tail = `"}`
	return json.RawMessage(head + strings.Repeat("x", entrySize-len(head)-len(tail)) + tail)
}
