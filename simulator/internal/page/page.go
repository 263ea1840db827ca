// Package page is the page over a simulator: files that a browser shows as they are,
// with nothing from elsewhere.
package page

import (
	"bytes"
	"compress/gzip"
	"embed"
	"io/fs"
	"net/http"
	"path"
	"strings"
	"sync"
)

// assets omits the type declarations, which only the type checker reads.
//
//go:embed assets/*.html assets/*.js assets/*.svg assets/*.txt assets/scripts assets/styles
var assets embed.FS

// policy is the Content-Security-Policy: the page loads and calls nothing but this
// server, runs no script that is not one of its files, and stands in no frame.
const policy = "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; connect-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'"

// types are the content types of the files, by what their names end with. Those of
// the system's table may be anything.
var types = map[string]string{
	".html": "text/html; charset=utf-8",
	".css":  "text/css; charset=utf-8",
	".js":   "text/javascript; charset=utf-8",
	".svg":  "image/svg+xml",
	".txt":  "text/plain; charset=utf-8",
}

// Files returns what the page loads by name: the files of assets, its scripts as
// app.js and its styles as style.css.
var Files = sync.OnceValue(func() map[string][]byte {
	files := read("assets")
	files["app.js"], files["style.css"] = script(read("assets/scripts")), styles(read("assets/styles"))
	return files
})

// read returns the files in a folder, without those in folders below.
func read(folder string) map[string][]byte {
	entries, err := fs.ReadDir(assets, folder)
	if err != nil {
		panic(err) // they are in the program
	}
	files := map[string][]byte{}
	for _, entry := range entries {
		if entry.IsDir() {
			continue
		}
		if files[entry.Name()], err = fs.ReadFile(assets, path.Join(folder, entry.Name())); err != nil {
			panic(err)
		}
	}
	return files
}

// compressed returns the files with gzip, by name.
var compressed = sync.OnceValue(func() map[string][]byte {
	files := map[string][]byte{}
	for name, content := range Files() {
		var b bytes.Buffer
		w, err := gzip.NewWriterLevel(&b, gzip.BestCompression)
		if err != nil {
			panic(err) // the level exists
		}
		_, _ = w.Write(content) // a buffer takes everything
		_ = w.Close()
		files[name] = b.Bytes()
	}
	return files
})

// Handler serves index.html for paths that end with a slash, and else the file that
// the path's last segment names, with gzip for clients that accept it.
func Handler() http.Handler {
	return http.HandlerFunc(func(rw http.ResponseWriter, r *http.Request) {
		name := path.Base(r.URL.Path)
		if strings.HasSuffix(r.URL.Path, "/") {
			name = "index.html"
		}
		content, ok := Files()[name]
		if !ok {
			http.NotFound(rw, r)
			return
		}
		h := rw.Header()
		h.Set("Content-Type", types[path.Ext(name)])
		h.Set("Content-Security-Policy", policy)
		h.Set("Cross-Origin-Opener-Policy", "same-origin")
		h.Set("Referrer-Policy", "no-referrer")
		h.Set("X-Frame-Options", "DENY")
		h.Set("Vary", "Accept-Encoding")
		for encoding := range strings.SplitSeq(r.Header.Get("Accept-Encoding"), ",") {
			if strings.EqualFold(strings.TrimSpace(encoding), "gzip") {
				h.Set("Content-Encoding", "gzip")
				content = compressed()[name]
			}
		}
		_, _ = rw.Write(content) // fails only if the client has gone away
	})
}
