package use

import (
	"net/http"
	"net/http/httptest"
	"testing"

	"github.com/tidb-azure/tidbprivatelink/simulator"
)

func TestStrictControlAPI(t *testing.T) {
	warnings := 0
	status := func(strict bool) int {
		handler := simulator.New(&simulator.Options{Record: true}).Handler(&simulator.HandlerOptions{Page: true, Strict: strict, Warn: func(string) { warnings++ }})
		response := httptest.NewRecorder()
		request := httptest.NewRequest(http.MethodGet, "http://localhost/_sim/journal?methd=GET", nil)
		request.RemoteAddr = "127.0.0.1:1"
		handler.ServeHTTP(response, request)
		return response.Code
	}
	equal(t, "status", status(false), http.StatusOK)
	equal(t, "warnings", warnings, 1)
	equal(t, "strict status", status(true), http.StatusBadRequest)
}
