package health

import (
	"github.com/prometheus/client_golang/prometheus"
	dto "github.com/prometheus/client_model/go"
)

// ReadHistogram returns the current counts of h.
func ReadHistogram(h prometheus.Histogram) *dto.Histogram {
	var m dto.Metric
	_ = h.Write(&m) // a histogram's Write never fails
	return m.GetHistogram()
}

// quantileSince estimates the quantile q of the observations that were made between two readings of a
// histogram. It takes them as spread evenly over their bucket. The result is 0 without observations, and
// at most the last bound. earlier may be nil.
func quantileSince(earlier, now *dto.Histogram, q float64) float64 {
	rank := q * float64(now.GetSampleCount()-earlier.GetSampleCount())
	if rank == 0 {
		return 0
	}
	lower := 0.0 // the upper bound of the bucket before
	below := 0.0 // the observations up to that bound
	for i, bucket := range now.GetBucket() {
		bound := bucket.GetUpperBound()
		within := float64(bucket.GetCumulativeCount())
		if i < len(earlier.GetBucket()) {
			within -= float64(earlier.GetBucket()[i].GetCumulativeCount())
		}
		if within >= rank {
			return lower + (bound-lower)*(rank-below)/(within-below)
		}
		lower = bound
		below = within
	}
	return lower
}
