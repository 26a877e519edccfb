package store

import (
	"slices"
	"time"

	"cadastre/registry"
)

// Erasures of personal data.
const (
	tableErasure table = 0x76 // number → erasure that staff ordered
	tableErased  table = 0x77 // ROID of a contact → erasedMark
)

const counterErasures = "erasures"

const (
	// maxComparedVersions limits the versions of a contact that one command compares. Values in
	// older versions count as former values, whatever they are.
	maxComparedVersions = 1000
	// MaxErasedRanges limits the ErasedFields of one erasure. Beyond it too, all older values count
	// as former values. Only a contact that has returned to its present values very often has that
	// many.
	MaxErasedRanges = 1000
	// erasedAtOnce is how many versions of a contact share one search for their values.
	erasedAtOnce = 100
)

// ErasureRecord is an erasure that staff ordered. Records are kept for ever.
type ErasureRecord struct {
	registry.Erasure
	Number uint64
	By     string
	// DoneAt is when the erasure was completed. It is zero while ticks are still working on it.
	DoneAt time.Time
	// ordered is the place of the command that began the erasure. Later versions are not erased.
	// They can precede the places in Fields only if those places are of a log that a restore has
	// lost.
	ordered registry.LogPlace
	// extended is what was erased in fact, if a restore had to depart from Fields.
	extended registry.Erasure
}

// erasedMark says how far the history of a contact has been dealt with.
type erasedMark struct {
	// through is the latest version before which the former values are erased.
	through registry.LogPlace
	isWhole bool
	spared  []SparedVersion
	// unmet has the numbers of the erasures that a restore repeated in a state without the contact.
	unmet []uint64
}

// SparedVersion is a version of a related contact that describes an erased person, and that the
// erasure has left untouched. A later erasure recognises the person by it, so that none of their
// values need be kept for that purpose.
type SparedVersion struct {
	ROID  registry.ROID
	Place registry.LogPlace
}

// erasureJob is the cursor of a TaskErase. It holds no personal data: each step reads the values
// from the versions, which are therefore erased last.
type erasureJob struct {
	registry.Erasure
	// number is the number of the ErasureRecord, or 0 for an erasure by retention.
	number uint64
	// ordered is the place of the command that began the erasure, and from that of the first
	// version that is still to be erased.
	ordered, from registry.LogPlace
	search        searchProgress
	role          searchRole
	// lastFollower is the number of the last job that shares the search of the tables with this one, or 0.
	lastFollower uint64
}

func placeFields(f *fields, p *registry.LogPlace) {
	number(f, 1, &p.Index)
	number(f, 2, &p.InEntry)
}

func logIndexFields(f *fields, index *uint64) { number(f, 1, index) }

func erasureFields(f *fields, e *registry.Erasure) {
	text(f, 1, &e.ROID)
	f.time(2, &e.At)
	messages(f, 3, &e.Fields, func(f *fields, field *registry.ErasedField) {
		text(f, 1, &field.Field)
		message(f, 2, &field.Before, true, placeFields)
		message(f, 1500, &field.From, field.From != registry.LogPlace{}, placeFields)
	})
	number(f, 4, &e.From.Index)
	number(f, 5, &e.From.InEntry)
	text(f, 6, &e.Kind)
	text(f, 7, &e.Subject)
	number(f, 8, &e.Note)
}

func erasureRecordFields(f *fields, r *ErasureRecord) {
	erasureFields(f, &r.Erasure)
	text(f, 10, &r.By)
	f.time(11, &r.DoneAt)
	message(f, 12, &r.ordered, true, placeFields)
	message(f, 13, &r.extended, len(r.extended.Fields) > 0, erasureFields)
}

func erasureJobFields(f *fields, job *erasureJob) {
	erasureFields(f, &job.Erasure)
	number(f, 10, &job.number)
	message(f, 11, &job.ordered, true, placeFields)
	message(f, 12, &job.from, true, placeFields)
	number(f, 13, &job.search.stage)
	text(f, 14, &job.search.subject)
	number(f, 15, &job.search.part)
	text(f, 16, &job.search.row)
	messages(f, 17, &job.search.largeEntries, logIndexFields)
	number(f, 18, &job.role)
	number(f, 19, &job.lastFollower)
}

func erasedMarkFields(f *fields, m *erasedMark) {
	message(f, 1, &m.through, true, placeFields)
	f.flag(2, &m.isWhole)
	messages(f, 3, &m.spared, func(f *fields, v *SparedVersion) {
		text(f, 1, &v.ROID)
		message(f, 2, &v.Place, true, placeFields)
	})
	messages(f, 4, &m.unmet, func(f *fields, n *uint64) { number(f, 1, n) })
}

func (tx *ReadTx) erasedMark(roid registry.ROID) erasedMark {
	return valueOrZero(tx, tableErased.key().tail(string(roid)), "erased contact", erasedMarkFields)
}

func (tx *Tx) markErased(roid registry.ROID, through registry.LogPlace, isWhole bool) {
	mark := tx.erasedMark(roid)
	mark.through = through
	mark.isWhole = isWhole
	tx.set(tableErased.key().tail(string(roid)), writeRow(&mark, erasedMarkFields))
}

// SparedVersions returns the versions that describe the person of an erased contact, and that the
// erasure has left untouched.
func (tx *ReadTx) SparedVersions(roid registry.ROID) []SparedVersion {
	return tx.erasedMark(roid).spared
}

// PutSparedVersions replaces what SparedVersions returns for a contact.
func (tx *Tx) PutSparedVersions(roid registry.ROID, spared []SparedVersion) {
	mark := tx.erasedMark(roid)
	mark.spared = spared
	tx.set(tableErased.key().tail(string(roid)), writeRow(&mark, erasedMarkFields))
}

// IsErased reports whether a contact is deleted and staff has had all of it erased.
func (tx *ReadTx) IsErased(roid registry.ROID) bool { return tx.erasedMark(roid).isWhole }

// UnmetErasures returns the erasures of a contact that a restore repeated in a state that did not
// have the contact yet. They still matter, because an import that is repeated too gives the contact
// the same ROID again.
func (tx *ReadTx) UnmetErasures(roid registry.ROID) (unmet []registry.Erasure) {
	for _, number := range tx.erasedMark(roid).unmet {
		value, _ := tx.get(tableErasure.key().uint(number)) // records are kept for ever
		unmet = append(unmet, readValue("erasure", value, erasureRecordFields).Erasure)
	}
	return unmet
}

// IsUnmet reports whether the erasure is of a contact that the state did not have when it began.
func (r *ErasureRecord) IsUnmet() bool {
	return r.Kind == registry.ErasureOfContact && r.ordered == registry.LogPlace{}
}

// EachErasure calls fn for the records after the number, the oldest first, until it returns false.
func (tx *ReadTx) EachErasure(after uint64, fn func(*ErasureRecord) bool) {
	tx.scan(tableErasure.key(), tableErasure.key().uint(after+1), func(rest, value []byte) bool {
		record := &ErasureRecord{Number: decodeUint("erasure", rest)}
		readRow("erasure", value, record, erasureRecordFields)
		return fn(record)
	})
}

// Erasures returns all erasures that staff has ordered, the oldest first.
func (tx *ReadTx) Erasures() (all []registry.Erasure) {
	tx.EachErasure(0, func(r *ErasureRecord) bool {
		all = append(all, r.Erasure)
		return true
	})
	return all
}

// CountErasures returns the last number that was given to an erasure. A restore makes the number
// jump, so it is no exact count.
func (tx *ReadTx) CountErasures() uint64 { return tx.lastNumber(counterErasures) }

// IsErasing reports whether an erasure is under way.
func (tx *ReadTx) IsErasing() bool {
	_, found := tx.FirstTask(TaskErase)
	return found
}

// ErasingSince returns when staff ordered the oldest erasure that has not ended, or zero if all have.
func (tx *ReadTx) ErasingSince() (at time.Time) {
	tx.eachLaterJob(0, func(job *erasureJob) bool {
		at = job.At
		return false
	})
	return at
}

// IsBeingErased reports whether an erasure has yet to reach versions of the contact.
func (tx *ReadTx) IsBeingErased(roid registry.ROID) (found bool) {
	tx.scan(taskKey(TaskErase, ""), nil, func(_, value []byte) bool {
		found = readValue("erasure under way", value, erasureJobFields).ROID == roid
		return !found
	})
	return found
}

// FormerFields returns the fields that have to be erased so that no version before kept has other
// values than kept has. If kept is the contact's deletion, that is all fields.
func (tx *ReadTx) FormerFields(roid registry.ROID, kept *Version) (former []registry.ErasedField) {
	since := kept.Place()
	if kept.Deleted {
		return []registry.ErasedField{{Field: registry.AllFields, Before: since}}
	}
	if tx.FeatureLevel() < registry.LevelPresentValuesStay {
		return tx.fieldsBeforeLastChange(roid, kept)
	}
	present := kept.Contact().LowerValuesIn(registry.AllFields)
	parts := registry.PersonalParts()
	seen := 0
	isGone := func(value string) bool { return !slices.Contains(present, value) }
	open := map[registry.PersonalField]int{} // the ranges in former whose first version is not found yet
	tx.VersionsBack(roid, kept.Index, kept.InEntry, func(v *Version) bool {
		seen++
		older := v.Contact()
		isAtLimit := seen == maxComparedVersions || len(former)+2*len(parts) > MaxErasedRanges
		for _, part := range parts {
			values := older.LowerValuesIn(part)
			isFormer := isAtLimit || slices.ContainsFunc(values, isGone)
			switch i, isOpen := open[part]; {
			case isFormer && !isOpen:
				open[part] = len(former)
				former = append(former, registry.ErasedField{Field: part, Before: since})
			case !isFormer && isOpen && len(values) > 0:
				former[i].From = since
				delete(open, part)
			}
		}
		since = v.Place()
		return !isAtLimit
	})
	return former
}

// SubjectOf returns the latest version of the contact that an erasure is about, nil if this state
// has none. The erasure may come from a file, so an object that was created after it is never taken
// for its subject.
func (tx *ReadTx) SubjectOf(e *registry.Erasure) *Version {
	if first := tx.FirstVersionOf(e.ROID); first == nil || first.Kind != registry.KindContact || first.At.After(e.At) {
		return nil
	}
	return tx.LastVersionOf(e.ROID)
}

// BeginErasure records an erasure that staff have ordered. The following ticks carry it out.
func (tx *Tx) BeginErasure(e *registry.Erasure, by string) { tx.BeginExtendedErasure(e, e, by) }

// BeginExtendedErasure records e, and makes the following ticks erase all versions that extended
// covers.
func (tx *Tx) BeginExtendedErasure(e, extended *registry.Erasure, by string) {
	record := &ErasureRecord{Erasure: *e, Number: tx.nextNumber(counterErasures), By: by}
	if !extended.Equal(e) {
		record.extended = *extended
	}
	if last := tx.SubjectOf(e); last != nil {
		record.ordered = tx.Place()
		if last.Deleted && e.IsWhole() {
			tx.markErased(e.ROID, last.Place(), true)
		}
	} else if tx.FeatureLevel() >= registry.LevelListedErasures && tx.FirstVersionOf(e.ROID) == nil {
		mark := tx.erasedMark(e.ROID)
		mark.unmet = append(mark.unmet, record.Number)
		tx.set(tableErased.key().tail(string(e.ROID)), writeRow(&mark, erasedMarkFields))
	}
	tx.set(tableErasure.key().uint(record.Number), writeRow(record, erasureRecordFields))
	tx.putErasureJob(&erasureJob{Erasure: *extended, number: record.Number, ordered: record.ordered, from: e.From})
}

// Place returns where the present command stands in the log.
func (tx *Tx) Place() registry.LogPlace {
	return registry.LogPlace{Index: tx.at.Index, InEntry: tx.at.InEntry}
}

func (job *erasureJob) subject() string { return string(uintRow(job.number)) }

func (tx *Tx) putErasureJob(job *erasureJob) {
	tx.PutTask(TaskErase, job.subject(), string(writeRow(job, erasureJobFields)))
}

// ContinueErasures works on the erasures that are under way. It does about as much work as reading
// budget rows.
func (tx *Tx) ContinueErasures(budget int, proposals RedactProposal) {
	for budget > 0 && tx.KnowsFormerUses() {
		task, found := tx.FirstTask(TaskErase)
		if !found {
			return
		}
		job := readValue("erasure under way", []byte(task.Cursor), erasureJobFields)
		if job.ordered.Index == tx.at.Index {
			return // the records of the ordering entry, which have the reason for the erasure, are not written yet
		}
		budget -= costScan
		if !tx.erase(&job, &budget, proposals) || !tx.handOver(&job, &budget) {
			tx.putErasureJob(&job)
			return
		}
		tx.EndTask(TaskErase, task.Subject)
		tx.endErasure(job.number)
	}
}

func (tx *Tx) endErasure(number uint64) {
	k := tableErasure.key().uint(number)
	if value, found := tx.get(k); found {
		record := readValue("erasure", value, erasureRecordFields)
		record.DoneAt = tx.Now()
		tx.set(k, writeRow(&record, erasureRecordFields))
	}
}

// erase goes on with a job until the budget ends, and reports whether it is complete.
func (tx *Tx) erase(job *erasureJob, budget *int, proposals RedactProposal) bool {
	for *budget > 0 {
		versions, isLast := tx.versionsToErase(job)
		if len(versions) == 0 {
			return true
		}
		s := tx.newSearch(job.ROID, proposals, budget)
		s.write, s.values, s.isWide, s.isWhole = tx, tx.valuesToErase(job, versions, budget), job.number != 0, job.IsWhole()
		searches := s.values.Len() > 0 || s.isWhole
		if searches && isLast && !tx.findFollowers(job, s.values, budget) {
			return false
		}
		s.ordered = job.ordered
		s.hasFollowers = job.role == roleLeads && job.lastFollower != 0
		s.isFollower = job.role == roleFollows
		s.share(func(registry.ContactID) bool { return false }) // what the person's contacts still have is not erased
		isComplete := !searches || s.run(&job.search)
		*budget -= 2*costScan + len(versions)
		if !isComplete {
			return false
		}
		versions, _ = tx.versionsToErase(job) // the search may have rewritten their reasons
		tx.forgetErasedNotices(job, versions)
		for _, v := range versions {
			if contact, erased := v.Contact(), job.FieldsAt(v.Place()); contact.HasValuesIn(erased...) {
				v.row = writeRow(contact.Without(erased...), contactFields)
				*budget -= costWrite + tx.rewriteVersion(job.ROID, v)/bytesPerCost
			}
		}
		if isLast {
			return true
		}
		job.from = versions[len(versions)-1].Place()
		job.search = searchProgress{}
		job.from.InEntry++
	}
	return false
}

// versionsToErase returns the next versions of the job, and whether they are its last.
func (tx *ReadTx) versionsToErase(job *erasureJob) (versions []*Version, isLast bool) {
	isLast = true
	tx.versionsFrom(job.ROID, job.from, func(v *Version) bool {
		if v.Deleted { // the import into a following TLD may have brought the contact back
			return true
		}
		if v.Kind != registry.KindContact || !v.Place().Precedes(job.ordered) || job.EndsBefore(v.Place()) {
			return false
		}
		if isLast = len(versions) < erasedAtOnce; isLast {
			versions = append(versions, v)
		}
		return isLast
	})
	return versions, isLast
}

// valuesToErase returns the values that the job looks for.
func (tx *ReadTx) valuesToErase(job *erasureJob, versions []*Version, budget *int) *registry.PersonalValues {
	values := tx.valuesOfVersions(job, versions)
	read := tx.addValuesOfSameOrder(job, values)
	if tx.FeatureLevel() >= registry.LevelSharedSearch {
		*budget -= read
	}
	tx.removeValuesThatStay(job, values)
	return values
}

// ownValuesToErase returns the values that the job erases from the versions, without those that stay.
func (tx *ReadTx) ownValuesToErase(job *erasureJob, versions []*Version) *registry.PersonalValues {
	values := tx.valuesOfVersions(job, versions)
	tx.removeValuesThatStay(job, values)
	return values
}

func (tx *ReadTx) valuesOfVersions(job *erasureJob, versions []*Version) *registry.PersonalValues {
	values := registry.NewPersonalValues(tx.FeatureLevel())
	for _, v := range versions {
		values.Add(v.Contact(), job.FieldsAt(v.Place())...)
	}
	return values
}

// removeValuesThatStay takes out of values those that the job's contact still has, or had for other people.
func (tx *ReadTx) removeValuesThatStay(job *erasureJob, values *registry.PersonalValues) {
	if first := tx.FirstVersionOf(job.ROID); first != nil {
		if present, found := tx.Contact(registry.ContactID(first.Key)); found && present.ROID == job.ROID {
			values.Remove(present)
		}
	}
	tx.removeValuesOfNeighbours(&job.Erasure, values)
}

// addValuesOfSameOrder adds the values that the following jobs of the same order will erase. A text
// may have the person's values from several contacts, and once this job has redacted it, the text
// no longer says whom it is about. It returns the number of rows that it has read.
func (tx *ReadTx) addValuesOfSameOrder(job *erasureJob, values *registry.PersonalValues) (added int) {
	if job.number == 0 || tx.FeatureLevel() < registry.LevelConfirmedErasure {
		return 0
	}
	tx.eachLaterJob(job.number, func(next *erasureJob) bool {
		if !next.At.Equal(job.At) {
			return false
		}
		versions, _ := tx.versionsToErase(next)
		for _, v := range versions {
			values.Add(v.Contact(), next.FieldsAt(v.Place())...)
		}
		added += 1 + len(versions)
		return added < erasedAtOnce
	})
	return added
}

// removeValuesOfNeighbours takes out of values what the person shares with the people whom the
// contact described just before and after them, such as a word of the name or the address of their
// reseller. These values thus stay in free text.
func (tx *ReadTx) removeValuesOfNeighbours(e *registry.Erasure, values *registry.PersonalValues) {
	if !e.IsOfSomeVersions() {
		return
	}
	remove := func(v *Version) bool {
		if v.Kind == registry.KindContact && !v.Deleted {
			values.Remove(v.Contact())
		}
		return v.Deleted
	}
	tx.VersionsBack(e.ROID, e.From.Index, e.From.InEntry, remove)
	for _, f := range e.Fields {
		if f.Field == registry.AllFields {
			tx.versionsFrom(e.ROID, f.Before, remove)
		}
	}
}

// EachFailedErasure calls fn for each finished erasure that has left a value in a version of its
// contact, or in its record. It calls next for each row that it reads, and stops when that returns false.
func (tx *ReadTx) EachFailedErasure(next func() bool, fn func(*ErasureRecord)) {
	tx.EachErasure(0, func(record *ErasureRecord) bool {
		if record.Kind != registry.ErasureOfContact {
			if tx.findToErase(&record.Erasure) != nil {
				fn(record)
			}
			return next()
		}
		hasFailed := false
		done := &record.Erasure
		if len(record.extended.Fields) > 0 {
			done = &record.extended
		}
		tx.History(record.ROID, func(v *Version) bool {
			erased := done.FieldsAt(v.Place())
			hasFailed = v.Kind == registry.KindContact && v.Place().Precedes(record.ordered) && v.Contact().HasValuesIn(erased...)
			return !hasFailed && next()
		})
		if hasFailed && !record.DoneAt.IsZero() {
			fn(record)
		}
		return next()
	})
}
