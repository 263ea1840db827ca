package arm_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/tidb-azure/tidbprivatelink/simulator/internal/arm/armtest"
	"github.com/tidb-azure/tidbprivatelink/simulator/internal/arm/network"
	"github.com/tidb-azure/tidbprivatelink/simulator/internal/arm/privatedns"
	"github.com/tidb-azure/tidbprivatelink/simulator/internal/arm/publicip"
	"github.com/tidb-azure/tidbprivatelink/simulator/internal/arm/storage"
	"github.com/tidb-azure/tidbprivatelink/simulator/internal/arm/traffic"
)

const (
	regional = `{"location":"eastus2"}`
	zonePath = "privateDnsZones/example.com"
)

var putZone = armtest.Step{Do: "PUT " + zonePath + "?2020-06-01", Body: `{"location":"global"}`, Status: 202}

func listWorld() *armtest.World {
	w := armtest.New(network.Provider, publicip.Provider, traffic.Provider, privatedns.Provider, storage.Provider)
	w.Pause = time.Minute
	return w
}

// readPage returns the names on a page, and whether another page follows.
func readPage(t *testing.T, w *armtest.World, path string) (names []string, more bool) {
	t.Helper()
	page := w.Run(t, []armtest.Step{{Do: "GET " + path, Status: 200}}).(map[string]any)
	for _, entry := range page["value"].([]any) {
		names = append(names, entry.(map[string]any)["name"].(string))
	}
	return names, page["nextLink"] != nil
}

func wantPage(t *testing.T, w *armtest.World, path string, want []string, wantMore bool) {
	t.Helper()
	if got, more := readPage(t, w, path); !slices.Equal(got, want) || more != wantMore {
		t.Fatalf("%s has %q, and more is %t\nwant %q and %t", path, got, more, want, wantMore)
	}
}

// entryKind describes how to create and delete the entries of a list.
type entryKind struct {
	path, body       string // the path has a %s for the name
	created, deleted int
}

func (k entryKind) put(name string) armtest.Step {
	return armtest.Step{Do: "PUT " + fmt.Sprintf(k.path, name), Body: k.body, Status: k.created}
}

func (k entryKind) delete(name string) armtest.Step {
	return armtest.Step{Do: "DELETE " + fmt.Sprintf(k.path, name), Status: k.deleted}
}

var (
	routeTables = entryKind{"routeTables/%s", regional, 201, 202}
	groups      = entryKind{"/subscriptions/$S/resourceGroups/%s?2021-04-01", regional, 201, 202}
	accounts    = entryKind{"Microsoft.Storage/storageAccounts/%s?2023-01-01", `{"location":"eastus2","kind":"StorageV2","sku":{"name":"Standard_LRS"}}`, 202, 200}
	records     = entryKind{zonePath + "/A/%s?2020-06-01", `{"properties":{"ttl":10,"aRecords":[{"ipv4Address":"10.0.0.4"}]}}`, 201, 200}
)

func TestPagesFitTogetherWhileAListChanges(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		list   string
		kind   entryKind
		size   int
		before []armtest.Step
		first  []string // entries that the list has from the start
	}{
		"one type in a group":        {list: "routeTables", kind: routeTables, size: 1000, before: []armtest.Step{putZone}},
		"one type in a subscription": {list: "/subscriptions/$S/providers/Microsoft.Network/routeTables", kind: routeTables, size: 1000},
		"storage accounts":           {list: "/subscriptions/$S/providers/Microsoft.Storage/storageAccounts?2023-01-01", kind: accounts, size: 1000},
		"all types in a group":       {list: "$G/resources?2021-04-01", kind: routeTables, size: 1000},
		"resource groups":            {list: "/subscriptions/$S/resourceGroups?2021-04-01", kind: groups, size: 1000, first: []string{"Group"}},
		"DNS records":                {list: zonePath + "/A?2020-06-01", kind: records, size: 100, before: []armtest.Step{putZone}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w, k, full := listWorld(), test.kind, test.first
			w.Run(t, test.before)
			for len(full) < test.size {
				name := fmt.Sprintf("m%04d", len(full))
				full = append(full, name)
				w.Run(t, []armtest.Step{k.put(name)})
			}
			wantPage(t, w, test.list, full, false)

			w.Run(t, []armtest.Step{k.put("zzz"), k.put("xxx"), k.put("www")})
			wantPage(t, w, test.list, full, true)

			// The entry at which the page has ended is among the deleted ones.
			w.Run(t, []armtest.Step{k.delete(full[1]), k.delete(full[test.size-1]), k.delete("xxx")})
			wantPage(t, w, "$Next", []string{"www", "zzz"}, false)
			w.Run(t, []armtest.Step{k.put("hhh"), k.put("yyy")})
			wantPage(t, w, "$Next", []string{"www", "yyy", "zzz"}, false)
		})
	}
}

// The name of each group is a prefix of the next, whose resource IDs sort before its own.
func TestPagesSpanResourceGroups(t *testing.T) {
	t.Parallel()
	w := listWorld()
	var want []string
	for _, group := range []string{"app", "app-2", "app-2-b"} {
		w.Run(t, []armtest.Step{groups.put(group)})
		kind := routeTables
		kind.path = "/subscriptions/$S/resourceGroups/" + group + "/providers/Microsoft.Network/" + kind.path
		for i := range 700 {
			want = append(want, fmt.Sprintf("%s.%03d", group, i))
			w.Run(t, []armtest.Step{kind.put(want[len(want)-1])})
		}
	}
	for _, list := range []string{"/subscriptions/$S/providers/Microsoft.Network/routeTables", "/subscriptions/$S/resources?2021-04-01"} {
		wantPage(t, w, list, want[:1000], true)
		wantPage(t, w, "$Next", want[1000:2000], true)
		wantPage(t, w, "$Next", want[2000:], false)
	}
	wantPage(t, w, "/subscriptions/$S/resourceGroups/app-2/providers/Microsoft.Network/routeTables", want[700:1400], false)

	wantPage(t, w, "/subscriptions/$S/providers/Microsoft.Network/routeTables", want[:1000], true)
	w.Run(t, []armtest.Step{groups.delete("app-2")})
	wantPage(t, w, "$Next", want[1400:], false)
}

func TestResourceListFollowsTrackedChildren(t *testing.T) {
	t.Parallel()
	const list, link = "$G/resources?2021-04-01", zonePath + "/virtualNetworkLinks/apps?2020-06-01"
	w := listWorld()
	w.Run(t, []armtest.Step{putZone, {Do: "PUT virtualNetworks/net", Status: 201, Body: `{"location":"eastus2","properties":{"addressSpace":{"addressPrefixes":["10.0.0.0/16"]}}}`}})
	wantPage(t, w, list, strings.Fields("example.com net"), false)
	w.Run(t, []armtest.Step{{Do: "PUT " + link, Status: 202, Body: `{"location":"global","properties":{"virtualNetwork":{"id":"$NET/virtualNetworks/net"}}}`}})
	wantPage(t, w, list, strings.Fields("example.com example.com/apps net"), false)
	w.Run(t, []armtest.Step{{Do: "DELETE " + link, Status: 202}})
	wantPage(t, w, list, strings.Fields("example.com net"), false)
}

func TestInvalidSkipTokenIsRejected(t *testing.T) {
	t.Parallel()
	for _, list := range []string{"routeTables?2024-05-01", "$G/resources?2021-04-01", "/subscriptions/$S/resourceGroups?2021-04-01"} {
		listWorld().Run(t, []armtest.Step{{Do: "GET " + list + "&$skiptoken=%25", Status: 400, Code: "InvalidSkipToken"}})
	}
}

func TestCallerOfTrackedCannotChangeAList(t *testing.T) {
	t.Parallel()
	w := listWorld()
	w.Run(t, []armtest.Step{routeTables.put("a"), routeTables.put("b")})
	wantPage(t, w, "routeTables", []string{"a", "b"}, false)
	for _, g := range w.State.Groups {
		slices.Reverse(g.Tracked())
	}
	wantPage(t, w, "routeTables", []string{"a", "b"}, false)
}
