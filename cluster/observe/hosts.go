package observe

import (
	"crypto/x509"
	"fmt"
	"slices"

	"github.com/miekg/dns"

	"cadastre/cluster/clusterpb"
	"cadastre/cluster/health"
	"cadastre/registry"
	"cadastre/store"
	"cadastre/zone"
)

// Service is something that clients reach by a host name.
type Service struct {
	// Name is its table in the node's settings.
	Name string
	Host registry.DomainName
	// Certificate is the one that it shows, and Remedy says how it gets another.
	Certificate *x509.Certificate
	Remedy      string
}

// CheckHosts reports the host names that clients cannot resolve in the registry's zones, or do not find in a certificate.
func CheckHosts(tx *store.ReadTx, services []Service) (findings []*clusterpb.NodeFinding) {
	isLookedUp := map[registry.DomainName]bool{}
	for _, s := range services {
		tld, isOurs := tx.TLD(s.Host)
		if !isOurs {
			tld, isOurs = tx.TLDOf(s.Host)
		}
		if isOurs && tld.IsFollowing() {
			continue
		}
		if s.Certificate.VerifyHostname(string(s.Host)) != nil {
			findings = append(findings, &clusterpb.NodeFinding{
				Kind: KindHostUncertified, Urgency: health.Soon, Detail: []string{s.Name}, Command: s.Remedy,
				Text: fmt.Sprintf("the certificate of its service %q lacks the name %s, so clients refuse it", s.Name, s.Host),
			})
		}
		if isOurs && !isLookedUp[s.Host] && isMissing(tx, tld.Name, s.Host) {
			findings = append(findings, &clusterpb.NodeFinding{
				Kind: KindHostMissing, Urgency: health.Soon, About: string(tld.Name), Detail: []string{string(s.Host)},
				Text:    fmt.Sprintf("the registry's host name %s has no address in the zone, and is not delegated", s.Host),
				Command: `see docs/operators/dns.md, "Publish the registry's own names"`,
			})
		}
		isLookedUp[s.Host] = true
	}
	return findings
}

// isMissing reports whether a published zone has neither an address of a host, nor a delegation above it.
func isMissing(tx *store.ReadTx, apex, host registry.DomainName) bool {
	has := func(owner registry.DomainName, types ...uint16) bool {
		packed, _ := tx.Published(apex, owner)
		records, _ := zone.Unpack(packed) // they were checked before they were published
		return slices.ContainsFunc(records, func(rr dns.RR) bool { return slices.Contains(types, rr.Header().Rrtype) })
	}
	for name := host; name != apex; name = name.Parent() {
		if has(name, dns.TypeNS) {
			return false
		}
	}
	return has(apex, dns.TypeSOA) && !has(host, dns.TypeA, dns.TypeAAAA)
}
