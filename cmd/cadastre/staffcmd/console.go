package staffcmd

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"github.com/spf13/cobra"

	"cadastre/cluster/clusterpb"
	"cadastre/cluster/identity"
	"cadastre/cmd/cadastre/cli"
	"cadastre/console"
	"cadastre/registry"
)

// NewConsoleCommand returns the command "console".
func NewConsoleCommand(a *cli.App) *cobra.Command {
	flags := &cli.ConnFlags{}
	cmd := &cobra.Command{
		Use:     "console",
		Short:   "Log in to the web console",
		Long:    `The console runs on the nodes whose configuration has [console] listen. See docs/operators/web.md.`,
		Example: "  cadastre console login",
	}
	flags.AddFlags(cmd)
	cmd.AddCommand(newConsoleLoginCommand(a, flags))
	return cmd
}

func newConsoleLoginCommand(a *cli.App, flags *cli.ConnFlags) *cobra.Command {
	var person, baseURL string
	cmd := &cobra.Command{
		Use:   "login",
		Short: "Print a one-time login link for the console",
		Long: `Open the address within a minute, and press the button there. It works once, on any node, and logs in the holder of your
certificate with that person's roles: give it to nobody else. Then add a passkey, under your name at the top of the page.`,
		Example: "  cadastre console login\n  cadastre console login --dev /tmp/cadastre --person manager-a",
		Args:    cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if baseURL != "" && !strings.HasPrefix(baseURL, "https://") {
				return &cli.UsageError{Reason: "--base-url begins with https://"}
			}
			flags, err := asDevPerson(flags, person)
			if err != nil {
				return err
			}
			response, err := cli.Call(cmd, flags, (*cli.Client).ConsoleTicket, &clusterpb.ConsoleTicketRequest{})
			if err != nil {
				return err
			}
			if baseURL = cmp.Or(baseURL, response.GetBaseUrl()); baseURL == "" {
				return errors.New(`this node has no console: ask one that has, give --base-url, or see docs/operators/web.md`)
			}
			address := console.TicketURL(baseURL, response.GetTicket())
			return a.PrintResult(map[string]any{"url": address, "person": response.GetName(), "valid_seconds": registry.TicketLifetime.Seconds()}, address)
		},
	}
	cmd.Flags().StringVar(&person, "person", "", "with --dev: who logs in, a name from \"people\" in dev.json (default: the operator)")
	cmd.Flags().StringVar(&baseURL, "base-url", "", "where the console is (default: console.base_url of the node that is asked)")
	return cmd
}

// asDevPerson returns the flags with which the named person of a dev cluster connects. If name is
// empty, it returns f.
func asDevPerson(f *cli.ConnFlags, name string) (*cli.ConnFlags, error) {
	if name == "" {
		return f, nil
	}
	if f.Dev == "" {
		return nil, &cli.UsageError{Reason: "--person goes with --dev; elsewhere --cert says who logs in"}
	}
	addresses, operator, err := f.Resolve()
	if err != nil {
		return nil, err
	}
	paths := identity.PathsIn(filepath.Dir(operator.Certificate), name)
	if _, err := os.Stat(paths.Certificate); err != nil {
		return nil, fmt.Errorf("the dev cluster has no person %q: see \"people\" in its dev.json", name)
	}
	return &cli.ConnFlags{Addr: strings.Join(addresses, ","), CA: operator.CA, Cert: paths.Certificate, Key: paths.Key}, nil
}
