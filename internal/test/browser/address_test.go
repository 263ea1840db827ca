package browser

import (
	"net/url"
	"testing"
)

// TestEarlierAddresses: what the page's first edition had in its URL leads to the same thing.
func TestEarlierAddresses(t *testing.T) {
	t.Parallel()
	w, _ := rich(t)
	id := url.PathEscape(w.endpointID("active"))
	b := open(t, w.page(""))
	for fragment, test := range map[string]struct{ verdict, list string }{
		"#/topology":                           {"1 of 4 endpoints works", "discovered"},
		"#/topology/" + id:                     {"Programs get through active", "discovered"},
		"#/topology//is:rejected":              {"1 of 4 endpoints works", "rejected"},
		"#/topology/" + id + "/active":         {"Programs get through active", "active"},
		"#/lanes/active":                       {"2 programs changed something", "accepted active"},
		"#/requests":                           {"2 programs changed something", "read"},
		"#/requests/2":                         {"", "read"},
		"#/networking":                         {"1 of 4 endpoints works", "discovered"},
		"#/networking/new":                     {"Which cluster should programs reach?", "discovered"},
		"#/networking/new//" + id:              {"Programs get through active", "active"},
		"#/faults":                             {"Refuse the call", "Take Azure down"},
		"#/nothing-of-this/kind":               {"kind is in neither cloud", "discovered"},
		"#/endpoints/active?only=good&text=10": {"Programs get through active", "active"},
	} {
		b.load(w.page(fragment))
		b.verdict(test.verdict)
		b.until(`document.querySelector('.list').innerText.includes(` + quoted(test.list) + `)`)
	}
	b.quiet()
}
