package load

import (
	"context"
	"fmt"
	"slices"
)

// Rate is how much a system did per second and per second of its processor time, together with its
// latency and memory.
type Rate struct {
	PerSecond, PerCPUSecond float64
	// LatencyMicros is the median time of an operation, and MemoryMB the resident memory of the system's largest process.
	LatencyMicros, MemoryMB float64
}

// Turn puts load on a system once, and returns the measurement.
type Turn func(ctx context.Context) (Rate, error)

// Rates are the results of one system's turns.
type Rates []Rate

// Alternate gives each system one turn per round, in the opposite order in every second round. It
// returns the rates of each system.
func Alternate(ctx context.Context, rounds int, systems ...Turn) ([]Rates, error) {
	rates := make([]Rates, len(systems))
	for round := range rounds {
		for i := range systems {
			if round%2 == 1 {
				i = len(systems) - 1 - i
			}
			rate, err := systems[i](ctx)
			if err != nil {
				return nil, err
			}
			rates[i] = append(rates[i], rate)
		}
	}
	return rates, nil
}

// Over divides each figure by the other system's figure from the same round, in which the machine
// was in about the same condition.
func (r Rates) Over(other Rates) Rates {
	ratios := make(Rates, len(r))
	for i, o := range other {
		ratios[i] = Rate{r[i].PerSecond / o.PerSecond, r[i].PerCPUSecond / o.PerCPUSecond, r[i].LatencyMicros / o.LatencyMicros, r[i].MemoryMB / o.MemoryMB}
	}
	return ratios
}

// ByClock summarises the rates per second. There must be at least one rate.
func (r Rates) ByClock() Spread { return r.spread(func(r Rate) float64 { return r.PerSecond }) }

// ByCPU summarises the rates per second of processor time. There must be at least one rate.
func (r Rates) ByCPU() Spread { return r.spread(func(r Rate) float64 { return r.PerCPUSecond }) }

// Latency summarises the latencies. There must be at least one.
func (r Rates) Latency() Spread { return r.spread(func(r Rate) float64 { return r.LatencyMicros }) }

// Memory summarises the resident memory. There must be at least one rate.
func (r Rates) Memory() Spread { return r.spread(func(r Rate) float64 { return r.MemoryMB }) }

func (r Rates) spread(of func(Rate) float64) Spread {
	n := len(r)
	values := make([]float64, n)
	for i := range r {
		values[i] = of(r[i])
	}
	slices.Sort(values)
	return Spread{Median: (values[(n-1)/2] + values[n/2]) / 2, Lowest: values[0], Highest: values[n-1]}
}

// Spread is the median of some figures with their extremes.
type Spread struct{ Median, Lowest, Highest float64 }

func (s Spread) String() string {
	return fmt.Sprintf("%.2f (%.2f to %.2f)", s.Median, s.Lowest, s.Highest)
}
