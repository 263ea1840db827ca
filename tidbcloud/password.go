package tidbcloud

import "github.com/tidb-azure/tidbprivatelink/internal/common/secret"

// Password is a secret: a string whose methods String, GoString, Format, MarshalText and
// LogValue give "REDACTED", or nothing if it is empty, so that printing, logging and
// encoding do not show it; string(p) is the secret itself. Keep it in exported fields,
// because package fmt prints unexported ones without asking their type.
//
// azcore's request log does hold it, as part of the body, if
// [azcore.ClientOptions].Logging.IncludeBody is set.
type Password = secret.Text
