package browser

import (
	"fmt"
	"strings"
	"testing"

	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// connectTwins connects the endpoints east and west, which have one IP address in two networks.
func (w *world) connectTwins() {
	w.Helper()
	w.connect("east", w.cluster, "")
	east := w.address("east")
	var made struct{ SubnetID string }
	w.decode(w.post("commands/AddVirtualNetwork", `{"name":"overlapping"}`), &made)
	w.subnet = made.SubnetID
	w.connect("west", w.cluster, "")
	if west := w.address("west"); east != west {
		w.Fatalf("the addresses %s and %s differ", east, west)
	}
}

func TestEndpointsWithOneAddressKeepTheirOwnState(t *testing.T) {
	t.Parallel()
	onBothServers(t, func(t *testing.T, w *world) {
		w.connectTwins()
		w.command("RejectConnection", "endpointId", w.endpointID("west"))
		b := open(t, w.page(""))
		b.verdict("1 of 2 endpoints works")
		for name, verdict := range map[string]string{"east": "%s is ready for connections", "west": "Clients cannot connect through %s"} {
			b.load(w.page("#/endpoints/" + name))
			b.verdict(fmt.Sprintf(verdict, name))
		}
		b.quiet()
	})
}

// The former cluster's host name resolves to the IP address of the new endpoint, which does not
// make that endpoint work.
func TestLeftoverRegistrationDoesNotMakeAnEndpointWork(t *testing.T) {
	t.Parallel()
	onBothServers(t, func(t *testing.T, w *world) {
		w.connect("pe", w.cluster, "")
		former := w.address("pe")
		w.deletes("pe")
		var other simulator.ClusterIDs
		w.decode(w.post("commands/AddCluster", `{"displayName":"other"}`), &other)
		w.settle()
		w.connect("pe", other, "10.0.0.99")
		if got := w.address("pe"); got != former {
			t.Fatalf("the new endpoint has the address %s, want %s", got, former)
		}
		b := open(t, w.page(""))
		b.until(`[...document.querySelectorAll('.rows tbody .state b')].map(e => e.innerText).join() === 'Deleted in Azure,Wrong address'`)
		b.quiet()
	})
}

func TestDeletionWarnsOfAHostNameThatStillWorks(t *testing.T) {
	t.Parallel()
	const warning = "Clients may still use the host name of west, because it resolves to the IP address of a working endpoint."
	w := newWorld(t, nil)
	w.connectTwins()
	w.deletes("west")
	w.settle()
	b := open(t, w.page("#/endpoints/west"))
	b.sees(warning)
	b.press("Escape")
	b.click("Clean up…")
	b.verdict("Delete 1 endpoint?")
	b.sees(warning)
	b.click("Select east")
	b.sees("through east. " + warning)
	b.click("Select east")

	w.must(w.sim.RejectConnection(w.endpointID("east"), "no"))
	b.sees("so no database clients are affected.")
	b.lacks(warning)
	b.quiet()
}

// Neither endpoint is registered with an IP address, and only east has a custom DNS record.
func TestRegistrationsWithoutAddressShareNoAddress(t *testing.T) {
	t.Parallel()
	w := newWorld(t, nil)
	for _, name := range []string{"east", "west"} {
		w.create(name, w.cluster.ServiceID)
		w.settle()
		w.accept(name, w.cluster, "")
		w.settle()
	}
	const version = "?api-version=2024-06-01"
	record, domain, _ := strings.Cut(w.snapshot().Connections[0].Host, ".")
	network, _, _ := strings.Cut(w.subnet, "/subnets/")
	zone := strings.Replace(w.endpointID("east"), "privateEndpoints/east", "privateDnsZones/"+domain, 1)
	w.send("PUT", zone+version, `{"location":"global"}`)
	w.settle()
	w.send("PUT", zone+"/virtualNetworkLinks/link"+version, fmt.Sprintf(`{"location":"global","properties":{"registrationEnabled":false,"virtualNetwork":{"id":%q}}}`, network))
	w.send("PUT", zone+"/A/"+record+version, fmt.Sprintf(`{"properties":{"ttl":60,"aRecords":[{"ipv4Address":%q}]}}`, w.address("east")))
	w.settle()

	b := open(t, w.page(""))
	b.verdict("1 of 2 endpoints works")
	b.load(w.page("#/endpoints/west"))
	b.sees("TiDB Cloud has no DNS record for the host name.")

	w.deletes("west")
	w.settle()
	b.sees("Remove from TiDB Cloud")
	b.lacks("resolves to the IP address of a working endpoint")
	b.quiet()
}
