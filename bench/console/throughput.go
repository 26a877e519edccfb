package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"net"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/miekg/dns"

	"cadastre/bench/load"
	"cadastre/internal/pause"
)

const (
	// Each of the simulatedUsers opens a page every thinkTime, which is faster than people read.
	simulatedUsers = 10
	thinkTime      = 4 * time.Second
	// workers is how many queries or creates are under way at once.
	workers = 16
)

// worker asks once and waits for the answer.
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
		resolvers, registrars = append(resolvers, b.resolver(conn)), append(registrars, b.creator(ctx, session))
	}
	fmt.Printf("\na second, alone and with %d users who each open a page every %s; medians of %d runs in turn\n", simulatedUsers, thinkTime, runs)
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
		isMade, err := session.Create(ctx, name, load.HostName)
		if err == nil && !isMade {
			return fmt.Errorf("%s was refused", name)
		}
		return err
	}
}

func (b *bench) compare(ctx context.Context, what string, all []worker, span time.Duration) error {
	rates := map[int][]float64{}
	for turn := range 2 * runs {
		users := (turn + 1) / 2 % 2 * simulatedUsers // each pair in the other order than the last, so that a drift favours neither
		rate, err := b.rate(ctx, all, users, span)
		if err != nil {
			return fmt.Errorf("%s: %w", what, err)
		}
		rates[users] = append(rates[users], rate)
	}
	median := func(users int) float64 { return slices.Sorted(slices.Values(rates[users]))[runs/2] }
	share := median(simulatedUsers) / median(0)
	fmt.Printf("%s: %.0f alone, %.0f with users: %.1f %%%s\n  runs: %.0f and %.0f\n",
		what, median(0), median(simulatedUsers), 100*share, b.verdict(share >= minKeptShare), rates[0], rates[simulatedUsers])
	return nil
}

func (b *bench) rate(ctx context.Context, all []worker, users int, span time.Duration) (float64, error) {
	running, stop := context.WithTimeout(ctx, span)
	defer stop()
	var group sync.WaitGroup
	var answers atomic.Int64
	failures := make([]error, len(all)+users)
	for i, ask := range all {
		group.Go(func() {
			for failures[i] = ask(); failures[i] == nil && running.Err() == nil; failures[i] = ask() {
				answers.Add(1)
			}
		})
	}
	for n := range users {
		group.Go(func() {
			failure := &failures[len(all)+n]
			for wait := thinkTime * time.Duration(n) / simulatedUsers; *failure == nil && pause.For(running, wait) == nil; wait = thinkTime {
				*failure = b.browse(ctx, n)
			}
		})
	}
	group.Wait()
	return float64(answers.Load()) / span.Seconds(), cmp.Or(append(failures, ctx.Err())...)
}

// browse opens the page that the nth user works with: six are of the staff, four of a registrar.
func (b *bench) browse(ctx context.Context, n int) error {
	name := b.name(rand.IntN(b.domains))
	staff := []string{"/", "/search?q=" + name, "/domains/" + name, "/domains?q=" + name[:len("bulk-00000")], "/hosts/ns1.bulk-hosting.test", "/audit"}
	if n < len(staff) {
		return b.staff.get(ctx, staff[n], io.Discard)
	}
	return b.registrar.get(ctx, []string{"/", "/domains", "/search?q=" + name, "/contacts"}[n-len(staff)], io.Discard)
}
