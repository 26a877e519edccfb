package webserver

import (
	"net/http"
	"net/netip"
	"slices"
	"strings"

	"cadastre/internal/prefixlimit"
)

// Proxies are the networks of trusted reverse proxies. Each such proxy appends the address of its
// client to X-Forwarded-For.
type Proxies []netip.Prefix

func (p Proxies) contain(address netip.Addr) bool {
	return slices.ContainsFunc(p, func(network netip.Prefix) bool { return network.Contains(address.WithZone("")) })
}

// forward sets RemoteAddr in each request from a proxy to the address of the proxy's client, so
// that no handler has to know of proxies. That client has no connections of its own to limit, so
// its concurrent requests are limited instead.
func (p Proxies) forward(next http.Handler) http.Handler {
	if len(p) == 0 {
		return next
	}
	underWay := prefixlimit.NewConnections(maxConnectionsOfClient)
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		client, isKnown := p.clientOf(r)
		switch {
		case !isKnown:
			http.Error(w, "The proxy in front of this server has put something other than an IP address into X-Forwarded-For.", http.StatusBadRequest)
		case client == ClientAddr(r.RemoteAddr):
			next.ServeHTTP(w, r)
		case underWay.Enter(client):
			defer underWay.Leave(client)
			forwarded := *r
			forwarded.RemoteAddr = netip.AddrPortFrom(client, 0).String()
			next.ServeHTTP(w, &forwarded)
		default:
			w.Header().Set("Retry-After", "1")
			http.Error(w, "Too many requests from your address are under way. Try again in a moment.", http.StatusTooManyRequests)
		}
	})
}

// clientOf returns the client's address. It reads X-Forwarded-For from the right, for as long as
// the entries were written by trusted proxies. Anything further left is only the client's own
// claim. isKnown is false if an entry is not an IP address.
func (p Proxies) clientOf(r *http.Request) (client netip.Addr, isKnown bool) {
	client = ClientAddr(r.RemoteAddr)
	for rest := strings.Join(r.Header.Values("X-Forwarded-For"), ","); rest != "" && p.contain(client); {
		comma := strings.LastIndexByte(rest, ',')
		entry := strings.TrimSpace(rest[comma+1:])
		rest = rest[:max(comma, 0)]
		if withPort, err := netip.ParseAddrPort(entry); err == nil { // as some load balancers write it
			client = withPort.Addr()
		} else if client, err = netip.ParseAddr(strings.Trim(entry, "[]")); err != nil {
			return client, false
		}
		client = client.Unmap().WithZone("")
	}
	return client, true
}
