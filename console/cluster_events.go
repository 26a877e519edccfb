package console

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"cadastre/cluster/clusterpb"
	"cadastre/cluster/health"
	"cadastre/fsm"
)

const (
	// sidebarEventCount is how many of the latest events are listed beside the plots. Up to as many
	// older events are added if they have a letter in the plots.
	sidebarEventCount = 7
	// letterSpan is the width of a letter in a plot, as a span of time. Events that are closer
	// together share a letter.
	letterSpan = 150 * time.Second
)

// clusterEvent is an event of the cluster, described for people. An event that may have affected
// the figures has a letter, which marks it in the plots.
type clusterEvent struct {
	At                  time.Time
	Clock, Letter, Text string
}

// events returns what happened, the latest first.
func (c *clusterState) events() []clusterEvent {
	reported := health.Events(c.hours, c.now)
	events := make([]clusterEvent, len(reported))
	letter := 'A' - 1
	letteredAt := time.Time{}
	for i, e := range slices.Backward(reported) {
		at := time.UnixMilli(e.GetAtMs())
		events[i] = clusterEvent{At: at, Clock: c.zone.format(at, "15:04"), Text: eventMessage(e)}
		if c.now.Sub(at) > 23*time.Hour {
			events[i].Clock = c.zone.format(at, "2 Jan")
		}
		shows := e.GetKind() != clusterpb.Event_DEED || e.GetVerb() == "zone_hold" || e.GetVerb() == "zone_release"
		if shows && c.now.Sub(at) < (health.Steps-1)*health.Step {
			if at.Sub(letteredAt) > letterSpan {
				letter = letter + 1
				letteredAt = at
			}
			events[i].Letter = string(letter)
		}
	}
	return events
}

// sidebarEvents keeps the latest events, and older ones that explain the plots.
func sidebarEvents(events []clusterEvent) (rail []clusterEvent) {
	for i, e := range events {
		if i < sidebarEventCount || (e.Letter != "" && len(rail) < 2*sidebarEventCount) {
			rail = append(rail, e)
		}
	}
	return rail
}

func eventMessage(e *clusterpb.Event) string {
	subject := e.GetAbout()
	switch e.GetKind() {
	case clusterpb.Event_STARTED:
		return subject + " started."
	case clusterpb.Event_SILENT:
		return subject + " stopped answering."
	case clusterpb.Event_BACK:
		return subject + " answers again."
	case clusterpb.Event_NO_LEADER:
		return "The leader " + subject + " was not heard; commands waited."
	case clusterpb.Event_LEADS:
		if subject == e.GetOther() {
			return subject + " leads again."
		}
		return subject + " took over from " + e.GetOther() + "."
	case clusterpb.Event_FLOOD:
		return "Too many queries: " + formatCount(e.GetCount()) + " queries a second were rate-limited."
	}
	text := cmp.Or(fsm.Rules().Describe(e.GetVerb()).Event, "@ was changed")
	text = strings.NewReplacer("@", e.GetAbout(), "#", formatCount(e.GetCount())).Replace(text)
	if e.GetOther() != "" {
		text += " by " + e.GetOther()
	}
	return text + "."
}

func listClusterEvents(req *request) (*list, error) {
	c, err := req.readCluster()
	if err != nil {
		return nil, err
	}
	l := &list{
		Head: head{Title: "What happened", Crumbs: clusterCrumbs(), Actions: []link{{Text: "Audit log", URL: "/audit"}},
			Subtitle: "The latest events that the nodes have in memory. What people changed stays in the audit log."},
		Filters: []field{{Name: "q", Label: "Search", Hint: "09:12, or a node"}}, NewestFirst: true, Empty: "No such event is remembered.",
		Columns: []column{{Name: "at", Label: "Time"}, {Name: "event", Label: "Event"}},
	}
	for _, e := range c.events() {
		l.Rows = append(l.Rows, row{Cells: []cell{{Text: req.zone.format(e.At, "2 Jan, 15:04:05"), Value: formatISO(e.At), Class: "nw"}, {Text: e.Text}}})
	}
	return l, nil
}
