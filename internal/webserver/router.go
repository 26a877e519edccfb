package webserver

import (
	"cmp"
	"container/list"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"slices"
	"sync"
	"time"

	"cadastre/internal/nowait"
	"cadastre/internal/pause"
	"cadastre/internal/prefixlimit"
)

const (
	// maxUnrouted bounds the connections that have not sent a host name yet. At the limit the
	// oldest is closed to make room, so silent connections cannot lock anybody out.
	maxUnrouted = 2048
	// maxBacklog bounds the connections that wait for one service, as the kernel does for a port.
	maxBacklog = 1024
	// acceptRetry is the pause after a failed accept, as when the process is out of files.
	acceptRetry = 50 * time.Millisecond
	// challengeProtocol marks the connections of an ACME server (RFC 8737 section 6.2).
	challengeProtocol = "acme-tls/1"
)

// Router shares a port among services by the host name in the TLS handshake. It does not terminate
// TLS, so each service keeps its certificate, its rules for client certificates and its limits.
type Router struct {
	// Challenge returns the certificate that answers an ACME challenge. It may be nil.
	Challenge func(ctx context.Context, host string) (*tls.Certificate, error)

	port    net.Listener
	routes  map[string]*route
	proxies Proxies
	shares  *prefixlimit.Connections

	mu       sync.Mutex
	unrouted list.List // of net.Conn, oldest first
}

// NewRouter returns a router without routes.
func NewRouter(port net.Listener) *Router {
	return &Router{port: port, routes: map[string]*route{}, shares: prefixlimit.NewConnections(maxConnectionsOfClient)}
}

// Route returns the listener for a host name. The empty name gets all connections that match no
// other route. The service's proxies are exempt from the limit on concurrent handshakes. Call Route
// before Run.
func (r *Router) Route(host string, proxies Proxies) net.Listener {
	r.proxies = append(r.proxies, proxies...)
	r.routes[host] = &route{address: r.port.Addr(), backlog: make(chan net.Conn, maxBacklog)}
	return r.routes[host]
}

// Run passes connections on until ctx ends, and then closes the port.
func (r *Router) Run(ctx context.Context) error {
	defer context.AfterFunc(ctx, func() { _ = r.port.Close() })()
	var running sync.WaitGroup
	defer running.Wait()
	for ctx.Err() == nil {
		conn, err := r.port.Accept()
		switch {
		case err == nil:
			if leave, isAdmitted := r.admit(conn); isAdmitted {
				running.Go(func() { r.pass(ctx, conn, leave) })
			} else {
				_ = conn.Close() // nothing was read
			}
		case errors.Is(err, net.ErrClosed) && ctx.Err() == nil:
			return fmt.Errorf("serve HTTPS on %s: %w", r.port.Addr(), err)
		default:
			_ = pause.For(ctx, acceptRetry) // the loop looks at ctx
		}
	}
	_ = r.port.Close() // it may be closed already
	return nil
}

// admit registers a new connection as unrouted, unless its client has too many. The caller calls
// leave when it has routed the connection.
func (r *Router) admit(conn net.Conn) (leave func(), isAdmitted bool) {
	client := ClientAddr(conn.RemoteAddr().String())
	isCounted := !r.proxies.contain(client)
	if isCounted && !r.shares.Enter(client) {
		return nil, false
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.unrouted.Len() >= maxUnrouted {
		_ = r.unrouted.Remove(r.unrouted.Front()).(net.Conn).Close() // its reader gives up
	}
	place := r.unrouted.PushBack(conn)
	return func() {
		if isCounted {
			r.shares.Leave(client)
		}
		r.mu.Lock()
		defer r.mu.Unlock()
		r.unrouted.Remove(place)
	}, true
}

// pass reads the ClientHello and hands the connection to the route for its host name. It answers
// ACME challenges and unknown names itself.
func (r *Router) pass(ctx context.Context, conn net.Conn, leave func()) {
	ctx, cancel := context.WithTimeout(ctx, headerTimeout)
	defer cancel()
	hello, conn := readHello(ctx, nowait.NewConn(conn))
	hello = cmp.Or(hello, &tls.ClientHelloInfo{})
	host := canonicalHost(hello.ServerName)
	to := cmp.Or(r.routes[host], r.routes[""])
	own := &tls.Config{MinVersion: tls.VersionTLS12} // without a certificate, it sends the alert unrecognized_name
	if r.Challenge != nil && slices.Equal(hello.SupportedProtos, []string{challengeProtocol}) {
		to = nil
		own.NextProtos = hello.SupportedProtos
		own.GetCertificate = func(*tls.ClientHelloInfo) (*tls.Certificate, error) { return r.Challenge(ctx, host) }
	}
	if to == nil {
		_ = tls.Server(conn, own).HandshakeContext(ctx) // the handshake is the whole answer
	}
	leave()
	if to == nil || ctx.Err() != nil || !to.offer(conn) {
		_ = conn.Close() // nothing is on its way
	}
}

// route is the listener of one service.
type route struct {
	address net.Addr
	backlog chan net.Conn

	mu       sync.Mutex
	isClosed bool
}

// offer puts a connection into the backlog, and reports whether there was room. It never waits, so
// a service that is full holds up no other.
func (r *route) offer(conn net.Conn) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.isClosed || len(r.backlog) == cap(r.backlog) {
		return false
	}
	r.backlog <- conn
	return true
}

func (r *route) Accept() (net.Conn, error) {
	if conn, isOpen := <-r.backlog; isOpen {
		return conn, nil
	}
	return nil, net.ErrClosed
}

func (r *route) Close() error {
	r.mu.Lock()
	defer r.mu.Unlock()
	if !r.isClosed {
		r.isClosed = true
		close(r.backlog)
	}
	for conn := range r.backlog {
		_ = conn.Close() // nothing was sent
	}
	return nil
}

func (r *route) Addr() net.Addr { return r.address }
