package dnsedge

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"sync"
	"time"

	"cadastre/internal/pause"
)

const (
	tcpPrefix = 2 // length prefix of a message, RFC 1035 section 4.2.2
	// maxTCPQueryOctets is the longest query taken: a question and an OPT with padding (RFC 8467) need a tenth of it.
	maxTCPQueryOctets = 4096
	// maxTCPPipelined bounds the replies gathered before they are written (RFC 7766 section 6.2.1.1). Further queries
	// wait in the kernel, so a client that does not read is held up by its own window.
	maxTCPPipelined = 64
	// tcpFlushOctets is when gathered replies are written even if more queries wait: it bounds a connection's memory.
	tcpFlushOctets = 1 << 16
	// tcpReplyOctets is the first size of a reply buffer; it grows with what is asked for.
	tcpReplyOctets = 4096
	// acceptPause lets descriptors come free when there are none left.
	acceptPause = 50 * time.Millisecond
	// crowdedIdleDivisor shortens the idle timeout when more than half of the connections are taken.
	crowdedIdleDivisor = 4
)

// tcpListener accepts connections on one address.
type tcpListener struct {
	l        *net.TCPListener
	server   *Server
	tls      *tls.Config // nil: plain TCP
	local    netip.AddrPort
	counters counters

	sourcesMu sync.Mutex // for writers
	sources   sources
}

// serve accepts until the context is done, then waits for the connections to end.
func (t *tcpListener) serve(ctx context.Context) error {
	stop := context.AfterFunc(ctx, func() { _ = t.l.Close() }) // unblocks Accept
	defer stop()
	var conns sync.WaitGroup
	defer conns.Wait()
	for {
		conn, err := t.l.AcceptTCP()
		switch {
		case ctx.Err() != nil:
			if err == nil {
				_ = conn.Close()
			}
			return nil
		case errors.Is(err, net.ErrClosed):
			return fmt.Errorf("dns: accept on %s: %w", t.l.Addr(), err)
		case err != nil:
			t.counters.failed.Add(1)
			_ = pause.For(ctx, acceptPause) // the loop sees the end of ctx
			continue
		}
		place := t.admit(conn)
		if place == nil {
			_ = conn.Close()
			continue
		}
		conns.Go(func() {
			defer t.server.places.leave(place)
			defer t.server.panics.Catch(nil)
			t.serveConn(ctx, conn, place)
		})
	}
}

// admit returns nil if the connection gets no place. The client behind a proxy is known only later,
// from the header.
func (t *tcpListener) admit(conn *net.TCPConn) *tcpPlace {
	from := streamAddr(conn).Addr()
	if t.server.proxies.trust(from) {
		return t.server.places.enter(conn, netip.Addr{}, false)
	}
	return t.server.places.enter(conn, from, t.server.isSecondary(from))
}

func (s *Server) isSecondary(client netip.Addr) bool {
	return s.primary != nil && s.primary.access.Load().notifier.hasSecondaryAt(client)
}

func (t *tcpListener) idleTimeout() time.Duration {
	if t.server.places.isCrowded() {
		return t.server.cfg.TCPIdleTimeout / crowdedIdleDivisor
	}
	return t.server.cfg.TCPIdleTimeout
}

// noteSource counts the client of a connection among the sources.
func (t *tcpListener) noteSource(addr netip.Addr) {
	t.sourcesMu.Lock()
	defer t.sourcesMu.Unlock()
	t.sources.note(t.server.sourceSeed, addr.WithZone(""), uint32(time.Now().Unix()))
}
