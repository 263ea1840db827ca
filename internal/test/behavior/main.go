// Command behavior runs the same Go calls, command lines and control API requests with an earlier release
// and with the checkout, and fails if an application or a script could break. .ci/behavior runs it.
//
//	behavior [-run REGEXP] [-v] EARLIER_DIR CURRENT_DIR
//
// The directories must be absolute paths, and contain the programs calls, virtualcli and privatelinksim. The
// first two run in virtual time and the server's clock is stopped, so the results do not depend on the machine's speed.
package main

import (
	"bytes"
	_ "embed"
	"errors"
	"flag"
	"fmt"
	"os"
	"regexp"
	"slices"

	"gopkg.in/yaml.v3"
)

var (
	//go:embed cases.yaml
	casesFile []byte
	//go:embed corrections.yaml
	correctionsFile []byte
)

// cases is the content of cases.yaml.
type cases struct {
	Files   map[string]string
	Library []libraryGroup
	CLI     []cliGroup
	Servers []serverGroup
}

// result is what both releases did in one case.
type result struct {
	name             string
	earlier, current observation
}

func main() {
	pattern := flag.String("run", "", "compare only the groups of cases whose names match this `regexp`")
	verbose := flag.Bool("v", false, "also print what the checkout did in each case")
	flag.Parse()
	if flag.NArg() != 2 {
		flag.Usage()
		os.Exit(2)
	}
	if err := run(flag.Arg(0), flag.Arg(1), *pattern, *verbose); err != nil {
		fmt.Println(err)
		os.Exit(1)
	}
}

func run(earlier, current, pattern string, verbose bool) error {
	var all cases
	var corrections []correction
	selected, err := regexp.Compile(pattern)
	if err := errors.Join(err, decode(casesFile, &all), decode(correctionsFile, &corrections)); err != nil {
		return err
	}
	all.Library = slices.DeleteFunc(all.Library, func(g libraryGroup) bool { return !selected.MatchString(g.Name) })
	all.CLI = slices.DeleteFunc(all.CLI, func(g cliGroup) bool { return !selected.MatchString(g.Name) })
	all.Servers = slices.DeleteFunc(all.Servers, func(g serverGroup) bool { return !selected.MatchString(g.Name) })

	results, err := all.run(earlier, current)
	if err != nil {
		return err
	}
	if verbose {
		for _, r := range results {
			fmt.Printf("%s\n\t%s\n", r.name, asJSON(r.current))
		}
	}
	v := judge(results, corrections)
	if pattern != "" {
		v.unused = nil // they may belong to the other groups
	}
	if err := v.err(); err != nil {
		return err
	}
	fmt.Printf("%d cases agree, %d of them after a correction\n", len(results), v.corrected)
	return nil
}

// decode reads a YAML file, and rejects misspelled fields.
func decode(text []byte, into any) error {
	decoder := yaml.NewDecoder(bytes.NewReader(text))
	decoder.KnownFields(true)
	return decoder.Decode(into)
}
