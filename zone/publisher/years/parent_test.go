package years_test

import (
	"context"
	"encoding/base64"
	"errors"
	"slices"
	"time"

	"github.com/miekg/dns"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
)

const hour, day = time.Hour, 24 * time.Hour

// parent is the zone above a TLD and who runs it.
type parent struct {
	z  *zone
	ds []dns.RR
	// changedAt is since when it has that set.
	changedAt time.Time
	// follows is set if it takes the DS set from the zone's CDS records; if not, an operator sends
	// it.
	follows bool
	// busy is set if a change is on its way.
	busy bool
}

func newParent(z *zone) *parent { return &parent{z: z, follows: z.w.chance(2)} }

// tags lists the keys that it points to.
func (p *parent) tags() (tags []uint16) {
	for _, rr := range p.ds {
		tags = append(tags, rr.(*dns.DS).KeyTag)
	}
	return tags
}

// put has all of its servers give out another DS set from now on.
func (p *parent) put(rrs []dns.RR) {
	for _, rr := range rrs {
		rr.Header().Ttl = 86400
		if s := p.z.policy.Signing.DSTTLSeconds; s > 0 {
			rr.Header().Ttl = s
		}
	}
	if !sameDS(rrs, p.ds) {
		p.changedAt = p.z.w.at
	}
	p.ds = rrs
	p.z.w.in(10*time.Minute, func() {}) // the keeper asks that often
	p.z.w.note("%s: the parent points to %v", p.z.name, p.tags())
	p.z.caches.PutDS(rrs, p.z.w.at, p.z.propagation())
}

// dnskey makes the record of a key from its parts.
func dnskey(z *zone, k *registry.ZoneKey) *dns.DNSKEY {
	return &dns.DNSKEY{
		Hdr:   dns.RR_Header{Name: z.apex(), Rrtype: dns.TypeDNSKEY, Class: dns.ClassINET, Ttl: 3600},
		Flags: k.Flags(), Protocol: 3, Algorithm: k.Algorithm, PublicKey: base64.StdEncoding.EncodeToString(k.PublicKey),
	}
}

// dsOf returns the DS set that points to a key alone.
func dsOf(z *zone, k *registry.ZoneKey) []dns.RR { return []dns.RR{dnskey(z, k).ToDS(dns.SHA256)} }

// pointsTo reports whether it has the DS record of a key.
func (p *parent) pointsTo(k *registry.ZoneKey) bool {
	want := dnskey(p.z, k).ToDS(dns.SHA256)
	return slices.ContainsFunc(p.ds, func(rr dns.RR) bool { return rr.(*dns.DS).Digest == want.Digest })
}

// wanted returns the DS set that it should have, nil if it may stay: what the zone's CDS records
// say, or what "cadastre key ds" prints.
func (p *parent) wanted() (rrs []dns.RR) {
	if p.follows {
		for _, rr := range p.z.Set(p.z.apex(), dns.TypeCDS) {
			ds := rr.(*dns.CDS).DS
			ds.Hdr.Rrtype = dns.TypeDS
			rrs = append(rrs, &ds)
		}
		return rrs
	}
	for _, state := range []registry.KeyState{registry.KeyReady, registry.KeyActive} {
		for _, k := range p.z.keys() {
			isEarly := state == registry.KeyActive && k.Replaces == "" && k.AnnouncedAt.IsZero() // as the command says
			awaitsRetirement := k.IsSuccessor() && !k.DSLeftAt.IsZero() && p.z.w.vault.isLost(k.ID)
			if k.Role.IsEntryPoint() && k.State == state && !isEarly && !awaitsRetirement {
				rrs = append(rrs, dsOf(p.z, &k)...)
			}
		}
		if len(rrs) > 0 {
			return rrs
		}
	}
	return nil
}

// restore has the parent go back to an older state of its zone, unless the key is out of the way by
// now.
func (p *parent) restore(before []dns.RR) {
	for _, k := range p.z.keys() {
		if k.InDNSKEYSet() && sameDS(before, dsOf(p.z, &k)) && !p.z.leaving {
			p.z.w.note("%s: the parent goes back", p.z.name)
			p.put(before)
		}
	}
}

func sameDS(a, b []dns.RR) bool {
	digest := func(rr dns.RR) string { return rr.(*dns.DS).Digest }
	has := func(list []dns.RR, rr dns.RR) bool {
		return slices.ContainsFunc(list, func(o dns.RR) bool { return digest(o) == digest(rr) })
	}
	return len(a) == len(b) && !slices.ContainsFunc(a, func(rr dns.RR) bool { return !has(b, rr) })
}

// look has the parent, or the operator who deals with it, see whether its DS set should change. It
// takes its time.
func (p *parent) look() {
	w := p.z.w
	want := p.wanted()
	if !p.z.isSigned() || p.z.leaving || p.busy || len(want) == 0 || sameDS(want, p.ds) {
		return
	}
	p.busy = true
	delay := time.Duration(1+w.random.IntN(72)) * hour
	if w.chance(8) {
		delay += time.Duration(w.random.IntN(40)) * day
	}
	w.in(delay, func() {
		p.busy = false
		if want := p.wanted(); len(want) > 0 && !p.z.leaving { // by now it may be another
			before := p.ds
			p.put(want)
			if p.z.policy.Signing.ParentServer != "" && len(before) > 0 && w.chance(10) {
				w.in(time.Duration(1+w.random.IntN(48))*hour, func() { p.restore(before) })
			}
		}
	})
}

// tell has the operator say what all servers of the parent have.
func (p *parent) tell() {
	if p.z.policy.Signing.ParentServer != "" {
		return
	}
	if p.z.w.at.Sub(p.changedAt) < p.z.propagation() {
		return
	}
	for _, k := range p.z.keys() {
		if (k.State != registry.KeyReady && k.State != registry.KeyActive) || !k.Role.IsEntryPoint() || !k.DSSeenAt.IsZero() || !p.pointsTo(&k) {
			continue
		}
		others := slices.ContainsFunc(p.ds, func(rr dns.RR) bool { return rr.(*dns.DS).Algorithm != k.Algorithm })
		if k.State == registry.KeyReady && others {
			continue // the manual says: once the parent has none of another algorithm any more
		}
		p.say(&k)
	}
}

// say has the operator say that it points to a key.
func (p *parent) say(k *registry.ZoneKey) {
	err := p.z.w.do(&fsmpb.Command{Body: &fsmpb.Command_ZoneKeyDsSeen{ZoneKeyDsSeen: &fsmpb.ZoneKeyDSSeen{Tld: string(p.z.name), Id: k.ID}}})
	p.z.w.note("%s: key ds-seen %d: %v", p.z.name, k.Tag, err)
}

var errNoAnswer = errors.New("no answer")

// askParent answers the keeper's question for the DS set.
func (w *world) askParent(_ context.Context, _ string, tld *registry.TLD, keys []registry.ZoneKey) (ids []string, ttlSeconds uint32, err error) {
	if w.chance(10) {
		return nil, 0, errNoAnswer
	}
	z := w.zone(string(tld.Name))
	for i := range keys {
		if z.parent.pointsTo(&keys[i]) {
			ids = append(ids, keys[i].ID)
		}
	}
	if len(ids) == 0 && len(z.parent.ds) > 0 {
		return []string{""}, 0, nil // it points to a key that is not known any more
	}
	return ids, 0, nil
}
