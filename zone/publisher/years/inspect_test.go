package years_test

import (
	"time"

	"github.com/miekg/dns"

	"cadastre/store"
	"cadastre/zone/caches"
)

// inspect looks at the zone when its leader has nothing left to do.
func (z *zone) inspect() {
	w := z.w
	var dirty, published int
	w.view(func(tx *store.ReadTx) {
		dirty, published = len(tx.Dirty(z.name, 10)), int(tx.ZoneState(z.name).Publications)
	})
	if dirty > 0 || published == 0 {
		w.fail("%s is not published: %d names wait\n%s", z.name, dirty, w.describe())
	}
	z.delegates()
	z.endures()
	if w.step%40 == 0 {
		z.askAll()
	}
}

// delegates sees that the zone delegates the domains that it should, and no others.
func (z *zone) delegates() {
	want := make(map[string]int)
	for _, d := range z.domains() {
		if d.IsDelegated() {
			want[string(d.Name)+"."] = len(d.NameServers)
		}
	}
	for owner := range z.Owners {
		if z.IsCut(owner) && want[owner] == 0 {
			z.w.fail("%s is delegated, but should not be", owner)
		}
	}
	for name, servers := range want {
		if got := len(z.Set(name, dns.TypeNS)); got != servers {
			z.w.fail("%s has %d name servers in the zone, want %d", name, got, servers)
		}
	}
}

// endures sees that signatures outlast all caches, and that proofs of absence live no longer than
// the SOA record says (RFC 9077).
func (z *zone) endures() {
	now := z.w.at
	soa := z.Set(z.apex(), dns.TypeSOA)[0].(*dns.SOA)
	for _, owners := range []map[string][]caches.Record{z.Owners, z.Hashed} {
		for _, records := range owners {
			for _, r := range records {
				switch rr := r.RR.(type) {
				case *dns.RRSIG:
					if last := caches.LastSafe(rr, now, z.propagation()); last.Before(now.Truncate(time.Second)) {
						z.w.fail("since %s caches may have a signature beyond its end: %s", last, rr)
					}
				case *dns.NSEC, *dns.NSEC3:
					if rr.Header().Ttl > min(soa.Minttl, soa.Hdr.Ttl) {
						z.w.fail("a proof of absence lives longer than the SOA record says: %s\n%s", rr, soa)
					}
				}
			}
		}
	}
}
