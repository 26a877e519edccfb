package acme

import (
	"context"
	"crypto/tls"
	"encoding/json"
	"fmt"
	"slices"

	"github.com/mholt/acmez/v3"
	"github.com/mholt/acmez/v3/acme"

	"cadastre/cluster/clusterpb"
)

// Answer tells another node about this node's record or pending challenge for a host. The caller
// must have checked that the other node is a member.
func (m *Manager) Answer(req *clusterpb.PublicCertificateRequest) (answer *clusterpb.PublicCertificateResponse, err error) {
	answer = &clusterpb.PublicCertificateResponse{}
	switch h := m.find(req.GetHost()); {
	case h == nil:
	case req.GetOnlyChallenge():
		// A challenge is returned whichever CA the other node uses, since nodes change their CA one
		// after the other.
		answer.Challenge = h.pendingChallenge()
	case req.GetDirectory() == m.cfg.Directory:
		// This is read before the record, so that the record has the result if the order has
		// finished.
		answer.Ordering = m.isOrdering.Load()
		answer.Record, err = json.Marshal(h.record.Load())
	}
	return answer, err
}

// copyNewest adopts the newest record that another node has.
func (m *Manager) copyNewest(ctx context.Context, h *host) (isAnotherOrdering bool) {
	for _, answer := range m.cfg.Ask(ctx, &clusterpb.PublicCertificateRequest{Host: h.name, Directory: m.cfg.Directory}) {
		if len(answer.GetRecord()) == 0 {
			continue
		}
		isAnotherOrdering = isAnotherOrdering || answer.GetOrdering()
		if r, err := parseRecord(h.name, answer.GetRecord()); err != nil {
			m.cfg.Log.Warn("the certificate of another node cannot be used", "host", h.name, "error", err)
		} else if r.isNewerThan(h.record.Load()) {
			m.adopt(h, r)
		}
	}
	return isAnotherOrdering
}

// Challenge returns the certificate that answers a tls-alpn-01 challenge (RFC 8737), whichever node
// has placed the order.
func (m *Manager) Challenge(ctx context.Context, name string) (*tls.Certificate, error) {
	var found string
	if h := m.find(name); h != nil {
		found = h.pendingChallenge()
	}
	// Anybody can trigger a search, so concurrent requests share one. There are two tries, because
	// the first shared search may have begun before the order.
	for try := 0; try < 2 && found == "" && slices.Contains(m.cfg.ServedHosts, name); try++ {
		result, _, _ := m.searches.Do(name, func() (any, error) { return m.searchChallenge(context.WithoutCancel(ctx), name), nil })
		found = result.(string)
	}
	if found == "" {
		return nil, fmt.Errorf("no node expects a challenge for %q", name)
	}
	return acmez.TLSALPN01ChallengeCert(acme.Challenge{Identifier: acme.Identifier{Type: "dns", Value: name}, KeyAuthorization: found})
}

func (m *Manager) searchChallenge(ctx context.Context, name string) string {
	for _, answer := range m.cfg.Ask(ctx, &clusterpb.PublicCertificateRequest{Host: name, OnlyChallenge: true}) {
		if answer.GetChallenge() != "" {
			return answer.GetChallenge()
		}
	}
	return ""
}

func (h *host) pendingChallenge() string {
	if challenge := h.challenge.Load(); challenge != nil {
		return *challenge
	}
	return ""
}

// Present implements acmez.Solver.
func (h *host) Present(_ context.Context, challenge acme.Challenge) error {
	h.challenge.Store(&challenge.KeyAuthorization)
	return nil
}

// CleanUp implements acmez.Solver.
func (h *host) CleanUp(context.Context, acme.Challenge) error {
	h.challenge.Store(nil)
	return nil
}
