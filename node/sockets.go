package node

import (
	"bufio"
	"encoding/hex"
	"net"
	"net/netip"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
)

// socket is a port that a service listens on or wants.
type socket struct {
	isUDP   bool
	address netip.AddrPort
}

// listener is an address that the node takes, with its key in the configuration.
type listener struct{ key, network, address string }

// listening lists the ports that the node takes.
func (c *Config) listening() (list []listener) {
	add := func(key, network, address string) {
		if address != "" {
			list = append(list, listener{key, network, address})
		}
	}
	add("raft.listen", "tcp", c.Raft.Listen)
	add("grpc.listen", "tcp", c.GRPC.Listen)
	add("gossip.listen", "tcp", c.Gossip.Listen)
	add("gossip.listen", "udp", c.Gossip.Listen)
	add("epp.listen", "tcp", c.EPP.Listen)
	add("whois.listen", "tcp", c.WHOIS.Listen)
	add("rdap.listen", "tcp", c.RDAP.Listen)
	add("rdap.redirect_listen", "tcp", c.RDAP.RedirectListen)
	if c.Console.Listen != "" {
		add("console.listen", "tcp", c.Console.Listen)
		add("console.cert_listen", "tcp", c.Console.CertListen)
		host, _, _ := net.SplitHostPort(c.Console.Listen) // it was checked
		for i := range c.Console.TestRegistries {
			add("console.test_port", "tcp", net.JoinHostPort(host, strconv.Itoa(c.Console.TestPort+i)))
		}
	}
	add("portal.listen", "tcp", c.Portal.Listen)
	add("api.listen", "tcp", c.API.Listen)
	add("metrics.listen", "tcp", c.Metrics.Listen)
	for _, address := range c.DNS.Listen {
		add("dns.listen", "tcp", address)
		add("dns.listen", "udp", address)
	}
	for _, address := range c.DNS.ListenTLS {
		add("dns.tls_listen", "tcp", address)
	}
	return list
}

// parseSockets reads an address as listeners take it: without a host it stands for all addresses of
// both families.
func parseSockets(network, address string) (list []socket, err error) {
	hosts := []string{""}
	if strings.HasPrefix(address, ":") {
		hosts = []string{"0.0.0.0", "[::]"}
	}
	for _, host := range hosts {
		parsed, err := netip.ParseAddrPort(host + address)
		if err != nil {
			return nil, err
		}
		list = append(list, socket{isUDP: network == "udp", address: parsed})
	}
	return list, nil
}

// collides reports whether both cannot be open at a time.
func (s socket) collides(other socket) bool {
	a, b := s.address.Addr(), other.address.Addr()
	return s.isUDP == other.isUDP && s.address.Port() == other.address.Port() && s.address.Port() != 0 &&
		a.Is4() == b.Is4() && (a == b || a.IsUnspecified() || b.IsUnspecified())
}

// isOwn reports whether the machine has the address.
func isOwn(own []net.Addr, address netip.Addr) bool {
	return len(own) == 0 || address.IsUnspecified() || address.IsLoopback() || slices.ContainsFunc(own, func(a net.Addr) bool {
		prefix, err := netip.ParsePrefix(a.String())
		return err == nil && prefix.Addr().WithZone("") == address.Unmap().WithZone("")
	})
}

// tcpListening is the state of a listening socket in the tables of Linux
// (include/net/tcp_states.h); one of UDP that is not connected has that of a closed one.
const (
	tcpListening   = "0A"
	udpUnconnected = "07"
)

// openSockets lists the listening ports of the machine as far as the system tells.
func openSockets(dir string) (list []socket) {
	for table, state := range map[string]string{"tcp": tcpListening, "tcp6": tcpListening, "udp": udpUnconnected, "udp6": udpUnconnected} {
		f, err := os.Open(filepath.Join(dir, table))
		if err != nil {
			continue // another system
		}
		lines := bufio.NewScanner(f)
		for lines.Scan() {
			fields := strings.Fields(lines.Text())
			if len(fields) < 4 || fields[3] != state {
				continue
			}
			if address, ok := decodeSocket(fields[1]); ok {
				list = append(list, socket{isUDP: strings.HasPrefix(table, "udp"), address: address})
			}
		}
		_ = f.Close() // only read
	}
	return list
}

// decodeSocket reads an address such as 0100007F:0035: words of four bytes, each in the order of
// the processor, which is little-endian on all that the program is made for.
func decodeSocket(text string) (netip.AddrPort, bool) {
	host, portText, _ := strings.Cut(text, ":")
	raw, err := hex.DecodeString(host)
	port, portErr := strconv.ParseUint(portText, 16, 16)
	if err != nil || portErr != nil || len(raw)%4 != 0 {
		return netip.AddrPort{}, false
	}
	for i := 0; i < len(raw); i += 4 {
		slices.Reverse(raw[i : i+4])
	}
	address, ok := netip.AddrFromSlice(raw)
	return netip.AddrPortFrom(address, uint16(port)), ok
}
