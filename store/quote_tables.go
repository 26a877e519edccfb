package store

import (
	"slices"

	"cadastre/registry"
)

// textTables are the tables with free text that no index leads to from a contact. An erasure that
// staff orders reads all of their rows. A search in progress stores its place in this list, so new
// tables go at the end. testdata/personal_data.txt says which fields are free text, and a test
// requires that a search reaches each of them.
var textTables = []struct {
	table  table
	search func(s *search, k key, value []byte)
	since  uint32
}{
	{tableNote, (*search).note, 0},
	{tablePollMessage, (*search).message, 0},
	{tableProposal, (*search).proposal, 0},
	{tableDisclosure, (*search).disclosure, 0},
	{tableDataRequest, (*search).dataRequest, 0},
	{tableReasonOf, (*search).indexedReasons, 0},
	{tableMarkContent, (*search).markContent, 0},
	{tableAbuseReport, (*search).abuseReport, 0},
	{tableGrant, (*search).grant, registry.LevelAllTexts},
	{tableRoleChange, (*search).roleChange, registry.LevelAllTexts},
	{tableRegistrarMove, (*search).registrarMove, registry.LevelAllTexts},
	{tablePortalRequest, (*search).portalRequest, registry.LevelAllTexts},
	{tableInvoice, (*search).creditNote, registry.LevelAllTexts},
	{tableBankWaiting, (*search).waitingPayment, registry.LevelAllTexts},
	{tablePostings, (*search).postings, registry.LevelAllTexts},
	{tableLedgerText, (*search).indexedPostings, registry.LevelAllTexts},
	{tablePlan, (*search).plan, registry.LevelPlans},
}

func (s *search) partsOfTables() (parts []searchPart) {
	for _, t := range textTables {
		switch {
		case s.level < t.since:
		case t.table == tablePostings: // too long to be read whole
			parts = append(parts, s.unindexedPostings)
		default:
			parts = append(parts, s.rows(t.table.key(), func(k key, value []byte) {
				s.row = k
				t.search(s, k, value)
				s.row = nil
			}))
		}
	}
	return parts
}

// quickTest returns a function that tells from a few fields of a row whether it may quote the
// contact. Messages and invoices are many, and hardly any has a free text.
func (s *search) quickTest(t table) func(row []byte) bool {
	switch t {
	case tablePollMessage:
		return messageHasText
	case tableInvoice:
		return s.invoiceMayQuote
	default:
		return func([]byte) bool { return true }
	}
}

// messageHasText looks at the fields of pollMessageFields that search.message redacts.
func messageHasText(row []byte) bool {
	d := decoder{b: row}
	for d.next() {
		if d.num == fieldMessageAction || d.num == fieldMessageApplication || (d.num == fieldMessageChange && rawField(d.raw, fieldChangeReason) != nil) {
			return true
		}
	}
	return d.err != nil
}

// invoiceMayQuote looks at the fields of invoiceFields by which search.creditNote decides.
func (s *search) invoiceMayQuote(row []byte) bool {
	d := decoder{b: row}
	for d.next() {
		if d.num == fieldInvoiceText ||
			(d.num == fieldInvoiceDirect && (s.hasFollowers || string(rawField(d.raw, fieldDirectSaleCustomer)) == string(s.roid))) {
			return true
		}
	}
	return d.err != nil
}

func (s *search) note(k key, value []byte) {
	var note registry.Note
	readRow("note", value, &note, noteFields)
	note.Name, _ = cutKey("note", k[1:])
	r := s.redaction()
	if s.isWhole && note.Text != registry.ErasedText && s.isAboutContact(&note) {
		r.texts = []string{note.Text}
		note.Text = registry.ErasedText
	} else {
		r.Words(&note.Text)
	}
	if note.Name != registry.ContactID(note.Name).Key() { // a follower looks only under its id in lower case
		s.passOn(note.Name)
	}
	if s.takes(r, Quote{Kind: QuoteNote, Subject: note.Name, At: note.At, By: note.By}, s.about(note.Name)) {
		s.write.set(k, writeRow(&note, noteFields))
	}
}

// isAboutContact reports whether a note can only be about this contact. Notes are kept by name,
// which another kind of object or another contact may have had too.
func (s *search) isAboutContact(note *registry.Note) bool {
	name := registry.ContactID(note.Name).Key()
	if name != s.id.Key() {
		return registry.ROID(note.Name) == s.roid
	}
	if s.level >= registry.LevelNoteOfOneContact && s.wasIDOfEarlierContact(note.At) {
		return false
	}
	return !s.tx.namesOtherThanContact(note.Name) && s.tx.ContactWithID(s.id, note.At) == s.roid
}

func (s *search) message(k key, value []byte) {
	var m registry.PollMessage
	readRow("poll message", value, &m, pollMessageFields)
	r := s.redaction()
	by := ""
	r.Whole(&m.Action.CLTRID)
	if m.Change != nil {
		by = m.Change.By()
		r.Words(&m.Change.Reason)
	}
	if m.Application != nil {
		r.Words(&m.Application.Reason)
	}
	if s.takes(r, Quote{Kind: QuoteMessage, Subject: m.Key, At: m.At, By: by}, s.about(m.Key)) {
		s.write.set(k, writeRow(&m, pollMessageFields))
	}
}

func (s *search) proposal(k key, value []byte) {
	p := decodeProposal(0, value)
	r := s.redaction()
	r.Words(&p.Reason)
	subject := s.proposals(p, r)
	if s.takes(r, Quote{Kind: QuoteProposal, Subject: subject, At: p.At, By: p.Author, Case: r.Case}, s.about(subject)) {
		s.write.set(k, writeRow(p, proposalFields))
	}
}

func (s *search) disclosure(k key, value []byte) {
	entry := decodeDisclosure(0, value)
	r := s.redaction()
	r.Words(&entry.Purpose)
	r.Words(&entry.QueryPurpose)
	if entry.Via == registry.ViaRequest && s.values.Identify(entry.Requester) {
		r.Whole(&entry.Requester)
	}
	subject := entry.Key
	// the key is what somebody searched for, and not a name or id
	if s.values.Identify(subject) && !s.about(subject)() {
		r.Whole(&entry.Key)
	}
	if s.takes(r, Quote{Kind: QuoteDisclosure, Subject: subject, At: entry.At, By: entry.Requester, IsOfRequest: entry.Via == registry.ViaRequest},
		s.about(subject)) {
		s.write.set(k, writeRow(&entry, disclosureFields))
	}
}

func (s *search) grant(k key, value []byte) {
	grant := decodeGrant(value)
	r := s.redaction()
	r.Words(&grant.Purpose)
	r.Words(&grant.Reason)
	r.Words(&grant.RevokedFor)
	if s.takes(r, Quote{Kind: QuoteGrant, Subject: grant.ID, At: grant.CreatedAt, By: grant.CreatedBy}, neverRelated) {
		s.write.set(k, writeRow(grant, grantFields))
	}
}

func (s *search) roleChange(k key, value []byte) {
	change := readValue("roles", value, roleChangeFields)
	r := s.redaction()
	r.Words(&change.Reason)
	if s.takes(r, Quote{Kind: QuoteReason, Subject: change.Name, At: change.At, By: change.By}, neverRelated) {
		s.write.set(k, writeRow(&change, roleChangeFields))
	}
}

func (s *search) registrarMove(k key, value []byte) {
	move := decodeMove(registry.RegistrarID(k[1:]), value)
	r := s.redaction()
	r.Words(&move.Cause.Reason)
	if s.takes(r, Quote{Kind: QuoteReason, Subject: string(move.From), At: s.tx.Now(), By: move.Cause.Actor, Case: move.Cause.SecretCase}, neverRelated) {
		s.write.set(k, writeRow(move, moveFields))
	}
}

// portalRequest searches the reason for which a request was refused. The person's own requests are
// deleted as a whole.
func (s *search) portalRequest(k key, value []byte) {
	request := readValue("request on the site", value, portalRequestFields)
	r := s.redaction()
	r.Words(&request.Reason)
	name := string(request.Name)
	if s.takes(r, Quote{Kind: QuoteReason, Subject: name, At: request.CreatedAt, By: request.DecidedBy}, s.about(name)) {
		s.write.set(k, writeRow(&request, portalRequestFields))
	}
}

func (s *search) indexedReasons(k key, _ []byte) { s.reasons(decodeUint("reason", k[len(k)-8:])) }

// reasons searches what a log entry recorded beside its versions, such as the decision on a
// proposal.
func (s *search) reasons(index uint64) {
	if !slices.Contains(s.largeEntries, index) {
		s.entry(index)
	}
}

// entry is reasons, even if the entry has been searched before.
func (s *search) entry(index uint64) {
	k := tableChanges.key().uint(index)
	entry := s.tx.changesOfEntry(index)
	*s.budget -= costScan + len(entry.changes)
	s.rememberEntry(index, len(entry.changes))
	defer func(outer key) { s.row = outer }(s.row)
	s.row = k
	isChanged := false
	for i := range entry.changes {
		c, r := entry.changes[i], s.redaction()
		if r.HasLevel(registry.LevelAllTexts) {
			r.Whole(&c.CLTRID)
		}
		r.Words(&c.Reason)
		if len(r.texts) == 0 {
			continue
		}
		subject := s.subjectOf(&c, entry.changes)
		isAbout := s.about(subject)
		if s.hasFollowers && s.ordered == (registry.LogPlace{Index: index, InEntry: c.InEntry}) {
			isAbout = func() bool { return true } // the order itself, which each follower would have to read again
		}
		if s.takes(r, Quote{Kind: QuoteReason, Subject: subject, At: entry.at, By: c.Actor, Case: s.caseOfProposal(c.Proposal), cause: &c.Cause}, isAbout) {
			entry.changes[i] = c
			isChanged = true
		}
	}
	if isChanged {
		s.write.set(k, writeRow(&entry, entryChangesFields))
	}
}

// caseOfProposal returns the case that a proposal cites. Only a search that reports needs the case,
// so a search that writes gets "".
func (s *search) caseOfProposal(number uint64) string {
	if s.write != nil || s.proposals == nil {
		return ""
	}
	r := s.redaction()
	if p, found := s.tx.Proposal(number); found {
		s.proposals(p, r)
	}
	return r.Case
}

// subjectOf returns what a change is about. A decision names only its proposal, which may have been
// deleted since. In that case the subject is taken from the objects that the decision changed.
func (s *search) subjectOf(c *Change, ofEntry []Change) string {
	if c.Key != "" {
		return s.tx.subjectOfReason(c)
	}
	if p, found := s.tx.Proposal(c.Proposal); found && s.proposals != nil {
		return s.proposals(p, s.redaction())
	}
	for i := range ofEntry {
		if roid := string(ofEntry[i].ROID); roid != "" && ofEntry[i].InEntry == c.InEntry && s.about(roid)() {
			return roid
		}
	}
	return ""
}

func (tx *ReadTx) changesOfEntry(index uint64) (entry entryChanges) {
	value, _ := tx.get(tableChanges.key().uint(index))
	readRow("changes", value, &entry, entryChangesFields)
	return entry
}

func (s *search) version(roid registry.ROID, v *Version, isRelated func() bool) {
	if s.write != nil && v.Index == s.write.at.Index {
		return // its entry is not written yet
	}
	if v.Approver != "" {
		s.reasons(v.Index)
	}
	r := s.redaction()
	kind := QuoteReason
	reason := v.Reason
	r.Words(&v.Reason)
	r.Whole(&v.CLTRID)
	switch {
	case v.Report != nil:
		kind = QuoteRestoreReport
		r.report(v.Report)
	case v.Deleted:
	case v.Kind == registry.KindApplication:
		a := v.Application(string(roid))
		r.application(a)
		kind = QuoteApplication
		v.row = writeRow(a, applicationFields)
	case v.Kind == registry.KindCase:
		file := v.CaseFile()
		r.caseFile(file)
		kind = QuoteCase
		v.row = writeRow(file, caseFields)
	case v.Kind == registry.KindDomain:
		if d := v.Domain(); d.Pending != nil || len(d.ClaimsNotices) > 0 {
			r.notices(d)
			if d.Pending != nil {
				r.Whole(&d.Pending.Action.CLTRID)
			}
			v.row = encodeDomain(d)
		}
	}
	if s.takes(r, Quote{Kind: kind, Subject: v.Key, At: v.At, By: v.Actor, cause: &v.Cause}, isRelated) {
		*s.budget -= s.write.rewriteVersion(roid, v) / bytesPerCost
		if v.Reason != reason {
			s.replaceReason(v.Index, reason, v.Reason)
		}
		if v.Reason != reason && v.Plan != 0 && s.level >= registry.LevelReasonsOfPlans {
			*s.budget -= costScan + costWrite
			s.write.redactReasonsOfPlan(v.Plan, s.redaction().Words)
		}
	}
}

// replaceReason puts the redacted reason into the other versions that a log entry made for the same
// reason, for example the versions of hosts that followed a domain.
func (s *search) replaceReason(index uint64, reason, redacted string) {
	replace := func(roid registry.ROID, v *Version) bool {
		*s.budget--
		if v.Reason == reason {
			v.Index = index
			v.Reason = redacted
			*s.budget -= costWrite + s.write.rewriteVersion(roid, v)/bytesPerCost
		}
		return true
	}
	made, _ := s.tx.get(tableVersions.key().uint(index))
	eachFirstVersion(made, replace)
	s.tx.scan(tableChanges.key().uint(index), nil, func(rest, value []byte) bool {
		for _, c := range s.tx.laterChanges(index, entryRow{rest: rest, value: value}) {
			if c.Content != nil {
				replace(c.ROID, c.Content)
			}
		}
		return true
	})
}

func (s *search) application(id string) {
	a, found := s.tx.Application(id)
	if !found {
		return
	}
	s.markOf(id)
	r := s.redaction()
	r.application(a)
	if s.takes(r, Quote{Kind: QuoteApplication, Subject: string(a.Domain.Name), At: a.StatusAt, By: string(a.Domain.Sponsor)}, s.about(id)) {
		s.write.set(tableApplication.key().tail(id), writeRow(a, applicationFields))
	}
}

func (s *search) caseFile(file *CaseFile, isRelated func() bool) {
	r := s.redaction()
	r.caseFile(file)
	if s.takes(r, Quote{Kind: QuoteCase, Subject: file.ID, At: file.OpenedAt, By: file.OpenedBy}, isRelated) {
		s.write.set(tableCase.key().tail(file.ID), writeRow(file, caseFields))
	}
}

func (r *Redaction) report(report *registry.RestoreReport) {
	r.Whole(&report.PreData)
	r.Whole(&report.PostData)
	r.Words(&report.Reason)
	r.Words(&report.Other)
	for i := range report.Statements {
		r.Words(&report.Statements[i])
	}
}

func (r *Redaction) application(a *registry.Application) {
	r.Whole(&a.Action.CLTRID)
	r.notices(&a.Domain)
	r.waitingCommand(&a.Domain)
	for i := range a.Codes {
		r.Document(&a.Codes[i].Mark)
	}
}

// waitingCommand redacts the transaction id of a command that waits for staff.
func (r *Redaction) waitingCommand(d *registry.Domain) {
	if d.Pending != nil && r.HasLevel(registry.LevelAllTexts) {
		r.Whole(&d.Pending.Action.CLTRID)
	}
}

func (r *Redaction) caseFile(file *CaseFile) {
	r.Words(&file.Reason)
	r.Words(&file.Cause.Reason)
}
