package history

import (
	"context"
	"math"
	"slices"

	"google.golang.org/protobuf/proto"

	"cadastre/fsm"
	"cadastre/registry"
	"cadastre/store"
)

const (
	// WithheldText is shown in place of a text if reading it could not be recorded.
	WithheldText = "[withheld: the look cannot be recorded without a leader]"
	// maxRecordedContacts bounds the records that one page or call writes to the disclosure log,
	// and so the time that it waits. Beyond that, a single record for all contacts covers the rest.
	maxRecordedContacts = 20
	// maxComparedTexts bounds the texts that one download compares with contacts, to about a second of
	// work. Here too a single record for all contacts covers the rest.
	maxComparedTexts = 10_000
	// maxNamesOfCase bounds the names of a case whose contacts are compared with its texts.
	maxNamesOfCase = 20
	// maxVersionsOfName bounds the latest versions of a domain or contact that a text is compared with.
	maxVersionsOfName = 20
)

// Texts guards the free text that one page or call shows to staff: notes, reasons and references.
// Before it returns a text, it records a look at each contact that the text is about or quotes. A
// nil Texts is for registrars, and records nothing. The front ends use it through package visible.
type Texts struct {
	ctx    context.Context
	reader *Reader
	// onRecord has the keys of the contacts for which the reader has a recent record, "" standing
	// for all. It is nil until it is needed.
	onRecord          map[string]bool
	written, compared int
	// HasFailed is set once a record has failed, or by a caller who knows that it would.
	HasFailed bool
}

// Texts returns the Texts for this reader, or nil if the feature level does not record looks.
func (r *Reader) Texts(ctx context.Context) *Texts {
	if r.Level < registry.LevelRecordedLooks {
		return nil
	}
	return &Texts{ctx: ctx, reader: r}
}

// Show returns a text about an object, or WithheldText. subject is a name, an id or a contact's ROID,
// and kind is 0 where it is not known.
func (t *Texts) Show(tx *store.ReadTx, kind registry.ObjectKind, subject, text string) string {
	if t == nil || text == "" || subject == "" || text == registry.ErasedText {
		return text
	}
	if t.compared++; t.recent(tx)[""] || (t.compared > maxComparedTexts && t.record(tx, "")) {
		return text
	}
	for _, id := range contactsOfText(tx, kind, subject, text) {
		if !t.record(tx, id) {
			return WithheldText
		}
	}
	return text
}

// SubjectOf returns the name or id of the object that the body of a command is about, or "" if
// there is none. The request of an admin call is about no object of the registry; package calls
// knows its subject.
func SubjectOf(body proto.Message) string {
	if body == nil {
		return ""
	}
	subject, _ := fsm.Rules().TargetOf(body)
	return subject
}

// Opened tells t that the caller has just recorded the reader's look at the contact in another way.
// If look does not open the contact, that recording has failed. key is the contact's KeyOfLook.
func (t *Texts) Opened(tx *store.ReadTx, id registry.ContactID, key string, look Look) {
	if t != nil {
		t.recent(tx)[registry.ContactID(key).Key()], t.HasFailed = look.contact == id.Key(), t.HasFailed || look.contact != id.Key()
	}
}

// recent returns onRecord, and fills it on first use. A record counts for LookLasts, so that paging
// and reloading do not fill the log.
func (t *Texts) recent(tx *store.ReadTx) map[string]bool {
	if t.onRecord == nil {
		t.onRecord = map[string]bool{}
		for _, d := range tx.Disclosures("", 0, maxRecentLooks) {
			showsTexts := d.Via == "" || d.Via == registry.ViaText || d.Via == registry.ViaHistory
			if d.GrantID == "" && d.Requester == t.reader.Staff && showsTexts && d.Key != "" && tx.Now().Sub(d.At) < LookLasts {
				t.onRecord[registry.ContactID(d.Key).Key()] = true
			}
		}
	}
	return t.onRecord
}

// record records the reader's look at the contact unless a recent record exists, and reports
// whether the look is on record.
func (t *Texts) record(tx *store.ReadTx, id registry.ContactID) bool {
	if recent := t.recent(tx); recent[id.Key()] || recent[""] {
		return true
	}
	kind := registry.KindContact
	if t.written++; t.written > maxRecordedContacts || id == "" {
		kind = 0
		id = ""
	}
	t.HasFailed = t.HasFailed || t.reader.Record(t.ctx, kind, string(id), registry.ViaText) != nil
	t.onRecord[id.Key()] = !t.HasFailed
	return !t.HasFailed
}

// contactsOfText returns the contact that a text is about. For a text about a domain or a case, it
// returns those of their contacts whose values the text quotes. Each contact is given by its
// KeyOfLook.
func contactsOfText(tx *store.ReadTx, kind registry.ObjectKind, subject, text string) []registry.ContactID {
	mayBe := func(k registry.ObjectKind) bool { return kind == 0 || kind == k }
	if mayBe(registry.KindContact) {
		if id := registry.ContactID(subject); len(tx.ROIDsOf(registry.KindContact, id.Key())) > 0 {
			return []registry.ContactID{id}
		}
		if v := tx.LastVersionOf(registry.ROID(subject)); v != nil && v.Kind == registry.KindContact {
			return []registry.ContactID{registry.ContactID(KeyOfLook(tx, registry.ContactID(v.Key), registry.ROID(subject)))}
		}
	}
	var ids []registry.ContactID
	if mayBe(registry.KindDomain) {
		ids = addContactsOf(tx, ids, registry.DomainName(subject))
	}
	if mayBe(registry.KindCase) {
		for _, n := range tx.CaseNamesAfter(subject, "", maxNamesOfCase) {
			ids = addContactsOf(tx, ids, n.Name)
		}
	}
	return slices.DeleteFunc(ids, func(id registry.ContactID) bool { return !quotes(tx, text, id) })
}

// addContactsOf adds the contacts that the latest domain of the name has or recently had.
func addContactsOf(tx *store.ReadTx, ids []registry.ContactID, name registry.DomainName) []registry.ContactID {
	add := func(id registry.ContactID) {
		if id != "" && !slices.Contains(ids, id) {
			ids = append(ids, id)
		}
	}
	eachLatestVersion(tx, registry.KindDomain, string(name), func(v *store.Version) {
		d := v.Domain()
		add(d.Registrant)
		for _, link := range d.Contacts {
			add(link.ID)
		}
	})
	return ids
}

// quotes reports whether a text has a value that the contact has or recently had.
func quotes(tx *store.ReadTx, text string, id registry.ContactID) bool {
	var values registry.PersonalValues
	eachLatestVersion(tx, registry.KindContact, id.Key(), func(v *store.Version) { values.Add(v.Contact(), registry.AllFields) })
	return values.Redact(text) != text
}

// eachLatestVersion calls fn for the latest versions of the last object that had the name.
func eachLatestVersion(tx *store.ReadTx, kind registry.ObjectKind, key string, fn func(*store.Version)) {
	roids := tx.ROIDsOf(kind, key)
	if len(roids) == 0 {
		return
	}
	left := maxVersionsOfName
	tx.VersionsBack(roids[len(roids)-1], math.MaxUint64, 0, func(v *store.Version) bool {
		if !v.Deleted {
			fn(v)
		}
		left--
		return left > 0
	})
}
