package acme

import (
	"cmp"
	"crypto/sha256"
	"crypto/tls"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"cadastre/internal/durable"
)

const (
	// The wait after a failed order begins at firstRetry, and grows fourfold each time up to
	// maxRetry. That makes five attempts in the first hour, which is as many failures as Let's
	// Encrypt allows for a name.
	firstRetry = 15 * time.Second
	maxRetry   = time.Hour
	// minAge is the least time from a successful order to the next. It keeps a wrong clock or wrong
	// advice from causing one order after another.
	minAge = 12 * time.Hour
)

// record is all that is known about a host name. Nodes store it and copy it from each other.
type record struct {
	// Revision counts the changes.
	Revision uint64 `json:"revision"`
	// AccountKey (SEC 1) is kept with the certificate, because only the same account may replace
	// the certificate.
	AccountKey []byte `json:"account_key"`
	// PEM has the chain and its private key. It is empty until the first order succeeds.
	PEM string `json:"pem"`
	// Attempts counts the orders since the last success. The other fields describe the latest order.
	Attempts int       `json:"attempts"`
	TriedAt  time.Time `json:"tried_at"`
	TriedBy  string    `json:"tried_by"`
	Problem  string    `json:"problem"`
	// RetryAt is the time before which the CA wants no further attempt, or zero.
	RetryAt time.Time `json:"retry_at,omitzero"`
	// Order is the URL of an order whose outcome is not known, and OrderKey (SEC 1) the key of its certificate.
	Order    string `json:"order,omitempty"`
	OrderKey []byte `json:"order_key,omitempty"`

	certificate *tls.Certificate
}

func parseRecord(host string, content []byte) (*record, error) {
	r := &record{}
	err := json.Unmarshal(content, r)
	if err == nil && r.PEM != "" {
		err = r.setCertificate(host, r.PEM)
	}
	return r, err
}

func (r *record) setCertificate(host, chainAndKey string) error {
	pair, err := tls.X509KeyPair([]byte(chainAndKey), []byte(chainAndKey))
	if err != nil {
		return err
	}
	if err := pair.Leaf.VerifyHostname(host); err != nil {
		return err
	}
	r.PEM = chainAndKey
	r.certificate = &pair
	return nil
}

// validity returns the start and the lifetime of the certificate, or zero values if there is no
// certificate.
func (r *record) validity() (from time.Time, lifetime time.Duration) {
	if r.certificate == nil {
		return time.Time{}, 0
	}
	leaf := r.certificate.Leaf
	return leaf.NotBefore, max(leaf.NotAfter.Sub(leaf.NotBefore), time.Second)
}

// isNewerThan reports whether r should replace other. It compares the start dates of the
// certificates first, which are by the CA's clock, so that the record of a failure never displaces
// a newer certificate.
func (r *record) isNewerThan(other *record) bool {
	from, _ := r.validity()
	otherFrom, _ := other.validity()
	return cmp.Or(from.Compare(otherFrom), cmp.Compare(r.Revision, other.Revision), r.TriedAt.Compare(other.TriedAt)) > 0
}

// shorten limits a wait to the certificate's lifetime divided by parts.
func (r *record) shorten(wait time.Duration, parts int) time.Duration {
	if _, lifetime := r.validity(); lifetime > 0 {
		return min(wait, lifetime/time.Duration(parts))
	}
	return wait
}

// isDue reports whether a node should order now. advised is the time at which the CA advises a
// renewal, or zero.
func (r *record) isDue(node string, now, advised time.Time) bool {
	waited := now.Sub(r.TriedAt).Abs() // a time far ahead is from a wrong clock
	if r.Attempts > 0 {
		wait := r.shorten(min(firstRetry<<(2*min(r.Attempts-1, 4)), maxRetry), 20)
		if r.TriedBy == node { // the others go first, since the trouble may be this node's
			wait += wait / 2
		}
		return waited >= wait && waited >= r.RetryAt.Sub(r.TriedAt)
	}
	if r.certificate == nil {
		return true
	}
	from, lifetime := r.validity()
	isAdvised := !advised.IsZero() && !now.Before(advised)
	return (isAdvised || now.Sub(from) >= lifetime/3*2) && waited >= r.shorten(minAge, 4)
}

// file returns the path of a host's record. The name depends on the CA, so that a certificate from
// a trial with another CA is not served afterwards.
func (m *Manager) file(h *host) string {
	sum := sha256.Sum256([]byte(m.cfg.Directory))
	return filepath.Join(m.cfg.Dir, fmt.Sprintf("%s-%x.json", h.name, sum[:4]))
}

func (m *Manager) load(h *host) error {
	content, err := os.ReadFile(m.file(h))
	if err != nil {
		return err
	}
	r, err := parseRecord(h.name, content)
	if err == nil {
		h.record.Store(r)
		h.saved = r
	}
	return err
}

// save writes the host's record if it has changed.
func (m *Manager) save(h *host) error {
	r := h.record.Load()
	if r == h.saved {
		return nil
	}
	content, err := json.Marshal(r)
	if err = cmp.Or(err, os.MkdirAll(m.cfg.Dir, 0o700)); err == nil {
		err = durable.WriteFile(m.file(h), content, 0o600)
	}
	if err != nil {
		return fmt.Errorf("save the certificate of %s: %w", h.name, err)
	}
	h.saved = r
	return nil
}
