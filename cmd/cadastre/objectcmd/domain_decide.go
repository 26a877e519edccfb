package objectcmd

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"cadastre/admin/plans"
	"cadastre/cmd/cadastre/cli"
	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
)

func newDomainTransferCommand(a *cli.App, flags *cli.ConnFlags) *cobra.Command {
	var (
		why            decision
		to, registrant string
	)
	cmd := &cobra.Command{
		Use:   "transfer NAME --to REGISTRAR",
		Short: "Transfer a domain to another registrar immediately",
		Long: `Transfers a domain to another registrar, regardless of its statuses and locks. The locks stay. The
transfer is free and does not extend the registration. Grace periods continue, and any refund goes
to the registrar that paid.

Variants of the name and the hosts under it move too. A pending transfer ends, and the transfer code
is cleared. Contacts stay or are copied, as the TLD's policy specifies. With --registrant, a contact
of the new registrar replaces all of them.`,
		Example: "  cadastre domain transfer example.example --to reg-b --reason 'decision of the panel' --case-type udrp --case-id D2027-0001",
		RunE: func(cmd *cobra.Command, args []string) error {
			if to == "" {
				return &cli.UsageError{Reason: "--to is missing: the registrar that gets the domain"}
			}
			return decide(a, cmd, flags, &why, args, func(name string) (*fsmpb.Command, string, error) {
				c := &fsmpb.DomainServerTransfer{Name: name, To: to, Registrant: registrant, Case: why.about()}
				return &fsmpb.Command{Body: &fsmpb.Command_DomainServerTransfer{DomainServerTransfer: c}}, fmt.Sprintf("%s is with %s now.", name, to), nil
			})
		},
	}
	cmd.Flags().StringVar(&to, "to", "", "the registrar that gets the domain")
	cmd.Flags().StringVar(&registrant, "registrant", "", "contact of the new registrar that takes the place of all others")
	why.register(cmd.Flags())
	why.offerNames(a, cmd)
	return cmd
}

func newDomainDeleteCommand(a *cli.App, flags *cli.ConnFlags) *cobra.Command {
	var (
		why decision
		now bool
	)
	cmd := &cobra.Command{
		Use:   "delete NAME",
		Short: "Delete a domain as its registrar would, overriding all locks",
		Long: `Deletes a domain as its registrar would, with the refunds of its grace periods, and overrides all
locks. The registrar can restore it during the redemption period. To prevent that, run "cadastre
domain status NAME --add serverUpdateProhibited". With --now, the name is available within seconds
and cannot be restored. The same holds without --now in its add grace period, which does not run
out while a case locks the name.

Hosts under the domain that other domains use are renamed into the TLD's sacrificial domain. If the
TLD has none, those domains lose these name servers.`,
		Example: "  cadastre domain delete example.example --reason 'court order'\n  cadastre domain delete example.example --now --reason 'registered in error'",
		RunE: func(cmd *cobra.Command, args []string) error {
			return decide(a, cmd, flags, &why, args, func(name string) (*fsmpb.Command, string, error) {
				c := &fsmpb.DomainServerDelete{Name: name, Now: now, Case: why.about()}
				return &fsmpb.Command{Body: &fsmpb.Command_DomainServerDelete{DomainServerDelete: c}}, name + " is deleted.", nil
			})
		},
	}
	cmd.Flags().BoolVar(&now, "now", false, "free the name at once: nobody can restore it")
	why.register(cmd.Flags())
	why.offerNames(a, cmd)
	return cmd
}

func newDomainSetCommand(a *cli.App, flags *cli.ConnFlags) *cobra.Command {
	var (
		why               decision
		registrant, class string
		servers, ds       []string
	)
	roles := []string{string(registry.RoleAdmin), string(registry.RoleTech), string(registry.RoleBilling)}
	contacts := make([][]string, len(roles))
	cmd := &cobra.Command{
		Use:   "set NAME",
		Short: "Replace the contacts, name servers, DS records or price class of a domain",
		Long: `Changes a domain, overriding all locks. Each flag replaces all current values of its kind; an empty
one, such as --ds '', removes them. All contacts are those of the domain's registrar. Name
servers outside the TLDs of this registry need no host object; it is created for you.

To give a signed name a new name server, say what becomes of its DS records: --ds replaces them,
--ds '' removes them, and --keep-ds keeps them for new servers that sign with the same keys.

--price-class gives the name the present prices of its entry on the list of premium names, to which
its registrar should have agreed; with '' it costs the usual prices. That also needs the role policy.`,
		Example: "  cadastre domain set example.example --ns ns1.provider.net,ns2.provider.net --ds '' --reason 'court order'\n" +
			"  cadastre domain set gold.example --price-class A --reason 'contract of 2019'",
		RunE: func(cmd *cobra.Command, args []string) error {
			changed := cmd.Flags().Changed
			if !slices.ContainsFunc(append([]string{"registrant", "ns", "ds", "price-class"}, roles...), changed) {
				return &cli.UsageError{Reason: "give --registrant, --admin, --tech, --billing, --ns, --ds or --price-class"}
			}
			if why.keepsDS && (changed("ds") || !changed("ns")) {
				return &cli.UsageError{Reason: "--keep-ds goes with --ns, and without --ds"}
			}
			return decide(a, cmd, flags, &why, args, func(name string) (*fsmpb.Command, string, error) {
				c := &fsmpb.DomainServerSet{Name: name, Case: why.about()}
				if changed("registrant") {
					c.Registrant = &registrant
				}
				for i, role := range roles {
					if changed(role) {
						c.Contacts = append(c.Contacts, &fsmpb.RoleContacts{Role: role, Ids: contacts[i]})
					}
				}
				if changed("price-class") {
					c.PriceClass = &class
				}
				var err error
				if changed("ns") {
					if c.NameServers, err = ParseNameServers(servers); err != nil {
						return nil, "", err
					}
				}
				if changed("ds") {
					if c.Ds, err = ParseDelegationSigners(name, ds); err != nil {
						return nil, "", err
					}
				}
				return &fsmpb.Command{Body: &fsmpb.Command_DomainServerSet{DomainServerSet: c}}, fmt.Sprintf("Changed domain %s.", name), nil
			})
		},
	}
	cmd.Flags().StringVar(&registrant, "registrant", "", "contact of the domain's registrar")
	for i, role := range roles {
		cmd.Flags().StringSliceVar(&contacts[i], role, nil, "contacts in the role "+role+", separated by commas")
	}
	cmd.Flags().StringVar(&class, "price-class", "", "the class with which the name is on the list of premium names")
	cmd.Flags().StringSliceVar(&servers, "ns", nil, "name servers, separated by commas")
	cmd.Flags().StringArrayVar(&ds, "ds", nil, "DS record as "+cli.DSFormat+" (repeatable)")
	cmd.Flags().BoolVar(&why.keepsDS, "keep-ds", false, "keep the DS records of signed names that get a new name server")
	why.register(cmd.Flags())
	why.offerNames(a, cmd)
	return cmd
}

func newDomainRestoreCommand(a *cli.App, flags *cli.ConnFlags) *cobra.Command {
	var why decision
	cmd := &cobra.Command{
		Use:   "restore NAME",
		Short: "Restore a deleted domain, overriding all locks",
		Long: `Ends the deletion of a domain in any phase before its purge begins. It costs nothing and needs no report.
The term stays as it was, so a name that has expired is restored as expired.`,
		Example: "  cadastre domain restore example.example --reason 'deleted in error'",
		RunE: func(cmd *cobra.Command, args []string) error {
			return decide(a, cmd, flags, &why, args, func(name string) (*fsmpb.Command, string, error) {
				c := &fsmpb.DomainServerRestore{Name: name, Case: why.about()}
				return &fsmpb.Command{Body: &fsmpb.Command_DomainServerRestore{DomainServerRestore: c}}, name + " is restored.", nil
			})
		},
	}
	why.register(cmd.Flags())
	why.offerNames(a, cmd)
	return cmd
}

func newDomainRenewCommand(a *cli.App, flags *cli.ConnFlags) *cobra.Command {
	var (
		why   decision
		years uint32
		free  bool
	)
	cmd := &cobra.Command{
		Use:     "renew NAME",
		Short:   "Renew a domain for its registrar, overriding all locks",
		Long:    "Extends the term of a domain. Its registrar pays the usual price, unless --free is given. Restore a deleted name first.",
		Example: "  cadastre domain renew example.example --years 2 --reason 'decision of the panel'",
		Args:    cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			if cmd.Flags().Changed("years") && years == 0 {
				return &cli.UsageError{Reason: "--years 0: want at least 1"}
			}
			return decide(a, cmd, flags, &why, args, func(name string) (*fsmpb.Command, string, error) {
				c := &fsmpb.DomainServerRenew{Name: name, PeriodYears: years, Free: free, Case: why.about()}
				return &fsmpb.Command{Body: &fsmpb.Command_DomainServerRenew{DomainServerRenew: c}}, name + " is renewed.", nil
			})
		},
	}
	cmd.Flags().Uint32Var(&years, "years", 0, "years to add (default: the TLD's usual period)")
	cmd.Flags().BoolVar(&free, "free", false, "do not charge the registrar")
	why.register(cmd.Flags())
	return cmd
}

// ParseNameServers parses the names of name servers, and skips empty values.
func ParseNameServers(servers []string) (*fsmpb.NameServerSet, error) {
	set := &fsmpb.NameServerSet{}
	for _, server := range servers {
		if server == "" {
			continue
		}
		name, err := cli.ParseName(server)
		if err != nil {
			return nil, err
		}
		set.Names = append(set.Names, name)
	}
	return set, nil
}

// ParseDelegationSigners reads the values of --ds for a domain, or for many if the name is empty. A
// single empty value means no records.
func ParseDelegationSigners(name string, values []string) (*fsmpb.DelegationSignerSet, error) {
	if len(values) == 1 && values[0] == "" {
		return &fsmpb.DelegationSignerSet{}, nil
	}
	records, err := cli.ParseDS("ds", name, values)
	return &fsmpb.DelegationSignerSet{Records: core.SignersToProto(records)}, err
}

// decide sends staff's decision about a domain and prints the outcome. command builds the command
// and the text for its success from the name in ASCII form. With a file of names, command is called
// with an empty name, and a plan is run.
func decide(
	a *cli.App, cmd *cobra.Command, flags *cli.ConnFlags, why *decision, args []string, command func(name string) (*fsmpb.Command, string, error),
) error {
	if err := why.check(); err != nil {
		return err
	}
	if why.file != "" {
		wanted, _, err := command("")
		if err != nil {
			return err
		}
		wanted.Reason = why.reason
		return why.runForNames(a, cmd, flags, wanted)
	}
	name, err := cli.ParseName(args[0])
	if err != nil {
		return err
	}
	wanted, text, err := command(name)
	if err != nil {
		return err
	}
	wanted.Reason = why.reason
	return flags.WithAdmin(cmd, func(ctx context.Context, client *cli.Client) error {
		if err := requireDSChoice(ctx, client, why, wanted.GetDomainServerSet()); err != nil {
			return err
		}
		result, err := client.Commit(ctx, wanted)
		if err != nil {
			return err
		}
		a.NoteGift(result.GetIsGift())
		if wanted.GetDomainUnlock() != nil && registry.Code(result.GetCode()) == registry.CodeOKPending {
			text = "A second person of the registrar has to send the same command within 24 hours."
		}
		document := map[string]any{"domain": name, "raft_index": result.GetIndex()}
		if result.GetExpiresAtMs() != 0 && (wanted.GetDomainServerRestore() != nil || wanted.GetDomainServerRenew() != nil) {
			document["expires_at"] = cli.FormatTime(result.GetExpiresAtMs())
			text += fmt.Sprintf(" Its term ends at %s.", document["expires_at"])
		}
		if result.GetPurges() || wanted.GetDomainServerDelete().GetNow() {
			document["purged"] = true
			text = name + " is deleted and will be purged within seconds."
		}
		if variants := result.GetVariants(); len(variants) > 0 {
			document["variants"] = variants
			what := "got the registrant too"
			if wanted.GetDomainServerTransfer() != nil {
				what = "went along"
			}
			text += fmt.Sprintf(" Its variants %s: %s.", what, strings.Join(variants, ", "))
		}
		if wanted.GetDomainServerRenew() != nil {
			document["charged"] = registry.FormatAmount(result.GetChargedMinor(), result.GetCurrency())
			document["currency"] = result.GetCurrency()
			text += fmt.Sprintf(" Its registrar was charged %s %s.", document["charged"], result.GetCurrency())
		}
		if _, hasTerm := document["expires_at"]; hasTerm && result.GetExpiresAtMs() <= result.GetTimeMs() {
			text += "\nIt has expired and needs a renewal. Unless it is renewed automatically or a direct customer pays for it, run: cadastre domain renew " +
				name + " --reason TEXT"
		}
		return a.PrintResult(document, text)
	})
}

// requireDSChoice refuses a change of one name that would keep its former DS records, unless that is asked for.
func requireDSChoice(ctx context.Context, client *cli.Client, why *decision, set *fsmpb.DomainServerSet) error {
	if why.keepsDS || set.GetNameServers() == nil || set.GetDs() != nil {
		return nil
	}
	action := &fsmpb.PlanAction{Body: &fsmpb.PlanAction_DomainServerSet{DomainServerSet: &fsmpb.DomainServerSet{NameServers: set.GetNameServers()}}}
	preview, err := plans.NewPreview(ctx, client, action, []string{set.GetName()})
	if err == nil {
		return why.checkDSChoice(preview)
	}
	// The command itself says better why the caller may not send it, and it is older than plans.
	if err = cli.UserError(err); errors.Is(err, registry.CodeAuthorization) || errors.Is(err, registry.CodeFeatureLevel) {
		return nil
	}
	return err
}
