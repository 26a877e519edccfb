package console

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"net"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/miekg/dns"

	"cadastre/internal/pause"
	"cadastre/test/bench/load"
)

const (
	// Each of the simulatedUsers opens a page every thinkTime, which is faster than people read.
	simulatedUsers = 10
	thinkTime      = 4 * time.Second
	// turnTime is the time in which one of the users opens a page.
	turnTime = thinkTime / simulatedUsers
	// workers is the number of concurrent queries or creates.
	workers = 16
)

// worker sends one request and waits for the answer.
type worker func() error

func (b *bench) measureThroughput(ctx context.Context, span time.Duration) error {
	var resolvers, registrars []worker
	for range workers {
		conn, err := (&net.Dialer{}).DialContext(ctx, "udp", b.node.DNS)
		if err != nil {
			return err
		}
		defer func() { _ = conn.Close() }() // nothing is left to send
		session := load.NewSession(b.info, b.info.Registrars[0], b.node.EPP)
		defer session.Close()
		if err := session.CreateHost(ctx, load.HostName); err != nil {
			return err
		}
		resolvers = append(resolvers, b.resolver(conn))
		registrars = append(registrars, b.creator(ctx, session))
	}
	fmt.Printf("\na second, alone and with %d users who each open a page every %s; medians of %d runs\n", simulatedUsers, thinkTime, runs)
	return errors.Join(b.compare(ctx, "DNS answers", resolvers, span), b.compare(ctx, "EPP creates", registrars, span))
}

func (b *bench) resolver(conn net.Conn) worker {
	answer := make([]byte, dns.DefaultMsgSize)
	return func() error {
		query, err := new(dns.Msg).SetQuestion(b.name(rand.IntN(b.domains))+".", dns.TypeNS).Pack()
		if err = errors.Join(err, conn.SetDeadline(time.Now().Add(10*time.Second))); err != nil {
			return err
		}
		if _, err = conn.Write(query); err == nil {
			_, err = conn.Read(answer)
		}
		return err
	}
}

func (b *bench) creator(ctx context.Context, session *load.Session) worker {
	return func() error {
		name := fmt.Sprintf("load-%x.%s", rand.Uint64(), b.info.TLDs[0])
		isCreated, err := session.Create(ctx, name, load.HostName)
		if err == nil && !isCreated {
			return fmt.Errorf("%s was refused", name)
		}
		return err
	}
}

func (b *bench) compare(ctx context.Context, label string, all []worker, span time.Duration) error {
	var alone, shares []float64
	for range runs {
		without, with, err := b.rates(ctx, all, span)
		if err != nil {
			return fmt.Errorf("%s: %w", label, err)
		}
		alone = append(alone, without)
		shares = append(shares, 100*with/without)
	}
	median := func(values []float64) float64 { return slices.Sorted(slices.Values(values))[runs/2] }
	fmt.Printf("%s: %.0f alone, with users %.1f %% of that%s\n  runs: %.0f and %.1f %%\n",
		label, median(alone), median(shares), b.verdict(median(shares) >= 100*minKeptShare), alone, shares)
	return nil
}

// rates returns the answers per second without and with console users. The two conditions alternate
// in short turns while the workers keep running. Merges of the database halve the rate for seconds,
// and would decide a comparison of longer turns.
func (b *bench) rates(ctx context.Context, all []worker, span time.Duration) (without, with float64, err error) {
	running, stop := context.WithCancel(ctx)
	var group sync.WaitGroup
	var answers atomic.Int64
	failures := make([]error, len(all))
	for i, ask := range all {
		group.Go(func() {
			for failures[i] = ask(); failures[i] == nil && running.Err() == nil; failures[i] = ask() {
				answers.Add(1)
			}
		})
	}
	var counts [2]int64
	var took [2]time.Duration
	for turn := 0; turn < int(span/turnTime) && err == nil; turn++ {
		// each pair of turns in the opposite order to the last, so that a drift favours neither
		// side
		side := (turn + 1) / 2 % 2
		before := answers.Load()
		start := time.Now()
		if side == 1 {
			err = b.browse(ctx, turn/2%simulatedUsers)
		}
		err = cmp.Or(err, pause.For(ctx, turnTime-time.Since(start)))
		counts[side], took[side] = counts[side]+answers.Load()-before, took[side]+time.Since(start)
	}
	stop()
	group.Wait()
	return float64(counts[0]) / took[0].Seconds(), float64(counts[1]) / took[1].Seconds(), cmp.Or(append(failures, err)...)
}

// browse opens the page that the nth user works with. Six users are staff, and four work for a
// registrar.
func (b *bench) browse(ctx context.Context, n int) error {
	name := b.name(rand.IntN(b.domains))
	staff := []string{"/", "/search?q=" + name, "/domains/" + name, "/domains?q=" + name[:len("bulk-00000")], "/hosts/ns1.bulk-hosting.test", "/audit"}
	if n < len(staff) {
		return b.staff.get(ctx, staff[n])
	}
	return b.registrar.get(ctx, []string{"/", "/domains", "/search?q=" + name, "/contacts"}[n-len(staff)])
}
