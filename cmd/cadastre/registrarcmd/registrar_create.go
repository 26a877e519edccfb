package registrarcmd

import (
	"cmp"
	"context"
	"fmt"

	"github.com/spf13/cobra"

	"cadastre/cmd/cadastre/cli"
	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	"cadastre/internal/argon2id"
)

// RegistrarSpec is what a new registrar is made from.
type RegistrarSpec struct {
	ID, Name, Email, url     string
	ianaID                   uint32
	Password                 string
	Certificates, TLDs       []string
	Currency, Credit, Amount string
	lowBalance               string
	sources, thinTLDs        []string
	queryRate, transformRate uint32
	public                   registrarPublicFlags
	publicMessage            *fsmpb.RegistrarPublic
	Reason                   string
	ownCertificates          []string
	isHouse, isTesting       bool
}

func newRegistrarCreateCommand(a *cli.App, flags *cli.ConnFlags) *cobra.Command {
	var (
		spec         RegistrarSpec
		passwordFile string
	)
	cmd := &cobra.Command{
		Use:   "create ID",
		Short: "Create a registrar",
		Long: `Creates a registrar. Its certificate is its own (--own-cert) or comes from "cadastre ca registrar" (--epp-cert); its
password comes from a file, or it is asked for. With --testing it can use only its test registry until you activate it, and
"cadastre registrar show" lists what is left to do. --house makes the registry's own registrar, which needs no
certificate, password or deposit.`,
		Example: `  cadastre registrar create acme --name 'Acme Ltd' --email epp@acme.test --epp-cert acme/acme.crt \
    --password-file pw --tld example --deposit 500.00
  cadastre registrar create nic --house --name 'The Registry' --tld example`,
		Args: cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			spec.ID = args[0]
			spec.publicMessage = spec.public.message(cmd.Flags().Changed)
			err := core.ParseRegistrarContacts(&spec.Email, spec.publicMessage)
			if err != nil {
				return &cli.UsageError{Reason: err.Error()}
			}
			if !spec.isHouse || passwordFile != "" {
				if spec.Password, err = a.ReadPassword(passwordFile); err != nil {
					return err
				}
			}
			return flags.WithAdmin(cmd, func(ctx context.Context, client *cli.Client) error {
				result, err := CreateRegistrar(ctx, client, &spec)
				if err != nil {
					return err
				}
				return a.PrintResult(map[string]any{"id": spec.ID, "roid": result.GetRoid(), "raft_index": result.GetIndex()},
					fmt.Sprintf("Created registrar %s (%s).", spec.ID, result.GetRoid()))
			})
		},
	}
	f := cmd.Flags()
	spec.public.register(f)
	f.StringVar(&spec.Name, "name", "", "name (default: the id)")
	f.StringVar(&spec.Email, "email", "", "e-mail address")
	f.StringVar(&spec.url, "url", "", "web address")
	f.Uint32Var(&spec.ianaID, "iana-id", 0, "number in IANA's registrar list")
	f.StringVar(&passwordFile, "password-file", "", "file whose first line is the EPP password (default: ask)")
	f.StringSliceVar(&spec.Certificates, "epp-cert", nil, "EPP client certificate, PEM (repeatable)")
	f.StringSliceVar(&spec.ownCertificates, "own-cert", nil, "certificate from a public CA, or a self-signed one, to pin for EPP only, PEM (repeatable)")
	f.BoolVar(&spec.isHouse, "house", false, "make the registry's own registrar, for which staff give orders")
	f.BoolVar(&spec.isTesting, "testing", false, "begin in the state testing, in which it can use only its test registry")
	cmd.MarkFlagsMutuallyExclusive("house", "testing")
	f.StringSliceVar(&spec.TLDs, "tld", nil, "TLD that it may register in (repeatable)")
	f.StringSliceVar(&spec.thinTLDs, "thin-tld", nil, "TLD with data_model 'per-registrar' in which this registrar's domains have no contacts (repeatable)")
	f.StringSliceVar(&spec.sources, "source", nil, "network that it may log in from, such as 192.0.2.0/24 (repeatable; default: any)")
	f.Uint32Var(&spec.queryRate, "query-rate", 0, "queries a second on one node; 0 selects the default of 1000")
	f.Uint32Var(&spec.transformRate, "transform-rate", 0, "changes a second on one node, and creates of domains over all nodes; 0 selects the default of 200")
	f.StringVar(&spec.Currency, "currency", "", "currency of its account (default: that of its first TLD, or of all TLDs)")
	f.StringVar(&spec.Credit, "credit-limit", "0", "how far the account may go below zero")
	f.StringVar(&spec.lowBalance, "low-balance", "0", "tell the registrar when the balance falls below this; 0: never")
	f.StringVar(&spec.Amount, "deposit", "0", "opening deposit")
	f.StringVar(&spec.Reason, "reason", "", "reason, recorded in the history")
	return cmd
}

// CreateRegistrar makes the registrar.
func CreateRegistrar(ctx context.Context, client *cli.Client, spec *RegistrarSpec) (*fsmpb.Result, error) {
	fingerprints, ends, err := readIssuedCertificates(spec.Certificates, spec.ID)
	if err != nil {
		return nil, err
	}
	own, err := readOwnCertificates(spec.ownCertificates)
	if err != nil {
		return nil, err
	}
	hash := ""
	if spec.Password != "" || !spec.isHouse {
		hash = argon2id.New(spec.Password)
	}
	if spec.Currency == "" {
		served, err := client.TLDCurrencies(ctx)
		if err != nil {
			return nil, err
		}
		if spec.Currency, err = core.CurrencyOfNewAccount(served, spec.TLDs); err != nil {
			return nil, err
		}
	}
	creditMinor, err := cli.ParseAmount(spec.Credit, spec.Currency)
	if err != nil {
		return nil, fmt.Errorf("--credit-limit: %w", err)
	}
	if err := checkWebAddress(spec.url); err != nil {
		return nil, err
	}
	depositMinor, err := cli.ParseAmount(spec.Amount, spec.Currency)
	if err != nil {
		return nil, fmt.Errorf("--deposit: %w", err)
	}
	lowBalanceMinor, err := cli.ParseAmount(cmp.Or(spec.lowBalance, "0"), spec.Currency)
	if err != nil {
		return nil, fmt.Errorf("--low-balance: %w", err)
	}
	return client.Commit(ctx, &fsmpb.Command{Reason: spec.Reason, Body: &fsmpb.Command_RegistrarCreate{RegistrarCreate: &fsmpb.RegistrarCreate{
		Id: spec.ID, Name: cmp.Or(spec.Name, spec.ID), Email: spec.Email, Url: spec.url, IanaId: spec.ianaID,
		PasswordHash: hash, CertificateSha256: fingerprints, OwnCertificates: own, House: spec.isHouse, Testing: spec.isTesting, Tlds: spec.TLDs,
		Currency: spec.Currency, CreditLimitMinor: creditMinor, OpeningDepositMinor: depositMinor, LowBalanceMinor: lowBalanceMinor,
		Roid:    cli.RandomID(),
		Sources: spec.sources, ThinTlds: spec.thinTLDs, QueryRate: spec.queryRate, TransformRate: spec.transformRate, Public: spec.publicMessage,
		IssuedCertificates: endsToSend(ctx, client, ends),
	}}})
}
