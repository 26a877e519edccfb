package zones

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/miekg/dns"

	"cadastre/test/await"
	"cadastre/test/zonecheck"
	"cadastre/zone/caches"
)

type zone struct {
	policy
	pause pause
	// served is the latest transfer, and copies are those that secondaries may have, the oldest first.
	served []dns.RR
	copies [][]dns.RR
	// ds is what the parent has.
	ds        []dns.RR
	published *caches.Zone
	caches    *caches.Model
	// excuses tell the failures of validation that the manual announces.
	excuses []func(caches.Fault) bool
	// listed has the keys of the last look, and known all that were ever listed, the oldest first.
	listed, known []key
	// lost has the tags of deleted keys. Without its signing key, a zone is stuck.
	lost    map[uint16]bool
	isStuck bool
	// kept are the keys that a restore has found beside the active ones. They stay until the operator has
	// confirmed the parent's key.
	kept          []key
	isUnconfirmed bool
}

func (s *story) newZone(name string) *zone {
	z := &zone{pause: newPause(), published: caches.NewZone(name + "."), lost: map[uint16]bool{}, policy: policy{
		name: name, layout: pick(s, "csk", "ksk-zsk", "ksk-zsk"), denial: s.anyDenial(), ttls: [4]int{pick(s, 3600, 86400, 172800), 3600, 3600, 0},
		signatureFor: [2]int{14, 7}, servers: []string{"a.nic.example"},
	}}
	z.caches = caches.New(z.published, s.now, func(f caches.Fault) {
		if slices.ContainsFunc(z.excuses, func(excuse func(caches.Fault) bool) bool { return excuse(f) }) {
			s.counts["announced failures"]++
			return
		}
		s.t.Fatalf("%s: a resolver cannot validate (algorithm %d, another would do: %t)\n%s\nwith\n%s\n%s",
			stamp(s.now), f.Algorithm, f.HasOtherWay, describe(f.Set), describe(f.KeySet), s.MustCLI("key", "list", name))
	})
	z.caches.IsLost = func(k *dns.DNSKEY) bool { return z.lost[k.KeyTag()] }
	return z
}

func describe(v *caches.Version) string {
	var signers []uint16
	for _, sig := range v.Sigs {
		signers = append(signers, sig.KeyTag)
	}
	return fmt.Sprintf("%s %v signed by %v, served from %s, cached until %s", v.Name, keyTags(v.RRs), signers, stamp(v.From), stamp(v.Until))
}

func keyTags(rrs []dns.RR) (tags []uint16) {
	for _, rr := range rrs {
		switch rr := rr.(type) {
		case *dns.DNSKEY:
			tags = append(tags, rr.KeyTag())
		case *dns.DS:
			tags = append(tags, rr.KeyTag)
		}
	}
	return tags
}

// settle sets the registry's clock, which returns when all that is due has been published.
func (s *story) settle() {
	r := s.CLI("clock", "set", stamp(s.now))
	if r.Code != 0 && !strings.Contains(r.Stderr, "is not on the leader") {
		s.t.Fatalf("the clock is not set: %s", r.Stderr)
	}
}

// look holds both zones to all rules, on each node in turn.
func (s *story) look() {
	if s.isSeen {
		return
	}
	s.looks, s.isSeen = s.looks+1, true
	address := s.nodes[s.looks%len(s.nodes)].DNS
	s.settle()
	s.readAll()
	for _, z := range s.zones {
		if z.pause.mayEnd(s.now) {
			z.pause.end(s.now)
			s.counts["pauses that end by themselves"]++
		}
		s.counts["withheld names"] += len(z.pause.withheld)
	}
	wanted, served := s.wanted(), map[*zone][]dns.RR{}
	await.NoError(s.t, timeout, stamp(s.now)+": the zones are as EPP says", func() (err error) {
		for _, z := range s.zones {
			z.listed = s.keys(z)
		}
		for _, status := range ask[[]zonecheck.Status](s, "zone", "status") {
			z := s.zoneOf("a." + status.TLD)
			if served[z], err = zonecheck.Transfer(address, new(dns.Msg).SetAxfr(z.name+".")); err != nil {
				return err
			}
			if err := z.compare(status, served[z], wanted[z]); err != nil {
				return fmt.Errorf("%s: %w", z.name, err)
			}
		}
		return s.zones[1].hasSeen(served[s.zones[0]])
	})
	for _, z := range s.zones {
		z.served = served[z]
		if err := zonecheck.Verify(zonecheck.File(z.served), s.now); err != nil {
			s.t.Fatalf("%s: %v", z.name, err)
		}
		s.checkSerial(z, address)
		s.checkCaches(z)
		for _, k := range z.kept {
			if !slices.Contains(z.published.KeyTags(), k.Tag) {
				s.t.Fatalf("%s: key %d is not published, and nobody has confirmed the parent's\n%s", stamp(s.now), k.Tag, s.MustCLI("key", "list", z.name))
			}
		}
	}
}

// hasSeen fails until a zone has noted the DS records in the zone above. Setting the clock does not wait for that.
func (z *zone) hasSeen(parent []dns.RR) error {
	tags := keyTags(slices.DeleteFunc(slices.Clone(parent), func(rr dns.RR) bool { return rr.Header().Name != z.name+"." }))
	for _, k := range z.listed {
		if slices.Contains(tags, k.Tag) && k.DSSeenAt.IsZero() && k.State != "restored" && !z.isUnconfirmed {
			return fmt.Errorf("%s has not seen the DS record of key %d", z.name, k.Tag)
		}
	}
	return nil
}

// record is one that follows from names and policies. Of a DS record it has the key tag.
type record struct {
	owner, kind, data string
	ttl               int
}

type records map[record]bool

func (rs records) add(owner, kind string, ttl int, data ...string) {
	for _, d := range data {
		if d != "" {
			rs[record{owner, kind, d, ttl}] = true
		}
	}
}

func (rs records) at(owner string, kinds ...string) records {
	found := maps.Clone(rs)
	maps.DeleteFunc(found, func(r record, _ bool) bool { return r.owner != owner || !slices.Contains(kinds, r.kind) })
	return found
}

func recordsOf(rrs []dns.RR) records {
	rs := records{}
	for _, rr := range rrs {
		h := rr.Header()
		owner := strings.TrimSuffix(h.Name, ".")
		switch h.Rrtype {
		case dns.TypeNS, dns.TypeA, dns.TypeAAAA, dns.TypeDS:
			if h.Rrtype != dns.TypeDS || owner != "co.example" { // the model of caches judges that
				rs.add(owner, dns.TypeToString[h.Rrtype], int(h.Ttl), strings.TrimSuffix(dns.Field(rr, 1), "."))
			}
		}
	}
	return rs
}

func (s *story) wanted() map[*zone]records {
	parent, child := s.zones[0], s.zones[1]
	wanted := map[*zone]records{parent: {}, child: {}}
	wanted[parent].add(child.name, "NS", parent.ttls[1], child.servers...)
	for _, z := range s.zones {
		wanted[z].add(z.name, "NS", z.ttls[0], z.servers...)
		for _, server := range z.servers {
			if z == parent {
				wanted[parent].add(server, "A", parent.ttls[0], apexAddress(server))
			} else if !slices.Contains(parent.servers, server) {
				wanted[parent].add(server, "A", parent.ttls[1], apexAddress(server))
			}
		}
	}
	for name, d := range s.domains {
		if z := s.zoneOf(name); d.isDelegated() {
			wanted[z].add(name, "NS", z.ttls[1], d.Servers...)
			wanted[z].add(name, "DS", z.ttls[1], d.KeyTags...)
			for _, server := range d.Servers {
				if in := s.zoneOf(server); in != nil {
					wanted[in].add(server, "A", in.ttls[1], s.hosts[server]...)
				}
			}
		}
	}
	s.addWithheld(wanted)
	for name, d := range s.domains {
		if z := s.zoneOf(name); z.parks && d.isLive() && !d.isDelegated() && !z.pause.withheld[name] {
			for _, owner := range []string{name, "www." + name} {
				if len(wanted[z].at(owner, "A")) == 0 {
					wanted[z].add(owner, "A", 300, parkingAddress)
				}
			}
		}
	}
	return wanted
}

// addWithheld adds the NS and DS records that withheld names had, and the glue that no other name needs.
func (s *story) addWithheld(wanted map[*zone]records) {
	for _, z := range s.zones {
		for name := range z.pause.withheld {
			for r := range recordsOf(z.served).at(name, "NS", "DS") {
				wanted[z][r] = true
				if in := s.zoneOf(r.data); in != nil && len(wanted[in].at(r.data, "A")) == 0 {
					maps.Copy(wanted[in], recordsOf(in.served).at(r.data, "A"))
				}
			}
		}
	}
}

func (z *zone) compare(status zonecheck.Status, served []dns.RR, wanted records) error {
	if serialOf(served) != status.Serial || !status.HasWholeChain() || (status.Waiting > 0 && status.HeldSince == "" && !z.isStuck) {
		return fmt.Errorf("serial %d is served, and the status is %+v", serialOf(served), status)
	}
	if z.isStuck {
		return nil
	}
	have := recordsOf(served)
	if lacks, extra := without(wanted, have), without(have, wanted); len(lacks)+len(extra) > 0 {
		return fmt.Errorf("it lacks %v and has too much: %v; withheld are to be %v", lacks, extra, names(z.pause.withheld))
	}
	if (status.HeldSince != "") != (len(z.pause.withheld) > 0) {
		return fmt.Errorf("the status is %+v; withheld are to be %v", status, names(z.pause.withheld))
	}
	return nil
}

func without[K comparable](all, others map[K]bool) (rest []K) {
	for k := range all {
		if !others[k] {
			rest = append(rest, k)
		}
	}
	return rest
}

func serialOf(rrs []dns.RR) uint32 { return rrs[0].(*dns.SOA).Serial }

func setOf(rrs []dns.RR) map[string]bool {
	set := map[string]bool{}
	for _, rr := range rrs {
		set[rr.String()] = true
	}
	return set
}

// checkSerial requires that a serial stands for one content and grows (RFC 1982), and that IXFR brings
// the last copy and an older one up to date.
func (s *story) checkSerial(z *zone, address string) {
	if len(z.copies) > 0 {
		last := z.copies[len(z.copies)-1]
		switch growth := int32(serialOf(z.served) - serialOf(last)); {
		case growth == 0 && maps.Equal(setOf(last), setOf(z.served)):
			return
		case growth <= 0:
			s.t.Fatalf("%s: %s has changed, and serial %d follows %d", stamp(s.now), z.name, serialOf(z.served), serialOf(last))
		}
		s.checkIXFR(z, address, last)
		if older := z.copies[s.looks%len(z.copies)]; int32(serialOf(z.served)-serialOf(older)) > 0 {
			s.checkIXFR(z, address, older)
		}
	}
	z.copies = append(z.copies, z.served)
}

func (s *story) checkIXFR(z *zone, address string, old []dns.RR) {
	answer, err := zonecheck.Transfer(address, new(dns.Msg).SetIxfr(z.name+".", serialOf(old), ".", "."))
	s.require(err)
	if serialOf(answer) != serialOf(z.served) {
		s.counts["transfers of a later serial"]++ // the next look compares that one
		return
	}
	have := setOf(answer)
	if len(answer) > 1 && answer[1].Header().Rrtype == dns.TypeSOA {
		s.counts["incremental transfers"]++
		have = setOf(old)
		adds := true
		for _, rr := range answer[1:] {
			if adds = adds != (rr.Header().Rrtype == dns.TypeSOA); have[rr.String()] == adds {
				s.t.Fatalf("the IXFR from %d adds what is there, or removes what is not: %s", serialOf(old), rr)
			}
			have[rr.String()] = adds
		}
		maps.DeleteFunc(have, func(_ string, isThere bool) bool { return !isThere })
	}
	if want := setOf(z.served); !maps.Equal(have, want) {
		s.t.Fatalf("after the IXFR from %d, %s lacks %q and has too much: %q", serialOf(old), z.name, without(want, have), without(have, want))
	}
}

func (s *story) checkCaches(z *zone) {
	type owner struct {
		name     string
		isHashed bool
	}
	packed := map[owner][]byte{}
	for _, rr := range z.served {
		sig, isSig := rr.(*dns.RRSIG)
		at := owner{rr.Header().Name, rr.Header().Rrtype == dns.TypeNSEC3 || (isSig && sig.TypeCovered == dns.TypeNSEC3)}
		wire := make([]byte, dns.Len(rr))
		length, err := dns.PackRR(rr, wire, 0, nil, false)
		s.require(err)
		packed[at] = append(packed[at], wire[:length]...)
	}
	clear(z.published.Owners)
	clear(z.published.Hashed)
	for at, wire := range packed {
		s.require(z.published.Put(at.name, at.isHashed, wire))
	}
	z.caches.Look(s.now, propagation)
	delay := time.Duration(0) // the operator confirms a DS record when all servers of the root have it
	if parent := s.zones[0]; z != parent {
		z.ds, delay = parent.published.Set(z.name+".", dns.TypeDS), propagation
	}
	z.caches.PutDS(z.ds, s.now, delay)
}
