package acme

import (
	"context"
	"errors"
	"time"

	"github.com/mholt/acmez/v3/acme"
)

// The CA says when to ask for its advice again, within these bounds.
const (
	minAdviceInterval = time.Minute
	maxAdviceInterval = 6 * time.Hour
)

// advice is the CA's renewal information (RFC 9773), by which it asks for an early renewal.
type advice struct {
	about string // the PEM of the record that the advice is about
	info  acme.RenewalInfo
	askAt time.Time
}

// timeFor returns when the record's certificate should be renewed, or zero.
func (a *advice) timeFor(r *record) time.Time {
	if a.about != r.PEM {
		return time.Time{}
	}
	return a.info.SelectedTime
}

func (m *Manager) askAdvice(ctx context.Context, h *host) {
	r := h.record.Load()
	now := time.Now()
	if h.advice.about != r.PEM {
		h.advice = advice{about: r.PEM}
	}
	if r.certificate == nil || r.Attempts > 0 || now.Before(h.advice.askAt) || now.After(r.certificate.Leaf.NotAfter) {
		return
	}
	asking, cancel := context.WithTimeout(ctx, r.shorten(requestTimeout, 30))
	defer cancel()
	info, err := m.newClient().GetRenewalInfo(asking, r.certificate.Leaf)
	wait := maxAdviceInterval
	if info.RetryAfter != nil {
		wait = min(wait, max(info.RetryAfter.Sub(now), minAdviceInterval))
	}
	h.advice.askAt = now.Add(r.shorten(wait, 4))
	switch {
	case err == nil && !info.SameWindow(h.advice.info):
		h.advice.info = info
	case err != nil && ctx.Err() == nil && !errors.Is(err, acme.ErrUnsupported):
		m.cfg.Log.Warn("the CA does not say whether a certificate needs an early renewal", "host", h.name, "error", err)
	}
}
