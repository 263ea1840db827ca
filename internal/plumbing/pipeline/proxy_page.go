package pipeline

import (
	"bytes"
	"encoding/json"
	"html"
	"net/http"
	"regexp"
	"strings"

	"github.com/Azure/azure-sdk-for-go/sdk/azcore/runtime"
)

// Page returns the readable text of an HTML or plain-text response, title first. Both cloud APIs
// respond with JSON, so such a response comes from something else, usually a proxy. For redirects
// and authentication challenges, ok is always false.
func Page(resp *http.Response) (text string, ok bool) {
	if resp == nil || resp.StatusCode/100 == 3 || resp.Header.Get("WWW-Authenticate") != "" {
		return "", false
	}
	payload, err := runtime.Payload(resp) // azcore has buffered it
	payload = bytes.TrimLeft(payload, " \t\r\n\ufeff")
	looksLikeJSON := bytes.HasPrefix(payload, []byte("{")) || bytes.HasPrefix(payload, []byte("[")) || json.Valid(payload)
	if err != nil || len(payload) == 0 || looksLikeJSON {
		return "", false
	}
	text = string(payload[:min(len(payload), maxRefusal)])
	if payload[0] == '<' {
		title := ""
		if found := titleElement.FindStringSubmatch(text); found != nil {
			title = OneLine(found[1]) + " "
		}
		body := OneLine(unreadable.ReplaceAllString(text, " ")) + " "
		text = html.UnescapeString(title + strings.TrimPrefix(body, title)) // the heading often repeats the title
	}
	return OneLine(text), true
}

var (
	titleElement = regexp.MustCompile(`(?is)<title[^>]*>(.*?)</title>`)
	// unreadable matches markup and elements that are not visible text. A truncated element extends to
	// the end of the input.
	unreadable = regexp.MustCompile(`(?is)<!--.*?(?:-->|$)|<title\b.*?(?:</title>|$)|<script\b.*?(?:</script>|$)|<style\b.*?(?:</style>|$)|<[^>]*(?:>|$)`)
)
