package faults

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"time"

	"golang.org/x/sync/errgroup"

	"cadastre/internal/pause"
	"cadastre/test/bench/load"
)

const (
	// The delay of syncs ranges from a short hiccup of shared storage to a long failover.
	minSyncDelay, maxSyncDelay = 5 * time.Second, 90 * time.Second
	// waveNames is how many names a registry of ten million renews in four hours.
	waveNames = 10_000_000 * 4 / (365 * 24)
	// waveLead is the time allowed for importing the names of a wave before they expire.
	waveLead = 30 * time.Second
	// waveRegistrar pays for the names of a wave, so that the other registrar's account has nothing
	// but the soak's creates.
	waveRegistrar = "registrar-wave"
	// backlogTimeout bounds the time to work off a wave with a tenth of a core, while the load goes
	// on.
	backlogTimeout = 10 * time.Minute
	// backlogPoll is the pause between two queries to a slow node, which leaves the node's time to
	// its backlog.
	backlogPoll = 3 * time.Second
)

// withResolver returns a function that plays a fault on one node or, if isEverywhere is true, on
// all. DNS must keep answering during the fault, and the cluster must recover from it by itself.
func (s *Soak) withResolver(play func(ctx context.Context, ids []string) error, isEverywhere bool) func(context.Context) error {
	return func(ctx context.Context) error {
		ids := s.Cluster.Others("", true)
		if !isEverywhere {
			ids = []string{s.victim(ctx)}
		}
		name, err := s.awaitNewName(ctx)
		if err != nil {
			return err
		}
		stop := keepResolving(s.Cluster.Info().Nodes, name)
		err = play(ctx, ids)
		ended := time.Now()
		if err == nil {
			_, err = s.awaitNewName(ctx)
		}
		questions, resolveErr := stop()
		if err := errors.Join(err, resolveErr); err != nil {
			return fmt.Errorf("%w\n%s", err, s.Cluster.Logs())
		}
		s.note("%d DNS questions, each answered rightly; all nodes serve a new name %s after the end", questions, secondsSince(ended))
		return nil
	}
}

// awaitNewName returns a name that was registered during the call, once all nodes serve it.
func (s *Soak) awaitNewName(ctx context.Context) (string, error) {
	if _, err := s.recovered(ctx); err != nil {
		return "", err
	}
	names := s.registrar.Acknowledged()
	name := names[len(names)-1]
	ctx, cancel := context.WithTimeout(ctx, recoverTimeout)
	defer cancel()
	for _, n := range s.Cluster.Info().Nodes {
		if _, err := load.WaitServed(ctx, n.DNS, name, time.Now()); err != nil {
			return "", err
		}
	}
	return name, nil
}

func (s *Soak) slowSyncs(ctx context.Context, ids []string) error {
	delay := (minSyncDelay + time.Duration(s.random.Int64N(int64(maxSyncDelay-minSyncDelay)))).Round(time.Second)
	s.note("each sync of %s takes %s", strings.Join(ids, ", "), delay)
	var delays errgroup.Group
	for _, id := range ids {
		delays.Go(func() error { return s.Cluster.delaySyncs(ctx, id, delay) })
	}
	return delays.Wait()
}

// slowAndBehind has the nodes work off a wave of new names and their automatic renewals, with a
// tenth of a core each. If only one node is slow, it misses the whole wave and finds it in the log.
// A majority cannot be behind the log, so if all nodes are slow, one node misses only the names,
// and the renewals fall due when that node returns.
func (s *Soak) slowAndBehind(ctx context.Context, ids []string) error {
	c, absent := s.Cluster, ids[s.random.IntN(len(ids))]
	if err := c.CutBoth(absent, c.Others(absent, true)...); err != nil {
		return err
	}
	leader, err := c.Leader(ctx, recoverTimeout, absent)
	if err != nil {
		return err
	}
	w, err := s.importWave(ctx, leader)
	if err == nil {
		err = pause.For(ctx, time.Until(w.expires))
	}
	if err == nil && len(ids) == 1 {
		err = s.awaitRenewals(ctx, w, leader)
	}
	if err != nil {
		return err
	}
	began := time.Now()
	slow, release := context.WithCancel(ctx)
	throttles, slow := errgroup.WithContext(slow)
	for _, id := range ids {
		throttles.Go(func() error { return c.throttle(slow, id) })
	}
	if err = c.Heal(); err == nil {
		err = s.awaitRenewals(slow, w, ids...)
	}
	release()
	s.note("%s worked on %d names and their renewals for %s with a tenth of a core", strings.Join(ids, ", "), waveNames, secondsSince(began))
	return errors.Join(throttles.Wait(), err)
}

// wave is a large number of names that expire together. The name in last expires a second later
// than the others.
type wave struct {
	expires time.Time
	last    string
}

func (s *Soak) importWave(ctx context.Context, through string) (w wave, err error) {
	c, tld := s.Cluster, s.Cluster.Info().TLDs[0]
	var steps [][]string
	if s.waves++; s.waves == 1 {
		if _, err := c.Run(ctx, "ca", "registrar", waveRegistrar, "--dir", c.path("ca"), "--out", c.path("wave")); err != nil {
			return w, err
		}
		steps = append(steps, []string{"registrar", "create", waveRegistrar, "--name", "Wave", "--email", "wave@registrar.invalid", "--tld", tld,
			"--epp-cert", c.path("wave", waveRegistrar+".crt"), "--password-file", c.path("password"), "--deposit", openingDeposit})
	}
	w.expires = time.Now().UTC().Add(waveLead)
	table := []byte("name,sponsor,expires_at,name_servers\n")
	for i := 1; i <= waveNames; i++ {
		w.last = fmt.Sprintf("wave-%d-%d.%s", s.waves, i, tld)
		expires := w.expires
		if i == waveNames {
			expires = expires.Add(time.Second)
		}
		table = fmt.Appendf(table, "%s,%s,%s,ns.wave.test\n", w.last, waveRegistrar, expires.Format(time.RFC3339))
	}
	if err := os.WriteFile(c.path("wave.csv"), table, 0o600); err != nil {
		return w, err
	}
	for _, step := range append(steps, []string{"import", "csv", "--domains", c.path("wave.csv"), "--accept", "charged"}) {
		if _, err := c.Run(ctx, slices.Concat(step, []string{"--dev", c.cfg.Dir, "--node", through})...); err != nil {
			return w, err
		}
	}
	return w, nil
}

// awaitRenewals waits until the state of each node has the last renewal of the wave.
func (s *Soak) awaitRenewals(ctx context.Context, w wave, ids ...string) error {
	renewed := fmt.Sprintf("Expiry Date: %d-", w.expires.Add(time.Second).Year()+1)
	for _, id := range ids {
		err := eventually(ctx, backlogTimeout, "the renewal of "+w.last+" on "+id, func(ctx context.Context) error {
			answer, err := s.Cluster.whois(ctx, id, w.last)
			if err == nil && !strings.Contains(answer, renewed) {
				err = fmt.Errorf("WHOIS says %q", answer)
			}
			if err != nil {
				load.Pause(ctx, backlogPoll)
			}
			return err
		})
		if err != nil {
			return err
		}
	}
	return nil
}

// note reports a detail of the round that is under way.
func (s *Soak) note(format string, args ...any) {
	_, _ = fmt.Fprintf(s.Out, "           "+format+"\n", args...) // only a report
}

func secondsSince(t time.Time) time.Duration { return time.Since(t).Round(time.Second) }
