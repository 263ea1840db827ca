package redact

import (
	_ "embed"
	"slices"
	"strings"
	"sync"

	"github.com/tidb-azure/tidbprivatelink/simulator/internal/kernel"
)

// described has a line for each API and each type of Azure's resources that takes secrets, with the
// names of the fields that hold them. A field is one of them if its description
//   - has the format password or the mark x-ms-secret, or
//   - says in words that its value is a password, a key or a URL that lets its holder in, or that it
//     is never returned.
//
// The marks are those of Azure/azure-rest-api-specs as of August 2026, read from the types that
// Azure/bicep-types-az generates from them, in all api-versions. The words are those of TiDB Cloud's
// descriptions, of Microsoft.Network's and of a key vault's secrets. A test in internal/test/coverage
// compares the lines with the descriptions.
//
//go:embed described.txt
var described string

// Described returns the secret fields by type in lower case; TiDB Cloud is the type tidbcloud.
var Described = sync.OnceValue(func() map[string][]string {
	fields := map[string][]string{}
	for line := range strings.Lines(described) {
		words := strings.Fields(line)
		fields[words[0]] = words[1:]
	}
	return fields
})

// signIn lists the credential fields in Entra ID requests and responses.
var signIn = []string{"password", "clientSecret", "clientAssertion", "assertion", "code", "deviceCode", "accessToken", "refreshToken", "idToken"}

// fields are the fields of an object that are described as secret.
type fields struct {
	typ        string // of the resource in Azure
	names      []string
	inTemplate bool // values may be expressions
}

// fieldsOf returns the secret fields of what a cloud takes at a path.
func fieldsOf(cloud kernel.Cloud, path string) fields {
	switch cloud {
	case kernel.TiDBCloud:
		return fields{names: Described()["tidbcloud"]}
	case kernel.Entra:
		return fields{names: signIn}
	}
	var f fields
	f.of(typeOf(path))
	return f
}

// of selects the secret fields of an Azure resource type.
func (f *fields) of(typ string) {
	f.typ = strings.ToLower(typ)
	f.names = Described()[f.typ]
}

// typeOf returns the type of the resource that a path names, or on which it calls an action.
func typeOf(path string) string {
	path = strings.ToLower(path)
	_, rest, _ := strings.Cut(path[max(strings.LastIndex(path, "/providers/"), 0):], "/providers/")
	words := strings.Split(rest, "/")
	var typ strings.Builder
	typ.WriteString(words[0])
	for i := 1; i+1 < len(words); i += 2 {
		typ.WriteString("/" + words[i])
	}
	return typ.String()
}

// has reports whether a field is secret, either by the API specification or by its name.
func (f fields) has(name string) bool { return among(f.names, name) || kernel.TellsSecret(name) }

// among reports whether a name is one of several, in any letter case and with underscores or without:
// TiDB Cloud takes root_password for rootPassword.
func among(names []string, name string) bool {
	name = kernel.FieldName(name)
	return slices.ContainsFunc(names, func(one string) bool { return strings.EqualFold(one, name) })
}
