package gossip

import (
	"cmp"
	"context"
	"fmt"
	"net"
	"slices"
	"time"

	"github.com/hashicorp/go-sockaddr"
)

// resolveTimeout bounds looking up one host name.
const resolveTimeout = 10 * time.Second

// Resolve turns a node's settings into Config.Bind and Config.Advertise, in which memberlist takes IP addresses only.
// The host of the advertised Raft address is used if nothing else says where the node is.
func Resolve(listen, advertise, raft string) (bind, advertised string, err error) {
	private, _ := sockaddr.GetPrivateIP() // memberlist's own choice; a failure counts as none
	return resolve(listen, advertise, raft, private)
}

func resolve(listen, advertise, raft, privateIP string) (bind, advertised string, err error) {
	bound, err := lookUp(listen)
	if err != nil {
		return "", "", fmt.Errorf("key %q: %w", "gossip.listen", err)
	}
	told, err := lookUp(cmp.Or(advertise, bound.String()))
	if err != nil {
		return "", "", fmt.Errorf("key %q: %w", "gossip.advertise", err)
	}
	if told.IP == nil {
		told = new(*bound)
	}
	host, _, _ := net.SplitHostPort(listen) // lookUp has checked it
	switch {
	case told.IP != nil && !told.IP.IsUnspecified():
		// Many machines map their own name to a loopback address. Bound to that, the node would get
		// nothing that is sent to the advertised address.
		if net.ParseIP(host) == nil && host != "localhost" && bound.IP.IsLoopback() && !told.IP.IsLoopback() {
			bound.IP = net.IPv4zero
		}
	case host == "0.0.0.0" && privateIP != "":
		told.IP = net.ParseIP(privateIP)
	default:
		fallback, err := lookUp(raft)
		if err != nil && host != "0.0.0.0" { // memberlist starts without an address here, and gossip only carries hints
			return bound.String(), "", nil
		}
		if err != nil {
			return "", "", fmt.Errorf("key %q: set it, because the host of the Raft address cannot be used instead: %w", "gossip.advertise", err)
		}
		told.IP = fallback.IP
	}
	return bound.String(), told.String(), nil
}

// lookUp resolves host:port. It prefers IPv4, as net.Listen does.
func lookUp(address string) (*net.TCPAddr, error) {
	host, port, err := splitAddress(address)
	if err != nil || host == "" {
		return &net.TCPAddr{Port: port}, err
	}
	if ip := net.ParseIP(host); ip != nil {
		return &net.TCPAddr{IP: ip, Port: port}, nil
	}
	ctx, cancel := context.WithTimeout(context.Background(), resolveTimeout)
	defer cancel()
	ips, err := net.DefaultResolver.LookupIP(ctx, "ip", host)
	if err != nil {
		return nil, fmt.Errorf("%w; use an IP address or a name that this machine can resolve", err)
	}
	at := slices.IndexFunc(ips, func(ip net.IP) bool { return ip.To4() != nil })
	return &net.TCPAddr{IP: ips[max(at, 0)], Port: port}, nil
}
