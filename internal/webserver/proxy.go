package webserver

import (
	"net/http"
	"net/netip"
	"slices"
	"strings"

	"cadastre/internal/prefixlimit"
)

// Proxies are the networks of reverse proxies, each of which appends the address that it was asked
// from to X-Forwarded-For.
type Proxies []netip.Prefix

func (p Proxies) contain(address netip.Addr) bool {
	return slices.ContainsFunc(p, func(network netip.Prefix) bool { return network.Contains(address.WithZone("")) })
}

// forward gives each request of a proxy the remote address of its client, so that no handler has to
// know of proxies. Since that client has no connections of its own, its requests are counted instead.
func (p Proxies) forward(next http.Handler) http.Handler {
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

// clientOf reads X-Forwarded-For from the right, for as long as a proxy has written it. What stands
// to the left of the first other address is that client's own claim.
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
