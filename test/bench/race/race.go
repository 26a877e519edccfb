// Package race measures a release of many names at one instant. On a fresh cluster of three nodes,
// ten registrars with twenty sessions each race for the names, half of them through one node and half
// through all three, while a further registrar does its usual work.
//
// Start with race.go.
package race

import (
	"context"
	"flag"
	"fmt"
	"math/rand/v2"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/sync/errgroup"

	"cadastre/epp/eppxml"
	"cadastre/internal/devcluster"
	"cadastre/internal/pause"
	"cadastre/test/bench/load"
)

const (
	registrars, sessionsEach = 10, 20
	// Each registrar tries one name every earlyPace during earlyTime before the release.
	earlyTime, earlyPace = 100 * time.Millisecond, 10 * time.Millisecond
	// restTime is how long the bystander, a registrar that takes no part in the race, is measured
	// before the race.
	restTime = 5 * time.Second
	// Each session of the bystander sends a command every bystanderPace.
	bystanderSessions, bystanderPace = 6, 20 * time.Millisecond
	// maxRaceTime is several times what the race takes at the default rate.
	maxRaceTime = time.Minute

	codeDone, codeExists, codeOverRate = 1000, 2302, 2400
)

// racer is a registrar that wants all names, and tries them in an order of its own.
type racer struct {
	account  devcluster.Registrar
	place    string // "all", "leader" or "follower"
	sessions []*load.Session
	wanted   []string
	next     atomic.Int64
	// judged counts the racer's creates that reached the log, and refused counts those that
	// exceeded its rate limit.
	judged, refused atomic.Int64
}

// win is a create that succeeded.
type win struct {
	racer     *racer
	createdAt time.Time
}

// sample is a command of the bystander.
type sample struct {
	isCreate bool
	sentAt   time.Time
	took     time.Duration
}

type race struct {
	cluster *devcluster.Cluster
	info    *devcluster.Info
	names   []string
	racers  []*racer
	// freeAt is when the drop list says that the names become free.
	freeAt time.Time
	// isOver is set when each name has a winner.
	isOver atomic.Bool

	mu      sync.Mutex
	wins    map[string][]win
	endedAt time.Time
	samples []sample
}

// Run is the subcommand "race"; args are its flags.
func Run(ctx context.Context, args []string) error {
	flags := flag.NewFlagSet("race", flag.ExitOnError)
	bin := flags.String("bin", "bin/cadastre", "the program")
	names := flags.Int("names", 1000, "how many names become free")
	rate := flags.Int("rate", 50, "how many changes a second each registrar may send")
	if err := load.ParseFlags(flags, args); err != nil {
		return err
	}
	return load.WithCluster(ctx, *bin, func(ctx context.Context, c *devcluster.Cluster, info *devcluster.Info) error {
		r := &race{cluster: c, info: info, wins: map[string][]win{}}
		defer r.closeSessions()
		for i := range *names {
			r.names = append(r.names, fmt.Sprintf("drop-%d.%s", i, info.TLDs[0]))
		}
		if err := r.prepare(ctx, *rate); err != nil {
			return err
		}
		if err := r.run(ctx); err != nil {
			return err
		}
		return r.report(ctx)
	})
}

func (r *race) closeSessions() {
	for _, one := range r.racers {
		for _, session := range one.sessions {
			session.Close()
		}
	}
}

func (r *race) run(ctx context.Context) error {
	ctx, cancel := context.WithDeadline(ctx, r.freeAt.Add(maxRaceTime))
	defer cancel()
	group, ctx := errgroup.WithContext(ctx)
	for n := range bystanderSessions {
		group.Go(func() error { return r.standBy(ctx, n) })
	}
	for n, one := range r.racers {
		random := rand.New(rand.NewPCG(uint64(n), 1))
		for _, i := range random.Perm(len(r.names)) {
			one.wanted = append(one.wanted, r.names[i])
		}
		for i, session := range one.sessions {
			group.Go(func() error { return r.compete(ctx, one, session, i == 0) })
		}
	}
	load.Pause(ctx, time.Until(r.freeAt))
	return load.PrintCost(r.info, group.Wait)
}

// compete has one session try its registrar's next name, as fast as the answers come. If
// startsEarly is true, the session also tries a name shortly before the release.
func (r *race) compete(ctx context.Context, one *racer, session *load.Session, startsEarly bool) error {
	for before := earlyTime; startsEarly && before > 0; before -= earlyPace {
		if err := pause.For(ctx, time.Until(r.freeAt.Add(-before))); err != nil {
			return err
		}
		if _, err := r.try(ctx, one, session, one.wanted[0]); err != nil {
			return err
		}
	}
	if err := pause.For(ctx, time.Until(r.freeAt)); err != nil {
		return err
	}
	for at := one.next.Add(1) - 1; int(at) < len(one.wanted) && !r.isOver.Load(); at = one.next.Add(1) - 1 {
		for code := codeOverRate; code == codeOverRate; {
			var err error
			if code, err = r.try(ctx, one, session, one.wanted[at]); err != nil {
				return err
			}
		}
	}
	return nil
}

func (r *race) try(ctx context.Context, one *racer, session *load.Session, name string) (code int, err error) {
	response, err := session.Do(ctx, &eppxml.DomainCreate{Name: name, AuthInfo: &eppxml.AuthInfo{}, NS: &eppxml.NameServers{HostObjs: []string{load.HostName}}})
	if err != nil {
		return 0, fmt.Errorf("create %s: %w", name, err)
	}
	switch code = response.Code(); {
	case code == codeOverRate:
		one.refused.Add(1)
		return code, nil
	case code != codeDone && code != codeExists:
		return 0, fmt.Errorf("create %s: %d %q", name, code, response.Results[0].Reasons)
	case !r.isOver.Load():
		one.judged.Add(1)
	}
	if code == codeExists {
		return code, nil
	}
	createdAt, err := time.Parse(time.RFC3339, response.Data(eppxml.NSDomain, "creData").Child("crDate").Text)
	r.mu.Lock()
	defer r.mu.Unlock()
	r.wins[name] = append(r.wins[name], win{one, createdAt})
	if len(r.wins) == len(r.names) && !r.isOver.Swap(true) {
		r.endedAt = time.Now()
	}
	return code, err
}

// standBy sends checks and creates in turn, as a registrar who takes no part, until the race is over.
func (r *race) standBy(ctx context.Context, number int) error {
	session := load.NewSession(r.info, r.info.Registrars[1], r.info.Nodes[number%len(r.info.Nodes)].EPP)
	defer session.Close()
	if err := session.Connect(ctx); err != nil {
		return err
	}
	due := time.Now().Add(bystanderPace * time.Duration(number) / bystanderSessions)
	for n := 0; !r.isOver.Load(); n, due = n+1, due.Add(bystanderPace) {
		if err := pause.For(ctx, time.Until(due)); err != nil {
			return fmt.Errorf("not every name has found a winner: %w", err)
		}
		name := fmt.Sprintf("usual-%d-%d.%s", number, n, r.info.TLDs[0])
		s := sample{isCreate: (n+number)%2 == 0, sentAt: time.Now()}
		var err error
		if s.isCreate {
			_, err = session.Create(ctx, name, load.HostName)
		} else {
			err = do(ctx, session, &eppxml.DomainCheck{Names: []string{name}})
		}
		s.took = time.Since(s.sentAt)
		if err != nil {
			return err
		}
		r.mu.Lock()
		r.samples = append(r.samples, s)
		r.mu.Unlock()
	}
	return nil
}

// do sends a command that has to succeed.
func do(ctx context.Context, session *load.Session, body eppxml.Body) error {
	response, err := session.Do(ctx, body)
	if err == nil && !response.OK() {
		err = fmt.Errorf("%s: %d %q", body.Verb(), response.Code(), response.Results[0].Reasons)
	}
	return err
}
