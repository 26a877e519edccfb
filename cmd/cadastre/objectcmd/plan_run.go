package objectcmd

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"cadastre/admin/jsondoc"
	"cadastre/admin/plans"
	"cadastre/cluster/clusterpb"
	"cadastre/cmd/cadastre/cli"
	"cadastre/fsm"
	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	"cadastre/query/listing"
	"cadastre/registry"
)

// sampleRows is how many objects of each sort the preview shows before asking for confirmation, so
// that it fits on a screen.
const sampleRows = 15

// planning holds the flags of a command that makes a plan: a change to many names that is
// previewed, and then carried out by the cluster.
type planning struct {
	file        string
	dryRun, yes bool
	// again is a hint on how to repeat exactly this plan. It is set if the same command line would
	// cover more changes when run later.
	again string
	// keepsDS is the flag --keep-ds of "domain set".
	keepsDS bool
}

// checkDSChoice refuses a plan that would keep the former DS records of a name, unless that is asked for.
func (p *planning) checkDSChoice(preview *plans.Preview) error {
	if p.keepsDS || len(preview.KeepsFormerDS) == 0 {
		return nil
	}
	return fmt.Errorf("nothing was changed: %s. Replace the records with --ds, remove them with --ds '', or keep them with --keep-ds",
		plans.DSQuestion(preview.KeepsFormerDS))
}

func (p *planning) addFlags(cmd *cobra.Command) {
	cmd.Flags().BoolVar(&p.dryRun, "dry-run", false, "show what would happen, and change nothing")
	cmd.Flags().BoolVar(&p.yes, "yes", false, "start the plan without asking")
}

// offerNames adds the flag --names, with which a command for one domain takes a file of names
// instead of its argument.
func (p *planning) offerNames(a *cli.App, cmd *cobra.Command) {
	p.addFlags(cmd)
	cmd.Flags().StringVar(&p.file, "names", "", "in the place of NAME: make a plan for a file with one name a line, or for the CSV of a list; - is standard input")
	a.AddEncodingFlag(cmd.Flags())
	cmd.Args = func(cmd *cobra.Command, args []string) error {
		switch {
		case p.file == "" && (cmd.Flags().Changed("names") || cmd.Flags().Changed("encoding")):
			return &cli.UsageError{Reason: "--names FILE is missing: --encoding is for a list of names"}
		case p.file == "":
			return cobra.ExactArgs(1)(cmd, args)
		case len(args) > 0:
			return &cli.UsageError{Reason: "give either a name or --names"}
		case p.file == "-" && !p.yes && !p.dryRun:
			return &cli.UsageError{Reason: "with names on standard input nobody can answer the question: add --dry-run or --yes"}
		}
		return nil
	}
}

// runForNames runs a plan that applies the command to each name in the file.
func (p *planning) runForNames(a *cli.App, cmd *cobra.Command, flags *cli.ConnFlags, command *fsmpb.Command) error {
	in, closeFile, err := a.OpenList(p.file)
	if err != nil {
		return err
	}
	defer closeFile()
	read, notes, err := listing.ReadNames(in, p.file, registry.MaxPlanItems)
	if err != nil {
		return fmt.Errorf("%w; nothing was changed", err)
	}
	a.PrintNotes(notes)
	names := make([]string, len(read))
	for i, d := range read {
		names[i] = string(d.Name)
	}
	client, err := flags.Dial(cmd.Context()) // without a time limit: it waits for the plan
	if err != nil {
		return err
	}
	defer client.Close()
	return p.run(cmd.Context(), a, client, core.ActionOf(fsm.Lookup(command)), names, command.GetReason())
}

// run previews a plan, asks for confirmation, starts the plan and waits for its end.
func (p *planning) run(ctx context.Context, a *cli.App, client *cli.Client, action *fsmpb.PlanAction, names []string, reason string) error {
	preview, err := plans.NewPreview(ctx, client, action, names)
	if err != nil {
		return cli.UserError(err)
	}
	if err := p.checkDSChoice(preview); err != nil {
		return err
	}
	counts := preview.Counts()
	summary := fmt.Sprintf("Plan: %s.\nObjects: %s.", plans.ActionText(preview.Action), plans.CountsText(counts, registry.PlanDraft))
	preview.Warning = strings.TrimSpace(preview.Warning + " " + plans.FinalDeletionsText(preview.Rows))
	if preview.Warning != "" {
		summary += "\n" + preview.Warning
	}
	if p.dryRun || counts.Waiting == 0 {
		if err := a.PrintResult(jsondoc.PlanPreviewOf(preview), planTable(a, preview.Rows)+summary+"\nNothing was changed."); err != nil || p.dryRun {
			return err
		}
		return errOfResult(action.GetUndo() != nil, counts, preview.Rows)
	}
	if !p.yes {
		sample := preview.Sample(sampleRows)
		if more := len(preview.Rows) - len(sample); more > 0 {
			summary = fmt.Sprintf("There are %d more, which --dry-run shows.\n%s", more, summary)
		}
		if err := a.Confirm(planTable(a, sample) + summary + "\nStart it?"); err != nil {
			return err
		}
	} else if preview.Warning != "" {
		a.Printf("%s\n", preview.Warning)
	}
	number, start, err := preview.Store(reason, func(c *fsmpb.Command) (*fsmpb.Result, error) { return client.Commit(ctx, c) })
	if err != nil {
		return err
	}
	if p.again != "" {
		defer a.Printf("%s\n", p.again)
	}
	if _, err := client.Commit(ctx, start); err != nil {
		if errors.Is(err, registry.CodeSecondPerson) {
			a.Printf("The second person can read the plan with: cadastre plan show %d\n", number)
		}
		return err
	}
	a.Printf("Plan %d has started. To stop it: cadastre plan stop %[1]d --reason TEXT\n", number)
	return awaitPlan(ctx, a, client, number, action.GetUndo() != nil)
}

// awaitPlan waits for the end of a plan, and prints what it has left out.
func awaitPlan(ctx context.Context, a *cli.App, client *cli.Client, number uint64, isUndo bool) error {
	_, err := plans.Await(ctx, client, number, a.ShowPlan)
	a.ClearStatus()
	if err != nil {
		return fmt.Errorf("%w; a plan goes on without this command, see: cadastre plan show %d", cli.UserError(err), number)
	}
	p, rows, err := readPlan(ctx, client, number, true)
	if err != nil {
		return err
	}
	if err := printPlan(a, p, rows); err != nil {
		return err
	}
	if p.GetState() != string(registry.PlanDone) {
		return fmt.Errorf("plan %d is not done: its state is %s", number, p.GetState())
	}
	return errOfResult(isUndo, plans.CountsOf(p), rows)
}

// errOfResult returns an error if an undo has changed nothing, or if the plan has left something
// unchanged that it could have changed. The things that an undo never covers, such as new objects
// and money, are only listed and are no error by themselves.
func errOfResult(isUndo bool, counts registry.PlanCounts, rows []*clusterpb.PlanRow) error {
	switch {
	case !isUndo || counts.Changed+counts.Partly > 0:
	case counts.Left > 0:
		return errors.New("nothing was taken back; the list says what stays, and why")
	default:
		return errors.New("nothing was taken back: none of the changes that an undo covers is still in force")
	}
	for _, row := range rows {
		for _, remark := range row.GetItem().GetRemarks() {
			if why := remark.GetWhy(); why != registry.LeftNew && why != registry.LeftMoney && why != registry.LeftUncovered {
				return errors.New("not everything could be changed; the list says what stays, and why")
			}
		}
	}
	return nil
}

func planCells(row *clusterpb.PlanRow) []string {
	item := row.GetItem()
	return []string{item.GetName(), plans.KindText(item), item.GetOutcome(), plans.ChangesText(row), strings.Join(row.GetRemarks(), "; ")}
}

func planTable(a *cli.App, rows []*clusterpb.PlanRow) string {
	if len(rows) == 0 {
		return ""
	}
	table := [][]string{{"NAME", "KIND", "RESULT", "DETAILS"}}
	for _, row := range rows {
		cells := planCells(row)
		if cells[3] != "" && cells[4] != "" {
			cells[3] += "; but "
		}
		table = append(table, append(cells[:3:3], cells[3]+cells[4]))
	}
	return a.FormatNameTable(table) + "\n\n"
}
