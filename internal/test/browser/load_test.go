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
	saved := newServedWorld(t, "-seed", "1", "-latency", "instant")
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

	w := newServedWorld(t, "-seed", "2")
	b := open(t, w.page(""))
	b.until(`document.querySelector('#speed').innerText.startsWith('paused')`)
	b.run(chromedp.SetUploadFiles(chromedp.CSS("input[type=file]"), []string{file}))
	b.eval(holdEvents, nil) // the report must not show the timing of the old state
	b.click("Replace state")
	b.lacks("Replace state")
	b.wantText(`document.querySelector('.panel [role=status]').innerText`, "")
	b.eval(`release()`, nil)
	w.post("clock/advance", `{"duration":"1s"}`)
	b.until(`window.report = document.body.innerText.includes('Loaded saved.json') && document.body.innerText`)
	var report string
	b.eval(`window.report`, &report)
	for _, want := range []string{
		"The file kept these active: Reads are stale; All virtual networks are full; The next acceptance will fail.",
		"Values that your clients use have changed.", "TIDBCLOUD_CLUSTER_ID", "It was paused, and the load resumed it.",
		"Operations now finish instantly, even while the clock is paused.",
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

// chooseFile selects a state file, which always has the same name.
func (b *tab) chooseFile(content []byte) {
	b.Helper()
	file := filepath.Join(b.TempDir(), "saved.json")
	if err := os.WriteFile(file, content, 0o600); err != nil {
		b.Fatal(err)
	}
	b.run(chromedp.SetUploadFiles(chromedp.CSS("input[type=file]"), []string{file}))
}

// loadFile selects a state file, and confirms the load.
func (b *tab) loadFile(content []byte) {
	b.Helper()
	b.chooseFile(content)
	b.click("Replace state")
}

const warns = `document.querySelector('.message').innerText.startsWith('Copy the variables again, because')`

func TestResetWarningStaysUntilItIsDismissed(t *testing.T) {
	t.Parallel()
	requireChromium(t)
	w := newServedWorld(t, "-seed", "2")
	b := open(t, w.page(""))
	b.verdict("Which cluster")
	b.loadFile([]byte("{}"))
	b.sees("Could not load saved.json.")
	b.wantText(`document.querySelector('.message').innerText.split(': ').at(-1)`, "use a complete file that the simulator has saved.")
	b.loadFile(newWorld(t, nil).save().Bytes())
	b.verdict("Loaded saved.json")
	b.lacks("Could not load")
	b.until(warns)
	b.click("Dismiss the message")
	b.click("Pause")
	b.click("Reset…")
	b.verdict("Reset the simulator?")
	b.until(`document.querySelector('#pause').innerText === 'Resume'`)
	b.wantText(`document.querySelector('.panel .cause').innerText.split('. ').at(-1)`, "The paused clock will resume.")
	b.review("reset-paused")

	b.eval(holdEvents, nil) // the event of the reset arrives after its response
	shown := b.recordMessages()
	b.click("Reset simulator")
	shown("The simulator was reset, and its clock has resumed.")
	b.review("reset-done")
	b.until(warns)
	b.eval(`release()`, nil)
	w.post("commands/AddCluster", `{"displayName":"after-the-reset"}`)
	b.until(`document.querySelector('.panel').textContent.includes('after-the-reset')`)
	b.wantText(`String(`+warns+`)`, "true")
	b.review("reset-warning")

	w.post("faults", `{"method":"PUT","status":403}`)
	b.click("Continue")
	b.click("Create endpoint")
	b.until(`document.querySelector('.message').innerText === 'Azure returned an error: Forbidden (injected fault).'`)
	b.click("Dismiss the message")
	b.until(warns)
	b.click("Dismiss the message")
	b.until(`document.querySelector('.message').innerText === ''`)
}

func TestVariablesWarningEnds(t *testing.T) {
	t.Parallel()
	requireChromium(t)
	for name, end := range map[string]func(b *tab, w *world, state []byte){
		"copied": func(b *tab, _ *world, _ []byte) {
			b.clipboard()
			shown := b.recordMessages()
			b.click("Copy variables")
			shown("Copied the environment variables, including secrets")
			b.lacks("Copied the environment variables")
		},
		"loaded again": func(b *tab, _ *world, state []byte) {
			b.loadFile(state)
			b.verdict("Loaded saved.json")
			b.wantText(`document.querySelector('.panel .cause').innerText`, "Values that your clients use have changed. Their old credentials remain valid.")
			b.until(warns)
			b.click("Dismiss the message")
			b.loadFile(state)
			b.sees("No variables have changed.")
			b.sees("All faults were cleared.")
			b.sees("Operations now take simulated time. The clock runs at 60 × real time.")
			b.review("loaded-unchanged")
		},
		"reset by another client": func(b *tab, w *world, _ []byte) {
			w.post("reset", "{}")
			w.post("commands/Pause", "{}")
			b.until(`document.querySelector('#pause').innerText === 'Resume' && !` + warns)
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w, state := newServedWorld(t, "-seed", "2"), newWorld(t, nil).save().Bytes()
			b := open(t, w.page(""))
			b.verdict("Which cluster")
			b.loadFile(state)
			b.verdict("Loaded saved.json")
			b.until(warns + ` && document.querySelector('#pause').innerText === 'Pause'`)
			end(b, w, state)
			b.wantText(`document.querySelector('.message').innerText`, "")
			b.quiet()
		})
	}
}

// The tab sees a restart as another state after a lost connection.
func TestVariablesWarningOutlastsARestart(t *testing.T) {
	t.Parallel()
	requireChromium(t)
	w := newServedWorld(t, "-seed", "2")
	b, interrupt := openInterruptible(w, "")
	b.verdict("Which cluster")
	b.loadFile(newWorld(t, nil).save().Bytes())
	b.until(warns + ` && document.querySelector('#pause').innerText === 'Pause'`)
	interrupt(func() { w.post("reset", `{"clusters":[{"name":"other"}],"networks":[{"name":"other"}]}`) })
	b.sees("Copy the variables again, because 1 of them changed.")
}

func TestLoadErrorBelongsToItsFile(t *testing.T) {
	t.Parallel()
	requireChromium(t)
	b := open(t, newServedWorld(t).page(""))
	b.verdict("Which cluster")
	for content, cause := range map[string]string{
		"":               "the file is empty",
		`{"name":"app"}`: "the JSON does not specify a simulator state format",
		"[]":             "a JSON value has the wrong type or format",
		"{} {}":          "unexpected data follows at byte 2",
	} {
		b.chooseFile([]byte(content))
		b.verdict("Load saved.json?")
		b.lacks("Could not load")
		b.click("Replace state")
		b.until(inlineError)
		b.wantText(inlineError, "Could not load saved.json. Invalid state file: "+cause+": use a complete file that the simulator has saved.")
	}
	b.review("load-error")
}
