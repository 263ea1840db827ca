package main

import (
	"cmp"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
)

// words are the names that a command has for what the library advises.
type words map[endpoint.Term]string

// wordsOf returns those of a command. There is none for a setting that it does not take, nor for
// reading an endpoint anew, which every command does.
func wordsOf(c *cobra.Command) words {
	w := words{
		endpoint.TermConnect:          name + " connect",
		endpoint.TermDisconnect:       name + " disconnect",
		endpoint.TermInspect:          name + " inspect",
		endpoint.TermAwaitService:     name + " service --wait",
		endpoint.TermAwaitEndpoint:    name + " status ENDPOINT --wait",
		endpoint.TermUnregister:       "the Networking page of the TiDB Cloud console",
		endpoint.TermDeleteInAzure:    "az network private-endpoint delete",
		endpoint.TermAgain:            "run the same command again",
		endpoint.TermAzureAddress:     envResourceManager,
		endpoint.TermTiDBCloudAddress: envTiDBCloud,
	}
	if c.Flags().Lookup("node-group") != nil {
		w[endpoint.TermNodeGroup] = "--cluster and --node-group"
	}
	for term, setting := range map[endpoint.Term]struct{ flag, key string }{
		endpoint.TermSubnet: {"subnet", "subnet"}, endpoint.TermPrivateIPAddress: {"ip", "ip"}, endpoint.TermMaxReplacements: {"max-replacements", "maxReplacements"},
	} {
		if c.Name() == "fleet" { // each endpoint has its own
			w[term] = setting.key + " in the fleet file"
		} else if c.Flags().Lookup(setting.flag) != nil {
			w[term] = "--" + setting.flag
		}
	}
	return w
}

// report returns a report whose remedies have these words.
func (w words) report(r endpoint.Report) endpoint.Report {
	r.Checks = slices.Clone(r.Checks)
	for i, check := range r.Checks {
		r.Checks[i].Remedy = check.RemedyIn(w)
		r.Checks[i].Found = withoutGoNames(check.Found)
	}
	return r
}

// audit returns an audit whose remedies have these words; nil stays nil.
func (w words) audit(a *endpoint.Audit) *endpoint.Audit {
	if a == nil {
		return nil
	}
	told := *a
	told.Findings = slices.Clone(a.Findings)
	for i, f := range told.Findings {
		told.Findings[i].Remedy = f.RemedyIn(w)
	}
	return &told
}

// listOrNone joins names for an error message.
func listOrNone(names []string) string { return cmp.Or(strings.Join(names, ", "), "none") }

// lastSegment returns the name in a resource ID.
func lastSegment(id string) string { return id[strings.LastIndexByte(id, '/')+1:] }
