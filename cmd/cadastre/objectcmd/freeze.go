package objectcmd

import (
	"context"
	"errors"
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
commands still work. The freeze of a TLD, and its end, also cover the second levels. A level that was
frozen before the TLD stays frozen.`,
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
				var levels []string
				if !all && !isAlone {
					list, err := client.ListTLDs(ctx, &clusterpb.ListTLDsRequest{})
					if err != nil {
						return cli.UserError(err)
					}
					levels = levelsCoveredBy(a, freeze, list.GetTlds())
				}
				result, refusal := client.Commit(ctx, command)
				if isInEffect := freeze.GetOn() && errors.Is(refusal, registry.CodeStatusProhibits); refusal != nil && !isInEffect {
					return refusal
				}
				levels, err := freezeLevels(ctx, client, levels, freeze.GetOn(), reason)
				if err != nil {
					return fmt.Errorf("%s%s But %w", what, text, err)
				}
				if refusal != nil && len(levels) == 0 {
					return refusal
				}
				lines := what + text
				for _, level := range levels {
					lines += "\n." + level + text
				}
				return a.PrintResult(map[string]any{"tld": freeze.GetTld(), "frozen": freeze.GetOn(), "second_levels": levels, "raft_index": result.GetIndex()}, lines)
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

// levelsCoveredBy returns the zones below a TLD that its freeze, or the end of it, is to reach.
func levelsCoveredBy(a *cli.App, freeze *fsmpb.Freeze, zones []*clusterpb.TLD) (levels []string) {
	var sinceMs int64
	for _, zone := range zones {
		if zone.GetName() == freeze.GetTld() {
			sinceMs = zone.GetFrozenSinceMs()
		}
	}
	for _, zone := range zones {
		switch {
		case !registry.DomainName(zone.GetName()).IsBelow(registry.DomainName(freeze.GetTld())):
		case !freeze.GetOn() && zone.GetFrozenSinceMs() != 0 && zone.GetFrozenSinceMs() < sinceMs:
			a.Printf(".%s was frozen before .%s, and stays frozen.\n", zone.GetName(), freeze.GetTld())
		default:
			levels = append(levels, zone.GetName())
		}
	}
	return levels
}

// freezeLevels begins or ends the freezes of the levels, and returns those that were not in that state already.
func freezeLevels(ctx context.Context, client *cli.Client, levels []string, on bool, reason string) ([]string, error) {
	changed := []string{}
	var failures []string
	for _, level := range levels {
		_, err := client.Commit(ctx, &fsmpb.Command{Reason: reason, Body: &fsmpb.Command_Freeze{Freeze: &fsmpb.Freeze{Tld: level, On: on}}})
		switch {
		case err == nil:
			changed = append(changed, level)
		case !errors.Is(err, registry.CodeStatusProhibits):
			failures = append(failures, fmt.Sprintf("--tld %s (%v)", level, err))
		}
	}
	if len(failures) > 0 {
		return nil, fmt.Errorf("you must repeat the command with %s", strings.Join(failures, " and with "))
	}
	return changed, nil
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
