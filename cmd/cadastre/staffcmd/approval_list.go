package staffcmd

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"google.golang.org/protobuf/encoding/protojson"

	"cadastre/admin/jsondoc"
	"cadastre/admin/plans"
	"cadastre/cluster/clusterpb"
	"cadastre/cmd/cadastre/cli"
	"cadastre/fsm/fsmpb"
)

// maxListedValues is how many values of a list inside a proposal a row of a table shows.
const maxListedValues = 13

// proposalText describes a proposal: its command, its subject, then the rest.
func proposalText(verb, details string) string {
	if start := (&fsmpb.PlanStart{}); (verb == "undo" || verb == "plan_start") && protojson.Unmarshal([]byte(details), start) == nil {
		return fmt.Sprintf("plan %d: %s; objects: %d", start.GetPlan(), plans.ActionText(start.GetAction()), start.GetObjects())
	}
	set := &fsmpb.PersonSet{}
	isPerson := verb == "person_set" && protojson.Unmarshal([]byte(details), set) == nil
	if isPerson && set.GetRegistrar() == "" && set.GetInvitation() != nil {
		return invitationText(set)
	}
	text := strings.ReplaceAll(verb, "_", " ")
	var fields map[string]any
	decoder := json.NewDecoder(strings.NewReader(details))
	decoder.UseNumber() // otherwise large numbers are printed with an exponent
	if decoder.Decode(&fields) != nil {
		return text + " " + details
	}
	for _, key := range []string{"name", "id"} {
		if subject, isText := fields[key].(string); isText {
			text += " " + subject
			delete(fields, key)
		}
	}
	return strings.Join(append([]string{text}, fieldTexts(fields)...), "; ")
}

func fieldTexts(fields map[string]any) (texts []string) {
	for _, key := range slices.Sorted(maps.Keys(fields)) {
		texts = append(texts, strings.ReplaceAll(key, "_", " ")+": "+valueText(fields[key]))
	}
	return texts
}

// valueText formats a JSON value for people.
func valueText(value any) string {
	switch v := value.(type) {
	case []any:
		var texts []string
		for _, element := range v[:min(len(v), maxListedValues)] {
			texts = append(texts, valueText(element))
		}
		if len(v) > maxListedValues {
			texts = append(texts, fmt.Sprintf("and %d more", len(v)-maxListedValues))
		}
		return strings.Join(texts, " ")
	case map[string]any:
		if len(v) == 0 {
			return "none"
		}
		return "(" + strings.Join(fieldTexts(v), ", ") + ")"
	default:
		return fmt.Sprint(v)
	}
}

// readProposals returns the open proposals, or all, page by page. Each page has its own time limit.
func readProposals(ctx context.Context, client *cli.Client, all bool) ([]jsondoc.Proposal, error) {
	documents := []jsondoc.Proposal{}
	for request := (&clusterpb.ListProposalsRequest{Paged: true, OpenOnly: !all}); ; {
		pageCtx, cancel := context.WithTimeout(ctx, cli.AdminTimeout)
		page, err := client.ListProposals(pageCtx, request)
		cancel()
		if err != nil {
			return nil, cli.UserError(err)
		}
		for _, p := range page.GetProposals() {
			if err := completeDetails(ctx, client, p); err != nil {
				return nil, err
			}
			documents = append(documents, jsondoc.ProposalOf(p))
		}
		request.After = page.GetNextAfter()
		if request.GetAfter() == 0 {
			return documents, nil
		}
	}
}

func newApprovalListCommand(a *cli.App, flags *cli.ConnFlags) *cobra.Command {
	var all bool
	cmd := &cobra.Command{
		Use:   "list",
		Short: "List what waits for a second person",
		Long: `Lists the open proposals, the oldest first: those that wait, urgent commands that are not settled, and approved calls that failed.
With --all it also lists the last 10000 that have ended.`,
		Example: "  cadastre approval list --dev /tmp/cadastre",
		Args:    cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			return flags.WithAdmin(cmd, func(_ context.Context, client *cli.Client) error {
				documents, err := readProposals(cmd.Context(), client, all)
				if err != nil {
					return err
				}
				rows := [][]string{{"NUMBER", "STATE", "BY", "AT", "COMMAND", "REASON"}}
				if len(documents) == 0 {
					return a.PrintList(documents, rows, "Nothing waits for a second person.")
				}
				warnings := ""
				for i := range documents {
					d := &documents[i]
					if d.Warning != "" {
						warnings += fmt.Sprintf("Proposal %d: %s\n", d.Number, d.Warning)
					}
					rows = append(rows, []string{fmt.Sprint(d.Number), d.State, d.Author, d.At, proposalText(d.Verb, d.Details), d.Reason})
				}
				return a.PrintList(documents, rows, a.FormatNameTable(rows)+warnings)
			})
		},
	}
	cmd.Flags().BoolVar(&all, "all", false, "also list those that have ended")
	return cmd
}

func newApprovalShowCommand(a *cli.App, flags *cli.ConnFlags) *cobra.Command {
	return &cobra.Command{
		Use:     "show NUMBER",
		Short:   "Show what somebody proposed",
		Long:    "Shows a proposal with all that its command says, except the values of secrets.",
		Example: "  cadastre approval show 7 --dev /tmp/cadastre",
		Args:    cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			number, err := proposalNumber(args[0])
			if err != nil {
				return err
			}
			return flags.WithAdmin(cmd, func(ctx context.Context, client *cli.Client) error {
				response, err := client.ListProposals(ctx, &clusterpb.ListProposalsRequest{Number: number})
				if err != nil {
					return cli.UserError(err)
				}
				if len(response.GetProposals()) == 0 {
					return fmt.Errorf("there is no proposal %d; see: cadastre approval list --all", number)
				}
				proposal := response.GetProposals()[0] // for a later part of a list, the one that stands for the list
				if err := completeDetails(cmd.Context(), client, proposal); err != nil {
					return err
				}
				d := jsondoc.ProposalOf(proposal)
				return a.PrintResult(d, shownProposalText(&d))
			})
		},
	}
}

func shownProposalText(d *jsondoc.Proposal) string {
	text := fmt.Sprintf("proposal %d: %s", d.Number, d.State)
	if d.Cause != "" {
		text += " (" + d.Cause + ")"
	}
	text += fmt.Sprintf("\n  %s %s\n  by %s at %s, because: %s", d.Verb, cli.Printable(d.Details), d.Author, d.At, cli.Printable(d.Reason))
	if d.Warning != "" {
		text += "\n  " + d.Warning
	}
	if d.Obstacle != "" {
		text += "\n  it cannot be approved now: " + d.Obstacle
	}
	if d.DecidedBy != "" {
		text += fmt.Sprintf("\n  decided by %s at %s", d.DecidedBy, d.DecidedAt)
	} else if d.DecidedAt != "" {
		text += "\n  ended at " + d.DecidedAt
	}
	return text
}
