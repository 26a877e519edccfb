package eppcmd

import (
	"strings"

	"github.com/spf13/cobra"

	"cadastre/cmd/cadastre/cli"
	"cadastre/epp/eppxml"
	"cadastre/registry/idn/unicode15"
)

func newEPPCreateCommand(a *cli.App, flags *eppFlags) *cobra.Command {
	cmd := &cobra.Command{
		Use:     "create",
		Short:   "Create a domain, host, contact or organisation",
		Long:    "Creates an object. Without --auth a domain or contact gets a random transfer code (authInfo), which is shown.",
		Example: "  cadastre epp create domain demo.example --ns ns1.host.invalid",
	}
	cmd.AddCommand(newEPPCreateDomainCommand(a, flags), newEPPCreateHostCommand(a, flags), newEPPCreateContactCommand(a, flags), newEPPCreateOrgCommand(a, flags))
	return cmd
}

func newEPPCreateDomainCommand(a *cli.App, flags *eppFlags) *cobra.Command {
	var (
		period, registrant, auth string
		ns, contacts             []string
	)
	extras := &eppExtras{}
	cmd := &cobra.Command{
		Use:   "domain NAME",
		Short: "Register a domain",
		Long:  "Registers a domain. Its name servers and contacts must exist.",
		Example: "  cadastre epp create domain demo.example --period 2y --registrant jd1 --contact admin:jd1\n" +
			"  cadastre epp create domain demo.example --ds '12345 13 2 <DIGEST>' --fee 10.00 --currency EUR\n" +
			"  cadastre epp create domain demo.example --phase landrush --apply",
		Args: cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			p, err := parsePeriod(period)
			if err != nil {
				return err
			}
			links, err := parseContacts("contact", contacts)
			if err != nil {
				return err
			}
			elements, err := extras.ofCreate(args[0])
			if err != nil {
				return err
			}
			return withAuthInfo(a, auth, func(auth *eppxml.AuthInfo) error {
				return eppSend(cmd.Context(), a, flags, &eppxml.DomainCreate{
					Name: args[0], Period: p, NS: nameServers(ns), Registrant: registrant, Contacts: links, AuthInfo: auth,
				}, elements...)
			})
		},
	}
	f := cmd.Flags()
	f.StringVar(&period, "period", "", "how long, such as 1y (default: the TLD's)")
	f.StringSliceVar(&ns, "ns", nil, "name servers, by host name")
	f.StringVar(&registrant, "registrant", "", "contact id of the registrant")
	f.StringSliceVar(&contacts, "contact", nil, "other contact as ROLE:ID (repeatable)")
	f.StringVar(&auth, "auth", "", "transfer code, called authInfo in EPP (default: random)")
	f.StringArrayVar(&extras.ds, "ds", nil, "DS record as "+cli.DSFormat+" (repeatable)")
	extras.registerFee(f)
	extras.registerToken(f)
	extras.registerPhase(f)
	f.BoolVar(&extras.apply, "apply", false, "with --phase: apply for the name (default: what the phase takes)")
	f.StringArrayVar(&extras.codes, "code", nil, "with --phase: code that proves your right to the name (repeatable)")
	f.StringVar(&extras.signedMark, "smd", "", "with --phase: file with a signed mark from the Trademark Clearinghouse")
	f.StringArrayVar(&extras.notices, "notice", nil, "with --phase: claims notice as ID,NOTAFTER,ACCEPTED (repeatable)")
	return cmd
}

func newEPPCreateHostCommand(a *cli.App, flags *eppFlags) *cobra.Command {
	var addresses []string
	cmd := &cobra.Command{
		Use:     "host NAME",
		Short:   "Create a host",
		Long:    "Creates a name server. One inside a TLD served here needs addresses, any other must have none.",
		Example: "  cadastre epp create host ns1.demo.example --ip 192.0.2.53",
		Args:    cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			addrs, err := parseAddrs("ip", addresses)
			if err != nil {
				return err
			}
			return eppSend(cmd.Context(), a, flags, &eppxml.HostCreate{Name: args[0], Addrs: addrs})
		},
	}
	cmd.Flags().StringSliceVar(&addresses, "ip", nil, "IP addresses of the host")
	return cmd
}

func newEPPCreateContactCommand(a *cli.App, flags *eppFlags) *cobra.Command {
	var (
		info               eppxml.PostalInfo
		voice, email, auth string
		registrant         registrantFlags
	)
	cmd := &cobra.Command{
		Use:     "contact ID",
		Short:   "Create a contact",
		Long:    "Creates a contact with one postal address.",
		Example: "  cadastre epp create contact jd1 --name 'Jane Doe' --city Berlin --cc DE --email jd@host.invalid",
		Args:    cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			if err := requireFlags(cmd, "name", "city", "cc", "email"); err != nil {
				return err
			}
			extensions, err := registrant.elements(cmd.Flags(), "create")
			if err != nil {
				return err
			}
			info.Type = postalType(info.Type, append([]string{info.Name, info.Org, info.Addr.City, info.Addr.SP, info.Addr.PC}, info.Addr.Street...)...)
			return withAuthInfo(a, auth, func(auth *eppxml.AuthInfo) error {
				return eppSend(cmd.Context(), a, flags, &eppxml.ContactCreate{
					ID: args[0], PostalInfos: []eppxml.PostalInfo{info},
					Voice: optionalPhone(voice, info.Addr.CC), Email: canonicalEmail(email), AuthInfo: auth,
				}, extensions...)
			})
		},
	}
	f := cmd.Flags()
	registrant.register(f)
	f.StringVar(&info.Type, "type", "", postalTypeHelp)
	f.StringVar(&info.Name, "name", "", "name")
	f.StringVar(&info.Org, "org", "", "organisation")
	f.StringArrayVar(&info.Addr.Street, "street", nil, "line of the street address (repeatable, up to three times)")
	f.StringVar(&info.Addr.City, "city", "", "city")
	f.StringVar(&info.Addr.SP, "sp", "", "state or province")
	f.StringVar(&info.Addr.PC, "pc", "", "postal code")
	f.StringVar(&info.Addr.CC, "cc", "", "country code")
	f.StringVar(&voice, "voice", "", "telephone, such as +49.301234567")
	f.StringVar(&email, "email", "", "e-mail address")
	f.StringVar(&auth, "auth", "", "transfer code, called authInfo in EPP (default: random)")
	return cmd
}

const postalTypeHelp = "int, which allows only ASCII, or loc (default: loc if there are other characters, otherwise int)"

// postalType returns the given form of a name and address, or else the one that can hold the texts.
func postalType(given string, texts ...string) string {
	switch {
	case given != "":
		return given
	case unicode15.IsASCII(strings.Join(texts, "")):
		return eppxml.PostalInt
	default:
		return eppxml.PostalLoc
	}
}
