package webhook

import (
	"bytes"
	"context"
	"crypto/tls"
	"encoding/json"
	"errors"
	"io"
	"net"
	"net/http"
	"strconv"
	"time"

	"cadastre/query/events"
	"cadastre/registry"
)

const (
	// requestTimeout is the shortest that the Standard Webhooks specification recommends.
	requestTimeout = 15 * time.Second
	// maxAnswerBytes bounds the header of an answer, and what is read of its body.
	maxAnswerBytes = 32 << 10
	// idleTimeout is how long the connection to a receiver is kept for the next event.
	idleTimeout = 30 * time.Second
	// maxRetryAfter bounds the wait that a receiver can ask for.
	maxRetryAfter = time.Hour
)

// newTransport returns the HTTP transport of one webhook. It uses no proxy, because a proxy would
// hide the target address from the check in connect. Using a transport directly also means that no
// redirect is followed.
func (c *Config) newTransport() *http.Transport {
	return &http.Transport{
		DialContext: c.connect, TLSClientConfig: &tls.Config{RootCAs: c.Roots, MinVersion: tls.VersionTLS12}, TLSHandshakeTimeout: requestTimeout,
		MaxConnsPerHost: 1, IdleConnTimeout: idleTimeout, MaxResponseHeaderBytes: maxAnswerBytes, DisableCompression: true,
	}
}

// answer is how a request ended.
type answer struct {
	status  int
	problem registry.WebhookProblem
	// retryAfter is the wait that the receiver asked for.
	retryAfter time.Duration
}

// post sends one event. It turns errors into problem codes and does not pass them on, because they
// may quote the URL.
func (c *Config) post(ctx context.Context, transport http.RoundTripper, w *registry.Webhook, event *events.Event) answer {
	secret := c.Key.secret(w.Secret)
	if secret == nil {
		return answer{problem: registry.WebhookNoKey}
	}
	body, _ := json.Marshal(event) // it has only texts and numbers
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	request, err := http.NewRequestWithContext(ctx, http.MethodPost, w.URL, bytes.NewReader(body))
	if err != nil {
		return answer{problem: registry.WebhookConnect}
	}
	now := time.Now()
	timestamp := strconv.FormatInt(now.Unix(), 10)
	signatures := signature(secret, event.ID, timestamp, body)
	if now.Before(w.OldSecretUntil) {
		if old := c.Key.secret(w.OldSecret); old != nil {
			signatures += " " + signature(old, event.ID, timestamp, body)
		}
	}
	request.Header = http.Header{
		"Content-Type": {"application/json"}, "User-Agent": {"cadastre-webhook"},
		"Webhook-Id": {event.ID}, "Webhook-Timestamp": {timestamp}, "Webhook-Signature": {signatures},
		"Idempotency-Key": nil, // not sent; it lets net/http try again if the receiver has closed an idle connection
	}
	response, err := transport.RoundTrip(request)
	if err != nil {
		return answer{problem: problemOf(err)}
	}
	_, _ = io.CopyN(io.Discard, response.Body, maxAnswerBytes) // only to keep the connection
	_ = response.Body.Close()
	a := answer{status: response.StatusCode}
	switch {
	case a.status == http.StatusGone:
		a.problem = registry.WebhookGone
	case a.status < 200 || a.status > 299:
		a.problem, a.retryAfter = registry.WebhookStatus, askedWait(response.Header.Get("Retry-After"), now)
	}
	return a
}

// askedWait reads a Retry-After header (RFC 9110 section 10.2.3).
func askedWait(header string, now time.Time) (wait time.Duration) {
	if seconds, err := strconv.ParseUint(header, 10, 32); err == nil {
		wait = time.Duration(seconds) * time.Second
	} else if at, err := http.ParseTime(header); err == nil {
		wait = at.Sub(now)
	}
	return min(max(wait, 0), maxRetryAfter)
}

func problemOf(err error) registry.WebhookProblem {
	_, isUntrusted := errors.AsType[*tls.CertificateVerificationError](err)
	netErr, isNet := errors.AsType[net.Error](err)
	switch {
	case errors.Is(err, errForbidden):
		return registry.WebhookForbidden
	case errors.Is(err, errNoAddress):
		return registry.WebhookNoAddress
	case isUntrusted:
		return registry.WebhookTLS
	case isNet && netErr.Timeout():
		return registry.WebhookTimeout
	default:
		return registry.WebhookConnect
	}
}
