// Package search finds domains by a part of their name, contacts by the words of their names,
// organisations and addresses, and the prices of free names. It stores no index: it scans the names,
// and the summaries of contacts that the store keeps in memory (sieve.go).
//
// Start with search.go.
package search

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"unicode/utf8"

	"cadastre/query/disclose"
	"cadastre/query/history"
	"cadastre/query/listing"
	"cadastre/registry"
	"cadastre/registry/idn"
	"cadastre/store"
)

const (
	// maxTextBytes is more than any domain name or e-mail address has.
	maxTextBytes = 255
	// maxDomains is the most domains in a result. To get all, list the domains with the filter
	// "contains".
	maxDomains = 20
	// maxScannedNames limits the names that one search reads. That many take about half a second.
	maxScannedNames = 3_000_000
	// contextInterval is the number of rows between two checks of the context.
	contextInterval = 1 << 14
)

// Query is a search, with the rights of whoever makes it.
type Query struct {
	Text string
	// After is Result.NextContacts of the same search; with it, only contacts are searched.
	After string
	// Person is who searches. A registrar's people find only that registrar's objects.
	Person *registry.Person
	// Reader records in the disclosure log the contacts that staff find. If it is nil, staff find
	// no contacts.
	Reader *history.Reader
}

// Result is what a search has found.
type Result struct {
	Domains          []FoundDomain  `json:"domains" doc:"The 20 best of the names that contain the text: first those that begin with it, then the shortest."`
	DomainCount      int            `json:"domain_count" doc:"How many names contain the text."`
	IsCountPartial   bool           `json:"domain_count_is_partial" doc:"The search stopped before the last name. A list of domains with the filter contains has all."`
	SearchedContacts bool           `json:"searched_contacts" doc:"It is false for staff who lack the role support for all TLDs."`
	Contacts         []FoundContact `json:"contacts" doc:"The contacts whose names, organisations or e-mail addresses have all words of the text, or whose identity or telephone number it is, by id. If there are none, streets, towns and postal codes count too."`
	PastContacts     []PastContact  `json:"past_contacts,omitempty" doc:"For staff: the deleted contacts that the text finds, and those that it finds only in earlier versions. They follow the last of the contacts."`
	SiteRequests     []string       `json:"site_requests,omitempty" doc:"For staff: the references of the requests on the site that have the text as their e-mail address, and have led to no contact."`
	NextContacts     string         `json:"next,omitempty" doc:"Pass this as after to search the further contacts."`
	Free             []Offer        `json:"free" doc:"The names that the text could be registered as."`
}

// FoundDomain is a domain that a search has found.
type FoundDomain struct {
	Name     string   `json:"name"`
	Sponsor  string   `json:"sponsor"`
	Statuses []string `json:"statuses"`
}

// Run makes the search. It returns contacts to staff only after the disclosure log has recorded
// them.
func (q *Query) Run(ctx context.Context, tx *store.ReadTx) (*Result, error) {
	if strings.TrimSpace(q.Text) == "" || len(q.Text) > maxTextBytes || !utf8.ValidString(q.Text) {
		return nil, &registry.Error{
			Code: registry.CodeParameterSyntax, Field: "q", Reason: fmt.Sprintf("a search needs a text of 1 to %d bytes in UTF-8", maxTextBytes),
		}
	}
	q.Text = Pasted(q.Text)
	r := &Result{Domains: []FoundDomain{}, Contacts: []FoundContact{}, Free: []Offer{}}
	if q.After == "" {
		q.findDomains(ctx, tx, r)
		r.Free = append(r.Free, Offers(tx, q.Person, q.Text)...)
	}
	if r.SearchedContacts = q.Person.Registrar != "" || (q.Reader != nil && len(q.Person.TLDs) == 0 && q.Person.Has(registry.SupportRole)); r.SearchedContacts {
		if err := q.findContacts(ctx, tx, r); err != nil {
			return nil, err
		}
	}
	if r.SearchedContacts && q.Person.Registrar == "" && q.After == "" {
		if err := q.findSiteRequests(ctx, tx, r); err != nil {
			return nil, err
		}
	}
	return r, ctx.Err()
}

func (q *Query) findDomains(ctx context.Context, tx *store.ReadTx, r *Result) {
	part, isValid := listing.ParseNamePart(q.Text)
	if !isValid {
		return
	}
	var best []rankedName
	read := 0
	tx.EachSponsoredName(q.Person.Registrar, func(name []byte) bool {
		if at := part.Index(name); at >= 0 && (len(q.Person.TLDs) == 0 || seesTLD(q.Person, registry.DomainName(name).Parent())) {
			r.DomainCount++
			best = keepBest(best, name, at == 0)
		}
		read++
		r.IsCountPartial = read == maxScannedNames
		return !r.IsCountPartial && (read%contextInterval != 0 || ctx.Err() == nil)
	})
	alphabet := listing.NewAlphabet("")
	slices.SortFunc(best, func(a, b rankedName) int {
		return cmp.Or(a.rank-b.rank, strings.Compare(alphabet.Key(a.name), alphabet.Key(b.name)))
	})
	for _, found := range best {
		if d, exists := tx.Domain(registry.DomainName(found.name)); exists {
			r.Domains = append(r.Domains, FoundDomain{Name: found.name, Sponsor: string(d.Sponsor), Statuses: disclose.DomainStatuses(d, tx.Now())})
		}
	}
}

// rankedName is a name with its rank, of which the lowest is the best.
type rankedName struct {
	rank int
	name string
}

// keepBest inserts a name into best, the sorted list of the maxDomains best names, if it ranks high
// enough. Names that begin with the search text (isAtStart) rank first, and then shorter names
// before longer ones.
func keepBest(best []rankedName, name []byte, isAtStart bool) []rankedName {
	rank := len(name)
	if bytes.Contains(name, []byte(idn.Prefix)) {
		rank = utf8.RuneCountInString(idn.DisplayValid(string(name)))
	}
	if !isAtStart {
		rank += maxTextBytes
	}
	at := len(best)
	for at > 0 && (rank < best[at-1].rank || (rank == best[at-1].rank && string(name) < best[at-1].name)) {
		at--
	}
	if at == maxDomains {
		return best
	}
	return slices.Insert(best[:min(len(best), maxDomains-1)], at, rankedName{rank, string(name)})
}

func seesTLD(p *registry.Person, tld registry.DomainName) bool {
	return len(p.TLDs) == 0 || slices.Contains(p.TLDs, tld)
}

// Names returns up to limit names of a sponsor that contain the text, in stored order.
func Names(ctx context.Context, tx *store.ReadTx, sponsor registry.RegistrarID, text string, limit int) (names []registry.DomainName) {
	part, isValid := listing.ParseNamePart(text)
	if !isValid {
		return nil
	}
	read := 0
	tx.EachSponsoredName(sponsor, func(name []byte) bool {
		if part.Index(name) >= 0 {
			names = append(names, registry.DomainName(name))
		}
		read++
		return len(names) < limit && read < maxScannedNames && (read%contextInterval != 0 || ctx.Err() == nil)
	})
	return names
}
