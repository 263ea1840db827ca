package command

import "net/http"

// hookedWriter calls a function when a handler is about to send its status.
type hookedWriter struct {
	http.ResponseWriter
	beforeStatus func()
}

// Unwrap supports http.ResponseController.
func (w hookedWriter) Unwrap() http.ResponseWriter { return w.ResponseWriter }

func (w hookedWriter) WriteHeader(status int) {
	w.beforeStatus()
	w.ResponseWriter.WriteHeader(status)
}
