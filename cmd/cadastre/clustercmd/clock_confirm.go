package clustercmd

import (
	"context"
	"fmt"
	"time"

	"github.com/spf13/cobra"

	"cadastre/cluster/clusterpb"
	"cadastre/cmd/cadastre/cli"
)

func newClockConfirmCommand(a *cli.App, flags *cli.ConnFlags) *cobra.Command {
	return &cobra.Command{
		Use:   "confirm",
		Short: "Confirm the leader's clock, so that registry time follows it",
		Long: `When the cluster cannot tell whether the leader's clock is right, the leader's log names this
command. Run it to confirm that the clock is right. Registry time jumps forward to that clock; this cannot be undone.
If registry time is ahead of the clock, it runs at half speed until both agree.

Check the leader's clock first: everything that falls due by its time happens at once.`,
		Example: "  cadastre clock confirm",
		Args:    cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			return flags.WithAdmin(cmd, func(ctx context.Context, client *cli.Client) error {
				return confirmClock(ctx, a, client)
			})
		},
	}
}

func confirmClock(ctx context.Context, a *cli.App, client *cli.Client) error {
	leader, m, err := client.DialLeader(ctx)
	if err != nil {
		return err
	}
	defer leader.Close()
	if a.DryRun {
		now, err := leader.ClockGet(ctx, &clusterpb.ClockGetRequest{})
		if err != nil {
			return cli.UserError(err)
		}
		return cli.EndDryRun("Registry time is %s. This would confirm the clock of %s, which shows %s.",
			cli.FormatTime(now.GetTimeMs()), m.GetId(), cli.FormatTime(m.GetClockMs()))
	}
	answer, err := leader.ClockConfirm(ctx, &clusterpb.ClockConfirmRequest{})
	if err != nil {
		return fmt.Errorf("ask node %s, which leads: %w", m.GetId(), cli.UserError(err))
	}
	moved := (time.Duration(answer.GetMovedMs()) * time.Millisecond).Round(time.Second)
	text := fmt.Sprintf("Registry time follows the clock of %s and has moved by %s.", m.GetId(), moved)
	if moved < 0 {
		text = fmt.Sprintf("Registry time is %s ahead of the clock of %s and goes slower until both agree.", -moved, m.GetId())
	}
	return a.PrintResult(map[string]any{"node": m.GetId(), "moved_seconds": moved.Seconds()}, text)
}
