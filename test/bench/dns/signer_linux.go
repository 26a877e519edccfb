package dns

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"syscall"
	"time"

	"cadastre/internal/devcluster"
	"cadastre/test/bench/load"
)

// signerConfig makes Knot sign as a dev cluster does. It is a format string, whose arguments are
// Knot's directory and the zone file.
const signerConfig = `database:
  storage: %q
policy:
  - id: same
    algorithm: ecdsap256sha256
    single-type-signing: on
    nsec3: on
    nsec3-opt-out: on
    nsec3-iterations: 0
    nsec3-salt-length: 0
    signing-threads: 2
zone:
  - domain: example
    file: %q
    dnssec-signing: on
    dnssec-policy: same
`

// RunSigner is the subcommand "signer"; args are its flags.
func RunSigner(ctx context.Context, args []string) (err error) {
	var zone Zone
	flags := flag.NewFlagSet("signer", flag.ExitOnError)
	bin := flags.String("bin", "bin/cadastre", "the program")
	flags.IntVar(&zone.Delegations, "delegations", 300_000, "delegations in the zone")
	flags.IntVar(&zone.SignedPercent, "signed", 60, "percent of them that have a DS record")
	release := flags.String("release", "", "another program, which takes turns too")
	large := flags.Int("large", 0, "delegations of a further zone, which is imported once; 0: none")
	runs := flags.Int("runs", 3, "turns of each program")
	if err := load.ParseFlags(flags, args); err != nil {
		return err
	}
	if *runs < 1 || *large < 0 || zone.Delegations < 1 || zone.SignedPercent < 0 || zone.SignedPercent > 100 {
		return errors.New("want at least 1 for -runs and -delegations, no negative -large, and -signed from 0 to 100")
	}
	if _, err := exec.LookPath("kzonesign"); err != nil {
		return fmt.Errorf("install knot-dnssecutils: %w", err)
	}
	basePort, err := devcluster.FreeBasePort()
	if err != nil {
		return err
	}
	names := []string{nodeName, "kzonesign"}
	turns := []load.Turn{zone.importTurn(*bin, basePort), inNewDirectory(zone.signWithKnot)}
	if *release != "" {
		names = append(names, "release")
		turns = append(turns, zone.importTurn(*release, basePort))
	}
	rates, err := load.Alternate(ctx, *runs, turns...)
	if err != nil {
		return err
	}
	report("names", names, rates)
	fmt.Println("The latency is the time until the node serves the zone, or until Knot has signed and validated its file.")
	if *large == 0 {
		return nil
	}
	rate, err := Zone{Delegations: *large, SignedPercent: zone.SignedPercent}.importTurn(*bin, basePort)(ctx)
	if err != nil {
		return err
	}
	fmt.Printf("time for each name at %d ÷ at %d: %.2f by the clock, %.2f by the node's processor time\n",
		*large, zone.Delegations, rates[0].ByClock().Median/rate.PerSecond, rates[0].ByCPU().Median/rate.PerCPUSecond)
	return nil
}

// importTurn returns a turn in which a new node of the program bin imports the zone. The turn
// prints what the import took.
func (z Zone) importTurn(bin string, basePort int) load.Turn {
	return inNewDirectory(func(ctx context.Context, dir string) (load.Rate, error) {
		n, rate, err := Import(ctx, bin, dir, basePort, z)
		if err != nil {
			return rate, err
		}
		names := int64(z.Delegations)
		fmt.Printf("%s: %d names in %.0f s and %.0f MB; for each, the node read %d bytes and wrote %d\n",
			bin, names, rate.LatencyMicros/1e6, rate.MemoryMB, n.bytesRead/names, n.bytesWritten/names)
		return rate, nil
	})
}

func inNewDirectory(turn func(ctx context.Context, dir string) (load.Rate, error)) load.Turn {
	return func(ctx context.Context) (load.Rate, error) {
		dir, err := os.MkdirTemp("", "cadastre-bench-signer-")
		if err != nil {
			return load.Rate{}, err
		}
		rate, err := turn(ctx, dir)
		return rate, errors.Join(err, os.RemoveAll(dir))
	}
}

// signWithKnot has kzonesign replace the zone's file with a signed one, and validate the result.
func (z Zone) signWithKnot(ctx context.Context, dir string) (load.Rate, error) {
	file := filepath.Join(dir, "example.zone")
	config := filepath.Join(dir, "knot.conf")
	if err := errors.Join(z.write(file), os.WriteFile(config, fmt.Appendf(nil, signerConfig, dir, file), 0o600)); err != nil {
		return load.Rate{}, err
	}
	var used time.Duration
	var highestKB int64
	began := time.Now()
	for _, args := range [][]string{{"--config", config, apex}, {"--config", config, "--verify", apex}} {
		command := exec.CommandContext(ctx, "kzonesign", args...)
		if out, err := command.CombinedOutput(); err != nil {
			return load.Rate{}, fmt.Errorf("kzonesign %q: %w: %s", args, err, out)
		}
		used += command.ProcessState.UserTime() + command.ProcessState.SystemTime()
		if usage, isKnown := command.ProcessState.SysUsage().(*syscall.Rusage); isKnown {
			highestKB = max(highestKB, usage.Maxrss)
		}
	}
	return z.rate(time.Since(began), used, highestKB), nil
}
