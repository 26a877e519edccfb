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
	// WithheldText stands for a text whose reading could not be recorded.
	WithheldText = "[withheld: the look cannot be recorded without a leader]"
	// maxRecordedContacts bounds the records that one page or call writes, and so its wait. One
	// record for all contacts covers the rest.
	maxRecordedContacts = 20
	// maxNamesOfCase bounds the names of a case whose contacts are compared with its texts.
	maxNamesOfCase = 20
	// maxVersionsOfName bounds the latest versions of a domain or contact that a text is compared with.
	maxVersionsOfName = 20
)

// Texts gives staff the free text of one page or call: notes, reasons and references. It first records
// a look at each contact that a text is about or quotes. A nil Texts is for registrars, and records nothing.
// The front ends reach it through package visible.
type Texts struct {
	ctx    context.Context
	reader *Reader
	// onRecord has the keys of the contacts for which the reader has a recent record, "" standing
	// for all. It is nil until it is needed.
	onRecord map[string]bool
	written  int
	// HasFailed is set once a record has failed, or by a caller who knows that it would.
	HasFailed bool
}

// Texts returns the free text as the reader may have it.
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
	for _, id := range contactsOfText(tx, kind, subject, text) {
		if !t.record(tx, id) {
			return WithheldText
		}
	}
	return text
}

// SubjectOf returns the name or id of what the body of a command is about, "" for nothing. The request
// of a call is about no object of the registry, and has its subject in package calls.
func SubjectOf(body proto.Message) string {
	if body == nil {
		return ""
	}
	subject, _ := fsm.Rules().TargetOf(body)
	return subject
}

// Opened notes that the reader has just been recorded for the contact in another way, or that this failed.
// key is its KeyOfLook.
func (t *Texts) Opened(tx *store.ReadTx, id registry.ContactID, key string, look Look) {
	if t != nil {
		t.recent(tx)[registry.ContactID(key).Key()], t.HasFailed = look.contact == id.Key(), t.HasFailed || look.contact != id.Key()
	}
}

// recent returns onRecord. A record lasts for LookLasts, so that paging and reloading fill no log.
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

// record reports whether the reader's look at the contact is on record.
func (t *Texts) record(tx *store.ReadTx, id registry.ContactID) bool {
	if recent := t.recent(tx); recent[id.Key()] || recent[""] {
		return true
	}
	kind := registry.KindContact
	if t.written++; t.written > maxRecordedContacts {
		kind = 0
		id = ""
	}
	t.HasFailed = t.HasFailed || t.reader.Record(t.ctx, kind, string(id), registry.ViaText) != nil
	t.onRecord[id.Key()] = !t.HasFailed
	return !t.HasFailed
}

// contactsOfText returns the contact that a text is about, or else those contacts of its domain or case
// of which it has a value. Each is given by its KeyOfLook.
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
