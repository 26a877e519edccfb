package escrow

import (
	"context"
	"errors"
	"fmt"
	"os"

	"cadastre/internal/devcluster"
	"cadastre/test/bench/load"
)

// compareImports has the program bin and the program built from a commit import the same deposit,
// in alternating turns.
func compareImports(ctx context.Context, bin, commit string, domains, rounds int) (err error) {
	if rounds < 1 {
		return fmt.Errorf("-runs %d: want at least 1", rounds)
	}
	dir, err := os.MkdirTemp("", "bench-escrow-")
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(dir)) }()
	earlier, err := devcluster.BuildCommit(ctx, dir, commit)
	if err != nil {
		return err
	}
	turnOf := func(name, program string) load.Turn {
		return func(ctx context.Context) (rate load.Rate, err error) {
			t := &roundTrip{domains: domains, isImportOnly: true}
			if t.dir, err = os.MkdirTemp(dir, "turn-"); err != nil {
				return rate, err
			}
			fmt.Print(name, ": ")
			err = errors.Join(t.throughNode(ctx, program, false), os.RemoveAll(t.dir))
			return load.Rate{PerSecond: float64(domains) / t.in.Seconds()}, err
		}
	}
	rates, err := load.Alternate(ctx, rounds, turnOf("this build", bin), turnOf(commit, earlier))
	if err == nil {
		fmt.Printf("time of this build ÷ that of %s: %s\n", commit, rates[1].Over(rates[0]).ByClock())
	}
	return err
}
