package registrarcmd

import (
	"context"
	"encoding/hex"
	"fmt"

	"github.com/spf13/cobra"

	"cadastre/cluster/clusterpb"
	"cadastre/cmd/cadastre/cli"
	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	"cadastre/internal/argon2id"
	"cadastre/internal/shellword"
	"cadastre/query/disclose"
	"cadastre/query/typed"
	"cadastre/registry"
)

// registrarChange holds the flags of `registrar set`.
type registrarChange struct {
	name, email, url, state               string
	ianaID                                uint32
	password                              bool
	passwordFile                          string
	addCerts, removeFingerprints          []string
	addTLDs, removeTLDs                   []string
	credit, deposit, changeReason         string
	lowBalance, reference, currency       string
	bookedOn                              string
	differsFrom                           uint64
	addCurrencies                         []string
	noAutomation, isHouse, anywhere       bool
	addOwnCerts                           []string
	addSources, removeSources             []string
	addThin, removeThin                   []string
	queryRate, transformRate, changeLimit uint32
	public                                registrarPublicFlags
}

func newRegistrarSetCommand(a *cli.App, flags *cli.ConnFlags) *cobra.Command {
	var change registrarChange
	cmd := &cobra.Command{
		Use:     "set ID",
		Short:   "Change a registrar, or book a payment",
		Long:    "Changes only the values that you give with flags.",
		Example: "  cadastre registrar set acme --deposit 1000.00 --reference R-1\n  cadastre registrar set acme --state suspended --reason 'unpaid'\n  cadastre registrar set acme --source 192.0.2.0/24 --add-epp-cert acme/next.crt",
		Args:    cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			update, err := registrarUpdate(a, cmd, args[0], &change)
			if err != nil {
				return err
			}
			return flags.WithAdmin(cmd, func(ctx context.Context, client *cli.Client) error {
				currency, err := change.readAmounts(ctx, client, cmd.Flags().Changed, update)
				if err != nil {
					return err
				}
				update.IssuedCertificates = endsToSend(ctx, client, update.GetIssuedCertificates())
				result, err := client.Commit(ctx, &fsmpb.Command{
					Reason: change.changeReason, Body: &fsmpb.Command_RegistrarUpdate{RegistrarUpdate: update},
				})
				if err != nil {
					return err
				}
				return a.PrintResult(map[string]any{"id": args[0], "raft_index": result.GetIndex()}, registrarChangedText(ctx, client, update, currency))
			})
		},
	}
	f := cmd.Flags()
	change.public.register(f)
	f.StringVar(&change.name, "name", "", "name")
	f.StringVar(&change.email, "email", "", "e-mail address")
	f.StringVar(&change.url, "url", "", "web address")
	f.Uint32Var(&change.ianaID, "iana-id", 0, "number in IANA's registrar list")
	f.StringVar(&change.state, "state", "", "active; testing: may use only its test registry; suspended: may only read, poll and answer transfer requests; or disabled: may not log in")
	f.BoolVar(&change.password, "password", false, "ask for a new EPP password")
	f.StringVar(&change.passwordFile, "password-file", "", "file whose first line is the new EPP password")
	f.StringSliceVar(&change.addCerts, "add-epp-cert", nil, "EPP client certificate to add, PEM (repeatable)")
	f.StringSliceVar(&change.addOwnCerts, "add-own-cert", nil, "certificate from a public CA, or a self-signed one, to pin for EPP only, PEM (repeatable)")
	f.BoolVar(&change.isHouse, "house", false, "make it the registry's own registrar; --house=false takes this back")
	f.StringSliceVar(&change.removeFingerprints, "remove-epp-cert", nil, "SHA-256 of a certificate to remove (repeatable)")
	f.StringSliceVar(&change.addTLDs, "add-tld", nil, "TLD to accredit for (repeatable)")
	f.StringSliceVar(&change.removeTLDs, "remove-tld", nil, "TLD to take away (repeatable)")
	f.StringSliceVar(&change.addThin, "add-thin-tld", nil, "TLD with data_model 'per-registrar' in which this registrar's domains have no contacts (repeatable)")
	f.StringSliceVar(&change.removeThin, "remove-thin-tld", nil, "TLD where its domains have contacts again (repeatable)")
	f.StringSliceVar(&change.addSources, "source", nil, "network that it may log in from, such as 192.0.2.0/24 (repeatable)")
	f.StringSliceVar(&change.removeSources, "remove-source", nil, "network to take away, but not the last one (repeatable)")
	f.BoolVar(&change.anywhere, "anywhere", false, "take all networks away, so that it may log in from any address")
	f.Uint32Var(&change.queryRate, "query-rate", 0, "queries a second on one node; 0 selects the default of 1000")
	f.Uint32Var(&change.transformRate, "transform-rate", 0, "changes a second on one node, and creates of domains over all nodes; 0 selects the default of 200")
	f.BoolVar(&change.noAutomation, "no-automation", false, "its names do not follow their CDS, CDNSKEY and CSYNC records; --no-automation=false takes this back")
	f.Uint32Var(&change.changeLimit, "change-limit", 0, "hourly limit on outgoing transfers and changes of delegation, registrant or transfer code; further ones wait for manual review; 0: no limit")
	f.StringVar(&change.credit, "credit-limit", "", "how far the account may go below zero")
	f.StringVar(&change.lowBalance, "low-balance", "", "tell the registrar when the balance falls below this; 0: never")
	f.StringVar(&change.deposit, "deposit", "", "payment to book to the account; negative for a payout")
	f.StringVar(&change.reference, "reference", "", "reference of the payment, which is then booked only once, ever")
	f.StringVar(&change.bookedOn, "booked-on", "", "day on which the bank booked the payment, such as 2027-03-31 (default: today)")
	f.Uint64Var(&change.differsFrom, "differs-from", 0, "book the payment although it looks like this ledger row, which is another one")
	f.StringVar(&change.currency, "currency", "", "currency of the account that --deposit, --credit-limit and --low-balance are for (default: the main account)")
	f.StringSliceVar(&change.addCurrencies, "add-currency", nil, "currency in which to open a further account (repeatable)")
	f.StringVar(&change.changeReason, "reason", "", "reason, recorded in the history")
	return cmd
}

// parseRegistrarState reads a state; nil stands for none given.
func parseRegistrarState(text string) (*uint32, error) {
	if text == "" {
		return nil, nil
	}
	for _, state := range []registry.RegistrarState{registry.RegistrarActive, registry.RegistrarTesting, registry.RegistrarSuspended, registry.RegistrarDisabled} {
		if state.String() == text {
			number := uint32(state)
			return &number, nil
		}
	}
	return nil, &cli.UsageError{Reason: fmt.Sprintf("--state %s: want active, testing, suspended or disabled", text)}
}

// checkWebAddress refuses what would not be shown to the public.
func checkWebAddress(text string) error {
	if text == "" || disclose.WebAddress(text) != "" {
		return nil
	}
	return &cli.UsageError{Reason: fmt.Sprintf("--url %q: want a web address, such as https://www.example.com", text)}
}

// registrarUpdate turns the flags that were given into a command.
func registrarUpdate(a *cli.App, cmd *cobra.Command, id string, c *registrarChange) (*fsmpb.RegistrarUpdate, error) {
	if err := checkWebAddress(c.url); err != nil {
		return nil, err
	}
	update := &fsmpb.RegistrarUpdate{
		Id: id, AddTlds: c.addTLDs, RemoveTlds: c.removeTLDs, AddThinTlds: c.addThin, RemoveThinTlds: c.removeThin,
		AddSources: c.addSources, RemoveSources: c.removeSources, DepositReference: c.reference, AccountCurrency: c.currency, AddCurrencies: c.addCurrencies,
		DepositBookedOn: c.bookedOn, DepositDiffersFromRow: c.differsFrom, FromAnywhere: c.anywhere,
	}
	given := cmd.Flags().Changed
	update.Public = c.public.message(given)
	if err := core.ParseRegistrarContacts(&c.email, update.GetPublic()); err != nil {
		return nil, &cli.UsageError{Reason: err.Error()}
	}
	for flag, field := range map[string]struct {
		value *string
		into  **string
	}{"name": {&c.name, &update.Name}, "email": {&c.email, &update.Email}, "url": {&c.url, &update.Url}} {
		if given(flag) {
			*field.into = field.value
		}
	}
	for flag, field := range map[string]struct {
		value *uint32
		into  **uint32
	}{"query-rate": {&c.queryRate, &update.QueryRate}, "transform-rate": {&c.transformRate, &update.TransformRate}, "change-limit": {&c.changeLimit, &update.ChangeLimit}, "iana-id": {&c.ianaID, &update.IanaId}} {
		if given(flag) {
			*field.into = field.value
		}
	}
	for flag, text := range map[string]string{"credit-limit": c.credit, "deposit": c.deposit, "low-balance": c.lowBalance} {
		// It is read once the account's currency is known.
		if err := typed.CheckAmount(text, c.currency); err != nil && text != "" {
			return nil, fmt.Errorf("--%s: %w", flag, err)
		}
	}
	if given("no-automation") {
		update.NoAutomation = &c.noAutomation
	}
	if given("house") {
		update.House = &c.isHouse
	}
	var err error
	if update.State, err = parseRegistrarState(c.state); err != nil {
		return nil, err
	}
	if update.State != nil && registry.RegistrarState(update.GetState()) == registry.RegistrarDisabled {
		update.State, update.Disable = nil, true
	}
	if c.password || c.passwordFile != "" {
		password, err := a.ReadPassword(c.passwordFile)
		if err != nil {
			return nil, err
		}
		hash := argon2id.New(password)
		update.PasswordHash = &hash
	}
	return update, c.readCertificates(update)
}

// readAmounts adds the amounts that the flags give, and returns the currency of their account.
func (c *registrarChange) readAmounts(ctx context.Context, client *cli.Client, given func(string) bool, update *fsmpb.RegistrarUpdate) (string, error) {
	currency := c.currency
	for _, field := range []struct {
		flag, text string
		minor      **int64
	}{
		{"credit-limit", c.credit, &update.CreditLimitMinor}, {"deposit", c.deposit, &update.DepositMinor}, {"low-balance", c.lowBalance, &update.LowBalanceMinor},
	} {
		if !given(field.flag) {
			continue
		}
		var err error
		if currency, err = client.CurrencyOfAccount(ctx, update.GetId(), currency); err != nil {
			return "", err
		}
		minor, err := cli.ParseAmount(field.text, currency)
		if err != nil {
			return "", fmt.Errorf("--%s: %w", field.flag, err)
		}
		*field.minor = &minor
	}
	return currency, nil
}

// readCertificates adds the certificates that the flags pin and remove.
func (c *registrarChange) readCertificates(update *fsmpb.RegistrarUpdate) (err error) {
	update.AddCertificateSha256, update.IssuedCertificates, err = readIssuedCertificates(c.addCerts, update.GetId())
	if err != nil {
		return err
	}
	if update.AddOwnCertificates, err = readOwnCertificates(c.addOwnCerts); err != nil {
		return err
	}
	for _, text := range c.removeFingerprints {
		fingerprint, err := hex.DecodeString(text)
		if err != nil {
			return &cli.UsageError{Reason: fmt.Sprintf("--remove-epp-cert %s: want the SHA-256 in hexadecimal", text)}
		}
		update.RemoveCertificateSha256 = append(update.RemoveCertificateSha256, fingerprint)
	}
	return nil
}

// registrarChangedText confirms a change, with the new balance if it booked a payment.
func registrarChangedText(ctx context.Context, client *cli.Client, update *fsmpb.RegistrarUpdate, currency string) string {
	changed := fmt.Sprintf("Changed registrar %s.", update.GetId())
	if update.GetDepositMinor() == 0 && !update.GetHouse() {
		return changed
	}
	// The change is made. An error here must not look like a failure, or a payment would be booked again.
	list, _ := client.ListRegistrars(ctx, &clusterpb.ListRegistrarsRequest{})
	for _, r := range list.GetRegistrars() {
		if state := registry.RegistrarState(r.GetState()); r.GetId() == update.GetId() && update.GetHouse() && state != registry.RegistrarActive {
			changed += fmt.Sprintf(" It is %s, and takes no orders until you run: cadastre registrar set %s --state active", state, shellword.Quote(r.GetId()))
		}
	}
	if update.GetDepositMinor() == 0 {
		return changed
	}
	amount := registry.FormatMoney(update.GetDepositMinor(), currency)
	for _, r := range list.GetRegistrars() {
		for _, a := range append(r.GetOtherAccounts(), &fsmpb.Account{Currency: r.GetCurrency(), BalanceMinor: r.GetBalanceMinor()}) {
			if r.GetId() == update.GetId() && a.GetCurrency() == currency {
				return fmt.Sprintf("%s Booked %s; the balance is %s.", changed, amount, registry.FormatMoney(a.GetBalanceMinor(), a.GetCurrency()))
			}
		}
	}
	return fmt.Sprintf("%s Booked %s.", changed, amount)
}
