// Package retention measures how much the daily walk for retention delays registrars. On three
// nodes with a million contacts, it compares the latency of domain creates at rest with their
// latency while the walk announces, deletes and erases those contacts.
//
// Start with retention.go.
package retention

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"sort"
	"strings"
	"sync"
	"time"

	"cadastre/internal/devcluster"
	"cadastre/registry"
	"cadastre/test/bench/bulk"
	"cadastre/test/bench/load"
)

// maxSlowdown is the target for the ratio of the p99 during a walk to the p99 at rest.
const maxSlowdown = 2

type bench struct {
	c        *devcluster.Cluster
	info     *devcluster.Info
	contacts int
	sessions int
	window   time.Duration
	round    int
}

// walk is one kind of work that retention does.
type walk struct {
	what, flag string
	// done returns the number of contacts for which the work has been done.
	done func(context.Context) (int, error)
}

// Run is the subcommand "retention"; args are its flags.
func Run(ctx context.Context, args []string) (err error) {
	flags := flag.NewFlagSet("retention", flag.ExitOnError)
	bin := flags.String("bin", "bin/cadastre", "the program")
	dir := flags.String("dir", "", "directory in which the contacts are kept for the next run; default: a temporary one")
	onlyFill := flags.Bool("only-fill", false, "fill the directory and measure nothing")
	b := &bench{}
	flags.IntVar(&b.contacts, "contacts", 1_000_000, "how many contacts the walks go over")
	flags.IntVar(&b.sessions, "sessions", 4, "how many sessions create domains")
	flags.DurationVar(&b.window, "window", 15*time.Second, "how long each measurement takes")
	if err := load.ParseFlags(flags, args); err != nil {
		return err
	}
	if *dir == "" {
		if *dir, err = os.MkdirTemp("", "cadastre-bench-"); err != nil {
			return err
		}
		defer func() { err = errors.Join(err, os.RemoveAll(*dir)) }()
	}
	k, err := openKept(ctx, *bin, *dir, b.contacts)
	if err != nil || *onlyFill {
		return err
	}
	if b.c, err = k.start(ctx); err != nil {
		return err
	}
	defer func() { err = errors.Join(err, b.c.Stop()) }()
	if b.info, err = b.c.Info(); err != nil {
		return err
	}
	return b.run(ctx)
}

func (b *bench) run(ctx context.Context) error {
	if err := load.AwaitQuiet(ctx, b.c); err != nil {
		return err
	}
	var slow []error
	for _, w := range []walk{
		{"notices", "--unused-contacts", b.countMessages},
		{"deletions", "--unused-contacts", b.countWithHistory(`"deleted": true`)},
		{"erasures", "--history", b.countWithHistory(registry.ErasedEmail)},
	} {
		if _, err := b.cli(ctx, "clock", "advance", "2d"); err != nil {
			return err
		}
		ratio, err := b.compare(ctx, w)
		if err != nil {
			return err
		}
		if ratio > maxSlowdown {
			slow = append(slow, fmt.Errorf("%s make the p99 %.1f times that at rest", w.what, ratio))
		}
	}
	return errors.Join(append(slow, load.EqualHashes(ctx, b.c, len(b.info.Nodes)))...)
}

// compare measures at rest, during a walk and at rest again. It returns the p99 during the walk
// divided by the p99 of both measurements at rest.
func (b *bench) compare(ctx context.Context, w walk) (float64, error) {
	before, err := b.measure(ctx)
	if err != nil {
		return 0, err
	}
	if _, err := b.cli(ctx, "retention", "set", w.flag, "1d"); err != nil {
		return 0, err
	}
	var during load.Samples
	err = load.PrintCost(b.info, func() (err error) {
		during, err = b.measure(ctx)
		return err
	})
	if err != nil {
		return 0, err
	}
	if _, err := b.cli(ctx, "retention", "set", w.flag, "off"); err != nil {
		return 0, err
	}
	after, err := b.measure(ctx)
	if err != nil {
		return 0, err
	}
	done, err := w.done(ctx)
	if err != nil {
		return 0, err
	}
	rest := append(before, after...)
	ratio := float64(during.Quantile(0.99)) / float64(rest.Quantile(0.99))
	fmt.Printf("%s: done for %d of %d contacts; the p99 is %.2f times that at rest\n  at rest: %v\n  walking: %v\n", w.what, done, b.contacts, ratio, rest, during)
	if done == 0 || done >= b.contacts {
		return 0, fmt.Errorf("the walk for %s was not at work during the whole measurement: use more contacts or a shorter window", w.what)
	}
	return ratio, nil
}

func (b *bench) cli(ctx context.Context, args ...string) (string, error) {
	return b.c.Run(ctx, append(args, "--dev", b.c.Dir())...)
}

func (b *bench) countMessages(ctx context.Context) (count int, err error) {
	out, err := b.cli(ctx, "epp", "-r", b.info.Registrars[0].ID, "poll")
	if _, rest, found := strings.Cut(out, "messages waiting: "); found && err == nil {
		_, err = fmt.Sscanf(rest, "%d", &count)
	}
	return count, err
}

// countWithHistory returns a function that counts the contacts whose history has the text. A walk
// goes by id, so those contacts are the first ones, and a binary search finds their number. A dry
// run would read all other contacts too.
func (b *bench) countWithHistory(text string) func(context.Context) (int, error) {
	return func(ctx context.Context) (count int, failure error) {
		count = sort.Search(b.contacts, func(i int) bool {
			out, err := b.cli(ctx, "history", bulk.ContactID(i), "--json")
			failure = errors.Join(failure, err)
			return !strings.Contains(out, text)
		})
		return count, failure
	}
}

// inSessions runs fn concurrently in count sessions, spread over the nodes.
func (b *bench) inSessions(count int, fn func(number int, s *load.Session) error) error {
	errs := make([]error, count)
	var running sync.WaitGroup
	for i := range count {
		running.Go(func() {
			s := load.NewSession(b.info, b.info.Registrars[0], b.info.Nodes[i%len(b.info.Nodes)].EPP)
			defer s.Close()
			errs[i] = fn(i, s)
		})
	}
	running.Wait()
	return errors.Join(errs...)
}

// measure creates domains for one window.
func (b *bench) measure(ctx context.Context) (all load.Samples, err error) {
	b.round++
	var mu sync.Mutex
	err = b.inSessions(b.sessions, func(number int, s *load.Session) error {
		err := s.Connect(ctx)
		var own load.Samples
		for end := time.Now().Add(b.window); err == nil && time.Now().Before(end); {
			began := time.Now()
			_, err = s.Create(ctx, fmt.Sprintf("r%d-%d-%d.%s", b.round, number, len(own), b.info.TLDs[0]), load.HostName)
			own = append(own, time.Since(began))
		}
		mu.Lock()
		defer mu.Unlock()
		all = append(all, own...)
		return err
	})
	return all, err
}
