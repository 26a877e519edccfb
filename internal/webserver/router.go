package webserver

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"slices"
	"sync"
	"time"

	"cadastre/internal/nowait"
	"cadastre/internal/pause"
	"cadastre/internal/places"
)

const (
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

	port     net.Listener
	routes   map[string]*route
	proxies  Proxies
	unrouted *places.Pool
}

// NewUnrouted returns places for so many connections that no service has accepted yet. Several
// routers may share them.
func NewUnrouted(connections int, logger *slog.Logger) *places.Pool {
	return places.New(connections, maxConnectionsOfClient, logger)
}

// NewRouter returns a router without routes.
func NewRouter(port net.Listener, unrouted *places.Pool) *Router {
	return &Router{port: port, routes: map[string]*route{}, unrouted: unrouted}
}

// Route returns the listener for a host name. The empty name gets all connections that match no
// other route. The service's proxies are exempt from the limit on concurrent handshakes. Call Route
// before Run.
func (r *Router) Route(host string, proxies Proxies) net.Listener {
	r.proxies = append(r.proxies, proxies...)
	r.routes[host] = &route{address: r.port.Addr(), offered: make(chan net.Conn), closed: make(chan struct{})}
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
			r.admit(ctx, conn, &running)
		case errors.Is(err, net.ErrClosed) && ctx.Err() == nil:
			return fmt.Errorf("serve HTTPS on %s: %w", r.port.Addr(), err)
		default:
			_ = pause.For(ctx, acceptRetry) // the loop looks at ctx
		}
	}
	_ = r.port.Close() // it may be closed already
	return nil
}

// admit begins to route a new connection, if it gets a place.
func (r *Router) admit(ctx context.Context, conn net.Conn, running *sync.WaitGroup) {
	ctx, cancel := context.WithCancel(ctx)
	place := r.unrouted.Queue(ctx, r.proxies.findShare(conn), canceller(cancel))
	if place == nil {
		cancel()
		_ = conn.Close() // nothing was read
		return
	}
	running.Go(func() {
		defer cancel()
		defer place.Leave()
		to, rewound := r.chooseRoute(ctx, nowait.NewConn(conn), place)
		if to == nil || !to.offer(ctx, rewound) {
			_ = conn.Close() // nothing is on its way
		}
	})
}

// canceller makes a connection give way by ending the context in which it is routed.
type canceller context.CancelFunc

func (c canceller) Close() error {
	c()
	return nil
}

// chooseRoute reads the ClientHello, and returns the route for its host name with a connection that
// reads the ClientHello again. It answers ACME challenges and unknown names itself, and returns no
// route for them.
func (r *Router) chooseRoute(ctx context.Context, conn net.Conn, place *places.Place) (to *route, rewound net.Conn) {
	ctx, cancel := context.WithTimeout(ctx, headerTimeout)
	defer cancel()
	place.MarkSilent()
	hello, rewound := readHello(ctx, conn)
	if ctx.Err() != nil {
		return nil, nil
	}
	place.Touch(time.Now())
	hello = cmp.Or(hello, &tls.ClientHelloInfo{})
	host := canonicalHost(hello.ServerName)
	to = cmp.Or(r.routes[host], r.routes[""])
	own := &tls.Config{MinVersion: tls.VersionTLS12} // without a certificate, it sends the alert unrecognized_name
	if r.Challenge != nil && slices.Equal(hello.SupportedProtos, []string{challengeProtocol}) {
		to = nil
		own.NextProtos = hello.SupportedProtos
		own.GetCertificate = func(*tls.ClientHelloInfo) (*tls.Certificate, error) { return r.Challenge(ctx, host) }
	}
	if to == nil {
		_, _ = place.Handshake(ctx, rewound, own) // the handshake is the whole answer
	}
	return to, rewound
}

// route is the listener of one service.
type route struct {
	address net.Addr
	offered chan net.Conn
	closed  chan struct{}
	closing sync.Once
}

// offer waits until the service accepts the connection, and reports whether it did.
func (r *route) offer(ctx context.Context, conn net.Conn) bool {
	select {
	case r.offered <- conn:
		return true
	case <-r.closed:
		return false
	case <-ctx.Done():
		return false
	}
}

func (r *route) Accept() (net.Conn, error) {
	select {
	case conn := <-r.offered:
		return conn, nil
	case <-r.closed:
		return nil, net.ErrClosed
	}
}

func (r *route) Close() error {
	r.closing.Do(func() { close(r.closed) })
	return nil
}

func (r *route) Addr() net.Addr { return r.address }
