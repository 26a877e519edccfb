package soak

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"cadastre/test/bench/load"
	"cadastre/test/faults"
)

// Run is the subcommand "soak"; args are its flags.
func Run(ctx context.Context, args []string) (err error) {
	flags := flag.NewFlagSet("soak", flag.ExitOnError)
	bin := flags.String("bin", "bin/cadastre", "the program")
	duration := flags.Duration("time", 10*time.Minute, "how long faults are injected")
	seed := flags.Uint64("seed", uint64(time.Now().UnixNano()), "of the choice of faults")
	kills := flags.Bool("kills", false, "only kill nodes, one, two or all at once, under full load")
	if err := load.ParseFlags(flags, args); err != nil {
		return err
	}
	binary, err := filepath.Abs(*bin)
	if err != nil {
		return err
	}
	dir, err := os.MkdirTemp("", "cadastre-soak-")
	if err != nil {
		return err
	}
	defer func() {
		if err == nil {
			err = os.RemoveAll(dir)
		} else {
			_, _ = fmt.Fprintf(os.Stderr, "the logs are kept in %s\n", dir)
		}
	}()
	cfg := faults.Config{Binary: binary, Dir: dir, Voters: 3, Replicas: 1}
	if !*kills {
		cfg.DiskBytes = 768 << 20
	}
	c, err := faults.Start(ctx, cfg)
	if errors.Is(err, faults.ErrNoMeans) {
		fmt.Printf("SKIPPED: %v\n", err)
		return nil
	}
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, c.Close()) }()
	fmt.Printf("seed %d\n", *seed)
	soak := &faults.Soak{Cluster: c, Duration: *duration, Seed: *seed, Out: os.Stdout, OnlyKills: *kills}
	return soak.Run(ctx)
}
