package store

import (
	"bytes"
	"slices"

	"github.com/cockroachdb/pebble/v2"
	"google.golang.org/protobuf/encoding/protowire"

	"cadastre/registry"
)

// The scans in this file are for searches that no index answers. They copy nothing, so what they
// pass to fn is valid only during the call. They do not see unwritten rows, and are for views only.

// withIterator calls fn with an iterator over the rows that begin with prefix, from after+0x00 on.
func withIterator(tx *ReadTx, prefix key, after string, fn func(*pebble.Iterator)) {
	lower := bytes.Clone(prefix)
	if after != "" {
		lower = key(lower).str(after)
	}
	iter, err := newIter(tx.source, lower, prefixEnd(prefix))
	if err != nil {
		panic(fault("scan", err))
	}
	defer func() {
		if err := iter.Close(); err != nil { // also the error that ended the iteration
			panic(fault("scan", err))
		}
	}()
	fn(iter)
}

// scanKeys is not inlined, which would take Pebble's types into other packages; see pebble_types.go.
//
//go:noinline
func (tx *ReadTx) scanKeys(prefix key, after string, fn func(rest []byte) bool) {
	withIterator(tx, prefix, after, func(iter *pebble.Iterator) {
		for valid := iter.First(); valid && fn(iter.Key()[len(prefix):]); valid = iter.Next() {
			tx.recordRead()
		}
	})
}

// EachDomainName calls fn for the names of the domains after the given one, in order, until it
// returns false.
func (tx *ReadTx) EachDomainName(after string, fn func(name []byte) bool) {
	tx.scanKeys(tableDomain.key(), after, fn)
}

// EachSponsoredName calls fn for the names of a registrar's domains, or of all domains for "", until
// it returns false. It promises no order, and is several times faster than EachDomainName.
func (tx *ReadTx) EachSponsoredName(sponsor registry.RegistrarID, fn func(name []byte) bool) {
	switch {
	case !tx.HasNamesByRegistrar():
		tx.EachDomainAfter("", func(d *registry.Domain) bool { return (sponsor != "" && d.Sponsor != sponsor) || fn([]byte(d.Name)) })
	case sponsor == "":
		tx.scanKeys(tableSponsored.key(), "", func(rest []byte) bool { return fn(skipBytes(afterSeparator(rest), placeBytes)) })
	default:
		tx.scanKeys(tableSponsored.key().str(string(sponsor)), "", func(rest []byte) bool { return fn(skipBytes(rest, placeBytes)) })
	}
}

// ContactTexts are the values by which a contact is searched.
type ContactTexts struct {
	// Names has the names, organisations and e-mail addresses, and Places the streets, towns and
	// postal codes.
	Names, Places   [][]byte
	Phone, Identity []byte
	sponsor         []byte
}

// EachContactText calls fn with the key and the texts of the contacts after the given key, until it
// returns false. It may skip those that the sieve holds back, and skips those of other sponsors.
func (tx *ReadTx) EachContactText(sieve *ContactSieve, after string, fn func(id []byte, texts *ContactTexts) bool) {
	texts := &ContactTexts{}
	visit := func(id, row []byte) bool {
		texts.read(row)
		return (sieve.Sponsor != "" && string(texts.sponsor) != string(sieve.Sponsor)) || fn(id, texts)
	}
	if after != "" {
		after += "\x00"
	}
	tx.InOrder(func(inOrder *ReadTx) {
		wanted := tableContact.key()
		lookUp := func(id string) bool {
			wanted = wanted[:1].tail(id)
			row, found := inOrder.get(wanted)
			return !found || visit(wanted[1:], row)
		}
		switch from, isDone := tx.eachCandidate(sieve, after, lookUp); {
		case isDone:
		case sieve.Sponsor == "":
			tx.eachStoredRowIn(tableContact.key().tail(from), prefixEnd(tableContact.key()), func(k, row []byte) bool { return visit(k[1:], row) })
		default:
			ids := tableContactName.key().tail(string(IDsSponsoredBy(sieve.Sponsor)))
			tx.eachStoredRowIn(slices.Clone(ids).tail(from), prefixEnd(ids), func(k, _ []byte) bool { return lookUp(string(k[len(ids):])) })
		}
	})
}

// read picks fields of contactFields out of a row, without decoding the others.
func (t *ContactTexts) read(row []byte) {
	*t = ContactTexts{Names: t.Names[:0], Places: t.Places[:0]}
	d := decoder{b: row}
	for d.next() {
		switch d.num {
		case fieldSponsor:
			t.sponsor = d.raw
		case fieldContactPostal:
			t.readPostal(d.raw)
		case fieldContactEmail:
			t.Names = append(t.Names, d.raw)
		case fieldContactAdditionalEmail:
			t.Names = append(t.Names, rawField(d.raw, fieldAdditionalEmailAddress))
		case fieldContactVoice:
			t.Phone = rawField(d.raw, fieldPhoneNumber)
		case fieldContactIdentity:
			t.Identity = rawField(d.raw, fieldIdentityNumber)
		}
	}
	d.end("contact")
}

// readPostal picks fields of postalFields.
func (t *ContactTexts) readPostal(message []byte) {
	for d := (decoder{b: message}); d.next(); {
		switch d.num {
		case fieldPostalName, fieldPostalOrganization:
			t.Names = append(t.Names, d.raw)
		case fieldPostalStreet, fieldPostalCity, fieldPostalCode:
			t.Places = append(t.Places, d.raw)
		}
	}
}

// rawField returns the text with a number in a message, or nil if there is none.
func rawField(message []byte, number protowire.Number) []byte {
	for d := (decoder{b: message}); d.next(); {
		if d.num == number {
			return d.raw
		}
	}
	return nil
}

// EachCaseID calls fn for the ids of all cases, in order, until it returns false.
func (tx *ReadTx) EachCaseID(fn func(id []byte) bool) { tx.scanKeys(tableCase.key(), "", fn) }

// EachOpenCaseFile calls fn for the open cases, by id. It skips closed cases without decoding them,
// and stops after the last open case.
func (tx *ReadTx) EachOpenCaseFile(fn func(*CaseFile)) {
	left := tx.OpenCases()
	withIterator(tx, tableCase.key(), "", func(cases *pebble.Iterator) {
		for valid := left > 0 && cases.First(); valid; valid = left > 0 && cases.Next() {
			tx.recordRead()
			if !isClosedCase(cases.Value()) {
				left--
				fn(decodeCase(string(cases.Key()[1:]), bytes.Clone(cases.Value())))
			}
		}
	})
}

// isClosedCase reports whether the row is of a closed case. It decodes only one field of
// caseFields.
func isClosedCase(row []byte) bool {
	for d := (decoder{b: row}); d.next(); {
		if d.num == fieldCaseClosedAt {
			return !d.time().IsZero()
		}
	}
	return false
}

// EachPastContact calls fn for the contacts that ever existed, by id from fromID on, until fn returns
// false. It may skip those that the sieve holds back.
func (tx *ReadTx) EachPastContact(sieve *ContactSieve, fromID string, fn func(id string, roid registry.ROID) bool) {
	from, isDone := tx.eachCandidate(sieve, fromID, func(id string) bool {
		return !slices.ContainsFunc(tx.ROIDsOf(registry.KindContact, id), func(roid registry.ROID) bool { return !fn(id, roid) })
	})
	if isDone {
		return
	}
	tx.scan(contactROIDsPrefix(), contactROIDsPrefix().tail(from), func(rest, value []byte) bool {
		id, _ := cutKey("ROIDs of a contact id", rest)
		return fn(id, registry.ROID(value))
	})
}

// EarlierContacts returns the versions of a contact that are no longer current. It has none if it
// was never changed or deleted.
func (tx *ReadTx) EarlierContacts(roid registry.ROID) (past []*registry.Contact) {
	if !tx.anyRow(tableHistory.key().str(string(roid))) { // tableHistory lacks most first versions
		return nil
	}
	var before *Version
	tx.History(roid, func(v *Version) bool {
		if before != nil && !before.Deleted {
			past = append(past, before.Contact())
		}
		before = v
		return true
	})
	return past
}
