package simulator

import (
	"regexp"
	"slices"
	"strings"
)

// abbreviations capture the short forms of a path, in order of preference.
var abbreviations = []*regexp.Regexp{
	// An Azure type and name, with those of its parents: virtualNetworks/vnet/subnets/default.
	regexp.MustCompile(`(?i)^/+subscriptions/.*/providers/[^/]+/(?:locations/[^/]+/)?([^/]+/.+)$`),
	// An Azure path without its subscription.
	regexp.MustCompile(`(?i)^/+subscriptions/[^/]+/(resourceGroups/.+)$`),
	// The last TiDB Cloud type and ID, and what follows them: clusters/1/tidbNodeGroups. The
	// resource of a state change has no version prefix.
	regexp.MustCompile(`^(?:/v1beta1/)?(?:[^/]+/[^/]+/)*([^/]+/[^/]+(?:/[^/]+)?)$`),
}

// azureIDInText matches a resource ID in a message, without the punctuation after it.
var azureIDInText = regexp.MustCompile(`(?i)/+subscriptions/[^\s'",]*[^\s'",.:;)]`)

// pathNames shortens the paths in one log, so that no short form stands for two resources.
type pathNames struct {
	owners map[string]int  // number of resources by short form
	shown  map[string]bool // paths that the log has shown in full
}

func newPathNames(entries []logEntry) *pathNames {
	names := &pathNames{owners: map[string]int{}, shown: map[string]bool{}}
	counted := map[string]bool{}
	for _, e := range entries {
		for _, path := range append(azureIDInText.FindAllString(e.message, -1), e.Path, e.Resource) {
			// A relative name is another spelling of a TiDB Cloud path, not another resource.
			if !strings.HasPrefix(path, "/") || counted[pathKey(path)] {
				continue
			}
			counted[pathKey(path)] = true
			for _, form := range shortForms(path) {
				names.owners[pathKey(form)]++
			}
		}
	}
	return names
}

// pathKey is equal for all spellings of a path.
func pathKey(path string) string { return strings.ToLower(strings.Trim(path, "/")) }

func shortForms(path string) (forms []string) {
	for _, abbreviation := range abbreviations {
		if match := abbreviation.FindStringSubmatch(path); match != nil {
			forms = append(forms, match[1])
		}
	}
	return forms
}

// short returns the shortest unambiguous form of a path.
func (n *pathNames) short(path string) string {
	for _, form := range shortForms(path) {
		if n.owners[pathKey(form)] <= 1 {
			return form
		}
	}
	return path
}

// mention returns the whole path the first time, and its short form afterward.
func (n *pathNames) mention(path string) string {
	key := pathKey(path)
	if n.shown[key] {
		return n.short(path)
	}
	n.shown[key] = true
	return path
}

// changed returns the resource of a state change. As in [Entry.String], a network resource is always
// short, because the IDs of connections do not fit on a line.
func (n *pathNames) changed(resource string) string {
	if isNetwork := shortID(resource) != resource; isNetwork {
		return n.short(resource)
	}
	return n.mention(resource)
}

// shortenIDs shortens the Azure resource IDs in a message that the log has already shown. Other IDs
// stay whole, because a wrong subscription or resource group may be the cause of the error.
func (n *pathNames) shortenIDs(message string) string {
	return azureIDInText.ReplaceAllStringFunc(message, func(id string) string {
		if n.shown[pathKey(id)] {
			return n.short(id)
		}
		return id
	})
}

func withoutAPIVersion(query string) string {
	parameters := slices.DeleteFunc(strings.Split(query, "&"), func(p string) bool { return strings.HasPrefix(p, "api-version=") })
	return strings.Join(parameters, "&")
}
