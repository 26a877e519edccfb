package soak

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"time"

	"cadastre/test/bench/load"
	"cadastre/test/faults"
)

const (
	// moderatePace keeps the load moderate: what is proved needs faults more than commands.
	moderatePace = 15 * time.Millisecond
	// The disks are in memory. They have room for ten minutes of each load.
	diskBytes, fullLoadDiskBytes = 768 << 20, 2 << 30
)

// Run is the subcommand "soak"; args are its flags.
func Run(ctx context.Context, args []string) (err error) {
	flags := flag.NewFlagSet("soak", flag.ExitOnError)
	bin := flags.String("bin", "bin/cadastre", "the program")
	duration := flags.Duration("time", 10*time.Minute, "how long faults are injected")
	seed := flags.Uint64("seed", uint64(time.Now().UnixNano()), "of the choice of faults")
	kills := flags.Bool("kills", false, "only kill nodes and cut their power, one, two or all at once, under full load")
	chosen := flags.String("faults", "", "only these faults, with commas between them: each once, then at random until the time is over.\n"+
		"There are "+strings.Join(faults.FaultNames(), ", "))
	pace := flags.Duration("pace", -1, "the pause between two commands of a session; negative: 15ms, and none with -kills")
	layout := flags.String("layout", "local", "where the nodes are: local, region or planet")
	loss := flags.Float64("loss", 0, "the fraction of packets that are lost in a region or on the planet, such as 0.01")
	from := flags.String("from", "", "the program of the previous release: the cluster begins with it, and is upgraded node by node during the faults")
	if err := load.ParseFlags(flags, args); err != nil {
		return err
	}
	cfg := faults.Config{Loss: *loss, DiskBytes: diskBytes, Signed: true}
	soak := &faults.Soak{Duration: *duration, Seed: *seed, Out: os.Stdout, Pace: max(*pace, 0)}
	if *chosen != "" {
		if *kills {
			return errors.New("-kills and -faults both choose the faults: give only one of them")
		}
		soak.Faults = strings.Split(*chosen, ",")
	}
	if *kills {
		soak.Faults = []string{"kill", "power-cut", "power-cut-everywhere"}
		cfg.DiskBytes = fullLoadDiskBytes
	} else if *pace < 0 {
		soak.Pace = moderatePace
	}
	if cfg.Layout, err = faults.NamedLayout(*layout); err != nil {
		return err
	}
	if *loss < 0 || *loss >= 1 || (*loss > 0 && len(cfg.Links) == 0) {
		return fmt.Errorf("-loss %v: want a fraction below 1, and the layout region or planet", *loss)
	}
	if cfg.Binary, err = filepath.Abs(*bin); err != nil {
		return err
	}
	if *from != "" {
		soak.UpgradeTo = cfg.Binary
		if cfg.Binary, err = filepath.Abs(*from); err != nil {
			return err
		}
	}
	if err := soak.CheckFaults(); err != nil {
		return err
	}
	return run(ctx, cfg, soak)
}

func run(ctx context.Context, cfg faults.Config, soak *faults.Soak) (err error) {
	if cfg.Dir, err = os.MkdirTemp("", "cadastre-soak-"); err != nil {
		return err
	}
	defer func() {
		if err == nil {
			err = os.RemoveAll(cfg.Dir)
		} else {
			_, _ = fmt.Fprintf(os.Stderr, "the logs are kept in %s\n", cfg.Dir)
		}
	}()
	c, err := faults.Start(ctx, cfg)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, c.Close()) }()
	fmt.Printf("seed %d\n", soak.Seed)
	soak.Cluster = c
	return soak.Run(ctx)
}
