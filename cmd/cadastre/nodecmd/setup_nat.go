package nodecmd

import (
	"context"
	"net"
	"net/netip"
	"slices"

	"cadastre/internal/tomlfile"
)

// listenBehindNAT changes the settings so that a node behind NAT listens at the machine's private
// address instead of the public address, which belongs to a router. Listening at all addresses
// would collide with systemd-resolved. privateFor maps a public address to the private address, and
// returns its argument if there is no NAT.
func listenBehindNAT(settings tomlfile.Settings, privateFor func(netip.Addr) netip.Addr) {
	translate := func(value any) any {
		text, _ := value.(string)
		at, err := netip.ParseAddrPort(text)
		if err != nil || privateFor(at.Addr()) == at.Addr() {
			return value
		}
		return netip.AddrPortFrom(privateFor(at.Addr()), at.Port()).String()
	}
	settings["gossip.listen"] = translate(settings["gossip.listen"])

	listed, _ := settings["dns.listen"].([]any)
	var listen, public []any
	for _, value := range listed {
		text, _ := value.(string)
		at, err := netip.ParseAddrPort(text)
		if err != nil { // not an IP address and port: leave the operator's choice alone
			return
		}
		public = append(public, at.Addr().String())
		if !slices.Contains(listen, translate(value)) {
			listen = append(listen, translate(value))
		}
	}
	if !slices.Equal(listen, listed) {
		settings["dns.listen"] = listen
		settings["dns.advertise"] = public
	}
}

// privateAddressFor returns the local address at which this machine receives what is sent to a
// public address of its node. Without NAT, that is the public address itself.
func (s *setup) privateAddressFor(ctx context.Context, public netip.Addr) netip.Addr {
	if !slices.Contains(s.file.Hosts, public.String()) {
		return public
	}
	// Connecting a UDP socket chooses a route, and sends nothing.
	conn, err := new(net.Dialer).DialContext(ctx, "udp", netip.AddrPortFrom(public, 53).String())
	if err != nil {
		return public
	}
	source, _ := netip.ParseAddrPort(conn.LocalAddr().String()) // a UDP socket's address always parses
	_ = conn.Close()
	interfaces, err := net.InterfaceAddrs()
	if err != nil {
		return public
	}
	var networks []netip.Prefix
	for _, address := range interfaces {
		if network, err := netip.ParsePrefix(address.String()); err == nil {
			networks = append(networks, network)
		}
	}
	if isTranslated(public, source.Addr(), networks) {
		return source.Addr()
	}
	return public
}

// isTranslated reports whether the machine reaches the address through a router, and from a private
// address. Otherwise the address is its own or another machine's.
func isTranslated(public, source netip.Addr, networks []netip.Prefix) bool {
	isPrivate := source.IsPrivate() || netip.MustParsePrefix("100.64.0.0/10").Contains(source) // RFC 6598
	isNeighbour := slices.ContainsFunc(networks, func(network netip.Prefix) bool { return network.Contains(public) })
	return isPrivate && !isNeighbour
}
