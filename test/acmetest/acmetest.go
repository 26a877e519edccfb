// Package acmetest runs the Pebble ACME server on loopback. Every name resolves to a load balancer,
// which passes the connections of a challenge to its targets in turn. Pebble makes three
// connections for each challenge.
package acmetest

import (
	"crypto/x509"
	"encoding/pem"
	"io"
	"log"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/letsencrypt/pebble/v2/ca"
	"github.com/letsencrypt/pebble/v2/db"
	"github.com/letsencrypt/pebble/v2/va"
	"github.com/letsencrypt/pebble/v2/wfe"
	"github.com/miekg/dns"
)

// The server requires this external account.
const (
	BindingID  = "registry"
	BindingKey = "MDEyMzQ1Njc4OWFiY2RlZjAxMjM0NTY3ODlhYmNkZWY"
)

// Server is a running CA.
type Server struct {
	// Directory is the URL of the ACME directory. CAFile is the file with the certificate that
	// verifies the server at that URL.
	Directory, CAFile string
	// Roots verify the server and what it issues.
	Roots *x509.CertPool
	Store *db.MemoryStore
	// Orders counts the requests for new orders, and Replacements those that named a predecessor.
	Orders, Replacements atomic.Int64

	targets atomic.Pointer[[]string]
}

// Start runs a CA until the test ends. The certificates that it issues have the given lifetime.
func Start(t testing.TB, lifetime time.Duration) *Server {
	t.Helper()
	check := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	// Pebble has no other way to switch off its random delays, refusals and skipped challenges.
	for name, value := range map[string]string{"PEBBLE_VA_NOSLEEP": "1", "PEBBLE_WFE_NONCEREJECT": "0", "PEBBLE_AUTHZREUSE": "0"} {
		check(os.Setenv(name, value))
	}
	s := &Server{Store: db.NewMemoryStore(), Roots: x509.NewCertPool(), CAFile: filepath.Join(t.TempDir(), "acme.crt")}
	s.SendChallengesTo()
	check(s.Store.AddExternalAccountKeyByID(BindingID, BindingKey))
	var listen net.ListenConfig
	balancer, err := listen.Listen(t.Context(), "tcp", "127.0.0.1:0")
	check(err)
	resolver, err := listen.Listen(t.Context(), "tcp", "127.0.0.1:0")
	check(err)
	var running sync.WaitGroup
	running.Go(func() { s.balance(t, balancer) })
	running.Go(func() { _ = dns.ActivateAndServe(resolver, nil, dns.HandlerFunc(resolve)) })

	logger := log.New(logCounter{s}, "", 0)
	port := balancer.Addr().(*net.TCPAddr).Port
	issuer := ca.New(logger, s.Store, "", "ecdsa", 0, 1, map[string]ca.Profile{"default": {ValidityPeriod: uint64(lifetime.Seconds())}})
	front := wfe.New(logger, s.Store, va.New(logger, port, port, true, resolver.Addr().String(), s.Store), issuer, []string{"ca.test"}, true, true, 0, 0)
	handler := front.Handler()
	web := httptest.NewTLSServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/order-plz" {
			s.Orders.Add(1)
		}
		handler.ServeHTTP(w, r)
	}))
	t.Cleanup(func() {
		web.Close()
		_, _ = balancer.Close(), resolver.Close()
		running.Wait()
	})
	s.Directory = web.URL + wfe.DirectoryPath
	s.Roots.AddCert(web.Certificate())
	s.Roots.AddCert(issuer.GetRootCert(0).Cert)
	check(os.WriteFile(s.CAFile, pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: web.Certificate().Raw}), 0o600))
	return s
}

// SendChallengesTo sets the targets of the load balancer. Without any, challenges fail.
func (s *Server) SendChallengesTo(addresses ...string) { s.targets.Store(&addresses) }

func (s *Server) balance(t testing.TB, port net.Listener) {
	for turn := 0; ; turn++ {
		from, err := port.Accept()
		if err != nil {
			return
		}
		go func() {
			defer func() { _ = from.Close() }()
			targets := *s.targets.Load()
			if len(targets) == 0 {
				return
			}
			to, err := new(net.Dialer).DialContext(t.Context(), "tcp", targets[turn%len(targets)])
			if err != nil {
				return
			}
			go func() {
				_, _ = io.Copy(to, from)
				_ = to.Close()
			}()
			_, _ = io.Copy(from, to)
		}()
	}
}

func resolve(w dns.ResponseWriter, query *dns.Msg) {
	reply := new(dns.Msg).SetReply(query)
	if q := query.Question[0]; q.Qtype == dns.TypeA {
		reply.Answer = []dns.RR{&dns.A{Hdr: dns.RR_Header{Name: q.Name, Rrtype: dns.TypeA, Class: dns.ClassINET}, A: net.IPv4(127, 0, 0, 1)}}
	}
	_ = w.WriteMsg(reply)
}

type logCounter struct{ server *Server }

func (l logCounter) Write(line []byte) (int, error) {
	if strings.Contains(string(line), "is a replacement of") {
		l.server.Replacements.Add(1)
	}
	return len(line), nil
}
