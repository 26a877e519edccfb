package node

import (
	"log/slog"
	"net"
	"net/netip"
	"slices"

	"cadastre/cluster"
	"cadastre/cluster/clusterpb"
	"cadastre/registry"
)

// announcement returns the addresses that the node reports to the cluster.
func (c *Config) announcement() *clusterpb.AnnounceRequest {
	own := &clusterpb.AnnounceRequest{RaftAddress: c.advertisedRaft(), GrpcAddress: c.advertisedGRPC()}
	// A host name does not parse, and then equals no address.
	raft, _ := netip.ParseAddrPort(own.GetRaftAddress())
	for _, address := range c.DNS.publicAddresses() {
		if address != raft.Addr() && len(own.GetDnsAddresses()) < registry.MaxNodeDNSAddresses {
			own.DnsAddresses = append(own.DnsAddresses, address.WithZone("").String())
		}
	}
	return own
}

// publicAddresses returns where resolvers reach the node, as far as its settings tell.
func (c *DNSConfig) publicAddresses() []netip.Addr {
	if len(c.Advertise) > 0 {
		return c.Advertise
	}
	var addresses []netip.Addr
	for _, text := range c.Listen {
		at, err := netip.ParseAddrPort(text)
		if err == nil && at.Addr().IsGlobalUnicast() && !slices.Contains(addresses, at.Addr()) {
			addresses = append(addresses, at.Addr())
		}
	}
	return addresses
}

// hint returns the address at which command-line tools can query this node's name server, or "" if
// it is off.
func (c *DNSConfig) hint() string {
	if len(c.Listen) == 0 {
		return ""
	}
	if len(c.Advertise) == 0 {
		return c.Listen[0]
	}
	_, port, _ := net.SplitHostPort(c.Listen[0]) // the configuration was checked
	return net.JoinHostPort(c.Advertise[0].String(), port)
}

// DialSelf connects to the running node of a configuration. It avoids the advertised address, which
// a machine behind NAT may not reach.
func DialSelf(cfg *Config) (*cluster.Self, error) {
	creds, err := loadIdentity(cfg, slog.New(slog.DiscardHandler))
	if err != nil {
		return nil, err
	}
	host, port, _ := net.SplitHostPort(cfg.GRPC.Listen) // the configuration was checked
	if host == "" || net.ParseIP(host).IsUnspecified() {
		host = "127.0.0.1"
	}
	return cluster.DialSelf(creds, net.JoinHostPort(host, port))
}
