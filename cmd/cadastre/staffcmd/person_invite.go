package staffcmd

import (
	"fmt"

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
invitation needs a second person. Administrators get a certificate instead (cadastre ca operator).`,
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
			response, err := cli.Call(cmd, flags, (*cli.Client).Execute, &clusterpb.ExecuteRequest{
				Command: &fsmpb.Command{Reason: reason, Body: &fsmpb.Command_PersonSet{PersonSet: set}},
				Keep:    &clusterpb.KeptOfPerson{Roles: len(roles) == 0, Tlds: len(tlds) == 0, Openid: true},
			})
			if err != nil {
				return err
			}
			if err := fsm.ResultError(response.GetResult()); err != nil {
				return err
			}
			text := fmt.Sprintf("Invited %s. The link is mailed to %s, and works once, for seven days.", args[0], email)
			return a.PrintResult(map[string]any{"name": args[0], "raft_index": response.GetResult().GetIndex()}, text)
		},
	}
	f := cmd.Flags()
	f.StringVar(&email, "email", "", "address to which the link is mailed")
	f.StringSliceVar(&roles, "role", nil, "viewer, support, policy or finance (repeatable; a known person keeps theirs)")
	f.StringSliceVar(&tlds, "tld", nil, "TLD to which the roles are limited (repeatable; a new person has all)")
	f.StringVar(&reason, "reason", "", "reason, recorded in the history")
	return cmd
}
