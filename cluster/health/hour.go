package health

import (
	"cmp"
	"math"
	"slices"
	"time"

	"cadastre/cluster/clusterpb"
)

// maxEventText bounds the names in an event. The name of a domain is the longest.
const maxEventText = 255

// Bounded cuts the hour that a node reported down to what an honest node can have kept. Only the figures
// and the events remain.
func Bounded(reported *clusterpb.NodeHour) *clusterpb.NodeHour {
	figures := reported.GetFigures()
	hour := &clusterpb.NodeHour{Figures: slices.Clone(figures[:min(len(figures), Steps)])}
	for _, e := range reported.GetEvents() {
		longestText := max(len(e.GetAbout()), len(e.GetOther()), len(e.GetVerb()))
		if len(hour.GetEvents()) < MaxEvents && longestText <= maxEventText {
			hour.Events = append(hour.Events, e)
		}
	}
	return hour
}

// Point is one step of all nodes together. What nobody measured is NaN.
type Point struct {
	At                                                    time.Time
	CommandsPerSecond, DNSPerSecond, RateLimitedPerSecond float64
	RegisteredPerMinute, CommitMs, CommitP99Ms, ResolveMs float64
}

// Points returns the hour up to now, the earliest step first.
func Points(hours []*clusterpb.NodeHour, now time.Time) []Point {
	first := now.Truncate(Step).Add(-(Steps - 1) * Step)
	var steps [Steps][]*clusterpb.Figures
	for _, hour := range hours {
		for _, f := range hour.GetFigures() {
			since := f.GetBeginMs() - first.UnixMilli()
			isInHour := since >= 0 && since < Steps*Step.Milliseconds()
			if isInHour && f.GetCoveredMs() > 0 {
				i := since / Step.Milliseconds()
				steps[i] = append(steps[i], f)
			}
		}
	}
	points := make([]Point, Steps)
	for i := range points {
		points[i] = newPoint(steps[i])
		points[i].At = first.Add(time.Duration(i) * Step).UTC()
	}
	return points
}

// newPoint adds up what the nodes have counted in one step. Every node sees every registration, so
// registrations are taken from the node that watched longest. A name resolves when the slowest node has it.
func newPoint(nodes []*clusterpb.Figures) (p Point) {
	none := math.NaN()
	if len(nodes) == 0 {
		return Point{
			CommandsPerSecond: none, DNSPerSecond: none, RateLimitedPerSecond: none,
			RegisteredPerMinute: none, CommitMs: none, CommitP99Ms: none, ResolveMs: none,
		}
	}
	var longest, commits, probes float64
	for _, f := range nodes {
		seconds := float64(f.GetCoveredMs()) / 1e3
		p.CommandsPerSecond += float64(f.GetCommands()) / seconds
		p.DNSPerSecond += float64(f.GetDnsAnswers()) / seconds
		p.RateLimitedPerSecond += float64(f.GetHeldBack()) / seconds
		if seconds > longest {
			longest = seconds
			p.RegisteredPerMinute = float64(f.GetRegistered()) * 60 / seconds
		}
		commits += float64(f.GetCommits())
		p.CommitMs += float64(f.GetCommitMicroseconds()) / 1e3
		p.CommitP99Ms = max(p.CommitP99Ms, float64(f.GetCommitP99Microseconds())/1e3)
		if n := float64(f.GetProbes()); n > 0 {
			probes += n
			p.ResolveMs = max(p.ResolveMs, float64(f.GetProbeMicroseconds())/1e3/n)
		}
	}
	if commits == 0 {
		p.CommitMs = none
		p.CommitP99Ms = none
	} else {
		p.CommitMs /= commits
	}
	if probes == 0 {
		p.ResolveMs = none
	}
	return p
}

// Events returns the events that the nodes remember up to now, the latest first. An event that several
// nodes noticed is listed once.
func Events(hours []*clusterpb.NodeHour, now time.Time) (events []*clusterpb.Event) {
	for _, hour := range hours {
		ofOtherNodes := events
		for _, e := range hour.GetEvents() {
			isInFuture := e.GetAtMs() >= now.Add(time.Minute).UnixMilli()
			isListed := slices.ContainsFunc(ofOtherNodes, func(o *clusterpb.Event) bool { return isSame(o, e) })
			if !isInFuture && !isListed {
				events = append(events, e)
			}
		}
	}
	slices.SortStableFunc(events, func(a, b *clusterpb.Event) int { return cmp.Compare(b.GetAtMs(), a.GetAtMs()) })
	return events[:min(len(events), MaxEvents)]
}
