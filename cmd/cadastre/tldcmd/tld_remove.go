package tldcmd

import (
	"context"
	"fmt"

	"github.com/spf13/cobra"

	"cadastre/cmd/cadastre/cli"
	"cadastre/fsm/fsmpb"
)

func newTLDRemoveCommand(a *cli.App, flags *cli.ConnFlags) *cobra.Command {
	var (
		reason string
		yes    bool
	)
	cmd := &cobra.Command{
		Use:   "remove NAME",
		Short: "Remove an empty TLD",
		Long: `Removes a TLD. It must have no domains, hosts or open applications, and no DS record at the parent.
Its policy, lists and keys go, and no registrar is accredited for it any more. History stays, and so
does the serial: a TLD of the same name goes on where this one ended.`,
		Example: "  cadastre tld remove test --reason 'the rehearsal is over'",
		Args:    cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			name, err := cli.ParseName(args[0])
			if err != nil {
				return err
			}
			if !yes {
				if err := a.Confirm(fmt.Sprintf("Remove .%s with its policy, lists and keys?", name)); err != nil {
					return err
				}
			}
			return flags.WithAdmin(cmd, func(ctx context.Context, client *cli.Client) error {
				result, err := client.Commit(ctx, &fsmpb.Command{Reason: reason, Body: &fsmpb.Command_TldRemove{TldRemove: &fsmpb.TLDRemove{Tld: name}}})
				if err != nil {
					return err
				}
				return a.PrintResult(map[string]any{"tld": name, "raft_index": result.GetIndex()}, fmt.Sprintf("Removed .%s.", name))
			})
		},
	}
	cmd.Flags().BoolVar(&yes, "yes", false, "do not ask for confirmation")
	cmd.Flags().StringVar(&reason, "reason", "", "reason, recorded in the history")
	return cmd
}
