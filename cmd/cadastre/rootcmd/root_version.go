package rootcmd

import (
	"fmt"

	"github.com/spf13/cobra"

	"cadastre/cmd/cadastre/cli"
	"cadastre/node"
	"cadastre/registry"
)

func newVersionCommand(a *cli.App) *cobra.Command {
	return &cobra.Command{
		Use:   "version",
		Short: "Print the release number and the supported feature levels",
		Long: `Prints the release number of this binary, its commit if it was built from a Git clone, and the range
of feature levels that it supports. "cadastre cluster features" shows the same for running nodes.`,
		Example: "  cadastre version",
		Args:    cobra.NoArgs,
		RunE: func(*cobra.Command, []string) error {
			return a.PrintResult(map[string]any{
				"version": node.Version, "commit": node.BuildCommit(),
				"min_feature_level": registry.MinFeatureLevel, "max_feature_level": registry.MaxFeatureLevel,
			}, versionText())
		},
	}
}

func versionText() string {
	return fmt.Sprintf("cadastre version %s\nfeature levels %d to %d", node.BuildVersion(), registry.MinFeatureLevel, registry.MaxFeatureLevel)
}
