package objectcmd

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"cadastre/admin/jsondoc"
	"cadastre/cluster/clusterpb"
	"cadastre/cmd/cadastre/cli"
	"cadastre/internal/shellword"
	"cadastre/query/history"
	"cadastre/query/typed"
)

// factText shows amounts of money as people write them.
func factText(f jsondoc.Fact) string {
	shown := history.Fact(f).Readable("") // a version of a name does not say what its currency is
	return shown.Name + ": " + cli.Printable(shown.Value)
}

// NewHistoryCommand returns the command "history".
func NewHistoryCommand(a *cli.App) *cobra.Command {
	flags := &cli.ConnFlags{}
	cmd := &cobra.Command{
		Use:   "history NAME",
		Short: "Show every change of a domain, host, contact, registrar, TLD or other object",
		Long: `Shows each change of an object: who made it, when, with which command and why, and what changed.
This includes deleted objects whose name may have been registered again.

NAME is the name of a domain, host or TLD, the id of a contact, organisation or registrar, or the
ROID of any object, such as an application or a maintenance.`,
		Example: "  cadastre history example.example\n  cadastre history registrar-a",
		Args:    cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			return flags.WithAdmin(cmd, func(ctx context.Context, client *cli.Client) error {
				versions, err := readHistory(ctx, client, &clusterpb.HistoryRequest{Name: args[0]})
				if err != nil {
					return err
				}
				return a.PrintResult(versions, historyText(versions))
			})
		},
	}
	flags.AddFlags(cmd)
	return cmd
}

// NewShowCommand returns the command "show".
func NewShowCommand(a *cli.App) *cobra.Command {
	flags := &cli.ConnFlags{}
	var at string
	cmd := &cobra.Command{
		Use:   "show NAME [--at TIME]",
		Short: "Show a domain, host, contact, registrar, TLD or other object as it was at a time",
		Long:  "Shows what the objects of a name were like at an instant, from the history. NAME is as for \"cadastre history\".",
		Example: "  cadastre show example.example --at 2027-03-01T12:00:00Z\n" +
			"  cadastre show example.example --at 2027-03-01 --json",
		Args: cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			var atMs int64
			if cmd.Flags().Changed("at") {
				instant, err := typed.Instant(at)
				if err != nil {
					return &cli.UsageError{Reason: fmt.Sprintf("--at: %v", err)}
				}
				atMs = instant.UnixMilli()
			}
			return flags.WithAdmin(cmd, func(ctx context.Context, client *cli.Client) error {
				if at == "" {
					clock, err := client.ClockGet(ctx, &clusterpb.ClockGetRequest{})
					if err != nil {
						return cli.UserError(err)
					}
					atMs = clock.GetTimeMs()
					at = cli.FormatTime(atMs)
				}
				versions, err := readHistory(ctx, client, &clusterpb.HistoryRequest{Name: args[0], AtMs: atMs})
				if err != nil {
					return err
				}
				if len(versions) == 0 {
					return fmt.Errorf("there was no domain, contact, registrar or other object %s at %s; see: cadastre history %s", args[0], at, shellword.Quote(args[0]))
				}
				return a.PrintResult(versions, shownText(versions))
			})
		},
	}
	flags.AddFlags(cmd)
	cmd.Flags().StringVar(&at, "at", "", "the time, such as 2027-03-01T12:00:00Z or a date (default: now)")
	return cmd
}

func readHistory(ctx context.Context, client *cli.Client, request *clusterpb.HistoryRequest) ([]jsondoc.Version, error) {
	var err error
	if request.Name, err = cli.ParseKey(request.GetName()); err != nil {
		return nil, err
	}
	stream, err := client.History(ctx, request)
	if err != nil {
		return nil, cli.UserError(err)
	}
	versions := []jsondoc.Version{}
	for {
		chunk, err := cli.NextChunk(stream)
		if err != nil {
			return nil, err
		}
		for _, v := range chunk.GetVersions() {
			versions = append(versions, jsondoc.VersionOf(v))
		}
		if chunk.GetDone() {
			return versions, nil
		}
	}
}

// historyText lists the versions of each object with the facts that became different.
func historyText(versions []jsondoc.Version) string {
	var b strings.Builder
	var before []jsondoc.Fact
	roid := ""
	for i := range versions {
		v := &versions[i]
		if v.ROID == "" {
			fmt.Fprintf(&b, "\nnote of %s by %s: %s  (number %d)\n", v.At, cli.Printable(v.Actor), cli.Printable(v.Reason), v.Note)
			continue
		}
		if v.ROID != roid {
			if roid != "" {
				b.WriteString("\n")
			}
			fmt.Fprintf(&b, "%s %s (%s)\n", v.Kind, v.Name, v.ROID)
			before, roid = nil, v.ROID
		}
		fmt.Fprintf(&b, "  %s  %s by %s %s  svTRID %s", v.At, v.Verb, v.ActorKind, cli.Printable(cli.FormatActor(v.Actor, v.Person)), v.SvTRID)
		if v.ClTRID != "" {
			fmt.Fprintf(&b, "  clTRID %s", cli.Printable(v.ClTRID))
		}
		if v.Reason != "" {
			fmt.Fprintf(&b, "  because: %s", cli.Printable(v.Reason))
		}
		if v.Approver != "" {
			fmt.Fprintf(&b, "  approved by %s", cli.Printable(v.Approver))
		}
		b.WriteString("\n")
		if v.Deleted {
			b.WriteString("    deleted\n")
		} else {
			writeChanges(&b, before, v.Facts)
		}
		// What was paid in belongs to its change, and does not last.
		before = slices.DeleteFunc(slices.Clone(v.Facts), func(f jsondoc.Fact) bool { return f.Name == "deposit_minor" })
	}
	return b.String()
}

// writeChanges writes the facts that left and those that came.
func writeChanges(b *strings.Builder, before, after []jsondoc.Fact) {
	has := func(list []jsondoc.Fact, f jsondoc.Fact) bool {
		for _, other := range list {
			if other == f {
				return true
			}
		}
		return false
	}
	for _, f := range before {
		if !has(after, f) {
			fmt.Fprintf(b, "    - %s\n", factText(f))
		}
	}
	for _, f := range after {
		if !has(before, f) {
			fmt.Fprintf(b, "    + %s\n", factText(f))
		}
	}
}

func shownText(versions []jsondoc.Version) string {
	var b strings.Builder
	for i := range versions {
		v := &versions[i]
		fmt.Fprintf(&b, "%s %s (%s), since %s by %s of %s %s\n", v.Kind, v.Name, v.ROID, v.At, v.Verb, v.ActorKind, v.Actor)
		for _, f := range v.Facts {
			fmt.Fprintf(&b, "  %s\n", factText(f))
		}
	}
	return b.String()
}
