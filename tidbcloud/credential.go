package tidbcloud

import (
	"fmt"
	"io"
	"strings"
	"sync"
	"unicode"
)

// Credential is a TiDB Cloud API key: a public and a private part, which are the user name
// and the password of HTTP Digest authentication.
//
// Neither printing a Credential with any verb nor encoding it reveals a part. It is
// safe for concurrent use by any number of clients. To rotate the key, call [Credential.Update].
type Credential struct {
	// keys is a function because package fmt does not call Format on unexported fields and
	// follows pointers, but prints only the address of a function.
	keys func() (public, private string)
	// replace changes what keys returns.
	replace func(public, private string)
}

// NewCredential returns the credential of an API key of the TiDB Cloud console. Both parts
// are required. A part with white space or a control character, and a public key with a
// colon, a quote or a backslash, give an error that matches [ErrInvalidArgument]. The error
// never repeats a part.
func NewCredential(publicKey, privateKey string) (*Credential, error) {
	if err := checkKey("NewCredential", publicKey, privateKey); err != nil {
		return nil, err
	}
	var mu sync.RWMutex
	return &Credential{
		keys: func() (string, string) {
			mu.RLock()
			defer mu.RUnlock()
			return publicKey, privateKey
		},
		replace: func(public, private string) {
			mu.Lock()
			defer mu.Unlock()
			publicKey, privateKey = public, private
		},
	}, nil
}

// Update replaces the API key. Every client that uses the credential signs its next request with the
// new key, even in an operation that is already running. Update validates its arguments like
// [NewCredential], and keeps the current key if they are invalid.
func (c *Credential) Update(publicKey, privateKey string) error {
	const op = "Credential.Update"
	if c == nil || c.replace == nil {
		return invalid(op, "", "the credential is nil or empty", "create the credential with NewCredential")
	}
	if err := checkKey(op, publicKey, privateKey); err != nil {
		return err
	}
	c.replace(publicKey, privateKey)
	return nil
}

func checkKey(op, publicKey, privateKey string) error {
	const remedy = "copy the public and private keys from the TiDB Cloud console"
	for _, part := range []struct{ field, value string }{
		{"publicKey", publicKey},
		{"privateKey", privateKey},
	} {
		if part.value == "" {
			return invalid(op, "", part.field+" is empty", remedy)
		}
		if strings.ContainsFunc(part.value, func(r rune) bool { return unicode.IsSpace(r) || unicode.IsControl(r) }) {
			return invalid(op, "", part.field+" contains white space or a control character", remedy)
		}
	}
	// A colon would make "user:realm:password" ambiguous, and servers disagree about how to
	// quote the others.
	if strings.ContainsAny(publicKey, `:"\`) {
		return invalid(op, "", "publicKey contains a colon, quote or backslash", remedy)
	}
	return nil
}

// String returns a fixed text.
func (Credential) String() string { return "tidbcloud.Credential(REDACTED)" }

// GoString returns a fixed text.
func (c Credential) GoString() string { return c.String() }

// Format writes a fixed text whatever the verb.
func (c Credential) Format(f fmt.State, _ rune) { _, _ = io.WriteString(f, c.String()) }
