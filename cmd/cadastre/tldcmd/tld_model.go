package tldcmd

import (
	"fmt"
	"net/netip"
	"strings"

	"github.com/spf13/cobra"

	"cadastre/cmd/cadastre/cli"
	"cadastre/registry"
	"cadastre/registry/policy"
	"cadastre/registry/policy/document"
)

func newTLDModelCommand(a *cli.App) *cobra.Command {
	var servers []string
	cmd := &cobra.Command{
		Use:   "model MODEL TLD --server HOST",
		Short: "Print a model policy as a file that you can edit and apply",
		Long: `Prints the policy of a new TLD, starting from one of the models: ` + strings.Join(document.ModelNames(), ", ") + `.
docs/reference/model-policies.md describes them. The prices are examples, and so is the country of
registrants unless the TLD ends in a country's code. The command needs no cluster and changes nothing.`,
		Example: "  cadastre tld model city example --server a.nic.example=192.0.2.1 --server ns.provider.test > example.toml",
		Args:    cobra.ExactArgs(2),
		RunE: func(_ *cobra.Command, args []string) error {
			name, err := registry.ParseTypedName(strings.TrimPrefix(args[1], "."))
			if err != nil {
				return err
			}
			apex, err := parseApexServers(servers)
			if err != nil {
				return err
			}
			tld, err := document.Model(args[0], name, apex)
			if err != nil {
				return err
			}
			policy.FillLeftOut(nil, tld)
			text, err := document.TOML(tld)
			if err != nil {
				return err
			}
			return a.PrintVerbatim(document.Of(tld)[0], text)
		},
	}
	cmd.Flags().StringArrayVar(&servers, "server", nil, "name server of the TLD as HOST, or as HOST=ADDRESS,ADDRESS if it lies in the TLD (repeatable)")
	return cmd
}

func parseApexServers(values []string) ([]registry.ApexServer, error) {
	if len(values) == 0 {
		return nil, &cli.UsageError{Reason: "--server HOST is required: a TLD needs a name server"}
	}
	var servers []registry.ApexServer
	for _, value := range values {
		host, addresses, _ := strings.Cut(value, "=")
		name, err := registry.ParseTypedName(host)
		if err != nil {
			return nil, &cli.UsageError{Reason: fmt.Sprintf("--server %s: %v", value, err)}
		}
		server := registry.ApexServer{Name: name}
		for text := range strings.FieldsFuncSeq(addresses, func(c rune) bool { return c == ',' }) {
			address, err := netip.ParseAddr(text)
			if err != nil {
				return nil, &cli.UsageError{Reason: fmt.Sprintf("--server %s: %s is not an IP address", value, text)}
			}
			server.Addresses = append(server.Addresses, address)
		}
		servers = append(servers, server)
	}
	return servers, nil
}
