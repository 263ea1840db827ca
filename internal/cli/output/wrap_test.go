package output

import (
	"strings"
	"testing"
)

const ordersID = "/subscriptions/1/resourceGroups/network/providers/Microsoft.Network/privateEndpoints/orders"

func TestCommandsAreNeitherWrappedNorShortened(t *testing.T) {
	t.Parallel()
	for _, command := range []string{
		"tidbprivatelink inspect",
		"tidbprivatelink status ENDPOINT --wait --no-azure",
		"tidbprivatelink reject " + ordersID + " --cluster 1 --no-azure '--simulator=my state.json' --profile 'it'\\''s mine'",
		`tidbprivatelink audit --delete --host-names-unused --endpoint "` + ordersID + `" --scenario "C:\My Files\a.yaml"`,
		"'tidbprivatelink config set cluster CLUSTER'",
		"az network private-endpoint delete --ids " + ordersID,
		"az login",
		"azd auth login",
		"--ip 10.0.0.4",
		"--tag 'cost center=a, b' --resource-group network",
	} {
		for width := NarrowestScreen; width <= 100; width++ {
			const before, after = "if the endpoint's owner agrees, use ", ". Then check the endpoint's state again"
			got := Brief(before+command+after, width)
			if !strings.Contains(got, command) || strings.Join(strings.Fields(got), " ") != before+command+after {
				t.Fatalf("width %d breaks %s:\n%s", width, command, got)
			}
			for line := range strings.SplitSeq(got, "\n") {
				if len(line) > width && line != "  "+command+"." {
					t.Fatalf("width %d: %q is too long", width, line)
				}
			}
		}
	}
}

func TestInstructionsKeepIndentedLines(t *testing.T) {
	t.Parallel()
	got := Instructions("To open a SQL session, run:\n  mysql -u root -h example -p\n", 20)
	if want := "To open a SQL\nsession, run:\n  mysql -u root -h example -p\n"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestShorteningLeavesURLsWhole(t *testing.T) {
	t.Parallel()
	for _, host := range []string{"management.azure.com", "127.0.0.1:8443", "[::1]:8443"} {
		request := `Get "https://` + host + ordersID + `": EOF`
		text, want := ordersID+" ("+ordersID+"): "+request, "orders (orders): "+request
		if got := Shortened(text); got != want {
			t.Errorf("got the text %q, want %q", got, want)
		}
		if got := new(Document).Tabulate([][]string{{"FOUND"}, {text}}).Rows[1][0]; got != want {
			t.Errorf("got the cell %q, want %q", got, want)
		}
	}
}
