package webserver

import (
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"testing"

	"cadastre/internal/places"
)

func testProxies() Proxies {
	return Proxies{netip.MustParsePrefix("198.51.100.0/28"), netip.MustParsePrefix("2001:db8:f::/48")}
}

func ask(handler http.Handler, from string, forwardedFor ...string) *httptest.ResponseRecorder {
	r, w := httptest.NewRequest(http.MethodGet, "/", nil), httptest.NewRecorder()
	r.RemoteAddr, r.Header["X-Forwarded-For"] = from, forwardedFor
	handler.ServeHTTP(w, r)
	return w
}

func TestClientBehindProxies(t *testing.T) {
	const proxy, refused = "198.51.100.1:4000", ""
	handler := testProxies().forward(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) { _, _ = fmt.Fprint(w, ClientAddr(r.RemoteAddr)) }))
	for _, c := range []struct {
		name, from string
		headers    []string
		want       string
	}{
		{"a stranger's header", "203.0.113.9:4000", []string{"192.0.2.1"}, "203.0.113.9"},
		{"a stranger's nonsense", "203.0.113.9:4000", []string{"unknown"}, "203.0.113.9"},
		{"the proxy's own request", proxy, nil, "198.51.100.1"},
		{"one proxy", proxy, []string{"192.0.2.1"}, "192.0.2.1"},
		{"what the client claims", proxy, []string{"nonsense, 10.0.0.1, 192.0.2.1"}, "192.0.2.1"},
		{"a client that claims to be a proxy", proxy, []string{"10.0.0.1, 198.51.100.2, 192.0.2.1"}, "192.0.2.1"},
		{"two proxies", proxy, []string{"10.0.0.1, 192.0.2.1,2001:db8:f::1"}, "192.0.2.1"},
		{"several lines", proxy, []string{"10.0.0.1", "192.0.2.1", "198.51.100.2"}, "192.0.2.1"},
		{"only proxies", proxy, []string{"198.51.100.3, 198.51.100.2"}, "198.51.100.3"},
		{"a port", proxy, []string{"192.0.2.1:51234"}, "192.0.2.1"},
		{"IPv6 with a port", "[2001:db8:f::1]:4000", []string{"[2001:db8::7]:51234"}, "2001:db8::7"},
		{"IPv6 in brackets", proxy, []string{"[2001:db8::7]"}, "2001:db8::7"},
		{"IPv4 as IPv6", "[::ffff:198.51.100.1]:4000", []string{"::ffff:192.0.2.1"}, "192.0.2.1"},
		{"a proxy that names nobody", proxy, []string{"192.0.2.1, unknown"}, refused},
		{"an empty entry", proxy, []string{"192.0.2.1,"}, refused},
	} {
		w := ask(handler, c.from, c.headers...)
		if (c.want == refused && w.Code != http.StatusBadRequest) || (c.want != refused && w.Body.String() != c.want) {
			t.Errorf("%s: got %d %s, want %q", c.name, w.Code, w.Body, c.want)
		}
	}
}

// TestRequestsOfAForwardedClient nests the requests, so that all of them are under way at once.
func TestRequestsOfAForwardedClient(t *testing.T) {
	const proxy = "198.51.100.1:4000"
	var handler http.Handler
	var underWay, own, other int
	handler = testProxies().forward(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		if ClientAddr(r.RemoteAddr).String() != "192.0.2.1" {
			return
		}
		if underWay++; underWay < 128 {
			ask(handler, proxy, "192.0.2.1")
		} else if underWay == 128 {
			own, other = ask(handler, proxy, "192.0.2.1").Code, ask(handler, proxy, "192.0.2.2").Code
		}
	}))
	ask(handler, proxy, "192.0.2.1")
	if later := ask(handler, proxy, "192.0.2.1").Code; own != http.StatusTooManyRequests || other != http.StatusOK || later != http.StatusOK {
		t.Errorf("the 129th request got %d, another client %d, and a later request %d", own, other, later)
	}
}

type fakeConn struct {
	net.Conn
	from string
}

func (c *fakeConn) RemoteAddr() net.Addr {
	return net.TCPAddrFromAddrPort(netip.MustParseAddrPort(c.from))
}

func (c *fakeConn) Close() error { return nil }

func TestOnlyProxiesHaveManyConnections(t *testing.T) {
	for from, want := range map[string]int{"198.51.100.1:4000": 2000, "198.51.100.99:4000": 128} {
		pool := NewAdmission(places.NewRoom(MaxPlaces), MaxForms, slog.New(slog.DiscardHandler)).connections
		open := 0
		for range 2000 {
			conn := &fakeConn{from: from}
			if place := pool.Enter(testProxies().findShare(conn), conn); place != nil {
				open++
			}
		}
		if open != want {
			t.Errorf("%s has %d connections, want %d", from, open, want)
		}
	}
}
