// Package webserver serves HTTPS on open ports, with limits on the resources that strangers can tie
// up. Services can share a port by host name.
//
// Start with webserver.go.
package webserver

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"net/netip"
	"sync"
	"time"

	"golang.org/x/net/netutil"
	"golang.org/x/sync/errgroup"

	"cadastre/internal/prefixlimit"
)

const (
	// maxConnections bounds the connections of one port.
	maxConnections = 2048
	// maxConnectionsOfClient is enough for an office behind one address. A client of a trusted proxy
	// may have as many requests under way.
	maxConnectionsOfClient = 128
	// maxStreams bounds the requests of one connection; a page loads five files.
	maxStreams = 16
	// headerTimeout and maxHeaderBytes bound the time and memory that a stranger can tie up.
	headerTimeout  = 10 * time.Second
	maxHeaderBytes = 64 << 10
	// TransferTimeout bounds an upload, each write of an answer, and the silence between requests.
	TransferTimeout = 2 * time.Minute
	// drainTimeout is how long a server that stops waits for answers under way.
	drainTimeout = 3 * time.Second
)

// Port is an open port with its TLS.
type Port struct {
	Listener net.Listener
	TLS      *tls.Config
	// TrustedProxies may name the client on whose behalf they send a request. Handlers find that
	// client in RemoteAddr.
	TrustedProxies Proxies
	// OtherHosts is empty unless the listener is a route of a shared port.
	OtherHosts OtherHosts
}

// Serve answers on the ports until ctx ends.
func Serve(ctx context.Context, handler http.Handler, ports []Port, logger *slog.Logger) error {
	group, ctx := errgroup.WithContext(ctx)
	for _, port := range ports {
		server := &http.Server{
			Handler:           port.OtherHosts.guard(port.TrustedProxies.forward(handler)),
			ReadHeaderTimeout: headerTimeout, IdleTimeout: TransferTimeout, MaxHeaderBytes: maxHeaderBytes,
			HTTP2:     &http.HTTP2Config{MaxConcurrentStreams: maxStreams, WriteByteTimeout: TransferTimeout},
			ErrorLog:  slog.NewLogLogger(logger.Handler(), slog.LevelDebug),
			ConnState: shareConnections(port.TrustedProxies),
		}
		group.Go(func() error {
			err := server.Serve(tls.NewListener(netutil.LimitListener(port.Listener, maxConnections), port.TLS))
			if errors.Is(err, http.ErrServerClosed) {
				return nil
			}
			return fmt.Errorf("serve HTTPS on %s: %w", port.Listener.Addr(), err)
		})
		group.Go(func() error {
			<-ctx.Done()
			draining, cancel := context.WithTimeout(context.WithoutCancel(ctx), drainTimeout)
			defer cancel()
			if server.Shutdown(draining) != nil {
				_ = server.Close() // the port is closed already
			}
			return nil
		})
	}
	<-ctx.Done()
	return group.Wait()
}

// shareConnections returns a ConnState hook that closes the new connections of a client that has
// too many. The connections of a trusted proxy carry the requests of many clients, and are not
// counted.
func shareConnections(proxies Proxies) func(net.Conn, http.ConnState) {
	shares := prefixlimit.NewConnections(maxConnectionsOfClient)
	var admitted sync.Map
	return func(conn net.Conn, state http.ConnState) {
		client := ClientAddr(conn.RemoteAddr().String())
		switch {
		case proxies.contain(client):
		case state == http.StateNew && shares.Enter(client):
			admitted.Store(conn, nil)
		case state == http.StateNew:
			_ = conn.Close() // nothing was read
		case state == http.StateClosed:
			if _, wasAdmitted := admitted.LoadAndDelete(conn); wasAdmitted {
				shares.Leave(client)
			}
		}
	}
}

// ClientAddr returns the IP address in the remote address of a request or a TCP connection.
func ClientAddr(hostPort string) netip.Addr {
	address, _ := netip.ParseAddrPort(hostPort) // The address of a TCP connection always parses.
	return address.Addr().Unmap()
}

// Writer is a ResponseWriter that renews the write deadline for each write, so that a download may
// take any time. HasStarted says whether the response has begun.
type Writer struct {
	http.ResponseWriter
	HasStarted bool
}

// Write implements io.Writer.
func (w *Writer) Write(p []byte) (int, error) {
	w.HasStarted = true
	_ = http.NewResponseController(w.ResponseWriter).SetWriteDeadline(time.Now().Add(TransferTimeout)) // if that fails, so does the write
	return w.ResponseWriter.Write(p)
}
