package rdap

import (
	"context"
	"crypto/tls"
	"errors"
	"net"
	"net/http"
	"time"
)

// refusalLogInterval keeps a flood of wrong certificates from flooding the log.
const refusalLogInterval = 10 * time.Second

// noteHandshake says in the log why a client with a certificate was turned away, which TLS does not tell it.
func (s *Server) noteHandshake(closed net.Conn, state http.ConnState) {
	conn, isTLS := closed.(*tls.Conn)
	if state != http.StateClosed || !isTLS {
		return
	}
	defer s.panics.Catch(nil)
	err := conn.HandshakeContext(context.Background()) // it is over, so this only returns how it ended
	if err == nil {
		return
	}
	certs := conn.ConnectionState().PeerCertificates
	if wrong := (*tls.CertificateVerificationError)(nil); errors.As(err, &wrong) {
		certs = wrong.UnverifiedCertificates
	}
	now, last := time.Now().UnixNano(), s.refusalLoggedAt.Load()
	if len(certs) == 0 || now-last < int64(refusalLogInterval) || !s.refusalLoggedAt.CompareAndSwap(last, now) {
		return
	}
	s.cfg.Logger.Warn("client certificate refused", "client", conn.RemoteAddr(), "subject", certs[0].Subject, "expires", certs[0].NotAfter, "error", err)
}

// guarded answers requests with the handler. A request that meets a fault of the program costs its client the connection.
func (s *Server) guarded(handler http.Handler) http.Handler {
	answer := func(rw http.ResponseWriter, r *http.Request) (err error) {
		defer s.panics.Catch(&err, "client", r.RemoteAddr)
		handler.ServeHTTP(rw, r)
		return nil
	}
	return http.HandlerFunc(func(rw http.ResponseWriter, r *http.Request) {
		if answer(rw, r) != nil {
			panic(http.ErrAbortHandler) // this is how net/http is told to close the connection
		}
	})
}

// connKey is the key of a connection in the context of requests that come over it.
type connKey struct{}

func withConn(ctx context.Context, conn net.Conn) context.Context {
	return context.WithValue(ctx, connKey{}, conn)
}

// keepingPlace has connections keep their place while they are answered.
func keepingPlace(handler http.Handler) http.Handler {
	return http.HandlerFunc(func(rw http.ResponseWriter, r *http.Request) {
		conn, _ := r.Context().Value(connKey{}).(net.Conn)
		counted := countedOf(conn)
		counted.answering.Add(1)
		defer counted.answering.Add(-1)
		handler.ServeHTTP(rw, r)
	})
}
