package contactcopy

import (
	"cmp"
	"context"
	"math"
	"slices"
	"strings"
	"time"

	"cadastre/fsm"
	"cadastre/fsm/privacy"
	"cadastre/query/history"
	"cadastre/query/person"
	"cadastre/registry"
	"cadastre/store"
)

// looksStep is how many entries of the disclosure log are in memory at a time.
const looksStep = 1000

func (g *gathering) addMentions(ctx context.Context) {
	g.tx.EachCaseFile(func(file *store.CaseFile) bool {
		if file.IsSecret {
			g.secret = append(g.secret, file)
		}
		return true
	})
	privacy.EachQuote(fsm.Rules(), g.tx, g.roid, g.isOwnContact(), func(q *store.Quote) bool {
		if !g.isSecretQuote(q) {
			g.out.Mentions = append(g.out.Mentions, Mention{At: q.At, Kind: string(q.Kind), Subject: q.Subject, By: q.By, Texts: q.Texts})
		}
		return ctx.Err() == nil
	})
	slices.SortStableFunc(g.out.Mentions, func(a, b Mention) int { return a.At.Compare(b.At) })
}

// isOwnContact returns a function that reports whether another contact belongs to the same person.
// A matching name alone is enough only if that contact is a copy or an original of this one.
func (g *gathering) isOwnContact() func(registry.ContactID) bool {
	var she person.Person
	for _, v := range g.versions {
		if v.contact != nil {
			she.Add(v.contact)
		}
	}
	return func(id registry.ContactID) bool {
		c, found := g.tx.Contact(id)
		if !found {
			return false
		}
		isRelated := slices.ContainsFunc(g.out.Related, func(r Related) bool { return r.ROID == string(c.ROID) })
		likeness := she.Compare(c)
		return likeness.MayBeSame() && (isRelated || !likeness.MayBeNamesake)
	}
}

// isAbout reports whether subject, which is a domain name, a contact id or a ROID, led to the
// contact's data at the given time.
func (g *gathering) isAbout(subject string, at time.Time) (is bool) {
	if strings.EqualFold(subject, string(g.roid)) || strings.EqualFold(subject, string(g.id)) {
		return g.hadID(at) || strings.EqualFold(subject, string(g.roid))
	}
	return g.hadID(at) && slices.ContainsFunc(g.domains[string(nameOf(subject))], func(domain registry.ROID) bool {
		g.tx.VersionsBack(domain, math.MaxUint64, 0, func(v *store.Version) bool {
			is = !v.At.After(at) && !v.Deleted && len(g.rolesIn(v.Domain())) > 0
			return !is && !v.At.Before(at) // several versions may be of that very instant
		})
		return is
	})
}

func (g *gathering) addRequests() {
	for _, isAnswered := range []bool{true, false} {
		g.tx.EachDataRequest(isAnswered, func(r *registry.DataRequest) bool {
			if g.isAbout(r.Subject, r.ReceivedAt) && !g.isSecret(r.Subject, "", r.ReceivedAt) {
				g.out.Requests = append(g.out.Requests,
					Request{At: r.ReceivedAt, Requester: r.Requester, Subject: r.Subject, Purpose: r.Purpose, State: r.State(g.tx.Now())})
			}
			return true
		})
	}
}

func (g *gathering) addMail() {
	g.tx.EachNoticeOf(registry.ContactRecipient(g.id), func(n *registry.Notice) bool {
		if (n.Event != nil && n.Event.Contact == g.roid) || (n.Event == nil && g.deletedAt.IsZero()) { // other contacts may have had the id
			g.out.Mail = append(g.out.Mail, Mail{At: n.At, Kind: n.Kind, Subject: n.Subject, State: string(n.State), Problem: n.Problem()})
		}
		return true
	})
	if g.deletedAt.IsZero() {
		g.tx.EachLoginNoticeOf(g.id, func(n *registry.Notice) bool { // its subject may be another contact
			g.out.Mail = append(g.out.Mail, Mail{At: n.At, Kind: n.Kind, State: string(n.State), Problem: n.Problem()})
			return true
		})
	}
	slices.SortStableFunc(g.out.Mail, func(a, b Mail) int { return a.At.Compare(b.At) })
}

// addLooks reads the log of disclosures back to the contact's creation, or to an application before it.
func (g *gathering) addLooks(ctx context.Context) {
	since := g.from
	if requests := g.out.SiteRequests; len(requests) > 0 && requests[0].At.Before(since) {
		since = requests[0].At
	}
	for before := uint64(0); ctx.Err() == nil; {
		entries := g.tx.Disclosures("", before, looksStep)
		for i := range entries {
			before = entries[i].Number
			g.addLook(&entries[i])
		}
		if len(entries) < looksStep || entries[looksStep-1].At.Before(since) {
			break
		}
	}
	slices.Reverse(g.out.Looks)
}

func (g *gathering) addLook(d *registry.Disclosure) {
	switch {
	case d.At.Before(g.from) && !g.isOfSiteRequest(d):
	case d.Via == registry.ViaBackup, d.Via == registry.ViaTables, d.Via == registry.ViaText && d.Key == "", d.Via == registry.ViaDeposit && g.isInDeposit(d):
		at := slices.IndexFunc(g.out.Transfers, func(b BulkLook) bool { return b.Who == d.Requester && b.Via == string(d.Via) })
		if at < 0 {
			at = len(g.out.Transfers)
			g.out.Transfers = append(g.out.Transfers, BulkLook{Who: d.Requester, Via: string(d.Via), Last: d.At})
		}
		g.out.Transfers[at].Count = g.out.Transfers[at].Count + 1
		g.out.Transfers[at].First = d.At
	case d.Via != registry.ViaDeposit && (g.isAbout(d.Key, d.At) || g.isFoundBy(d) || g.isOfSiteRequest(d)):
		purpose := cmp.Or(d.QueryPurpose, d.Purpose)
		// That staff looked at the contact tells of no case, but their reason may.
		isRoutine := d.Via != registry.ViaRequest && d.GrantID == "" && (strings.EqualFold(d.Key, string(g.id)) || d.Key == string(g.roid))
		if (!isRoutine || purpose != "") && g.isSecretLook(d) {
			purpose = ""
			if !isRoutine {
				return
			}
		}
		via := cmp.Or(string(d.Via), "console")
		if d.GrantID != "" {
			via = "rdap"
		}
		g.out.Looks = append(g.out.Looks, Look{At: d.At, Who: d.Requester, Subject: d.Key, Via: via, Purpose: purpose})
	}
}

// isFoundBy reports whether the disclosure is a search for the contact's domains, or a search that
// matched the contact.
func (g *gathering) isFoundBy(d *registry.Disclosure) bool {
	if d.Kind != registry.KindContact || d.GrantID == "" {
		return false
	}
	if handle, isReverse := history.HandleOfReverseSearch(d.Key); isReverse {
		return g.isAbout(handle, d.At)
	}
	return g.wasAt(d.At, func(c *registry.Contact) bool { return history.SearchMatches(d.Key, c) })
}

// isInDeposit reports whether the deposit included the contact. If the registry had only one TLD,
// its deposit included unused contacts too.
func (g *gathering) isInDeposit(d *registry.Disclosure) bool {
	isOther := func(tld *registry.TLD) bool { return string(tld.Name) != d.Key && !tld.CreatedAt.After(d.At) }
	return g.isUsedIn(d.Key) || (!slices.ContainsFunc(g.tx.TLDs(), isOther) && g.wasAt(d.At, func(*registry.Contact) bool { return true }))
}

// isUsedIn reports whether a name of the TLD names or named the contact.
func (g *gathering) isUsedIn(tld string) bool {
	if g.tlds == nil {
		g.tlds = map[string]bool{}
		for name := range g.domains {
			g.tlds[string(registry.DomainName(name).Parent())] = true
		}
	}
	return g.tlds[tld]
}
