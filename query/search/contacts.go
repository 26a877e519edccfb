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

func (q *Query) findContacts(ctx context.Context, tx *store.ReadTx, r *Result) error {
	wanted := newWords(q.Text)
	if len(wanted.words) == 0 {
		return nil
	}
	if from, isOfPast := strings.CutPrefix(q.After, pastCursor); isOfPast {
		return q.findPastContacts(ctx, tx, from, r)
	}
	var ids []registry.ContactID
	read := 0
	limit := maxScannedContacts
	number := typedNumber(q.Text)
	if number != "" {
		limit = maxDecodedContacts
	}
	tx.EachContactText(q.Person.Registrar, q.After, func(id []byte, texts [][]byte) bool {
		if wanted.areIn(texts) || (number != "" && hasNumberNow(tx, registry.ContactID(id), number)) {
			if len(ids) == maxContacts {
				r.NextContacts = string(ids[maxContacts-1])
				return false
			}
			ids = append(ids, registry.ContactID(id))
		}
		if read++; read == limit {
			r.NextContacts = string(id)
			return false
		}
		return read%contextInterval != 0 || ctx.Err() == nil
	})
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
