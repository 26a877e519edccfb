package webserver

import (
	"bytes"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"os"
	"strings"
	"testing"

	"cadastre/internal/places"
)

func TestRouterKeepsServicesApart(t *testing.T) {
	sample := httptest.NewTLSServer(nil) // for its certificate of *.example.com
	defer sample.Close()
	port, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	logger := slog.New(slog.DiscardHandler)
	router := NewRouter(port, NewUnrouted(MaxUnrouted, logger))
	for name, p := range map[string]Port{
		"a": {OtherHosts: OtherHosts{"b.example.com"}, TrustedProxies: Proxies{netip.MustParsePrefix("127.0.0.1/32")}},
		"b": {OtherHosts: OtherHosts{""}},
	} {
		p.Listener, p.TLS = router.Route(name+".example.com", p.TrustedProxies), sample.TLS
		p.Admission = NewAdmission(places.NewRoom(MaxPlaces), MaxForms, logger)
		handler := http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) { _, _ = fmt.Fprint(w, name, " for ", r.RemoteAddr) })
		go func() { _ = Serve(t.Context(), handler, []Port{p}, logger) }()
	}
	_ = router.Route("closed.example.com", nil).Close()
	go func() { _ = router.Run(t.Context()) }()
	for _, c := range [][3]string{
		{"closed", "closed", "EOF"}, {"a", "a", "a for 192.0.2.9"}, {"B", "b", "b for 127.0.0.1"},
		{"a", "B", "421 "}, {"b", "c", "421 "}, {"c", "c", "unrecognized name"},
	} {
		roots := sample.Client().Transport.(*http.Transport).TLSClientConfig.RootCAs
		transport := &http.Transport{DisableKeepAlives: true, TLSClientConfig: &tls.Config{RootCAs: roots, ServerName: c[0] + ".example.com"}}
		request := httptest.NewRequestWithContext(t.Context(), http.MethodGet, "https://"+port.Addr().String(), nil)
		request.Host = c[1] + ".example.com:443"
		request.Header.Set("X-Forwarded-For", "192.0.2.9")
		response, err := transport.RoundTrip(request)
		got := fmt.Sprint(err)
		if err == nil {
			body, _ := io.ReadAll(response.Body)
			got, _ = response.Status+" "+string(body), response.Body.Close()
		}
		if !strings.Contains(got, c[2]) {
			t.Errorf("%q: got %s", c, got)
		}
	}
}

// TestUnroutedConnectionsGiveWay has one connection that names no host, and one whose service
// accepts none.
func TestUnroutedConnectionsGiveWay(t *testing.T) {
	sample := httptest.NewTLSServer(nil)
	defer sample.Close()
	port := listen(t)
	logger := slog.New(slog.DiscardHandler)
	router := NewRouter(port, NewUnrouted(1, logger))
	router.Route("stuck.example.com", nil)
	served := Port{Listener: router.Route("", nil), TLS: sample.TLS, Admission: NewAdmission(places.NewRoom(MaxPlaces), MaxForms, logger)}
	go func() { _ = Serve(t.Context(), http.NotFoundHandler(), []Port{served}, logger) }()
	go func() { _ = router.Run(t.Context()) }()

	silent := dial(t, port)
	stuck := tls.Client(dial(t, port), &tls.Config{ServerName: "stuck.example.com"})
	ended := make(chan error)
	go func() { ended <- stuck.Handshake() }()
	wantClosed(t, silent)
	response, err := sample.Client().Get("https://" + port.Addr().String())
	if err != nil || response.StatusCode != http.StatusNotFound {
		t.Fatalf("a newcomer gets %v, %v", response, err)
	}
	if err := <-ended; err == nil || errors.Is(err, os.ErrDeadlineExceeded) {
		t.Errorf("the handshake for the stuck service ends with %v", err)
	}
}

func FuzzReadHello(f *testing.F) {
	f.Add([]byte("GET / HTTP/1.1\r\n\r\n"))
	f.Add([]byte("\x16\x03\x01\x00\x05\x01\x00\x00\x01\x03"))
	f.Fuzz(func(t *testing.T, sent []byte) {
		_, rewound := readHello(t.Context(), &silentConn{Conn: &fakeConn{}, reader: bytes.NewReader(sent)})
		if got, err := io.ReadAll(rewound); err != nil || !bytes.Equal(got, sent) {
			t.Errorf("the service reads %q, %v", got, err)
		}
	})
}
