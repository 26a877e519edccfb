package dnsedge

import (
	"errors"
	"time"

	"cadastre/internal/dnswire"
)

const (
	// stepOctets is about how much memory the changes take that an incremental transfer condenses into one step.
	stepOctets = 4 << 20
	// smallDiffOctets is up to where changes are always sent as such: that much of a zone is copied at once.
	smallDiffOctets = 512 << 10
	// maxDiffShare is how much of the zone larger changes may make up, as one part of so many. Beyond it the whole zone is less work for
	// the other side (RFC 1995 section 2 leaves the choice); Knot DNS before 3.2.9 can crash at such a difference.
	// Changes of signatures alone may be as large as the zone: a secondary that got the whole zone for being behind in a rollover
	// could be as far behind again by the end of that transfer.
	maxDiffShare = 4
	// maxWeighingTime is for how long the changes are counted, and then the zone. The secondary hears nothing meanwhile,
	// and Knot DNS gives up after five seconds.
	maxWeighingTime = 1500 * time.Millisecond
	// diffEntryOctets is what an entry takes besides its records and key, and what its owner counts for beside them.
	diffEntryOctets = 128
	// uncompressedFactor is how much longer records may be in a snapshot than in a compressed message.
	uncompressedFactor = 4
)

var (
	errDiffTooLarge = errors.New("the difference is larger than an incremental transfer may be")
	errZoneIsLarger = errors.New("the zone is much larger than the difference")
	errOutOfTime    = errors.New("the secondary cannot wait for more to be counted")
	errOldJournal   = errors.New("the journal does not say what was published before")
)

// diff is the net difference between two serials (RFC 1995 section 5).
type diff struct {
	oldSOA, newSOA []byte
	entries        []*diffEntry
	byKey          map[string]*diffEntry
	octets         int
}

type diffEntry struct{ before, after []byte }

// eachDiff calls fn for the steps from a serial to the snapshot's. A step ends with the publication that makes it larger than
// limit. It returns errOldJournal if the journal does not reach back that far.
func eachDiff(z Snapshot, from uint32, limit int, fn func(*diff) error) error {
	var d *diff
	end := func() error {
		step := d
		if d = nil; step.oldSOA == nil {
			return errOldJournal
		}
		return fn(step)
	}
	reaches, err := z.Changes(from, func(c Change) error {
		if d == nil {
			d = &diff{byKey: make(map[string]*diffEntry)}
		}
		if err := d.add(c); err != nil || !c.IsLast || d.octets <= limit {
			return err
		}
		return end()
	})
	switch {
	case err != nil:
		return err
	case !reaches:
		return errOldJournal
	case d != nil:
		return end()
	}
	return nil
}

// smallDiff returns all changes since a serial as one step, nil if they are larger than limit or not known.
func smallDiff(z Snapshot, from uint32, limit int) (only *diff, err error) {
	err = eachDiff(z, from, limit, func(d *diff) error {
		if d.octets > limit {
			return errDiffTooLarge
		}
		only = d
		return nil
	})
	if errors.Is(err, errDiffTooLarge) || errors.Is(err, errOldJournal) {
		return nil, nil
	}
	return only, err
}

// isWorthSending reports whether the changes since a serial are known, and so few that the zone is not better sent whole.
// What it has no time to count is in favour of the changes, whose size the journal bounds.
func isWorthSending(z Snapshot, from uint32) (bool, error) {
	signatures, others, isKnown := 0, 0, false
	began := time.Now()
	err := eachDiff(z, from, stepOctets, func(d *diff) error {
		isKnown = true
		for _, e := range d.entries {
			if octets, isSignaturesOnly := e.size(); isSignaturesOnly {
				signatures += octets
			} else {
				others += diffEntryOctets + octets
			}
		}
		return checkWeighingTime(began)
	})
	switch {
	case errors.Is(err, errOldJournal):
		return false, nil
	case err != nil && !errors.Is(err, errOutOfTime):
		return false, err
	case signatures+others <= smallDiffOctets:
		return isKnown, nil
	}
	began = time.Now()
	left := signatures + others*maxDiffShare
	err = z.EachOwner(func(rrs []byte) error {
		if left -= len(rrs); left < 0 {
			return errZoneIsLarger
		}
		return checkWeighingTime(began)
	})
	if errors.Is(err, errZoneIsLarger) || errors.Is(err, errOutOfTime) {
		return true, nil
	}
	return false, err
}

// checkWeighingTime returns errOutOfTime if a count has to end.
func checkWeighingTime(began time.Time) error {
	if time.Since(began) > maxWeighingTime {
		return errOutOfTime
	}
	return nil
}

// size returns the octets of the records that the entry removes and adds, and reports whether all are signatures.
func (e *diffEntry) size() (octets int, isSignaturesOnly bool) {
	isSignaturesOnly = true
	count := func(rr []byte) error {
		octets += len(rr)
		isSignaturesOnly = isSignaturesOnly && recordType(rr) == typeRRSIG
		return nil
	}
	_ = errors.Join(eachOnlyIn(e.before, e.after, count), eachOnlyIn(e.after, e.before, count)) // count never fails
	return octets, isSignaturesOnly
}

func (d *diff) add(c Change) error {
	if soa := soaOf(c.After); soa != nil {
		// Every publication has the apex with its SOA, and a zone has only one beginning.
		before := soaOf(c.Before)
		if before == nil {
			return errOldJournal
		}
		if d.oldSOA == nil {
			d.oldSOA = before
		}
		d.newSOA = soa
	}
	e := d.byKey[c.Key]
	if e == nil {
		e = &diffEntry{before: c.Before}
		d.byKey[c.Key] = e
		d.entries = append(d.entries, e)
		d.octets += diffEntryOctets + 2*len(c.Key) + len(c.Before)
	}
	d.octets += len(c.After) - len(e.after)
	e.after = c.After
	return nil
}

// alone calls fn for the difference as the only step.
func (d *diff) alone(fn func(*diff) error) error { return fn(d) }

// eachOnlyIn calls fn for the records of an entry that are in a and not in b, but for the SOA.
func eachOnlyIn(a, b []byte, fn func(rr []byte) error) error {
	for len(a) > 0 {
		rr, rest := splitRecord(a)
		if a = rest; recordType(rr) == typeSOA || hasRecord(b, rr) {
			continue
		}
		if err := fn(rr); err != nil {
			return err
		}
	}
	return nil
}

// removed and added call fn for the records of one half of the difference.
func (d *diff) removed(fn func(rr []byte) error) error {
	for _, e := range d.entries {
		if err := eachOnlyIn(e.before, e.after, fn); err != nil {
			return err
		}
	}
	return nil
}

func (d *diff) added(fn func(rr []byte) error) error {
	for _, e := range d.entries {
		if err := eachOnlyIn(e.after, e.before, fn); err != nil {
			return err
		}
	}
	return nil
}

// splitRecord splits off the first of uncompressed records; what is malformed is one record, which packing refuses.
func splitRecord(rrs []byte) (rr, rest []byte) {
	r, rest, err := dnswire.CutRecord(rrs)
	if err != nil {
		return rrs, nil
	}
	return r.Octets, rest
}

func recordType(rr []byte) uint16 {
	r, _, err := dnswire.CutRecord(rr)
	if err != nil {
		return 0
	}
	return r.Type
}

func hasRecord(rrs, rr []byte) bool {
	for len(rrs) > 0 {
		one, rest := splitRecord(rrs)
		if string(one) == string(rr) {
			return true
		}
		rrs = rest
	}
	return false
}

// soaOf returns the SOA among records, nil if there is none.
func soaOf(rrs []byte) []byte {
	for len(rrs) > 0 {
		rr, rest := splitRecord(rrs)
		if recordType(rr) == typeSOA {
			return rr
		}
		rrs = rest
	}
	return nil
}
