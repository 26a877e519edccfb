package places

import (
	"context"
	"crypto/tls"
	"fmt"
	"net"
	"time"
)

// MaxHandshakeBytes bounds what a client sends in a handshake, and so the memory that it can tie
// up. Post-quantum keys and a long chain of certificates take a third of it.
const MaxHandshakeBytes = 32 << 10

// Handshake makes the server's side of a TLS handshake on the place's connection. The pool notes a failure.
//
// The place is used whenever the server answers, so it stays silent until a whole ClientHello is there.
func (place *Place) Handshake(ctx context.Context, raw net.Conn, config *tls.Config) (*tls.Conn, error) {
	watched := &handshakeConn{Conn: raw, place: place}
	conn := tls.Server(watched, config)
	if err := conn.HandshakeContext(ctx); err != nil {
		place.pool.NoteFailedHandshake(conn, err)
		return nil, err
	}
	watched.isDone = true
	place.Touch(time.Now())
	return conn, nil
}

// handshakeConn watches the traffic until the handshake is done.
type handshakeConn struct {
	net.Conn
	place     *Place
	readBytes int
	isDone    bool
}

func (c *handshakeConn) Read(p []byte) (int, error) {
	if c.isDone {
		return c.Conn.Read(p)
	}
	if c.readBytes >= MaxHandshakeBytes {
		return 0, fmt.Errorf("the handshake is longer than %d bytes", MaxHandshakeBytes)
	}
	n, err := c.Conn.Read(p[:min(len(p), MaxHandshakeBytes-c.readBytes)])
	c.readBytes += n
	return n, err
}

func (c *handshakeConn) Write(p []byte) (int, error) {
	if !c.isDone {
		c.place.Touch(time.Now())
	}
	return c.Conn.Write(p)
}
