package main

import (
	"errors"

	"github.com/spf13/cobra"

	"cadastre/epp/sandbox"
	"cadastre/node"
)

func newServerCommand(a *app) *cobra.Command {
	var (
		config, testDir string
		check           bool
	)
	cmd := &cobra.Command{
		Use:   "server --config FILE",
		Short: "Run a node",
		Long: `Runs one node of a cluster until it receives SIGTERM or SIGINT. SIGHUP reloads the configuration.
The data directory must have been prepared by "cadastre setup", "cadastre cluster init" or "cadastre
cluster join".

With --check, it only reports whether the node would start with the configuration, and any warnings.
The check uses no port and changes nothing, so you can run it beside a running node. Run it as the
node's user, who must be able to read the files.

The exit status is 3 if the node must not be restarted until you have acted: it was removed from the
cluster, it is being rebuilt, or it stopped because its data differs from the others' (it is
"fenced").`,
		Example: "  cadastre server --config /etc/cadastre/node.toml\n  cadastre server --config /etc/cadastre/node.toml --check",
		Args:    cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if testDir != "" {
				return sandbox.Serve(cmd.Context(), testDir, a.stdin, a.stdout)
			}
			if check {
				return a.checkNode(config)
			}
			cfg, err := loadConfig(config)
			if err != nil {
				return err
			}
			err = node.Run(cmd.Context(), cfg, a.stderr, a.beforeCommand)
			if _, staysDown := errors.AsType[*node.StayDownError](err); staysDown {
				a.say("cadastre: %s\n", oneLine(err))
				return &exitStatusError{exitStayDown}
			}
			return err
		},
	}
	cmd.Flags().StringVar(&config, "config", "", "the node's configuration file")
	cmd.Flags().BoolVar(&check, "check", false, "only check the configuration, and print errors and warnings")
	cmd.Flags().StringVar(&testDir, node.TestRegistryFlag, "", "run the test registry in this directory; for internal use by nodes")
	cmd.Flags().Lookup(node.TestRegistryFlag).Hidden = true
	return cmd
}

// loadConfig reads the configuration that --config names.
func loadConfig(path string) (*node.Config, error) {
	if path == "" {
		return nil, &usageError{"--config FILE is required"}
	}
	return node.LoadConfig(path)
}
