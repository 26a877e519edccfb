package registry

import (
	"slices"
	"time"
)

const (
	// A surge is at least surgeMinimum changes in an hour, and more than surgeFactor times the usual number.
	surgeMinimum, surgeFactor = 100, 5
	// The usual number of changes is that of the busiest hour on the usualRank-th busiest day
	// within usualSpan. So a weekly job is usual, and one earlier attack is not.
	usualRank, usualSpan = 3, 30 * 24 * time.Hour
	// surgeSlot is the span of time whose changes share one count, which bounds the length of
	// DelegationPace.Recent.
	surgeSlot = 5 * time.Minute
	// surgeMemory is how long a surge that nobody dismisses is reported after its last change.
	surgeMemory = 7 * 24 * time.Hour
	// dismissalSpan is how long the size of a dismissed surge counts as usual, so that the
	// registrar's job that caused it can finish.
	dismissalSpan = 24 * time.Hour
)

// ChangesAt is a number of changes with the time at which they began.
type ChangesAt struct {
	At      time.Time
	Changes uint64
}

// Surge is a time in which a registrar changed far more delegations than it usually does.
type Surge struct {
	Since, Last    time.Time
	Changes, Usual uint64
	// IsUndone is set once staff have taken back changes of the registrar.
	IsUndone bool
}

// DelegationPace says how many delegations a registrar changes.
type DelegationPace struct {
	Registrar RegistrarID
	// Recent covers the last hour, and Peaks has the busiest hour of each day.
	Recent, Peaks []ChangesAt
	Dismissed     ChangesAt
	Surge         Surge
}

// HasSurge reports whether there is a surge that staff should look at.
func (p *DelegationPace) HasSurge(now time.Time) bool {
	return p.Surge.Changes > 0 && now.Sub(p.Surge.Last) < surgeMemory
}

// Count adds changes, which may begin or continue a surge.
func (p *DelegationPace) Count(now time.Time, changes uint64) {
	p.Recent = withSlot(p.Recent, now, surgeSlot, time.Hour)
	p.Recent[len(p.Recent)-1].Changes += changes
	var inHour uint64
	for _, slot := range p.Recent {
		inHour += slot.Changes
	}
	p.Peaks = withSlot(p.Peaks, now, 24*time.Hour, usualSpan)
	today := &p.Peaks[len(p.Peaks)-1]
	today.Changes = max(today.Changes, inHour)
	if inHour < surgeMinimum {
		return
	}
	switch usual := p.usual(now); {
	case inHour <= surgeFactor*usual:
	case p.HasSurge(now) && now.Sub(p.Surge.Last) < dismissalSpan:
		p.Surge.Last, p.Surge.Changes = now, max(inHour, p.Surge.Changes+changes)
	default:
		p.Surge = Surge{Since: p.Recent[0].At.Truncate(time.Second), Last: now, Changes: inHour, Usual: usual}
	}
}

// Dismiss ends the surge.
func (p *DelegationPace) Dismiss(now time.Time) {
	p.Dismissed = ChangesAt{At: now, Changes: p.Surge.Changes}
	if p.Surge.IsUndone {
		p.endAllowance()
	}
	p.Surge = Surge{}
}

// NoteUndo keeps the size of a surge from counting as usual, whether it is dismissed before or after
// its undo. It reports whether that has changed anything.
func (p *DelegationPace) NoteUndo(now time.Time) (isChanged bool) {
	if now.Sub(p.Dismissed.At) < dismissalSpan {
		p.endAllowance()
		isChanged = true
	}
	if p.HasSurge(now) && !p.Surge.IsUndone {
		p.Surge.IsUndone = true
		isChanged = true
	}
	return isChanged
}

// endAllowance keeps the size of the dismissed surge from counting as usual any longer. It also
// forgets the last hour, or the next change would report the dismissed surge again.
func (p *DelegationPace) endAllowance() { p.Dismissed, p.Recent = ChangesAt{}, nil }

func (p *DelegationPace) usual(now time.Time) uint64 {
	peaks := make([]uint64, usualRank, usualRank+len(p.Peaks))
	for _, day := range p.Peaks[:len(p.Peaks)-1] {
		peaks = append(peaks, day.Changes)
	}
	slices.Sort(peaks)
	usual := peaks[len(peaks)-usualRank]
	if now.Sub(p.Dismissed.At) < dismissalSpan {
		return max(usual, p.Dismissed.Changes)
	}
	return usual
}

// withSlot drops the counts that are older than span, and appends an empty count unless the last
// count is already that of the present slot.
func withSlot(counts []ChangesAt, now time.Time, slot, span time.Duration) []ChangesAt {
	counts = slices.DeleteFunc(counts, func(c ChangesAt) bool { return now.Sub(c.At) >= span })
	if len(counts) == 0 || !counts[len(counts)-1].At.Truncate(slot).Equal(now.Truncate(slot)) {
		counts = append(counts, ChangesAt{At: now})
	}
	return counts
}
