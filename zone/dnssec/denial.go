package dnssec

import (
	"bytes"
	"fmt"
	"maps"
	"slices"

	"github.com/miekg/dns"

	"cadastre/registry"
	"cadastre/registry/policy"
	"cadastre/zone"
)

// linkChain brings the denial chains in step with the nodes: names that enter or leave them, changed lists of types, and
// the neighbours before them. The NSEC records come first: those of neighbours make their owners part of the publication, which
// are then to have their place in a chain of NSEC3 records too.
func (b *builder) linkChain() error {
	for _, kind := range []registry.Denial{registry.DenialNSEC, registry.DenialNSEC3} {
		if b.chains[kind] == nil && !b.hasRows(kind) {
			continue
		}
		if err := b.linkOne(kind); err != nil {
			return err
		}
	}
	return b.dropOldChain()
}

// linkOne is linkChain for one chain.
func (b *builder) linkOne(kind registry.Denial) error {
	edits := chainEdits{types: make(map[string][]uint16), names: make(map[string]registry.DomainName), moved: make(map[string]bool)}
	for _, n := range b.nodes {
		b.place(n, kind, &edits)
	}
	chain := b.chains[kind]
	if chain != nil {
		chain.edit(edits.added, edits.removed)
	}
	for _, key := range edits.removed {
		if err := b.unlink(key, edits.names[string(key)]); err != nil {
			return err
		}
	}
	if chain == nil {
		return nil
	}
	// What a search learns of a stretch without rows serves for those that lie between: backwards from the last, forwards from the first.
	changed := slices.SortedFunc(slices.Values(slices.Concat(edits.added, edits.removed)), bytes.Compare)
	for _, key := range slices.Backward(changed) {
		edits.touch(chain.before(key))
	}
	for _, key := range b.req.ChainKeys {
		if registry.Denial(key[0]) == kind && !chain.removed[string(key)] {
			edits.touch(key)
		}
	}
	// In a complete chain each record has its successor already, unless that comes or goes now.
	complete := b.req.Announce && kind == b.denial()
	for _, key := range slices.Sorted(maps.Keys(edits.types)) {
		if err := b.relink([]byte(key), edits.types[key], edits.names[key], complete && !edits.moved[key]); err != nil {
			return err
		}
	}
	return nil
}

// hasRows says whether the zone has a chain of the kind by now, or what is left of one: its last row, since it goes from the front.
func (b *builder) hasRows(denial registry.Denial) bool {
	at, _, found := b.view.ChainBefore(b.req.TLD.Name, []byte{byte(denial) + 1})
	return found && at[0] == byte(denial)
}

// dropOldChain takes away denial records that the request names and the zone no longer wants. All else at the names of NSEC records
// stays, so they come after those that are linked.
func (b *builder) dropOldChain() error {
	for _, key := range b.req.ChainKeys {
		if b.chains[registry.Denial(key[0])] != nil {
			continue
		}
		var owner registry.DomainName
		if !isHashKey(key) {
			row, _ := b.view.ChainRow(b.req.TLD.Name, key)
			owner = registry.DomainName(row)
			if _, err := b.published(owner); err != nil {
				return err
			}
		}
		if err := b.unlink(key, owner); err != nil {
			return err
		}
	}
	return nil
}

// chainEdits collects what is to happen to the chain.
type chainEdits struct {
	added, removed [][]byte
	types          map[string][]uint16            // records to be written; nil: with the types that they have
	names          map[string]registry.DomainName // owners by key, for NSEC
	moved          map[string]bool                // those whose successor is to be looked up
}

// touch asks for the record at key to be written anew, with the types that it has unless others are known.
func (e *chainEdits) touch(key []byte) {
	e.moved[string(key)] = true
	if _, known := e.types[string(key)]; key != nil && !known {
		e.types[string(key)] = nil
	}
}

// place notes how a name's place in the chain of a kind changes.
func (b *builder) place(n *node, denial registry.Denial, edits *chainEdits) {
	var types []uint16
	member := false
	if way, kept := b.req.way(denial); kept && !n.glue {
		types, member = zone.DenialTypes(b.req.tldAs(way), n.owner, n.records())
	}
	key, have := b.placeOf(n, denial)
	if denial == registry.DenialNSEC3 && b.chains[denial] != nil && !n.glue && n.isEmpty() {
		// An empty name has a record without types. Where the content is kept, it stays what it was.
		types, member = []uint16{}, b.isAbove(n.owner) || (have && b.req.KeepContent)
	}
	if member {
		edits.types[string(key)], edits.names[string(key)] = types, n.owner
	}
	switch {
	case member && !have:
		edits.added = append(edits.added, key)
	case have && !member:
		edits.removed = append(edits.removed, key)
		edits.names[string(key)] = n.owner
	}
}

// ChainKey returns a name's place in a chain: the kind of chain in the first octet, so that keys of the two never
// meet, then the hash or the canonical form of the name.
func ChainKey(denial registry.Denial, owner registry.DomainName) []byte {
	if denial == registry.DenialNSEC3 {
		return append([]byte{byte(denial)}, zone.NSEC3Hash(owner)...)
	}
	return append([]byte{byte(denial)}, zone.CanonicalKey(owner)...)
}

func isHashKey(key []byte) bool { return key[0] == byte(registry.DenialNSEC3) }

// hashedNode returns the node of an NSEC3 record, as it is published.
func (b *builder) hashedNode(key []byte) (*node, error) {
	if n := b.hashed[string(key)]; n != nil {
		return n, nil
	}
	row, _ := b.view.ChainRow(b.req.TLD.Name, key)
	n, err := parseNode(zone.NSEC3Owner(b.req.TLD.Name, key[1:]), row)
	if err != nil {
		return nil, err
	}
	n.key = key
	b.hashed[string(key)] = n
	return n, nil
}

// unlink takes the record at key away.
func (b *builder) unlink(key []byte, owner registry.DomainName) error {
	if isHashKey(key) {
		n, err := b.hashedNode(key)
		if err == nil {
			n.sets = nil
		}
		return err
	}
	n := b.nodes[owner]
	n.drop(dns.TypeNSEC)
	n.unchain = true
	return nil
}

// relink writes the record at key: its types, or nil for those that it has, and its successor, which stays with keepNext.
func (b *builder) relink(key []byte, types []uint16, owner registry.DomainName, keepNext bool) error {
	if isHashKey(key) {
		return b.relinkNSEC3(key, types, keepNext)
	}
	return b.relinkNSEC(key, types, owner, keepNext)
}

// successor returns the key that follows key in its chain.
func (b *builder) successor(key []byte) ([]byte, error) {
	next := b.chains[registry.Denial(key[0])].after(key)
	if next == nil {
		return nil, fmt.Errorf("the denial chain of %s has no name after key %x", b.req.TLD.Name, key)
	}
	return next, nil
}

func (b *builder) relinkNSEC3(key []byte, types []uint16, keepNext bool) error {
	n, err := b.hashedNode(key)
	if err != nil {
		return err
	}
	record := &dns.NSEC3{
		Hdr:  b.header(n.owner, dns.TypeNSEC3, policy.DenialTTLSeconds(b.req.TLD)),
		Hash: dns.SHA1, Flags: b.req.nsec3Flags(), HashLength: hashOctets, TypeBitMap: types,
	}
	if set := n.set(dns.TypeNSEC3); set != nil {
		old, ok := set.rrs[0].(*dns.NSEC3)
		if !ok {
			return fmt.Errorf("the record at %s is no NSEC3 record", n.owner)
		}
		if types == nil {
			record.TypeBitMap = old.TypeBitMap
		}
		if keepNext {
			record.NextDomain = old.NextDomain
		}
	}
	if record.NextDomain == "" {
		next, err := b.successor(key)
		if err != nil {
			return err
		}
		record.NextDomain = zone.NSEC3NextDomain(next[1:])
	}
	return n.put(dns.TypeNSEC3, []dns.RR{record})
}

// nsec3Flags returns the flags that NSEC3 records are to have.
func (r *Request) nsec3Flags() uint8 {
	if way, _ := r.way(registry.DenialNSEC3); way.OptOut || r.KeepOptOut {
		return optOutFlag
	}
	return 0
}

// KeepsNSEC3 says whether the row at key of an NSEC3 chain, which next follows, would stay as it is if the request named it.
func (r *Request) KeepsNSEC3(key, row, next []byte) bool {
	n, err := parseNode(zone.NSEC3Owner(r.TLD.Name, key[1:]), row)
	if _, kept := r.way(registry.DenialNSEC3); !kept || err != nil || len(n.sets) != 1 {
		return false
	}
	record, ok := n.sets[0].rrs[0].(*dns.NSEC3)
	if !ok || record.Flags != r.nsec3Flags() || record.Hdr.Ttl != policy.DenialTTLSeconds(r.TLD) || record.NextDomain != zone.NSEC3NextDomain(next[1:]) {
		return false
	}
	sigs, signing := len(n.sets[0].sigs), newSigner(r)
	signing.plan(n)
	return len(signing.jobs) == 0 && len(n.sets[0].sigs) == sigs
}

const (
	hashOctets = 20 // of SHA-1
	optOutFlag = 1  // RFC 5155 section 3.1.2.1
)

func (b *builder) relinkNSEC(key []byte, types []uint16, owner registry.DomainName, keepNext bool) error {
	if owner == "" {
		row, _ := b.view.ChainRow(b.req.TLD.Name, key)
		owner = registry.DomainName(row)
	}
	n, err := b.published(owner)
	if err != nil {
		return err
	}
	record := &dns.NSEC{Hdr: b.header(owner, dns.TypeNSEC, policy.DenialTTLSeconds(b.req.TLD)), TypeBitMap: types}
	if set := n.set(dns.TypeNSEC); set != nil {
		old, ok := set.rrs[0].(*dns.NSEC)
		if !ok {
			return fmt.Errorf("the denial record at %s is no NSEC record", n.owner)
		}
		if types == nil {
			record.TypeBitMap = old.TypeBitMap
		}
		if keepNext {
			record.NextDomain = old.NextDomain
		}
	}
	if record.NextDomain == "" {
		next, err := b.successor(key)
		if err != nil {
			return err
		}
		record.NextDomain = string(zone.NameOfCanonicalKey(next[1:])) + "."
	}
	return n.put(dns.TypeNSEC, []dns.RR{record})
}
