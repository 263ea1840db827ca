package coverage

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
)

const tableHead = `# Simulator coverage

The simulator implements %d of the %d operations on this page. Of those, %d have been compared with recorded traffic.

| API | Operations | Simulated | Compared |
| --- | --- | --- | --- |
`

const tableIntroduction = `
This page lists the management operations of each [simulated resource type](simulator.md#simulated-resources). It does not include data operations, such as reading a blob. The Azure operations come from the Azure SDK for Go (armnetwork v12, armprivatedns, armstorage, armresources and armsubscriptions). The TiDB Cloud operations come from its OpenAPI specification.

Each line has a path and its operations. The simulated operations follow the API specification and documentation. They work in the API versions above each list, and in any versions in parentheses. The simulator also accepts later versions, and treats them as the latest listed version. For a version in parentheses, the status codes match recorded traffic, and the response bodies were compared field by field. An operation that is not simulated returns 501 and suggests the closest simulated route.

In the paths below, G stands for ` + "`/subscriptions/{subscriptionId}/resourceGroups/{resourceGroupName}`" + ` and S stands for ` + "`/subscriptions/{subscriptionId}`" + `. ` + "`make golden`" + ` generates this page by querying the simulator.
`

// table is docs/reference/coverage.md.
func table(sections []*section, left []string) string {
	var total count
	var summary, details strings.Builder
	for _, s := range sections {
		var c count
		c.add(s)
		total.add(s)
		fmt.Fprintf(&summary, "| [%s](#%s) | %d | %d | %d |\n", s.title, anchor(s.title), c.operations, c.simulated, c.compared)
		s.write(&details)
	}
	var out strings.Builder
	fmt.Fprintf(&out, tableHead, total.simulated, total.operations, total.compared)
	out.WriteString(summary.String())
	out.WriteString(tableIntroduction)
	out.WriteString(details.String())
	if len(left) > 0 {
		out.WriteString("\n## Other compared operations\n\nThese operations are not in the lists above, but they are simulated and have been compared with recorded traffic. They include the status URLs of long-running operations, and tags, locks and role assignments at various scopes.\n\n")
		for _, call := range left {
			fmt.Fprintf(&out, "- `%s`\n", call)
		}
	}
	return out.String()
}

// anchor returns the anchor that GitHub gives to a heading of letters, digits, dots and
// spaces.
func anchor(heading string) string {
	return strings.NewReplacer(" ", "-", ".", "").Replace(strings.ToLower(heading))
}

// write writes the section's API versions, its simulated operations and then the others.
func (s *section) write(b *strings.Builder) {
	var simulated, missing []*row
	for _, r := range s.rows {
		if len(r.simulated) == 0 {
			missing = append(missing, r)
		} else {
			simulated = append(simulated, r)
		}
	}
	fmt.Fprintf(b, "\n## %s\n\n%s\nSimulated operations:\n\n%s", s.title, s.apiVersions(), listByPath(simulated))
	if len(missing) > 0 {
		fmt.Fprintf(b, "\n### Not simulated: %s\n\n%s", s.title, listByPath(missing))
	}
}

// listByPath returns a list with one line for each path.
func listByPath(rows []*row) string {
	var paths []string
	operations := map[string][]string{}
	for _, r := range rows {
		path, text := shorten(r.path), r.method+" "+r.name
		if len(r.compared) > 0 {
			text += " (" + strings.Join(r.compared, ", ") + ")"
		}
		if operations[path] == nil {
			paths = append(paths, path)
		}
		operations[path] = append(operations[path], text)
	}
	var list strings.Builder
	for _, path := range paths {
		fmt.Fprintf(&list, "- `%s`: %s\n", path, strings.Join(operations[path], "; "))
	}
	return list.String()
}

// apiVersions describes, for each resource type, the api-versions that all its simulated operations share.
func (s *section) apiVersions() string {
	var types []string
	shared := map[string][]string{}
	for _, r := range s.rows {
		if len(r.simulated) == 0 {
			continue
		}
		name := typeOf(r.path)
		if strings.HasPrefix(name, "{") { // an operation of any provider has no type
			name = ""
		}
		if _, ok := shared[name]; !ok {
			types, shared[name] = append(types, name), slices.Clone(r.simulated)
		}
		shared[name] = slices.DeleteFunc(shared[name], func(version string) bool { return !slices.Contains(r.simulated, version) })
	}
	if !slices.ContainsFunc(types, func(name string) bool { return !slices.Equal(shared[name], shared[types[0]]) }) {
		return "API versions: " + span(shared[types[0]]) + "\n"
	}
	var list strings.Builder
	for _, name := range types {
		fmt.Fprintf(&list, "- `%s`: %s\n", name, span(shared[name]))
	}
	return "API versions:\n\n" + list.String()
}

// span returns the range and the number of sorted api-versions.
func span(versions []string) string {
	if n := len(versions); n > 1 {
		return fmt.Sprintf("%s to %s (%d)", versions[0], versions[n-1], n)
	}
	return cmp.Or(versions[0], "v1beta1") // TiDB Cloud's requests have no api-version
}

// count counts operations.
type count struct {
	operations, simulated, compared int
}

func (c *count) add(s *section) {
	for _, r := range s.rows {
		c.operations++
		if len(r.simulated) > 0 {
			c.simulated++
		}
		if len(r.compared) > 0 {
			c.compared++
		}
	}
}

func shorten(path string) string {
	for _, prefix := range []struct{ long, short string }{
		{"/subscriptions/{subscriptionId}/resourceGroups/{resourceGroupName}", "G"},
		{"/subscriptions/{subscriptionId}/resourcegroups/{resourceGroupName}", "G"},
		{"/subscriptions/{subscriptionId}/", "S/"},
	} {
		if rest, ok := strings.CutPrefix(path, prefix.long); ok {
			return prefix.short + rest
		}
	}
	return path
}
