package webhook

import (
	"context"
	"errors"
	"net"
	"net/netip"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"cadastre/registry"
)

// dialTimeout bounds the connection to one address, and is short enough to leave time for other
// addresses of the host.
const dialTimeout = 5 * time.Second

var (
	errForbidden = errors.New("the host has no address that is allowed")
	errNoAddress = errors.New("the host name could not be resolved")
)

// CheckURL refuses a URL to which no webhook can be sent. The IP address that the URL leads to is
// checked with each connection instead, since it can change. The error does not repeat the URL,
// which may contain a secret.
func CheckURL(address string) error {
	refuse := func(reason string) error {
		return &registry.Error{Code: registry.CodeParameterSyntax, Field: "url", Reason: reason}
	}
	u, err := url.Parse(address)
	switch {
	case err != nil || !strings.HasPrefix(address, "https://") || u.Hostname() == "":
		return refuse("give an address such as https://hooks.example.net/registry; only HTTPS is allowed")
	case strings.ContainsFunc(address, func(r rune) bool { return r <= ' ' || r > '~' }):
		return refuse("write the host in its xn-- form, and spaces or other characters than ASCII with percent signs")
	case u.User != nil:
		return refuse("the address must have no user name or password; the signature tells the receiver who sends")
	case strings.Contains(address, "#"):
		return refuse("the part after # would not be sent: leave it out")
	}
	if port, err := strconv.ParseUint(u.Port(), 10, 16); u.Port() != "" && (err != nil || port == 0) {
		return refuse("the port must be between 1 and 65535")
	}
	return nil
}

// reserved are the networks that are not reachable on the internet, or that lead to other addresses,
// by IANA's registries of special-purpose addresses.
var reserved = []netip.Prefix{
	netip.MustParsePrefix("0.0.0.0/8"), netip.MustParsePrefix("10.0.0.0/8"), netip.MustParsePrefix("100.64.0.0/10"),
	netip.MustParsePrefix("127.0.0.0/8"), netip.MustParsePrefix("169.254.0.0/16"), netip.MustParsePrefix("172.16.0.0/12"),
	netip.MustParsePrefix("192.0.0.0/24"), netip.MustParsePrefix("192.0.2.0/24"), netip.MustParsePrefix("192.88.99.0/24"),
	netip.MustParsePrefix("192.168.0.0/16"), netip.MustParsePrefix("198.18.0.0/15"), netip.MustParsePrefix("198.51.100.0/24"),
	netip.MustParsePrefix("203.0.113.0/24"), netip.MustParsePrefix("224.0.0.0/3"),
	// For IPv6: everything outside 2000::/3, and some networks inside it.
	netip.MustParsePrefix("::/3"), netip.MustParsePrefix("4000::/2"), netip.MustParsePrefix("8000::/1"),
	netip.MustParsePrefix("2001::/23"), netip.MustParsePrefix("2001:db8::/32"), netip.MustParsePrefix("2002::/16"), netip.MustParsePrefix("3fff::/20"),
}

// allows reports whether a webhook may connect to the address.
func (c *Config) allows(addr netip.Addr) bool {
	addr = addr.Unmap().WithZone("")                          // no network contains an address with a zone
	if netip.MustParsePrefix("64:ff9b::/96").Contains(addr) { // NAT64 (RFC 6052) leads to the IPv4 address at its end
		addr = netip.AddrFrom4([4]byte(addr.AsSlice()[12:]))
	}
	contains := func(network netip.Prefix) bool { return network.Contains(addr) }
	return addr.IsValid() && (slices.ContainsFunc(c.Allowed, contains) || !slices.ContainsFunc(reserved, contains))
}

// connect resolves the host, and dials exactly the addresses that it has checked. So changing the
// DNS answer after the check gains an attacker nothing.
func (c *Config) connect(ctx context.Context, _, hostPort string) (net.Conn, error) {
	host, port, err := net.SplitHostPort(hostPort)
	if err != nil {
		return nil, err
	}
	lookUp := c.LookUp
	dial := c.Dial
	if lookUp == nil {
		lookUp = net.DefaultResolver.LookupNetIP
	}
	if dial == nil {
		dial = (&net.Dialer{Timeout: dialTimeout}).DialContext
	}
	ctx, cancel := context.WithTimeout(ctx, requestTimeout) // net/http lets a dial outlive its request
	defer cancel()
	literal, err := netip.ParseAddr(host)
	addresses := []netip.Addr{literal}
	if err != nil {
		if addresses, err = lookUp(ctx, "ip", host); err != nil {
			return nil, errNoAddress
		}
	}
	err = errForbidden
	for _, addr := range addresses {
		if !c.allows(addr) {
			continue
		}
		var conn net.Conn
		if conn, err = dial(ctx, "tcp", net.JoinHostPort(addr.Unmap().String(), port)); err == nil {
			return conn, nil
		}
	}
	return nil, err
}
