package fsm_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"cadastre/registry"
	"cadastre/store"
)

// Bounds of what there can be beside manyObjects of all else.
const (
	mostTLDs         = 1000   // far above what one cluster serves
	mostPolicyLabels = 10_000 // of each list in a policy
	mostGrants       = 10_000
)

// bulk writes so many things as commands of their own would, without their rules.
func (w *world) bulk(count int, put func(tx *store.Tx, n int)) {
	w.t.Helper()
	const perEntry = 10_000
	for from := 0; from < count; from += perEntry {
		w.index++
		if err := w.store.Update(func(tx *store.Tx) error {
			tx.BeginEntry(w.index, 1)
			for n := from; n < min(count, from+perEntry); n++ {
				tx.BeginCommand(uint32(n - from))
				put(tx, n)
				tx.Keep()
			}
			tx.EndEntry()
			return nil
		}); err != nil {
			w.t.Fatal(err)
		}
	}
}

// crowd puts that many things of each kind around those that there are in court.
func (w *world) crowd(around int) {
	var user, plain *registry.Domain
	var host, linkedHost *registry.Host
	var contact, linked *registry.Contact
	var org *registry.Org
	var tld *registry.TLD
	var application *registry.Application
	w.view(func(tx *store.ReadTx) {
		user, _ = tx.Domain("user.example")
		plain, _ = tx.Domain("plain.example")
		host, _ = tx.Host("ns3.parent.example")
		linkedHost, _ = tx.Host("ns1.parent.example")
		contact, _ = tx.Contact("c-free")
		linked, _ = tx.Contact("c-linked")
		org, _ = tx.Org("o-free")
		tld, _ = tx.TLD("example")
		tx.EachApplication(func(a *registry.Application) bool { application = a; return false })
	})
	w.bulk(around, func(tx *store.Tx, n int) {
		d, h, c, o, a := *user, *host, *contact, *org, *application
		d.Name, d.ROID = registry.DomainName(fmt.Sprintf("user%d.example", n)), registry.ROID(fmt.Sprintf("BD%d-EX", n))
		tx.PutDomain(nil, &d)
		h.Name, h.ROID = registry.DomainName(fmt.Sprintf("ns%d.parent.example", n+10)), registry.ROID(fmt.Sprintf("BH%d-EX", n))
		tx.PutHost(nil, &h)
		c.ID, c.ROID = registry.ContactID(fmt.Sprintf("many-%d", n)), registry.ROID(fmt.Sprintf("BC%d-EX", n))
		tx.PutContact(nil, &c)
		o.ID, o.ROID = registry.OrgID(fmt.Sprintf("many-%d", n)), registry.ROID(fmt.Sprintf("BO%d-EX", n))
		tx.PutOrg(nil, &o)
		a.ID = fmt.Sprintf("BA%d-EX", n)
		tx.PutApplication(&a)
	})
	w.bulk(around, func(tx *store.Tx, n int) { // versions of the same few
		tx.PutDomain(plain, plain)
		tx.PutHost(linkedHost, linkedHost)
		tx.PutContact(linked, linked)
		tx.PutPremiumName("example", &registry.PremiumName{Label: fmt.Sprint("listed", n), Class: "b", CreatePriceMinor: 1})
		tx.PutReserved("example", fmt.Sprint("kept", n), registry.ClassReserved)
		tx.PutAllocationToken(&registry.AllocationToken{SHA256: fmt.Appendf(nil, "%032d", n), TLD: "example", CreatedAt: w.now})
		tx.PutPollMessage(&registry.PollMessage{Registrar: "sponsor", At: w.now, Kind: registry.PollPurge, Object: registry.KindDomain, Key: "plain.example"})
	})
	w.bulk(min(around, mostTLDs), func(tx *store.Tx, n int) {
		other := *tld
		other.Name, other.ROID = registry.DomainName(fmt.Sprint("other", n)), registry.ROID(fmt.Sprintf("BT%d-EX", n))
		tx.PutTLD(&other)
	})
	w.bulk(min(around, mostGrants), func(tx *store.Tx, n int) {
		tx.PutDisclosureGrant(&registry.DisclosureGrant{ID: fmt.Sprint("old-", n), CertificateSHA256: fmt.Appendf(nil, "%032d", n), CreatedAt: w.now, ExpiresAt: w.now})
	})
	w.bulk(1, func(tx *store.Tx, _ int) {
		next := *tld
		for n := range min(around, mostPolicyLabels) - len(tld.Policy.ReservedLabels) {
			next.Policy.PremiumNames = append(next.Policy.PremiumNames, registry.PremiumName{Label: fmt.Sprint("dear", n), Class: "b", CreatePriceMinor: 1})
			next.Policy.ReservedLabels = append(slices.Clip(next.Policy.ReservedLabels), fmt.Sprint("own", n))
		}
		next.Rules = nil
		tx.PutTLD(&next)
	})
}

// TestWorkOfEachCommand counts the rows that each command of the log reads and writes beside ten
// objects, versions, TLDs, entries of lists and messages, and beside as many as there can be.
func TestWorkOfEachCommand(t *testing.T) {
	attempts := authorizationAttempts()
	rank := func(a attempt) int { // what ends things comes last
		return map[bool]int{strings.Contains(a.verb, "delete"): 1, a.verb == "tick" || a.verb == "clock_set": 2,
			a.verb == "periods_resume": 3}[true]
	}
	slices.SortStableFunc(attempts, func(a, b attempt) int { return rank(a) - rank(b) })
	for _, around := range []int{10, manyObjects()} {
		t.Run(fmt.Sprint(around), func(t *testing.T) {
			w := court(t, "")
			w.crowd(around)
			for i := range attempts {
				a := &attempts[i]
				if a.verb == "zone_publish" {
					continue // it brings what it writes
				}
				if a.right == rightOffline {
					continue // part of a restore, while nobody waits for an answer
				}
				s := slices.IndexFunc(senders(), func(s sender) bool { return a.right.admits(&s) })
				if w.prepareFor(a) {
					w.must(`operator outbox_hold {}`) // later attempts need it
				}
				command := w.commandOf(&senders()[s], a)
				before := w.store.Work()
				code := registry.Code(w.apply(command).GetCode())
				limit := uint64(usualRows)
				if a.verb == "disclosure_grant" {
					limit = grantRows
				}
				w.checkWork(fmt.Sprintf("%s of %s (%v)", a.verb, a.object, code), before, limit)
			}
		})
	}
}
