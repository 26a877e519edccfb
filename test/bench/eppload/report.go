package eppload

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"text/tabwriter"
)

// report is the medians of all runs.
type report struct {
	Runs       int          `json:"runs"`
	Medians    []result     `json:"medians"`
	Comparison []comparison `json:"comparison"`
	Results    []result     `json:"results"`
}

// comparison sets creates beside the writes of another system with the same concurrency.
type comparison struct {
	System      string `json:"system"`
	Concurrency int    `json:"concurrency"`
	// Throughput is creates for each put; higher is better. MedianLatency is that of a
	// create for that of a put; lower is better. Both are medians over the runs.
	Throughput    float64 `json:"throughput_ratio"`
	MedianLatency float64 `json:"median_latency_ratio"`
	// LowestThroughput and HighestThroughput are the extremes of the runs.
	LowestThroughput  float64 `json:"lowest_throughput_ratio"`
	HighestThroughput float64 `json:"highest_throughput_ratio"`
	// NodesCPU is the nodes' CPU time for a create, divided by that for the other's write.
	NodesCPU float64 `json:"nodes_cpu_ratio"`
}

// summarize takes the median of each figure over the runs.
func summarize(all []result) *report {
	r := &report{Results: all}
	key := func(x *result) string { return fmt.Sprint(x.System, x.Operation, x.Concurrency) }
	groups := map[string][]result{}
	var order []string
	for _, x := range all {
		k := key(&x)
		if groups[k] == nil {
			order = append(order, k)
		}
		groups[k] = append(groups[k], x)
	}
	for _, k := range order {
		group := groups[k]
		r.Runs = max(r.Runs, len(group))
		m := group[0]
		for _, field := range []func(*result) *float64{
			func(x *result) *float64 { return &x.PerSecond }, func(x *result) *float64 { return &x.P50Micros },
			func(x *result) *float64 { return &x.P99Micros }, func(x *result) *float64 { return &x.NodesCPUMicros },
			func(x *result) *float64 { return &x.LoadCPUMicros }, func(x *result) *float64 { return &x.MemoryMB },
		} {
			var values []float64
			for i := range group {
				values = append(values, *field(&group[i]))
			}
			*field(&m) = median(values)
		}
		r.Medians = append(r.Medians, m)
	}
	slices.SortStableFunc(r.Medians, func(a, b result) int {
		return cmp.Or(cmp.Compare(class(a.Operation), class(b.Operation)), cmp.Compare(a.Concurrency, b.Concurrency))
	})
	r.compare()
	return r
}

// class puts the writes first.
func class(operation string) int {
	if operation == "create" || operation == "put" {
		return 0
	}
	return 1
}

// compare takes the median of the ratios of each run, not the ratio of the medians: what else the machine does
// changes from run to run, and both systems of a run meet about the same of it.
func (r *report) compare() {
	of := func(system, operation string, concurrency int) (runs []result) {
		for _, x := range r.Results {
			if x.System == system && x.Operation == operation && x.Concurrency == concurrency {
				runs = append(runs, x)
			}
		}
		return runs
	}
	for _, m := range r.Medians {
		if m.System == systemCadastre {
			continue
		}
		creates, puts := of(systemCadastre, "create", m.Concurrency), of(m.System, m.Operation, m.Concurrency)
		var throughput, latency, cpu []float64
		for i := range min(len(creates), len(puts)) {
			throughput = append(throughput, creates[i].PerSecond/puts[i].PerSecond)
			latency = append(latency, creates[i].P50Micros/puts[i].P50Micros)
			cpu = append(cpu, creates[i].NodesCPUMicros/puts[i].NodesCPUMicros)
		}
		if len(throughput) > 0 {
			r.Comparison = append(r.Comparison, comparison{
				System: m.System, Concurrency: m.Concurrency, Throughput: median(throughput), MedianLatency: median(latency),
				LowestThroughput: slices.Min(throughput), HighestThroughput: slices.Max(throughput), NodesCPU: median(cpu),
			})
		}
	}
}

// median returns the middle value, the mean of the middle two if there are two.
func median(values []float64) float64 {
	slices.Sort(values)
	half := len(values) / 2
	if len(values)%2 == 0 {
		return (values[half-1] + values[half]) / 2
	}
	return values[half]
}

func (x *result) line() string {
	return fmt.Sprintf("%s %s at %d: %.0f/s, median %.2f ms, p99 %.2f ms, CPU for each: nodes %.0f µs, load %.0f µs",
		x.System, x.Operation, x.Concurrency, x.PerSecond, x.P50Micros/1e3, x.P99Micros/1e3, x.NodesCPUMicros, x.LoadCPUMicros)
}

func (r *report) print(out io.Writer) error {
	table := tabwriter.NewWriter(out, 0, 0, 2, ' ', tabwriter.AlignRight)
	_, _ = fmt.Fprintln(table, "operation\tcallers\tper second\tp50 ms\tp99 ms\tnodes CPU µs\tload CPU µs\tlargest node MB\t") // Flush returns the error
	for _, m := range r.Medians {
		_, _ = fmt.Fprintf(table, "%s %s\t%d\t%.0f\t%.2f\t%.2f\t%.0f\t%.0f\t%.0f\t\n", m.System, m.Operation, m.Concurrency,
			m.PerSecond, m.P50Micros/1e3, m.P99Micros/1e3, m.NodesCPUMicros, m.LoadCPUMicros, m.MemoryMB)
	}
	if err := table.Flush(); err != nil {
		return err
	}
	for _, c := range r.Comparison {
		if _, err := fmt.Fprintf(out, "%d callers, creates ÷ writes of %s: throughput %.2f (%.2f to %.2f), median latency %.2f, nodes' CPU time %.2f\n",
			c.Concurrency, c.System, c.Throughput, c.LowestThroughput, c.HighestThroughput, c.MedianLatency, c.NodesCPU); err != nil {
			return err
		}
	}
	return nil
}
