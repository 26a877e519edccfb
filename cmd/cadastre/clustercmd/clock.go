package clustercmd

import (
	"context"
	"fmt"
	"time"

	"github.com/spf13/cobra"
	"golang.org/x/sync/errgroup"

	"cadastre/cluster/clusterpb"
	"cadastre/cmd/cadastre/cli"
	"cadastre/fsm/fsmpb"
	"cadastre/query/typed"
	"cadastre/registry"
)

// settleTimeout bounds a move of the clock: years of renewals may fall due.
const settleTimeout = 10 * time.Minute

// NewClockCommand returns the command "clock".
func NewClockCommand(a *cli.App) *cobra.Command {
	flags := &cli.ConnFlags{}
	cmd := &cobra.Command{
		Use:   "clock",
		Short: "Show or move registry time",
		Long: `Registry time determines expiry and all other periods. It never goes back. In a cluster with a
manual clock, it stands still until you move it.`,
		Example: "  cadastre clock get\n  cadastre clock advance 45d",
	}
	flags.AddFlags(cmd)
	cmd.AddCommand(newClockGetCommand(a, flags), newClockAdvanceCommand(a, flags), newClockSetCommand(a, flags),
		newClockConfirmCommand(a, flags))
	return cmd
}

func newClockGetCommand(a *cli.App, flags *cli.ConnFlags) *cobra.Command {
	return &cobra.Command{
		Use:     "get",
		Short:   "Show registry time",
		Long:    "Shows registry time and where it comes from.",
		Example: "  cadastre clock get",
		Args:    cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			return flags.WithAdmin(cmd, func(ctx context.Context, client *cli.Client) error {
				return printClock(ctx, a, client)
			})
		},
	}
}

func newClockAdvanceCommand(a *cli.App, flags *cli.ConnFlags) *cobra.Command {
	return &cobra.Command{
		Use:   "advance SPAN",
		Short: "Move a manual clock forward by a span",
		Long: `Moves registry time forward, and returns when everything that fell due by then is applied and
published on every node that runs. A span is made of years (y), days (d), hours, minutes and
seconds: 45d, 1y, 1d12h, 90s.`,
		Example: "  cadastre clock advance 45d",
		Args:    cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			move, err := cli.ParseSpan(args[0])
			if err != nil {
				return err
			}
			return moveClock(a, cmd, flags, move)
		},
	}
}

func newClockSetCommand(a *cli.App, flags *cli.ConnFlags) *cobra.Command {
	return &cobra.Command{
		Use:     "set TIME",
		Short:   "Move a manual clock forward to a time",
		Long:    "Moves registry time forward to TIME, and returns when everything due by then is applied and published on every node that runs.",
		Example: "  cadastre clock set 2027-01-01T00:00:00Z",
		Args:    cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			target, err := typed.Instant(args[0])
			if err != nil {
				return &cli.UsageError{Reason: err.Error()}
			}
			return moveClock(a, cmd, flags, func(time.Time) time.Time { return target })
		},
	}
}

// moveClock sets the clock to what move makes of its present time, and waits for everything
// that this makes due.
func moveClock(a *cli.App, cmd *cobra.Command, flags *cli.ConnFlags, move func(time.Time) time.Time) error {
	ctx, cancel := context.WithTimeout(cmd.Context(), settleTimeout)
	defer cancel()
	client, err := flags.Dial(ctx)
	if err != nil {
		return err
	}
	defer client.Close()
	now, err := client.ClockGet(ctx, &clusterpb.ClockGetRequest{})
	if err != nil {
		return cli.UserError(err)
	}
	target := move(time.UnixMilli(now.GetTimeMs()).UTC())
	_, err = client.Commit(ctx, &fsmpb.Command{
		Body: &fsmpb.Command_ClockSet{ClockSet: &fsmpb.ClockSet{TimeMs: target.UnixMilli()}},
	})
	if err != nil {
		return err
	}
	if err := waitSettled(ctx, client); err != nil {
		return err
	}
	return printClock(ctx, a, client)
}

// waitSettled returns when everything due is applied and published on every node that
// answers. First the node asked settles, which needs the leader's work; the others then
// only have to reach the same index.
func waitSettled(ctx context.Context, client *cli.Client) error {
	settled, err := client.WaitSettled(ctx, &clusterpb.WaitSettledRequest{})
	if err != nil {
		return fmt.Errorf("wait until everything due is done: %w", cli.UserError(err))
	}
	members, err := client.Members(ctx, &clusterpb.MembersRequest{})
	if err != nil {
		return cli.UserError(err)
	}
	group, ctx := errgroup.WithContext(ctx)
	for _, m := range members.GetMembers() {
		if !m.GetReachable() || m.GetId() == members.GetAnsweredBy() {
			continue
		}
		group.Go(func() error {
			other, err := cli.DialAdmin(ctx, client.Credentials, m.GetGrpcAddress())
			if err != nil {
				return err
			}
			defer other.Close()
			if _, err := other.WaitSettled(ctx, &clusterpb.WaitSettledRequest{Index: settled.GetAppliedIndex()}); err != nil {
				return fmt.Errorf("wait for node %s: %w", m.GetId(), cli.UserError(err))
			}
			return nil
		})
	}
	return group.Wait()
}

func printClock(ctx context.Context, a *cli.App, client *cli.Client) error {
	clock, err := client.ClockGet(ctx, &clusterpb.ClockGetRequest{})
	if err != nil {
		return cli.UserError(err)
	}
	mode := "system"
	if registry.ClockMode(clock.GetMode()) == registry.ClockManual {
		mode = "manual"
	}
	at := cli.FormatTime(clock.GetTimeMs())
	return a.PrintResult(map[string]string{"clock": mode, "time": at}, fmt.Sprintf("%s (%s clock)", at, mode))
}
