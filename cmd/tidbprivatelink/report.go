package main

import (
	"strings"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
)

// reportView is a report as programs get it. The two answers are those of inspect.
type reportView struct {
	OK                 bool         `json:"ok"`
	ControlPlanesReady bool         `json:"controlPlanesReady"`
	Reachable          bool         `json:"reachable"`
	Checks             []checkView  `json:"checks"`
	Addresses          []string     `json:"addresses"`
	Service            serviceView  `json:"service"`
	Endpoint           endpointView `json:"endpoint"`
}

type checkView struct {
	Name    string `json:"name"`
	Outcome string `json:"outcome"`
	Found   string `json:"found"`
	Remedy  string `json:"remedy"`
}

func viewReport(r endpoint.Report) reportView {
	view := reportView{
		OK: r.OK(), ControlPlanesReady: r.ControlPlanesReady(), Reachable: r.Reachable(),
		Addresses: append([]string{}, r.Addresses...), Service: viewService(r.Service), Endpoint: viewEndpointAt(r.Service, r.Endpoint),
	}
	view.Endpoint.ID = r.ResourceID
	for _, check := range r.Checks {
		view.Checks = append(view.Checks, checkView{string(check.Name), string(check.Outcome), check.Found, check.Remedy})
	}
	return view
}

// reportDocument returns what to print for a report, with errPending if a check
// failed.
func reportDocument(r *endpoint.Report) (_ *document, err error) {
	if !r.OK() {
		err = errPending
	}
	d := &document{data: viewReport(*r), table: writeText(r)}
	if properties := r.Properties(); r.Service != (endpoint.ServiceSnapshot{}) || r.Endpoint != (endpoint.EndpointSnapshot{}) {
		d.title, d.rows = r.ResourceID, [][]string{{"property", "Azure", "TiDB Cloud", "DNS"}}
		for _, p := range properties {
			d.rows = append(d.rows, []string{p.Name, p.Azure, p.TiDBCloud, p.DNS})
		}
		d.notes = conclusions(*r)
	}
	return d, err
}

// conclusions returns the lines of a report below the ID and what each side says.
func conclusions(r endpoint.Report) (lines []string) {
	r.ResourceID, r.Service, r.Endpoint = "", endpoint.ServiceSnapshot{}, endpoint.EndpointSnapshot{}
	for line := range strings.Lines(strings.TrimPrefix(r.String(), "\n")) {
		lines = append(lines, strings.TrimSuffix(line, "\n"))
	}
	return lines
}
