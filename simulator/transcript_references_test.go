package simulator_test

import (
	"io"
	"net/http"
	"regexp"
	"strings"
	"time"
)

// resourceID matches the resource IDs in a JSON body.
var resourceID = regexp.MustCompile(`"(/subscriptions/[^"/]+/resourceGroups/[^"/]+/providers/[^"]+)"`)

// checkReferences follows every resource ID in the subscription's resources, and fails the test if one is not found.
// As in Azure, an endpoint keeps the ID of a target that was deleted.
func (tr *transcript) checkReferences() {
	deleted := map[string]bool{}
	for _, entry := range tr.sim.Journal() {
		if entry.Method == http.MethodDelete && entry.Status < http.StatusBadRequest {
			deleted[strings.ToLower(entry.Path)] = true
		}
	}
	tr.sim.Advance(time.Hour)
	list := "/subscriptions/" + tr.sim.Account().SubscriptionID + "/resources"
	namedBy, queue := map[string]string{}, []string{list}
	for len(queue) > 0 {
		id := queue[0]
		queue = queue[1:]
		status, body := tr.read(id)
		if status == http.StatusNotFound && !deleted[strings.ToLower(id)] {
			tr.t.Errorf("%s names %s, which is not found", tr.collapse(namedBy[strings.ToLower(id)]), tr.collapse(id))
		}
		if status != http.StatusOK {
			continue // denied, or of a type that is not simulated
		}
		for _, match := range resourceID.FindAllStringSubmatch(body, -1) {
			if key := strings.ToLower(match[1]); namedBy[key] == "" {
				namedBy[key] = id
				queue = append(queue, match[1])
			}
		}
	}
}

// read gets a resource with the first API version that its provider accepts.
func (tr *transcript) read(id string) (status int, body string) {
	for _, version := range []string{"2025-05-01", "2024-06-01", "2024-01-01", "2021-04-01"} {
		tr.sim.Advance(time.Second) // stay below the rate limit
		request, err := http.NewRequestWithContext(tr.t.Context(), http.MethodGet, "https://management.azure.com"+id+"?api-version="+version, nil)
		if err != nil {
			tr.t.Fatal(err)
		}
		request.Header.Set("Authorization", "Bearer "+tr.token)
		response, err := tr.sim.Do(request)
		if err != nil {
			tr.t.Fatal(err)
		}
		text, err := io.ReadAll(response.Body)
		if err != nil {
			tr.t.Fatal(err)
		}
		if status, body = response.StatusCode, string(text); status != http.StatusBadRequest {
			return status, body
		}
	}
	tr.t.Errorf("GET %s: %s", tr.collapse(id), body)
	return status, body
}
