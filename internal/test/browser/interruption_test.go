package browser

import (
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"sync/atomic"
)

// openInterruptible opens a route through a proxy. interrupt drops the tab's connection, calls meanwhile, and
// waits until the tab has reconnected.
func openInterruptible(w *world, route string) (b *tab, interrupt func(meanwhile func())) {
	w.Helper()
	target, err := url.Parse(w.base)
	w.must(err)
	var down atomic.Bool
	forward := httputil.NewSingleHostReverseProxy(target)
	proxy := httptest.NewServer(http.HandlerFunc(func(rw http.ResponseWriter, r *http.Request) {
		if down.Load() {
			panic(http.ErrAbortHandler)
		}
		forward.ServeHTTP(rw, r)
	}))
	w.Cleanup(func() { stop(proxy) })
	b = open(w.T, proxy.URL+"/_sim/"+route)
	return b, func(meanwhile func()) {
		b.Helper()
		down.Store(true)
		proxy.CloseClientConnections()
		b.sees("Connection lost")
		meanwhile()
		down.Store(false)
		b.lacks("Connection lost")
	}
}
