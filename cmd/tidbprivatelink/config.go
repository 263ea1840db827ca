package main

import (
	"fmt"
	"io"
	"maps"
	"slices"

	"github.com/spf13/cobra"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/internal/failure"
)

// config returns the commands that manage profiles. They send no requests.
func (a *app) config() *cobra.Command {
	group := &cobra.Command{
		Use: "config", Short: "Save default values for flags in a profile", Example: exampleText([]string{"config set cluster prod"}),
		Long: `Save default values for flags in a profile, so that you do not have to repeat them.

The settings are "cluster", "node-group", "subscription", "resource-group" and "subnet". Flags and
environment variables override them. Profiles never contain credentials.

Commands use the profile named "default" unless you select another with --profile or
TIDBPRIVATELINK_PROFILE. When you select a profile, a warning is printed if an environment variable
overrides one of its settings.

Profiles are stored in "tidbprivatelink/profiles.yaml" in your user configuration directory, which
is "~/.config" on Linux. You can edit the file, and comments in it are preserved.`,
	}
	group.AddCommand(
		a.local(&cobra.Command{
			Use: "set SETTING VALUE", Short: "Save a default value", Args: cobra.ExactArgs(2), ValidArgs: settings(),
			Long: "Save a default value for the flag named SETTING. The settings are \"cluster\", \"node-group\", \"subscription\", \"resource-group\" and \"subnet\". An empty value removes the setting.", Example: exampleText([]string{"config set subnet vnet/default"}),
		}, func(args []string) error {
			if err := checkSetting(args[0]); err != nil {
				return err
			}
			if blank(args[1]) {
				a.warn(fmt.Sprintf("the value is empty, so %s will not be set in profile %q", args[0], a.profileName()))
				return changeSetting(a.profiles, a.profileName(), args[0], "")
			}
			return changeSetting(a.profiles, a.profileName(), args[0], args[1])
		}),
		a.local(&cobra.Command{
			Use: "unset SETTING", Short: "Remove a default value", Args: cobra.ExactArgs(1), ValidArgs: settings(),
			Long: "Remove a default value from the profile.", Example: exampleText([]string{"config unset subnet"}),
		}, func(args []string) error {
			all, err := readProfiles(a.profiles)
			if err != nil {
				return err
			}
			if _, saved := all[a.profileName()][args[0]]; !saved { // a misspelled setting can be removed too
				return checkSetting(args[0])
			}
			return changeSetting(a.profiles, a.profileName(), args[0], "")
		}),
		a.local(&cobra.Command{
			Use: "list", Aliases: []string{"view", "show"}, Short: "List the default values", Args: endpoints(0, 0),
			Long: "List the default values that are saved in the profile.", Example: exampleText([]string{"config list"}),
		}, func([]string) error {
			_, err := a.chosen()
			return err
		}),
		a.getSetting(), a.listProfiles(),
	)
	return group
}

// getSetting returns the "config get" command, which prints only the value so that scripts can use
// it.
func (a *app) getSetting() *cobra.Command {
	return &cobra.Command{
		Use: "get SETTING", Short: "Print one default value", Args: cobra.ExactArgs(1), ValidArgs: settings(),
		Long: "Print one default value from the profile. The exit code is 1 if the value is not set.", Example: exampleText([]string{"config get subnet"}),
		RunE: func(_ *cobra.Command, args []string) error {
			a.reached = true
			if err := checkSetting(args[0]); err != nil {
				return err
			}
			profile, err := a.chosen()
			if err != nil {
				return err
			}
			value, ok := profile[args[0]]
			if !ok {
				return failure.Mark(endpoint.CodeNotFound, fmt.Errorf("%s is not set in profile %q", args[0], a.profileName()))
			}
			return a.print(&document{data: map[string]string{args[0]: value}, table: func(w io.Writer) { _, _ = fmt.Fprintln(w, value) }, cells: [][]string{{value}}, names: []string{value}, whole: true})
		},
	}
}

// profilesView is the JSON and YAML output of "config profiles".
type profilesView struct {
	Profiles []profileView `json:"profiles"`
}

type profileView struct {
	Name     string            `json:"name"`
	Selected bool              `json:"selected"`
	Settings map[string]string `json:"settings"`
}

func (a *app) listProfiles() *cobra.Command {
	return &cobra.Command{
		Use: "profiles", Short: "List the profiles", Args: endpoints(0, 0),
		Long: "List the saved profiles, and show which one is selected.", Example: exampleText([]string{"config profiles"}),
		RunE: func(*cobra.Command, []string) error {
			a.reached = true
			all, err := readProfiles(a.profiles)
			if err != nil {
				return err
			}
			d, view := &document{names: slices.Sorted(maps.Keys(all))}, profilesView{Profiles: []profileView{}}
			rows := [][]string{{"PROFILE", "SELECTED", "CLUSTER", "SUBNET"}}
			for _, profile := range d.names {
				selected := "no"
				if profile == a.profileName() {
					selected = "yes"
				}
				view.Profiles = append(view.Profiles, profileView{profile, profile == a.profileName(), all[profile]})
				rows = append(rows, []string{profile, selected, all[profile]["cluster"], all[profile]["subnet"]})
			}
			d.data = view
			return a.print(d.tabulate(rows))
		},
	}
}

// local makes c run do and then print the selected profile.
func (a *app) local(c *cobra.Command, do func(args []string) error) *cobra.Command {
	c.RunE = func(_ *cobra.Command, args []string) error {
		a.reached = true
		if err := do(args); err != nil {
			return err
		}
		all, err := readProfiles(a.profiles)
		if err != nil {
			return err
		}
		profile := all[a.profileName()]
		rows := [][]string{{"SETTING", "VALUE"}}
		for _, key := range slices.Sorted(maps.Keys(profile)) {
			rows = append(rows, []string{key, profile[key]})
		}
		if profile == nil {
			profile = map[string]string{}
		}
		d := &document{data: profile, names: slices.Sorted(maps.Keys(profile))}
		return a.print(d.tabulate(rows))
	}
	return c
}
