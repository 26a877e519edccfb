package tldcmd

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"cadastre/admin/labellist"
	"cadastre/cluster/clusterpb"
	"cadastre/cmd/cadastre/cli"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/registry/policy"
)

// reservedLoading holds the flags of "reserved load".
type reservedLoading struct {
	tlds                             []string
	file, fromTLD, className, reason string
	withoutSecondLevels              bool
}

// reservedLabels are labels of one class. Class 0 leaves a listed label in the class that it has.
type reservedLabels struct {
	class  registry.ReservedClass
	labels []string
}

func newReservedLoadCommand(a *cli.App, flags *cli.ConnFlags) *cobra.Command {
	var how reservedLoading
	cmd := &cobra.Command{
		Use:   "load -f FILE --tld TLD",
		Short: "Reserve labels",
		Long: `Reads a label from each line, or from the column "label" of a table; empty lines and those that begin
with # are left out. A whole name under the first TLD, capitals, and letters of any script stand for the
label that is meant. All of it is checked before any is sent; then batches of up to 500 are applied one
after another. Names that are registered stay so.

Labels that are new to a TLD are added to its second levels too, unless you give --without-second-levels.
A level keeps the class of a label that it has. To give a level labels that its parent has already, name
the level with --tld.

A line may also be a pattern on the ASCII form of a label, in which ? stands for one character and *
for any number: ?? or bank* or *casino*. A TLD may have ` + strconv.Itoa(policy.MaxPatterns) + ` patterns.

Without --class, new labels become reserved, and labels that are on the list keep their class.`,
		Example: "  cadastre reserved load -f reserved.txt --tld example\n" +
			"  cadastre reserved load -f offensive.txt --tld example --class blocked\n  cadastre reserved load --from-tld example --tld co.example",
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if err := how.parseTLDs(); err != nil {
				return err
			}
			lists, err := how.readFile(a)
			if err != nil {
				return err
			}
			return flags.WithAdmin(cmd, func(ctx context.Context, client *cli.Client) error {
				if how.fromTLD != "" {
					if lists, err = readReservedClasses(ctx, client, how.fromTLD); err != nil {
						return err
					}
				}
				for _, tld := range how.tlds {
					if err := requireRoomForPatterns(ctx, client, tld, allLabels(lists)); err != nil {
						return err
					}
				}
				zones, err := client.ListTLDs(ctx, &clusterpb.ListTLDsRequest{})
				if err != nil {
					return cli.UserError(err)
				}
				return how.load(cmd.Context(), a, client, lists, zones)
			})
		},
	}
	f := cmd.Flags()
	f.StringSliceVar(&how.tlds, "tld", nil, "the TLD or second level (repeatable)")
	f.StringVarP(&how.file, "file", "f", "", "the list; - reads standard input")
	f.StringVar(&how.fromTLD, "from-tld", "", "copy the loaded list of this TLD, with its classes, instead of -f")
	f.StringVar(&how.reason, "reason", "", "reason, recorded in the log")
	f.StringVar(&how.className, "class", "", "reserved, which an allocation token opens, or blocked, which none does")
	f.BoolVar(&how.withoutSecondLevels, "without-second-levels", false, "do not add the new labels to the second levels of the TLD")
	a.AddEncodingFlag(f)
	cmd.MarkFlagsMutuallyExclusive("from-tld", "file")
	cmd.MarkFlagsMutuallyExclusive("from-tld", "class")
	return cmd
}

// parseTLDs replaces the names of the TLDs with their stored forms, each once.
func (how *reservedLoading) parseTLDs() error {
	if len(how.tlds) == 0 {
		return &cli.UsageError{Reason: "--tld TLD is required"}
	}
	var tlds []string
	for _, text := range how.tlds {
		name, err := registry.ParseTypedName(strings.TrimPrefix(text, "."))
		if err != nil {
			return fmt.Errorf("--tld: %w", err)
		}
		if !slices.Contains(tlds, string(name)) {
			tlds = append(tlds, string(name))
		}
	}
	how.tlds = tlds
	if how.fromTLD == "" {
		return nil
	}
	source, err := registry.ParseTypedName(strings.TrimPrefix(how.fromTLD, "."))
	if err != nil {
		return fmt.Errorf("--from-tld: %w", err)
	}
	how.fromTLD = string(source)
	return nil
}

// readFile returns no list if the labels come from another TLD.
func (how *reservedLoading) readFile(a *cli.App) ([]reservedLabels, error) {
	if how.fromTLD != "" {
		return nil, nil
	}
	if how.file == "" {
		return nil, &cli.UsageError{Reason: "-f FILE is required"}
	}
	class, err := registry.ParseReservedClass(how.className)
	if err != nil {
		return nil, &cli.UsageError{Reason: "--class " + how.className + ": want reserved or blocked"}
	}
	labels, err := readLabelFile(a, how.file, registry.DomainName(how.tlds[0]))
	return []reservedLabels{{class: class, labels: labels}}, err
}

// listOtherLevels returns the zones below the TLDs that the command does not name.
func (how *reservedLoading) listOtherLevels(zones *clusterpb.ListTLDsResponse) (levels []string) {
	for _, zone := range zones.GetTlds() {
		isAbove := func(tld string) bool { return registry.DomainName(zone.GetName()).IsBelow(registry.DomainName(tld)) }
		if slices.ContainsFunc(how.tlds, isAbove) && !slices.Contains(how.tlds, zone.GetName()) {
			levels = append(levels, zone.GetName())
		}
	}
	return levels
}

func (how *reservedLoading) load(
	ctx context.Context, a *cli.App, client *cli.Client, lists []reservedLabels, zones *clusterpb.ListTLDsResponse,
) error {
	levels := how.listOtherLevels(zones)
	reachesLevels := len(levels) > 0 && !how.withoutSecondLevels && zones.GetFeatureLevel() >= registry.LevelReachesSecondLevels
	reached := []string{}
	for _, level := range levels {
		if reachesLevels {
			reached = append(reached, level)
			a.Printf("%s gets the labels that are new to its parent. To free one there, run: cadastre reserved remove LABEL --tld %[1]s\n", level)
		} else {
			a.Printf("%s does not get these labels. To reserve them there too, repeat the command with --tld %[1]s.\n", level)
		}
	}
	var waiting cli.PendingProposals
	for _, tld := range how.tlds {
		to := reservedTarget{tld: tld, withSecondLevels: reachesLevels}
		if err := loadReserved(ctx, client, to, lists, how.reason, &waiting); err != nil {
			return fmt.Errorf(".%s: %w", tld, err)
		}
	}
	if err := waiting.Err(); err != nil {
		return err
	}
	count := len(allLabels(lists))
	return a.PrintResult(map[string]any{"tld": how.tlds[0], "tlds": how.tlds, "second_levels": reached, "labels": count},
		fmt.Sprintf("%d labels %s under .%s.", count, cmp.Or(how.className, "reserved"), strings.Join(how.tlds, ", .")))
}

// reservedTarget says which lists get labels.
type reservedTarget struct {
	tld              string
	withSecondLevels bool
}

func allLabels(lists []reservedLabels) (labels []string) {
	for _, list := range lists {
		labels = append(labels, list.labels...)
	}
	return labels
}

// loadReserved adds labels to the list of a TLD, as commitBatches does.
func loadReserved(ctx context.Context, client *cli.Client, to reservedTarget, lists []reservedLabels, reason string, waiting *cli.PendingProposals) error {
	for _, list := range lists {
		err := commitBatches(ctx, client, len(list.labels), reason, waiting, func(first, end int) *fsmpb.Command {
			load := &fsmpb.ReservedLoad{Tld: to.tld, Labels: list.labels[first:end], Class: uint32(list.class), WithSecondLevels: to.withSecondLevels}
			return &fsmpb.Command{Body: &fsmpb.Command_ReservedLoad{ReservedLoad: load}}
		})
		if err != nil {
			return err
		}
	}
	return nil
}

// readReservedClasses returns the loaded list of a TLD for a copy, in which no blocked label becomes merely reserved.
func readReservedClasses(ctx context.Context, client *cli.Client, tld string) ([]reservedLabels, error) {
	listed, err := readLabels(ctx, client, tld, true)
	if err != nil {
		return nil, err
	}
	blocked := reservedLabels{class: registry.ClassBlocked}
	var others reservedLabels
	for _, entry := range listed {
		if entry.Class == registry.ClassBlocked.String() {
			blocked.labels = append(blocked.labels, entry.Label)
		} else {
			others.labels = append(others.labels, entry.Label)
		}
	}
	return slices.DeleteFunc([]reservedLabels{blocked, others}, func(list reservedLabels) bool { return len(list.labels) == 0 }), nil
}

// requireRoomForPatterns refuses an unknown TLD, or too many patterns, before the first batch is sent.
func requireRoomForPatterns(ctx context.Context, client *cli.Client, name string, labels []string) error {
	current, err := client.GetTLD(ctx, &clusterpb.GetTLDRequest{Name: name})
	if err != nil {
		return cli.UserError(err)
	}
	if !slices.ContainsFunc(labels, registry.IsLabelPattern) {
		return nil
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
