package publisher_test

import (
	"context"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/miekg/dns"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/registry/policy"
	"cadastre/test/size"
	"cadastre/zone/publisher"
)

// held is a set of records with its signatures, and how long resolvers may have it: since it was published first until
// its TTL has passed after the last server gave it out.
type held struct {
	rrs         []dns.RR
	sigs        []*dns.RRSIG
	text        string
	from, until time.Time
	gone        bool
}

func (h *held) String() string { return h.text }

// meets returns the span in which a resolver may have both.
func (h *held) meets(o *held) (from, until time.Time, ok bool) {
	from, until = h.from, h.until
	if o.from.After(from) {
		from = o.from
	}
	if o.until.Before(until) {
		until = o.until
	}
	return from, until, from.Before(until)
}

// caches holds everything that any resolver may have of a zone and of the parent's DS set.
type caches struct {
	tld      *registry.TLD
	ds       []*held
	keySets  []*held
	sets     map[string][]*held
	verified map[string]bool // the outcomes for signatures and keys, each computed once
}

// put notes what servers give out from now on in place of the last of the list.
func (c *caches) put(list []*held, now time.Time, next *held, delay time.Duration) []*held {
	if len(list) > 0 {
		last := list[len(list)-1]
		if !last.gone && next != nil && last.text == next.text {
			return list
		}
		if !last.gone {
			last.gone = true
			last.until = now.Add(delay + time.Duration(last.rrs[0].Header().Ttl)*time.Second)
		}
	}
	if next == nil {
		return list
	}
	next.from, next.until = now, now.AddDate(10, 0, 0)
	return append(list, next)
}

// published notes a publication.
func (c *caches) published(now time.Time, zone []dns.RR) {
	current := make(map[string]*held)
	at := func(rr dns.RR, rrtype uint16) *held {
		name := rr.Header().Name + " " + dns.TypeToString[rrtype]
		if current[name] == nil {
			current[name] = &held{}
		}
		current[name].text += rr.String() + "\n"
		return current[name]
	}
	for _, rr := range zone {
		if sig, ok := rr.(*dns.RRSIG); ok {
			h := at(rr, sig.TypeCovered)
			h.sigs = append(h.sigs, sig)
			continue
		}
		h := at(rr, rr.Header().Rrtype)
		h.rrs = append(h.rrs, rr)
	}
	delay := policy.Propagation(c.tld)
	keySet := string(c.tld.Name) + ". DNSKEY"
	c.keySets = c.put(c.keySets, now, current[keySet], delay)
	delete(current, keySet)
	for name := range c.sets {
		if current[name] == nil {
			c.sets[name] = c.put(c.sets[name], now, nil, delay)
		}
	}
	for name, h := range current {
		if len(h.sigs) > 0 { // a delegation or glue is nobody's word
			c.sets[name] = c.put(c.sets[name], now, h, delay)
		}
	}
}

// proves says whether the set bears a signature by one of the keys that is good for the whole span. With an algorithm, it must
// be of that.
func (c *caches) proves(set *held, keys []*dns.DNSKEY, algorithm uint8, from, until time.Time) bool {
	return slices.ContainsFunc(set.sigs, func(sig *dns.RRSIG) bool {
		if algorithm != 0 && sig.Algorithm != algorithm || !sig.ValidityPeriod(from) || set.gone && !sig.ValidityPeriod(until) {
			return false
		}
		return slices.ContainsFunc(keys, func(key *dns.DNSKEY) bool {
			if key.KeyTag() != sig.KeyTag || key.Algorithm != sig.Algorithm {
				return false
			}
			id := sig.Signature + key.PublicKey
			if _, known := c.verified[id]; !known {
				c.verified[id] = sig.Verify(key, set.rrs) == nil
			}
			return c.verified[id]
		})
	})
}

func keysOf(set *held) (keys []*dns.DNSKEY) {
	for _, rr := range set.rrs {
		if key, ok := rr.(*dns.DNSKEY); ok {
			keys = append(keys, key)
		}
	}
	return keys
}

// check validates every set with every DNSKEY set and every DS set that a resolver may have at the same time. That there
// is a way is what validators ask for; that there is one of each algorithm is what they may (RFC 4035 section 2.2, RFC 6840
// section 5.11).
func (c *caches) check(t *testing.T) (checked int) {
	t.Helper()
	for _, keySet := range c.keySets {
		keys := keysOf(keySet)
		for _, parent := range c.ds {
			if from, until, ok := keySet.meets(parent); ok {
				c.checkEntry(t, parent, keySet, keys, from, until)
				checked++
			}
		}
		for _, versions := range c.sets {
			for _, set := range versions {
				from, until, ok := keySet.meets(set)
				if !ok {
					continue
				}
				checked++
				for _, key := range keys {
					if !c.proves(set, keys, key.Algorithm, from, until) {
						t.Fatalf("from %s to %s a resolver may have\n%sand\n%swithout a signature of algorithm %d", from, until, set, keySet, key.Algorithm)
					}
				}
			}
		}
	}
	return checked
}

func (c *caches) checkEntry(t *testing.T, parent, keySet *held, keys []*dns.DNSKEY, from, until time.Time) {
	t.Helper()
	for _, rr := range parent.rrs {
		ds, _ := rr.(*dns.DS)
		pointed := slices.DeleteFunc(slices.Clone(keys), func(k *dns.DNSKEY) bool {
			made := k.ToDS(ds.DigestType)
			return made.KeyTag != ds.KeyTag || !strings.EqualFold(made.Digest, ds.Digest)
		})
		if !c.proves(keySet, pointed, ds.Algorithm, from, until) {
			t.Fatalf("from %s to %s a resolver may have\n%sand\n%swhich do not fit", from, until, parent, keySet)
		}
	}
}

// cachedNode is a node whose publications resolvers keep.
type cachedNode struct {
	*rollingNode
	t      *testing.T
	caches *caches
}

func (w *cachedNode) Propose(ctx context.Context, c *fsmpb.Command) (*fsmpb.Result, error) {
	result, err := w.node.Propose(ctx, c)
	if c.GetZonePublish() != nil && err == nil {
		w.caches.published(w.at, w.zoneRecords(w.t))
	}
	return result, err
}

// parentPoints gives the key a DS record at the parent, in place of what is there, and tells the registry.
func (w *cachedNode) parentPoints(k *registry.ZoneKey) {
	w.t.Helper()
	record := &dns.DNSKEY{
		Hdr:   dns.RR_Header{Name: "example.", Rrtype: dns.TypeDNSKEY, Class: dns.ClassINET},
		Flags: k.Flags(), Protocol: 3, Algorithm: k.Algorithm,
	}
	for _, published := range keysOf(w.caches.keySets[len(w.caches.keySets)-1]) {
		if published.KeyTag() == k.Tag {
			record.PublicKey = published.PublicKey
		}
	}
	w.parentHas(record.ToDS(dns.SHA256))
	w.mustPropose(w.t, &fsmpb.Command{Actor: &fsmpb.Actor{Kind: fsmpb.ActorKind_ACTOR_KIND_OPERATOR, Id: "op"},
		Body: &fsmpb.Command_ZoneKeyDsSeen{ZoneKeyDsSeen: &fsmpb.ZoneKeyDSSeen{Tld: "example", Id: k.ID}}})
}

// hours lets time pass. A parent follows three hours after a key is ready.
func (w *cachedNode) hours(count int) {
	w.t.Helper()
	for range count {
		for _, k := range w.zoneKeys(w.t) {
			if k.State == registry.KeyReady && k.DSSeenAt.IsZero() && !w.at.Before(k.StateAt.Add(3*time.Hour)) {
				w.parentPoints(&k)
			}
		}
		w.at = w.at.Add(time.Hour)
		w.mustPropose(w.t, &fsmpb.Command{Actor: &fsmpb.Actor{Kind: fsmpb.ActorKind_ACTOR_KIND_SYSTEM, Id: "ticker"}, Body: &fsmpb.Command_Tick{Tick: &fsmpb.Tick{}}})
		w.settleKeys()
	}
}

// settleKeys moves keys and publishes in turns until there is nothing to do.
func (w *cachedNode) settleKeys() {
	w.t.Helper()
	for moved := true; moved; {
		var err error
		if moved, err = w.keeper.Step(context.Background()); err != nil {
			w.t.Fatal(err)
		}
		w.settle(w.t)
	}
}

func newCachedNode(t *testing.T, signing registry.SigningPolicy) *cachedNode {
	t.Helper()
	w := &cachedNode{rollingNode: newRollingNode(t, signing), t: t}
	w.caches = &caches{tld: &registry.TLD{Name: "example", Policy: *w.policy}, sets: make(map[string][]*held), verified: make(map[string]bool)}
	logger := slog.New(slog.DiscardHandler)
	w.pub = publisher.New(w, w.node, publisher.NewKeyring(w.store), logger)
	w.keeper = publisher.NewKeeper(publisher.KeeperConfig{Proposer: w.node, Viewer: w.node, Custody: w.store, Logger: logger})
	w.raiseLevel(t)
	for i := range 8 {
		w.addDelegation(t, fmt.Sprintf("d%d", i))
		w.secure(t, fmt.Sprintf("d%d.example", i))
	}
	w.settleKeys()
	for _, k := range w.zoneKeys(t) {
		if k.Role.IsEntryPoint() {
			w.parentPoints(&k)
		}
	}
	w.settleKeys()
	return w
}

// setPolicy changes the policy of the TLD.
func (w *cachedNode) setPolicy(change func(p *registry.TLDPolicy)) {
	w.t.Helper()
	change(w.policy)
	w.sign(w.t, w.policy.Signing)
	w.caches.tld = &registry.TLD{Name: "example", Policy: *w.policy}
	w.parentHas(dns.Copy(w.caches.ds[len(w.caches.ds)-1].rrs[0]))
	w.settleKeys()
}

// parentHas puts a DS record in place of what the parent has.
func (w *cachedNode) parentHas(ds dns.RR) {
	ds.Header().Ttl = uint32(policy.DSTTL(w.caches.tld).Seconds())
	w.caches.ds = w.caches.put(w.caches.ds, w.at, &held{rrs: []dns.RR{ds}, text: ds.String() + "\n"}, policy.Propagation(w.caches.tld))
}

// begin makes successors of the active keys of the roles.
func (w *cachedNode) begin(algorithm uint8, roles ...registry.KeyRole) {
	w.t.Helper()
	w.roll(w.t, algorithm, false, roles...)
}

// TestRolloversLeaveNoCacheBehind takes a zone through rollovers of every kind and validates all that resolvers may have
// meanwhile, in every combination.
func TestRolloversLeaveNoCacheBehind(t *testing.T) {
	split := registry.SigningPolicy{Denial: registry.DenialNSEC3, OptOut: true, Layout: registry.LayoutSplit}
	longKeySet := split
	longKeySet.DNSKEYTTLSeconds = 86400
	csk := registry.SigningPolicy{Denial: registry.DenialNSEC}
	tests := []struct {
		name    string
		signing registry.SigningPolicy
		roll    func(w *cachedNode)
	}{
		{"ZSK", split, func(w *cachedNode) { w.begin(13, registry.KeyZSK) }},
		{"KSK", split, func(w *cachedNode) { w.begin(13, registry.KeyKSK) }},
		{"KSK and ZSK at once", split, func(w *cachedNode) { w.begin(13, registry.KeyKSK, registry.KeyZSK) }},
		{"ZSK while the parent is waited for", split, func(w *cachedNode) { w.begin(13, registry.KeyKSK); w.hours(3); w.begin(13, registry.KeyZSK) }},
		{"algorithm of KSK and ZSK", split, func(w *cachedNode) { w.begin(15, registry.KeyKSK, registry.KeyZSK) }},
		{"ZSK after a shorter TTL of the DNSKEY set", longKeySet, func(w *cachedNode) {
			w.setPolicy(func(p *registry.TLDPolicy) { p.Signing.DNSKEYTTLSeconds = 600 })
			w.begin(13, registry.KeyZSK)
		}},
		{"KSK after a shorter TTL at the parent", split, func(w *cachedNode) {
			w.setPolicy(func(p *registry.TLDPolicy) { p.Signing.DSTTLSeconds = 600 })
			w.begin(13, registry.KeyKSK)
		}},
		{"ZSK after shorter TTLs of domains", split, func(w *cachedNode) {
			seconds := uint32(172800)
			w.asRegistrar(w.t, &fsmpb.Command{Body: &fsmpb.Command_DomainUpdate{DomainUpdate: &fsmpb.DomainUpdate{
				Name: "d0.example", Ttls: []*fsmpb.TTL{{Type: "DS", Seconds: &seconds}},
			}}})
			w.hours(1)
			w.setPolicy(func(p *registry.TLDPolicy) {
				for _, of := range []registry.RecordType{registry.RecordNS, registry.RecordDS, registry.RecordA, registry.RecordAAAA} {
					p.TTLBounds = append(p.TTLBounds, registry.TTLBounds{Type: of, Min: 600, Max: 3600})
				}
			})
			w.begin(13, registry.KeyZSK)
		}},
		{"ZSK with a TTL that registrars do not choose", split, func(w *cachedNode) {
			w.setPolicy(func(p *registry.TLDPolicy) {
				for _, of := range []registry.RecordType{registry.RecordNS, registry.RecordDS, registry.RecordA, registry.RecordAAAA} {
					p.TTLBounds = append(p.TTLBounds, registry.TTLBounds{Type: of, Default: 259200})
				}
			})
			w.hours(1)
			w.begin(13, registry.KeyZSK)
		}},
		{"CSK", csk, func(w *cachedNode) { w.begin(13, registry.KeyCSK) }},
		{"algorithm of a CSK", csk, func(w *cachedNode) { w.begin(15, registry.KeyCSK) }},
		{"algorithm and back", csk, func(w *cachedNode) { w.begin(15, registry.KeyCSK); w.hours(200); w.begin(13, registry.KeyCSK) }},
	}
	for _, test := range size.Sample(4, tests) {
		t.Run(test.name, func(t *testing.T) {
			w := newCachedNode(t, test.signing)
			before := w.states(t)
			w.hours(30)
			test.roll(w)
			w.hours(200)
			if after := w.states(t); strings.Count(after, "active") != strings.Count(before, "active") || strings.Count(after, ",") != strings.Count(before, ",") {
				t.Errorf("the keys went from %q to %q", before, after)
			}
			checked := w.caches.check(t)
			t.Logf("%d DS sets, %d DNSKEY sets, %d pairs", len(w.caches.ds), len(w.caches.keySets), checked)
			if len(w.caches.keySets) < 3 {
				t.Errorf("there were only %d DNSKEY sets", len(w.caches.keySets))
			}
		})
	}
}
