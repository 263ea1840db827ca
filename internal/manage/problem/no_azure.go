package problem

import (
	"strings"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
)

// TermNoAzure is the setting with which a command works without Azure. It has a name only if the command
// has that setting and does not use it.
const TermNoAzure endpoint.Term = "no Azure"

// OrWithoutAzure adds [TermNoAzure] to the remedy for a failed sign-in or read, if the term has a name.
func (w Words) OrWithoutAzure(remedy string) string {
	if w[TermNoAzure] == "" {
		return remedy
	}
	if remedy != "" {
		remedy = strings.TrimSuffix(remedy, ".") + ". "
	}
	return remedy + "If you have no access to the endpoint in Azure, pass " + w[TermNoAzure] + " to use only the TiDB Cloud API key"
}

// unreadable reports whether the code of an Azure error is about the request, rather than about the endpoint.
func unreadable(code endpoint.Code) bool {
	switch code {
	case "", endpoint.CodeNotFound, endpoint.CodeMismatch, endpoint.CodeUnusable, endpoint.CodeNotReady, endpoint.CodeOperationFailed,
		endpoint.CodeOperationInProgress, endpoint.CodeInvalidArgument, endpoint.CodeCanceled, endpoint.CodeTimeout:
		return false
	}
	return true
}
