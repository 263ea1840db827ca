package cli

import (
	"cmp"
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"text/tabwriter"

	"github.com/tidb-azure/tidbprivatelink/internal/testutil/testsize"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

const selectionSetup = `> SUB2 = sim AddSubscription role=Owner
> SUBNET2 = sim AddVirtualNetwork subscriptionId=$SUB2 resourceGroup=remote
> APPS = sim AddVirtualNetwork resourceGroup=apps
> CLUSTER2 = sim AddCluster
> GROUP2 = api POST clusters/$CLUSTER/tidbNodeGroups {"displayName":"reports","nodeCount":1}
> wait 1h
> profile cluster=$CLUSTER
`

// TestSelectionTable records which endpoint disconnect selects for each combination of existing
// endpoints, defaults and arguments. A changed cell changes what users' scripts delete.
func TestSelectionTable(t *testing.T) {
	t.Parallel()
	testsize.SkipIfShortOrRace(t)
	const (
		inNetwork = "> must connect orders --subnet $SUBNET"
		inApps    = "\n> must connect orders --subnet $APPS"
		inRemote  = "\n> must connect orders --subnet $SUBNET2"
	)
	situations := [][2]string{
		{"no endpoint", ""},
		{"network", inNetwork},
		{"network, only the registration", inNetwork + "\n> api DELETE <$SUB/network/orders>"},
		{"network, unregistered", inNetwork + "\n> unregister <$SUB/network/orders>"},
		{"network, of the deleted cluster", inNetwork + "\n> api DELETE clusters/$CLUSTER"},
		{"network, of another cluster", inNetwork + " --cluster $CLUSTER2"},
		{"network, of another deleted cluster", inNetwork + " --cluster $CLUSTER2\n> api DELETE clusters/$CLUSTER2"},
		{"network and apps", inNetwork + inApps},
		{"network and remote", inNetwork + inRemote},
		{"network; apps unregistered", inNetwork + inApps + "\n> unregister <$SUB/apps/orders>"},
		{"network; apps at another node group", inNetwork + inApps + " --node-group $GROUP2"},
		{"network; apps of another deleted cluster", inNetwork + inApps + " --cluster $CLUSTER2\n> api DELETE clusters/$CLUSTER2"},
		{"network; remote of another deleted cluster", inNetwork + inRemote + " --cluster $CLUSTER2\n> api DELETE clusters/$CLUSTER2"},
	}
	profiles := []string{
		"", "subscription=$SUB", "subscription=$SUB2", "resource-group=apps", "subscription=$SUB resource-group=apps",
		"subnet=$SUBNET", "resource-group=apps subnet=$SUBNET", "subscription=$SUB2 subnet=$SUBNET",
	}
	arguments := []string{
		"orders", "orders --cluster $CLUSTER", "orders --node-group $NODE_GROUP", "orders --subscription $SUB",
		"orders --resource-group network", "orders --subnet $SUBNET", "<$SUB/network/orders>",
	}
	rows := []string{
		"The exit code of disconnect --dry-run, and the resource group of the selected endpoint. ! marks a warning.",
		"The groups network (with $SUBNET) and apps are in $SUB, and remote is in $SUB2. Every profile has the cluster.",
	}
	for _, situation := range situations {
		rows = append(rows, "", "== "+situation[0], "PROFILE\tname\t--cluster\t--node-group\t--subscription\t--resource-group\t--subnet\tresource ID")
		synctest.Test(t, func(t *testing.T) {
			s := newScript(t, simulator.Options{RateLimit: -1})
			s.play(selectionSetup + situation[1] + "\n> wait 1h\n")
			for _, profile := range profiles {
				s.play("> profile cluster=$CLUSTER " + profile)
				row := []string{cmp.Or(profile, "-")}
				for _, argument := range arguments {
					row = append(row, selectionCell(s.command(step{words: s.split("disconnect --dry-run -o name " + argument)})))
				}
				rows = append(rows, strings.Join(row, "\t"))
			}
		})
	}
	var text strings.Builder
	table := tabwriter.NewWriter(&text, 0, 0, 2, ' ', 0)
	if _, err := fmt.Fprintln(table, strings.Join(rows, "\n")); cmp.Or(err, table.Flush()) != nil {
		t.Fatal("cannot format the table")
	}
	golden(t, "selection.txt", text.String())
}

func selectionCell(r result) string {
	cell := fmt.Sprint(r.code, " ", longID.ReplaceAllString(strings.TrimSpace(r.out), "$2"))
	if strings.Contains(r.log, "Warning:") {
		cell += "!"
	}
	return strings.TrimSpace(cell)
}

// Whichever read of the cluster is slow, an answer must not delete an endpoint that replaced the one
// in the prompt.
func TestPromptDoesNotApplyToASuccessor(t *testing.T) {
	t.Parallel()
	cases := testsize.Table(t)
	for name, replacement := range map[string]string{
		"during the prompt": `> after 0s must disconnect orders --yes
> after 10m must connect orders --nic orders-nic
> wait 1s
> sim InjectFault kind=delay-reply delay=20s`,
		"before the prompt": `> unregister <$SUB/network/orders>
> wait 1h
> api DELETE <$SUB/network/orders>
> after 30s must connect orders --nic orders-nic
> sim InjectFault kind=refuse status=429 retryAfter=50s`,
	} {
		for skip := range 4 {
			cases.Add(fmt.Sprint(name, skip), func(t *testing.T) {
				t.Parallel()
				synctest.Test(t, func(t *testing.T) {
					got := newScript(t, simulator.Options{}).play(fmt.Sprintf(`> must connect orders --nic orders-nic
%s method=GET path=clusters/$CLUSTER skip=%d
> answer y 20m disconnect orders
> join
> endpoints
`, replacement, skip))
					if !strings.HasSuffix(got, "exit 1\n> join\n> endpoints\n<$SUB/network/orders> Approved, ACTIVE at $CLUSTER\n") {
						t.Errorf("want a failure that keeps the successor:\n%s", got)
					}
				})
			})
		}
	}
	cases.Run()
}

// However long TiDB Cloud reports the cluster as missing, disconnect must not silently leave a registration.
func TestDisconnectReportsItsOwnRegistration(t *testing.T) {
	t.Parallel()
	for failures := 1; failures <= 20; failures++ {
		synctest.Test(t, func(t *testing.T) {
			got := newScript(t, simulator.Options{}).play(fmt.Sprintf(`> must connect orders
> sim RejectConnection endpointId=<$SUB/network/orders>
> wait 1h
> sim InjectFault kind=refuse cloud=tidbcloud method=GET status=404 code=49900004 skip=4 times=%d
> disconnect <$SUB/network/orders> --yes
> wait 1h
> endpoints
`, failures))
			if !strings.HasSuffix(got, "none\n") && !strings.Contains(got, "! Warning") && !strings.Contains(got, "! Error") {
				t.Errorf("something remains without a warning:\n%s", got)
			}
		})
	}
}
