package policy

import (
	"fmt"

	"cadastre/registry"
)

// OwnName returns the name at or below the given one that the TLD itself depends on: that of a name
// server of its zone, or the one in its SOA record; "" if there is none. Whoever has the name above
// a name server answers for its address (RFC 2181 section 6.1), and thereby for the whole TLD.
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

// checkOwnName refuses a name that this TLD or another one here depends on, from
// registry.LevelOwnNames on, unless reserved labels are open to who wants it.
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
