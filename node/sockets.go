package node

import (
	"bufio"
	"context"
	"encoding/hex"
	"fmt"
	"io"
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

// listener is an address that the node listens on, with its key in the configuration.
type listener struct{ key, network, address string }

// listening lists the addresses that the node listens on.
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
	for _, group := range c.webGroups() {
		add(group[0].name+".listen", "tcp", group[0].address)
	}
	if c.RDAP.Listen != "" {
		add("rdap.redirect_listen", "tcp", c.RDAP.RedirectListen)
	}
	if c.Console.Listen != "" {
		add("console.cert_listen", "tcp", c.Console.CertListen)
		host, _, _ := net.SplitHostPort(c.Console.Listen) // it was checked
		for i := range c.Console.TestRegistries {
			add("console.test_port", "tcp", net.JoinHostPort(host, strconv.Itoa(c.Console.TestPort+i)))
		}
	}
	add("metrics.listen", "tcp", c.Metrics.Listen)
	if len(c.DNS.Listen) == 0 {
		return list
	}
	for _, address := range c.DNS.Listen {
		add("dns.listen", "tcp", address)
		add("dns.listen", "udp", address)
	}
	for _, address := range c.DNS.ListenTLS {
		add("dns.tls_listen", "tcp", address)
	}
	return list
}

// sockets returns the sockets that listening on the address would open. An unspecified address
// stands for both IPv4 and IPv6, except that the name server uses only the family that is written.
func (l listener) sockets() (list []socket, err error) {
	resolved, err := net.ResolveTCPAddr("tcp", l.address)
	if err != nil {
		return nil, fmt.Errorf("key %q: %w", l.key, err)
	}
	hosts := []netip.Addr{resolved.AddrPort().Addr().Unmap()}
	if resolved.IP == nil || (resolved.IP.IsUnspecified() && !strings.HasPrefix(l.key, "dns.")) {
		hosts = []netip.Addr{netip.IPv4Unspecified(), netip.IPv6Unspecified()}
	}
	for _, host := range hosts {
		list = append(list, socket{isUDP: l.network == "udp", address: netip.AddrPortFrom(host, uint16(resolved.Port))})
	}
	return list, nil
}

// try opens the port as its service would, and closes it at once.
func (l listener) try() error {
	wanted, err := l.sockets()
	if err != nil {
		return err
	}
	network := l.network
	if len(wanted) == 1 {
		network += "6"
		if wanted[0].address.Addr().Is4() {
			network = l.network + "4"
		}
	}
	var (
		config net.ListenConfig
		port   io.Closer
	)
	if l.network == "udp" {
		port, err = config.ListenPacket(context.Background(), network, l.address)
	} else {
		port, err = config.Listen(context.Background(), network, l.address)
	}
	if err != nil {
		return err
	}
	return port.Close()
}

func (l listener) explain(err error) error {
	service, _, _ := strings.Cut(l.key, ".")
	return portError(service, l.key, l.address, err)
}

// checkOwnPorts refuses addresses that cannot be resolved, or that overlap with each other.
func (c *Config) checkOwnPorts() error {
	listeners := c.listening()
	var earlier [][]socket
	for _, l := range listeners {
		wanted, err := l.sockets()
		if err != nil {
			return err
		}
		if i := slices.IndexFunc(earlier, func(other []socket) bool { return anyCollide(other, wanted) }); i >= 0 {
			return fmt.Errorf("keys %q (%s) and %q (%s) need the same port: change one; only RDAP, the site, the console and the API can share a port, if their \"listen\" is written alike",
				listeners[i].key, listeners[i].address, l.key, l.address)
		}
		earlier = append(earlier, wanted)
	}
	return nil
}

func anyCollide(a, b []socket) bool {
	return slices.ContainsFunc(a, func(s socket) bool { return slices.ContainsFunc(b, s.collides) })
}

// collides reports whether the two sockets cannot be open at the same time.
func (s socket) collides(other socket) bool {
	a := s.address.Addr()
	b := other.address.Addr()
	return s.isUDP == other.isUDP && s.address.Port() == other.address.Port() && s.address.Port() != 0 &&
		a.Is4() == b.Is4() && (a == b || a.IsUnspecified() || b.IsUnspecified())
}

// mayCollide reports whether other listens on the same port on all IPv6 addresses. That usually
// includes the IPv4 addresses, but the system's tables do not say whether it does.
func (s socket) mayCollide(other socket) bool {
	return s.isUDP == other.isUDP && other.address == netip.AddrPortFrom(netip.IPv6Unspecified(), s.address.Port())
}

// These are socket states in the tables of Linux (include/net/tcp_states.h). A UDP socket that is
// not connected has the state of a closed TCP socket.
const (
	tcpListening   = "0A"
	udpUnconnected = "07"
)

// filesOfProcessIn returns the open files and sockets of the processes that have a file of the
// directory open, or nil if the system shows none.
func filesOfProcessIn(dir string) (files []string) {
	dir, _ = filepath.Abs(dir) // a failure shows in the next line
	dir, err := filepath.EvalSymlinks(dir)
	if err != nil {
		return nil
	}
	processes, _ := filepath.Glob("/proc/[0-9]*/fd") // the pattern is valid
	for _, process := range processes {
		var open []string
		entries, _ := os.ReadDir(process) // empty for another user's
		for _, entry := range entries {
			if target, err := os.Readlink(filepath.Join(process, entry.Name())); err == nil {
				open = append(open, target)
			}
		}
		if slices.ContainsFunc(open, func(file string) bool { return strings.HasPrefix(file, dir+"/") }) {
			files = append(files, open...)
		}
	}
	return files
}

// openSockets reads the machine's listening sockets from the tables in dir, as far as the system
// shows them. own are the sockets that are among the given open files, and others are the rest.
func openSockets(dir string, files []string) (own, others []socket) {
	for table, state := range map[string]string{"tcp": tcpListening, "tcp6": tcpListening, "udp": udpUnconnected, "udp6": udpUnconnected} {
		f, err := os.Open(filepath.Join(dir, table))
		if err != nil {
			continue // another system
		}
		lines := bufio.NewScanner(f)
		for lines.Scan() {
			fields := strings.Fields(lines.Text())
			if len(fields) < 10 || fields[3] != state {
				continue
			}
			list := &others
			if slices.Contains(files, "socket:["+fields[9]+"]") {
				list = &own
			}
			if address, ok := decodeSocket(fields[1]); ok {
				*list = append(*list, socket{isUDP: strings.HasPrefix(table, "udp"), address: address})
			}
		}
		_ = f.Close() // only read
	}
	return own, others
}

// decodeSocket parses an address such as 0100007F:0035. The host consists of four-byte words in the
// processor's byte order, which is little-endian on all supported platforms.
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
