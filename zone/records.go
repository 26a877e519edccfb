// Package zone computes what a TLD's zone holds at an owner name. It is pure: the same
// objects always give the same records, in the same order.
//
// Start with records.go.
package zone

import (
	"fmt"
	"net"
	"net/netip"
	"slices"

	"github.com/miekg/dns"

	"cadastre/registry"
	"cadastre/registry/policy"
)

// Objects is the state from which a zone is computed; *store.ReadTx is one.
type Objects interface {
	Domain(name registry.DomainName) (*registry.Domain, bool)
	Host(name registry.DomainName) (*registry.Host, bool)
	// EachActiveHostUser calls fn for every domain delegated to the host, until fn returns false. It may
	// leave out those that are redirected or not in the zone.
	EachActiveHostUser(name registry.DomainName, fn func(registry.DomainName) bool)
	// EachActiveAttributeUser does the same for those that have the name server as an attribute.
	EachActiveAttributeUser(server registry.DomainName, fn func(registry.DomainName) bool)
	// TLDs returns those served here, by name, or at least those that lie in the zone of another or have a name server there.
	TLDs() []*registry.TLD
	// KeysAtParent returns the keys of a TLD to which the DS records of the zone above point.
	KeysAtParent(tld registry.DomainName) []registry.ZoneKey
	// Withheld returns the published records that a paused zone keeps at an owner.
	Withheld(tld, owner registry.DomainName) []byte
}

// Records returns what the zone of tld publishes at owner under the serial: complete
// uncompressed resource records one after another (RFC 1035 section 3.2.1), none when the
// owner has no place in the zone. The order is SOA, NS, DS, A, AAAA, the others by number, and by content within.
func Records(objects Objects, tld *registry.TLD, owner registry.DomainName, serial uint32) ([]byte, error) {
	return Pack(Content(objects, tld, owner, serial))
}

// Content is Records before they are packed.
func Content(objects Objects, tld *registry.TLD, owner registry.DomainName, serial uint32) []dns.RR {
	if owner == tld.Name {
		return append(apexRecords(tld, serial), ownRecords(tld, owner, false)...)
	}
	cut, rrs := delegation(objects, tld, owner), addresses(objects, tld, owner)
	if len(cut) == 0 {
		cut = withheld(objects, tld, owner, dns.TypeNS, dns.TypeDS)
	}
	if len(rrs) == 0 {
		rrs = withheld(objects, tld, owner, dns.TypeA, dns.TypeAAAA)
	}
	if len(cut) > 0 {
		return append(cut, rrs...)
	}
	if len(rrs) == 0 { // a name server keeps its own addresses
		rrs = parkedRecords(objects, tld, owner)
	}
	return slices.Concat(rrs, ownRecords(tld, owner, len(rrs) > 0), dsyncRecords(tld, owner))
}

// withheld returns the records of some types that stay at an owner only because its zone is paused.
func withheld(objects Objects, tld *registry.TLD, owner registry.DomainName, types ...uint16) []dns.RR {
	rrs, _ := Unpack(objects.Withheld(tld.Name, owner)) // they were checked before they were published
	return slices.DeleteFunc(rrs, func(rr dns.RR) bool { return !slices.Contains(types, rr.Header().Rrtype) })
}

// apexRecords returns the SOA and NS records of the zone itself.
func apexRecords(tld *registry.TLD, serial uint32) []dns.RR {
	p := &tld.Policy
	rrs := []dns.RR{&dns.SOA{
		Hdr: header(tld.Name, dns.TypeSOA, p.ApexTTLSeconds),
		Ns:  fqdn(p.SOAMName), Mbox: fqdn(p.SOARName), Serial: serial,
		Refresh: p.SOARefreshSeconds, Retry: p.SOARetrySeconds, Expire: p.SOAExpireSeconds, Minttl: p.SOAMinimumSeconds,
	}}
	return append(rrs, nsRecords(tld.Name, serverNames(tld), p.ApexTTLSeconds)...)
}

func serverNames(tld *registry.TLD) []registry.DomainName {
	names := make([]registry.DomainName, 0, len(tld.Policy.ApexServers))
	for _, server := range tld.Policy.ApexServers {
		names = append(names, server.Name)
	}
	return names
}

// delegation returns the NS and DS records of a registered domain that belongs in the zone, or of another TLD.
func delegation(objects Objects, tld *registry.TLD, owner registry.DomainName) []dns.RR {
	if child := tldAt(objects, tld, owner); child != nil {
		return tldDelegation(objects, tld, child)
	}
	domain, found := objects.Domain(owner)
	if !found || domain.TLD != tld.Name || !domain.IsDelegated() {
		return nil
	}
	domain = domain.Shown()
	rrs := nsRecords(owner, domain.NameServerNames(), policy.TTLSeconds(tld, domain.TTLs, registry.RecordNS))
	return append(rrs, dsRecords(owner, DelegationSigners(domain), policy.DSTTLSeconds(tld, domain))...)
}

func nsRecords(owner registry.DomainName, servers []registry.DomainName, ttlSeconds uint32) []dns.RR {
	sorted := slices.Clone(servers)
	slices.Sort(sorted)
	rrs := make([]dns.RR, 0, len(sorted))
	for _, name := range slices.Compact(sorted) {
		rrs = append(rrs, &dns.NS{Hdr: header(owner, dns.TypeNS, ttlSeconds), Ns: fqdn(name)})
	}
	return rrs
}

// addresses returns the address records at owner: those of a TLD's own name server or of a host that
// some delegation of this registry needs.
func addresses(objects Objects, tld *registry.TLD, owner registry.DomainName) []dns.RR {
	for _, server := range tld.Policy.ApexServers {
		if server.Name == owner {
			return addressRecords(owner, server.Addresses, tld.Policy.ApexTTLSeconds, tld.Policy.ApexTTLSeconds)
		}
	}
	isBelowTLD := liesInTLDBelow(objects, tld, owner)
	if server := serverOfAnother(objects, tld, owner, isBelowTLD); server != nil {
		return addressRecords(owner, server.Addresses, policy.TTLSeconds(tld, nil, registry.RecordA), policy.TTLSeconds(tld, nil, registry.RecordAAAA))
	}
	if isBelowTLD {
		return nil
	}
	if tld.Policy.HostAttributes {
		return attributeAddresses(objects, tld, owner)
	}
	host, found := objects.Host(owner)
	if !found || len(host.Addresses) == 0 || !neededAsGlue(objects, host) {
		return nil
	}
	return addressRecords(owner, host.Addresses, policy.TTLSeconds(tld, host.TTLs, registry.RecordA),
		policy.TTLSeconds(tld, host.TTLs, registry.RecordAAAA))
}

// serverOfAnother returns the name server of another TLD served here that has the name and addresses, nil if there is none. What lies
// in the zone of a TLD below is there, and here only glue for those that this zone delegates.
func serverOfAnother(objects Objects, tld *registry.TLD, owner registry.DomainName, isBelowTLD bool) *registry.ApexServer {
	for _, other := range objects.TLDs() {
		if isBelowTLD && other.Name.Parent() != tld.Name {
			continue
		}
		for i := range other.Policy.ApexServers {
			if server := &other.Policy.ApexServers[i]; server.Name == owner && len(server.Addresses) > 0 {
				return server
			}
		}
	}
	return nil
}

// attributeAddresses returns the addresses that the domain above gives its name server, if it or another delegation of this
// registry needs them. Only that domain can give any.
func attributeAddresses(objects Objects, tld *registry.TLD, owner registry.DomainName) []dns.RR {
	above, found := objects.Domain(owner.AncestorWithLabels(tld.Name.Labels() + 1))
	if !found || !above.WasRegistered() { // nobody has agreed to it
		return nil
	}
	at := slices.IndexFunc(above.HostAttributes, func(a registry.HostAttribute) bool { return a.Name == owner })
	if at < 0 || !above.IsDelegated() && !isDelegatedTo(objects, owner) {
		return nil
	}
	return addressRecords(owner, above.HostAttributes[at].Addresses, policy.TTLSeconds(tld, nil, registry.RecordA), policy.TTLSeconds(tld, nil, registry.RecordAAAA))
}

// neededAsGlue says whether a delegation of this registry points to the host, in whichever zone: those of other TLDs would
// go dark when the domain above the host leaves this one. A host that nothing points to is never published.
func neededAsGlue(objects Objects, host *registry.Host) bool {
	// A sacrificial domain is kept by the registry without being registered.
	if _, found := objects.Domain(host.Superordinate); !found && host.FormerName == "" {
		return false
	}
	return isDelegatedTo(objects, host.Name)
}

// isDelegatedTo says whether a domain of this registry is delegated to the name server, be it a host object there or an attribute.
func isDelegatedTo(objects Objects, server registry.DomainName) (found bool) {
	look := func(user registry.DomainName) bool {
		domain, known := objects.Domain(user)
		found = known && domain.Redirect == nil && domain.IsDelegated()
		return !found
	}
	objects.EachActiveHostUser(server, look)
	if !found {
		objects.EachActiveAttributeUser(server, look)
	}
	return found
}

func addressRecords(owner registry.DomainName, list []netip.Addr, ttlSecondsA, ttlSecondsAAAA uint32) []dns.RR {
	sorted := slices.Clone(list)
	slices.SortFunc(sorted, func(a, b netip.Addr) int {
		if a.Is4() != b.Is4() {
			return a.BitLen() - b.BitLen() // A before AAAA
		}
		return a.Compare(b)
	})
	rrs := make([]dns.RR, 0, len(sorted))
	for _, addr := range sorted {
		if addr.Is4() {
			rrs = append(rrs, &dns.A{Hdr: header(owner, dns.TypeA, ttlSecondsA), A: net.IP(addr.AsSlice())})
		} else {
			rrs = append(rrs, &dns.AAAA{Hdr: header(owner, dns.TypeAAAA, ttlSecondsAAAA), AAAA: net.IP(addr.AsSlice())})
		}
	}
	return rrs
}

func header(owner registry.DomainName, rrtype uint16, ttlSeconds uint32) dns.RR_Header {
	return dns.RR_Header{Name: fqdn(owner), Rrtype: rrtype, Class: dns.ClassINET, Ttl: ttlSeconds}
}

func fqdn(name registry.DomainName) string { return string(name) + "." }

// maxRecordOctets bounds one record: an SOA with two names of 255 octets fits, and an RSA key
// or a signature by one.
const maxRecordOctets = 4096

// Pack puts records one after another in uncompressed wire format; Unpack is its reverse.
func Pack(rrs []dns.RR) ([]byte, error) {
	if len(rrs) == 0 {
		return nil, nil
	}
	octets := 0
	for _, rr := range rrs {
		octets += min(dns.Len(rr), maxRecordOctets)
	}
	out := make([]byte, octets)
	end := 0
	for _, rr := range rrs {
		n, err := dns.PackRR(rr, out, end, nil, false)
		if err != nil {
			return nil, fmt.Errorf("pack the record %q: %w", rr.String(), err)
		}
		end = n
	}
	return out[:end], nil
}

// Unpack returns the records in the concatenated form that Records makes.
func Unpack(rrs []byte) ([]dns.RR, error) {
	var out []dns.RR
	for off := 0; off < len(rrs); {
		rr, next, err := dns.UnpackRR(rrs, off)
		if err != nil {
			return nil, fmt.Errorf("unpack a published record at octet %d: %w", off, err)
		}
		out = append(out, rr)
		off = next
	}
	return out, nil
}
