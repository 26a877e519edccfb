package eppcmd

import (
	"strings"
	"time"

	"github.com/spf13/cobra"

	"cadastre/cmd/cadastre/cli"
	"cadastre/epp/eppxml"
)

func newEPPUpdateCommand(a *cli.App, flags *eppFlags) *cobra.Command {
	cmd := &cobra.Command{
		Use:     "update",
		Short:   "Change a domain, host or contact",
		Long:    "Changes only the values that you give with flags.",
		Example: "  cadastre epp update domain demo.example --add-ns ns1.demo.example",
	}
	cmd.AddCommand(newEPPUpdateDomainCommand(a, flags), newEPPUpdateHostCommand(a, flags), newEPPUpdateContactCommand(a, flags))
	return cmd
}

func newEPPUpdateDomainCommand(a *cli.App, flags *eppFlags) *cobra.Command {
	var (
		addNS, remNS, addStatus, remStatus, addContact, remContact []string
		registrant, auth                                           string
		addDS, remDS                                               []string
		remAllDS                                                   bool
	)
	extras, many := &eppExtras{}, &eppMany{}
	cmd := &cobra.Command{
		Use:   "domain NAME",
		Short: "Change a domain, or many",
		Long: `Changes name servers, contacts, statuses, DS records, the registrant or the transfer code (authInfo) of a domain,
or of an application that is named by --phase and --application.` + manyHelp,
		Example: "  cadastre epp update domain demo.example --add-ns ns1.demo.example --add-status clientHold\n" +
			"  cadastre epp update domain -f moving.txt --results moved.csv --add-ns ns2.host.invalid --rem-ns ns1.host.invalid",
		Args: many.args,
		RunE: func(cmd *cobra.Command, args []string) error {
			update := &eppxml.DomainUpdate{Name: strings.Join(args, "")} // none for many
			for _, part := range []struct {
				flag                 string
				ns, status, contacts []string
				into                 **eppxml.DomainAddRem
			}{
				{"add-contact", addNS, addStatus, addContact, &update.Add}, {"rem-contact", remNS, remStatus, remContact, &update.Rem},
			} {
				contacts, err := parseContacts(part.flag, part.contacts)
				if err != nil {
					return err
				}
				if len(part.ns)+len(part.status)+len(contacts) > 0 {
					*part.into = &eppxml.DomainAddRem{NS: nameServers(part.ns), Contacts: contacts, Statuses: eppxml.StatusesOf(part.status)}
				}
			}
			if cmd.Flags().Changed("registrant") || auth != "" {
				update.Chg = &eppxml.DomainChg{AuthInfo: optionalAuthInfo(auth)}
				if cmd.Flags().Changed("registrant") {
					update.Chg.Registrant = &registrant
				}
			}
			elements, err := extras.ofApplication(eppxml.AppendLaunchUpdate)
			if err != nil {
				return err
			}
			security, err := updateOfDS(update.Name, addDS, remDS, remAllDS)
			if err != nil {
				return err
			}
			return updateDomains(a, cmd, flags, many, update, append(elements, security...))
		},
	}
	f := cmd.Flags()
	many.register(a, f)
	f.StringArrayVar(&addDS, "add-ds", nil, "DS record to add, as "+cli.DSFormat+" (repeatable)")
	f.StringArrayVar(&remDS, "rem-ds", nil, "DS record to remove (repeatable)")
	f.BoolVar(&remAllDS, "rem-all-ds", false, "remove all DS records and keys")
	extras.registerApplication(f)
	f.StringSliceVar(&addNS, "add-ns", nil, "name servers to add")
	f.StringSliceVar(&remNS, "rem-ns", nil, "name servers to remove")
	f.StringSliceVar(&addStatus, "add-status", nil, "statuses to add")
	f.StringSliceVar(&remStatus, "rem-status", nil, "statuses to remove")
	f.StringSliceVar(&addContact, "add-contact", nil, "contacts to add, as ROLE:ID")
	f.StringSliceVar(&remContact, "rem-contact", nil, "contacts to remove, as ROLE:ID")
	f.StringVar(&registrant, "registrant", "", "new registrant; empty removes it")
	f.StringVar(&auth, "auth", "", "new authInfo")
	return cmd
}

// updateDomains sends the update of one domain, or the same for many.
func updateDomains(a *cli.App, cmd *cobra.Command, flags *eppFlags, many *eppMany, update *eppxml.DomainUpdate, extensions [][]byte) error {
	if many.file == "" {
		return eppSend(cmd.Context(), a, flags, update, extensions...)
	}
	return eppSendMany(a, cmd, flags, many, manyCommand{verb: "update", done: "updated", extensions: extensions, body: func(name string, _ time.Time) eppxml.Body {
		one := *update
		one.Name = name
		return &one
	}})
}

// updateOfDS returns the element that changes DS records, none if nothing changes.
func updateOfDS(name string, add, remove []string, removeAll bool) ([][]byte, error) {
	if removeAll && len(remove) > 0 {
		return nil, &cli.UsageError{Reason: "give --rem-ds or --rem-all-ds, not both"}
	}
	update := &eppxml.SecDNSUpdate{}
	added, err := parseDS("add-ds", name, add)
	if err != nil {
		return nil, err
	}
	removed, err := parseDS("rem-ds", name, remove)
	if err != nil {
		return nil, err
	}
	switch {
	case removeAll:
		update.Rem = &eppxml.SecDNSRem{All: &removeAll}
	case len(removed) > 0:
		update.Rem = &eppxml.SecDNSRem{DS: removed}
	}
	if len(added) > 0 {
		update.Add = &eppxml.SecDNS{DS: added}
	}
	if update.Rem == nil && update.Add == nil {
		return nil, nil
	}
	return [][]byte{eppxml.AppendSecDNSUpdate(nil, update)}, nil
}

func newEPPUpdateHostCommand(a *cli.App, flags *eppFlags) *cobra.Command {
	var (
		addAddr, remAddr, addStatus, remStatus []string
		newName                                string
	)
	cmd := &cobra.Command{
		Use:     "host NAME",
		Short:   "Change a host",
		Long:    "Changes addresses, statuses or the name of a host.",
		Example: "  cadastre epp update host ns1.demo.example --add-addr 192.0.2.54",
		Args:    cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			update := &eppxml.HostUpdate{Name: args[0], NewName: newName}
			for _, part := range []struct {
				flag         string
				addr, status []string
				into         **eppxml.HostAddRem
			}{{"add-addr", addAddr, addStatus, &update.Add}, {"rem-addr", remAddr, remStatus, &update.Rem}} {
				addrs, err := parseAddrs(part.flag, part.addr)
				if err != nil {
					return err
				}
				if len(addrs)+len(part.status) > 0 {
					*part.into = &eppxml.HostAddRem{Addrs: addrs, Statuses: eppxml.StatusesOf(part.status)}
				}
			}
			return eppSend(cmd.Context(), a, flags, update)
		},
	}
	f := cmd.Flags()
	f.StringSliceVar(&addAddr, "add-addr", nil, "IP addresses to add")
	f.StringSliceVar(&remAddr, "rem-addr", nil, "IP addresses to remove")
	f.StringSliceVar(&addStatus, "add-status", nil, "statuses to add")
	f.StringSliceVar(&remStatus, "rem-status", nil, "statuses to remove")
	f.StringVar(&newName, "new-name", "", "new name")
	return cmd
}

func newEPPUpdateContactCommand(a *cli.App, flags *eppFlags) *cobra.Command {
	var (
		addStatus, remStatus []string
		voice, email, auth   string
		registrant           registrantFlags
	)
	cmd := &cobra.Command{
		Use:     "contact ID",
		Short:   "Change a contact",
		Long:    "Changes statuses, telephone, e-mail address, kind, identity number or transfer code (authInfo) of a\ncontact. An empty --kind or --identity removes the value. --verified and --failed report a check.",
		Example: "  cadastre epp update contact jd1 --email new@host.invalid",
		Args:    cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			update := &eppxml.ContactUpdate{ID: args[0], Add: eppxml.StatusesOf(addStatus), Rem: eppxml.StatusesOf(remStatus)}
			if voice+email+auth != "" {
				update.Chg = &eppxml.ContactChg{Voice: optionalPhone(voice, ""), Email: canonicalEmail(email), AuthInfo: optionalAuthInfo(auth)}
			}
			if flags.house != nil && email != "" && !flags.house.isCorrection {
				a.Printf("Without --correction, a contact whose name has changed before becomes a new customer, " +
					"and replaces the other contacts of its names.\n")
			}
			extensions, err := registrant.elements(cmd.Flags(), "update")
			if err != nil {
				return err
			}
			return eppSend(cmd.Context(), a, flags, update, extensions...)
		},
	}
	f := cmd.Flags()
	registrant.register(f)
	f.StringSliceVar(&addStatus, "add-status", nil, "statuses to add")
	f.StringSliceVar(&remStatus, "rem-status", nil, "statuses to remove")
	f.StringVar(&voice, "voice", "", "new telephone, such as +49.301234567")
	f.StringVar(&email, "email", "", "new e-mail address")
	if flags.house != nil {
		f.BoolVar(&flags.house.isCorrection, "correction", false,
			"keep the contact with its customer, and give the new values to all of the customer's contacts")
	}
	f.StringVar(&auth, "auth", "", "new authInfo")
	return cmd
}
