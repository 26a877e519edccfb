package objectcmd

import (
	"context"
	"fmt"

	"github.com/spf13/cobra"

	"cadastre/cluster/clusterpb"
	"cadastre/cmd/cadastre/cli"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
)

// NewFreezeCommand returns the command "freeze".
func NewFreezeCommand(a *cli.App) *cobra.Command {
	flags := &cli.ConnFlags{}
	var (
		tld, reason string
		all         bool
	)
	cmd := &cobra.Command{
		Use:   "freeze on|off --tld TLD",
		Short: "Freeze or unfreeze changes by registrars",
		Long: `While a TLD is frozen (or all TLDs, with --all), registrars' changes are answered with 2400 (try
again later). Expiry, purges and automatic transfers wait too. Queries, poll messages, DNS and staff
commands still work.`,
		Example:   "  cadastre freeze on --tld example --reason 'stolen credentials'\n  cadastre freeze off --tld example --reason 'over'",
		Args:      cobra.ExactArgs(1),
		ValidArgs: []string{"on", "off"},
		RunE: func(cmd *cobra.Command, args []string) error {
			switch {
			case args[0] != "on" && args[0] != "off":
				return &cli.UsageError{Reason: fmt.Sprintf("%s: want on or off", args[0])}
			case all == (tld != ""):
				return &cli.UsageError{Reason: "give --tld, or --all"}
			case reason == "":
				return &cli.UsageError{Reason: "--reason is missing; the history keeps it"}
			}
			freeze := &fsmpb.Freeze{On: args[0] == "on"}
			what := "Everything"
			if tld != "" {
				name, err := cli.ParseName(tld)
				if err != nil {
					return err
				}
				freeze.Tld = name
				what = "." + name
			}
			command := &fsmpb.Command{Reason: reason, Body: &fsmpb.Command_Freeze{Freeze: freeze}}
			text := map[bool]string{true: " is frozen.", false: " goes on."}[freeze.GetOn()]
			return flags.WithAdmin(cmd, func(ctx context.Context, client *cli.Client) error {
				result, err := client.Commit(ctx, command)
				if err != nil {
					return err
				}
				if !all {
					printLevelsLeftOut(ctx, a, client, registry.DomainName(freeze.GetTld()))
				}
				return a.PrintResult(map[string]any{"tld": freeze.GetTld(), "frozen": freeze.GetOn(), "raft_index": result.GetIndex()}, what+text)
			})
		},
	}
	flags.AddFlags(cmd)
	cmd.Flags().StringVar(&tld, "tld", "", "the TLD")
	cmd.Flags().BoolVar(&all, "all", false, "everything")
	cmd.Flags().StringVar(&reason, "reason", "", "reason, recorded in the history")
	return cmd
}

// printLevelsLeftOut names the zones below a TLD, which its freeze does not reach.
func printLevelsLeftOut(ctx context.Context, a *cli.App, client *cli.Client, tld registry.DomainName) {
	ctx, cancel := context.WithTimeout(ctx, cli.AdminTimeout)
	defer cancel()
	list, _ := client.ListTLDs(ctx, &clusterpb.ListTLDsRequest{}) // the change is made, and must not seem to have failed
	for _, zone := range list.GetTlds() {
		if registry.DomainName(zone.GetName()).IsBelow(tld) {
			a.Printf("This does not reach .%s: to include it, repeat the command with --tld %[1]s.\n", zone.GetName())
		}
	}
}

// NewNoteCommand returns the command "note".
func NewNoteCommand(a *cli.App) *cobra.Command {
	flags := &cli.ConnFlags{}
	cmd := &cobra.Command{
		Use:     "note",
		Short:   "Add internal notes that only staff can see",
		Long:    "Notes about a domain, host, contact or registrar, for staff. \"cadastre history\" shows them.",
		Example: "  cadastre note add example.example 'called the registrant'",
	}
	flags.AddFlags(cmd)
	cmd.AddCommand(newNoteEraseCommand(a, flags), &cobra.Command{
		Use:     "add NAME TEXT",
		Short:   "Add a note",
		Long:    "Adds a note about a name, an id or a ROID. Only an erasure of personal data can change it.",
		Example: "  cadastre note add example.example 'called the registrant'",
		Args:    cobra.ExactArgs(2),
		RunE: func(cmd *cobra.Command, args []string) error {
			name, err := cli.ParseKey(args[0])
			if err != nil {
				return err
			}
			return flags.WithAdmin(cmd, func(ctx context.Context, client *cli.Client) error {
				// a note about a mistyped name would be lost
				if _, err := readHistory(ctx, client, &clusterpb.HistoryRequest{Name: name}); err != nil {
					return err
				}
				result, err := client.Commit(ctx, &fsmpb.Command{Body: &fsmpb.Command_NoteAdd{NoteAdd: &fsmpb.NoteAdd{Name: name, Text: args[1]}}})
				if err != nil {
					return err
				}
				return a.PrintResult(map[string]any{"name": name, "raft_index": result.GetIndex()}, fmt.Sprintf("Noted about %s.", name))
			})
		},
	})
	return cmd
}
