package raftnode

import (
	"context"
	"log/slog"
	"testing"
	"time"

	"cadastre/internal/pause"
)

func TestMajorityOffset(t *testing.T) {
	const year = 365 * 24 * time.Hour
	for _, tt := range []struct {
		name    string
		offsets []time.Duration // the first is this machine's
		voters  int
		want    time.Duration
		agreed  bool
	}{
		{"alone", []time.Duration{0}, 1, 0, true},
		{"nobody answers", []time.Duration{0}, 3, 0, false},
		{"one agrees", []time.Duration{0, time.Second}, 3, 0, true},
		{"one disagrees", []time.Duration{0, year}, 3, 0, false},
		{"the others agree", []time.Duration{0, year, year + time.Second}, 3, year + time.Second, true},
		{"all differ", []time.Duration{0, year, -year}, 3, 0, false},
		{"two of four", []time.Duration{0, 0, year, year}, 4, 0, false},
		{"three of five", []time.Duration{0, -year, year, year, year}, 5, year, true},
	} {
		if got, agreed := majorityOffset(tt.offsets, tt.voters); got != tt.want || agreed != tt.agreed {
			t.Errorf("%s: %s, %v; want %s, %v", tt.name, got, agreed, tt.want, tt.agreed)
		}
	}
}

// What moves registry time, and how far, when this machine's clock is not where it is expected.
func TestClocksSettleTheTime(t *testing.T) {
	const day = 24 * time.Hour
	latest := time.Date(2030, 1, 1, 0, 0, 0, 0, time.UTC)
	for _, tt := range []struct {
		name       string
		wall       time.Duration // of this machine, after the latest stamp
		isSure     bool          // the leader before was followed
		offset     time.Duration // of the clocks that answer
		isMajority bool
		want       time.Duration
		inDoubt    bool
	}{
		{"a month without power, a majority agrees", 30 * day, false, 0, true, 30 * day, false},
		{"a month without power, nobody answers", 30 * day, false, 0, false, 0, true},
		{"a weekend without power, nobody answers", 2 * day, false, 0, false, 2 * day, true},
		{"a clock that is two years ahead, the others agree", 730 * day, false, -729 * day, true, day, true},
		{"a clock that begins in 1970, nobody answers", -21915 * day, false, 0, false, 0, true},
		{"all clocks begin in 1970", -21915 * day, false, 0, true, 0, true},
		{"the leader before could not stamp", 2 * day, true, 0, true, 2 * day, false},
		{"the leader before was right, nobody answers", 2 * day, true, 0, false, 0, true},
		{"all clocks jump by ten years", 3650 * day, true, 0, true, 0, true},
	} {
		f := &fakeClocks{wall: latest.Add(tt.wall)}
		c := newLeaderClock(func() time.Time { return f.wall }, slog.New(slog.DiscardHandler))
		c.elapsed = func() time.Duration { return f.elapsed }
		c.restart(latest, tt.isSure)
		c.settle(tt.offset, tt.isMajority)
		if got := c.stamp().Sub(latest); got != tt.want || c.isInDoubt() != tt.inDoubt {
			t.Errorf("%s: time moves by %s, in doubt: %v; want %s, %v", tt.name, got, c.isInDoubt(), tt.want, tt.inDoubt)
		}
		c.confirm()
		if step := c.ahead(); step != 0 || c.isInDoubt() {
			t.Errorf("%s: after the operator's word the clock is %s ahead, in doubt: %v", tt.name, step, c.isInDoubt())
		}
	}
}

// Registry time that is ahead goes on, slower, until the clocks have come up with it.
func TestTimeThatIsAheadGoesSlower(t *testing.T) {
	latest := time.Date(2030, 1, 1, 0, 0, 0, 0, time.UTC)
	f := &fakeClocks{wall: latest.Add(-time.Hour)}
	c := newLeaderClock(func() time.Time { return f.wall }, slog.New(slog.DiscardHandler))
	c.elapsed = func() time.Duration { return f.elapsed }
	c.beginUnsure(latest)
	c.settle(0, true)
	if got := c.stamp(); !got.Equal(latest) {
		t.Errorf("time went from %s to %s", latest, got)
	}
	for _, want := range []time.Duration{30 * time.Minute, time.Hour, 2 * time.Hour} {
		f.pass(time.Hour)
		if got := c.stamp().Sub(latest); got != want {
			t.Errorf("time has moved by %s, not %s", got, want)
		}
	}
}

// After a stop of all nodes the question takes four round trips, because it must connect first.
func TestNewLeaderWaitsForDistantClocks(t *testing.T) {
	t.Parallel() // it waits most of the time
	const roundTrip = 300 * time.Millisecond
	c := newSteadyCluster(t, func(cfg *Config) {
		cfg.AskClock = func(ctx context.Context, _ string) (time.Time, error) {
			err := pause.For(ctx, 4*roundTrip)
			return time.Now(), err
		}
	})
	c.voters(2)
	leader := c.leader().node
	if offset, agreed := leader.askClocks(leader.raft.Load()); offset != 0 || !agreed {
		t.Errorf("the voters' clocks are ahead by %s, agreed: %t", offset, agreed)
	}
}
