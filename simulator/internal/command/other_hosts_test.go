package command

import (
	"context"
	"errors"
	"io"
	"net"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// TestForOtherHosts checks that a client that uses a host name, as it would from another container,
// can verify the server with the -ca file and find a subnet.
func TestForOtherHosts(t *testing.T) {
	t.Parallel()
	authority := filepath.Join(t.TempDir(), "ca.pem")
	env := serving(t, "-name", "simulator, 192.0.2.7", "-ca", authority, "-insecure-expose")
	base, err := url.Parse(env["PRIVATELINKSIM_URL"])
	if err != nil || base.Hostname() != "simulator" || env["SSL_CERT_FILE"] != authority || env["ARM_ENDPOINT"] != base.String() {
		t.Fatalf("it exports %v, %v", env, err)
	}
	client := trusting(t, env)
	client.Transport.(*http.Transport).DialContext = func(ctx context.Context, network, _ string) (net.Conn, error) {
		return (&net.Dialer{}).DialContext(ctx, network, net.JoinHostPort("127.0.0.1", base.Port()))
	}
	for _, host := range []string{"simulator", "192.0.2.7", "localhost"} {
		if resp, text := call(t, client, "GET", "https://"+net.JoinHostPort(host, base.Port())+"/_sim/health", ""); resp.StatusCode != 200 {
			t.Errorf("health at %s: %d %s", host, resp.StatusCode, text)
		}
	}
	for target, want := range map[string]int{env["AZURE_SUBNET_ID"]: 200, env["AZURE_SUBNET_ID"] + "s": 404} {
		resp, text := call(t, client, "GET", base.String()+"/_sim/documents?path="+url.QueryEscape(target+"?api-version=2025-05-01"), "")
		if resp.StatusCode != 200 || strings.Contains(text, `"addressPrefix"`) != (want == 200) {
			t.Errorf("%q: %d %s", target, resp.StatusCode, text)
		}
	}
	r := newRequest(t, "POST", "https://"+net.JoinHostPort("192.0.2.7", base.Port())+"/_sim/clock/advance", `{"duration":"1s"}`)
	if resp, _ := send(t, client, r.Clone(t.Context())); resp.StatusCode != 403 {
		t.Errorf("control at another name: %d, want 403", resp.StatusCode)
	}
	r.Body, _ = r.GetBody()
	r.Header.Set("Authorization", "Bearer "+env["PRIVATELINKSIM_TOKEN"])
	if resp, text := send(t, client, r); resp.StatusCode != 200 {
		t.Errorf("control with the token: %d %s", resp.StatusCode, text)
	}
}

// TestAuthorityStays checks that the -ca file remains after exit and that an unwritable path is
// rejected.
func TestAuthorityStays(t *testing.T) {
	t.Parallel()
	authority := filepath.Join(t.TempDir(), "ca.pem")
	t.Run("server", func(t *testing.T) { serving(t, "-ca", authority) })
	public, err := os.OpenFile(authority+".public", os.O_CREATE, 0o644)
	if err != nil {
		t.Fatal(err)
	}
	want, err := public.Stat()
	if err := errors.Join(err, public.Close()); err != nil {
		t.Fatal(err)
	}
	if info, err := os.Stat(authority); err != nil || info.Mode() != want.Mode() {
		t.Errorf("got %v, %v, want mode %v, which is as readable as the umask allows", info, err, want.Mode())
	}
	if err := run(t.Context(), "privatelinksim", Options{}, []string{"-ca", t.TempDir()}, io.Discard, io.Discard); err == nil || !strings.Contains(err.Error(), "cannot write the -ca file") {
		t.Errorf("a folder: %v", err)
	}
}

// TestLogFlags: requests are logged only where a flag asks for it.
func TestLogFlags(t *testing.T) {
	t.Parallel()
	for args, want := range map[string]bool{"": false, "-log": true, "-quiet": false, "-quiet=false": true, "-log -quiet=false": true, "-log=false": false} {
		c, err := parseFlags("privatelinksim", Options{}, strings.Fields(args), io.Discard)
		if err != nil || c.log != want {
			t.Errorf("%q: logs %v, %v, want %v", args, c.log, err, want)
		}
	}
	for args, want := range map[string]string{
		"-log -quiet": "cannot be used together", "-name a,,b": `"" is not a host name`, "-name https://a": "is not a host name", "-name a:8443": "is not a host name", "-http -ca ca.pem": "cannot be used with -http",
	} {
		if _, err := parseFlags("privatelinksim", Options{}, strings.Fields(args), io.Discard); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: %v, want an error with %q", args, err, want)
		}
	}
}
