package staffcmd

import (
	"errors"
	"fmt"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"cadastre/cluster/clusterpb"
	"cadastre/cluster/identity"
	"cadastre/cmd/cadastre/cli"
	"cadastre/fsm"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
)

// personFlags are those of "cadastre person set".
type personFlags struct {
	person                    fsmpb.PersonSet
	roles                     []string
	cert, reason              string
	others                    bool
	allTLDs, noCert, noOpenID bool
}

func newPersonSetCommand(a *cli.App, flags *cli.ConnFlags) *cobra.Command {
	given := &personFlags{}
	cmd := &cobra.Command{
		Use:   "set NAME --role ROLE",
		Short: "Add a person, or change a person's roles, TLDs or ways to log in",
		Long: `Each flag replaces the values of its kind, and what is left out stays as it is. A new person needs --role.
Staff are known by the name in their certificate (cadastre ca operator). With --others instead of a name, the roles are those of
all staff who are not listed: this takes a keeper. A registrar's people log in by a requester's certificate (cadastre ca requester) or
by OpenID.`,
		Example: `  cadastre person set ann --role support --role policy --tld example --dev /tmp/cadastre
  cadastre person set eve --registrar reg-a --role technical --openid-issuer https://idp.example --openid-subject 7 --dev /tmp/cadastre`,
		Args: cobra.MaximumNArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			if given.others == (len(args) == 1 && args[0] != "") {
				return &cli.UsageError{Reason: "name the person, or give --others"}
			}
			given.person.Name = strings.Join(args, "")
			request, err := given.request(cmd.Flags())
			if err != nil {
				return err
			}
			response, err := cli.Call(cmd, flags, (*cli.Client).Execute, request)
			if err != nil {
				return err
			}
			if err := fsm.ResultError(response.GetResult()); err != nil {
				return err
			}
			return showPersonSet(a, &given.person, response)
		},
	}
	f := cmd.Flags()
	f.StringSliceVar(&given.roles, "role", nil,
		"viewer, support, policy, finance, keeper, zone, auction; for a registrar's people technical, billing, manager (repeatable)")
	f.StringSliceVar(&given.person.Tlds, "tld", nil, "TLD to which the roles of a member of staff are limited (repeatable; a new person has all)")
	f.BoolVar(&given.allTLDs, "all-tlds", false, "remove the limit to some TLDs")
	f.BoolVar(&given.others, "others", false, "all staff who are not listed")
	f.StringVar(&given.person.Registrar, "registrar", "", "registrar for which the person works")
	f.StringVar(&given.cert, "requester-cert", "", "the person's certificate, from cadastre ca requester")
	f.BoolVar(&given.noCert, "no-requester-cert", false, "remove the person's certificate")
	f.StringVar(&given.person.OpenidIssuer, "openid-issuer", "", "OpenID provider that knows the person")
	f.StringVar(&given.person.OpenidSubject, "openid-subject", "", "the person's subject there")
	f.BoolVar(&given.noOpenID, "no-openid", false, "remove the person's OpenID identity")
	f.StringVar(&given.reason, "reason", "", "why; kept in the history")
	return cmd
}

// request builds the request from the flags. Its Keep field names the parts of the person that no
// flag mentions, which stay as they are.
func (p *personFlags) request(flags *pflag.FlagSet) (*clusterpb.ExecuteRequest, error) {
	hasTLDs := len(p.person.GetTlds()) > 0
	hasOpenID := p.person.GetOpenidIssuer()+p.person.GetOpenidSubject() != ""
	keep := &clusterpb.KeptOfPerson{
		Roles: !flags.Changed("role"), Tlds: !hasTLDs && !p.allTLDs, Certificate: p.cert == "" && !p.noCert, Openid: !hasOpenID && !p.noOpenID,
	}
	switch {
	case hasTLDs && p.allTLDs:
		return nil, &cli.UsageError{Reason: "give --tld or --all-tlds, not both"}
	case flags.Changed("tld") && !hasTLDs:
		return nil, &cli.UsageError{Reason: "--tld is empty: to remove the limit, give --all-tlds"}
	case p.cert != "" && p.noCert:
		return nil, &cli.UsageError{Reason: "give --requester-cert or --no-requester-cert, not both"}
	case hasOpenID && p.noOpenID:
		return nil, &cli.UsageError{Reason: "give an OpenID identity or --no-openid, not both"}
	case keep.GetRoles() && keep.GetTlds() && keep.GetCertificate() && keep.GetOpenid():
		return nil, &cli.UsageError{Reason: "nothing to set: give --role, or another flag"}
	}
	for _, text := range p.roles {
		role, err := registry.ParsePersonRole(text)
		if err != nil {
			return nil, err
		}
		p.person.Roles = append(p.person.Roles, uint32(role))
	}
	if p.cert != "" {
		fingerprints, err := cli.ReadFingerprints([]string{p.cert}, func(id identity.Identity) error {
			if id.Kind != identity.KindRequester {
				return fmt.Errorf("it is a certificate of kind %s, not of a requester", id.Kind)
			}
			return nil
		})
		if err != nil {
			return nil, err
		}
		p.person.CertificateSha256 = fingerprints[0]
	}
	return &clusterpb.ExecuteRequest{Command: &fsmpb.Command{Reason: p.reason, Body: &fsmpb.Command_PersonSet{PersonSet: &p.person}}, Keep: keep}, nil
}

func showPersonSet(a *cli.App, sent *fsmpb.PersonSet, response *clusterpb.ExecuteResponse) error {
	person := response.GetPerson()
	if person == nil {
		return errors.New("the node does not say which settings the person has now; see: cadastre person list")
	}
	var roles []string
	for _, role := range person.GetRoles() {
		roles = append(roles, registry.PersonRole(role).String())
	}
	text := fmt.Sprintf("%s is %s now.", sent.GetName(), strings.Join(roles, " and "))
	if sent.GetName() == registry.Others {
		text = fmt.Sprintf("Whoever is not listed is %s now. That may be you too: see \"cadastre person list\".", strings.Join(roles, " and "))
	}
	if len(person.GetTlds()) > 0 {
		text += " The roles are for ." + strings.Join(person.GetTlds(), ", .") + " only."
	}
	switch {
	case person.GetOpenidRevoked() && person.GetOpenidSubject() == "":
		text += " The OpenID identity was revoked with the certificates, and is removed."
	case person.GetOpenidRevoked():
		text += " The OpenID identity stays revoked. To let it log in again, remove it with --no-openid and then give it anew."
	case person.GetOpenidSubject() != "":
		text += fmt.Sprintf(" The OpenID subject %s at %s logs in as this person.", person.GetOpenidSubject(), person.GetOpenidIssuer())
	}
	return a.PrintResult(map[string]any{
		"name": sent.GetName(), "roles": roles, "tlds": append([]string{}, person.GetTlds()...), "raft_index": response.GetResult().GetIndex(),
	}, text)
}
