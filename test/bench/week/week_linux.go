package week

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"slices"
	"time"

	"cadastre/test/bench/load"
)

const (
	hours = 7 * 24
	// The link is cut from hour awayFrom until awayUntil.
	awayFrom, awayUntil = 48, 56
	// The rollover begins in hour rollAt; the new key signs two hours later.
	rollAt = 160
	// A fifth of the names are new in a year.
	namesPerHourlyCreate = 5 * 365 * 24
	// maxPeak is how many times the mean traffic an hour outside the rollover may have.
	maxPeak = 2
)

type options struct {
	bin, dir                      string
	names, signed, budget, mbitPS int
}

// hour is the traffic that crossed the link in one hour of the manual clock.
type hour struct {
	bytes      float64
	took       time.Duration
	isRollover bool
}

// Run is the subcommand "week"; args are its flags.
func Run(ctx context.Context, args []string) (err error) {
	var o options
	flags := flag.NewFlagSet("week", flag.ExitOnError)
	flags.StringVar(&o.bin, "bin", "bin/cadastre", "the program")
	flags.StringVar(&o.dir, "dir", "", "where the temporary directory of the nodes is made")
	flags.IntVar(&o.names, "names", 1_000_000, "names in the zone")
	flags.IntVar(&o.signed, "signed", 100, "percent of the names that have a DS record")
	flags.IntVar(&o.budget, "budget", 0, "the leader's resign_kb_per_second; 0: its default")
	flags.IntVar(&o.mbitPS, "mbit", 10, "speed of the link")
	if err := load.ParseFlags(flags, args); err != nil {
		return err
	}
	if o.signed < 1 || o.signed > 100 || o.mbitPS < 1 {
		return errors.New("want -signed from 1 to 100, and -mbit of at least 1")
	}
	if o.dir, err = os.MkdirTemp(o.dir, "cadastre-week-"); err != nil {
		return err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(o.dir)) }()
	w, err := newWorld(ctx, &o)
	if err != nil {
		return err
	}
	defer func() {
		if err != nil && ctx.Err() == nil {
			err = fmt.Errorf("%w\n%s", err, w.cluster.Logs())
		}
		err = errors.Join(err, w.close())
	}()
	for _, step := range []func(context.Context) error{w.fill, w.age, w.copy} {
		if err := step(ctx); err != nil {
			return err
		}
	}
	week, err := w.runWeek(ctx)
	if err != nil {
		return err
	}
	return errors.Join(report(week), w.verify(ctx))
}

// runWeek moves the clock hour by hour, and waits each time until the replica and NSD have followed.
func (w *world) runWeek(ctx context.Context) ([]hour, error) {
	week := make([]hour, hours)
	before, err := load.ReadZoneStatus(ctx, w.cli)
	if err != nil {
		return nil, err
	}
	for h := range week {
		began := time.Now()
		sent := w.cluster.SentBytes(leader, far)
		if err := w.begin(ctx, h); err != nil {
			return nil, fmt.Errorf("hour %d: %w", h, err)
		}
		zone, err := w.pass(ctx, "1h")
		if err == nil && (h < awayFrom || h >= awayUntil) {
			err = w.awaitFollowers(ctx, zone.Serial)
		}
		if err != nil {
			return nil, fmt.Errorf("hour %d: %w", h, err)
		}
		week[h] = hour{bytes: float64(w.cluster.SentBytes(leader, far) - sent), took: time.Since(began), isRollover: zone.SignedAs != before.SignedAs}
		fmt.Fprintf(os.Stderr, "hour %d: %.2f MB in %.1f s\n", h, week[h].bytes/1e6, week[h].took.Seconds())
		before = zone
	}
	return week, nil
}

// begin carries out the event that is planned for hour h, if any, and creates that hour's new
// names.
func (w *world) begin(ctx context.Context, h int) (err error) {
	switch h {
	case awayFrom:
		err = errors.Join(w.cluster.Kill(far), w.cluster.CutBoth(leader, far))
	case awayUntil:
		err = errors.Join(w.cluster.Heal(), w.cluster.StartNode(far))
	case rollAt:
		_, err = w.cli(ctx, "key", "roll", tld, "--role", "zsk")
	}
	defer w.session.Close() // a rollover outlasts the time for which a session may be idle
	for i := 0; err == nil && i <= w.names/namesPerHourlyCreate; i++ {
		err = w.session.CreateSecure(ctx, fmt.Sprintf("hour-%d-%d.%s", h, i, tld), load.HostName, make([]byte, 32))
	}
	return err
}

// report prints the traffic, and fails if an hour has too much of it.
func report(week []hour) error {
	const mb = 1e6
	caughtUp := week[awayUntil]
	fmt.Printf("after %d hours without the link, both caught up with %.1f MB in %.1f s\n", awayUntil-awayFrom, caughtUp.bytes/mb, caughtUp.took.Seconds())
	var usual []float64
	sum := 0.0
	rollovers := 0
	for h, one := range week {
		if one.isRollover {
			rollovers++
			fmt.Printf("the rollover in hour %d: %.1f MB in %.0f s, %.1f Mbit/s\n", h, one.bytes/mb, one.took.Seconds(), 8*one.bytes/mb/one.took.Seconds())
			continue
		}
		if h >= awayFrom && h <= awayUntil { // the hours without the link share the traffic of catching up
			one.bytes = caughtUp.bytes / (awayUntil - awayFrom + 1)
		}
		usual = append(usual, one.bytes)
		sum = sum + one.bytes
	}
	mean, peak := sum/float64(len(usual)), slices.Max(usual)
	fmt.Printf("the other %d hours: %.2f MB in the mean, at most %.2f MB, which is %.2f times the mean\n", len(usual), mean/mb, peak/mb, peak/mean)
	switch {
	case rollovers == 0:
		return errors.New("the new key did not come to sign the zone")
	case peak > maxPeak*mean:
		return fmt.Errorf("an hour has more than %d times the mean", maxPeak)
	}
	return nil
}
