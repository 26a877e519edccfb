package staffcmd

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"cadastre/cluster/clusterpb"
	"cadastre/cmd/cadastre/cli"
	"cadastre/fsm"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
)

func newPersonInviteCommand(a *cli.App, flags *cli.ConnFlags) *cobra.Command {
	var email, reason string
	var roles, tlds []string
	cmd := &cobra.Command{
		Use:   "invite NAME --email ADDRESS",
		Short: "Invite a member of staff to the console",
		Long: `Adds the person, and mails a link with which they log in and add a passkey. It works once, for seven days.
Invite somebody again who has lost a passkey: accepting ends the earlier ones. While any approval rule is on, an
invitation needs a second person. If none can log in, issue one of them a certificate, or switch the rules off meanwhile.
Administrators get a certificate instead (cadastre ca operator).`,
		Example: "  cadastre person invite ann --email ann@registry.test --role support,finance",
		Args:    cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			if email == "" {
				return &cli.UsageError{Reason: "give --email: staff are invited only by mail"}
			}
			if err := cli.ParseMailAddress("email", &email); err != nil {
				return err
			}
			set := &fsmpb.PersonSet{Name: args[0], Tlds: tlds, Invitation: &fsmpb.Invitation{Email: email}}
			for _, text := range roles {
				role, err := registry.ParsePersonRole(text)
				if err != nil {
					return err
				}
				set.Roles = append(set.Roles, uint32(role))
			}
			return flags.WithAdmin(cmd, func(ctx context.Context, client *cli.Client) error {
				return invite(ctx, a, client, set, reason)
			})
		},
	}
	f := cmd.Flags()
	f.StringVar(&email, "email", "", "address to which the link is mailed")
	f.StringSliceVar(&roles, "role", nil, "viewer, support, policy or finance (repeatable; only for a new person)")
	f.StringSliceVar(&tlds, "tld", nil, "TLD to which the roles are limited (repeatable; a new person has all)")
	f.StringVar(&reason, "reason", "", "reason, recorded in the history")
	return cmd
}

func invite(ctx context.Context, a *cli.App, client *cli.Client, set *fsmpb.PersonSet, reason string) error {
	ctx, cancel := context.WithTimeout(ctx, cli.AdminTimeout)
	defer cancel()
	people, err := client.ListPeople(ctx, &clusterpb.ListPeopleRequest{})
	if err != nil {
		return cli.UserError(err)
	}
	isKnown := slices.ContainsFunc(people.GetPeople(), func(p *clusterpb.Person) bool {
		return p.GetRegistrar() == "" && p.GetName() == set.GetName()
	})
	if isKnown && len(set.GetRoles())+len(set.GetTlds()) > 0 {
		return fmt.Errorf("%s is on the staff already: choose another name, or leave out --role and --tld "+
			"to invite the same person again", set.GetName())
	}
	response, err := client.Execute(ctx, &clusterpb.ExecuteRequest{
		Command: &fsmpb.Command{Reason: reason, Body: &fsmpb.Command_PersonSet{PersonSet: set}},
		Keep:    &clusterpb.KeptOfPerson{Roles: isKnown, Tlds: isKnown, Openid: true},
	})
	if err != nil {
		return cli.UserError(err)
	}
	if err := fsm.ResultError(response.GetResult()); err != nil {
		return err
	}
	outbox, err := client.OutboxStatus(ctx, &clusterpb.OutboxStatusRequest{})
	sendsMail := func(l *fsmpb.OutboxLease) bool { return l.GetJob() == "mail" }
	if err == nil && !slices.ContainsFunc(outbox.GetSenders(), sendsMail) {
		a.Printf("No node sends mail at the moment, and the invitation waits until one does. See docs/operators/mail.md.\n")
	}
	text := fmt.Sprintf("Invited %s. The link is mailed to %s, and works once, for seven days.",
		set.GetName(), set.GetInvitation().GetEmail())
	return a.PrintResult(map[string]any{"name": set.GetName(), "raft_index": response.GetResult().GetIndex()}, text)
}

// invitationText describes an invitation for its approver: who is invited, and with which roles.
func invitationText(set *fsmpb.PersonSet) string {
	var roles []string
	for _, role := range set.GetRoles() {
		roles = append(roles, registry.PersonRole(role).String())
	}
	text := fmt.Sprintf("invite %s at %s; roles: %s; tlds: %s", set.GetName(), set.GetInvitation().GetEmail(),
		strings.Join(roles, ","), cmp.Or(strings.Join(set.GetTlds(), ","), "all"))
	if set.GetOpenidSubject() != "" {
		text += "; openid: " + set.GetOpenidSubject() + " at " + set.GetOpenidIssuer()
	}
	return text
}
