package search

import (
	"cmp"
	"context"
	"strings"
	"sync"

	"cadastre/query/history"
	"cadastre/registry"
	"cadastre/store"
)

const (
	// maxContacts is the most contacts in one result. Each contact that staff get is recorded in
	// the disclosure log.
	maxContacts = 20
	// maxScannedContacts limits the contacts that one search reads. That many take about half a
	// second.
	maxScannedContacts = 1_000_000
	// placeCursor is the prefix of a cursor that continues a search by address. Like pastCursor, it
	// is longer than a contact id.
	placeCursor = "by-their-address-after:"
	// maxListedUses and maxCountedUses limit the domain names that are listed and counted for a
	// contact.
	maxListedUses, maxCountedUses = 3, 50
)

// FoundContact is a contact that a search has found, without its personal data.
type FoundContact struct {
	ID      string `json:"id"`
	Sponsor string `json:"sponsor"`
	Uses    Uses   `json:"used_by"`
	// Look allows whoever searched to see the contact's personal data.
	Look history.Look `json:"-"`
}

// Uses are the domains that have a contact in any role.
type Uses struct {
	First   []string `json:"first" doc:"The first three names."`
	Count   int      `json:"count"`
	HasMore bool     `json:"count_is_partial"`
}

// UsesOf returns the domains that use a contact. If registrar is not empty, only the domains that
// it sponsors are included.
func UsesOf(tx *store.ReadTx, id registry.ContactID, registrar registry.RegistrarID) Uses {
	uses := Uses{First: []string{}}
	read := 0
	tx.EachContactUser(id, "", func(name registry.DomainName) bool {
		if uses.HasMore = read == maxCountedUses; uses.HasMore {
			return false
		}
		read++
		if registrar != "" {
			if d, found := tx.Domain(name); !found || d.Sponsor != registrar {
				return true
			}
		}
		if uses.Count++; uses.Count <= maxListedUses {
			uses.First = append(uses.First, string(name))
		}
		return true
	})
	return uses
}

// Contacts returns up to limit contacts of a sponsor, or of all for "", that a text finds, and the
// cursor with which a further call continues. It records nothing, so a caller who shows them to
// staff must do that.
//
// Addresses count only if the text finds no name, e-mail address or number. Otherwise all who live
// in Bergen would hide the few who are called Berg.
func Contacts(ctx context.Context, tx *store.ReadTx, sponsor registry.RegistrarID, text, after string, limit int) (ids []registry.ContactID, next string) {
	wanted, number := newWords(text), typedNumber(text)
	if len(wanted.words) == 0 {
		return nil, ""
	}
	after, isByPlace := strings.CutPrefix(after, placeCursor)
	readsPlaces := (after == "" || isByPlace) && !strings.Contains(text, "@")
	var residents []registry.ContactID
	read := 0
	wantsResidents := func() bool { return readsPlaces && len(ids) == 0 && len(residents) <= limit }
	tx.EachContactText(newSieve(sponsor, text, wantsResidents), after, func(id []byte, texts *store.ContactTexts) bool {
		switch {
		case wanted.areIn(texts.Names) || (number != "" && isNumberOf(number, string(texts.Identity), string(texts.Phone))):
			ids = append(ids, registry.ContactID(id))
		case wantsResidents() && wanted.areInWith(texts.Places):
			residents = append(residents, registry.ContactID(id))
		}
		if read++; read == maxScannedContacts {
			next = string(id)
		}
		isFull := len(ids) > limit || (isByPlace && len(residents) > limit)
		return !isFull && next == "" && (read%contextInterval != 0 || ctx.Err() == nil)
	})
	prefix := ""
	if len(ids) == 0 && readsPlaces {
		ids, prefix = residents, placeCursor
	}
	if len(ids) > limit {
		ids, next = ids[:limit], string(ids[limit-1])
	}
	if next == "" {
		return ids, ""
	}
	return ids, prefix + next
}

func (q *Query) findContacts(ctx context.Context, tx *store.ReadTx, r *Result) error {
	if len(newWords(q.Text).words) == 0 {
		return nil
	}
	if from, isOfPast := strings.CutPrefix(q.After, pastCursor); isOfPast {
		return q.findPastContacts(ctx, tx, from, r)
	}
	var ids []registry.ContactID
	ids, r.NextContacts = Contacts(ctx, tx, q.Person.Registrar, q.Text, q.After, maxContacts)
	for _, id := range ids {
		if c, found := tx.Contact(id); found {
			r.Contacts = append(r.Contacts, FoundContact{ID: string(c.ID), Sponsor: string(c.Sponsor), Uses: UsesOf(tx, c.ID, q.Person.Registrar),
				Look: history.SponsorLook(q.Person.Registrar)})
		}
	}
	if q.Person.Registrar != "" {
		return nil
	}
	if err := q.record(ctx, r.Contacts); err != nil || r.NextContacts != "" {
		return err
	}
	return q.findPastContacts(ctx, tx, "", r)
}

// record records in the disclosure log that staff see the contacts, and sets the Look of each. It
// sends the records concurrently, so that they take one round trip.
func (q *Query) record(ctx context.Context, contacts []FoundContact) error {
	errs := make([]error, len(contacts))
	var all sync.WaitGroup
	for i, c := range contacts {
		all.Go(func() { contacts[i].Look, errs[i] = q.Reader.Open(ctx, registry.ContactID(c.ID), registry.ViaSearch) })
	}
	all.Wait()
	return cmp.Or(errs...)
}
