package cluster

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"net"
	"sync/atomic"
	"time"

	"google.golang.org/grpc/credentials"
)

// dialFailure records why a connection cannot be made, because gRPC itself reports only the
// connection's state.
type dialFailure struct {
	last atomic.Pointer[string]
	// handshake is the latest TLS handshake that succeeded.
	handshake atomic.Pointer[tls.ConnectionState]
	// answered, unless nil, is called with the time that the host took to accept or refuse a TCP
	// connection.
	answered func(took time.Duration)
}

func (f *dialFailure) record(err error) {
	if err == nil {
		f.last.Store(nil)
		return
	}
	text := err.Error()
	if invalid, ok := errors.AsType[x509.CertificateInvalidError](err); ok && invalid.Reason == x509.Expired && invalid.Cert != nil {
		text = fmt.Sprintf("its certificate is valid from %s to %s only: issue a new one (cadastre ca node)",
			invalid.Cert.NotBefore.UTC().Format(time.RFC3339), invalid.Cert.NotAfter.UTC().Format(time.RFC3339))
	}
	f.last.Store(&text)
}

// reason returns the recorded failure, or the given state if none is recorded.
func (f *dialFailure) reason(state string) string {
	if text := f.last.Load(); text != nil {
		return *text
	}
	return state
}

// recordingCredentials wraps transport credentials, and records the outcome of each handshake in
// failure.
type recordingCredentials struct {
	credentials.TransportCredentials
	failure *dialFailure
}

func (c *recordingCredentials) ClientHandshake(ctx context.Context, authority string, raw net.Conn) (net.Conn, credentials.AuthInfo, error) {
	conn, info, err := c.TransportCredentials.ClientHandshake(ctx, authority, raw)
	c.failure.record(err)
	if secured, ok := info.(credentials.TLSInfo); ok {
		c.failure.handshake.Store(&secured.State)
	}
	return conn, info, err
}

func (c *recordingCredentials) Clone() credentials.TransportCredentials {
	return &recordingCredentials{TransportCredentials: c.TransportCredentials.Clone(), failure: c.failure}
}
