package nodecmd

import (
	"errors"

	"github.com/spf13/cobra"

	"cadastre/cmd/cadastre/cli"
	"cadastre/epp/sandbox"
	"cadastre/internal/gcpace"
	"cadastre/node"
)

// NewServerCommand returns the command "server".
func NewServerCommand(a *cli.App) *cobra.Command {
	var (
		config, testDir      string
		check, checkSettings bool
	)
	cmd := &cobra.Command{
		Use:   "server --config FILE",
		Short: "Run a node",
		Long: `Runs one node of a cluster until it receives SIGTERM or SIGINT. SIGHUP reloads the configuration.
The data directory must have been prepared by "cadastre setup", "cadastre cluster init" or "cadastre
cluster join".

With --check, it only reports whether the node would start with the configuration, and any warnings.
The check keeps no port and changes nothing, so you can run it beside a running node. Run it as the
node's user, who must be able to read the files.

The exit status is 3 if the node must not be restarted until you have acted: it was removed from the
cluster, it is being rebuilt, or it stopped because its data differs from the others' (it is
"fenced").`,
		Example: "  cadastre server --config /etc/cadastre/node.toml\n  cadastre server --config /etc/cadastre/node.toml --check",
		Args:    cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if testDir != "" {
				return sandbox.Serve(cmd.Context(), testDir, a.Stdin, a.Stdout)
			}
			if check {
				return runNodeCheck(a, config)
			}
			if checkSettings {
				return runSettingsCheck(a, config)
			}
			cfg, err := LoadConfig(config)
			if err != nil {
				return err
			}
			defer gcpace.Start(cfg.HeapBytes())()
			err = node.Run(cmd.Context(), cfg, a.Stderr, a.BeforeCommand)
			if _, staysDown := errors.AsType[*node.StayDownError](err); staysDown {
				a.Printf("cadastre: %s\n", cli.OneLine(err))
				return &cli.ExitStatusError{Status: cli.ExitNoRestart}
			}
			return err
		},
	}
	cmd.Flags().StringVar(&config, "config", "", "the node's configuration file")
	cmd.Flags().BoolVar(&check, "check", false, "only check the configuration, and print errors and warnings")
	cmd.Flags().BoolVar(&checkSettings, "check-settings", false,
		"like --check, but without the data and the seal key; \"systemctl reload\" runs this")
	cmd.Flags().StringVar(&testDir, node.TestRegistryFlag, "", "run the test registry in this directory; for internal use by nodes")
	cmd.Flags().Lookup(node.TestRegistryFlag).Hidden = true
	return cmd
}

// LoadConfig reads the configuration that --config names.
func LoadConfig(path string) (*node.Config, error) {
	if path == "" {
		return nil, &cli.UsageError{Reason: "--config FILE is required"}
	}
	return node.LoadConfig(path)
}
