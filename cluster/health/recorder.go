package health

import (
	"cmp"
	"slices"
	"sync"
	"time"

	dto "github.com/prometheus/client_model/go"
	"google.golang.org/protobuf/proto"

	"cadastre/cluster/clusterpb"
)

const (
	// Step is the time that one point of a plot covers.
	Step = 30 * time.Second
	// Steps is the number of steps that are kept, which make an hour.
	Steps = 120
	// MaxEvents is the number of events that a node keeps; the oldest are dropped.
	MaxEvents = 100
	// sameEvent is the time within which the batches of a list, or what several nodes noticed, are
	// one event.
	sameEvent = 15 * time.Second
	// floodPerSecond is the rate of held-back queries from which a flood is recorded as an event.
	floodPerSecond = 10
	// floodPause is how long it must be quiet before the next flood is recorded.
	floodPause = 5 * time.Minute
)

// Totals holds a node's counters since its start.
type Totals struct {
	Commands, DNSAnswers, RateLimited uint64
	CommitSeconds                     *dto.Histogram
	Leader                            string // "" while none is known
}

// Recorder keeps the figures of a node's last hour and its latest events in memory. The zero value
// is ready.
type Recorder struct {
	mu        sync.Mutex
	ring      [Steps]*clusterpb.Figures
	events    []*clusterpb.Event
	published map[string]int64 // the time of the last publication, by TLD

	last      Totals
	lastAt    time.Time
	stepBase  *dto.Histogram // commits before the present step
	leader    string         // the last known leader
	floodedAt time.Time
	// probe is the one new name whose way into the zone is being timed.
	probe   string
	probeAt time.Time
}

// step returns the figures of the step that a time falls into. They replace the figures of another hour
// that had their place in the ring.
func (r *Recorder) step(at time.Time) *clusterpb.Figures {
	begin := at.Truncate(Step).UnixMilli()
	place := &r.ring[uint64(begin/Step.Milliseconds())%Steps]
	if *place == nil || (*place).GetBeginMs() != begin {
		*place = &clusterpb.Figures{BeginMs: begin}
	}
	return *place
}

// Sample adds what was counted since the previous sample. Call it about once a second.
func (r *Recorder) Sample(now time.Time, totals *Totals) {
	r.mu.Lock()
	defer r.mu.Unlock()
	last := r.last
	lastAt := r.lastAt
	r.last = *totals
	r.lastAt = now
	if totals.Leader != last.Leader {
		r.leaderChanged(now, totals.Leader)
	}
	if lastAt.IsZero() || !now.After(lastAt) {
		return
	}

	f := r.step(now)
	passed := now.Sub(lastAt)
	limited := grown(last.RateLimited, totals.RateLimited)
	if f.GetCoveredMs() == 0 {
		r.stepBase = last.CommitSeconds
	}
	f.CoveredMs += uint64(passed.Milliseconds())
	f.Commands += grown(last.Commands, totals.Commands)
	f.DnsAnswers += grown(last.DNSAnswers, totals.DNSAnswers)
	f.HeldBack += limited
	f.Commits = totals.CommitSeconds.GetSampleCount() - r.stepBase.GetSampleCount()
	f.CommitMicroseconds = uint64((totals.CommitSeconds.GetSampleSum() - r.stepBase.GetSampleSum()) * 1e6)
	f.CommitP99Microseconds = uint64(quantileSince(r.stepBase, totals.CommitSeconds, .99) * 1e6)
	if rate := float64(limited) / passed.Seconds(); rate >= floodPerSecond {
		if now.Sub(r.floodedAt) > floodPause {
			r.record(&clusterpb.Event{AtMs: now.UnixMilli(), Kind: clusterpb.Event_FLOOD, Count: uint64(rate)})
		}
		r.floodedAt = now
	}
}

// leaderChanged records that the cluster has a new leader, or none if leader is "". The first leader that a
// node learns of is no event.
func (r *Recorder) leaderChanged(now time.Time, leader string) {
	if leader == "" {
		r.record(&clusterpb.Event{AtMs: now.UnixMilli(), Kind: clusterpb.Event_NO_LEADER, About: r.leader})
		return
	}
	if r.leader != "" {
		r.record(&clusterpb.Event{AtMs: now.UnixMilli(), Kind: clusterpb.Event_LEADS, About: leader, Other: r.leader})
	}
	r.leader = leader
}

// grown returns by how much a counter grew. It returns 0 for a counter that started over, as after a reload.
func grown(from, to uint64) uint64 { return to - min(from, to) }

// Record remembers an event.
func (r *Recorder) Record(e *clusterpb.Event) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.record(e)
}

func (r *Recorder) record(e *clusterpb.Event) {
	if n := len(r.events); n > 0 && isSame(r.events[n-1], e) {
		r.events[n-1].Count += e.GetCount()
		return
	}
	if len(r.events) == MaxEvents {
		r.events = slices.Delete(r.events, 0, 1)
	}
	r.events = append(r.events, e)
}

// isSame reports whether two events say the same and are so close in time that they count as one event.
func isSame(a, b *clusterpb.Event) bool {
	apart := a.GetAtMs() - b.GetAtMs()
	areClose := max(apart, -apart) < sameEvent.Milliseconds()
	haveSameWords := a.GetAbout() == b.GetAbout() && a.GetOther() == b.GetOther() && a.GetVerb() == b.GetVerb()
	return a.GetKind() == b.GetKind() && areClose && haveSameWords
}

// Hour returns a copy of what is kept, the earliest first.
func (r *Recorder) Hour(now time.Time) *clusterpb.NodeHour {
	r.mu.Lock()
	defer r.mu.Unlock()
	hour := &clusterpb.NodeHour{Events: r.events, PublishedAtMs: r.published}
	for _, f := range r.ring {
		if f.GetCoveredMs() > 0 && now.Sub(time.UnixMilli(f.GetBeginMs())) < Steps*Step {
			hour.Figures = append(hour.Figures, f)
		}
	}
	slices.SortFunc(hour.Figures, func(a, b *clusterpb.Figures) int { return cmp.Compare(a.GetBeginMs(), b.GetBeginMs()) })
	return proto.CloneOf(hour)
}
