package store

import (
	"bytes"

	"cadastre/registry"
)

// Reports of abuse.
const (
	tableAbuseReport table = 0xd8 // id → report
	tableAbuseQueue  table = 0xd9 // open or decided, cursor, name
)

func abuseQueue(isDecided bool) key {
	if isDecided {
		return tableAbuseQueue.key().bytes([]byte{1})
	}
	return tableAbuseQueue.key().bytes([]byte{0})
}

func abuseReportKeys(r *registry.AbuseReport) []key {
	if r == nil {
		return nil
	}
	return []key{abuseQueue(r.Decision != "").str(r.Cursor()).tail(string(r.Name))}
}

// cutAbuseQueueKey splits what follows the first two bytes of a key of tableAbuseQueue.
func cutAbuseQueueKey(rest []byte) (id, name []byte) {
	cursor, name, _ := bytes.Cut(rest, []byte{separator})
	_, id, _ = bytes.Cut(cursor, []byte{' '})
	return id, name
}

// AbuseReport returns the report with the id.
func (tx *ReadTx) AbuseReport(id string) (*registry.AbuseReport, bool) {
	return getRow(tx, tableAbuseReport.key().tail(id), decodeAbuseReport)
}

// EachAbuseReport calls fn for the decided reports if isDecided is set, and otherwise for the open
// ones, oldest first, until fn returns false. It begins after the report whose cursor is after.
func (tx *ReadTx) EachAbuseReport(isDecided bool, after string, fn func(*registry.AbuseReport) bool) {
	tx.scan(abuseQueue(isDecided), abuseQueue(isDecided).tail(after).bytes([]byte{separator + 1}), func(rest, _ []byte) bool {
		id, _ := cutAbuseQueueKey(rest)
		r, found := tx.AbuseReport(string(id))
		return !found || fn(r)
	})
}

// CountOpenAbuseReports returns how many reports are open, and how many of them are about the name.
func (tx *ReadTx) CountOpenAbuseReports(name registry.DomainName) (all, aboutName int) {
	tx.scan(abuseQueue(false), nil, func(rest, _ []byte) bool {
		all++
		if _, about := cutAbuseQueueKey(rest); string(about) == string(name) {
			aboutName++
		}
		return true
	})
	return all, aboutName
}

// PutAbuseReport writes a report. old is the version that it replaces, nil for a new one.
func (tx *Tx) PutAbuseReport(old, r *registry.AbuseReport) {
	tx.set(tableAbuseReport.key().tail(r.ID), writeRow(r, abuseReportFields))
	tx.moveIndexes(abuseReportKeys(old), abuseReportKeys(r))
}

func decodeAbuseReport(value []byte) *registry.AbuseReport {
	return readNew("abuse report", value, abuseReportFields)
}

func abuseReportFields(f *fields, r *registry.AbuseReport) {
	text(f, 1, &r.ID)
	text(f, 2, &r.Name)
	text(f, 3, &r.Registrar)
	text(f, 4, &r.Category)
	text(f, 5, &r.Details)
	text(f, 6, &r.Reporter)
	f.time(7, &r.ReceivedAt)
	text(f, 8, &r.RecordedBy)
	text(f, 9, &r.Decision)
	f.time(10, &r.DecidedAt)
	text(f, 11, &r.DecidedBy)
	text(f, 12, &r.Reason)
	text(f, 13, &r.CaseID)
}

// dropOldAbuseReports deletes the decided reports whose retention period is over, in the order of
// their receipt, beginning after the cursor after. A report on which an open case rests is kept. If
// the budget runs out, isDone is false, and cursor says where to go on.
func (tx *Tx) dropOldAbuseReports(period registry.RetentionPeriod, after string, budget *int) (cursor string, isDone bool) {
	var old []*registry.AbuseReport
	isDone = true
	tx.EachAbuseReport(true, after, func(r *registry.AbuseReport) bool {
		if !period.IsOver(r.ReceivedAt, tx.Now()) {
			return false
		}
		if isDone = *budget > 0; !isDone {
			return false
		}
		cursor, *budget = r.Cursor(), *budget-costWrite
		if period.IsOver(r.DecidedAt, tx.Now()) && !tx.IsAbuseCaseOpen(r) {
			old = append(old, r)
		}
		return true
	})
	for _, r := range old {
		tx.del(tableAbuseReport.key().tail(r.ID))
		tx.moveIndexes(abuseReportKeys(r), nil)
		tx.cache.retired.AbuseReports++
		tx.NoteErased(tx.Now())
	}
	if isDone {
		return "", true
	}
	return max(cursor, after), false
}

// OpenAbuseCase returns the id of an open case of the type abuse that has the name, "" if none has.
func (tx *ReadTx) OpenAbuseCase(name registry.DomainName) string {
	for _, file := range tx.CasesOf(name) {
		if file.Type == registry.CaseAbuse {
			return file.ID
		}
	}
	return ""
}

// IsAbuseCaseOpen reports whether the report has led to a case that is not closed.
func (tx *ReadTx) IsAbuseCaseOpen(r *registry.AbuseReport) bool {
	if r.CaseID == "" {
		return false
	}
	file, found := tx.CaseFile(r.CaseID)
	return found && file.ClosedAt.IsZero()
}

func (s *search) abuseReport(k key, value []byte) {
	report := decodeAbuseReport(value)
	r := s.redaction()
	r.Words(&report.Details)
	r.Words(&report.Reason)
	if s.values.Identify(report.Reporter) { // the person who is searched for is the reporter
		r.Whole(&report.Reporter)
	}
	name := string(report.Name)
	if s.takes(r, Quote{Kind: QuoteCase, Subject: name, At: report.ReceivedAt, By: report.RecordedBy}, s.about(name)) {
		s.write.set(k, writeRow(report, abuseReportFields))
	}
}
