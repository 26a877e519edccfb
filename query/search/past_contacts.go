package search

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"sync"

	"cadastre/fsm/privacy"
	"cadastre/query/history"
	"cadastre/registry"
	"cadastre/store"
)

const (
	// pastCursor is the prefix of a Query.After that continues the search of the history. No
	// contact id can be mistaken for it, because an id has at most 16 characters.
	pastCursor = "in-the-history-from:"
	// maxScannedHistories bounds the contacts and versions that one call reads.
	maxScannedHistories = 100_000
)

// PastContact is a contact that a search has found only in its history.
type PastContact struct {
	ID        string   `json:"id"`
	ROID      string   `json:"roid"`
	IsDeleted bool     `json:"deleted"`
	Versions  []int    `json:"versions" doc:"The versions that the text finds. The oldest is 1."`
	Take      []string `json:"take,omitempty" doc:"If the latest version is not among them, it may be another person's. Give this to the erasure then."`
	// NameAndTown has the name and the town from the last version that was found.
	NameAndTown string `json:"-"`
}

// findPastContacts searches deleted contacts and earlier versions, beginning at the id fromID. It
// is only for staff, who must find all that is held about a person. Each contact that it finds is
// recorded in the disclosure log.
func (q *Query) findPastContacts(ctx context.Context, tx *store.ReadTx, fromID string, r *Result) error {
	if q.Person.Registrar != "" {
		return nil
	}
	wanted := newWords(q.Text)
	number := typedNumber(q.Text)
	matches := func(c *registry.Contact) bool {
		texts := [][]byte{[]byte(c.Email), []byte(c.AdditionalEmail.Address)}
		for _, postal := range c.Postal {
			texts = append(texts, []byte(postal.Name), []byte(postal.Organization))
		}
		texts = slices.DeleteFunc(texts, store.IsMarkOfErasure)
		return wanted.areIn(texts) || (number != "" && isNumberOf(number, c.Identity.Number, c.Voice.Number))
	}
	read := 0
	lastID := ""
	lastFound := map[string]*registry.Contact{}
	withoutPlaces := newSieve("", q.Text, func() bool { return false })
	tx.EachPastContact(withoutPlaces, fromID, func(id string, roid registry.ROID) bool {
		// contacts that had the same id stay on one page
		if id != lastID && (len(r.PastContacts) >= maxContacts || read >= maxScannedHistories) {
			r.NextContacts = pastCursor + id
			return false
		}
		read++
		lastID = id
		present, exists := tx.Contact(registry.ContactID(id))
		found := PastContact{ROID: string(roid), IsDeleted: !exists || present.ROID != roid}
		if !found.IsDeleted && matches(present) {
			return ctx.Err() == nil
		}
		past := tx.EarlierContacts(roid)
		read += len(past)
		for i, c := range past {
			if matches(c) {
				found.ID = string(c.ID)
				found.Versions = append(found.Versions, i+1)
				lastFound[found.ROID] = c
			}
		}
		if found.ID != "" {
			if !found.IsDeleted || !matches(past[len(past)-1]) {
				for _, versions := range privacy.VersionRanges(found.Versions) {
					found.Take = append(found.Take, found.ROID+":"+versions)
				}
			}
			r.PastContacts = append(r.PastContacts, found)
		}
		return ctx.Err() == nil
	})
	errs := make([]error, len(r.PastContacts))
	var all sync.WaitGroup
	for i, c := range r.PastContacts {
		key := history.KeyOfLook(tx, registry.ContactID(c.ID), registry.ROID(c.ROID))
		all.Go(func() {
			look, err := q.Reader.OpenAs(ctx, registry.ContactID(c.ID), key, registry.ViaSearch)
			errs[i] = err
			r.PastContacts[i].NameAndTown = history.NameAndTown(lastFound[c.ROID], look)
		})
	}
	all.Wait()
	return cmp.Or(errs...)
}

// Summary says where the contact was found, such as "deleted; found in versions 1-2".
func (c *PastContact) Summary() string {
	text := "found in " + privacy.NameVersions(c.Versions)
	if c.IsDeleted {
		return "deleted; " + text
	}
	return "changed since; " + text
}

// findSiteRequests lists for staff the requests on the site that have the search text as their
// e-mail address and belong to no contact.
func (q *Query) findSiteRequests(ctx context.Context, tx *store.ReadTx, r *Result) error {
	for _, request := range tx.PortalRequestsOf(tx.AddressKeyOf(strings.TrimSpace(q.Text))) {
		if request.Kind == registry.RequestErasure || request.State == registry.RequestApproved {
			continue
		}
		reader := *q.Reader
		reader.Purpose = history.PurposeOfRequest(request.ID)
		if err := reader.Record(ctx, registry.KindDomain, string(request.Name), registry.ViaSearch); err != nil {
			return err
		}
		r.SiteRequests = append(r.SiteRequests, request.ID)
	}
	return nil
}
