package prefixlimit

import (
	"net/netip"
	"sync"
)

// Client returns the address that stands for a client where clients are told apart: an IPv4 address, or the first of
// the /64 that whoever has an IPv6 address has to choose from.
func Client(addr netip.Addr) netip.Addr {
	addr = addr.Unmap().WithZone("")
	if addr.Is6() && !addr.IsLoopback() {
		if prefix, err := addr.Prefix(bitsIPv6); err == nil {
			return prefix.Addr()
		}
	}
	return addr
}

// Network returns the /24 or /48 around a client, and the zero prefix for the zero address.
func Network(client netip.Addr) netip.Prefix {
	_, wide := networksOf(client)
	return wide
}

// Connections bounds the open connections of each client, and those of the network around it to eight times as many.
// Clients on this machine are the operator's own and have no bound.
type Connections struct {
	perClient int

	mu   sync.Mutex
	open map[netip.Prefix]int
}

// NewConnections returns a bound of so many connections for each client.
func NewConnections(perClient int) *Connections {
	return &Connections{perClient: perClient, open: map[netip.Prefix]int{}}
}

// Enter counts a connection of a client in, unless there are too many.
func (c *Connections) Enter(client netip.Addr) bool {
	narrow, wide := networksOf(client)
	c.mu.Lock()
	defer c.mu.Unlock()
	isCrowded := c.open[narrow] >= c.perClient || c.open[wide] >= c.perClient*wideMultiple
	if isCrowded && !client.Unmap().IsLoopback() {
		return false
	}
	c.open[narrow]++
	c.open[wide]++
	return true
}

// Leave counts a connection out that was counted in.
func (c *Connections) Leave(client netip.Addr) {
	narrow, wide := networksOf(client)
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, network := range [...]netip.Prefix{narrow, wide} {
		if c.open[network]--; c.open[network] == 0 {
			delete(c.open, network)
		}
	}
}

// networksOf returns the client and the network around it.
func networksOf(client netip.Addr) (narrow, wide netip.Prefix) {
	client = client.Unmap().WithZone("")
	narrowBits, wideBits := bitsIPv4, wideBitsIPv4
	if client.Is6() {
		narrowBits, wideBits = bitsIPv6, wideBitsIPv6
	}
	narrow, _ = client.Prefix(narrowBits) // the zero prefix stands for those without an address
	wide, _ = client.Prefix(wideBits)
	return narrow, wide
}
