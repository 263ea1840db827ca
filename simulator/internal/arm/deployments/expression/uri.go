package expression

import (
	"encoding/base64"
	"encoding/hex"
	"fmt"
	"net/url"
	"strings"
)

var defaultPorts = map[string]string{"http": ":80", "https": ":443"}

// resolveURI resolves a relative URI against an absolute URI, as in RFC 3986. Unlike the RFC, it
// appends to a base that ends with a slash (documented) even if the relative URI starts with one.
func resolveURI(_ *Evaluator, args []any) (any, error) {
	s, err := stringsOf(args)
	if err != nil {
		return nil, err
	}
	base, err := url.Parse(escapeURI(s[0]))
	if err != nil || !base.IsAbs() {
		return nil, expects("an absolute URI as its first argument, not '" + shorten(s[0]) + "'")
	}
	relative := escapeURI(s[1])
	if strings.HasSuffix(base.Path, "/") && strings.HasPrefix(relative, "/") && !strings.HasPrefix(relative, "//") {
		relative = "." + relative
	}
	resolved, err := base.Parse(relative)
	if err != nil {
		return nil, expects("a URI as its second argument, not '" + shorten(s[1]) + "'")
	}
	resolved.Host = strings.TrimSuffix(strings.ToLower(resolved.Host), defaultPorts[resolved.Scheme])
	if resolved.Path == "" && resolved.Host != "" {
		resolved.Path = "/"
	}
	return resolved.String(), nil
}

// escapeURI percent-encodes the characters that a URI cannot contain. Existing escapes are kept.
func escapeURI(s string) string {
	s = strings.TrimSpace(s)
	var out strings.Builder
	for i := range len(s) {
		_, escaped := escapedByte(s[i:])
		if c := s[i]; c <= ' ' || c > '~' || c == '%' && !escaped || strings.IndexByte("\"<>^`{|}", c) >= 0 {
			_, _ = fmt.Fprintf(&out, "%%%02X", c)
		} else {
			out.WriteByte(c)
		}
	}
	return out.String()
}

// escapedByte decodes the %XX escape at the start of s, if there is one.
func escapedByte(s string) (byte, bool) {
	if len(s) < 3 || s[0] != '%' {
		return 0, false
	}
	decoded, err := hex.DecodeString(s[1:3])
	if err != nil {
		return 0, false
	}
	return decoded[0], true
}

// unescapeURI decodes %XX escapes and plus signs. Unlike url.QueryUnescape, it keeps invalid
// escapes.
func unescapeURI(s string) string {
	s = strings.ReplaceAll(s, "+", " ")
	var out strings.Builder
	for i := 0; i < len(s); i++ {
		if c, ok := escapedByte(s[i:]); ok {
			out.WriteByte(c)
			i += 2
		} else {
			out.WriteByte(s[i])
		}
	}
	return strings.ToValidUTF8(out.String(), "\ufffd")
}

var uriComponentToString = onStrings(func(s []string) any { return unescapeURI(s[0]) })

// dataURI encodes a value as a data URI. The documented result for a string has "charset=utf8",
// although the Bicep compiler writes "charset=utf-8".
func dataURI(_ *Evaluator, args []any) (any, error) {
	if s, ok := args[0].(string); ok {
		return "data:text/plain;charset=utf8;base64," + base64.StdEncoding.EncodeToString([]byte(s)), nil
	}
	return "data:application/json;charset=utf-8;base64," + base64.StdEncoding.EncodeToString([]byte(encode(args[0]))), nil
}

func dataURIToString(e *Evaluator, args []any) (any, error) {
	s, _ := args[0].(string)
	header, data, found := strings.Cut(s, ",")
	header = strings.ToLower(header)
	switch {
	case !found || !strings.HasPrefix(header, "data:"):
		return nil, expects("a data URI, not '" + shorten(s) + "'")
	case strings.HasSuffix(header, ";base64"):
		return fromBase64(e, []any{data})
	}
	return unescapeURI(data), nil
}
