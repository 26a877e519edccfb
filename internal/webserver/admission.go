package webserver

import (
	"context"
	"crypto/tls"
	"log/slog"
	"net"
	"net/http"
	"net/netip"
	"time"

	"golang.org/x/sync/semaphore"

	"cadastre/internal/nowait"
	"cadastre/internal/places"
	"cadastre/internal/shares"
)

const (
	// These are the limits on a node with ample memory. All services share MaxPlaces, all routers
	// share MaxUnrouted, and each service has MaxForms.
	MaxPlaces, MaxUnrouted, MaxForms = 8192, 2048, 512
	// maxConnectionsOfClient is enough for an office behind one address. A client of a trusted proxy
	// may have as many requests under way.
	maxConnectionsOfClient = 128
	// maxFormsOfClient is enough for such an office too, since a form arrives in an instant. On a
	// small node, formsDivisor keeps one client to a quarter of the forms.
	maxFormsOfClient, formsDivisor = 32, 4
	// registrarsDivisor lets the requests of all registrars at one service keep an eighth of the places.
	registrarsDivisor = 8
	// minDownloadBytes makes an answer a download. The kernel takes a shorter one at once, and
	// delivers it even if the connection gives way.
	minDownloadBytes = 16 << 10
	// downloadsDivisor lets the strangers at one service hold a download for each 128 places. At four
	// services, and with maxPlacesOfConnection each, that is under a third. Further ones can give way.
	downloadsDivisor, maxDownloadsOfClient = 128, 4
	// maxStreams bounds the requests that are under way on one connection.
	maxStreams = 16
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
	ofRegistrars       *semaphore.Weighted
}

// NewAdmission returns an admission whose connections take places in the room.
func NewAdmission(room *places.Room, forms int, logger *slog.Logger) *Admission {
	return &Admission{
		connections:  room.NewPool(maxConnectionsOfClient, logger),
		forms:        places.New(forms, min(maxFormsOfClient, max(1, forms/formsDivisor)), logger.With("limit", "forms")),
		downloads:    shares.New[netip.Addr](room.Limit()/downloadsDivisor, maxDownloadsOfClient, 0),
		ofRegistrars: semaphore.NewWeighted(int64(room.Limit() / registrarsDivisor)),
	}
}

// Stats returns the counters of the connections.
func (a *Admission) Stats() places.Stats { return a.connections.Stats() }

// Serve runs the server on a port, as http.Server.Serve does. A port without TLS speaks plain HTTP.
// Serve sets the server's hooks and its settings for HTTP/2, wraps its handler, and takes over
// its IdleTimeout.
func (a *Admission) Serve(server *http.Server, port Port) error {
	server.Handler = port.TrustedProxies.forward(a.watchRequests(server.Handler))
	server.ConnContext = addConn
	idleTimeout := server.IdleTimeout
	server.IdleTimeout = -1 // see followState
	server.ConnState = func(conn net.Conn, state http.ConnState) { a.followState(conn, state, idleTimeout) }
	server.HTTP2 = &http.HTTP2Config{
		MaxConcurrentStreams: maxStreams, MaxReadFrameSize: maxFrameBytes, WriteByteTimeout: TransferTimeout,
		MaxReceiveBufferPerConnection: maxUnreadBytes, MaxReceiveBufferPerStream: maxUnreadBytes,
	}
	open, stop := context.WithCancel(context.Background())
	defer stop()
	var listener net.Listener = &placingListener{Listener: port.Listener, pool: a.connections, proxies: port.TrustedProxies, open: open, stop: stop}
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
		placed.account((*usage).rest)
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

// connKey is the key of the placedConn in the context of its requests.
type connKey struct{}

func addConn(ctx context.Context, conn net.Conn) context.Context {
	return context.WithValue(ctx, connKey{}, findPlaced(conn))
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
	// open ends when the listener is closed, and with it the wait for a place.
	open context.Context
	stop context.CancelFunc
}

func (l *placingListener) Close() error {
	l.stop()
	return l.Listener.Close()
}

func (l *placingListener) Accept() (net.Conn, error) {
	for {
		conn, err := l.Listener.Accept()
		if err != nil {
			return nil, err
		}
		if place := l.pool.Queue(l.open, l.proxies.findShare(conn), conn); place != nil {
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
