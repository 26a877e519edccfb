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
	// lingerTime and lingerBytes limit how long and how much the server still reads from a client
	// after the last answer. The time is enough for a bulk command on a slow line, and the bytes
	// are more than any client sends before it reads an answer.
	lingerTime  = 5 * time.Second
	lingerBytes = 16 << 20
	// lingerStopping replaces lingerTime while the server stops. Idle clients may not look at the
	// connection for a long time, so the server waits only for data that are already under way,
	// which arrive within one trip around the globe. On loopback they arrive at once, so
	// lingerLoopback applies there.
	lingerStopping = 500 * time.Millisecond
	lingerLoopback = 5 * time.Millisecond
)

// linger closes the server's side of the connection for writing, and discards what the client still
// sends until the client closes too. Closing a connection with unread data resets it, and the
// client would lose the answer that says why it was closed (RFC 9112 section 9.6 describes the same
// for HTTP).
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
