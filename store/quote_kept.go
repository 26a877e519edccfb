package store

import (
	"slices"
	"time"

	"cadastre/registry"
	"cadastre/registry/idn/unicode15"
)

// The texts of an open case are exempt from an erasure. The erasure destroys the contact's
// versions, whose values would be needed to find those texts again. It therefore records the values
// that the texts quote, and no others. When the case closes, ticks search for these values and then
// delete the record of them.

// tableKeptValues holds the values that the texts of an open case quote. It holds nothing that the
// records of the case do not hold as well.
const tableKeptValues table = 0x7e // open case, ROID of an erased contact → keptValues

// TaskKeptTexts erases what a closed case has kept. Its subject is the case, its cursor a keptTextsJob.
const TaskKeptTexts TaskKind = 119

// keptValues are the values of one erased contact that the texts of one case quote.
type keptValues struct {
	terms []registry.PersonalTerm
	// until is when the erasure last skipped such a text.
	until time.Time
}

func keptValuesFields(f *fields, kept *keptValues) {
	messages(f, 1, &kept.terms, func(f *fields, term *registry.PersonalTerm) {
		text(f, 1, &term.Text)
		text(f, 2, &term.Identifies)
	})
	f.time(2, &kept.until)
}

type keptTextsJob struct {
	// closedIn is the log entry that closed the case, and contact is the contact that is being
	// searched for.
	closedIn uint64
	contact  registry.ROID
	search   searchProgress
}

func keptTextsJobFields(f *fields, job *keptTextsJob) {
	number(f, 1, &job.closedIn)
	text(f, 2, &job.contact)
	number(f, 3, &job.search.stage)
	text(f, 4, &job.search.subject)
	number(f, 5, &job.search.part)
	text(f, 6, &job.search.row)
	messages(f, 7, &job.search.largeEntries, logIndexFields)
}

// closedCase limits a search to what a case may have kept.
type closedCase struct {
	id    string
	until time.Time
}

// covers reports whether a record belongs to the case, or already existed at the erasure. The
// second condition covers the records of a name that has since left the case. Other records may be
// about the person's later dealings.
func (c *closedCase) covers(tx *ReadTx, q *Quote) bool {
	return !q.At.After(c.until) || q.Subject == c.id || tx.HasCaseName(c.id, registry.DomainName(unicode15.Lower(q.Subject)))
}

// OpenCaseAbout returns an open case about subject, or nil if there is none. subject may be the id
// of the case, a name in the case, or a present or former id of a contact whose erasure the case
// forbids.
func (tx *ReadTx) OpenCaseAbout(subject string) *CaseFile {
	if subject == "" {
		return nil
	}
	var cases []*CaseFile
	if file, found := tx.CaseFile(subject); found {
		cases = append(cases, file)
	}
	cases = append(cases, tx.CasesOf(registry.DomainName(unicode15.Lower(subject)))...)
	for _, contact := range tx.ROIDsOf(registry.KindContact, registry.ContactID(subject).Key()) {
		if name, isHeld := tx.NameInOpenCase(contact); isHeld {
			cases = append(cases, tx.CasesOf(name)...)
		}
	}
	for _, file := range cases {
		if file.ClosedAt.IsZero() { // the names of a closed case leave it over several ticks
			return file
		}
	}
	return nil
}

// caseThatKeeps reports whether an open case is about the subject of a record. Below
// registry.LevelKeptTexts it does not say which case.
func (tx *ReadTx) caseThatKeeps(subject string) (id string, isKept bool) {
	if tx.FeatureLevel() < registry.LevelKeptTexts {
		return "", tx.isInOpenCase(subject)
	}
	if file := tx.OpenCaseAbout(subject); file != nil {
		return file.ID, true
	}
	return "", false
}

// openCaseOf returns the id of the open case for which a change was made, or "" if there is none. A
// case about the contact's own names keeps nothing, because such a case can be open after the
// erasure only if a restore has brought it back.
func (s *search) openCaseOf(cause *Cause) string {
	if cause == nil || s.write == nil || s.level < registry.LevelKeptTexts {
		return ""
	}
	for _, id := range []string{cause.Case, cause.SecretCase} {
		if file, found := s.tx.CaseFile(id); found && file.ClosedAt.IsZero() && !s.aboutCase(file)() {
			return file.ID
		}
	}
	return ""
}

// keepFor records the personal values in texts, which stay as they are until the case closes.
func (s *search) keepFor(caseID string, texts []string) {
	k := tableKeptValues.key().str(caseID).tail(string(s.roid))
	value, _ := s.tx.get(k)
	kept := readValue("kept values", value, keptValuesFields)
	until := s.tx.Now()
	if s.closed != nil {
		until = s.closed.until
	}
	if until.After(kept.until) {
		kept.until = until
	}
	for _, term := range s.values.TermsIn(texts) {
		if !slices.Contains(kept.terms, term) {
			kept.terms = append(kept.terms, term)
		}
	}
	*s.budget -= costWrite
	s.write.set(k, writeRow(&kept, keptValuesFields))
	s.leave(LeftInCase, caseID)
}

// beginKeptTexts starts TaskKeptTexts for a case that is closing, if the case has kept any texts
// from an erasure.
func (tx *Tx) beginKeptTexts(caseID string) {
	if tx.anyRow(tableKeptValues.key().str(caseID)) {
		tx.PutTask(TaskKeptTexts, caseID, string(writeRow(&keptTextsJob{closedIn: tx.at.Index}, keptTextsJobFields)))
	}
}

// ContinueKeptTexts continues TaskKeptTexts with about as much work as reading budget rows.
func (tx *Tx) ContinueKeptTexts(budget int, proposals RedactProposal) {
	task, found := tx.FirstTask(TaskKeptTexts)
	if !found {
		return
	}
	job := readValue("erasure of kept texts", []byte(task.Cursor), keptTextsJobFields)
	if job.closedIn == tx.at.Index {
		return // the reason for the closing is not written yet
	}
	for budget > 0 {
		contact, kept := tx.firstKeptValues(task.Subject)
		if contact == "" {
			tx.EndTask(TaskKeptTexts, task.Subject)
			return
		}
		if contact != job.contact {
			job.contact = contact
			job.search = searchProgress{}
		}
		s := tx.newSearch(contact, proposals, &budget)
		s.write, s.values, s.isWide, s.closed = tx, registry.ValuesOfTerms(kept.terms, s.level), true, &closedCase{id: task.Subject, until: kept.until}
		if present, exists := tx.Contact(s.id); exists && s.containsID {
			s.values.Remove(present)
		}
		if s.run(&job.search) {
			tx.del(tableKeptValues.key().str(task.Subject).tail(string(contact)))
			tx.del(leftKey(contact, LeftInCase, task.Subject))
			tx.NoteErased(tx.Now())
		}
	}
	tx.PutTask(TaskKeptTexts, task.Subject, string(writeRow(&job, keptTextsJobFields)))
}

// firstKeptValues returns the first contact whose values the case has kept, or "" if there is none.
// kept includes the values of the same person's other contacts, because a text no longer says whom
// it is about once the value that the contacts share is erased.
func (tx *ReadTx) firstKeptValues(caseID string) (contact registry.ROID, kept keptValues) {
	isShared := func(term registry.PersonalTerm) bool {
		return term.Identifies != "" && slices.Contains(kept.terms, term)
	}
	tx.scan(tableKeptValues.key().str(caseID), nil, func(rest, value []byte) bool {
		switch next := readValue("kept values", value, keptValuesFields); {
		case contact == "":
			contact = registry.ROID(rest)
			kept = next
		case slices.ContainsFunc(next.terms, isShared):
			kept.terms = append(kept.terms, next.terms...)
		}
		return tx.FeatureLevel() >= registry.LevelKeptValuesOfPerson
	})
	return contact, kept
}
