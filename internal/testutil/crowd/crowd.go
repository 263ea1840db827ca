// Package crowd fills the lists of a simulated subscription with other teams' resources. It generates them
// page by page, which is much faster than creating them in the simulator.
package crowd

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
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

// page returns the requested page of a list whose real entries are in body.
func (t *Transport) page(req *http.Request, body []byte) ([]byte, error) {
	var own, page struct {
		Value    []json.RawMessage `json:"value"`
		NextLink string            `json:"nextLink,omitempty"`
	}
	if err := json.Unmarshal(body, &own); err != nil {
		return nil, err
	}
	segments := strings.Split(req.URL.Path, "/")
	unrelated := t.Size
	if segments[3] == "resourceGroups" && !strings.EqualFold(segments[4], t.Group) {
		unrelated = 0
	}
	query := req.URL.Query()
	start, _ := strconv.Atoi(query.Get("start")) // 0 for the first page
	total := unrelated + len(own.Value)
	end := min(start+PageSize, total)
	for i := start; i < end; i++ {
		if i < unrelated {
			page.Value = append(page.Value, t.entry(segments[2], i))
		} else {
			page.Value = append(page.Value, own.Value[i-unrelated])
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
