package objectcmd

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"cadastre/admin/jsondoc"
	"cadastre/admin/plans"
	"cadastre/cluster/clusterpb"
	"cadastre/cmd/cadastre/cli"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
)

// NewPlanCommand returns the command "plan".
func NewPlanCommand(a *cli.App) *cobra.Command {
	flags := &cli.ConnFlags{}
	group := &cobra.Command{
		Use:     "plan",
		Short:   "Follow and stop changes to many names",
		Long:    `A plan is made by "cadastre undo", by "cadastre registrar move", and by the commands of "cadastre domain" that take --names.`,
		Example: "  cadastre plan list\n  cadastre plan show 7",
	}
	flags.AddFlags(group)
	group.AddCommand(newPlanListCommand(a, flags), newPlanShowCommand(a, flags), newPlanStopCommand(a, flags), &cobra.Command{
		Use:     "wait NUMBER",
		Short:   "Wait for the end of a running plan",
		Long:    "Waits until a plan no longer runs, and lists what it has left out. The exit status is 1 unless it has made all of its changes.",
		Example: "  cadastre plan wait 7",
		Args:    cobra.ExactArgs(1),
		RunE: withPlan(flags, func(ctx context.Context, client *cli.Client, number uint64) error {
			return awaitPlan(ctx, a, client, number, false)
		}),
	})
	return group
}

// withPlan returns a RunE function that parses the plan's number, connects, and calls run. It sets
// no time limit, since a plan may take long.
func withPlan(flags *cli.ConnFlags, run func(context.Context, *cli.Client, uint64) error) func(*cobra.Command, []string) error {
	return func(cmd *cobra.Command, args []string) error {
		number, err := strconv.ParseUint(args[0], 10, 64)
		if err != nil || number == 0 {
			return &cli.UsageError{Reason: fmt.Sprintf("%q: want the number of a plan; see: cadastre plan list", args[0])}
		}
		client, err := flags.Dial(cmd.Context())
		if err != nil {
			return err
		}
		defer client.Close()
		return run(cmd.Context(), client, number)
	}
}

func newPlanListCommand(a *cli.App, flags *cli.ConnFlags) *cobra.Command {
	return &cobra.Command{
		Use:     "list",
		Short:   "List the plans, the latest first",
		Long:    "Lists the plans that are still kept. A draft is one that has not been approved.",
		Example: "  cadastre plan list",
		Args:    cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			return flags.WithAdmin(cmd, func(ctx context.Context, client *cli.Client) error {
				all := []jsondoc.Plan{}
				table := [][]string{{"PLAN", "MADE", "BY", "STATE", "OBJECTS", "ACTION"}}
				for request := (&clusterpb.PlansRequest{}); ; {
					page, err := client.Plans(ctx, request)
					if err != nil {
						return cli.UserError(err)
					}
					for _, p := range page.GetPlans() {
						all = append(all, jsondoc.PlanOf(p))
						table = append(table, []string{fmt.Sprint(p.GetNumber()), cli.FormatTime(p.GetCreatedAtMs()), p.GetAuthor(), p.GetState(), countsText(p), p.GetAction()})
					}
					request.From = page.GetNext()
					if request.GetFrom() == 0 {
						return a.PrintList(all, table, a.FormatNameTable(table))
					}
				}
			})
		},
	}
}

func countsText(p *clusterpb.Plan) string {
	return plans.CountsText(plans.CountsOf(p), registry.PlanState(p.GetState()))
}

func newPlanShowCommand(a *cli.App, flags *cli.ConnFlags) *cobra.Command {
	var why string
	cmd := &cobra.Command{
		Use:     "show NUMBER",
		Short:   "Show a plan with the result for each object",
		Long:    "Shows what a plan has done or is going to do to each object, and what it leaves as it is.",
		Example: "  cadastre plan show 7\n  cadastre plan show 7 --csv\n  cadastre plan show 7 --why transferred --csv",
		Args:    cobra.ExactArgs(1),
		RunE: withPlan(flags, func(ctx context.Context, client *cli.Client, number uint64) error {
			p, rows, err := readPlan(ctx, client, number, why != "")
			if err != nil {
				return err
			}
			rows = slices.DeleteFunc(rows, func(row *clusterpb.PlanRow) bool {
				return why != "" && (row.GetItem().GetKind() != uint32(registry.KindDomain) || !slices.Contains(plans.ReasonsOf(row), why))
			})
			if !a.CSV {
				return printPlan(a, p, rows)
			}
			out := a.NewRowPrinter()
			err = out.Begin([]string{"name", "kind", "result", "changes", "left", "why"})
			for i := 0; i < len(rows) && err == nil; i++ {
				err = out.Row(append(planCells(rows[i]), strings.Join(plans.ReasonsOf(rows[i]), " ")))
			}
			return cmp.Or(err, out.End())
		}),
	}
	cmd.PreRunE = func(cmd *cobra.Command, _ []string) error {
		if cmd.Flags().Changed("why") && !slices.Contains(plans.Reasons(), why) {
			return &cli.UsageError{Reason: fmt.Sprintf("--why %q: want one of %s", why, strings.Join(plans.Reasons(), ", "))}
		}
		return nil
	}
	cmd.Flags().StringVar(&why, "why", "", "only the domains that are listed for this reason, such as new or transferred")
	return cmd
}

func readPlan(ctx context.Context, client *cli.Client, number uint64, onlyLeft bool) (p *clusterpb.Plan, rows []*clusterpb.PlanRow, err error) {
	for request := (&clusterpb.PlansRequest{Plan: number, Limit: plans.MaxPage, OnlyLeft: onlyLeft}); ; {
		page, err := client.Plans(ctx, request)
		if err != nil {
			return nil, nil, cli.UserError(err)
		}
		rows = append(rows, page.GetRows()...)
		request.From = page.GetNext()
		if request.GetFrom() == 0 {
			return page.GetPlans()[0], rows, nil
		}
	}
}

func printPlan(a *cli.App, p *clusterpb.Plan, rows []*clusterpb.PlanRow) error {
	by := p.GetAuthor()
	state := p.GetState()
	if p.GetApprover() != "" {
		by += ", approved by " + p.GetApprover()
	}
	if state == string(registry.PlanStopped) {
		state += " by " + cmp.Or(p.GetStoppedBy(), "a restore, or because its author's certificate was revoked")
	}
	text := fmt.Sprintf("%sPlan %d: %s.\nBy %s: %s\nState: %s. Objects: %s.",
		planTable(a, rows), p.GetNumber(), cli.Printable(p.GetAction()), by, cli.Printable(p.GetReason()), state, countsText(p))
	return a.PrintResult(map[string]any{"plan": jsondoc.PlanOf(p), "objects": jsondoc.PlanObjectsOf(rows)}, text)
}

func newPlanStopCommand(a *cli.App, flags *cli.ConnFlags) *cobra.Command {
	var reason string
	cmd := &cobra.Command{
		Use:   "stop NUMBER --reason TEXT",
		Short: "Stop a plan",
		Long: `Stops a plan at once, without a second person. What it has changed stays. To go on, repeat the command
that made it. To go back, run "cadastre undo --actor plan:NUMBER".`,
		Example: "  cadastre plan stop 7 --reason 'wrong list'",
		Args:    cobra.ExactArgs(1),
		RunE: withPlan(flags, func(ctx context.Context, client *cli.Client, number uint64) error {
			if _, err := client.Commit(ctx, &fsmpb.Command{Reason: reason, Body: &fsmpb.Command_PlanStop{PlanStop: &fsmpb.PlanStop{Plan: number}}}); err != nil {
				return err
			}
			return a.PrintResult(map[string]any{"plan": number}, fmt.Sprintf("Plan %d is stopped. See what it has done with: cadastre plan show %[1]d", number))
		}),
	}
	cmd.Flags().StringVar(&reason, "reason", "", "why it is stopped")
	return cmd
}
