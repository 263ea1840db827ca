package browser

import (
	"strings"
	"testing"

	"github.com/chromedp/chromedp"
)

// clipboard replaces the clipboard, which a headless browser lacks, and returns the expression that
// reads the copied text. Like Safari, it rejects a write that starts after the click.
func (b *tab) clipboard() string {
	b.Helper()
	b.eval(`(() => {
		const duringClick = () => { if (window.event?.type !== 'click') throw new DOMException('', 'NotAllowedError'); };
		navigator.clipboard.writeText = async (text) => { duringClick(); window.copied = text; };
		navigator.clipboard.write = async ([item]) => { duringClick(); window.copied = await (await item.getType('text/plain')).text(); };
	})()`, nil)
	return `window.copied`
}

// message waits for a message in the bottom bar, and checks that it is the expected one.
func (b *tab) message(want string) {
	b.Helper()
	var got string
	b.until(`window.message = document.querySelector('.clock .message .cut')?.textContent`)
	if b.eval(`window.message`, &got); got != want {
		b.Fatalf("the message is %q, want %q", got, want)
	}
}

// TestCopyButtonsThatSendARequest covers the buttons whose text is not on the page.
func TestCopyButtonsThatSendARequest(t *testing.T) {
	t.Parallel()
	requireChromium(t)
	for _, test := range []struct{ button, view, path, text, done string }{
		{"Copy variables", "connect", "environment", "export AZURE_CLIENT_SECRET='", "Copied the environment variables, including secrets"},
		{"Copy Mermaid diagram", "timeline", "journal?format=mermaid&entries=0", "sequenceDiagram", "Copied the diagram"},
	} {
		t.Run(test.button, func(t *testing.T) {
			t.Parallel()
			base := serve(t)
			b := open(t, base+"/_sim/#/"+test.view)
			// click reloads the page, runs a script and then clicks the button.
			click := func(script string) {
				b.load(base + "/_sim/#/" + test.view)
				b.sees(test.button)
				b.clipboard()
				b.eval(`(() => { `+script+` })()`, nil)
				b.click(test.button)
			}
			wantText := func(expression string) {
				var got string
				if b.eval(expression, &got); !strings.Contains(got, test.text) {
					t.Errorf("%s is %q, want it to contain %q", expression, got, test.text)
				}
			}

			click(``)
			b.message(test.done)
			wantText(`window.copied`)
			b.quiet()

			click(`delete window.ClipboardItem; navigator.clipboard.writeText = async (text) => { window.copied = text; };`)
			b.message(test.done)
			wantText(`window.copied`)

			click(`const real = fetch;
				window.fetch = async (url, init) => url.endsWith(` + quoted(test.path) + `) ? new Response('unavailable', {status: 503}) : real(url, init);`)
			b.message("503 unavailable.")

			click(`delete Navigator.prototype.clipboard; delete window.ClipboardItem;`)
			url := base + "/_sim/" + test.path
			b.message("The browser blocked clipboard access. Open " + url + " and copy the text manually.")
			b.run(chromedp.Navigate(url))
			wantText(`document.body.innerText`)
		})
	}
}

func TestCopyWithoutAClipboard(t *testing.T) {
	t.Parallel()
	b := open(t, newWorld(t, nil).page("#/connect"))
	b.verdict("This simulator is embedded in a Go application")
	b.eval(`delete Navigator.prototype.clipboard`, nil)
	b.click("Copy URL")
	b.message("The browser blocked clipboard access. Select the text and copy it manually.")
	b.quiet()
}
