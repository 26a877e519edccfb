package health

import (
	"cmp"
	"math"
	"slices"
	"time"

	"cadastre/cluster/clusterpb"
)

// maxEventText bounds the names in an event: that of a domain is the longest.
const maxEventText = 255

// Bounded cuts what another node told to what an honest one can have kept, and leaves out what only
// the node itself is asked.
func Bounded(reported *clusterpb.NodeHour) *clusterpb.NodeHour {
	hour := &clusterpb.NodeHour{Figures: slices.Clone(reported.GetFigures()[:min(len(reported.GetFigures()), Steps)])}
	for _, e := range reported.GetEvents() {
		if len(hour.GetEvents()) < MaxEvents && max(len(e.GetAbout()), len(e.GetOther()), len(e.GetVerb())) <= maxEventText {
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
			if since := f.GetBeginMs() - first.UnixMilli(); since >= 0 && since < Steps*Step.Milliseconds() && f.GetCoveredMs() > 0 {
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

// newPoint adds up what each node does by itself. Every node sees every registration, so the one
// that watched longest tells them; a name resolves when the slowest node has it.
func newPoint(nodes []*clusterpb.Figures) (p Point) {
	none := math.NaN()
	if len(nodes) == 0 {
		return Point{time.Time{}, none, none, none, none, none, none, none}
	}
	var longest, commits, probes float64
	for _, f := range nodes {
		seconds := float64(f.GetCoveredMs()) / 1e3
		p.CommandsPerSecond += float64(f.GetCommands()) / seconds
		p.DNSPerSecond += float64(f.GetDnsAnswers()) / seconds
		p.RateLimitedPerSecond += float64(f.GetHeldBack()) / seconds
		if seconds > longest {
			longest, p.RegisteredPerMinute = seconds, float64(f.GetRegistered())*60/seconds
		}
		commits += float64(f.GetCommits())
		p.CommitMs += float64(f.GetCommitMicroseconds()) / 1e3
		p.CommitP99Ms = max(p.CommitP99Ms, float64(f.GetCommitP99Microseconds())/1e3)
		if n := float64(f.GetProbes()); n > 0 {
			probes, p.ResolveMs = probes+n, max(p.ResolveMs, float64(f.GetProbeMicroseconds())/1e3/n)
		}
	}
	if p.CommitMs /= commits; commits == 0 {
		p.CommitMs, p.CommitP99Ms = none, none
	}
	if probes == 0 {
		p.ResolveMs = none
	}
	return p
}

// Events returns what the nodes remember up to now, the latest first; what several noticed is there
// once.
func Events(hours []*clusterpb.NodeHour, now time.Time) (events []*clusterpb.Event) {
	for _, hour := range hours {
		others := events
		for _, e := range hour.GetEvents() {
			if e.GetAtMs() < now.Add(time.Minute).UnixMilli() && !slices.ContainsFunc(others, func(o *clusterpb.Event) bool { return isSame(o, e) }) {
				events = append(events, e)
			}
		}
	}
	slices.SortStableFunc(events, func(a, b *clusterpb.Event) int { return cmp.Compare(b.GetAtMs(), a.GetAtMs()) })
	return events[:min(len(events), MaxEvents)]
}
