package webserver

import (
	"bytes"
	"context"
	"crypto/tls"
	"errors"
	"io"
	"net"

	"cadastre/internal/places"
)

// readHello returns the ClientHello with which a connection begins, or nil if it begins otherwise,
// and a connection that reads the same bytes again. It sends nothing.
func readHello(ctx context.Context, conn net.Conn) (hello *tls.ClientHelloInfo, rewound net.Conn) {
	var seen bytes.Buffer
	silent := &silentConn{Conn: conn, reader: io.TeeReader(io.LimitReader(conn, places.MaxHandshakeBytes), &seen)}
	_ = tls.Server(silent, &tls.Config{GetConfigForClient: func(h *tls.ClientHelloInfo) (*tls.Config, error) {
		hello = h
		return nil, errors.ErrUnsupported
	}}).HandshakeContext(ctx) // it always fails
	return hello, &rewoundConn{Conn: conn, unread: seen.Bytes()}
}

// silentConn drops what is written to it.
type silentConn struct {
	net.Conn
	reader io.Reader
}

func (c *silentConn) Read(p []byte) (int, error)  { return c.reader.Read(p) }
func (c *silentConn) Write(p []byte) (int, error) { return len(p), nil }

type rewoundConn struct {
	net.Conn
	unread []byte
}

func (c *rewoundConn) Read(p []byte) (int, error) {
	if len(c.unread) == 0 {
		c.unread = nil
		return c.Conn.Read(p)
	}
	n := copy(p, c.unread)
	c.unread = c.unread[n:]
	return n, nil
}
