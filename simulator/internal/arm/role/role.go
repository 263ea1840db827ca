// Package role stores the Azure role assignments and role definitions that requests create.
package role

import (
	"crypto/sha256"
	"slices"
	"strings"
	"time"
	"uuid"

	"github.com/tidb-azure/tidbprivatelink/simulator/internal/entra"
	"github.com/tidb-azure/tidbprivatelink/simulator/internal/kernel"
)

// Assignment gives a principal a role in a scope and in all of its children.
type Assignment struct {
	Scope, Name string // Scope is an ID, as the request spelled it
	Role        entra.AzureRole
	Settings
	Changes
}

// Settings are the properties of an assignment in a request. Conditions are returned but not
// evaluated.
type Settings struct {
	Definition       string  `json:"roleDefinitionId"`
	Principal        string  `json:"principalId"`
	PrincipalType    string  `json:"principalType"`
	Scope            string  `json:"scope"` // set only in responses
	Condition        *string `json:"condition"`
	ConditionVersion *string `json:"conditionVersion"`
	Description      *string `json:"description,omitzero"`
}

// Changes records when and by whom an assignment or definition was written.
type Changes struct {
	Created   time.Time `json:"createdOn"`
	Updated   time.Time `json:"updatedOn"`
	CreatedBy *string   `json:"createdBy"`
	UpdatedBy *string   `json:"updatedBy"`
}

// Definition is a custom role.
type Definition struct {
	Name        string // a GUID
	Role        entra.AzureRole
	Description string
	Scopes      []string
	Changes
	DataActions, NotDataActions []string
}

// Set holds assignments and definitions. The zero value is an empty set.
type Set struct {
	assigned []*Assignment
	defined  []*Definition
}

// Find returns an assignment, or nil. All methods of Set take lowercase scopes.
func (s *Set) Find(scope, name string) *Assignment {
	return s.first(func(a *Assignment) bool { return a.at() == scope && strings.EqualFold(a.Name, name) })
}

// Same returns the assignment of the same role to the same principal in the same scope, or nil.
func (s *Set) Same(a *Assignment) *Assignment {
	return s.first(func(b *Assignment) bool {
		return a.at() == b.at() && strings.EqualFold(a.Principal, b.Principal) && GUID(a.Definition) == GUID(b.Definition)
	})
}

func (s *Set) first(fits func(*Assignment) bool) *Assignment {
	if i := slices.IndexFunc(s.assigned, fits); i >= 0 {
		return s.assigned[i]
	}
	return nil
}

func (a *Assignment) at() string { return kernel.Lower(a.Scope) }

// Put adds an assignment.
func (s *Set) Put(a *Assignment) { s.assigned = append(s.assigned, a) }

// Forget removes the matching assignments in a scope. A nil function removes all of them, for
// a deleted scope.
func (s *Set) Forget(scope string, a *Assignment) {
	s.assigned = slices.DeleteFunc(s.assigned, func(b *Assignment) bool { return b.at() == scope && (a == nil || a == b) })
}

// Around returns the assignments that apply to a scope. If below is true, it includes those of
// the scope's children.
func (s *Set) Around(scope string, below bool) []*Assignment {
	var list []*Assignment
	for _, a := range s.assigned {
		if within(scope, a.at()) || below && within(a.at(), scope) {
			list = append(list, a)
		}
	}
	return list
}

// Grants reports whether an assignment that applies to the scope gives the principal a
// matching role.
func (s *Set) Grants(scope, principal string, allows func(entra.AzureRole) bool) bool {
	return s.first(func(a *Assignment) bool {
		return strings.EqualFold(a.Principal, principal) && within(scope, a.at()) && allows(a.Role)
	}) != nil
}

// Has reports whether the principal has a role in the scope or in one of its children.
func (s *Set) Has(scope, principal string) bool {
	return s.first(func(a *Assignment) bool { return strings.EqualFold(a.Principal, principal) && within(a.at(), scope) }) != nil
}

// within reports whether a scope equals another scope or is one of its children.
func within(scope, other string) bool {
	rest, ok := strings.CutPrefix(scope, other)
	return ok && (rest == "" || rest[0] == '/')
}

// NameOf returns the GUID of a custom role's definition. If no request has defined the role, the
// GUID is derived from its name.
func (s *Set) NameOf(role entra.AzureRole) string {
	for _, d := range s.defined {
		if d.Role == role {
			return d.Name
		}
	}
	return Derived("definition " + string(role))
}

// Definition returns the custom role with a GUID, or nil.
func (s *Set) Definition(guid string) *Definition {
	if i := slices.IndexFunc(s.defined, func(d *Definition) bool { return d.Name == guid }); i >= 0 {
		return s.defined[i]
	}
	return nil
}

// Define adds a definition or replaces the definition with the same name.
func (s *Set) Define(d *Definition) {
	s.Undefine(d)
	s.defined = append(s.defined, d)
}

// Undefine removes the definition with the name of d. Existing assignments of the role remain.
func (s *Set) Undefine(d *Definition) {
	s.defined = slices.DeleteFunc(s.defined, func(e *Definition) bool { return e.Name == d.Name })
}

// Derived returns a GUID that is derived from a string.
func Derived(text string) string {
	sum := sha256.Sum256([]byte(text))
	sum[6], sum[8] = sum[6]&0x0f|0x50, sum[8]&0x3f|0x80
	return uuid.UUID(sum[:16]).String()
}

// GUID returns the name at the end of a definition's ID, in lower case.
func GUID(id string) string { return kernel.Lower(id[strings.LastIndexByte(id, '/')+1:]) }
