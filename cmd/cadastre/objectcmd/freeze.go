package objectcmd

import (
	"context"
	"fmt"
	"strings"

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
		tld, reason  string
		all, isAlone bool
	)
	cmd := &cobra.Command{
		Use:   "freeze on|off --tld TLD",
		Short: "Freeze or unfreeze changes by registrars",
		Long: `While a TLD is frozen (or all TLDs, with --all), registrars' changes are answered with 2400 (try
again later). Expiry, purges and automatic transfers wait too. Queries, poll messages, DNS and staff
commands still work.

A second level is frozen while its parent is, unless you give --without-second-levels. To open one level
early, run "freeze off" for that level. A level's own freeze lasts until you end it.`,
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
			if tld != "" {
				name, err := cli.ParseName(tld)
				if err != nil {
					return err
				}
				freeze.Tld = name
			}
			command := &fsmpb.Command{Reason: reason, Body: &fsmpb.Command_Freeze{Freeze: freeze}}
			return flags.WithAdmin(cmd, func(ctx context.Context, client *cli.Client) error {
				return sendFreeze(ctx, a, client, command, !all && !isAlone)
			})
		},
	}
	flags.AddFlags(cmd)
	cmd.Flags().StringVar(&tld, "tld", "", "the TLD")
	cmd.Flags().BoolVar(&all, "all", false, "everything")
	cmd.Flags().BoolVar(&isAlone, "without-second-levels", false, "with --tld: leave its second levels as they are")
	cmd.MarkFlagsMutuallyExclusive("all", "without-second-levels")
	cmd.Flags().StringVar(&reason, "reason", "", "reason, recorded in the history")
	return cmd
}

// sendFreeze begins or ends a freeze, and says what that has done to each zone.
func sendFreeze(ctx context.Context, a *cli.App, client *cli.Client, command *fsmpb.Command, withLevels bool) error {
	freeze := command.GetFreeze()
	before, err := client.ListTLDs(ctx, &clusterpb.ListTLDsRequest{})
	if err != nil {
		return cli.UserError(err)
	}
	var result *fsmpb.Result
	if withLevels && before.GetFeatureLevel() < registry.LevelReachesSecondLevels {
		result, err = copyFreezeAtLevel12(ctx, client, command, before.GetTlds())
	} else {
		freeze.WithSecondLevels = withLevels
		result, err = client.Commit(ctx, command)
	}
	if err != nil {
		return err
	}
	after, err := client.ListTLDs(ctx, &clusterpb.ListTLDsRequest{})
	if err != nil {
		return fmt.Errorf("the command has taken effect, but the zones cannot be listed: %w", cli.UserError(err))
	}
	outcome := compareFreezes(freeze, before.GetTlds(), after.GetTlds())
	return a.PrintResult(map[string]any{
		"tld": freeze.GetTld(), "frozen": outcome.isFrozen, "second_levels": outcome.changed, "still_frozen": outcome.stillFrozen,
		"raft_index": result.GetIndex(),
	}, strings.Join(outcome.lines, "\n"))
}

// freezeOutcome is what the beginning or the end of a freeze has done.
type freezeOutcome struct {
	// isFrozen is about the TLD that the command names.
	isFrozen bool
	// changed are the levels that were frozen or opened with it, and stillFrozen the zones that an end has left frozen.
	changed, stillFrozen []string
	lines                []string
}

func isFrozen(zone *clusterpb.TLD) bool {
	return zone.GetFrozenSinceMs() != 0 || zone.GetFrozenWith() != ""
}

func compareFreezes(freeze *fsmpb.Freeze, before, after []*clusterpb.TLD) freezeOutcome {
	out := freezeOutcome{isFrozen: freeze.GetOn(), changed: []string{}, stillFrozen: []string{}}
	verb := map[bool]string{true: " is frozen.", false: " goes on."}[freeze.GetOn()]
	tld := registry.DomainName(freeze.GetTld())
	wasFrozen := map[string]bool{}
	for _, zone := range before {
		wasFrozen[zone.GetName()] = isFrozen(zone)
	}
	first := "." + string(tld) + verb
	if tld == "" {
		first = "Everything" + verb
	}
	var others []string
	for _, zone := range after {
		name := zone.GetName()
		isCovered := tld == "" || registry.DomainName(name).IsBelow(tld)
		staysFrozen := isFrozen(zone) && !freeze.GetOn()
		switch {
		case name == string(tld) && staysFrozen:
			out.isFrozen = true
			out.stillFrozen = append(out.stillFrozen, name)
			first = fmt.Sprintf("The own freeze of .%s has ended. It stays frozen with .%s. To open it now, run this command again.", name, zone.GetFrozenWith())
		case !isCovered:
		case staysFrozen:
			out.stillFrozen = append(out.stillFrozen, name)
			others = append(others, fmt.Sprintf(".%s stays frozen. To open it, run: cadastre freeze off --tld %[1]s --reason TEXT", name))
		case isFrozen(zone) != wasFrozen[name]:
			out.changed = append(out.changed, name)
			others = append(others, "."+name+verb)
		}
	}
	out.lines = append([]string{first}, others...)
	return out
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
