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

// hourSeries describes one of the metrics that are plotted for the last hour.
type hourSeries struct {
	name, title, unit string
	of                func(*health.Point) float64
	// isOverlay draws the series into the plot of the preceding series.
	isOverlay bool
}

var allHourSeries = []hourSeries{
	{"commands_per_second", "Commands", "a second", func(p *health.Point) float64 { return p.CommandsPerSecond }, false},
	{"commit_ms", "Commit latency, average", "ms", func(p *health.Point) float64 { return p.CommitMs }, false},
	{"commit_p99_ms", "Commit latency, p99", "ms", func(p *health.Point) float64 { return p.CommitP99Ms }, true},
	{"resolve_ms", "Time until a new name resolves", "ms", func(p *health.Point) float64 { return p.ResolveMs }, false},
	{"dns_per_second", "DNS answers", "a second", func(p *health.Point) float64 { return p.DNSPerSecond }, false},
	{"registered_per_minute", "Names registered", "a minute", func(p *health.Point) float64 { return p.RegisteredPerMinute }, false},
	{"held_back_per_second", "Rate-limited queries", "a second", func(p *health.Point) float64 { return p.RateLimitedPerSecond }, false},
}

// series returns the values over time, and the largest.
func (f *hourSeries) series(points []health.Point) (values []float64, peak float64) {
	for i := range points {
		value := f.of(&points[i])
		values = append(values, value)
		if value > peak {
			peak = value
		}
	}
	return values, peak
}

// hourPlot is the plot of one metric, as SVG paths and labels.
type hourPlot struct {
	Title, Unit, Now, Max, Top      string
	Line, Area, Beside, BesideTitle string
	From, Middle, To                string
	Marks                           map[string]int // the x position of each event letter
}

func hourPlots(tz timeZone, points []health.Point, events []clusterEvent) (plots []hourPlot) {
	first := points[0].At
	last := points[len(points)-1].At
	marks := map[string]int{}
	for _, e := range events {
		if e.Letter != "" {
			marks[e.Letter] = stepX(min(int(e.At.Sub(first)/health.Step), health.Steps-1))
		}
	}
	allSeries := allHourSeries
	for i, f := range allSeries {
		if f.isOverlay {
			continue
		}
		values, peak := f.series(points)
		p := hourPlot{Title: f.title, Unit: f.unit, Now: formatFigure(presentFigure(values)), Max: formatFigure(peak), Marks: marks,
			From: tz.format(last.Add(-time.Hour), "15:04"), Middle: tz.format(last.Add(-time.Hour/2), "15:04"), To: tz.format(last, "15:04")}
		top := roundAbove(peak)
		if i+1 < len(allSeries) && allSeries[i+1].isOverlay {
			beside, highest := allSeries[i+1].series(points)
			top = max(top, roundAbove(highest))
			p.BesideTitle = allSeries[i+1].title
			p.Beside, _ = hourPaths(beside, top)
		}
		p.Line, p.Area = hourPaths(values, top)
		p.Top = formatFigure(top)
		plots = append(plots, p)
	}
	return plots
}

func stepX(step int) int { return step * hourPlotWidth / (health.Steps - 1) }

// hourPaths returns the SVG paths of a line and of the area below it, with gaps where nothing was
// measured.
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
			line += "M" + string(run[1:]) + "h1" // "h1" makes a single point visible too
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

// formatFigure formats a number like 5.4 or 9,840. It returns a dash for NaN, which means that
// nothing was measured.
func formatFigure(value float64) string {
	switch {
	case math.IsNaN(value):
		return "–"
	case value < 10:
		return strings.TrimSuffix(fmt.Sprintf("%.1f", value), ".0")
	}
	return groupDigits(fmt.Sprintf("%.0f", value))
}

// listStats lists the data of the plots as a table, for all nodes or for the node in ?node=.
func listStats(req *request) (*list, error) {
	c, err := req.readCluster()
	if err != nil {
		return nil, err
	}
	nodes := field{Name: "node", Label: "Node", Kind: fieldSelect, Options: []option{{Label: "All together"}}}
	var hours []*clusterpb.NodeHour
	for _, hour := range c.hours {
		nodes.Options = append(nodes.Options, option{Value: hour.GetNodeId()})
		if cmp.Or(req.value("node"), hour.GetNodeId()) == hour.GetNodeId() {
			hours = append(hours, hour)
		}
	}
	l := &list{Head: head{
		Title: "The last hour", Crumbs: clusterCrumbs(), Subtitle: "Each row is the average of 30 seconds. A dash stands where there was nothing to measure.",
	},
		Filters: []field{nodes}, Columns: []column{{Name: "at", Label: "From"}}, NewestFirst: true, Empty: "Nothing was measured yet."}
	allSeries := allHourSeries
	for _, f := range allSeries {
		l.Columns = append(l.Columns, column{Name: f.name, Label: f.title + " (" + strings.ReplaceAll(f.unit, " ", "\u00a0") + ")", Right: true})
	}
	for _, p := range slices.Backward(health.Points(hours, c.now)) {
		if math.IsNaN(p.CommandsPerSecond) {
			continue
		}
		cells := []cell{{Text: req.zone.format(p.At, time.TimeOnly), Value: formatISO(p.At)}}
		for _, f := range allSeries {
			text := formatFigure(f.of(&p))
			cells = append(cells, cell{Text: text, Value: strings.ReplaceAll(text, ",", ""), Blank: math.IsNaN(f.of(&p))})
		}
		l.Rows = append(l.Rows, row{Class: "figures", Cells: cells})
	}
	return l, nil
}
