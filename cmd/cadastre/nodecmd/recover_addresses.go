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

// adoptMembers makes the voters among the members the nodes of the file.
func (r *recoveredFile) adoptMembers(members []offsite.Member) {
	var nodes []registryfile.Node
	for _, m := range members {
		if m.IsVoter {
			listed, _ := registryfile.NodeIn(r.settings, m.ID)
			nodes = append(nodes, registryfile.Node{ID: m.ID, Addresses: r.addressesOf(m, listed.Addresses)})
		}
	}
	registryfile.SetNodes(r.settings, nodes)
}

// addressesOf returns the addresses with which a voter comes back. The others reach it at the
// first. If it has moved from the first that the file lists, it keeps those at which it serves DNS.
func (r *recoveredFile) addressesOf(m offsite.Member, listed []netip.Addr) []netip.Addr {
	var serving []netip.Addr
	for _, v := range r.voters {
		if v.id == m.ID {
			serving = addressesIn([]any{v.ran["dns.advertise"], v.ran["dns.listen"]})
		}
	}
	admin, isAddress := addressIn(m.Address)
	switch {
	case !isAddress && len(listed) == 0:
		return slices.DeleteFunc(serving, func(a netip.Addr) bool { return !a.IsGlobalUnicast() })
	case !isAddress, len(listed) > 0 && listed[0] == admin:
		return listed
	case r.target.workstationOnly && len(listed) > 0 && slices.Contains(serving, listed[0]):
		return listed
	}
	addresses := []netip.Addr{admin}
	for _, address := range listed {
		if address != admin && slices.Contains(serving, address) {
			addresses = append(addresses, address)
		}
	}
	return addresses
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
