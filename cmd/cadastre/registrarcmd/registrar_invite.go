package registrarcmd

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"cadastre/cluster/clusterpb"
	"cadastre/cmd/cadastre/cli"
	"cadastre/fsm"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
)

// invitationFlags holds the flags of `registrar invite`.
type invitationFlags struct {
	email, baseURL, reason string
	roles                  []string
}

func newRegistrarInviteCommand(a *cli.App, flags *cli.ConnFlags) *cobra.Command {
	var given invitationFlags
	cmd := &cobra.Command{
		Use:   "invite ID NAME",
		Short: "Invite one of a registrar's people to the console",
		Long: `Adds the person, and mails a link to --email. Without --email the link is printed for you to pass on. It works once,
for seven days, and lets the person log in and add a passkey. A new invitation replaces the last one, and also helps
somebody who has lost a passkey.`,
		Example: "  cadastre registrar invite acme maria --email maria@acme.test\n  cadastre registrar invite acme tom --role technical",
		Args:    cobra.ExactArgs(2),
		RunE: func(cmd *cobra.Command, args []string) error {
			if given.baseURL != "" && (given.email != "" || !strings.HasPrefix(given.baseURL, "https://")) {
				return &cli.UsageError{Reason: "--base-url begins with https://, and is only for a link that is printed, without --email"}
			}
			if err := cli.ParseMailAddress("email", &given.email); err != nil {
				return err
			}
			set := &fsmpb.PersonSet{Registrar: args[0], Name: args[1], Invitation: &fsmpb.Invitation{Email: given.email}}
			for _, text := range given.roles {
				role, err := registry.ParsePersonRole(text)
				if err != nil {
					return err
				}
				set.Roles = append(set.Roles, uint32(role))
			}
			keep := &clusterpb.KeptOfPerson{Roles: !cmd.Flags().Changed("role"), Certificate: true, Openid: true}
			return flags.WithAdmin(cmd, func(ctx context.Context, client *cli.Client) error { return given.invite(ctx, a, client, set, keep) })
		},
	}
	f := cmd.Flags()
	f.StringVar(&given.email, "email", "", "address to which the link is mailed (default: print the link)")
	f.StringSliceVar(&given.roles, "role", []string{"manager"}, "technical, billing or manager (repeatable); without it, a known person keeps the roles")
	f.StringVar(&given.baseURL, "base-url", "", "where the console is (default: console.base_url of the node that is asked)")
	f.StringVar(&given.reason, "reason", "", "reason, recorded in the history")
	return cmd
}

func (f *invitationFlags) invite(ctx context.Context, a *cli.App, client *cli.Client, set *fsmpb.PersonSet, keep *clusterpb.KeptOfPerson) error {
	link := ""
	if f.email == "" {
		if f.baseURL == "" {
			console, err := client.ConsoleTicket(ctx, &clusterpb.ConsoleTicketRequest{})
			if err != nil {
				return cli.UserError(err)
			}
			if f.baseURL = console.GetBaseUrl(); f.baseURL == "" {
				return errors.New("this node has no console: ask one that has, or give --base-url")
			}
		}
		link, set.Invitation.LinkSha256 = registry.InvitationLink(f.baseURL, registry.RegistrarID(set.GetRegistrar()), set.GetName(), rand.Text())
	}
	response, err := client.Execute(ctx,
		&clusterpb.ExecuteRequest{Command: &fsmpb.Command{Reason: f.reason, Body: &fsmpb.Command_PersonSet{PersonSet: set}}, Keep: keep})
	if err != nil {
		err = cli.UserError(err)
	} else {
		err = fsm.ResultError(response.GetResult())
	}
	if link != "" && errors.Is(err, registry.CodeSecondPerson) {
		a.Printf("This link works once a second person has approved the invitation:\n%s\n", link)
	}
	if err != nil {
		return err
	}
	text := fmt.Sprintf("Invited %s. The link is mailed to %s, and works once, for seven days.", set.GetName(), f.email)
	if link != "" {
		text = fmt.Sprintf("Invited %s. Pass this link on; it works once, for seven days:\n%s", set.GetName(), link)
	}
	return a.PrintResult(map[string]any{"registrar": set.GetRegistrar(), "person": set.GetName(), "url": link}, text)
}
