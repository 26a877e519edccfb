package acme

import (
	"cmp"
	"context"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"time"

	"github.com/mholt/acmez/v3"
	"github.com/mholt/acmez/v3/acme"
)

const (
	// orderTimeout bounds an order, during which the other nodes wait. Most take seconds.
	orderTimeout = 5 * time.Minute
	// maxProblemLength bounds what is kept of an error, which may quote a whole page.
	maxProblemLength = 1000
)

// renew orders a certificate and records the outcome.
func (m *Manager) renew(ctx context.Context, h *host) {
	err := m.recordAttempt(h)
	r := *h.record.Load()
	if err == nil {
		err = m.order(ctx, h, &r)
	}
	switch {
	case err == nil:
		r.Attempts = 0
		r.Problem = ""
		r.Order = ""
		r.OrderKey = nil
	case ctx.Err() != nil: // the node stops
		return
	default:
		r.Problem = fmt.Sprintf("node %s: %.*s", m.cfg.NodeID, maxProblemLength, err.Error())
	}
	r.Revision, r.TriedAt = r.Revision+1, time.Now().UTC()
	m.adopt(h, &r)
}

// recordAttempt saves the attempt before the order is placed, so that a node that keeps restarting,
// or cannot store what it gets, does not use up the CA's rate limits.
func (m *Manager) recordAttempt(h *host) (err error) {
	r := *h.record.Load()
	for _, other := range m.hosts {
		if r.AccountKey == nil {
			r.AccountKey = other.record.Load().AccountKey
		}
	}
	if r.AccountKey == nil {
		if _, r.AccountKey, err = newKey(); err != nil {
			return err
		}
	}
	r.Revision, r.Attempts, r.TriedAt, r.TriedBy = r.Revision+1, r.Attempts+1, time.Now().UTC(), m.cfg.NodeID
	h.record.Store(&r)
	return m.save(h)
}

func newKey() (key *ecdsa.PrivateKey, der []byte, err error) {
	if key, err = ecdsa.GenerateKey(elliptic.P256(), rand.Reader); err == nil {
		der, err = x509.MarshalECPrivateKey(key)
	}
	return key, der, err
}

// order puts a new certificate with a new key into the record.
func (m *Manager) order(ctx context.Context, h *host, r *record) error {
	ctx, cancel := context.WithTimeout(ctx, orderTimeout)
	defer cancel()
	ca := m.newClient()
	web := *m.web
	seen := &exchange{next: cmp.Or(web.Transport, http.DefaultTransport)}
	web.Transport, ca.HTTPClient = seen, &web
	defer func() { r.RetryAt = seen.retryAt }()
	directory, err := ca.GetDirectory(ctx)
	if err != nil {
		return fmt.Errorf("read the CA's directory: %w", err)
	}
	account, err := m.account(ctx, ca, r.AccountKey)
	if problem, _ := errors.AsType[acme.Problem](err); problem.Type == acme.ProblemTypeUnauthorized {
		account, err = m.replaceAccount(ctx, ca, r)
	}
	if err != nil {
		return fmt.Errorf("open the account at the CA: %w", err)
	}
	if isIssued, err := resumeOrder(ctx, ca, account, h.name, r); isIssued || err != nil {
		return err
	}
	key, der, err := newKey()
	if err != nil {
		return err
	}
	seen.newOrder, seen.onOrder = directory.NewOrder, func(location string) error {
		r.Revision = r.Revision + 1
		r.Order = location
		r.OrderKey = der
		begun := *r
		h.record.Store(&begun)
		return m.save(h)
	}
	request, err := acmez.NewCSR(key, []string{h.name})
	if err != nil {
		return err
	}
	order, err := acmez.OrderParametersFromCSR(account, request)
	if err != nil {
		return err
	}
	if r.certificate != nil && directory.RenewalInfo != "" {
		order.Replaces = r.certificate.Leaf
	}
	client := acmez.Client{Client: ca, ChallengeSolvers: map[string]acmez.Solver{acme.ChallengeTypeTLSALPN01: h}}
	chains, err := client.ObtainCertificate(ctx, order)
	if order.Replaces != nil && isOrderRefused(err) { // the CA may have forgotten the old certificate
		order.Replaces = nil
		chains, err = client.ObtainCertificate(ctx, order)
	}
	if err != nil {
		return err
	}
	return r.takeCertificate(h.name, der, chains)
}

func (r *record) takeCertificate(host string, key []byte, chains []acme.Certificate) error {
	if len(chains) == 0 {
		return errors.New("the CA sent no certificate")
	}
	return r.setCertificate(host, string(pem.EncodeToMemory(&pem.Block{Type: "EC PRIVATE KEY", Bytes: key}))+string(chains[0].ChainPEM))
}

// resumeOrder fetches the certificate of an earlier attempt, and fails while the CA may still issue it (RFC 8555 section 7.4).
func resumeOrder(ctx context.Context, ca *acme.Client, account acme.Account, host string, r *record) (isIssued bool, err error) {
	if r.Order == "" {
		return false, nil
	}
	order, err := ca.GetOrder(ctx, account, acme.Order{Location: r.Order})
	if problem, isProblem := errors.AsType[acme.Problem](err); isProblem &&
		problem.Status < http.StatusInternalServerError && problem.Type != acme.ProblemTypeRateLimited {
		return false, nil // The CA has forgotten the order, or the order belongs to a former account.
	}
	switch {
	case err != nil:
		return false, fmt.Errorf("ask for the earlier order: %w", err)
	case order.Status == acme.StatusProcessing:
		return false, errors.New("the CA is still working on the order")
	case order.Status != acme.StatusValid:
		return false, nil
	}
	chains, err := ca.GetCertificateChain(ctx, account, order.Certificate)
	if err != nil {
		return false, fmt.Errorf("fetch the certificate of the earlier order: %w", err)
	}
	r.Order = "" // Forget the order first, so that an unusable certificate is not fetched again.
	return true, r.takeCertificate(host, r.OrderKey, chains)
}

// isOrderRefused reports whether the CA refused to begin an order, other than for a rate limit.
// The library names the step only in the text of its error.
func isOrderRefused(err error) bool {
	problem, isProblem := errors.AsType[acme.Problem](err)
	return isProblem && problem.Type != acme.ProblemTypeRateLimited && strings.HasPrefix(err.Error(), "creating new order")
}

// replaceAccount opens an account in place of a deactivated one (RFC 8555 section 7.3.6). If that
// fails, the record keeps its old account key.
func (m *Manager) replaceAccount(ctx context.Context, ca *acme.Client, r *record) (acme.Account, error) {
	_, der, err := newKey()
	if err != nil {
		return acme.Account{}, err
	}
	account, err := m.account(ctx, ca, der)
	if err == nil {
		m.cfg.Log.Warn("the CA refuses the former account, so a new one is in use", "account", account.Location)
		r.AccountKey = der
	}
	return account, err
}

// account creates the account of a key. If the CA already has an account for the key, it answers
// with that account (RFC 8555 section 7.3.1).
func (m *Manager) account(ctx context.Context, ca *acme.Client, der []byte) (acme.Account, error) {
	key, err := x509.ParseECPrivateKey(der)
	if err != nil {
		return acme.Account{}, err
	}
	account := acme.Account{PrivateKey: key, TermsOfServiceAgreed: true}
	if m.cfg.Email != "" {
		account.Contact = []string{"mailto:" + m.cfg.Email}
	}
	if m.cfg.BindingID != "" {
		if err := account.SetExternalAccountBinding(ctx, ca, acme.EAB{KeyID: m.cfg.BindingID, MACKey: m.cfg.BindingKey}); err != nil {
			return account, err
		}
	}
	return ca.NewAccount(ctx, account)
}
