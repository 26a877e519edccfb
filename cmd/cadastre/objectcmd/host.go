package objectcmd

import (
	"context"
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"cadastre/cluster/clusterpb"
	"cadastre/cmd/cadastre/cli"
	"cadastre/fsm/fsmpb"
)

// HostUsersDocument says which domains are delegated to a host.
type HostUsersDocument struct {
	Host       string             `json:"host"`
	Sponsor    string             `json:"sponsor"`
	FormerName string             `json:"former_name"`
	Users      []hostUserDocument `json:"users"`
}

type hostUserDocument struct {
	Domain  string `json:"domain"`
	Sponsor string `json:"sponsor"`
}

func newHostUsersCommand(a *cli.App, flags *cli.ConnFlags) *cobra.Command {
	return a.WithSortFlag(&cobra.Command{
		Use:   "users NAME",
		Short: "List the domains that are delegated to a host",
		Long: `Lists the domains that are delegated to a host, with their registrars. These domains are affected if
the host or its parent domain is deleted. The host's registrar sees the same in an EPP info.`,
		Example: "  cadastre host users ns1.example.example",
		Args:    cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			return flags.WithAdmin(cmd, func(ctx context.Context, client *cli.Client) error {
				document, err := readHostUsers(ctx, client, args[0])
				if err != nil {
					return err
				}
				cli.SortNames(a, document.Users, func(user hostUserDocument) string { return user.Domain })
				return a.PrintList(document, hostUserRows(document), hostUsersTable(a, document))
			})
		},
	})
}

func readHostUsers(ctx context.Context, client *cli.Client, name string) (*HostUsersDocument, error) {
	name, err := cli.ParseKey(name)
	if err != nil {
		return nil, err
	}
	document := &HostUsersDocument{Host: name, Users: []hostUserDocument{}}
	request := &clusterpb.HostUsersRequest{Name: name}
	for {
		page, err := client.HostUsers(ctx, request)
		if err != nil {
			return nil, cli.UserError(err)
		}
		document.Sponsor, document.FormerName = page.GetSponsor(), page.GetFormerName()
		for _, user := range page.GetUsers() {
			document.Users = append(document.Users, hostUserDocument{Domain: user.GetDomain(), Sponsor: user.GetSponsor()})
			request.After = user.GetDomain()
		}
		if !page.GetMore() {
			return document, nil
		}
	}
}

func hostUserRows(d *HostUsersDocument) [][]string {
	rows := [][]string{{"DOMAIN", "SPONSOR"}}
	for _, user := range d.Users {
		rows = append(rows, []string{user.Domain, user.Sponsor})
	}
	return rows
}

func hostUsersTable(a *cli.App, d *HostUsersDocument) string {
	count := fmt.Sprintf("%d domains", len(d.Users))
	if len(d.Users) == 1 {
		count = "1 domain"
	}
	head := fmt.Sprintf("%s, sponsored by %s, is used by %s.", d.Host, d.Sponsor, count)
	if d.FormerName != "" {
		head += fmt.Sprintf(" Its name was %s.", d.FormerName)
	}
	if len(d.Users) == 0 {
		return head
	}
	return head + "\n" + strings.TrimRight(a.FormatNameTable(hostUserRows(d)), "\n")
}

func newHostReturnCommand(a *cli.App, flags *cli.ConnFlags) *cobra.Command {
	var reason string
	cmd := &cobra.Command{
		Use:   "return NAME",
		Short: "Give a host under a sacrificial domain its former name again",
		Long: `Renames a host from the TLD's sacrificial domain back to the name that it had before its parent
domain was purged. The delegations to it follow, which takes some seconds if there are many. The
parent domain must be registered again, with the host's registrar. No domain with
serverUpdateProhibited may use the host.

The registrant of the parent domain gains control over all domains that use the host. Make sure that
it is the former registrant, and ask those affected ("cadastre host users NAME").`,
		Example: "  cadastre host return ns1.op.h1a2b-ex.sacrificial.example",
		Args:    cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			name, err := cli.ParseKey(args[0])
			if err != nil {
				return err
			}
			command := &fsmpb.Command{Reason: reason, Body: &fsmpb.Command_HostReturn{HostReturn: &fsmpb.HostReturn{Name: name}}}
			return flags.CommitAndPrint(a, cmd, command, map[string]any{"name": name}, fmt.Sprintf("%s is on its way back to its former name.", args[0]))
		},
	}
	cmd.Flags().StringVar(&reason, "reason", "", "reason, recorded in the log")
	return cmd
}
