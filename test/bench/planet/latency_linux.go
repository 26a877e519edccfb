package planet

import (
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"

	"cadastre/test/bench/load"
	"cadastre/test/faults"
)

const (
	// The light load has lightClients clients on each node that create, and as many that check.
	// Before each request, a client pauses for a random time whose mean is lightPause.
	lightClients = 4
	lightPause   = 500 * time.Millisecond
	// manyTLDs is the number of busy TLDs in the second measurement of the publication.
	manyTLDs = 12
	// warmUp is how long the light load runs before the first measurement.
	warmUp = 3 * time.Second
	// servedTimeout bounds the wait for a name in the DNS.
	servedTimeout = 30 * time.Second
)

// key names what was timed, and through which node.
type key struct{ what, node string }

// times collects durations from several goroutines.
type times struct {
	mu sync.Mutex
	of map[key]load.Samples
}

func newTimes() *times { return &times{of: make(map[key]load.Samples)} }

func (t *times) add(what, node string, took time.Duration) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.of[key{what, node}] = append(t.of[key{what, node}], took)
}

func (t *times) median(what, node string) time.Duration { return t.of[key{what, node}].Quantile(0.5) }

// subject is a system under test, with the clients of the light load and the medians of each run.
type subject struct {
	*system
	clients map[string][]client
	runs    *times
}

// measureLatencies measures the rows light, session and dns. The systems take turns.
func measureLatencies(ctx context.Context, o *options, name string) (rows []row, err error) {
	var cfg faults.Config
	if cfg.Layout, err = faults.NamedLayout(name); err != nil {
		return nil, err
	}
	for i := 1; o.wants("dns") && i < manyTLDs; i++ {
		cfg.MoreTLDs = append(cfg.MoreTLDs, fmt.Sprintf("test%c", 'a'+i))
	}
	err = withWorld(ctx, o, cfg, func(w *world) error {
		var subjects []*subject
		for _, system := range w.systems {
			s := &subject{system, make(map[string][]client), newTimes()}
			defer s.close()
			if err := s.prepare(ctx); err != nil {
				return err
			}
			subjects = append(subjects, s)
		}
		for run := range o.runs {
			for _, s := range subjects {
				if err := s.run(ctx, o, w); err != nil {
					return fmt.Errorf("%s, %s, run %d: %w", name, s.name, run+1, err)
				}
			}
			progress("%s: run %d of %d is done", name, run+1, o.runs)
		}
		rows = latencyRows(o, w, name, subjects)
		return nil
	})
	return rows, err
}

// prepare connects the clients and warms the connections between the nodes up.
func (s *subject) prepare(ctx context.Context) error {
	if err := s.lead(ctx); err != nil {
		return err
	}
	for _, id := range s.nodes {
		for range 2 * lightClients {
			c, err := s.connect(ctx, id)
			if err != nil {
				return fmt.Errorf("connect to %s: %w", id, err)
			}
			s.clients[id] = append(s.clients[id], c)
		}
	}
	return s.lightLoad(ctx, time.Now().Add(warmUp), 1, newTimes())
}

func (s *subject) close() {
	for _, clients := range s.clients {
		for _, c := range clients {
			c.close()
		}
	}
}

// run measures each chosen row once, and keeps the medians.
func (s *subject) run(ctx context.Context, o *options, w *world) error {
	if err := s.lead(ctx); err != nil {
		return err
	}
	t := newTimes()
	if o.wants("light") {
		if err := s.lightLoad(ctx, time.Now().Add(o.measured), 1, t); err != nil {
			return err
		}
	}
	if o.wants("session") {
		if err := s.oneSession(ctx, o.measured/2, t); err != nil {
			return err
		}
	}
	if o.wants("dns") && s.system == w.systems[0] {
		for _, tlds := range []int{1, manyTLDs} {
			end := time.Now().Add(o.measured)
			group, ctx := errgroup.WithContext(ctx)
			group.Go(func() error { return s.lightLoad(ctx, end, tlds, newTimes()) })
			group.Go(func() error { return followNames(ctx, w, end, tlds, t) })
			if err := group.Wait(); err != nil {
				return err
			}
		}
	}
	if !s.leads(ctx) {
		return fmt.Errorf("%s has lost its leadership during the run", leader)
	}
	for k := range t.of {
		s.runs.add(k.what, k.node, t.median(k.what, k.node))
	}
	return nil
}

// lightLoad sends creates and checks through all nodes until the time end. The creates are spread
// over tlds TLDs.
func (s *subject) lightLoad(ctx context.Context, end time.Time, tlds int, t *times) error {
	group, ctx := errgroup.WithContext(ctx)
	for id, clients := range s.clients {
		for i, c := range clients {
			what := "check"
			request := c.check
			if i < lightClients {
				what = "create"
				request = func(ctx context.Context) error { return c.create(ctx, rand.IntN(tlds)) }
			}
			group.Go(func() error {
				for pauseUntil(ctx, lightPause, end) {
					began := time.Now()
					if err := request(ctx); err != nil {
						return fmt.Errorf("%s through %s: %w", what, id, err)
					}
					t.add(what, id, time.Since(began))
				}
				return ctx.Err()
			})
		}
	}
	return group.Wait()
}

// pauseUntil pauses for a random time with the given mean, and reports whether the pause was over
// before end.
func pauseUntil(ctx context.Context, mean time.Duration, end time.Time) bool {
	load.Pause(ctx, min(time.Duration(rand.ExpFloat64()*float64(mean)), time.Until(end)))
	return ctx.Err() == nil && time.Now().Before(end)
}

// oneSession sends the leader one create after the other, and notes their mean time.
func (s *subject) oneSession(ctx context.Context, length time.Duration, t *times) error {
	began := time.Now()
	count := 0
	for ; time.Since(began) < length; count++ {
		if err := s.clients[leader][0].create(ctx, 0); err != nil {
			return err
		}
	}
	t.add("session", leader, time.Since(began)/time.Duration(count))
	return nil
}

// followNames sends the leader creates, and times each until every node answers with its signed DS record.
func followNames(ctx context.Context, w *world, end time.Time, tlds int, t *times) error {
	r, err := login(ctx, w.cluster, leader)
	if err != nil {
		return err
	}
	defer r.close()
	for pauseUntil(ctx, lightPause/5, end) {
		sent := time.Now()
		name, err := r.register(ctx, rand.IntN(tlds))
		if err != nil {
			return err
		}
		waiting, cancel := context.WithTimeout(ctx, servedTimeout)
		var group errgroup.Group
		for _, node := range w.cluster.Info().Nodes {
			group.Go(func() error {
				took, err := load.WaitSigned(waiting, node.DNS, name, sent)
				t.add(fmt.Sprint("dns", tlds), node.ID, took)
				return err
			})
		}
		err = group.Wait()
		cancel()
		if err != nil {
			return err
		}
	}
	return ctx.Err()
}

func latencyRows(o *options, w *world, layout string, subjects []*subject) (rows []row) {
	ratios := func(title, what string, limit func(id string) time.Duration, subjects []*subject) {
		worst := row{title: layout + ": " + title + " ÷ limit, worst node"}
		each := row{title: "    through each node: ms (÷ limit)"}
		for _, s := range subjects {
			var all []float64
			var texts []string
			for _, id := range s.nodes {
				took := s.runs.median(what, id)
				ratio := float64(took) / float64(limit(id))
				all, texts = append(all, ratio), append(texts, fmt.Sprintf("%d (%.2f)", took.Round(time.Millisecond).Milliseconds(), ratio))
			}
			worst.figures = append(worst.figures, fmt.Sprintf("%.2f", slices.Max(all)))
			each.figures = append(each.figures, strings.Join(texts, " "))
		}
		rows = append(rows, worst, each)
	}
	if o.wants("light") {
		ratios("create under light load", "create", w.commandLimit, subjects)
		ratios("check under light load", "check", w.commandLimit, subjects)
	}
	if o.wants("session") {
		r := row{title: fmt.Sprintf("%s: creates a second of one session, of %.1f possible", layout, 1/w.commitLimit().Seconds())}
		for _, s := range subjects {
			r.figures = append(r.figures, fmt.Sprintf("%.1f", 1/s.runs.median("session", leader).Seconds()))
		}
		rows = append(rows, r)
	}
	if o.wants("dns") {
		ratios("create to signed answer, 1 busy TLD", "dns1", w.newsLimit, subjects[:1])
		ratios(fmt.Sprintf("create to signed answer, %d busy TLDs", manyTLDs), fmt.Sprint("dns", manyTLDs), w.newsLimit, subjects[:1])
	}
	return rows
}
