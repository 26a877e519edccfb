package store

import (
	"time"

	"cadastre/registry"
)

// NoticeScan is the progress of the daily scan for names that expire soon.
type NoticeScan struct {
	Day time.Time // midnight (UTC) of the scan that is under way or comes next
	// Days and After describe a scan that is under way. Days says which notice the scan gives, and
	// After is the last name that the scan has seen.
	Days  uint32
	After Due
}

// NoticeScan returns the progress of the daily scan. found reports whether any TLD wants the scan.
func (tx *ReadTx) NoticeScan() (scan NoticeScan, found bool) {
	return getValue(tx, taskKey(TaskExpiryNotices, ""), "expiry notices", noticeScanFields)
}

// PutNoticeScan records how far the daily scan has come.
func (tx *Tx) PutNoticeScan(scan *NoticeScan) {
	tx.set(taskKey(TaskExpiryNotices, ""), writeRow(scan, noticeScanFields))
}

func noticeScanFields(f *fields, scan *NoticeScan) {
	f.time(1, &scan.Day)
	number(f, 2, &scan.Days)
	f.time(3, &scan.After.At)
	text(f, 4, &scan.After.Domain)
}

// DomainsDueBetween returns up to limit domains for which something is due at or after from and
// before until, the earliest first. If after names a domain, the list continues behind that domain
// instead of beginning at from.
func (tx *ReadTx) DomainsDueBetween(from, until time.Time, after Due, limit int) []Due {
	start := dueKey(from, "")
	if after.Domain != "" {
		start = append(dueKey(after.At, after.Domain), 0)
	}
	bound := uint64(until.UnixMilli())
	var due []Due
	tx.scan(tableDue.key(), start, func(rest, _ []byte) bool {
		at := decodeUint("due row", rest[:8])
		if at >= bound {
			return false
		}
		due = append(due, Due{At: time.UnixMilli(int64(at)).UTC(), Domain: registry.DomainName(rest[8:])})
		return len(due) < limit
	})
	return due
}
