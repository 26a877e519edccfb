package nodecmd

import (
	"fmt"
	"strings"

	"cadastre/cmd/cadastre/cli"
	"cadastre/node"
)

// runNodeCheck reports whether a node would start with the configuration.
func runNodeCheck(a *cli.App, config string) error {
	cfg, err := LoadConfig(config)
	if err != nil {
		return err
	}
	checked := node.Check(cfg)
	var text strings.Builder
	for _, reason := range checked.Errors {
		fmt.Fprintf(&text, "error: %s\n", reason)
	}
	for _, reason := range checked.Odd {
		fmt.Fprintf(&text, "warning: %s\n", reason)
	}
	switch {
	case len(checked.Errors) > 0:
		fmt.Fprintf(&text, "Node %s would not start with %s.", cfg.NodeID, config)
	case checked.Running:
		fmt.Fprintf(&text, "Node %s runs, and would start again with %s.", cfg.NodeID, config)
	default:
		fmt.Fprintf(&text, "Node %s would start with %s.", cfg.NodeID, config)
	}
	if err := a.PrintResult(checked, text.String()); err != nil {
		return err
	}
	if len(checked.Errors) > 0 {
		return &cli.ExitStatusError{Status: cli.ExitError}
	}
	return nil
}

// runSettingsCheck fails if a setting, or a file that it names, is wrong.
func runSettingsCheck(a *cli.App, config string) error {
	cfg, err := LoadConfig(config)
	if err != nil {
		return err
	}
	checked := node.CheckSettings(cfg)
	if len(checked.Errors) > 0 {
		return fmt.Errorf("%s: %s", config, strings.Join(checked.Errors, "; "))
	}
	return a.PrintResult(checked, fmt.Sprintf("The settings in %s have no errors.", config))
}
