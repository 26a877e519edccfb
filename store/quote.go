package store

import (
	"cmp"
	"slices"
	"time"

	"cadastre/registry"
	"cadastre/registry/idn/unicode15"
)

// QuoteKind says what kind of record quotes a contact.
type QuoteKind string

// The kinds.
const (
	QuoteNote          QuoteKind = "note"
	QuoteReason        QuoteKind = "reason"
	QuoteRestoreReport QuoteKind = "restore_report"
	QuoteApplication   QuoteKind = "application"
	QuoteMessage       QuoteKind = "message"
	QuoteProposal      QuoteKind = "proposal"
	QuoteCase          QuoteKind = "case"
	QuoteDisclosure    QuoteKind = "disclosure"
	QuoteGrant         QuoteKind = "grant"
	QuoteBooking       QuoteKind = "booking"
	QuoteBankPayment   QuoteKind = "bank_payment"
)

// Quote is a record whose free text holds personal data of a contact, or a note about the contact.
type Quote struct {
	Kind QuoteKind
	// Subject is the name or id that the record is about.
	Subject string
	At      time.Time
	By      string
	// Texts are the record's texts that quote the contact.
	Texts []string
	// Case is the id of the case for which the record was made, if it says so.
	Case string
	// IsOfRequest marks the QuoteDisclosure of a data request or of its answer.
	IsOfRequest bool
	// isRelated reports whether the record is about the contact, or about something that named it.
	isRelated func() bool
	// cause is the cause of a change if the record holds that change's reason. It is nil for other
	// records.
	cause *Cause
}

// Redaction removes personal data from the texts of one record, and remembers what they were.
type Redaction struct {
	// Case is set by a RedactProposal to the id of the case that the command cites.
	Case   string
	values *registry.PersonalValues
	texts  []string
	level  uint32
}

// HasLevel reports whether the cluster has reached a feature level. Some texts are redacted only
// from a certain level on.
func (r *Redaction) HasLevel(level uint32) bool { return r.level >= level }

// Words replaces each personal value in a text.
func (r *Redaction) Words(text *string) {
	redact := r.values.Redact
	if r.HasLevel(registry.LevelNoFragments) {
		redact = r.values.RedactWithoutFragments
	}
	if redacted := redact(*text); redacted != *text {
		r.texts = append(r.texts, *text)
		*text = redacted
	}
}

// Whole replaces the entire text if it contains a personal value. It is for copies of registration
// data, which may hold more personal data in other spellings, and for texts that must not grow.
func (r *Redaction) Whole(text *string) {
	if r.values.Redact(*text) != *text {
		r.texts = append(r.texts, *text)
		*text = registry.ErasedText
	}
}

// Document removes a document that has a personal value.
func (r *Redaction) Document(document *[]byte) {
	if text := string(*document); r.quotesInXML(text) {
		r.texts = append(r.texts, withoutEntities(text))
		*document = nil
	}
}

// RedactProposal redacts the command of a proposal, which only package fsm can read, and returns
// the name or id that it is about.
type RedactProposal func(p *registry.Proposal, r *Redaction) (subject string)

// The cost of work, in rows read, against the budget of a tick.
const (
	costScan     = 4
	costWrite    = 8
	bytesPerCost = 1024
	termsPerCost = 32
)

// search finds the records that quote one contact, and rewrites or reports them.
type search struct {
	tx   *ReadTx
	id   registry.ContactID
	roid registry.ROID
	// since is when the contact was made, and containsID is true while the contact exists. At other
	// times, the id may belong to another contact.
	since      time.Time
	containsID bool
	values     *registry.PersonalValues
	// isWide extends the search to the cases and to textTables, which are read from end to end.
	isWide bool
	// isWhole makes every note about the contact a match, whatever the note says.
	isWhole bool
	// hasFollowers is set if the search of the tables also serves later jobs, and isFollower if an
	// earlier job has searched them (erasure_order.go).
	hasFollowers, isFollower bool
	// row is the key of the record that is being searched, if followers can be led to it.
	row key
	// ordered is the place of the command that began the erasure, or zero.
	ordered registry.LogPlace
	// largeEntries are those of searchProgress.
	largeEntries []uint64
	// closed is set in the search for the texts that a case has kept from an erasure until it
	// closed.
	closed    *closedCase
	level     uint32
	proposals RedactProposal
	// Either write or report is set: write to rewrite the records, and report to list them.
	write  *Tx
	report func(*Quote) bool
	budget *int
}

// newSearch returns a search for the contact, still without values to search for. The search's id
// is empty if there never was such a contact.
func (tx *ReadTx) newSearch(roid registry.ROID, proposals RedactProposal, budget *int) *search {
	s := &search{tx: tx, roid: roid, values: registry.NewPersonalValues(tx.FeatureLevel()), level: tx.FeatureLevel(), proposals: proposals, budget: budget}
	if first := tx.FirstVersionOf(roid); first != nil && first.Kind == registry.KindContact {
		present, found := tx.Contact(registry.ContactID(first.Key))
		s.id = registry.ContactID(first.Key)
		s.since = first.At
		s.containsID = found && present.ROID == roid
	}
	return s
}

// searchProgress is the position at which a search continues. A search consists of stages, a stage
// of subjects, a subject of parts (see searchPart), and a part of rows. The position is stored on
// disk.
type searchProgress struct {
	stage, part  uint8
	subject, row string
	// largeEntries are the log entries with many changes that have been searched.
	largeEntries []uint64
}

func (p *searchProgress) hasBegun() bool {
	return p.stage != 0 || p.part != 0 || p.subject != "" || p.row != ""
}

// The stages of a search, named after where their subjects come from. A name that stops using the
// contact during the search moves to a later stage.
const (
	stageContact = iota
	stageUsers
	stageFormerUsers
	stageCases
	stageTables
	stageRegistrars
	stageTLDs
	stageEnd
)

// searchPart searches some rows from a position on. If the budget ends first, it returns false and
// the position at which to go on.
type searchPart func(from string) (next string, isDone bool)

// EachQuote calls fn for the records that an erasure of the contact would change, until fn returns
// false. isOwn reports whether another contact belongs to the same person.
func (tx *ReadTx) EachQuote(roid registry.ROID, isOwn func(registry.ContactID) bool, proposals RedactProposal, fn func(*Quote) bool) {
	budget := int(^uint(0) >> 1)
	s := tx.newSearch(roid, proposals, &budget)
	if s.id == "" {
		return
	}
	tx.History(roid, func(v *Version) bool {
		s.values.Add(v.Contact(), registry.AllFields)
		return true
	})
	s.isWide, s.isWhole, s.report = true, true, eachOnce(fn)
	s.share(func(id registry.ContactID) bool { return (s.containsID && id.Key() == s.id.Key()) || isOwn(id) })
	s.run(&searchProgress{})
}

// share marks the values that other people's contacts have too, so that such a value alone no
// longer shows whom a text is about. isOwn reports whether a contact belongs to the same person.
func (s *search) share(isOwn func(registry.ContactID) bool) {
	switch {
	case s.level >= registry.LevelConfirmedErasure:
		s.values.Share(func(value string, isName bool) bool { return s.tx.isSharedValue(value, isName, isOwn) })
	case s.isWide:
		s.values.ShareNames(func(name string) bool { return s.tx.isSharedValue(name, true, isOwn) })
	}
}

// eachOnce returns a function that passes each record on only once.
func eachOnce(fn func(*Quote) bool) func(*Quote) bool {
	type identity struct {
		kind              QuoteKind
		subject, by, text string
		at                time.Time
	}
	seen := map[identity]bool{} // several ways lead to some records
	return func(q *Quote) bool {
		id := identity{kind: q.Kind, subject: unicode15.Lower(q.Subject), by: q.By, text: q.Texts[0], at: q.At}
		wasSeen := seen[id]
		seen[id] = true
		return wasSeen || fn(q)
	}
}

// run continues the search from p until the budget is used up, and reports whether the search is
// complete.
func (s *search) run(p *searchProgress) bool {
	s.largeEntries = p.largeEntries
	defer func() { p.largeEntries = s.largeEntries }()
	for ; p.stage < stageEnd; p.stage, p.subject = p.stage+1, "" {
		for {
			if *s.budget <= 0 {
				return false
			}
			at, parts, found := s.subjectFrom(p.stage, p.subject)
			if !found || at != p.subject {
				p.subject = at
				p.part = 0
				p.row = ""
			}
			if !found {
				break
			}
			for ; int(p.part) < len(parts); p.part++ {
				var isDone bool
				if p.row, isDone = parts[p.part](p.row); !isDone {
					return false
				}
			}
			p.subject = at + "\x00"
			p.part = 0
		}
	}
	return true
}

// subjectFrom returns the first subject of a stage at or after the position from. at is the
// subject's position, and parts is what has to be searched for the subject.
func (s *search) subjectFrom(stage uint8, from string) (at string, parts []searchPart, found bool) {
	first := func(prefix key, partsOf func(rest, value []byte) []searchPart) {
		*s.budget -= costScan
		s.tx.scan(prefix, slices.Clone(prefix).tail(from), func(rest, value []byte) bool {
			at, parts, found = string(rest), partsOf(rest, value), true
			return false
		})
	}
	switch {
	case stage == stageContact && from == "":
		parts = s.partsOfObject(string(s.id), s.roid)
		found = true
	case stage == stageUsers && s.containsID:
		first(tableContactUse.key().str(s.id.Key()), func(rest, _ []byte) []searchPart {
			if d, exists := s.tx.Domain(registry.DomainName(rest)); exists {
				return s.partsOfObject(string(d.Name), d.ROID)
			}
			return nil
		})
	case stage == stageFormerUsers:
		first(tableFormerUse.key().str(s.id.Key()), func(rest, value []byte) []searchPart {
			use := decodeFormerUse(rest, value)
			if !s.tx.isUseOf(use, s.roid) {
				return nil
			}
			if use.Kind == registry.KindApplication {
				return append(s.partsOfObject(use.Name, use.ROID), once(func() { s.application(string(use.ROID)) }))
			}
			return s.partsOfObject(use.Name, use.ROID)
		})
	case s.isFollower: // the further stages are the same for all jobs
	case stage == stageCases && s.isWide:
		first(tableCase.key(), func(rest, value []byte) []searchPart { return s.partsOfCase(decodeCase(string(rest), value)) })
	case stage == stageTables && s.isWide && from == "":
		parts = s.partsOfTables()
		found = true
	case stage == stageRegistrars && s.isWide && s.level >= registry.LevelAllTexts:
		first(tableRegistrar.key(), func(_, value []byte) []searchPart {
			return s.partsOfVersions(decodeRegistrar(value).ROID, neverRelated)
		})
	case stage == stageTLDs && s.isWide && s.level >= registry.LevelAllTexts:
		first(tableTLD.key(), func(_, value []byte) []searchPart { return s.partsOfVersions(decodeTLD(value).ROID, neverRelated) })
	}
	return at, parts, found
}

// partsOfObject covers the versions of an object that is related to the contact, and the reasons
// and notes under its name and its ROID.
func (s *search) partsOfObject(name string, roid registry.ROID) []searchPart {
	parts := append(s.partsOfVersions(roid, func() bool { return true }), once(func() { s.noticesOf(name, roid) }))
	for _, subject := range []string{name, string(roid)} {
		parts = append(parts,
			s.rows(tableReasonOf.key().str(unicode15.Lower(subject)), s.indexedReasons),
			s.rows(tableNote.key().str(subject), s.note))
	}
	if lower := unicode15.Lower(name); lower != name {
		parts = append(parts, s.rows(tableNote.key().str(lower), s.note))
	}
	if s.isFollower {
		parts = append(parts, s.rows(passedOnPrefix(name), s.passedOn))
	}
	return append(parts, s.partsOfCasesOf(name)...)
}

func (s *search) partsOfVersions(roid registry.ROID, isRelated func() bool) []searchPart {
	return []searchPart{
		once(func() {
			*s.budget -= costWrite // the row holds all first versions that its log entry made
			if first := s.tx.firstVersion(roid); first != nil {
				s.version(roid, first, isRelated)
			}
		}),
		s.rows(tableHistory.key().str(string(roid)), func(k key, value []byte) {
			s.version(roid, placedVersion(k[len(k)-placeBytes:], value), isRelated)
		}),
	}
}

func (s *search) partsOfCase(file *CaseFile) []searchPart {
	isRelated := s.aboutCase(file)
	// An open case about other names keeps its records. An open case about the contact's own names
	// did not prevent the erasure, so the case was closed at that time and a restore has reopened
	// it. From registry.LevelKeptTexts on, the method takes decides and records what is kept.
	if s.write != nil && s.level < registry.LevelKeptTexts && file.ClosedAt.IsZero() && !isRelated() {
		return nil
	}
	return append(s.partsOfVersions(CaseROID(file.ID), isRelated), once(func() { s.caseFile(file, isRelated) }))
}

// once returns a searchPart that calls fn and is done in one step.
func once(fn func()) searchPart {
	return func(string) (string, bool) {
		fn()
		return "", true
	}
}

// rows returns a searchPart that calls fn for the rows whose keys begin with the prefix.
func (s *search) rows(prefix key, fn func(k key, value []byte)) searchPart {
	mayQuote := s.quickTest(table(prefix[0]))
	return func(from string) (next string, isDone bool) {
		isDone = true
		isFirst := true
		*s.budget -= costScan
		s.tx.walkFrom(prefix, slices.Clone(prefix).tail(from), func(rest, value []byte) bool {
			if *s.budget <= 0 && !isFirst {
				next = string(rest)
				isDone = false
				return false
			}
			isFirst = false
			*s.budget -= 1 + len(value)/bytesPerCost + s.values.Len()/termsPerCost
			if mayQuote(value) {
				fn(slices.Concat(prefix, key(rest)), slices.Clone(value))
			}
			return true
		})
		return next, isDone
	}
}

func (s *search) redaction() *Redaction { return &Redaction{values: s.values, level: s.level} }

// takes is the single rule for which records belong to the person, both for the copy of their data
// and for their erasure. A record that quotes the person belongs to them if:
//   - it is about their contact, or
//   - it is about a name at a time when they were a contact of that name, or
//   - it has a value that only their contacts have.
//
// An open case keeps a record of the last kind unchanged until the case closes. So does an open
// case for which the recorded change was made.
//
// takes reports whether the caller is to write the redacted record. In a search that only reports,
// it passes the record to s.report and returns false.
func (s *search) takes(r *Redaction, q Quote, isAbout func() bool) bool {
	if len(r.texts) == 0 || (s.closed != nil && !s.closed.covers(s.tx, &q)) {
		return false
	}
	isRelated := func() bool {
		return isAbout() && !s.isOfLaterRegistration(&q) && !s.isOfOtherHolder(&q) && !s.isOfOtherTime(&q)
	}
	// Nobody confirms what a retention period removes, and a registrar chooses the values, so a
	// search for retention keeps to the contact's own names.
	isIdentified := slices.ContainsFunc(r.texts, s.values.Identify) &&
		(s.isWide || (s.level >= registry.LevelConfirmedErasure && isAbout() && !s.isOfLaterRegistration(&q) && !s.isOfOtherHolder(&q)))
	if id := s.openCaseOf(q.cause); id != "" && (isIdentified || isRelated()) {
		s.keepFor(id, r.texts)
		s.passOn(q.Subject)
		return false
	}
	caseID := ""
	isKept := false
	if isIdentified && s.write != nil {
		caseID, isKept = s.tx.caseThatKeeps(q.Subject)
	}
	if (!isIdentified || isKept) && !isRelated() {
		if caseID != "" {
			s.keepFor(caseID, r.texts)
		}
		s.passOn(q.Subject)
		return false
	}
	if s.write == nil {
		if q.cause != nil {
			q.Case = cmp.Or(q.cause.SecretCase, q.Case)
		}
		q.Texts = r.texts
		q.isRelated = isRelated
		if *s.budget > 0 && !s.report(&q) {
			*s.budget = 0
		}
		return false
	}
	*s.budget -= costWrite
	s.write.NoteErased(s.tx.Now())
	return true
}

// about returns a function that reports whether a name, an id or a ROID stands for the contact, or
// for something that names or named it.
func (s *search) about(subject string) func() bool {
	return func() bool {
		*s.budget -= 3 * costScan
		if registry.ROID(subject) == s.roid {
			return true
		}
		name := unicode15.Lower(subject)
		if v := s.tx.LastVersionOf(registry.ROID(subject)); v != nil {
			name = unicode15.Lower(v.Key)
		}
		wasUser := func(kind registry.ObjectKind) (was bool) {
			s.tx.scan(formerUsePrefix(s.id, kind).str(name), nil, func(roid, value []byte) bool {
				was = s.tx.isUseOf(FormerUse{Kind: kind, ROID: registry.ROID(roid), Until: decodeTime("former use of a contact", value)}, s.roid)
				return !was
			})
			return was
		}
		return (name == s.id.Key() && !s.tx.namesOtherThanContact(subject)) ||
			(s.containsID && s.tx.has(tableContactUse.key().str(s.id.Key()).tail(name))) ||
			wasUser(registry.KindDomain) || wasUser(registry.KindApplication) || wasUser(registry.KindOrg)
	}
}

// neverRelated is passed instead of the result of search.about for records that are never about a
// contact or its names.
func neverRelated() bool { return false }

// namesOtherThanContact reports whether an object of another kind has or had the name. Notes and
// reasons are kept by name, and a registrar can give a contact any id.
func (tx *ReadTx) namesOtherThanContact(name string) bool {
	lower := unicode15.Lower(name)
	hadName := func(kind registry.ObjectKind) bool { return len(tx.ROIDsOf(kind, lower)) > 0 }
	_, isTLD := tx.TLD(registry.DomainName(lower))
	_, isRegistrar := tx.Registrar(registry.RegistrarID(name))
	_, isCase := tx.CaseFile(name)
	return isTLD || isRegistrar || isCase || hadName(registry.KindDomain) || hadName(registry.KindHost) || hadName(registry.KindOrg)
}

// isInOpenCase reports whether the subject of a record is an open case, or a name in one.
func (tx *ReadTx) isInOpenCase(subject string) bool {
	if file, found := tx.CaseFile(subject); found && file.ClosedAt.IsZero() {
		return true
	}
	return tx.anyRow(tableNameCase.key().str(unicode15.Lower(subject)))
}
