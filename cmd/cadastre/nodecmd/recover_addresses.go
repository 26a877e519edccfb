package nodecmd

import (
	"fmt"
	"net/netip"
	"net/url"
	"slices"

	"cadastre/backup/offsite"
	"cadastre/cmd/cadastre/registryfile"
	"cadastre/internal/tomlfile"
)

// adoptMembers makes the members the nodes of the file. A restore brings back only the voters. If
// just the workstation is lost, the others still run, and so belong in the file too.
func (r *recoveredFile) adoptMembers(members []offsite.Member) {
	var nodes []registryfile.Node
	for _, m := range members {
		listed, _ := registryfile.NodeIn(r.settings, m.ID)
		addresses := addressesOf(m, listed.Addresses, r.dnsAddresses(m.ID))
		if m.IsVoter || (r.target.workstationOnly && len(addresses) > 0) {
			nodes = append(nodes, registryfile.Node{ID: m.ID, Addresses: addresses})
		}
	}
	registryfile.SetNodes(r.settings, nodes)
	r.members = members
}

// dnsAddresses returns the addresses at which a voter served DNS, or nil if its copies do not tell.
func (r *recoveredFile) dnsAddresses(id string) []netip.Addr {
	at := slices.IndexFunc(r.voters, func(v *formerVoter) bool { return v.id == id })
	if at < 0 {
		return nil
	}
	ran := r.voters[at].ran
	addresses := addressesIn([]any{ran["dns.advertise"], ran["dns.listen"]})
	return slices.DeleteFunc(addresses, func(address netip.Addr) bool { return !address.IsGlobalUnicast() })
}

// addressesOf returns the addresses with which a voter comes back. These are the listed ones,
// unless its DNS shows that it has left the first of them.
func addressesOf(m offsite.Member, listed, serving []netip.Addr) []netip.Addr {
	admin, isAddress := addressIn(m.Address)
	if len(listed) > 0 && (listed[0] == admin || len(serving) == 0 || slices.Contains(serving, listed[0])) {
		return listed
	}
	if !isAddress {
		return serving
	}
	addresses := []netip.Addr{admin}
	for _, address := range listed {
		if address != admin && slices.Contains(serving, address) {
			addresses = append(addresses, address)
		}
	}
	return addresses
}

// hasMoved reports whether a node comes back at another first address than it had.
func (r *recoveredFile) hasMoved(id string) bool {
	before, wasListed := registryfile.NodeIn(r.copied, id)
	after, isListed := registryfile.NodeIn(r.settings, id)
	return isListed && (!wasListed || before.Addresses[0] != after.Addresses[0])
}

// hasNewAddresses reports whether any node has moved.
func (r *recoveredFile) hasNewAddresses() bool {
	return slices.ContainsFunc(r.settings.Table("nodes").Keys(), r.hasMoved)
}

// trafficWarnings names the voters that stay on their machines, but that the others will reach at
// another address than before, as when they talked over a private network.
func (r *recoveredFile) trafficWarnings() (warnings []string) {
	for _, m := range r.members {
		n, isListed := registryfile.NodeIn(r.settings, m.ID)
		admin, _ := addressIn(m.Address)
		if isListed && !r.hasMoved(m.ID) && admin != n.Addresses[0] && !r.target.workstationOnly {
			warnings = append(warnings, fmt.Sprintf("the other nodes reached %s at %s, and will reach it at %s: open the ports 7946 to 7948 to them there, "+
				"or give other addresses with --nodes", m.ID, m.Address, n.Addresses[0]))
		}
	}
	return warnings
}

// moveNodes applies --nodes, and notes the addresses that no node has any more. With --nodes, the
// table [node] no longer listens at these.
func (r *recoveredFile) moveNodes() error {
	before := slices.Concat(registryfile.AddressesIn(r.copied), registryfile.AddressesIn(r.settings))
	if r.target.nodes != "" {
		if err := registryfile.MoveNodes(r.settings, r.target.nodes); err != nil {
			return err
		}
	}
	after := registryfile.AddressesIn(r.settings)
	r.gone = slices.DeleteFunc(before, func(address netip.Addr) bool { return slices.Contains(after, address) })
	if r.target.nodes == "" {
		return nil
	}
	for key, value := range r.settings.Table("node") {
		kept, dropped := withoutAddresses(key, value, func(address netip.Addr) bool { return slices.Contains(r.gone, address) })
		if dropped != "" {
			r.settings = applyEdits(r.settings, tomlfile.Settings{"node." + key: kept})
			r.copied = applyEdits(r.copied, tomlfile.Settings{"node." + key: kept})
		}
	}
	return nil
}

// oldAddressWarnings names each setting that still has an address of an old machine. It prints no
// value, since a URL may hold a secret.
func (r *recoveredFile) oldAddressWarnings(settings tomlfile.Settings) (warnings []string) {
	for _, key := range settings.Keys() {
		addresses := addressesIn(settings[key])
		at := slices.IndexFunc(addresses, func(address netip.Addr) bool { return slices.Contains(r.gone, address) })
		if at >= 0 {
			warnings = append(warnings, fmt.Sprintf("%s still has %s, the address of an old machine", key, addresses[at]))
		}
	}
	return warnings
}

// addressesIn returns the IP addresses in a setting's value.
func addressesIn(value any) (addresses []netip.Addr) {
	for _, text := range textsOf(value) {
		if address, isAddress := addressIn(text); isAddress && !slices.Contains(addresses, address) {
			addresses = append(addresses, address)
		}
	}
	return addresses
}

// addressIn reads an IP address that stands alone, has a port, is a network of one address, or is
// the host of a URL.
func addressIn(text string) (_ netip.Addr, isAddress bool) {
	if withPort, err := netip.ParseAddrPort(text); err == nil {
		return withPort.Addr(), true
	}
	if network, err := netip.ParsePrefix(text); err == nil {
		return network.Addr(), network.IsSingleIP()
	}
	if link, err := url.Parse(text); err == nil && link.Host != "" {
		text = link.Hostname()
	}
	address, err := netip.ParseAddr(text)
	return address, err == nil
}
