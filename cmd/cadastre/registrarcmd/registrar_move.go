package registrarcmd

import (
	"context"
	"fmt"
	"time"

	"github.com/spf13/cobra"

	"cadastre/admin/plans"
	"cadastre/cluster/clusterpb"
	"cadastre/cmd/cadastre/cli"
	"cadastre/fsm/fsmpb"
	"cadastre/internal/pause"
	"cadastre/query/listing"
	"cadastre/registry"
)

// movePollInterval is how often the command asks whether a move is done.
const movePollInterval = 2 * time.Second

func newRegistrarMoveCommand(a *cli.App, flags *cli.ConnFlags) *cobra.Command {
	var (
		to, tld, reason string
		dryRun, yes     bool
	)
	cmd := &cobra.Command{
		Use:   "move ID --to ID",
		Short: "Move all objects of a registrar to another registrar",
		Long: `Moves the domains of a registrar that closes or is sold to another registrar, whatever their
statuses. Its hosts, contacts, organisations and applications move too and keep their ids. The move
is free and does not change expiry dates. With --tld, only the domains under that TLD move, with the
objects that no other domains use.

The old registrar loses its accreditation immediately. The move takes some seconds for each thousand
names, and both registrars can work meanwhile. The new registrar takes over pending transfers; a
transfer between the two ends. Both get a message for each name, unless they are disabled.

The preview lists the names that the new registrar has to look after soon: those in redemption, and
those that have expired or will expire within 30 days.

The command waits until the move is complete. If you interrupt it, the move continues, and the same
command waits again. "cadastre plan" lists the names that have moved, and can stop the move.`,
		Example: "  cadastre registrar move reg-a --to reg-b --dry-run\n  cadastre registrar move reg-a --to reg-b --tld example --reason 'sold'",
		Args:    cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			switch {
			case to == "":
				return &cli.UsageError{Reason: "--to is missing: the registrar that gets everything"}
			case reason == "" && !dryRun:
				return &cli.UsageError{Reason: "--reason is missing; the history keeps it"}
			}
			move := &fsmpb.RegistrarMove{Id: args[0], To: to, Tld: tld}
			if tld != "" {
				var err error
				if move.Tld, err = cli.ParseName(tld); err != nil {
					return err
				}
			}
			client, err := flags.Dial(cmd.Context()) // without a time limit: it waits for the move
			if err != nil {
				return err
			}
			defer client.Close()
			return moveRegistrar(cmd.Context(), a, client, move, reason, dryRun, yes)
		},
	}
	f := cmd.Flags()
	f.StringVar(&to, "to", "", "the registrar that gets everything")
	f.StringVar(&tld, "tld", "", "only names under this TLD")
	f.StringVar(&reason, "reason", "", "reason, recorded in the history")
	f.BoolVar(&dryRun, "dry-run", false, "only show whether the move is possible, how many names would move, and which are urgent")
	f.BoolVar(&yes, "yes", false, "do not ask for confirmation")
	return cmd
}

func moveRegistrar(ctx context.Context, a *cli.App, client *cli.Client, move *fsmpb.RegistrarMove, reason string, dryRun, yes bool) error {
	underway, now, err := checkMove(ctx, client, move, dryRun)
	if err != nil {
		return err
	}
	names, err := countNames(ctx, client, move.GetId(), move.GetTld())
	if err != nil {
		return err
	}
	urgent, err := findUrgentNames(ctx, client, move, now)
	if err != nil {
		return err
	}
	if dryRun {
		return a.PrintResult(map[string]any{
			"registrar": move.GetId(), "to": move.GetTo(), "underway": underway, "domains": names,
			"in_redemption": urgent.inRedemption, "expiring": urgent.expiring,
		}, fmt.Sprintf("%s%d domains of %s, and what belongs to them, can go to %s; nothing was changed.", urgent, names, move.GetId(), move.GetTo()))
	}
	if !underway && !yes {
		if err := a.Confirm(fmt.Sprintf("%sGive %d domains of %s, and what belongs to them, to %s?", urgent, names, move.GetId(), move.GetTo())); err != nil {
			return err
		}
	}
	result, err := client.Commit(ctx, &fsmpb.Command{Reason: reason, Body: &fsmpb.Command_RegistrarMove{RegistrarMove: move}})
	if err != nil {
		return err
	}
	if number := result.GetPlan(); number != 0 {
		p, err := plans.Await(ctx, client, number, a.ShowPlan)
		a.ClearStatus()
		switch {
		case err != nil:
			return fmt.Errorf("the move goes on without this command: %w", cli.UserError(err))
		case p.GetState() != string(registry.PlanDone):
			return fmt.Errorf("the move was stopped; the same command continues it. See: cadastre plan show %d", number)
		}
	}
	for underway = result.GetPlan() == 0; underway; { // below registry.LevelPlans a move has no plan, so poll
		if err := pause.For(ctx, movePollInterval); err != nil {
			return fmt.Errorf("the move goes on without this command: %w", err)
		}
		if underway, _, err = checkMove(ctx, client, move, false); err != nil {
			return err
		}
	}
	return a.PrintResult(map[string]any{"registrar": move.GetId(), "to": move.GetTo(), "underway": false},
		fmt.Sprintf("Everything of %s is with %s now.", move.GetId(), move.GetTo()))
}

// checkMove asks whether the move is possible, and whether it is under way already. now is the
// registry's time.
func checkMove(ctx context.Context, client *cli.Client, move *fsmpb.RegistrarMove, dryRun bool) (underway bool, now time.Time, err error) {
	send := client.Commit
	if dryRun {
		send = client.TryOne
	}
	check := &fsmpb.RegistrarMove{Id: move.GetId(), To: move.GetTo(), Tld: move.GetTld(), Check: true}
	result, err := send(ctx, &fsmpb.Command{Reason: "to see whether it is possible", Body: &fsmpb.Command_RegistrarMove{RegistrarMove: check}})
	return result.GetCode() == uint32(registry.CodeOKPending), time.UnixMilli(result.GetTimeMs()), err
}

// countNames returns how many domains a registrar has, under one TLD or under all.
func countNames(ctx context.Context, client *cli.Client, registrar, tld string) (names uint64, err error) {
	request := &clusterpb.CountDomainsRequest{Parameters: []*clusterpb.ListParameter{{Name: "registrar", Value: registrar}, {Name: "tld", Value: tld}}}
	counted, err := client.CountDomains(ctx, request)
	if err != nil {
		return 0, cli.UserError(err)
	}
	for _, c := range counted.GetCounts() {
		if c.GetStatus() == listing.AnyStatus {
			names += c.GetDomains()
		}
	}
	return names, nil
}
