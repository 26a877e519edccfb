package escrow

import (
	"cmp"
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"time"

	"cadastre/internal/devcluster"
	"cadastre/test/bench/load"
)

// goalSwitch is the time that the last import and "import finish" may take together, at
// goalDomains.
const goalSwitch = time.Minute

// RunFollow is the subcommand "follow"; args are its flags.
func RunFollow(ctx context.Context, args []string) (err error) {
	flags := flag.NewFlagSet("follow", flag.ExitOnError)
	bin := flags.String("bin", "bin/cadastre", "the program")
	domains := flags.Int("domains", goalDomains, "how many domains the TLD has")
	if err := load.ParseFlags(flags, args); err != nil {
		return err
	}
	dir, err := os.MkdirTemp("", "bench-follow-")
	if err != nil {
		return err
	}
	defer func() { _ = os.RemoveAll(dir) }()
	full := filepath.Join(dir, "full.xml")
	diff := filepath.Join(dir, "diff.xml")
	port, err := devcluster.FreeBasePort()
	if err := cmp.Or(err, writeDeposit(full, *domains), writeNextDay(diff, *domains)); err != nil {
		return err
	}
	c, err := devcluster.Start(ctx,
		devcluster.Config{Binary: *bin, Dir: filepath.Join(dir, "dev"), BasePort: port, Args: []string{"--nodes", "1", "--clock", watermark}})
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, c.Stop()) }()
	info, err := c.Info()
	step := func(label string, args ...string) time.Duration {
		if err != nil {
			return 0
		}
		start := time.Now()
		err = load.PrintCost(info, func() error {
			if out, err := exec.CommandContext(ctx, *bin, append(args, "--dev", c.Dir())...).CombinedOutput(); err != nil {
				return fmt.Errorf("%s: %w\n%s", label, err, out)
			}
			return nil
		})
		fmt.Printf("%d domains, %s: %.1f s\n", *domains, label, time.Since(start).Seconds())
		return time.Since(start)
	}
	step("follow", "import", "follow", "--tld", "example")
	step("the first import", "import", "escrow", full)
	step("all published", "clock", "set", nextDay)
	// The deleted names skip their redemption period, which the import rightly reports.
	took := step("the last import", "import", "escrow", diff, "--accept", "policy") + step("finish", "import", "finish", "--tld", "example", "--yes")
	step("the last changes published, and all cleared up", "clock", "set", nextDay)
	if err == nil && took > goalSwitch {
		return fmt.Errorf("the last import and the finish took %v; the goal is %v", took, goalSwitch)
	}
	return err
}
