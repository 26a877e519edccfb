package tldcmd

import (
	"fmt"

	"github.com/spf13/cobra"

	"cadastre/cmd/cadastre/cli"
	"cadastre/cmd/cadastre/escrowcmd"
	"cadastre/fsm/fsmpb"
)

func newTLDRemoveCommand(a *cli.App, flags *cli.ConnFlags) *cobra.Command {
	var (
		reason, keyFile string
		deposit         []string
		withNames       bool
		yes             bool
	)
	cmd := &cobra.Command{
		Use:   "remove NAME",
		Short: "Remove an empty TLD, or a frozen one with its names",
		Long: `Removes a TLD. It must have no domains, hosts or open applications, and no DS record at the parent.
Its policy, lists and keys go, and no registrar is accredited for it any more. History stays, and so
does the serial: a TLD of the same name goes on where this one ended.

With --with-names, its domains and hosts are deleted too, which cannot be undone. The TLD must be
frozen, --deposit must be a full deposit that was written since, and a second person must approve. The
ledger, invoices and contacts stay. See docs/migration/leave.md.`,
		Example: "  cadastre tld remove test --reason 'the rehearsal is over'\n  cadastre tld remove example --with-names --deposit last-deposit --reason 'handed over'",
		Args:    cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			name, err := cli.ParseName(args[0])
			if err != nil {
				return err
			}
			if withNames != (len(deposit) > 0) || (keyFile != "" && !withNames) {
				return &cli.UsageError{Reason: "--with-names and --deposit need each other, and --pgp-key needs both"}
			}
			remove := &fsmpb.TLDRemove{Tld: name}
			what := "policy, lists and keys"
			if withNames {
				if remove.WithAllNamesInDeposit, err = escrowcmd.VerifyFullDeposit(a, name, deposit, keyFile); err != nil {
					return err
				}
				what = fmt.Sprintf("%d domains, %s", remove.GetWithAllNamesInDeposit().GetDomains(), what)
			}
			if !yes {
				if err := a.Confirm(fmt.Sprintf("Remove .%s with its %s?", name, what)); err != nil {
					return err
				}
			}
			command := &fsmpb.Command{Reason: reason, Body: &fsmpb.Command_TldRemove{TldRemove: remove}}
			return flags.CommitAndPrint(a, cmd, command, map[string]any{"tld": name}, fmt.Sprintf("Removed .%s.", name))
		},
	}
	cmd.Flags().BoolVar(&yes, "yes", false, "do not ask for confirmation")
	cmd.Flags().StringVar(&reason, "reason", "", "reason, recorded in the history")
	cmd.Flags().BoolVar(&withNames, "with-names", false, "delete its domains and hosts too")
	cmd.Flags().StringArrayVar(&deposit, "deposit", nil, "file or directory of the last full deposit (repeatable for its parts)")
	cmd.Flags().StringVar(&keyFile, "pgp-key", "", "file with the private OpenPGP key for which the deposit is encrypted")
	return cmd
}
