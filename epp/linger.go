package epp

import (
	"context"
	"crypto/tls"
	"io"
	"net"
	"net/netip"
	"time"
)

const (
	// lingerTime and lingerBytes bound what is still read from a client after the last answer: time
	// for a bulk command on a slow line, and more than any client sends before it looks at what
	// comes back.
	lingerTime  = 5 * time.Second
	lingerBytes = 16 << 20
	// lingerStopping is lingerTime while the server stops: idle clients may not look at the
	// connection for long, but what they had sent is there after a trip around the globe. On
	// loopback it is there at once.
	lingerStopping = 500 * time.Millisecond
	lingerLoopback = 5 * time.Millisecond
)

// linger ends the server's side of the connection and drops what the client still sends, until that
// ends too. Closing a connection with something unread resets it, and the client would lose the
// answer that says why (RFC 9112 section 9.6 has the same for HTTP).
func linger(serving context.Context, conn *tls.Conn, raw net.Conn, client netip.Addr) {
	if conn.SetDeadline(time.Now().Add(lingerTime)) != nil || conn.CloseWrite() != nil {
		return
	}
	if half, can := raw.(interface{ CloseWrite() error }); can {
		_ = half.CloseWrite() // the client is gone if it fails
	}
	stopping := lingerStopping
	if client.IsLoopback() {
		stopping = lingerLoopback
	}
	defer context.AfterFunc(serving, func() { _ = raw.SetReadDeadline(time.Now().Add(stopping)) })()
	_, _ = io.CopyN(io.Discard, raw, lingerBytes) // whatever it is, it comes too late
}
