package observe

import (
	"net/netip"
	"slices"
	"strings"

	"github.com/miekg/dns"

	"cadastre/registry"
	"cadastre/store"
	"cadastre/zone"
	"cadastre/zone/dnssec"
	"cadastre/zone/probe"
)

// origin is whose version of a zone a server has.
type origin int

const (
	// foreign is another registry's zone.
	foreign origin = iota
	// likelyOwn looks like this registry's, but has a serial that the journal lacks. That is a very old
	// version, or the zone of a predecessor with the same keys.
	likelyOwn
	own
)

// ownData recognises the versions of a zone that this registry has published.
type ownData struct {
	tx   *store.ReadTx
	zone registry.DomainName
	soa  *dns.SOA
	keys probe.Keys
}

// readOwnData returns nil for a zone that is gone.
func readOwnData(tx *store.ReadTx, name registry.DomainName) *ownData {
	tld, exists := tx.TLD(name)
	packed, _ := tx.Published(name, name)
	apex, _ := zone.Unpack(packed) // they were checked before they were published
	data := &ownData{tx: tx, zone: name, soa: soaOf(name, &dns.Msg{Answer: apex})}
	if !exists || data.soa == nil {
		return nil
	}
	for _, key := range tx.ZoneKeys(name) {
		data.keys = append(data.keys, dnssec.Record(tld, &key))
	}
	return data
}

// originOf goes by the signature of the SOA record, or by its content if it has none.
func (d *ownData) originOf(records *dns.Msg) origin {
	soa := soaOf(d.zone, records)
	_, isPublished := d.tx.PublicationOf(d.zone, soa.Serial)
	var looksOwn bool
	if _, signatures := probe.Records(records, string(d.zone), dns.TypeSOA); len(signatures) > 0 {
		fault := d.keys.Verify(records, string(d.zone), dns.TypeSOA, d.tx.Now())
		looksOwn = fault == nil || fault.Fault == registry.FaultExpiredSignature
	} else {
		hasOwnNames := strings.EqualFold(soa.Ns, d.soa.Ns) && strings.EqualFold(soa.Mbox, d.soa.Mbox)
		looksOwn = isPublished || (hasOwnNames && isBefore(soa.Serial, d.soa.Serial))
		isPublished = isPublished && hasOwnNames
	}
	switch {
	case !looksOwn:
		return foreign
	case !isPublished:
		return likelyOwn
	default:
		return own
	}
}

// isBefore compares serials by RFC 1982.
func isBefore(serial, other uint32) bool { return int32(serial-other) < 0 }

// isOfNode reports whether resolvers reach one of the nodes at an address.
func isOfNode(tx *store.ReadTx, text string) bool {
	address, err := netip.ParseAddr(text)
	if err != nil {
		return false
	}
	for _, node := range tx.Nodes() {
		raft, _ := netip.ParseAddrPort(node.RaftAddress) // a host name equals no address
		if raft.Addr() == address || slices.Contains(node.DNSAddresses, address) {
			return true
		}
	}
	return false
}
