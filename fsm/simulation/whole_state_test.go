package simulation_test

import (
	"bytes"
	"context"
	"net/netip"
	"reflect"
	"slices"
	"strings"

	gocmp "github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"

	"github.com/miekg/dns"

	"cadastre/escrow"
	"cadastre/query/check"
	"cadastre/registry"
	"cadastre/store"
	"cadastre/zone"
)

// checkObjects runs the parts of `cadastre check` that do not grow with the past.
func (w *world) checkObjects() { w.runCheck(check.PartLedger, check.PartHash) }

func (w *world) runCheck(skip ...check.Part) {
	w.view(func(tx *store.ReadTx) {
		must(0, check.Run(context.Background(), tx, check.Options{Skip: skip}, func(p check.Problem) {
			w.books.fail(invariant(p.Kind), "", "%s", p.String())
		}))
	})
}

// checkEverything is for the end of a world.
func (w *world) checkEverything() {
	w.runCheck()
	w.checkZones()
	w.view(func(tx *store.ReadTx) {
		w.checkHistory(tx)
		w.checkErasures(tx)
		if tx.FeatureLevel() >= registry.LevelEvents && tx.IsAuditComplete() {
			all := follow(tx, &registry.Person{}, 7)
			w.checkFeed(tx, all)
			w.checkReports(tx, all)
		}
		w.checkClosedMonths(tx)
		w.checkTaxes(tx)
		w.checkBankPayments(tx)
		w.checkCustomersMoney(tx)
		for _, tld := range tx.TLDs() {
			w.checkDeposit(tx, tld)
		}
	})
	w.checkRestoreBeforeSale()
	w.checkRebuilt(w.index%2 == 0)
	w.checkEnding()
}

// checkHistory compares the store with the copy that was made by following the history.
func (w *world) checkHistory(tx *store.ReadTx) {
	var domains []*registry.Domain
	var hosts []*registry.Host
	var contacts []*registry.Contact
	tx.EachDomain(func(d *registry.Domain) bool { domains = append(domains, d); return true })
	tx.EachHost(func(h *registry.Host) bool { hosts = append(hosts, h); return true })
	isFormerName := func(h *registry.Host) bool { // a host that is moving stands under both names for some ticks
		_, name, _ := tx.ROID(h.ROID)
		return name != string(h.Name)
	}
	hosts, followed := slices.DeleteFunc(hosts, isFormerName), slices.DeleteFunc(slices.Clone(w.is.hosts.rows), isFormerName)
	tx.EachContactFrom("", "", func(c *registry.Contact) bool { contacts = append(contacts, c); return true })
	if !sameRows(domains, w.is.domains.rows) || !sameRows(hosts, followed) || !sameRows(contacts, w.is.contacts.rows) {
		w.books.fail(history, "", "a domain, host or contact has changed without a version: %s",
			gocmp.Diff([]any{w.is.domains.rows, followed, w.is.contacts.rows}, []any{domains, hosts, contacts}, cmpopts.EquateComparable(netip.Addr{})))
	}
}

func sameRows[T any](a, b []*T) bool {
	return len(a) == len(b) && (len(a) == 0 || reflect.DeepEqual(a, b) || sameElements(a, b))
}

// digestBytes is how long the digest of a DS record is, by its type (RFC 4034, RFC 4509, RFC 6605).
// Name servers do not load a zone with another length.
func digestBytes(digestType uint8) int { return map[uint8]int{1: 20, 2: 32, 4: 48}[digestType] }

// checkZones writes each published zone as text and reads it again.
func (w *world) checkZones() {
	w.view(func(tx *store.ReadTx) {
		for _, tld := range tx.TLDs() {
			w.checkParking(tx, tld)
			var text strings.Builder
			tx.EachPublished(tld.Name, func(owner store.OwnerRecords) bool {
				records, err := zone.Unpack(owner.RRs)
				if err != nil {
					w.books.fail(zones, "", "the records of %s cannot be read: %v", owner.Owner, err)
				}
				for _, rr := range records {
					text.WriteString(rr.String() + "\n")
				}
				return true
			})
			parser := dns.NewZoneParser(strings.NewReader(text.String()), "", "")
			for rr, more := parser.Next(); more; rr, more = parser.Next() {
				if ds, is := rr.(*dns.DS); is && digestBytes(ds.DigestType) != 0 && len(ds.Digest) != 2*digestBytes(ds.DigestType) {
					w.books.fail(zones, "", "no name server loads %v", ds)
				}
			}
			if err := parser.Err(); err != nil {
				w.books.fail(zones, "", "the zone %s does not parse: %v", tld.Name, err)
			}
		}
	})
}

// checkDeposit writes a full deposit and checks it as an escrow agent would.
func (w *world) checkDeposit(tx *store.ReadTx, tld *registry.TLD) {
	services := escrow.Services{Objects: []string{"urn:ietf:params:xml:ns:domain-1.0", "urn:ietf:params:xml:ns:host-1.0", "urn:ietf:params:xml:ns:contact-1.0"}}
	request := &escrow.Request{TLD: tld.Name, Type: escrow.Full, AllRegistrars: true, EPP: services}
	var deposit bytes.Buffer
	if _, err := escrow.Write(context.Background(), tx, request, &deposit); err != nil {
		w.books.fail(deposits, "", "the deposit of %s cannot be written: %v", tld.Name, err)
		return
	}
	report := must(escrow.Verify(&deposit, escrow.NewFileName(request, tx.Now()), ""))
	for _, finding := range report.Findings {
		isExpired := func(d *registry.Domain) bool {
			return !d.ExpiresAt.After(tx.Now()) && strings.Contains(finding.Text, " "+string(d.Name)+" expired")
		}
		if allowed("expired name in a deposit", finding.Code == "DOMAIN_HAS_INVALID_EXDATE" && slices.ContainsFunc(w.is.domains.rows, isExpired)) {
			continue
		}
		w.books.fail(deposits+invariant(" "+finding.Code), "", "the deposit of %s: %s", tld.Name, finding.Text)
	}
}
