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
	"time"

	"golang.org/x/sync/errgroup"
)

const (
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
	// Admission is the same for all ports of a service.
	Admission *Admission
}

// Serve answers on the ports until ctx ends.
func Serve(ctx context.Context, handler http.Handler, ports []Port, logger *slog.Logger) error {
	group, ctx := errgroup.WithContext(ctx)
	for _, port := range ports {
		server := &http.Server{
			Handler:           port.OtherHosts.guard(handler),
			ReadHeaderTimeout: headerTimeout, IdleTimeout: TransferTimeout, MaxHeaderBytes: maxHeaderBytes,
			ErrorLog: slog.NewLogLogger(logger.Handler(), slog.LevelDebug),
		}
		group.Go(func() error {
			err := port.Admission.Serve(server, port)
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
