package main

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"os"
	"slices"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"cadastre/cluster/clusterpb"
	"cadastre/fsm/fsmpb"
	"cadastre/internal/tomlfile"
	"cadastre/registry"
)

func newApprovalCommand(a *app) *cobra.Command {
	flags := &connFlags{}
	cmd := &cobra.Command{
		Use:   "approval",
		Short: "Approve commands that need a second person, and choose which do",
		Long: `Some commands can be made to wait for a second person. They print the number of their proposal and end with status 3. Whoever may send such
a command may approve it, except its author.`,
		Example: "  cadastre approval list --dev /tmp/cadastre\n  cadastre approval approve 7 --dev /tmp/cadastre",
	}
	flags.register(cmd)
	cmd.AddCommand(newApprovalRulesCommand(a, flags), newApprovalListCommand(a, flags), newApprovalShowCommand(a, flags), newApprovalDecideCommand(a, flags, true), newApprovalDecideCommand(a, flags, false))
	return cmd
}

// approvalRulesDocument is the file that says for what a second person is asked.
type approvalRulesDocument struct {
	SecondPerson []string `toml:"second_person" json:"second_person"`
	ListRows     uint32   `toml:"list_rows" json:"list_rows"`
	Money        string   `toml:"money" json:"money"`
	LapseDays    uint32   `toml:"lapse_days" json:"lapse_days"`
}

func newApprovalRulesCommand(a *app, flags *connFlags) *cobra.Command {
	var file, reason string
	cmd := &cobra.Command{
		Use:   "rules",
		Short: "Show or set which commands need a second person",
		Long: `Without -f, shows the rules of the cluster in the form of the file. An empty list, the default, asks nobody:

    second_person = ['unlock', 'hold', 'names', 'tld', 'lists', 'money', 'people', 'keys', 'nodes']
    list_rows = 50      # lists: this many labels or more; a value above 250 counts as 250
    money = '1000.00'   # money: this amount or more
    lapse_days = 7      # how long a proposal waits

unlock  removing server statuses             names   domain transfer, delete and set, registrar move
hold    serverHold, also by a case           people  roles, and these rules
tld     policies                             keys    keys of zones
lists   premium and reserved labels          nodes   nodes, authorities, revocations`,
		Example: "  cadastre approval rules -f approvals.toml --dev /tmp/cadastre",
		Args:    cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			return flags.withAdmin(cmd, func(ctx context.Context, client *admin) error {
				if file == "" {
					response, err := client.ListProposals(ctx, &clusterpb.ListProposalsRequest{})
					if err != nil {
						return plainError(err)
					}
					return a.showRules(response.GetRules())
				}
				rules, err := readApprovalRules(file)
				if err != nil {
					return err
				}
				if _, err := client.execute(ctx, &fsmpb.Command{Reason: reason, Body: &fsmpb.Command_ApprovalRules{ApprovalRules: rules}}); err != nil {
					return err
				}
				return a.showRules(rules)
			})
		},
	}
	cmd.Flags().StringVarP(&file, "file", "f", "", "the rules, TOML")
	cmd.Flags().StringVar(&reason, "reason", "", "why; kept in the history")
	return cmd
}

func readApprovalRules(name string) (*fsmpb.ApprovalRules, error) {
	file, err := os.Open(name)
	if err != nil {
		return nil, fmt.Errorf("read the rules: %w", err)
	}
	defer func() { _ = file.Close() }() // only read
	var document approvalRulesDocument
	if err := tomlfile.Decode(file, name, &document); err != nil {
		return nil, err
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
		if rules.MoneyMinor, err = registry.ParseMinorUnits(document.Money); err != nil {
			return nil, err
		}
	}
	return rules, nil
}

func (a *app) showRules(rules *fsmpb.ApprovalRules) error {
	document := approvalRulesDocument{SecondPerson: []string{}, ListRows: rules.GetListRows(), Money: registry.FormatMinorUnits(rules.GetMoneyMinor()), LapseDays: cmp.Or(rules.GetLapseDays(), 7)}
	var quoted []string
	for _, group := range rules.GetGroups() {
		name := registry.ApprovalGroup(group).String()
		document.SecondPerson, quoted = append(document.SecondPerson, name), append(quoted, "'"+name+"'")
	}
	return a.result(document, fmt.Sprintf("second_person = [%s]\nlist_rows = %d\nmoney = '%s'\nlapse_days = %d", strings.Join(quoted, ", "), document.ListRows, document.Money, document.LapseDays))
}

// proposalDocument is a proposal as JSON has it.
type proposalDocument struct {
	Number    uint64 `json:"number"`
	State     string `json:"state"`
	Rule      string `json:"rule"`
	Author    string `json:"author"`
	At        string `json:"at"`
	Reason    string `json:"reason"`
	Verb      string `json:"verb"`
	Details   string `json:"details"`
	DecidedBy string `json:"decided_by"`
	DecidedAt string `json:"decided_at"`
}

func proposalDocumentOf(p *clusterpb.Proposal) proposalDocument {
	states := map[registry.ProposalState]string{
		registry.ProposalWaits: "waits", registry.ProposalApproved: "approved", registry.ProposalRefused: "refused", registry.ProposalUrgent: "done, to be confirmed",
	}
	return proposalDocument{
		Number: p.GetNumber(), State: states[registry.ProposalState(p.GetState())], Rule: registry.ApprovalGroup(p.GetGroup()).String(), Author: p.GetAuthor(),
		At: instant(p.GetAtMs()), Reason: p.GetReason(), Verb: p.GetVerb(), Details: p.GetDetails(), DecidedBy: p.GetDecidedBy(), DecidedAt: instant(p.GetDecidedAtMs()),
	}
}

// proposalText says in words what a proposal is to do: its verb, what it is about, then the rest.
func proposalText(verb, details string) string {
	text := strings.ReplaceAll(verb, "_", " ")
	var fields map[string]any
	if json.Unmarshal([]byte(details), &fields) != nil {
		return text + " " + details
	}
	for _, key := range []string{"name", "id"} {
		if about, isText := fields[key].(string); isText {
			text += " " + about
			delete(fields, key)
		}
	}
	for _, key := range slices.Sorted(maps.Keys(fields)) {
		value := fmt.Sprint(fields[key])
		text += "; " + strings.ReplaceAll(key, "_", " ") + ": " + strings.Trim(value, "[]")
	}
	return text
}

func newApprovalListCommand(a *app, flags *connFlags) *cobra.Command {
	var all bool
	cmd := &cobra.Command{
		Use:     "list",
		Short:   "List what waits for a second person",
		Long:    "Lists what waits for a second person, the oldest first; with --all also what was decided.",
		Example: "  cadastre approval list --dev /tmp/cadastre",
		Args:    cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			return flags.withAdmin(cmd, func(ctx context.Context, client *admin) error {
				response, err := client.ListProposals(ctx, &clusterpb.ListProposalsRequest{})
				if err != nil {
					return plainError(err)
				}
				rows, documents := [][]string{{"NUMBER", "STATE", "BY", "AT", "COMMAND", "REASON"}}, []proposalDocument{}
				for _, p := range response.GetProposals() {
					state := registry.ProposalState(p.GetState())
					if !all && state != registry.ProposalWaits && state != registry.ProposalUrgent {
						continue
					}
					d := proposalDocumentOf(p)
					documents = append(documents, d)
					rows = append(rows, []string{fmt.Sprint(d.Number), d.State, d.Author, d.At, proposalText(d.Verb, d.Details), d.Reason})
				}
				if len(documents) == 0 {
					return a.result(documents, "Nothing waits for a second person.")
				}
				return a.result(documents, table(rows))
			})
		},
	}
	cmd.Flags().BoolVar(&all, "all", false, "also what was decided")
	return cmd
}

func newApprovalShowCommand(a *app, flags *connFlags) *cobra.Command {
	return &cobra.Command{
		Use:     "show NUMBER",
		Short:   "Show what somebody proposed",
		Long:    "Shows a proposal with all that its command says.",
		Example: "  cadastre approval show 7 --dev /tmp/cadastre",
		Args:    cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			number, err := proposalNumber(args[0])
			if err != nil {
				return err
			}
			return flags.withAdmin(cmd, func(ctx context.Context, client *admin) error {
				response, err := client.ListProposals(ctx, &clusterpb.ListProposalsRequest{})
				if err != nil {
					return plainError(err)
				}
				at := slices.IndexFunc(response.GetProposals(), func(p *clusterpb.Proposal) bool { return p.GetNumber() == number })
				if at < 0 {
					return fmt.Errorf("there is no proposal %d; see: cadastre approval list --all", number)
				}
				d := proposalDocumentOf(response.GetProposals()[at])
				text := fmt.Sprintf("proposal %d: %s\n  %s %s\n  by %s at %s, because: %s", d.Number, d.State, d.Verb, d.Details, d.Author, d.At, d.Reason)
				if d.DecidedBy != "" {
					text += fmt.Sprintf("\n  decided by %s at %s", d.DecidedBy, d.DecidedAt)
				}
				return a.result(d, text)
			})
		},
	}
}

func proposalNumber(text string) (uint64, error) {
	number, err := strconv.ParseUint(text, 10, 64)
	if err != nil {
		return 0, &usageError{fmt.Sprintf("%s is not the number of a proposal", text)}
	}
	return number, nil
}

func newApprovalDecideCommand(a *app, flags *connFlags, approve bool) *cobra.Command {
	var reason string
	cmd := &cobra.Command{
		Use:     "approve NUMBER...",
		Short:   "Approve and run somebody else's proposals",
		Long:    "Runs each proposed command now, in its author's name, unless its object has changed since. An urgent command has already run and is only confirmed.",
		Example: "  cadastre approval approve 7 --dev /tmp/cadastre",
		Args:    cobra.MinimumNArgs(1),
	}
	done := "Approved proposal %d."
	if !approve {
		done = "Refused proposal %d."
		cmd.Use, cmd.Short = "refuse NUMBER...", "Refuse somebody else's proposals, or withdraw your own"
		cmd.Long, cmd.Example = "Refuses proposals, so they never run. An urgent command has already run: undo it yourself.", "  cadastre approval refuse 7 --dev /tmp/cadastre"
	}
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		return flags.withAdmin(cmd, func(ctx context.Context, client *admin) error {
			var errs []error
			var decided []uint64
			var lines []string
			for _, text := range args {
				number, err := proposalNumber(text)
				if err != nil {
					return err
				}
				if _, err = client.DecideProposal(ctx, &clusterpb.DecideProposalRequest{Number: number, Approve: approve, Reason: reason}); err != nil {
					err = fmt.Errorf("proposal %d: %w", number, plainError(err))
					errs = append(errs, err)
					continue
				}
				decided, lines = append(decided, number), append(lines, fmt.Sprintf(done, number))
			}
			if len(decided) > 0 {
				errs = append(errs, a.result(map[string]any{"decided": decided, "approved": approve}, strings.Join(lines, "\n")))
			}
			return errors.Join(errs...)
		})
	}
	cmd.Flags().StringVar(&reason, "reason", "", "why; kept in the history")
	return cmd
}
