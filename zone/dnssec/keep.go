package dnssec

import (
	"bytes"
	"fmt"
	"slices"
	"strings"

	"github.com/miekg/dns"

	"cadastre/registry"
	"cadastre/zone"
)

// AsPublished returns the TLD with the name servers and TTLs that its published apex has: where the content of the zone is
// kept, a change of them waits too.
func AsPublished(view View, tld *registry.TLD) (*registry.TLD, error) {
	packed, _ := view.Published(tld.Name, tld.Name)
	rrs, err := zone.Unpack(packed)
	if err != nil {
		return nil, fmt.Errorf("published records at %s: %w", tld.Name, err)
	}
	kept := *tld
	kept.Policy.ApexServers = nil
	for _, rr := range rrs {
		switch rr := rr.(type) {
		case *dns.SOA:
			kept.Policy.ApexTTLSeconds, kept.Policy.SOAMinimumSeconds = rr.Hdr.Ttl, rr.Minttl
		case *dns.NS:
			name := registry.DomainName(strings.TrimSuffix(rr.Ns, "."))
			kept.Policy.ApexServers = append(kept.Policy.ApexServers, registry.ApexServer{Name: name})
		}
	}
	return &kept, nil
}

// wanted returns the records that the node should have, but for those of signing.
func (b *builder) wanted(n *node) []dns.RR {
	if !b.req.KeepContent {
		return zone.Content(b.view, b.req.TLD, n.owner, b.req.Serial)
	}
	var rrs []dns.RR
	for _, s := range n.sets {
		switch s.rrtype {
		case dns.TypeDNSKEY, dns.TypeCDS, dns.TypeCDNSKEY, dns.TypeNSEC3PARAM, dns.TypeNSEC:
		case dns.TypeSOA:
			for _, rr := range s.rrs {
				if soa, ok := dns.Copy(rr).(*dns.SOA); ok {
					soa.Serial = b.req.Serial
					rrs = append(rrs, soa)
				}
			}
		default:
			rrs = append(rrs, s.rrs...)
		}
	}
	return rrs
}

// liesBelowCut says whether what stands at owner is glue.
func (b *builder) liesBelowCut(owner registry.DomainName) bool {
	if !b.req.KeepContent {
		return zone.LiesBelowCut(b.view, b.req.TLD, owner)
	}
	return liesBelowPublishedCut(b.view, b.req.TLD.Name, owner)
}

// keysChanged says whether the apex is to have other records than are published, but for the SOA.
func keysChanged(apex *node) (bool, error) {
	published, err := parseNode(apex.owner, apex.before)
	if err != nil {
		return false, err
	}
	return !slices.EqualFunc(published.sets, apex.sets, func(a, b *set) bool {
		return a.rrtype == b.rrtype && (a.rrtype == dns.TypeSOA || bytes.Equal(a.packed, b.packed))
	}), nil
}
