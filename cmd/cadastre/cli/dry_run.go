package cli

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"cadastre/cluster/clusterpb"
	"cadastre/fsm"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
)

type dryRunKey struct{}

// dryRunReport is what a dry run has found. It is returned as an error, so that the command ends
// before anything that would follow the change.
type dryRunReport struct {
	DryRun        bool     `json:"dry_run"`
	NeedsApproval bool     `json:"needs_approval"`
	Findings      []string `json:"findings"`

	leavesOut bool
}

func (*dryRunReport) Error() string { return "this was a dry run" }

// EndDryRun returns the error with which a command that uses OfferDryRun ends its dry run. The
// formatted text, which says what the command would do, is then printed.
func EndDryRun(format string, args ...any) error {
	return &dryRunReport{DryRun: true, Findings: []string{fmt.Sprintf(format, args...)}}
}

// WithFindings adds lines to what a dry run prints, if err is the error that ends a dry run. It
// returns err.
func WithFindings(err error, findings []string) error {
	if report, isReport := errors.AsType[*dryRunReport](err); isReport {
		report.Findings = append(report.Findings, findings...)
	}
	return err
}

// OfferDryRun gives a command the flag --dry-run. With that flag, Commit only tries a change, and
// Confirm does not ask. A command that changes anything in another way must check App.DryRun first.
func (a *App) OfferDryRun(cmd *cobra.Command) {
	if cmd.Flag("dry-run") == nil {
		cmd.Flags().Bool("dry-run", false, "show what would happen, and change nothing")
	}
	AcceptYes(cmd)
	run := cmd.RunE
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		if a.DryRun = cmd.Flag("dry-run").Value.String() == "true"; !a.DryRun {
			return run(cmd, args)
		}
		if err := cmd.Flag("yes").Value.Set("false"); err != nil { // --dry-run overrides --yes.
			return err
		}
		cmd.SetContext(context.WithValue(cmd.Context(), dryRunKey{}, true))
		err := run(cmd, args)
		if report, isReport := errors.AsType[*dryRunReport](err); isReport {
			return report.show(a)
		}
		return err
	}
}

// AcceptYes gives --yes to a command that asks nothing, so that scripts need not know which ones ask.
func AcceptYes(cmd *cobra.Command) {
	if cmd.Flag("yes") == nil {
		cmd.Flags().Bool("yes", false, "accepted for scripts; this command does not ask for confirmation")
	}
}

func (r *dryRunReport) show(a *App) error {
	lines := slices.Clone(r.Findings)
	if r.NeedsApproval {
		lines = append(lines, "A second person would have to approve it.")
	}
	err := a.PrintResult(r, strings.Join(append(lines, "This was a dry run: nothing has changed."), "\n"))
	if err == nil && r.leavesOut {
		return &ExitStatusError{Status: ExitError}
	}
	return err
}

// IsDryRun reports whether the command runs with --dry-run.
func IsDryRun(ctx context.Context) bool { return ctx.Value(dryRunKey{}) != nil }

// Try has the node apply commands to a copy of its state. It always returns an error: the first
// refusal, or one like that of EndDryRun.
func (c *Client) Try(ctx context.Context, commands ...*fsmpb.Command) error {
	ctx, cancel := context.WithTimeout(ctx, AdminTimeout)
	defer cancel()
	response, err := c.DryRun(ctx, &clusterpb.DryRunRequest{Commands: commands})
	if err != nil {
		return UserError(err)
	}
	report := &dryRunReport{DryRun: true, Findings: []string{}}
	for i, result := range response.GetResults() {
		if err := fsm.ResultError(result); err != nil {
			if len(commands) == 1 {
				return err
			}
			return fmt.Errorf("nothing has changed, but after %d of %d were accepted, %s would be refused: %w",
				i, len(commands), cmp.Or(Printable(fsm.Lookup(commands[i]).Target()), "the next"), err)
		}
		report.add(commands[i], result)
	}
	return report
}

func (r *dryRunReport) add(command *fsmpb.Command, result *fsmpb.Result) {
	note := func(format string, args ...any) { r.Findings = append(r.Findings, fmt.Sprintf(format, args...)) }
	if subject := Printable(fsm.Lookup(command).Target()); subject != "" {
		note("The registry would accept this for %s.", subject)
	} else {
		note("The registry would accept this.")
	}
	r.NeedsApproval = r.NeedsApproval || result.GetProposal() != 0
	if result.GetPurges() {
		note("The name would be purged within seconds, and nobody could restore it.")
	} else if command.GetDomainServerDelete() != nil && result.GetProposal() != 0 {
		note("With --now, or in its add grace period, the name would be purged when this is approved.")
	}
	if result.GetChargedMinor() != 0 {
		note("It would charge %s.", registry.FormatMoney(result.GetChargedMinor(), result.GetCurrency()))
	}
	if account := result.GetAccount(); account != nil {
		note("The balance would be %s.", registry.FormatMoney(account.GetBalanceMinor(), account.GetCurrency()))
	}
	if variants := result.GetVariants(); len(variants) > 0 {
		note("It would also cover the variants %s.", strings.Join(variants, ", "))
	}
	if command.GetMailDecide() != nil {
		note("Notices that it would cover: %d.", result.GetNotices())
	}
	if result.GetMoreDue() {
		note("Further steps would follow, which were not tried.")
	}
	for _, e := range result.GetErrors() {
		note("It would leave out %s: %s", Printable(e.GetValue()), e.GetReason())
		r.leavesOut = true
	}
}

// TryOne returns the result that a command would have. It leaves nothing in the audit log.
func (c *Client) TryOne(ctx context.Context, command *fsmpb.Command) (*fsmpb.Result, error) {
	ctx, cancel := context.WithTimeout(ctx, AdminTimeout)
	defer cancel()
	response, err := c.DryRun(ctx, &clusterpb.DryRunRequest{Commands: []*fsmpb.Command{command}})
	if err != nil {
		return nil, UserError(err)
	}
	result := response.GetResults()[0]
	return result, fsm.ResultError(result)
}

// TryCall is Try for a change of the cluster itself.
func (c *Client) TryCall(ctx context.Context, request *clusterpb.DryRunCallRequest) error {
	leader, _, err := c.DialLeader(ctx)
	if err != nil {
		return err
	}
	defer leader.Close()
	response, err := leader.DryRunCall(ctx, request)
	if err != nil {
		return UserError(err)
	}
	findings := []string{"The cluster would accept this."}
	if levels := response.GetLevels(); levels != nil {
		findings = append(findings, fmt.Sprintf("The feature level is %d, and would then be %d.", levels.GetFromLevel(), levels.GetLevel()))
	}
	return &dryRunReport{DryRun: true, NeedsApproval: response.GetNeedsApproval(), Findings: findings}
}
