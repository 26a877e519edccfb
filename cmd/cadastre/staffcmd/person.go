package staffcmd

import (
	"cmp"
	"context"
	"encoding/hex"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"cadastre/cluster/clusterpb"
	"cadastre/cmd/cadastre/cli"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
)

// othersName is the name that tables show for all staff users without an entry of their own.
const othersName = "(others)"

// NewPersonCommand returns the command "person".
func NewPersonCommand(a *cli.App) *cobra.Command {
	flags := &cli.ConnFlags{}
	cmd := &cobra.Command{
		Use:   "person",
		Short: "Manage users and their roles",
		Long: `In a new registry, admin has all roles, and other staff have none until you give them some. Every staff role but zone may read.
viewer      only reads
support     sets statuses, and transfers, deletes and changes domains
policy      makes the rules: TLDs, lists, tokens, launches, registrars
finance     manages deposits and credit
keeper      the administrator: manages users, keys, nodes, the clock, and everything else
zone        for outsiders, and only alone: reads nothing but "cadastre events --zone"
A person can have several. People of a registrar are technical (names and messages), billing (money) or manager (both, and its people).`,
		Example: "  cadastre person set ann --role keeper\n  cadastre person set bob --role support",
	}
	flags.AddFlags(cmd)
	cmd.AddCommand(newPersonInviteCommand(a, flags))
	cmd.AddCommand(newPersonSetCommand(a, flags), newPersonListCommand(a, flags), newPersonRemoveCommand(a, flags))
	return cmd
}

// PersonDocument describes a person with roles. An empty name stands for all staff users without an
// entry of their own.
type PersonDocument struct {
	Name          string   `json:"name"`
	Registrar     string   `json:"registrar"`
	Roles         []string `json:"roles"`
	TLDs          []string `json:"tlds"`
	Certificate   string   `json:"certificate_sha256"`
	OpenIDIssuer  string   `json:"openid_issuer"`
	OpenIDSubject string   `json:"openid_subject"`
	OpenIDRevoked bool     `json:"openid_revoked,omitempty"`
	// InvitedUntil and InvitedBy are set while an invitation is open.
	InvitedUntil string `json:"invited_until,omitempty"`
	InvitedBy    string `json:"invited_by,omitempty"`
}

func newPersonListCommand(a *cli.App, flags *cli.ConnFlags) *cobra.Command {
	return &cobra.Command{
		Use:     "list",
		Short:   "List who has which roles",
		Long:    "Lists staff, then the people of registrars. Whoever is not on it has the roles of " + othersName + " or, without that line, all.",
		Example: "  cadastre person list",
		Args:    cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			response, err := cli.Call(cmd, flags, (*cli.Client).ListPeople, &clusterpb.ListPeopleRequest{})
			if err != nil {
				return err
			}
			rows := [][]string{{"PERSON", "REGISTRAR", "ROLES", "TLDS", "LOGIN"}}
			documents := []PersonDocument{}
			for _, p := range response.GetPeople() {
				d := PersonDocument{
					Name: p.GetName(), Registrar: p.GetRegistrar(), Roles: []string{}, TLDs: append([]string{}, p.GetTlds()...),
					Certificate: hex.EncodeToString(p.GetCertificateSha256()), OpenIDIssuer: p.GetOpenidIssuer(), OpenIDSubject: p.GetOpenidSubject(),
					OpenIDRevoked: p.GetOpenidRevoked(), InvitedUntil: cli.FormatTime(p.GetInvitationExpiresAtMs()), InvitedBy: p.GetInvitedBy(),
				}
				for _, role := range p.GetRoles() {
					d.Roles = append(d.Roles, registry.PersonRole(role).String())
				}
				login := cmp.Or(d.OpenIDSubject, d.Certificate)
				if d.OpenIDRevoked {
					login += " (revoked)"
				}
				if d.InvitedUntil != "" {
					login = strings.TrimSpace(login + " (invitation open until " + d.InvitedUntil + ")")
				}
				documents = append(documents, d)
				rows = append(rows, []string{cmp.Or(d.Name, othersName), d.Registrar, cmp.Or(strings.Join(d.Roles, ","), "none"), cmp.Or(strings.Join(d.TLDs, ","), "all"), login})
			}
			if len(documents) == 0 {
				return a.PrintList(documents, rows, "Nobody has roles: every operator may do everything.")
			}
			if !slices.ContainsFunc(documents, func(d PersonDocument) bool { return d.Name == "" }) {
				a.Printf("Staff who are not on this list may do everything. To end that: cadastre person remove --others\n")
			}
			return a.PrintList(documents, rows, a.FormatNameTable(rows))
		},
	}
}

func newPersonRemoveCommand(a *cli.App, flags *cli.ConnFlags) *cobra.Command {
	var (
		registrar, reason string
		others            bool
	)
	cmd := &cobra.Command{
		Use:   "remove NAME",
		Short: "Remove a person's roles",
		Long: `Takes all roles of a person away. While unlisted staff have roles, a member of staff stays on the list with none.
With --others, unlisted staff have no roles from now on.`,
		Example: "  cadastre person remove bob",
		Args:    cobra.MaximumNArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			if others == (len(args) == 1) {
				return &cli.UsageError{Reason: "name the person, or give --others"}
			}
			name := strings.Join(args, "")
			return flags.WithAdmin(cmd, func(ctx context.Context, client *cli.Client) error {
				result, err := client.Commit(ctx,
					&fsmpb.Command{Reason: reason, Body: &fsmpb.Command_PersonRemove{PersonRemove: &fsmpb.PersonRemove{Name: name, Registrar: registrar}}})
				if err != nil {
					return err
				}
				text := name + " has no roles any more."
				if others {
					text = "Staff who are not listed have no roles any more."
				}
				return a.PrintResult(map[string]any{"name": name, "raft_index": result.GetIndex()}, text)
			})
		},
	}
	cmd.Flags().BoolVar(&others, "others", false, "all staff who are not listed")
	cmd.Flags().StringVar(&registrar, "registrar", "", "registrar for which the person works")
	cmd.Flags().StringVar(&reason, "reason", "", "reason, recorded in the history")
	return cmd
}
