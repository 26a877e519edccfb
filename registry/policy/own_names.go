package policy

import (
	"fmt"

	"cadastre/registry"
)

// OwnName returns a name at or below the given name that the TLD itself depends on: the name of one
// of its zone's name servers, or the name in its SOA record. It returns "" if there is none.
// Whoever has the name above a name server answers for its address (RFC 2181 section 6.1), and
// thereby for the whole TLD.
func OwnName(p *registry.TLDPolicy, name registry.DomainName) registry.DomainName {
	isAbove := func(own registry.DomainName) bool { return own == name || own.IsBelow(name) }
	for _, server := range p.ApexServers {
		if isAbove(server.Name) {
			return server.Name
		}
	}
	if isAbove(p.SOAMName) {
		return p.SOAMName
	}
	return ""
}

// checkOwnName refuses a name that this TLD or another TLD of the registry depends on, from
// registry.LevelOwnNames on, unless the request may have reserved labels.
func checkOwnName(names Names, req *NameRequest) error {
	if names.FeatureLevel() < registry.LevelOwnNames || req.OpensReserved {
		return nil
	}
	if own := OwnName(&req.TLD.Policy, req.Name); own != "" {
		return refuseName(req.Name, fmt.Sprintf("the label is reserved under this TLD, whose own zone needs %s", own))
	}
	for _, other := range names.TLDs() {
		if own := OwnName(&other.Policy, req.Name); own != "" {
			return refuseName(req.Name, fmt.Sprintf("the label is reserved under this TLD: the TLD %s needs %s", other.Name, own))
		}
	}
	return nil
}
