package console

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"cadastre/cluster/clusterpb"
	"cadastre/cluster/health"
)

// The frame of a plot of the hour, as the template "hour plots" draws it.
const (
	hourPlotWidth, hourPlotTop, hourPlotBase = 268, 10, 94
	// recentSteps is the age, in steps, up to which a value is shown as the current one.
	recentSteps = 4
)

// hourFigure is one of the figures of the last hour.
type hourFigure struct {
	name, title, unit string
	of                func(*health.Point) float64
	// isBeside draws it into the plot before.
	isBeside bool
}

var hourFigures = []hourFigure{
	{"commands_per_second", "Commands", "a second", func(p *health.Point) float64 { return p.CommandsPerSecond }, false},
	{"commit_ms", "Commit latency, average", "ms", func(p *health.Point) float64 { return p.CommitMs }, false},
	{"commit_p99_ms", "Commit latency, p99", "ms", func(p *health.Point) float64 { return p.CommitP99Ms }, true},
	{"resolve_ms", "Time until a new name resolves", "ms", func(p *health.Point) float64 { return p.ResolveMs }, false},
	{"dns_per_second", "DNS answers", "a second", func(p *health.Point) float64 { return p.DNSPerSecond }, false},
	{"registered_per_minute", "Names registered", "a minute", func(p *health.Point) float64 { return p.RegisteredPerMinute }, false},
	{"held_back_per_second", "Rate-limited queries", "a second", func(p *health.Point) float64 { return p.HeldBackPerSecond }, false},
}

// series returns the values over time, and the largest.
func (f *hourFigure) series(points []health.Point) (values []float64, most float64) {
	for i := range points {
		value := f.of(&points[i])
		if values = append(values, value); value > most {
			most = value
		}
	}
	return values, most
}

// hourPlot is a figure as the paths of a picture.
type hourPlot struct {
	Title, Unit, Now, Most, Top     string
	Line, Area, Beside, BesideTitle string
	From, Middle, To                string
	Marks                           map[string]int // by letter: where
}

func hourPlots(points []health.Point, events []clusterEvent) (plots []hourPlot) {
	first, last := points[0].At, points[len(points)-1].At
	marks := map[string]int{}
	for _, e := range events {
		if e.Letter != "" {
			marks[e.Letter] = stepX(min(int(e.At.Sub(first)/health.Step), health.Steps-1))
		}
	}
	figures := hourFigures
	for i, f := range figures {
		if f.isBeside {
			continue
		}
		values, most := f.series(points)
		p := hourPlot{Title: f.title, Unit: f.unit, Now: formatFigure(presentFigure(values)), Most: formatFigure(most), Marks: marks,
			From: formatTime(last.Add(-time.Hour), "15:04"), Middle: formatTime(last.Add(-time.Hour/2), "15:04"), To: formatTime(last, "15:04")}
		top := roundAbove(most)
		if i+1 < len(figures) && figures[i+1].isBeside {
			beside, highest := figures[i+1].series(points)
			top, p.BesideTitle = max(top, roundAbove(highest)), figures[i+1].title
			p.Beside, _ = hourPaths(beside, top)
		}
		p.Line, p.Area = hourPaths(values, top)
		p.Top = formatFigure(top)
		plots = append(plots, p)
	}
	return plots
}

func stepX(step int) int { return step * hourPlotWidth / (health.Steps - 1) }

// hourPaths draws a line and the area below it, with gaps where nothing was measured.
func hourPaths(values []float64, top float64) (line, area string) {
	var run []byte
	begin := 0
	for i, value := range values {
		if math.IsNaN(value) {
			begin = i + 1
			continue
		}
		run = fmt.Appendf(run, " %d %.3g", stepX(i), hourPlotBase-value/top*(hourPlotBase-hourPlotTop))
		if i+1 == len(values) || math.IsNaN(values[i+1]) {
			line += "M" + string(run[1:]) + "h1" // a single point shows too
			area += fmt.Sprintf("M%sh1V%dH%dZ", run[1:], hourPlotBase, stepX(begin))
			run = run[:0]
		}
	}
	return line, area
}

// roundAbove returns a round number for the top of a plot.
func roundAbove(value float64) float64 {
	unit := math.Pow(10, math.Floor(math.Log10(max(value, 1))))
	for _, times := range []float64{1, 2, 3, 5, 8} {
		if value <= times*unit {
			return times * unit
		}
	}
	return 10 * unit
}

func presentFigure(values []float64) float64 {
	for _, value := range slices.Backward(values[len(values)-recentSteps:]) {
		if !math.IsNaN(value) {
			return value
		}
	}
	return math.NaN()
}

// formatFigure writes 5.4 and 9,840, and a dash for what was not measured.
func formatFigure(value float64) string {
	switch {
	case math.IsNaN(value):
		return "–"
	case value < 10:
		return strings.TrimSuffix(fmt.Sprintf("%.1f", value), ".0")
	}
	return groupDigits(fmt.Sprintf("%.0f", value))
}

// listFigures is the table of the plots, of all nodes or of ?node=.
func listFigures(v *visit) (*list, error) {
	c, err := v.readCluster()
	if err != nil {
		return nil, err
	}
	nodes := field{Name: "node", Label: "Node", Kind: fieldSelect, Options: []option{{Label: "All together"}}}
	var hours []*clusterpb.NodeHour
	for _, hour := range c.hours {
		if nodes.Options = append(nodes.Options, option{Value: hour.GetNodeId()}); cmp.Or(v.value("node"), hour.GetNodeId()) == hour.GetNodeId() {
			hours = append(hours, hour)
		}
	}
	l := &list{Head: head{Title: "The last hour", Crumbs: clusterCrumbs(), How: "Each row is the average of 30 seconds. A dash stands where there was nothing to measure."},
		Filters: []field{nodes}, Columns: []column{{Name: "at", Label: "From"}}, NewestFirst: true, Empty: "Nothing was measured yet."}
	figures := hourFigures
	for _, f := range figures {
		l.Columns = append(l.Columns, column{Name: f.name, Label: f.title + " (" + strings.ReplaceAll(f.unit, " ", "\u00a0") + ")", Right: true})
	}
	for _, p := range slices.Backward(health.Points(hours, c.now)) {
		if math.IsNaN(p.CommandsPerSecond) {
			continue
		}
		cells := []cell{{Text: formatTime(p.At, time.TimeOnly), Value: formatISO(p.At)}}
		for _, f := range figures {
			text := formatFigure(f.of(&p))
			cells = append(cells, cell{Text: text, Value: strings.ReplaceAll(text, ",", ""), Blank: math.IsNaN(f.of(&p))})
		}
		l.Rows = append(l.Rows, row{Class: "figures", Cells: cells})
	}
	return l, nil
}
