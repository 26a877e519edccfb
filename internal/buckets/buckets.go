// Package buckets has the upper bounds that Cadastre's Prometheus histograms share. Like the
// metrics, the bounds are part of a release's interface.
package buckets

// Seconds returns bounds for durations, from what a fast disk takes to what makes a watchdog end
// the node.
func Seconds() []float64 {
	return []float64{.0005, .001, .0025, .005, .01, .025, .05, .1, .25, .5, 1, 2.5, 5, 10, 30}
}

// Counts returns bounds for batch sizes, up to the 1024 entries that Raft puts into a message.
func Counts() []float64 { return []float64{1, 2, 4, 8, 16, 32, 64, 128, 256, 512, 1024} }
