// Package retention measures how much the daily walk for retention delays registrars. On a fresh
// cluster of three nodes it creates contacts, and then compares the latency of domain creates at rest
// with that while the walk announces, deletes and erases those contacts.
package retention

import (
	"context"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"sync"
	"time"

	"cadastre/epp/eppxml"
	"cadastre/internal/devcluster"
	"cadastre/test/bench/load"
)

// fillSessions create the contacts.
const fillSessions = 16

// maxSlowdown is the target: the p99 during a walk against that at rest.
const maxSlowdown = 2

type bench struct {
	c        *devcluster.Cluster
	info     *devcluster.Info
	sessions int
	window   time.Duration
	round    int
}

// Run is the subcommand "retention"; args are its flags.
func Run(ctx context.Context, args []string) error {
	flags := flag.NewFlagSet("retention", flag.ExitOnError)
	bin := flags.String("bin", "bin/cadastre", "the program")
	contacts := flags.Int("contacts", 1_000_000, "how many contacts the walks go over")
	b := &bench{}
	flags.IntVar(&b.sessions, "sessions", 4, "how many sessions create domains")
	flags.DurationVar(&b.window, "window", 20*time.Second, "how long each measurement takes")
	if err := load.ParseFlags(flags, args); err != nil {
		return err
	}
	return load.WithClusterOf(ctx, devcluster.Config{Binary: *bin, Args: []string{"--clock", "manual"}}, func(ctx context.Context, c *devcluster.Cluster, info *devcluster.Info) error {
		b.c, b.info = c, info
		return b.run(ctx, *contacts)
	})
}

func (b *bench) run(ctx context.Context, contacts int) error {
	if err := b.fill(ctx, contacts); err != nil {
		return err
	}
	var slow []error
	for _, walk := range []struct{ what, flag, count string }{
		{"notices", "--unused-contacts", "unused_contacts"},
		{"deletions", "--unused-contacts", "unused_contacts"},
		{"erasures", "--history", "history"},
	} {
		if _, err := b.cli(ctx, "clock", "advance", "2d"); err != nil {
			return err
		}
		ratio, err := b.compare(ctx, walk.what, walk.flag, walk.count)
		if err != nil {
			return err
		}
		if ratio > maxSlowdown {
			slow = append(slow, fmt.Errorf("%s make the p99 %.1f times that at rest", walk.what, ratio))
		}
	}
	return errors.Join(append(slow, load.EqualHashes(ctx, b.c, len(b.info.Nodes)))...)
}

// compare measures at rest, during a walk and at rest again. It returns the p99 during the walk over
// that of both rests.
func (b *bench) compare(ctx context.Context, what, flag, count string) (float64, error) {
	before, err := b.measure(ctx)
	if err != nil {
		return 0, err
	}
	due, err := b.countDue(ctx, flag, count)
	if err != nil {
		return 0, err
	}
	if _, err := b.cli(ctx, "retention", "set", flag, "1d"); err != nil {
		return 0, err
	}
	during, err := b.measure(ctx)
	if err != nil {
		return 0, err
	}
	if _, err := b.cli(ctx, "retention", "set", flag, "off"); err != nil {
		return 0, err
	}
	left, err := b.countDue(ctx, flag, count)
	if err != nil {
		return 0, err
	}
	after, err := b.measure(ctx)
	if err != nil {
		return 0, err
	}
	rest := append(before, after...)
	ratio := float64(during.Quantile(0.99)) / float64(rest.Quantile(0.99))
	fmt.Printf("%s: %d contacts were due, %d afterwards; the p99 is %.2f times that at rest\n  at rest: %v\n  walking: %v\n", what, due, left, ratio, rest, during)
	if left == 0 {
		fmt.Println("  the walk ended within the measurement: use more contacts or a shorter window")
	}
	return ratio, nil
}

func (b *bench) cli(ctx context.Context, args ...string) (string, error) {
	return b.c.Run(ctx, append(args, "--dev", b.c.Dir())...)
}

func (b *bench) countDue(ctx context.Context, flag, count string) (uint64, error) {
	out, err := b.cli(ctx, "retention", "set", flag, "1d", "--dry-run", "--json")
	if err != nil {
		return 0, err
	}
	var answer struct {
		Older map[string]uint64 `json:"older"`
	}
	err = json.Unmarshal([]byte(out), &answer)
	return answer.Older[count], err
}

// inSessions runs fn in so many sessions, spread over the nodes.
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

// fill creates contacts that nothing uses. Each has had another e-mail address, so that the walk
// over history has work for all of them.
func (b *bench) fill(ctx context.Context, contacts int) error {
	return b.inSessions(fillSessions, func(number int, s *load.Session) error {
		for i := number; i < contacts; i += fillSessions {
			id := fmt.Sprintf("c-%d", i)
			postal := eppxml.PostalInfo{Type: eppxml.PostalInt, Name: "Holder " + id, Addr: eppxml.PostalAddr{Street: []string{"1 Main Street"}, City: "Oslo", CC: "NO"}}
			for _, body := range []eppxml.Body{
				&eppxml.ContactCreate{ID: id, PostalInfos: []eppxml.PostalInfo{postal}, Email: id + "@former.test", AuthInfo: &eppxml.AuthInfo{}},
				&eppxml.ContactUpdate{ID: id, Chg: &eppxml.ContactChg{Email: id + "@present.test"}},
			} {
				response, err := s.Do(ctx, body)
				if err == nil && !response.OK() {
					err = fmt.Errorf("contact %s: result code %d", id, response.Code())
				}
				if err != nil {
					return err
				}
			}
		}
		return nil
	})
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
