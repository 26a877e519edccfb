package webserver

import (
	"context"
	"crypto/tls"
	"log/slog"
	"net"
	"net/http"
	"net/netip"
	"time"

	"cadastre/internal/nowait"
	"cadastre/internal/places"
	"cadastre/internal/shares"
)

const (
	// MaxConnections and MaxForms are the limits of a service on a node with ample memory.
	MaxConnections, MaxForms = 2048, 512
	// maxConnectionsOfClient is enough for an office behind one address. A client of a trusted proxy
	// may have as many requests under way.
	maxConnectionsOfClient = 128
	// maxFormsOfClient is enough for such an office too, since a form arrives in an instant.
	maxFormsOfClient = 32
	// minDownloadBytes makes an answer a download. The kernel takes a shorter one at once, and
	// delivers it even if the connection gives way.
	minDownloadBytes = 16 << 10
	// downloadsDivisor lets the downloads of strangers hold a quarter of the connections, and one
	// client may have maxDownloadsOfClient of those. Further downloads can give way.
	downloadsDivisor, maxDownloadsOfClient = 4, 4
	// maxStreams bounds the requests of one connection, each of which takes some 32 KiB while its
	// answer is not read. Browsers make six at a time in HTTP/1.1 too, and a page loads five files.
	maxStreams = 6
	// maxFrameBytes is the smallest frame that HTTP/2 allows. Each connection keeps a buffer for one.
	maxFrameBytes = 16 << 10
	// maxUnreadBytes bounds what a connection in HTTP/2 holds of bodies that nobody has read yet. At
	// a round trip of 400 ms, it lets the console's largest form arrive in about a minute.
	maxUnreadBytes = 64 << 10
)

// Admission bounds the connections and the forms of one service, over all of its ports.
type Admission struct {
	connections, forms *places.Pool
	downloads          *shares.Places[netip.Addr]
}

// NewAdmission returns an admission with so many places.
func NewAdmission(connections, forms int, logger *slog.Logger) *Admission {
	return &Admission{
		connections: places.New(connections, maxConnectionsOfClient, logger),
		forms:       places.New(forms, maxFormsOfClient, logger.With("limit", "forms")),
		downloads:   shares.New[netip.Addr](connections/downloadsDivisor, maxDownloadsOfClient, 0),
	}
}

// Stats returns the counters of the connections.
func (a *Admission) Stats() places.Stats { return a.connections.Stats() }

// Serve runs the server on a port, as http.Server.Serve does. A port without TLS speaks plain HTTP.
// Serve sets the server's hooks and its settings for HTTP/2, wraps its handler, and takes over
// its IdleTimeout.
func (a *Admission) Serve(server *http.Server, port Port) error {
	server.Handler = port.TrustedProxies.forward(a.watchRequests(server.Handler))
	server.ConnContext = addPlace
	idleTimeout := server.IdleTimeout
	server.IdleTimeout = -1 // see followState
	server.ConnState = func(conn net.Conn, state http.ConnState) { a.followState(conn, state, idleTimeout) }
	server.HTTP2 = &http.HTTP2Config{
		MaxConcurrentStreams: maxStreams, MaxReadFrameSize: maxFrameBytes, WriteByteTimeout: TransferTimeout,
		MaxReceiveBufferPerConnection: maxUnreadBytes, MaxReceiveBufferPerStream: maxUnreadBytes,
	}
	var listener net.Listener = &placingListener{Listener: port.Listener, pool: a.connections, proxies: port.TrustedProxies}
	if port.TLS != nil {
		listener = tls.NewListener(listener, port.TLS)
	}
	return server.Serve(listener)
}

// followState closes idle connections, and notes failed handshakes.
//
// net/http has such a timer too. But in HTTP/2 it starts that again when a connection ends with
// requests under way, which keeps the buffers of each such connection in memory until it fires.
func (a *Admission) followState(conn net.Conn, state http.ConnState, idleTimeout time.Duration) {
	placed := findPlaced(conn)
	switch state {
	case http.StateNew:
		placed.idle = time.AfterFunc(idleTimeout, func() { _ = conn.Close() }) // nothing is on its way
	case http.StateIdle:
		placed.idle.Reset(idleTimeout)
	case http.StateActive, http.StateHijacked:
		placed.idle.Stop()
	case http.StateClosed:
		placed.idle.Stop()
		a.noteHandshake(conn)
	}
}

func (a *Admission) noteHandshake(conn net.Conn) {
	secure, isTLS := conn.(*tls.Conn)
	if !isTLS {
		return
	}
	if err := secure.HandshakeContext(context.Background()); err != nil { // it is over, so this only returns how it ended
		a.connections.NoteFailedHandshake(secure, err)
	}
}

// placeKey is the key of a connection's place in the context of its requests.
type placeKey struct{}

func addPlace(ctx context.Context, conn net.Conn) context.Context {
	return context.WithValue(ctx, placeKey{}, findPlaced(conn).place)
}

func findPlaced(conn net.Conn) *placedConn {
	if secure, isTLS := conn.(*tls.Conn); isTLS {
		conn = secure.NetConn()
	}
	return conn.(*placedConn)
}

// placingListener returns the connections that get a place, and closes the others.
type placingListener struct {
	net.Listener
	pool    *places.Pool
	proxies Proxies
}

func (l *placingListener) Accept() (net.Conn, error) {
	for {
		conn, err := l.Listener.Accept()
		if err != nil {
			return nil, err
		}
		if place := l.pool.Enter(l.proxies.findShare(conn), conn); place != nil {
			return &placedConn{Conn: nowait.NewConn(conn), place: place}, nil
		}
		_ = conn.Close() // nothing was read
	}
}

// findShare returns the client whose share a connection counts against. A proxy carries the
// requests of many clients, so it gets the zero address, which has no share.
func (p Proxies) findShare(conn net.Conn) netip.Addr {
	if client := ClientAddr(conn.RemoteAddr().String()); !p.contain(client) {
		return client
	}
	return netip.Addr{}
}

// placedConn counts all traffic as a use of its place, and leaves the place when it is closed.
type placedConn struct {
	net.Conn
	place *places.Place
	// idle closes the connection when it has had no request for too long.
	idle *time.Timer
}

func (c *placedConn) Read(p []byte) (int, error) {
	n, err := c.Conn.Read(p)
	c.place.Touch(time.Now())
	return n, err
}

func (c *placedConn) Write(p []byte) (int, error) {
	n, err := c.Conn.Write(p)
	c.place.Touch(time.Now())
	return n, err
}

func (c *placedConn) Close() error {
	c.place.Leave()
	return c.Conn.Close()
}
