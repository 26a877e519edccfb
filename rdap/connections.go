package rdap

import (
	"crypto/tls"
	"net"
	"net/netip"
	"sync"
	"sync/atomic"
	"time"

	"cadastre/internal/nowait"
	"cadastre/internal/prefixlimit"
)

// minIdleTime is how long nothing must have come over a connection before it gives way to another client's.
const minIdleTime = time.Second

// connections bounds the open connections, of all clients together and of each.
type connections struct {
	net.Listener
	shares  *prefixlimit.Connections
	refused *atomic.Uint64 // counts those that are turned away or give way

	// mu guards open.
	mu   sync.Mutex
	open map[*countedConn]struct{}
}

func limitConnections(l net.Listener, refused *atomic.Uint64) *connections {
	return &connections{Listener: l, shares: prefixlimit.NewConnections(maxPerClient), refused: refused, open: map[*countedConn]struct{}{}}
}

// Accept returns the next connection of a client that has not too many. The others are closed.
func (c *connections) Accept() (net.Conn, error) {
	for {
		conn, err := c.Listener.Accept()
		if err != nil {
			return nil, err
		}
		client := addrOf(conn.RemoteAddr().String())
		if !c.shares.Enter(client) {
			c.refused.Add(1)
			_ = conn.Close() // it has too many
			continue
		}
		counted := &countedConn{Conn: nowait.NewConn(conn)}
		counted.left = sync.OnceFunc(func() { c.leave(counted, client) })
		if c.enter(counted, time.Now()) {
			return counted, nil
		}
		c.refused.Add(1)
		_ = counted.Close() // all places are taken, and in use
	}
}

// enter finds a place for a connection. If all are taken, the one over which nothing has come for longest is closed, so
// that nobody is kept out by connections that are only held.
func (c *connections) enter(conn *countedConn, now time.Time) bool {
	conn.usedAt.Store(now.UnixNano())
	c.mu.Lock()
	var idlest *countedConn
	if len(c.open) >= maxConnections {
		if idlest = c.idlest(now); idlest == nil {
			c.mu.Unlock()
			return false
		}
		delete(c.open, idlest)
	}
	c.open[conn] = struct{}{}
	c.mu.Unlock()
	if idlest != nil {
		c.refused.Add(1)
		_ = idlest.Close() // nothing was on its way
	}
	return true
}

// idlest returns the connection that has had nothing to answer for longest, nil if all have been used a moment ago.
func (c *connections) idlest(now time.Time) (found *countedConn) {
	oldest := now.Add(-minIdleTime).UnixNano()
	for conn := range c.open {
		if since := conn.usedAt.Load(); since < oldest && conn.answering.Load() == 0 {
			found, oldest = conn, since
		}
	}
	return found
}

func (c *connections) leave(conn *countedConn, client netip.Addr) {
	c.shares.Leave(client)
	c.mu.Lock()
	defer c.mu.Unlock()
	delete(c.open, conn)
}

// countedConn gives its place back when it is closed.
type countedConn struct {
	net.Conn
	left func()
	// usedAt is when something last came or went, in Unix nanoseconds.
	usedAt atomic.Int64
	// answering counts the questions that are being answered. Part of one, or of a handshake, is none.
	answering atomic.Int32
}

// countedOf returns the connection under one of TLS, or a new one that nobody counts.
func countedOf(conn net.Conn) *countedConn {
	if secure, ok := conn.(*tls.Conn); ok {
		conn = secure.NetConn()
	}
	if counted, ok := conn.(*countedConn); ok {
		return counted
	}
	return &countedConn{}
}

func (c *countedConn) Read(p []byte) (int, error) {
	n, err := c.Conn.Read(p)
	c.usedAt.Store(time.Now().UnixNano())
	return n, err
}

func (c *countedConn) Write(p []byte) (int, error) {
	n, err := c.Conn.Write(p)
	c.usedAt.Store(time.Now().UnixNano())
	return n, err
}

func (c *countedConn) Close() error {
	c.left()
	return c.Conn.Close()
}

// addrOf returns the address of host:port.
func addrOf(hostPort string) netip.Addr {
	addr, err := netip.ParseAddrPort(hostPort)
	if err != nil {
		return netip.Addr{}
	}
	return addr.Addr().Unmap()
}
