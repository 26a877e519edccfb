package tldcmd

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"cadastre/admin/labellist"
	"cadastre/cluster/clusterpb"
	"cadastre/cmd/cadastre/cli"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/registry/policy/document"
)

// listFlags are those of the verbs on lists of labels.
type listFlags struct{ tld, file, reason string }

func (l *listFlags) register(cmd *cobra.Command, withFile bool) {
	cmd.Flags().StringVar(&l.tld, "tld", "", "the TLD")
	if withFile {
		cmd.Flags().StringVarP(&l.file, "file", "f", "", "the list; - reads standard input")
	}
	cmd.Flags().StringVar(&l.reason, "reason", "", "reason, recorded in the log")
}

func (l *listFlags) require(withFile bool) error {
	switch {
	case l.tld == "":
		return &cli.UsageError{Reason: "--tld TLD is required"}
	case withFile && l.file == "":
		return &cli.UsageError{Reason: "-f FILE is required"}
	}
	name, err := registry.ParseTypedName(strings.TrimPrefix(l.tld, "."))
	if err != nil {
		return fmt.Errorf("--tld: %w", err)
	}
	l.tld = string(name)
	return nil
}

// sendBatches has commands for all the names applied, and prints the result.
func sendBatches(ctx context.Context, a *cli.App, client *cli.Client, list *listFlags, count int, done string, command func(from, to int) *fsmpb.Command) error {
	var waiting cli.PendingProposals
	if err := commitBatches(ctx, client, count, list.reason, &waiting, command); err != nil {
		return err
	}
	if err := waiting.Err(); err != nil {
		return err
	}
	return a.PrintResult(map[string]any{"tld": list.tld, "labels": count}, fmt.Sprintf("%d labels %s under .%s.", count, done, list.tld))
}

// commitBatches sends one batch after another, and its error says how far it came. If the list takes a second person, it is added
// to waiting. Each batch has the usual time limit. A long list takes more than that in all, so its ctx must have none.
func commitBatches(ctx context.Context, client *cli.Client, count int, reason string, waiting *cli.PendingProposals, command func(from, to int) *fsmpb.Command) error {
	list := cli.ListSender{Client: client, Parts: labellist.BatchCount(count), Waiting: waiting}
	for from, to := range labellist.Batches(count) {
		c := command(from, to)
		c.Reason = reason
		if _, err := list.Commit(ctx, c); err != nil {
			if len(*waiting) > 0 {
				return fmt.Errorf("only %d of %d labels were proposed; take back proposal %s, and send the list again: %w", from, count, strings.Join(*waiting, " "), err)
			}
			return fmt.Errorf("%d of %d labels are done: %w", from, count, err)
		}
	}
	return nil
}

func newListLabelsCommand(a *cli.App, flags *cli.ConnFlags, reserved bool) *cobra.Command {
	var tld, class string
	name, short := "premium", "List the premium names"
	if reserved {
		name, short = "reserved", "List the reserved labels"
	}
	cmd := &cobra.Command{
		Use:     "list --tld TLD",
		Short:   short,
		Long:    "Lists what is on the list of the TLD, by label. What the policy file names is shown by: cadastre tld show.",
		Example: fmt.Sprintf("  cadastre %s list --tld example", name),
		Args:    cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if tld == "" {
				return &cli.UsageError{Reason: "--tld TLD is required"}
			}
			if _, err := registry.ParseReservedClass(class); err != nil {
				return &cli.UsageError{Reason: "--class " + class + ": want reserved or blocked"}
			}
			return flags.WithAdmin(cmd, func(ctx context.Context, client *cli.Client) error {
				names, err := readLabels(ctx, client, tld, reserved)
				if err != nil {
					return err
				}
				cli.SortNames(a, names, func(n document.PremiumName) string { return n.Label })
				if reserved {
					names = slices.DeleteFunc(names, func(n document.PremiumName) bool { return class != "" && n.Class != class })
					labels := make([]string, 0, len(names))
					for _, n := range names {
						labels = append(labels, n.Label)
					}
					rows := labelRows(a, names, true)
					return a.PrintList(labels, rows, a.FormatNameTable(rows))
				}
				rows := labelRows(a, names, false)
				return a.PrintList(names, rows, a.FormatNameTable(rows))
			})
		},
	}
	cmd.Flags().StringVar(&tld, "tld", "", "the TLD")
	if reserved {
		cmd.Flags().StringVar(&class, "class", "", "list only this class: reserved or blocked")
	}
	return a.WithSortFlag(cmd)
}

func readLabels(ctx context.Context, client *cli.Client, tld string, reserved bool) ([]document.PremiumName, error) {
	names := []document.PremiumName{}
	request := &clusterpb.ListLabelsRequest{Tld: tld, Reserved: reserved}
	for {
		page, err := client.ListLabels(ctx, request)
		if err != nil {
			return nil, cli.UserError(err)
		}
		for _, p := range page.GetNames() {
			request.After = p.GetLabel()
			if reserved {
				names = append(names, document.PremiumName{Label: p.GetLabel(), Class: cmp.Or(p.GetClass(), registry.ClassReserved.String())})
				continue
			}
			names = append(names, document.PremiumName{Label: p.GetLabel(), Class: p.GetClass(),
				CreatePrice:  registry.FormatAmount(p.GetCreatePriceMinor(), page.GetCurrency()),
				RenewPrice:   registry.FormatAmount(p.GetRenewPriceMinor(), page.GetCurrency()),
				RestorePrice: registry.FormatAmount(p.GetRestorePriceMinor(), page.GetCurrency())})
		}
		if !page.GetMore() {
			return names, nil
		}
	}
}

func labelRows(a *cli.App, names []document.PremiumName, reserved bool) [][]string {
	rows := [][]string{{"LABEL", "CLASS", "CREATE", "RENEW", "RESTORE"}}
	if reserved {
		rows = [][]string{{"LABEL"}}
		if a.CSV || slices.ContainsFunc(names, func(n document.PremiumName) bool { return n.Class == registry.ClassBlocked.String() }) {
			rows[0] = append(rows[0], "CLASS")
		}
	}
	for _, n := range names {
		row := []string{n.Label, n.Class, n.CreatePrice, n.RenewPrice, n.RestorePrice}
		rows = append(rows, row[:len(rows[0])])
	}
	return rows
}

func newRemoveLabelsCommand(a *cli.App, flags *cli.ConnFlags, reserved bool) *cobra.Command {
	var list listFlags
	name := "premium"
	if reserved {
		name = "reserved"
	}
	cmd := &cobra.Command{
		Use:     "remove LABEL... --tld TLD",
		Short:   "Remove labels from the list",
		Long:    "Takes labels off the list of the TLD, and not off those of its second levels. One that is not on it is an error, and nothing of its batch of up to 500 is done then.",
		Example: fmt.Sprintf("  cadastre %s remove gold silver --tld example", name),
		Args:    cobra.MinimumNArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			if err := list.require(false); err != nil {
				return err
			}
			parse := document.ParseLabel
			if reserved {
				parse = document.ParseReservedLabel
			}
			for i := range args {
				label, err := parse(args[i], registry.DomainName(list.tld))
				if err != nil {
					return err
				}
				args[i] = label
			}
			return flags.WithAdmin(cmd, func(ctx context.Context, client *cli.Client) error {
				return sendBatches(ctx, a, client, &list, len(args), "removed", func(from, to int) *fsmpb.Command {
					if reserved {
						return &fsmpb.Command{Body: &fsmpb.Command_ReservedRemove{ReservedRemove: &fsmpb.ReservedRemove{Tld: list.tld, Labels: args[from:to]}}}
					}
					return &fsmpb.Command{Body: &fsmpb.Command_PremiumRemove{PremiumRemove: &fsmpb.PremiumRemove{Tld: list.tld, Labels: args[from:to]}}}
				})
			})
		},
	}
	list.register(cmd, false)
	return cmd
}
