package health

import (
	"fmt"
	"math"
	"strings"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"cadastre/cluster/clusterpb"
	"cadastre/fsm/fsmpb"
	"cadastre/internal/buckets"
)

func noon() time.Time { return time.Date(2027, 3, 16, 12, 0, 0, 0, time.UTC) }

// TestAnHourIsKept: after three hours at 7 commands a second, each of two nodes has one hour, and
// together they do 14.
func TestAnHourIsKept(t *testing.T) {
	var r Recorder
	now := noon()
	for second := range uint64(3 * 3600) {
		now = now.Add(time.Second)
		r.Sample(now, &Totals{Commands: 7 * second, Leader: fmt.Sprint("n", second/20)})
	}
	hour := r.Hour(now)
	if len(hour.GetFigures()) != Steps || len(hour.GetEvents()) != MaxEvents {
		t.Fatalf("%d steps and %d events are kept", len(hour.GetFigures()), len(hour.GetEvents()))
	}
	both := []*clusterpb.NodeHour{hour, hour}
	for _, p := range Points(both, now) {
		if p.CommandsPerSecond != 14 || !math.IsNaN(p.CommitMs) {
			t.Fatalf("%+v, want 14 commands and no time of commits", p)
		}
	}
	if events := Events(both, now); events[0].GetAbout() != "n539" || events[1].GetAbout() != "n538" {
		t.Errorf("the latest events are %v", events[:2])
	}
	if later := Points(both, now.Add(30*time.Minute)); later[59].CommandsPerSecond != 14 || !math.IsNaN(later[60].CommandsPerSecond) {
		t.Errorf("half an hour of silence shows as %+v", later[59:61])
	}
}

// TestTimeOfCommits: of 98 commits of 2 ms and two of 52 the mean is 3, and the 99th lies in the
// middle of the bucket from 50 to 100.
func TestTimeOfCommits(t *testing.T) {
	var r Recorder
	seconds := prometheus.NewHistogram(prometheus.HistogramOpts{Name: "seconds", Buckets: buckets.Seconds()})
	seconds.Observe(9) // before the step
	r.Sample(noon(), &Totals{CommitSeconds: ReadHistogram(seconds)})
	for i := range 100 {
		seconds.Observe(.002 + .05*float64(i/98))
	}
	r.Sample(noon().Add(time.Second), &Totals{CommitSeconds: ReadHistogram(seconds)})
	p := Points([]*clusterpb.NodeHour{r.Hour(noon())}, noon())[Steps-1]
	if math.Round(p.CommitMs*100) != 300 || math.Round(p.CommitP99Ms) != 75 {
		t.Errorf("%+v", p)
	}
}

func TestWhatIsApplied(t *testing.T) {
	var r Recorder
	now := time.Now()
	create := &fsmpb.Command{Body: &fsmpb.Command_DomainCreate{DomainCreate: &fsmpb.DomainCreate{Name: "a.example", NameServers: []string{"ns.test"}}}}
	load := &fsmpb.Command{Body: &fsmpb.Command_ReservedLoad{ReservedLoad: &fsmpb.ReservedLoad{Tld: "example", Labels: []string{"a", "b"}}}}
	publish := &fsmpb.Command{Body: &fsmpb.Command_ZonePublish{ZonePublish: &fsmpb.ZonePublish{Tld: "example", Changes: []*fsmpb.OwnerChange{{Owner: "a.example"}}}}}
	r.Applied(create, now.Add(-time.Minute)) // replayed
	for _, command := range []*fsmpb.Command{create, load, load, publish, publish} {
		r.Applied(command, now)
	}
	var registered, probes uint64
	for _, f := range r.ring {
		registered, probes = registered+f.GetRegistered(), probes+f.GetProbes()
	}
	if events := r.Hour(now).GetEvents(); registered != 1 || probes != 1 || len(events) != 1 || events[0].GetCount() != 4 {
		t.Errorf("%d registered, %d timed, events %v; want 1, 1 and one of 4 labels", registered, probes, events)
	}
}

func TestNonsenseOfANodeIsBounded(t *testing.T) {
	told := &clusterpb.NodeHour{NodeId: "another", Events: []*clusterpb.Event{{About: strings.Repeat("x", 1000)}}}
	for i := range int64(1000) {
		told.Figures = append(told.Figures, &clusterpb.Figures{BeginMs: math.MinInt64 + i, CoveredMs: 1}, &clusterpb.Figures{BeginMs: noon().UnixMilli(), Commands: 1})
		told.Events = append(told.Events, &clusterpb.Event{AtMs: math.MaxInt64 - i})
	}
	hours := []*clusterpb.NodeHour{Bounded(told)}
	if hour := hours[0]; len(hour.GetFigures()) != Steps || len(hour.GetEvents()) != MaxEvents || hour.GetNodeId() != "" {
		t.Errorf("%d steps and %d events of %q are kept", len(hour.GetFigures()), len(hour.GetEvents()), hour.GetNodeId())
	}
	if last := Points(hours, noon())[Steps-1]; !math.IsNaN(last.CommandsPerSecond) || len(Events(hours, noon())) > 0 {
		t.Errorf("it is shown: %+v, %v", last, Events(hours, noon()))
	}
}
