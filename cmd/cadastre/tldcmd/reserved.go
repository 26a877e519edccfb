package tldcmd

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strconv"

	"github.com/spf13/cobra"

	"cadastre/admin/labellist"
	"cadastre/cluster/clusterpb"
	"cadastre/cmd/cadastre/cli"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/registry/policy"
)

// NewReservedCommand returns the command "reserved".
func NewReservedCommand(a *cli.App) *cobra.Command {
	flags := &cli.ConnFlags{}
	cmd := &cobra.Command{
		Use:     "reserved",
		Short:   "Load, list and remove reserved labels of a TLD",
		Long:    "Reserved labels can be registered only with an allocation token, and blocked ones not at all. The list\nmay have any number of labels, and also patterns; the policy file can reserve more.",
		Example: "  cadastre reserved load -f reserved.txt --tld example\n  cadastre reserved list --tld example",
	}
	flags.AddFlags(cmd)
	cmd.AddCommand(newReservedLoadCommand(a, flags), newListLabelsCommand(a, flags, true), newRemoveLabelsCommand(a, flags, true))
	return cmd
}

func newReservedLoadCommand(a *cli.App, flags *cli.ConnFlags) *cobra.Command {
	var list listFlags
	var className string
	cmd := &cobra.Command{
		Use:   "load -f FILE --tld TLD",
		Short: "Reserve labels",
		Long: `Reads a label from each line, or from the column "label" of a table; empty lines and those that begin
with # are left out. A whole name, capitals, and letters of any script stand for the label that is
meant. All of it is checked before any is sent; then batches of up to 500 are applied one after another.
Names that are registered stay so.

A line may also be a pattern on the ASCII form of a label, in which ? stands for one character and *
for any number: ?? or bank* or *casino*. A TLD may have ` + strconv.Itoa(policy.MaxPatterns) + ` patterns.

Without --class, new labels become reserved, and labels that are on the list keep their class.`,
		Example: "  cadastre reserved load -f reserved.txt --tld example\n  cadastre reserved load -f offensive.txt --tld example --class blocked",
		Args:    cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if err := list.require(true); err != nil {
				return err
			}
			class, err := registry.ParseReservedClass(className)
			if err != nil {
				return &cli.UsageError{Reason: "--class " + className + ": want reserved or blocked"}
			}
			labels, err := readLabelFile(a, list.file, registry.DomainName(list.tld))
			if err != nil {
				return err
			}
			return flags.WithAdmin(cmd, func(ctx context.Context, client *cli.Client) error {
				if err := requireRoomForPatterns(ctx, client, list.tld, labels); err != nil {
					return err
				}
				return sendBatches(cmd.Context(), a, client, &list, len(labels), cmp.Or(className, "reserved"), func(from, to int) *fsmpb.Command {
					return &fsmpb.Command{Body: &fsmpb.Command_ReservedLoad{ReservedLoad: &fsmpb.ReservedLoad{Tld: list.tld, Labels: labels[from:to], Class: uint32(class)}}}
				})
			})
		},
	}
	list.register(cmd, true)
	a.AddEncodingFlag(cmd.Flags())
	cmd.Flags().StringVar(&className, "class", "", "reserved, which an allocation token opens, or blocked, which none does")
	return cmd
}

// requireRoomForPatterns refuses too many patterns before the first batch is sent.
func requireRoomForPatterns(ctx context.Context, client *cli.Client, name string, labels []string) error {
	if !slices.ContainsFunc(labels, registry.IsLabelPattern) {
		return nil
	}
	current, err := client.GetTLD(ctx, &clusterpb.GetTLDRequest{Name: name})
	if err != nil {
		return cli.UserError(err)
	}
	tld := tldOfProto(current)
	if err := addListedPatterns(ctx, client, tld); err != nil {
		return err
	}
	if err := labellist.CheckRoom(tld, labels); err != nil {
		return fmt.Errorf("%w; nothing was changed", err)
	}
	return nil
}

// addListedPatterns gives the TLD the patterns of its reserved list.
func addListedPatterns(ctx context.Context, client *cli.Client, tld *registry.TLD) error {
	listed, err := readLabels(ctx, client, string(tld.Name), true)
	for _, entry := range listed {
		if registry.IsLabelPattern(entry.Label) {
			tld.ReservedPatterns = append(tld.ReservedPatterns, registry.ReservedLabel{Label: entry.Label})
		}
	}
	return err
}

func readLabelFile(a *cli.App, file string, tld registry.DomainName) ([]string, error) {
	in, closeFile, err := a.OpenList(file)
	if err != nil {
		return nil, err
	}
	defer closeFile()
	labels, notes, err := labellist.ReadReserved(in, file, tld)
	a.PrintNotes(notes)
	return labels, err
}
