package main

import (
	"cmp"
	"context"
	"encoding/hex"
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"cadastre/cluster/clusterpb"
	"cadastre/cluster/identity"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
)

// othersName is how tables call the operators of whom nothing else is said.
const othersName = "(others)"

func newPersonCommand(a *app) *cobra.Command {
	flags := &connFlags{}
	cmd := &cobra.Command{
		Use:   "person",
		Short: "Give people roles",
		Long: `Whoever holds an operator's certificate may do everything, until people have roles. Every staff role may read.
viewer      only reads
support     sets statuses, and transfers, deletes and changes domains
policy      makes the rules: TLDs, lists, tokens, launches, registrars
finance     manages deposits and credit
keeper      manages people, keys, nodes, the clock, and everything else
A person can have several. People of a registrar are technical (names and messages), billing (money) or manager (both, and its people).`,
		Example: "  cadastre person set ann --role keeper --dev /tmp/cadastre\n  cadastre person set --others --role viewer --dev /tmp/cadastre",
	}
	flags.register(cmd)
	cmd.AddCommand(newPersonSetCommand(a, flags), newPersonListCommand(a, flags), newPersonRemoveCommand(a, flags))
	return cmd
}

func newPersonSetCommand(a *app, flags *connFlags) *cobra.Command {
	var (
		roles        []string
		cert, reason string
		others       bool
		person       fsmpb.PersonSet
	)
	cmd := &cobra.Command{
		Use:   "set NAME --role ROLE",
		Short: "Set a person's roles, replacing the current ones",
		Long: `Staff are known by the name in their certificate (cadastre ca operator). With --others instead of a name, the roles are those of
every operator who has none: this takes a keeper. A registrar's people log in by a requester's certificate (cadastre ca requester) or
by OpenID.`,
		Example: `  cadastre person set ann --role support --role policy --tld example --dev /tmp/cadastre
  cadastre person set eve --registrar reg-a --role technical --openid-issuer https://idp.example --openid-subject 7 --dev /tmp/cadastre`,
		Args: cobra.MaximumNArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			if others == (len(args) == 1) {
				return &usageError{"name the person, or give --others"}
			}
			person.Name = strings.Join(args, "")
			for _, text := range roles {
				role, err := registry.ParsePersonRole(text)
				if err != nil {
					return err
				}
				person.Roles = append(person.Roles, uint32(role))
			}
			if cert != "" {
				fingerprints, err := readFingerprints([]string{cert}, func(id identity.Identity) error {
					if id.Kind != identity.KindRequester {
						return fmt.Errorf("it is a certificate of kind %s, not of a requester", id.Kind)
					}
					return nil
				})
				if err != nil {
					return err
				}
				person.CertificateSha256 = fingerprints[0]
			}
			return flags.withAdmin(cmd, func(ctx context.Context, client *admin) error {
				result, err := client.execute(ctx, &fsmpb.Command{Reason: reason, Body: &fsmpb.Command_PersonSet{PersonSet: &person}})
				if err != nil {
					return err
				}
				text := fmt.Sprintf("%s is %s now.", person.GetName(), strings.Join(roles, " and "))
				if others {
					text = fmt.Sprintf("Whoever has no roles of their own is %s now. That holds for you too: see \"cadastre person list\".", strings.Join(roles, " and "))
				}
				return a.result(map[string]any{"name": person.GetName(), "roles": roles, "raft_index": result.GetIndex()}, text)
			})
		},
	}
	f := cmd.Flags()
	f.StringSliceVar(&roles, "role", nil, "viewer, support, policy, finance, keeper; for a registrar's people technical, billing, manager (repeatable)")
	f.StringSliceVar(&person.Tlds, "tld", nil, "TLD to which the roles are limited (repeatable; default: all)")
	f.BoolVar(&others, "others", false, "every operator who has no roles")
	f.StringVar(&person.Registrar, "registrar", "", "registrar for which the person works")
	f.StringVar(&cert, "requester-cert", "", "the person's certificate, from cadastre ca requester")
	f.StringVar(&person.OpenidIssuer, "openid-issuer", "", "OpenID provider that knows the person")
	f.StringVar(&person.OpenidSubject, "openid-subject", "", "the person's subject there")
	f.StringVar(&reason, "reason", "", "why; kept in the history")
	return cmd
}

// personDocument is somebody with roles. An empty name stands for all others.
type personDocument struct {
	Name          string   `json:"name"`
	Registrar     string   `json:"registrar"`
	Roles         []string `json:"roles"`
	TLDs          []string `json:"tlds"`
	Certificate   string   `json:"certificate_sha256"`
	OpenIDIssuer  string   `json:"openid_issuer"`
	OpenIDSubject string   `json:"openid_subject"`
}

func newPersonListCommand(a *app, flags *connFlags) *cobra.Command {
	return &cobra.Command{
		Use:     "list",
		Short:   "List who has which roles",
		Long:    "Lists staff, then the people of registrars. Whoever is not on it has the roles of " + othersName + " or, without that line, all.",
		Example: "  cadastre person list --dev /tmp/cadastre",
		Args:    cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			return flags.withAdmin(cmd, func(ctx context.Context, client *admin) error {
				response, err := client.ListPeople(ctx, &clusterpb.ListPeopleRequest{})
				if err != nil {
					return plainError(err)
				}
				rows, documents := [][]string{{"PERSON", "REGISTRAR", "ROLES", "TLDS", "LOGIN"}}, []personDocument{}
				for _, p := range response.GetPeople() {
					d := personDocument{
						Name: p.GetName(), Registrar: p.GetRegistrar(), Roles: []string{}, TLDs: append([]string{}, p.GetTlds()...),
						Certificate: hex.EncodeToString(p.GetCertificateSha256()), OpenIDIssuer: p.GetOpenidIssuer(), OpenIDSubject: p.GetOpenidSubject(),
					}
					for _, role := range p.GetRoles() {
						d.Roles = append(d.Roles, registry.PersonRole(role).String())
					}
					documents = append(documents, d)
					rows = append(rows, []string{cmp.Or(d.Name, othersName), d.Registrar, strings.Join(d.Roles, ","), cmp.Or(strings.Join(d.TLDs, ","), "all"), cmp.Or(d.OpenIDSubject, d.Certificate)})
				}
				if len(documents) == 0 {
					return a.result(documents, "Nobody has roles: every operator may do everything.")
				}
				return a.result(documents, table(rows))
			})
		},
	}
}

func newPersonRemoveCommand(a *app, flags *connFlags) *cobra.Command {
	var (
		registrar, reason string
		others            bool
	)
	cmd := &cobra.Command{
		Use:     "remove NAME",
		Short:   "Take somebody's roles away",
		Long:    "Takes the roles of a person away: a member of staff then has those of all others. With --others, everybody without roles may do everything again.",
		Example: "  cadastre person remove bob --dev /tmp/cadastre",
		Args:    cobra.MaximumNArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			if others == (len(args) == 1) {
				return &usageError{"name the person, or give --others"}
			}
			name := strings.Join(args, "")
			return flags.withAdmin(cmd, func(ctx context.Context, client *admin) error {
				result, err := client.execute(ctx, &fsmpb.Command{Reason: reason, Body: &fsmpb.Command_PersonRemove{PersonRemove: &fsmpb.PersonRemove{Name: name, Registrar: registrar}}})
				if err != nil {
					return err
				}
				text := name + " has no roles any more."
				if others {
					text = "Every operator who has no roles may do everything again."
				}
				return a.result(map[string]any{"name": name, "raft_index": result.GetIndex()}, text)
			})
		},
	}
	cmd.Flags().BoolVar(&others, "others", false, "every operator who has no roles")
	cmd.Flags().StringVar(&registrar, "registrar", "", "registrar for which the person works")
	cmd.Flags().StringVar(&reason, "reason", "", "why; kept in the history")
	return cmd
}
