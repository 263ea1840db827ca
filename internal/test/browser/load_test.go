package browser

import (
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/chromedp/chromedp"
)

func TestLoadReportsWhatItDid(t *testing.T) {
	t.Parallel()
	requireChromium(t)
	saved := newServedWorld(t, "-seed", "1")
	saved.post("faults", `{"kind":"lose-reply"}`)
	saved.post("requests", `{"method":"PUT","path":"`+strings.Split(saved.subnet, "/resourceGroups/")[0]+`/resourceGroups/apps?api-version=2021-04-01","body":{"location":"eastus2"}}`)
	saved.post("faults", `{"status":503,"times":-1}`)
	saved.post("commands/SetReadLag", `{"azure":"20s"}`)
	saved.post("commands/LimitPrivateEndpoints", `{"most":0,"full":true}`)
	saved.command("FailNextAcceptance", "clusterId", saved.cluster.ClusterID)
	var state json.RawMessage
	saved.get("state", &state)
	file := filepath.Join(t.TempDir(), "saved.json")
	saved.must(os.WriteFile(file, state, 0o600))

	b := open(t, newServedWorld(t, "-seed", "2").page(""))
	b.until(`document.querySelector('#speed').innerText.startsWith('paused')`)
	b.run(chromedp.SetUploadFiles(chromedp.CSS("input[type=file]"), []string{file}))
	b.click("Replace state")
	b.until(`window.report = document.body.innerText.includes('Loaded saved.json') && document.body.innerText`)
	var report string
	b.eval(`window.report`, &report)
	for _, want := range []string{
		"The file keeps these active: Reads are stale; All virtual networks are full; The next acceptance will fail.",
		"copy the variables again", "TIDBCLOUD_CLUSTER_ID", "It was paused, and is now running.",
	} {
		if !strings.Contains(report, want) {
			t.Fatalf("%q is missing in\n%s", want, report)
		}
	}
	b.review("loaded")

	b.click("Timeline")
	b.sees("rebuilt from a state file")
	b.until(sentences + `.includes('created apps (resource group): Applied')`)
	b.review("rebuilt")
	b.click("created apps")
	b.sees("does not record what the client received")
	b.quiet()
}
