package staffcmd

import (
	"context"
	"fmt"
	"slices"

	"github.com/spf13/cobra"

	"cadastre/cluster/clusterpb"
	"cadastre/cmd/cadastre/cli"
	"cadastre/fsm/fsmpb"
	"cadastre/internal/shellword"
)

func newCaseReleaseCommand(a *cli.App, flags *cli.ConnFlags) *cobra.Command {
	var (
		names        []string
		file, reason string
	)
	cmd := &cobra.Command{
		Use:   "release ID [lock|hold|redirect]",
		Short: "Take names out of a case, or undo one of its actions",
		Long: `With --name or -f, takes these names out of the case: they return to their registrars' settings, and
the case goes on for the others. With lock, hold or redirect instead, undoes that action for all
names of the case. A renewal cannot be undone.`,
		Example: `  cadastre case release 4-O-17 --name innocent.example --reason 'named in error'
  cadastre case release 4-O-17 hold --reason 'order lifted in part'`,
		Args: cobra.RangeArgs(1, 2),
		RunE: func(cmd *cobra.Command, args []string) error {
			switch hasMeasure := len(args) == 2; {
			case hasMeasure == (len(names) > 0 || file != ""):
				return &cli.UsageError{Reason: "give either names (--name or -f) or an action (lock, hold or redirect)"}
			case hasMeasure && !slices.Contains([]string{"lock", "hold", "redirect"}, args[1]):
				return &cli.UsageError{Reason: fmt.Sprintf("%s: want lock, hold or redirect", args[1])}
			case reason == "":
				return &cli.UsageError{Reason: "--reason is missing: registrars are told why"}
			case hasMeasure:
				return flags.WithAdmin(cmd, func(ctx context.Context, client *cli.Client) error {
					return liftMeasure(ctx, a, client, args[0], args[1], reason)
				})
			}
			if file != "" {
				listed, err := readCaseNames(a, file)
				if err != nil {
					return err
				}
				names = append(names, listed...)
			}
			return flags.WithAdmin(cmd, func(ctx context.Context, client *cli.Client) error {
				return releaseNames(ctx, a, client, args[0], names, reason)
			})
		},
	}
	f := cmd.Flags()
	f.StringSliceVar(&names, "name", nil, "domain to take out of the case (repeatable)")
	a.AddEncodingFlag(f)
	f.StringVarP(&file, "file", "f", "", "file with a domain on each line, or the CSV of \"cadastre domain list\"; - reads standard input")
	f.StringVar(&reason, "reason", "", "reason, which registrars see unless the case is secret")
	return cmd
}

func liftMeasure(ctx context.Context, a *cli.App, client *cli.Client, id, measure, reason string) error {
	release := &fsmpb.CaseRelease{Id: id, Lock: measure == "lock", Hold: measure == "hold", Redirect: measure == "redirect"}
	result, err := client.Commit(ctx, &fsmpb.Command{Reason: reason, Body: &fsmpb.Command_CaseRelease{CaseRelease: release}})
	if err != nil {
		return err
	}
	return a.PrintResult(map[string]any{"case": id, "lifted": measure, "raft_index": result.GetIndex()}, fmt.Sprintf("Lifted the %s of the case %s.", measure, id))
}

// releaseNames takes names out of a case. It checks all names before it sends any, since a long
// list is sent in parts.
func releaseNames(ctx context.Context, a *cli.App, client *cli.Client, id string, typed []string, reason string) error {
	inCase, err := namesOfCase(ctx, client, id)
	if err != nil {
		return err
	}
	names, err := namesToRelease(id, inCase, typed)
	if err != nil {
		return err
	}
	var waiting cli.PendingProposals
	list := cli.ListSender{Client: client, Parts: caseBatches(len(names)), Waiting: &waiting}
	sent := 0
	for part := range slices.Chunk(names, caseBatch) {
		_, err := list.Commit(ctx, &fsmpb.Command{Reason: reason, Body: &fsmpb.Command_CaseRelease{CaseRelease: &fsmpb.CaseRelease{Id: id, Names: part}}})
		if err != nil {
			if sent > 0 {
				return fmt.Errorf("after %d of %d names: %w", sent, len(names), err)
			}
			return err
		}
		sent += len(part)
	}
	if err := waiting.Err(); err != nil {
		return err
	}
	return a.PrintResult(map[string]any{"case": id, "released": len(names)}, fmt.Sprintf("Names taken out of the case %s: %d.", id, len(names)))
}

// namesToRelease returns the typed names in their ASCII form, each once. All have to be in the
// case.
func namesToRelease(id string, inCase []*clusterpb.CaseName, typed []string) (names []string, err error) {
	isInCase := map[string]bool{}
	for _, n := range inCase {
		isInCase[n.GetName()] = true
	}
	for _, text := range typed {
		name, err := cli.ParseName(text)
		if err != nil {
			return nil, err
		}
		if !isInCase[name] {
			return nil, fmt.Errorf("%s is not in the case %s, so no name was taken out; see: cadastre case show %s", name, id, shellword.Quote(id))
		}
		names = append(names, name)
	}
	slices.Sort(names)
	return slices.Compact(names), nil
}
