package registrarcmd

import (
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"cadastre/admin/jsondoc"
	"cadastre/cluster/clusterpb"
	"cadastre/cluster/identity"
	"cadastre/cmd/cadastre/cli"
	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	"cadastre/internal/smallfile"
)

// NewRegistrarCommand returns the command "registrar".
func NewRegistrarCommand(a *cli.App) *cobra.Command {
	flags := &cli.ConnFlags{}
	cmd := &cobra.Command{
		Use:   "registrar",
		Short: "Create, onboard, list and change registrars",
		Long: `A registrar's record holds its EPP certificates and password, the TLDs in which it may register
domains, and its account.`,
		Example: "  cadastre registrar list",
	}
	flags.AddFlags(cmd)
	cmd.AddCommand(newRegistrarCreateCommand(a, flags), newRegistrarListCommand(a, flags), newRegistrarShowCommand(a, flags), newRegistrarInviteCommand(a, flags),
		newRegistrarSetCommand(a, flags), newRegistrarLedgerCommand(a, flags), newRegistrarMoveCommand(a, flags), newRegistrarOpenCommand(a, flags))
	return cmd
}

func newRegistrarListCommand(a *cli.App, flags *cli.ConnFlags) *cobra.Command {
	return &cobra.Command{
		Use:     "list",
		Short:   "List the registrars with their balances",
		Long:    "Lists the registrars of the cluster with their states and money.",
		Example: "  cadastre registrar list --json",
		Args:    cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			response, err := cli.Call(cmd, flags, (*cli.Client).ListRegistrars, &clusterpb.ListRegistrarsRequest{})
			if err != nil {
				return err
			}
			rows := [][]string{{"REGISTRAR", "NAME", "STATE", "TLDS", "BALANCE", "CREDIT", "CURRENCY"}}
			documents := []jsondoc.Registrar{}
			for _, r := range response.GetRegistrars() {
				d := jsondoc.RegistrarOf(r)
				documents = append(documents, d)
				if d.House {
					d.CreditLimit = "house"
				}
				rows = append(rows, []string{d.ID, d.Name, describeState(&d), strings.Join(d.TLDs, ","), d.Balance, d.CreditLimit, d.Currency})
				for _, other := range d.OtherAccounts {
					rows = append(rows, []string{d.ID, "", "", "", other.Balance, other.CreditLimit, other.Currency})
				}
			}
			return a.PrintList(documents, rows, a.FormatNameTable(rows))
		},
	}
}

// readOwnCertificates reads files with certificates that the registry did not issue.
func readOwnCertificates(files []string) (list []*fsmpb.PinnedCertificate, err error) {
	for _, file := range files {
		content, err := smallfile.Read(file)
		if err != nil {
			return nil, fmt.Errorf("read the certificate: %w", err)
		}
		cert, err := identity.ReadOwnCertificate(file, content)
		if err != nil {
			return nil, err
		}
		list = append(list, core.CertificateToProto(cert))
	}
	return list, nil
}
