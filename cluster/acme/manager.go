// Package acme gets and renews the certificates of public host names from an ACME server (RFC 8555).
//
// One node orders, and the others copy the result from it. Nothing passes through the Raft log, so
// no key gets into a backup or a deposit, and certificates are renewed without a leader.
//
// Start with manager.go.
package acme

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"io/fs"
	"log/slog"
	"math/rand/v2"
	"net/http"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/mholt/acmez/v3/acme"
	"golang.org/x/sync/singleflight"

	"cadastre/cluster/clusterpb"
	"cadastre/internal/pause"
)

const (
	// interval is how often a node compares its certificates with those of the other nodes.
	// hurriedInterval replaces it while the node lacks a certificate.
	interval        = time.Minute
	hurriedInterval = 2 * time.Second
	// requestTimeout bounds one request to the CA.
	requestTimeout = 30 * time.Second
)

// Config says which certificates to get, and from where.
type Config struct {
	NodeID string
	// Dir keeps the certificates and keys.
	Dir string
	// Hosts get one certificate each. Challenges are answered for ServedHosts, which includes them.
	Hosts, ServedHosts []string
	// Directory is the URL of the CA. Roots verify the CA's server; nil stands for the system's
	// roots.
	Directory string
	Roots     *x509.CertPool
	// Email may be empty.
	Email string
	// BindingID and BindingKey (base64url) name an external account, if the CA needs one.
	BindingID, BindingKey string
	// Ask sends a request to the other nodes and returns their answers.
	Ask func(context.Context, *clusterpb.PublicCertificateRequest) []*clusterpb.PublicCertificateResponse
	Log *slog.Logger
}

// Manager keeps the certificates of one node.
type Manager struct {
	cfg        Config
	web        *http.Client
	hosts      []*host
	isOrdering atomic.Bool
	searches   singleflight.Group // for challenges, by host name
}

type host struct {
	name string
	// record is never nil, and is replaced rather than changed.
	record atomic.Pointer[record]
	// challenge is the key authorization that the CA is about to ask for.
	challenge atomic.Pointer[string]
	// Only Run uses these.
	saved  *record
	advice advice
}

// New reads the stored certificates. It writes nothing and connects to nobody.
func New(cfg Config) *Manager {
	transport := &http.Transport{Proxy: http.ProxyFromEnvironment, TLSClientConfig: &tls.Config{RootCAs: cfg.Roots}, IdleConnTimeout: requestTimeout}
	m := &Manager{cfg: cfg, web: &http.Client{Transport: transport, Timeout: requestTimeout}}
	for _, name := range slices.Compact(slices.Sorted(slices.Values(cfg.Hosts))) {
		h := &host{name: name, saved: &record{}}
		h.record.Store(h.saved)
		if err := m.load(h); err != nil && !errors.Is(err, fs.ErrNotExist) {
			cfg.Log.Warn("a stored certificate cannot be used, and will be replaced", "file", m.file(h), "error", err)
		}
		m.hosts = append(m.hosts, h)
	}
	return m
}

// newClient returns a client for one order or query. Clients are not reused, because a client keeps
// the CA's directory for good, while a new client reads it again once the library's copy is 12
// hours old.
func (m *Manager) newClient() *acme.Client {
	return &acme.Client{Directory: m.cfg.Directory, UserAgent: "cadastre", HTTPClient: m.web}
}

func (m *Manager) find(name string) *host {
	for _, h := range m.hosts {
		if h.name == name {
			return h
		}
	}
	return nil
}

// Certificate returns the certificate of a host, or nil if there is none.
func (m *Manager) Certificate(name string) *tls.Certificate {
	if h := m.find(name); h != nil {
		return h.record.Load().certificate
	}
	return nil
}

// State describes the certificate of a host. Lifetime is 0 if there is none.
type State struct {
	Host     string
	From     time.Time
	Lifetime time.Duration
	// Problem is why the latest order failed, on whichever node. It is empty after a success.
	Problem string
}

// States returns the state of each host.
func (m *Manager) States() (states []State) {
	for _, h := range m.hosts {
		r := h.record.Load()
		from, lifetime := r.validity()
		states = append(states, State{Host: h.name, From: from, Lifetime: lifetime, Problem: r.Problem})
	}
	return states
}

// Run keeps the certificates fresh until ctx ends.
func (m *Manager) Run(ctx context.Context) {
	defer m.web.CloseIdleConnections()
	var spread time.Duration
	for {
		// Nodes that have given way to each other wait for a longer random time, so that they do
		// not collide again. spread grows with the time that it takes to ask the others.
		start := time.Now()
		if m.refresh(ctx) {
			spread = min(spread+time.Since(start), interval)
		} else {
			spread = 0
		}
		wait := interval
		for _, h := range m.hosts {
			r := h.record.Load()
			wait = r.shorten(wait, 30)
			if r.certificate == nil {
				wait = min(wait, hurriedInterval)
			}
		}
		if pause.For(ctx, wait/2+rand.N(wait/2+spread)) != nil {
			return
		}
	}
}

// refresh copies newer certificates from the other nodes, and orders the certificates that are
// still due. A node announces that it will order before it asks the others. So if two nodes that
// reach each other both want to order, at least one gives way. hasGivenWay reports that this node
// did.
func (m *Manager) refresh(ctx context.Context) (hasGivenWay bool) {
	isDue := func(h *host) bool {
		r := h.record.Load()
		return r.isDue(m.cfg.NodeID, time.Now(), h.advice.timeFor(r))
	}
	isWanted := slices.ContainsFunc(m.hosts, isDue)
	m.isOrdering.Store(isWanted)
	defer m.isOrdering.Store(false)
	var asking sync.WaitGroup
	for _, h := range m.hosts {
		asking.Go(func() {
			if isAnotherOrdering := m.copyNewest(ctx, h); isAnotherOrdering {
				m.isOrdering.Store(false)
			}
		})
	}
	asking.Wait()
	hasGivenWay = isWanted && !m.isOrdering.Load()
	for _, h := range m.hosts {
		if m.isOrdering.Load() && ctx.Err() == nil && isDue(h) {
			m.renew(ctx, h)
		}
		if err := m.save(h); err != nil {
			m.cfg.Log.Error("a certificate would be lost at a restart", "error", err)
		}
	}
	m.isOrdering.Store(false)
	for _, h := range m.hosts {
		m.askAdvice(ctx, h)
	}
	return hasGivenWay
}

// adopt puts a record into use, and logs what is new in it.
func (m *Manager) adopt(h *host, r *record) {
	old := h.record.Swap(r)
	if r.certificate != nil && r.PEM != old.PEM {
		m.cfg.Log.Info("a new certificate is in use", "host", h.name, "expires", r.certificate.Leaf.NotAfter)
	}
	if r.Problem != "" {
		m.cfg.Log.Error("the order of a certificate failed", "host", h.name, "attempts", r.Attempts, "error", r.Problem)
	}
}
