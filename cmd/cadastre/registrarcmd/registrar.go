package registrarcmd

import (
	"context"
	"encoding/hex"
	"strings"

	"github.com/spf13/cobra"

	"cadastre/cluster/clusterpb"
	"cadastre/cluster/identity"
	"cadastre/cmd/cadastre/cli"
	"cadastre/registry"
)

// NewRegistrarCommand returns the command "registrar".
func NewRegistrarCommand(a *cli.App) *cobra.Command {
	flags := &cli.ConnFlags{}
	cmd := &cobra.Command{
		Use:   "registrar",
		Short: "Create, list and change registrars",
		Long: `A registrar's record holds its EPP certificates and password, the TLDs in which it may register
domains, and its account.`,
		Example: "  cadastre registrar list",
	}
	flags.AddFlags(cmd)
	cmd.AddCommand(newRegistrarCreateCommand(a, flags), newRegistrarListCommand(a, flags), newRegistrarSetCommand(a, flags), newRegistrarLedgerCommand(a, flags), newRegistrarMoveCommand(a, flags))
	return cmd
}

// RegistrarDocument is a registrar as --json prints it.
type RegistrarDocument struct {
	ID           string   `json:"id"`
	ROID         string   `json:"roid"`
	Name         string   `json:"name"`
	Email        string   `json:"email"`
	URL          string   `json:"url"`
	IANAID       uint32   `json:"iana_id"`
	State        string   `json:"state"`
	TLDs         []string `json:"tlds"`
	Currency     string   `json:"currency"`
	Balance      string   `json:"balance"`
	CreditLimit  string   `json:"credit_limit"`
	LowBalance   string   `json:"low_balance"`
	Certificates []string `json:"certificate_sha256"`
	// PinsCertificates says that no other certificates admit it, none if there are none.
	PinsCertificates bool     `json:"pins_certificates"`
	Sources          []string `json:"sources"`
	ThinTLDs         []string `json:"thin_tlds"`
	QueryRate        uint32   `json:"query_rate"`
	TransformRate    uint32   `json:"transform_rate"`
	ChangeLimit      uint32   `json:"change_limit"`
	NoAutomation     bool     `json:"no_automation"`
	CreatedAt        string   `json:"created_at"`

	Public    registrarPublicDocument `json:"public"`
	UpdatedAt string                  `json:"updated_at"`
}

func newRegistrarListCommand(a *cli.App, flags *cli.ConnFlags) *cobra.Command {
	return &cobra.Command{
		Use:     "list",
		Short:   "List the registrars with their balances",
		Long:    "Lists the registrars of the cluster with their states and money.",
		Example: "  cadastre registrar list --json",
		Args:    cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			return flags.WithAdmin(cmd, func(ctx context.Context, client *cli.Client) error {
				response, err := client.ListRegistrars(ctx, &clusterpb.ListRegistrarsRequest{})
				if err != nil {
					return cli.UserError(err)
				}
				rows := [][]string{{"REGISTRAR", "NAME", "STATE", "TLDS", "BALANCE", "CREDIT", "CURRENCY"}}
				documents := []RegistrarDocument{}
				for _, r := range response.GetRegistrars() {
					d := registrarDocumentOf(r)
					documents = append(documents, d)
					rows = append(rows, []string{d.ID, d.Name, d.State, strings.Join(d.TLDs, ","), d.Balance, d.CreditLimit, d.Currency})
				}
				return a.PrintResult(documents, cli.FormatTable(rows))
			})
		},
	}
}

func registrarDocumentOf(r *clusterpb.Registrar) RegistrarDocument {
	d := RegistrarDocument{
		ID: r.GetId(), ROID: r.GetRoid(), Name: r.GetName(), Email: r.GetEmail(), URL: r.GetUrl(), IANAID: r.GetIanaId(),
		State: registry.RegistrarState(r.GetState()).String(), TLDs: append([]string{}, r.GetTlds()...), Currency: r.GetCurrency(),
		Balance: registry.FormatMinorUnits(r.GetBalanceMinor()), CreditLimit: registry.FormatMinorUnits(r.GetCreditLimitMinor()), LowBalance: registry.FormatMinorUnits(r.GetLowBalanceMinor()),
		Sources: append([]string{}, r.GetSources()...), ThinTLDs: append([]string{}, r.GetThinTlds()...), QueryRate: r.GetQueryRate(), TransformRate: r.GetTransformRate(), ChangeLimit: r.GetChangeLimit(), NoAutomation: r.GetNoAutomation(),
		Public: registrarPublicDocumentOf(r.GetPublic()), Certificates: []string{}, PinsCertificates: r.GetPinsCertificates() || len(r.GetCertificateSha256()) > 0, CreatedAt: cli.FormatTime(r.GetCreatedAtMs()), UpdatedAt: cli.FormatTime(r.GetUpdatedAtMs()),
	}
	for _, fingerprint := range r.GetCertificateSha256() {
		d.Certificates = append(d.Certificates, hex.EncodeToString(fingerprint))
	}
	return d
}

// readRegistrarFingerprints is ReadFingerprints for what the registrar is to log in with.
func readRegistrarFingerprints(files []string, registrarID string) ([][]byte, error) {
	return cli.ReadFingerprints(files, identity.AdmitRegistrar(registrarID))
}
