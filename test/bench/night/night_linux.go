package night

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

// limit is the time after which the run is ended, whatever hangs.
const limit = 14 * time.Minute

// Run is the subcommand "night"; args are its flags.
func Run(ctx context.Context, args []string) (err error) {
	flags := flag.NewFlagSet("night", flag.ExitOnError)
	bin := flags.String("bin", "bin/cadastre", "the program")
	manual := flags.String("manual", "test/e2e/testdata/manual/cluster.md", "the page with the commands that make the cluster")
	only := flags.String("only", "", "play only the steps whose names have this part")
	if err := load.ParseFlags(flags, args); err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	binary, err := filepath.Abs(*bin)
	if err != nil {
		return err
	}
	dir, err := os.MkdirTemp("", "cadastre-night-")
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
	began := time.Now()
	const diskBytes = 512 << 20
	c, err := faults.StartManual(ctx, faults.Config{Binary: binary, Dir: dir, DiskBytes: diskBytes}, *manual)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, c.Close()) }()
	fmt.Printf("ok    %-34s %.1f s\n", "the cluster", time.Since(began).Seconds())
	night := &faults.Night{Cluster: c, Out: os.Stdout, Only: *only}
	return night.Run(ctx)
}
