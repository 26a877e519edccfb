package staffcmd

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"cadastre/cluster/clusterpb"
	"cadastre/cmd/cadastre/cli"
	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	"cadastre/internal/tomlfile"
	"cadastre/registry"
)

// NewApprovalCommand returns the command "approval".
func NewApprovalCommand(a *cli.App) *cobra.Command {
	flags := &cli.ConnFlags{}
	cmd := &cobra.Command{
		Use:   "approval",
		Short: "Manage two-person approval",
		Long: `With two-person approval, selected commands wait until a second staff user approves them. Such a
command prints the number of its proposal and exits with status 3. Anybody who may run the command
may approve it, except its author.`,
		Example: "  cadastre approval list\n  cadastre approval approve 7",
	}
	flags.AddFlags(cmd)
	cmd.AddCommand(newApprovalRulesCommand(a, flags), newApprovalListCommand(a, flags),
		newApprovalShowCommand(a, flags), newApprovalDecideCommand(a, flags, true), newApprovalDecideCommand(a, flags, false))
	return cmd
}

// ApprovalRulesDocument is the file that says which commands need the approval of a second person.
type ApprovalRulesDocument struct {
	SecondPerson []string `toml:"second_person" json:"second_person"`
	ListRows     uint32   `toml:"list_rows" json:"list_rows"`
	Money        string   `toml:"money" json:"money"`
	LapseDays    uint32   `toml:"lapse_days" json:"lapse_days"`
}

func newApprovalRulesCommand(a *cli.App, flags *cli.ConnFlags) *cobra.Command {
	var file, reason string
	cmd := &cobra.Command{
		Use:   "rules",
		Short: "Show or set which commands need a second person",
		Long: `Without -f, prints the current rules in the format of the file. By default the list is empty, and no
command needs approval:

    second_person = ['unlock', 'hold', 'names', 'tld', 'lists', 'money', 'people', 'keys', 'nodes']
    list_rows = 50      # lists: this many labels or more; a value above 250 counts as 250
    money = '1000.00'   # money: this amount or more
    lapse_days = 7      # how long a proposal waits

unlock  removing server statuses             names   domain transfer, delete and set, registrar move
hold    serverHold, also by a case           people  roles, and these rules
tld     policies                             keys    keys of zones
lists   premium and reserved labels          nodes   nodes, CAs, revocations`,
		Example: "  cadastre approval rules -f approvals.toml",
		Args:    cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			return flags.WithAdmin(cmd, func(ctx context.Context, client *cli.Client) error {
				if file == "" {
					if reason != "" {
						return &cli.UsageError{Reason: "--reason goes with -f: without a file nothing is changed"}
					}
					response, err := client.ListProposals(ctx, &clusterpb.ListProposalsRequest{RulesOnly: true})
					if err != nil {
						return cli.UserError(err)
					}
					return showRules(a, response.GetRules())
				}
				rules, err := readApprovalRules(a, file)
				if err != nil {
					return err
				}
				if _, err := client.Commit(ctx, &fsmpb.Command{Reason: reason, Body: &fsmpb.Command_ApprovalRules{ApprovalRules: rules}}); err != nil {
					return err
				}
				return showRules(a, rules)
			})
		},
	}
	cmd.Flags().StringVarP(&file, "file", "f", "", "the rules, TOML; - reads standard input")
	cmd.Flags().StringVar(&reason, "reason", "", "reason, recorded in the history")
	return cmd
}

func readApprovalRules(a *cli.App, file string) (*fsmpb.ApprovalRules, error) {
	in, closeFile, err := a.OpenInput(file)
	if err != nil {
		return nil, fmt.Errorf("read the rules: %w", err)
	}
	defer closeFile()
	name := cli.InputName(file)
	var document ApprovalRulesDocument
	if err := tomlfile.Decode(in, name, &document); err != nil {
		return nil, err
	}
	if document.SecondPerson == nil {
		return nil, fmt.Errorf("%s has no second_person, so nothing was changed: list the rules, or write second_person = [] to ask nobody", name)
	}
	rules := &fsmpb.ApprovalRules{ListRows: document.ListRows, LapseDays: document.LapseDays}
	for _, text := range document.SecondPerson {
		group, err := registry.ParseApprovalGroup(text)
		if err != nil {
			return nil, err
		}
		rules.Groups = append(rules.Groups, uint32(group))
	}
	if document.Money != "" {
		if rules.MoneyMinor, err = registry.ParseAmount(document.Money, ""); err != nil {
			return nil, err
		}
	}
	return rules, nil
}

func showRules(a *cli.App, rules *fsmpb.ApprovalRules) error {
	document := ApprovalRulesDocument{SecondPerson: []string{}, ListRows: rules.GetListRows(), Money: registry.Hundredths.Format(rules.GetMoneyMinor()),
		LapseDays: cmp.Or(rules.GetLapseDays(), 7)}
	var quoted []string
	for _, group := range rules.GetGroups() {
		name := registry.ApprovalGroup(group).String()
		document.SecondPerson = append(document.SecondPerson, name)
		quoted = append(quoted, "'"+name+"'")
	}
	return a.PrintResult(document,
		fmt.Sprintf("second_person = [%s]\nlist_rows = %d\nmoney = '%s'\nlapse_days = %d",
			strings.Join(quoted, ", "), document.ListRows, document.Money, document.LapseDays))
}

func proposalNumber(text string) (uint64, error) {
	number, err := strconv.ParseUint(text, 10, 64)
	if err != nil || number == 0 {
		return 0, &cli.UsageError{Reason: fmt.Sprintf("%s is not the number of a proposal", text)}
	}
	return number, nil
}

func newApprovalDecideCommand(a *cli.App, flags *cli.ConnFlags, approve bool) *cobra.Command {
	var (
		reason string
		undone bool
	)
	cmd := &cobra.Command{
		Use:   "approve NUMBER...",
		Short: "Approve and run somebody else's proposals",
		Long: `Runs each proposed command now, in its author's name. If its object has changed since, or its author has lost the right to it,
the proposal is void and nothing is done. An urgent command has already run and is only confirmed.`,
		Example: "  cadastre approval approve 7",
		Args:    cobra.MinimumNArgs(1),
	}
	if !approve {
		cmd.Use = "refuse NUMBER..."
		cmd.Short = "Refuse somebody else's proposals, or withdraw your own"
		cmd.Long = `Refuses proposals, so they never run. An urgent command has already run, and only somebody other than its author can refuse it.
It then stays on the list until it is undone: a hold until it is lifted, anything else until it is refused with --undone.`
		cmd.Example = "  cadastre approval refuse 7"
		cmd.Flags().BoolVar(&undone, "undone", false, "confirm that what an urgent command did has been undone")
	}
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		numbers := make([]uint64, len(args))
		for i, text := range args {
			var err error
			if numbers[i], err = proposalNumber(text); err != nil {
				return err
			}
		}
		return flags.WithAdmin(cmd, func(_ context.Context, client *cli.Client) error {
			var errs []error
			var decided []uint64
			var lines []string
			for _, number := range numbers {
				// Each proposal gets its own time limit, which is long because a list may have
				// thousands of parts.
				ctx, cancel := context.WithTimeout(cmd.Context(), core.CallTimeout)
				response, err := client.DecideProposal(ctx, &clusterpb.DecideProposalRequest{Number: number, Approve: approve, Reason: reason, Undone: undone})
				cancel()
				if err != nil {
					errs = append(errs, fmt.Errorf("proposal %d: %w", number, cli.UserError(err)))
					continue
				}
				decided, lines = append(decided, number), append(lines, decisionText(number, approve, registry.ProposalState(response.GetState())))
			}
			if len(decided) > 0 {
				errs = append(errs, a.PrintResult(map[string]any{"decided": decided, "approved": approve}, strings.Join(lines, "\n")))
			}
			return errors.Join(errs...)
		})
	}
	cmd.Flags().StringVar(&reason, "reason", "", "reason, recorded in the history")
	return cmd
}

// decisionText describes the outcome of a decision.
func decisionText(number uint64, approve bool, state registry.ProposalState) string {
	switch {
	case state == registry.ProposalDisputed:
		return fmt.Sprintf("Refused proposal %d. What it did is still in force, and it stays on the list until that is undone.", number)
	case state == registry.ProposalWaits:
		return fmt.Sprintf("Approved proposal %d. Another person must approve it too.", number)
	case approve:
		return fmt.Sprintf("Approved proposal %d.", number)
	default:
		return fmt.Sprintf("Refused proposal %d.", number)
	}
}
