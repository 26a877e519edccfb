package nodecmd

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/signal"
	"syscall"

	"github.com/spf13/cobra"

	"cadastre/cmd/cadastre/cli"
	"cadastre/epp/sandbox"
	"cadastre/internal/gcpace"
	"cadastre/internal/logqueue"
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
			return runNode(cmd.Context(), a, cfg)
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

// runNode prints its error itself, since that line must not wait for the log's reader either.
func runNode(ctx context.Context, a *cli.App, cfg *node.Config) error {
	a.EndStatus()
	pipe := make(chan os.Signal, 1)
	signal.Notify(pipe, syscall.SIGPIPE) // otherwise the program ends when that reader goes away
	defer signal.Stop(pipe)
	log := logqueue.New(a.Stderr)
	defer log.Close()
	defer gcpace.Start(cfg.HeapBytes())()

	err := node.Run(ctx, cfg, log, a.BeforeCommand)
	if err == nil {
		return nil
	}
	_, _ = fmt.Fprintf(log, "cadastre: %s\n", cli.OneLine(err)) // a queue does not fail
	if _, staysDown := errors.AsType[*node.StayDownError](err); staysDown {
		return &cli.ExitStatusError{Status: cli.ExitNoRestart}
	}
	return &cli.ExitStatusError{Status: cli.ExitError}
}

// LoadConfig reads the configuration that --config names.
func LoadConfig(path string) (*node.Config, error) {
	if path == "" {
		return nil, &cli.UsageError{Reason: "--config FILE is required"}
	}
	return node.LoadConfig(path)
}
