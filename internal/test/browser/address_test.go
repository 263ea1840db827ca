package browser

import (
	"net/url"
	"testing"
)

// TestEarlierAddresses checks that URLs from older releases still open the same view.
func TestEarlierAddresses(t *testing.T) {
	t.Parallel()
	w, _ := rich(t)
	id := url.PathEscape(w.endpointID("active"))
	b := open(t, w.page(""))
	for fragment, test := range map[string]struct{ verdict, list string }{
		"#/topology":                           {"1 of 4 endpoints works", "discovered"},
		"#/topology/" + id:                     {"active is ready for connections", "discovered"},
		"#/topology//is:rejected":              {"rejected does not work", "rejected"},
		"#/topology/" + id + "/active":         {"active is ready for connections", "active"},
		"#/lanes/active":                       {"2 clients made changes", "accepted active"},
		"#/requests":                           {"2 clients made changes", "provisioned it"},
		"#/requests/2":                         {"", "provisioned it"},
		"#/networking":                         {"1 of 4 endpoints works", "discovered"},
		"#/networking/new":                     {"Which cluster do you want to connect to?", "discovered"},
		"#/networking/new//" + id:              {"active is ready for connections", "active"},
		"#/faults":                             {"Return error 503", "Take Azure down"},
		"#/nothing-of-this/kind":               {"kind was not found", "discovered"},
		"#/endpoints/active?only=good&text=10": {"active is ready for connections", "active"},
	} {
		b.load(w.page(fragment))
		b.verdict(test.verdict)
		b.until(`document.querySelector('.list').innerText.includes(` + quoted(test.list) + `)`)
	}
	b.quiet()
}
