package browser

import (
	"encoding/binary"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"
	"unicode/utf16"

	"github.com/chromedp/cdproto/browser"
	"github.com/chromedp/chromedp"
	"github.com/google/go-cmp/cmp"

	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// TestButtonsStay checks that the buttons in the bottom bar keep their positions when the clock and
// the message change, on wide and narrow screens.
func TestButtonsStay(t *testing.T) {
	t.Parallel()
	w := newWorld(t, &simulator.Options{Clock: simulator.Speed(1), Seed: 1})
	b := open(t, w.page(""))
	for _, width := range []int64{1280, 360} {
		b.run(viewport(width, 900))
		places := func() (at map[string][4]float64) {
			b.eval(`Object.fromEntries([...document.querySelectorAll('.clock button, .top a')].filter(e => e.getClientRects().length && !e.closest('.message')).map(e => { const r = e.getBoundingClientRect(); return [e.id || e.textContent, [r.x, r.y, r.width, r.height]]; }))`, &at)
			return at
		}
		advanced := w.sim.Now().Add(time.Minute)
		b.click("+1 min")
		eventually(t, "the clock to advance", func() bool { return !w.sim.Now().Before(advanced) }) // it would skip the next events
		want := places()
		same := func(when string) {
			t.Helper()
			if diff := cmp.Diff(want, places()); diff != "" {
				t.Errorf("%d pixels wide, %s, buttons have moved (-before +after):\n%s", width, when, diff)
			}
		}
		w.create(fmt.Sprint("on-", width), w.cluster.ServiceID)
		b.until(`document.querySelector('[aria-label="Next event"]:not(:disabled)')`)
		same("with an event to come")
		b.click("Pause")
		b.until(`document.querySelector('#pause').innerText === 'Resume'`)
		same("paused")
		b.click("Resume")
		b.until(`document.querySelector('#pause').innerText === 'Pause'`)
		w.settle()
		same("once all has happened")
	}
	b.quiet()
}

// TestWorldIsKept checks the clock controls, and saving, resetting and loading the state with its
// history. An invalid file gets an error message.
func TestWorldIsKept(t *testing.T) {
	t.Parallel()
	base := serve(t, "-latency", "60")
	b := open(t, base+"/_sim/")
	b.sees("60 × real time")
	read := func() (at float64) {
		b.eval(`Date.parse('2000-01-01T' + document.querySelector('#now').innerText + 'Z')`, &at)
		return at
	}
	b.click("Pause")
	b.until(`document.querySelector('#speed').innerText.startsWith('paused')`)
	stopped := read()
	b.click("+5 min")
	b.until(`Date.parse('2000-01-01T' + document.querySelector('#now').innerText + 'Z') !== ` + quotedNumber(stopped))
	if moved := read() - stopped; moved != 300e3 && moved != 300e3-86400e3 {
		t.Errorf("5 minutes moved the paused clock by %v ms", moved)
	}
	b.click("Continue")
	b.click("Create endpoint")
	b.verdict("to-cluster-1 is being created")

	folder := t.TempDir()
	saved := filepath.Join(folder, "privatelinksim.json")
	b.run(send(browser.SetDownloadBehavior, browser.SetDownloadBehaviorParams{
		Behavior: browser.SetDownloadBehaviorBehaviorAllow, DownloadPath: folder, BrowserContextID: b.browserContext,
	}))
	b.click("Save")
	eventually(t, "the download of "+saved, func() bool {
		info, err := os.Stat(saved)
		return err == nil && info.Size() > 0
	})
	b.click("Reset…")
	b.verdict("Reset the simulator?")
	b.sees("This deletes 1 endpoint, the timeline")
	b.click("Reset simulator")
	b.verdict("Which cluster do you want to connect to?")
	other := filepath.Join(folder, "notes.txt")
	if err := os.WriteFile(other, []byte("notes"), 0o600); err != nil {
		t.Fatal(err)
	}
	b.run(chromedp.SetUploadFiles(chromedp.CSS("input[type=file]"), []string{other}))
	b.click("Replace state")
	b.sees("Could not load notes.txt. Invalid state file")
	saveAsUTF16(t, saved) // the server decodes the file, as for -state
	b.run(chromedp.SetUploadFiles(chromedp.CSS("input[type=file]"), []string{saved}))
	b.verdict("Load privatelinksim.json?")
	if n := len((&world{T: t, base: base}).snapshot().PrivateEndpoints); n != 0 {
		t.Errorf("the state has %d endpoints before loading is confirmed, want 0", n)
	}
	b.click("Replace state")
	b.verdict("Loaded privatelinksim.json")
	b.until(names + `.join() === 'to-cluster-1'`)
	b.click("Timeline")
	b.sees("created to-cluster-1 in privatelinksim/default")
	b.until(`document.querySelector('.time .who')?.innerText === 'Web UI'`)
}

// TestConnect checks that secrets are masked on screen but included when copied, and that clients
// that require TLS are marked on a plain HTTP server.
func TestConnect(t *testing.T) {
	t.Parallel()
	base := serve(t)
	b := open(t, base+"/_sim/#/connect")
	b.sees("PRIVATELINKSIM_URL=" + base)
	b.sees("AZURE_CLIENT_SECRET=••••")
	b.sees("Requires TLS. Start privatelinksim without -http.")
	copied := b.clipboard()
	b.click("Copy variables")
	b.until(copied)
	var text string
	b.eval(copied, &text)
	for _, want := range []string{"export PRIVATELINKSIM_URL='" + base + "'\n", "export AZURE_CLIENT_SECRET='", "export TIDBCLOUD_PRIVATE_KEY='"} {
		if !strings.Contains(text, want) {
			t.Errorf("%q is missing in\n%s", want, text)
		}
	}
	b.click("Copy the setup for curl")
	b.until(copied + `.startsWith('curl --digest -u')`)
	b.quiet()
	b.close()

	w := newWorld(t, nil)
	b = open(t, w.page("#/connect"))
	b.verdict("This simulator is embedded in a Go application")
	b.quiet()
}

func TestClientSetupWithTLS(t *testing.T) {
	t.Parallel()
	b := open(t, serve(t, "-http=false")+"/_sim/#/connect")
	b.sees("PowerShell cannot read")
	b.sees("Set NODE_EXTRA_CA_CERTS to $SSL_CERT_FILE")
	copied := b.clipboard()
	for client, want := range map[string]string{
		"Azure CLI":  "export AZURE_CONFIG_DIR=$PWD/azure REQUESTS_CA_BUNDLE=$SSL_CERT_FILE\n",
		"JavaScript": "const options = {",
		"Go SDK":     "options := azcore.ClientOptions{",
		"Terraform":  "terraform init\n",
		"curl":       `curl --cacert "$SSL_CERT_FILE" --ssl-no-revoke --digest -u`,
		"mysql":      `curl --cacert "$SSL_CERT_FILE" --ssl-no-revoke "$PRIVATELINKSIM_URL/`,
	} {
		b.click("Copy the setup for " + client)
		b.until(copied + `?.startsWith(` + quoted(want) + `)`)
		b.wantNoComment(copied)
	}
	b.quiet()
}

func saveAsUTF16(t *testing.T, path string) {
	t.Helper()
	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	var data []byte
	for _, unit := range utf16.Encode([]rune("\ufeff" + string(text))) {
		data = binary.LittleEndian.AppendUint16(data, unit)
	}
	if err := os.WriteFile(path, data, 0o600); err != nil {
		t.Fatal(err)
	}
}
