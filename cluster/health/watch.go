package health

import (
	"maps"
	"math"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	dto "github.com/prometheus/client_model/go"
	"google.golang.org/protobuf/proto"

	"cadastre/cluster/clusterpb"
)

const (
	// WatchInterval is how often a node gives its metrics to its Watch: about as often as Prometheus
	// would ask for them.
	WatchInterval = 10 * time.Second
	// maxFindingsOfRule bounds the findings of one rule, which may be met for each of many TLDs.
	maxFindingsOfRule = 20
)

// Watch evaluates metricRules over the metrics of one node, so that a registry without Prometheus
// learns of the same problems. The zero value is ready.
type Watch struct {
	mu sync.Mutex
	// groups are, for each rule, the series that it follows, by the values of the rule's labels.
	groups   []map[string]*group
	findings []*clusterpb.NodeFinding
	// coming are the findings whose rule is met, but not yet for long enough.
	coming []*clusterpb.NodeFinding
	// rehearsed are what the weekly rehearsal has found.
	rehearsed []*clusterpb.NodeFinding
	// exits are about the ends of the node's earlier runs.
	exits []*clusterpb.NodeFinding
	// observed has the findings of each check of package observe.
	observed map[string][]*clusterpb.NodeFinding
	// awaited are those that a check will report if their cause lasts.
	awaited []*clusterpb.NodeFinding
}

// group is what a rule knows of the series with certain labels.
type group struct {
	// past goes back to the last point before the window.
	past     []point
	metSince time.Time
}

type point struct {
	at        time.Time
	value     float64
	histogram *dto.Histogram
}

// Sample evaluates the rules with the metrics of a moment, by the machine's and the registry's clock.
func (w *Watch) Sample(now, registryNow time.Time, metrics []*dto.MetricFamily) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.groups == nil {
		w.groups = make([]map[string]*group, len(metricRules))
	}
	w.findings = nil
	w.coming = nil
	for i, rule := range metricRules {
		points := rule.read(now, metrics)
		groups := map[string]*group{}
		var found, coming int
		for _, labels := range slices.Sorted(maps.Keys(points)) {
			g := w.groups[i][labels]
			if g == nil {
				g = &group{}
			}
			groups[labels] = g
			value := g.measure(&rule, points[labels], registryNow)
			holds := g.holds(&rule, value, now)
			isComing := !holds && !g.metSince.IsZero()
			switch {
			case holds && found < maxFindingsOfRule:
				w.findings = append(w.findings, rule.finding(labels, value))
				found++
			case isComing && coming < maxFindingsOfRule:
				w.coming = append(w.coming, rule.finding(labels, value))
				coming++
			}
		}
		w.groups[i] = groups
	}
}

// SetRehearsed replaces the findings of the weekly rehearsal, and gives them its alert and urgency.
func (w *Watch) SetRehearsed(findings []*clusterpb.NodeFinding) {
	for _, f := range findings {
		f.Alert = "CadastreTroubleAhead"
		f.Urgency = Soon
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	w.rehearsed = findings
}

// SetExits replaces the findings about the ends of the node's earlier runs.
func (w *Watch) SetExits(findings []*clusterpb.NodeFinding) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.exits = findings
}

// SetObserved replaces the findings of a check. A finding that needs a person gets the alert of its kind.
func (w *Watch) SetObserved(check string, findings []*clusterpb.NodeFinding) {
	var kept []*clusterpb.NodeFinding
	for _, f := range findings {
		f = proto.CloneOf(f)
		if f.GetUrgency() != Note {
			f.Alert = "Cadastre" + f.GetKind()
		}
		kept = append(kept, f)
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.observed == nil {
		w.observed = map[string][]*clusterpb.NodeFinding{}
	}
	w.observed[check] = kept
}

// SetAwaited replaces the findings that a check will report if their cause lasts.
func (w *Watch) SetAwaited(findings []*clusterpb.NodeFinding) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.awaited = findings
}

// CountRehearsed returns how many findings SetRehearsed was given.
func (w *Watch) CountRehearsed() int {
	w.mu.Lock()
	defer w.mu.Unlock()
	return len(w.rehearsed)
}

// Findings returns the findings of the last sample, the rehearsal, earlier exits and the checks. The caller
// must not change them.
func (w *Watch) Findings() []*clusterpb.NodeFinding {
	w.mu.Lock()
	defer w.mu.Unlock()
	all := slices.Concat(w.findings, w.rehearsed, w.exits)
	for _, check := range slices.Sorted(maps.Keys(w.observed)) {
		all = append(all, w.observed[check]...)
	}
	return all
}

// Coming returns the findings whose rule the last sample met, but that have not lasted long enough.
// The caller must not change them.
func (w *Watch) Coming() []*clusterpb.NodeFinding {
	w.mu.Lock()
	defer w.mu.Unlock()
	return slices.Concat(w.coming, w.awaited)
}

// labelSeparator joins the values of labels into the key of a group.
const labelSeparator = "\x00"

// read returns the sum of the rule's series for each group.
func (r *metricRule) read(now time.Time, metrics []*dto.MetricFamily) map[string]point {
	points := map[string]point{}
	for _, text := range r.series {
		s := parseSelector(text)
		at := slices.IndexFunc(metrics, func(f *dto.MetricFamily) bool { return f.GetName() == s.name })
		if at < 0 {
			continue
		}
		for _, m := range metrics[at].GetMetric() {
			if s.label != "" && !slices.Contains(s.values, labelOf(m, s.label)) {
				continue
			}
			var labels []string
			for _, name := range r.by {
				labels = append(labels, labelOf(m, name))
			}
			key := strings.Join(labels, labelSeparator)
			value := m.GetGauge().GetValue() + m.GetCounter().GetValue()
			points[key] = point{at: now, value: points[key].value + s.sign*value, histogram: m.GetHistogram()}
		}
	}
	return points
}

// selector is the name of a metric, with at most one label that must have one of some values.
type selector struct {
	name, label string
	values      []string
	sign        float64
}

// parseSelector reads a selector of the form name, name{label="a"} or name{label=~"a|b"}, which may have a
// minus sign in front.
func parseSelector(text string) selector {
	s := selector{sign: 1}
	if rest, isNegative := strings.CutPrefix(text, "-"); isNegative {
		text = rest
		s.sign = -1
	}
	s.name, text, _ = strings.Cut(text, "{")
	s.label, text, _ = strings.Cut(text, "=")
	s.values = strings.Split(strings.Trim(text, `~"}`), "|")
	return s
}

func labelOf(m *dto.Metric, name string) string {
	for _, pair := range m.GetLabel() {
		if pair.GetName() == name {
			return pair.GetValue()
		}
	}
	return ""
}

// measure takes in a point and returns what the rule compares with its limit.
func (g *group) measure(r *metricRule, p point, registryNow time.Time) float64 {
	if len(g.past) == 0 && r.measure != changes {
		g.past = []point{{at: p.at}} // counters begin at zero with the process
	}
	g.past = append(g.past, p)
	for len(g.past) > 1 && !g.past[1].at.After(p.at.Add(-r.window)) {
		g.past = g.past[1:]
	}
	var grown, changed float64
	for i, next := range g.past[1:] {
		grown += max(0, next.value-g.past[i].value)
		if next.value != g.past[i].value {
			changed++
		}
	}
	switch {
	case r.measure == increase:
		return grown
	case r.measure == perSecond:
		return grown / r.window.Seconds()
	case r.measure == changes:
		return changed
	case r.measure == p99:
		return quantileSince(g.past[0].histogram, p.histogram, .99)
	case r.measure == age && p.value != 0:
		return float64(p.at.Unix()) - p.value
	case r.measure == registryAge && p.value != 0:
		return float64(registryNow.Unix()) - p.value
	default:
		return p.value
	}
}

// holds notes since when the rule has been met, and reports whether it has been met for long enough.
func (g *group) holds(r *metricRule, value float64, now time.Time) bool {
	if !r.isMetBy(value) {
		g.metSince = time.Time{}
		return false
	}
	if g.metSince.IsZero() {
		g.metSince = now
	}
	return now.Sub(g.metSince) >= r.hold
}

// isMetBy compares a value with the rule's limit.
func (r *metricRule) isMetBy(value float64) bool {
	switch r.op {
	case ">":
		return value > r.limit
	case "<":
		return value < r.limit
	case "==":
		return value == r.limit
	case "!=":
		return value != r.limit
	default:
		return false
	}
}

// finding fills the rule's texts with the value and the labels of a group.
func (r *metricRule) finding(labels string, value float64) *clusterpb.NodeFinding {
	rounded := strconv.FormatFloat(math.Round(value*10)/10, 'f', -1, 64)
	pairs := []string{"{value}", rounded}
	values := strings.Split(labels, labelSeparator)
	var detail []string
	for i, name := range r.by {
		pairs = append(pairs, "{"+name+"}", values[i])
		if r.about != "{"+name+"}" {
			detail = append(detail, values[i])
		}
	}
	fill := strings.NewReplacer(pairs...).Replace
	return &clusterpb.NodeFinding{
		Alert: r.alert, Detail: detail, Urgency: r.urgency,
		About: fill(r.about), Text: fill(r.text), Command: fill(r.command),
	}
}
