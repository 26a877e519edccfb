package places

import (
	"context"
	"crypto/tls"
	"errors"
	"log/slog"
	"net"
	"net/netip"
	"sync/atomic"
	"time"

	"golang.org/x/time/rate"
)

const (
	// logInterval is the time between two lines of one kind, so that a flood does not fill the log.
	logInterval = time.Minute
	// handshakeLines may be written at once, so that somebody who sets up a client sees each attempt.
	handshakeLines = 10
)

// Stats counts since the pool began.
type Stats struct {
	// Refused counts those that got no place, and those that gave way.
	Refused          uint64
	FailedHandshakes uint64
}

// notes counts what goes wrong, and logs it at a bounded rate.
type notes struct {
	logger                    *slog.Logger
	refused, failedHandshakes atomic.Uint64
	// Certificates have lines of their own, so that scanners do not hide a registrar's problem.
	shareLog, fullLog, handshakeLog, certificateLog *rate.Limiter
}

func newNotes(logger *slog.Logger) *notes {
	every := rate.Every(logInterval)
	return &notes{
		logger: logger, shareLog: rate.NewLimiter(every, 1), fullLog: rate.NewLimiter(every, 1),
		handshakeLog: rate.NewLimiter(every, handshakeLines), certificateLog: rate.NewLimiter(every, handshakeLines),
	}
}

func (n *notes) noteShareUsedUp(client netip.Addr) {
	total := n.refused.Add(1)
	if n.shareLog.Allow() {
		n.logger.Warn("client over its limit refused", "client", client, "total", total)
	}
}

// noteFull counts a client that got no place, or gave way.
func (n *notes) noteFull(client netip.Addr, limit int) {
	n.refused.Add(1)
	n.logFull(client, limit)
}

func (n *notes) logFull(client netip.Addr, limit int) {
	if n.fullLog.Allow() {
		n.logger.Warn("port is full; its places follow from memory_mb", "places", limit, "client", client, "total", n.refused.Load())
	}
}

// Stats returns the pool's counters.
func (p *Pool) Stats() Stats {
	return Stats{Refused: p.notes.refused.Load(), FailedHandshakes: p.notes.failedHandshakes.Load()}
}

// NoteFailedHandshake counts a client that TLS or its certificate has kept out. The log says why,
// which TLS does not tell the client.
func (p *Pool) NoteFailedHandshake(conn *tls.Conn, err error) {
	if errors.Is(err, net.ErrClosed) || errors.Is(err, context.Canceled) { // it gave way, or the server stops
		return
	}
	n := p.notes
	total := n.failedHandshakes.Add(1)
	certs := conn.ConnectionState().PeerCertificates
	if wrong, isWrong := errors.AsType[*tls.CertificateVerificationError](err); isWrong {
		certs = wrong.UnverifiedCertificates
	}
	switch {
	case len(certs) > 0 && n.certificateLog.Allow():
		n.logger.Warn("client certificate refused", "client", conn.RemoteAddr(), "subject", certs[0].Subject, "expires", certs[0].NotAfter, "error", err)
	case len(certs) == 0 && n.handshakeLog.Allow():
		n.logger.Info("handshake failed", "client", conn.RemoteAddr(), "error", err, "total", total)
	}
}
