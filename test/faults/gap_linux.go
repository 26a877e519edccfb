package faults

import (
	"context"
	"errors"
	"fmt"
	"os"
	"strconv"
	"strings"
	"sync"
	"time"

	"cadastre/epp/eppclient"
	"cadastre/epp/eppxml"
	"cadastre/internal/pause"
	"cadastre/test/bench/load"
)

const (
	// writeInterval keeps the writer below what a node allows a registrar.
	writeInterval = 12 * time.Millisecond
	// writesAround is the number of registrations before and after the measured event.
	writesAround = 40
	// writeTurn is the pause before the next node is tried.
	writeTurn = 2 * time.Millisecond
	// Results of EPP (RFC 5730 section 3).
	codeDone, codeExists = 1000, 2302
)

// gaps describes the intervals in which no registration was acknowledged.
type gaps struct {
	// before is the longest gap before the event, which shows how quiet the machine is. during is
	// the longest gap from the start of the event on.
	before, during time.Duration
	// ended is the time at which the longest gap ended, to find it in the logs.
	ended time.Time
	// waiting is the percentage of the time in which some process waited for a processor. On a busy
	// machine, gaps say little.
	waiting int
}

// processorWait returns the total time for which some process has waited for a processor since the
// machine was started. It returns 0 if the kernel does not count this.
func processorWait() time.Duration {
	text, err := os.ReadFile("/proc/pressure/cpu")
	if err != nil {
		return 0
	}
	line, _, _ := strings.Cut(string(text), "\n")
	microseconds, err := strconv.ParseInt(line[strings.LastIndex(line, "=")+1:], 10, 64)
	if err != nil {
		return 0
	}
	return time.Duration(microseconds) * time.Microsecond
}

// writer registers names one after the other, with a session at each node. It acts as a careful
// registrar that continues at another node as soon as one node does not answer.
type writer struct {
	registrar   *load.Registrar
	prefix, tld string
	nodes       []*lane

	mu     sync.Mutex
	acked  []time.Time
	failed error
}

// lane is the session with one node, recreated when it breaks.
type lane struct {
	mu     sync.Mutex
	client *eppclient.Client
}

func (l *lane) get() *eppclient.Client {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.client
}

func (l *lane) set(client *eppclient.Client) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.client != nil {
		_ = l.client.Close() // it is broken, or the work is done
	}
	l.client = client
}

// measure has a registrar work while event happens, and returns the longest gaps.
func (c *Cluster) measure(ctx context.Context, r *load.Registrar, event func(ctx context.Context) error) (g gaps, err error) {
	w := &writer{registrar: r, tld: c.info.TLDs[0], prefix: fmt.Sprintf("w%d", time.Now().UnixMilli())}
	working, stop := context.WithCancel(ctx)
	var workers sync.WaitGroup
	defer workers.Wait()
	defer stop()
	for _, node := range c.info.Nodes {
		l := &lane{}
		w.nodes = append(w.nodes, l)
		workers.Go(func() {
			defer l.set(nil)
			for working.Err() == nil {
				if l.get() == nil {
					if client, err := r.Login(working, node); err == nil {
						l.set(client)
					}
				}
				_ = pause.For(working, pollInterval) // the loop sees the end
			}
		})
	}
	workers.Go(func() { w.write(working) })
	if err := w.await(ctx, writesAround); err != nil {
		return g, err
	}
	start := time.Now()
	waited := processorWait()
	if err := event(ctx); err != nil {
		return g, err
	}
	if err := w.await(ctx, w.count()+writesAround); err != nil {
		return g, err
	}
	g = w.gaps(start)
	g.waiting = int(100 * (processorWait() - waited) / time.Since(start))
	return g, nil
}

func (w *writer) count() int {
	w.mu.Lock()
	defer w.mu.Unlock()
	return len(w.acked)
}

func (w *writer) await(ctx context.Context, count int) error {
	return eventually(ctx, recoverTimeout, fmt.Sprintf("%d registrations", count), func(context.Context) error {
		w.mu.Lock()
		defer w.mu.Unlock()
		if len(w.acked) < count {
			return errors.Join(errors.New("too few"), w.failed)
		}
		return nil
	})
}

func (w *writer) gaps(start time.Time) (g gaps) {
	w.mu.Lock()
	defer w.mu.Unlock()
	for i, at := range w.acked[1:] {
		if gap := at.Sub(w.acked[i]); at.Before(start) {
			g.before = max(g.before, gap)
		} else if gap > g.during {
			g.during = gap
			g.ended = at
		}
	}
	return g
}

func (w *writer) write(ctx context.Context) {
	at := 0
	for number := 0; ctx.Err() == nil; number++ {
		name := fmt.Sprintf("%s-%d.%s", w.prefix, number, w.tld)
		if !w.create(ctx, name, &at) {
			return
		}
		_ = pause.For(ctx, writeInterval) // the loop sees the end
	}
}

// create registers a name at the node with the index *at, or at the next node that answers. It
// returns false if the writer has to stop.
func (w *writer) create(ctx context.Context, name string, at *int) bool {
	for unknown := false; ctx.Err() == nil; *at++ {
		l := w.nodes[*at%len(w.nodes)]
		client := l.get()
		if client == nil {
			_ = pause.For(ctx, writeTurn) // the loop sees the end
			continue
		}
		response, err := client.Do(ctx, &eppxml.DomainCreate{Name: name, AuthInfo: &eppxml.AuthInfo{}}, "night-1")
		switch {
		case err != nil || response.Code() >= 2500:
			l.set(nil)
			unknown = true
		case response.Code() == codeDone || (unknown && response.Code() == codeExists):
			w.registrar.Acknowledge(name, 0)
			w.mu.Lock()
			w.acked = append(w.acked, time.Now())
			w.mu.Unlock()
			*at++ // through all nodes in turn, so that a broken session is noticed before it is the only one
			return true
		case response.Code() == 2400:
			unknown = true
			_ = pause.For(ctx, writeTurn) // the loop sees the end
		default:
			w.mu.Lock()
			w.failed = fmt.Errorf("create %s: %d %q", name, response.Code(), response.Results[0].Reasons)
			w.mu.Unlock()
			return false
		}
	}
	return false
}
