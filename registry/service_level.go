package registry

import (
	"slices"
	"time"
)

// Service is something that a node offers and whose availability is recorded. The numbers are
// stored and append-only.
type Service uint8

// The services.
const (
	ServiceDNS Service = iota + 1
	ServiceEPP
	ServiceWHOIS
	ServiceRDAP

	LastService = ServiceRDAP
)

const (
	// MaxUptimes bounds the periods of availability that one tick carries.
	MaxUptimes = 200
	// UptimeInterval is the longest time that a node keeps a period of availability before it
	// reports the period.
	UptimeInterval = time.Minute
)

// Timing is a kind of wait whose durations are counted. The durations are sorted into classes, and
// each class is counted as an Activity of its own. The numbers are stored and append-only.
type Timing uint8

// The kinds of wait.
const (
	TimingEPPSession Timing = iota
	TimingEPPQuery
	TimingEPPTransform
	TimingWHOIS
	TimingRDAP
	// TimingZoneUpdate runs from a change until a node has its publication.
	TimingZoneUpdate
	// TimingDataUpdate runs from a change until a node's WHOIS and RDAP show it.
	TimingDataUpdate

	Timings = iota
)

// timingBounds are the longest durations of all classes but the last. ICANN's limits are among them.
var timingBounds = [...]time.Duration{
	time.Millisecond, 10 * time.Millisecond, 30 * time.Millisecond, 100 * time.Millisecond, 250 * time.Millisecond, 500 * time.Millisecond,
	time.Second, 2 * time.Second, 4 * time.Second, 10 * time.Second, time.Minute, 10 * time.Minute, time.Hour,
}

const (
	// TimingClasses is the number of classes of durations.
	TimingClasses = len(timingBounds) + 1
	// firstTimingActivity leaves room for further columns of ICANN's activity report.
	firstTimingActivity = 64
)

// TimingClass returns the class of a duration.
func TimingClass(took time.Duration) int {
	class, _ := slices.BinarySearch(timingBounds[:], took)
	return class
}

// TimingBound returns the longest duration of a class, and false for the last, which has none.
func TimingBound(class int) (time.Duration, bool) {
	if class >= len(timingBounds) {
		return 0, false
	}
	return timingBounds[class], true
}

// Activity returns the Activity under which the waits of this kind and class are counted.
func (t Timing) Activity(class int) Activity {
	return Activity(firstTimingActivity + int(t)*TimingClasses + class)
}

// TimingOf is the reverse of Timing.Activity. It returns false for an activity of another kind.
func TimingOf(activity uint32) (t Timing, class int, ok bool) {
	place := int64(activity) - firstTimingActivity
	if place < 0 || place >= int64(Timings*TimingClasses) {
		return 0, 0, false
	}
	return Timing(int(place) / TimingClasses), int(place) % TimingClasses, true
}
