package acme

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	pebble "github.com/letsencrypt/pebble/v2/acme"

	"cadastre/cluster/clusterpb"
	"cadastre/internal/webserver"
	"cadastre/test/acmetest"
	"cadastre/test/await"
)

const (
	name = "my.nic.example"
	day  = 24 * time.Hour
)

func noError(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// threeNodes returns managers that have got their first certificate, all asking at once.
func threeNodes(t *testing.T) (ca *acmetest.Server, nodes []*Manager, addresses []string) {
	t.Helper()
	t.Parallel()
	ca, nodes = acmetest.Start(t, 90*day), make([]*Manager, 3)
	for i := range nodes {
		nodes[i] = New(Config{
			NodeID: fmt.Sprint("n", i), Dir: t.TempDir(), Hosts: []string{name}, ServedHosts: []string{name}, Directory: ca.Directory, Roots: ca.Roots,
			BindingID: acmetest.BindingID, BindingKey: acmetest.BindingKey, Log: slog.New(slog.NewTextHandler(t.Output(), nil)),
			Ask: func(_ context.Context, req *clusterpb.PublicCertificateRequest) []*clusterpb.PublicCertificateResponse {
				a, _ := nodes[(i+1)%3].Answer(req)
				b, _ := nodes[(i+2)%3].Answer(req)
				return []*clusterpb.PublicCertificateResponse{nil, a, b}
			},
		})
	}
	for _, m := range nodes {
		port, err := net.Listen("tcp", "127.0.0.1:0")
		noError(t, err)
		router := webserver.NewRouter(port, webserver.NewUnrouted(webserver.MaxUnrouted, slog.New(slog.DiscardHandler)))
		router.Challenge = m.Challenge
		go func() { _ = router.Run(t.Context()) }()
		addresses = append(addresses, port.Addr().String())
	}
	ca.SendChallengesTo(addresses...)
	await.True(t, time.Minute, "a certificate on each node", func() bool {
		var all sync.WaitGroup
		for _, m := range nodes {
			all.Go(func() { m.refresh(t.Context()) })
		}
		all.Wait()
		return !slices.ContainsFunc(nodes, func(m *Manager) bool { return m.Certificate(name) == nil })
	})
	return ca, nodes, addresses
}

// passDay makes the last order and the last advice a day old.
func passDay(nodes []*Manager) {
	for _, m := range nodes {
		h := m.find(name)
		r := *h.record.Load()
		r.TriedAt, h.advice.askAt = r.TriedAt.Add(-day), time.Time{}
		h.record.Store(&r)
	}
}

func TestOneOrderServesAllNodesAndRestarts(t *testing.T) {
	ca, nodes, _ := threeNodes(t)
	want, cfg, file := nodes[0].Certificate(name).Leaf, nodes[1].cfg, nodes[1].file(nodes[1].hosts[0])
	if !New(cfg).Certificate(name).Leaf.Equal(want) {
		t.Error("a restarted node has another certificate")
	}
	if info, err := os.Stat(file); err != nil || info.Mode() != 0o600 {
		t.Errorf("the file of the keys: %v, %v", info, err)
	}
	noError(t, os.WriteFile(file, []byte("{"), 0o600))
	damaged := New(cfg)
	if damaged.refresh(t.Context()); !damaged.Certificate(name).Leaf.Equal(want) || ca.Orders.Load() != 1 {
		t.Errorf("%d orders, want one for all", ca.Orders.Load())
	}
	cfg.Directory += "/other"
	moved := New(cfg)
	if moved.copyNewest(t.Context(), moved.hosts[0]); moved.Certificate(name) != nil {
		t.Error("the certificate of a former CA is served")
	}
	if _, err := nodes[0].Challenge(t.Context(), name); err == nil {
		t.Error("a challenge is answered without an order")
	}
}

func TestEarlyRenewalFailsAndIsTakenOver(t *testing.T) {
	ca, nodes, addresses := threeNodes(t)
	old := nodes[0].Certificate(name).Leaf
	noError(t, ca.Store.SetARIResponse(old.SerialNumber, `{"suggestedWindow":{"start":"2020-01-01T00:00:00Z","end":"2020-01-02T00:00:00Z"}}`))
	// Pebble reuses one authorization in a hundred, even when told not to.
	account := ca.Store.GetCertificateBySerial(old.SerialNumber).AccountID
	authorization := ca.Store.FindValidAuthorization(account, pebble.Identifier{Type: pebble.IdentifierDNS, Value: name})
	authorization.Lock()
	authorization.Status = pebble.StatusDeactivated
	authorization.Unlock()
	ca.SendChallengesTo()
	passDay(nodes)
	nodes[0].refresh(t.Context()) // gets the advice
	nodes[0].refresh(t.Context())
	for _, m := range []*Manager{nodes[0], nodes[1], nodes[2], New(nodes[0].cfg)} {
		if m.refresh(t.Context()); m.States()[0].Problem == "" || !m.Certificate(name).Leaf.Equal(old) || ca.Orders.Load() != 2 {
			t.Fatalf("%+v after %d orders, want the old certificate and one failure", m.States(), ca.Orders.Load())
		}
	}
	ca.SendChallengesTo(addresses[0])
	passDay(nodes)
	for _, m := range slices.Backward(nodes) {
		if m.refresh(t.Context()); m.States()[0].Problem != "" || m.Certificate(name).Leaf.Equal(old) {
			t.Errorf("not renewed: %+v", m.States())
		}
	}
	if ca.Orders.Load() != 3 || ca.Replacements.Load() != 2 {
		t.Errorf("%d orders with %d replacements, want 3 with 2", ca.Orders.Load(), ca.Replacements.Load())
	}
}

func TestRefusedReplacementAndUnwritableDirectory(t *testing.T) {
	ca, nodes, _ := threeNodes(t)
	m, h := nodes[0], nodes[0].hosts[0]
	r := *h.record.Load()
	r.AccountKey = nil // a new account may not replace the certificate
	h.record.Store(&r)
	if m.renew(t.Context(), h); m.Certificate(name) == r.certificate {
		t.Errorf("not renewed: %+v", m.States())
	}
	orders := ca.Orders.Load()
	m.cfg.Dir = m.file(h)
	if m.renew(t.Context(), h); !strings.Contains(m.States()[0].Problem, "save the certificate") || ca.Orders.Load() != orders {
		t.Errorf("a certificate that cannot be kept was ordered: %+v", m.States())
	}
}

func TestSchedule(t *testing.T) {
	start, never := time.Date(2030, 1, 1, 0, 0, 0, 0, time.UTC), time.Time{}
	r := record{TriedAt: start, certificate: &tls.Certificate{Leaf: &x509.Certificate{NotBefore: start, NotAfter: start.Add(90 * day)}}}
	for _, c := range []struct {
		advised time.Time
		after   time.Duration
	}{{never, 60 * day}, {start.Add(89 * day), 60 * day}, {start.Add(5 * day), 5 * day}, {start, 12 * time.Hour}} {
		if at := start.Add(c.after); r.isDue("n1", at.Add(-time.Second), c.advised) || !r.isDue("n1", at, c.advised) {
			t.Errorf("with advice for %s, the renewal is not due after %s", c.advised, c.after)
		}
	}
	failing := record{Revision: 99}
	for now := start; now.Before(start.Add(time.Hour)); now = now.Add(time.Second) {
		if failing.isDue("n1", now, never) {
			failing.Attempts, failing.TriedAt = failing.Attempts+1, now
		}
	}
	if failing.Attempts != 5 || failing.isNewerThan(&r) {
		t.Errorf("%d attempts in an hour, want 5 that displace no certificate", failing.Attempts)
	}
}

func TestDeactivatedAccountIsReplaced(t *testing.T) {
	_, nodes, _ := threeNodes(t)
	m, h := nodes[0], nodes[0].hosts[0]
	old := h.record.Load()
	account, err := m.account(t.Context(), m.newClient(), old.AccountKey)
	noError(t, err)
	account.Status = pebble.StatusDeactivated
	_, err = m.newClient().UpdateAccount(t.Context(), account)
	noError(t, err)
	if m.renew(t.Context(), h); m.Certificate(name) == old.certificate || slices.Equal(h.record.Load().AccountKey, old.AccountKey) {
		t.Errorf("not renewed with a new account: %+v", m.States())
	}
}

// TestAnIssuedCertificateIsFetchedLater: the node stopped, or gave up waiting, after the CA had taken the order.
func TestAnIssuedCertificateIsFetchedLater(t *testing.T) {
	ca, nodes, _ := threeNodes(t)
	m, h := nodes[0], nodes[0].hosts[0]
	lost := *h.record.Load()
	noError(t, m.order(t.Context(), h, &lost))
	orders, restarted := ca.Orders.Load(), New(m.cfg)
	if restarted.renew(t.Context(), restarted.hosts[0]); !restarted.Certificate(name).Leaf.Equal(lost.certificate.Leaf) || ca.Orders.Load() != orders {
		t.Errorf("%d more orders; %+v", ca.Orders.Load()-orders, restarted.States())
	}
}

func TestRetryAfterIsObeyed(t *testing.T) {
	ca := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Retry-After", "86400")
		w.WriteHeader(http.StatusTooManyRequests)
	}))
	defer ca.Close()
	m := New(Config{NodeID: "n1", Dir: t.TempDir(), Hosts: []string{name}, Directory: ca.URL, Log: slog.New(slog.DiscardHandler)})
	m.renew(t.Context(), m.hosts[0])
	if r := m.hosts[0].record.Load(); r.isDue("n2", r.TriedAt.Add(day-time.Minute), time.Time{}) || !r.isDue("n2", r.TriedAt.Add(day), time.Time{}) {
		t.Errorf("told at %s to wait a day, it waits until %s", r.TriedAt, r.RetryAt)
	}
}
