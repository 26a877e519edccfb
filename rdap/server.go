// Package rdap answers questions about registrations over HTTPS (RFC 7480, 9082, 9083) from the node's
// own replica, as the gTLD response profile and technical implementation guide of February 2024 have
// it, and shows the same on pages for people.
//
// Start with handler.go.
package rdap

import (
	"bytes"
	"cmp"
	"compress/gzip"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"log"
	"log/slog"
	"net"
	"net/http"
	"net/url"
	"sync"
	"time"

	"github.com/klauspost/compress/gzhttp"

	"cadastre/internal/openid"
	"cadastre/internal/panics"
	"cadastre/internal/places"
	"cadastre/internal/prefixlimit"
	"cadastre/internal/shares"
	"cadastre/internal/webserver"
	"cadastre/query/meter"
	"cadastre/registry"
	"cadastre/store"
)

// Bounds of the service.
const (
	maxHeaderOctets  = 16 << 10
	maxURLOctets     = 4096 // a search with every parameter fits, and the cursor of the next page
	readTimeout      = 10 * time.Second
	writeTimeout     = 20 * time.Second
	idleTimeout      = 60 * time.Second
	stopTimeout      = 3 * time.Second
	recordTimeout    = 5 * time.Second // for a disclosure to be on record
	lookupCost       = 1
	searchCost       = 10 // of a client's share
	maxPooledOctets  = 64 << 10
	usualAnswerOctet = 4 << 10
)

// viewer opens a consistent view of this node's applied state; a long one may be ended by its context.
type viewer interface {
	View(fn func(tx *store.ReadTx) error) error
	LongView(ctx context.Context, fn func(ctx context.Context, tx *store.ReadTx) error) error
}

// recorder puts a disclosure of personal data on record before it happens.
type recorder interface {
	Record(ctx context.Context, d *registry.Disclosure) error
}

// Config says where and from what the service answers.
type Config struct {
	TLS *tls.Config
	// BaseURL is where the world reaches the service, with a slash at its end; "" takes the host of
	// each request.
	BaseURL string
	Viewer  viewer
	// Pages is nil for a service without pages for people.
	Pages Pages
	// Meter counts for the monthly reports; nil: nothing does.
	Meter *meter.Meter
	// Recorder takes what is disclosed to authorised requesters; nil: nothing is.
	Recorder recorder
	// Identify tells from a verified client certificate which registrar it is of, "" for none, and its
	// fingerprint, nil without a certificate.
	Identify func(tls.ConnectionState) (registrarID string, fingerprintSHA256 []byte)
	// OpenID finds out who sends a bearer token; nil: nobody is known so.
	OpenID *openid.Providers
	Limit  prefixlimit.Config
	// Room has the places for the connections of both ports; nil stands for a room of its own.
	Room   *places.Room
	Logger *slog.Logger
	// Now is this machine's clock; nil stands for time.Now.
	Now func() time.Time
}

// Server is the RDAP service of a node.
type Server struct {
	cfg Config
	// root is the path of BaseURL, "/" for a service at the root of its host.
	root     string
	limiter  *prefixlimit.Limiter
	listener net.Listener
	redirect net.Listener // nil for none
	counters counters
	buffers  sync.Pool // of *writer
	// compressing is serve, with gzip for the clients that accept it.
	compressing http.Handler
	// otherHosts share the port.
	otherHosts webserver.OtherHosts
	admission  *webserver.Admission
	// redactions are lists of what is withheld, by redactionKey.
	redactions sync.Map
	panics     *panics.Guard
	// reports has the places for the reports that are being made.
	reports *shares.Places[registry.RegistrarID]
	drops   dropLists
}

// New returns a server; Attach and Run start it.
func New(cfg Config) (*Server, error) {
	if cfg.Now == nil {
		cfg.Now = time.Now
	}
	base, err := url.Parse(cfg.BaseURL)
	if err != nil {
		return nil, fmt.Errorf("read the address of the RDAP service: %w", err)
	}
	s := &Server{
		cfg: cfg, root: cmp.Or(base.EscapedPath(), "/"), limiter: prefixlimit.New(cfg.Limit), panics: panics.New(cfg.Logger),
		reports:   shares.New[registry.RegistrarID](maxReports, 1, 0),
		admission: webserver.NewAdmission(cmp.Or(cfg.Room, places.NewRoom(webserver.MaxPlaces)), 0, cfg.Logger), // RDAP reads no forms
	}
	s.buffers.New = func() any { return &writer{b: make([]byte, 0, usualAnswerOctet), kept: &s.redactions} }
	// Pages are left out: the length of a compressed page could betray a secret in it.
	compress, err := gzhttp.NewWrapper(gzhttp.ContentTypes([]string{mediaType, "application/json", "text/csv"}),
		gzhttp.CompressionLevel(gzip.BestSpeed), gzhttp.EnableZstd(false))
	if err != nil {
		return nil, fmt.Errorf("set up the compression of RDAP: %w", err)
	}
	s.compressing = compress(http.HandlerFunc(s.serve))
	return s, nil
}

// SetLimit changes what clients may ask from now on.
func (s *Server) SetLimit(limit prefixlimit.Config) { s.limiter.Set(limit) }

// Attach gives the server its open ports before Run. At redirect, which may be nil, plain HTTP is
// redirected to HTTPS. others is empty unless the listener is a route of a shared port.
func (s *Server) Attach(listener, redirect net.Listener, others webserver.OtherHosts) {
	s.listener, s.redirect, s.otherHosts = listener, redirect, others
}

// Addr returns where the server listens.
func (s *Server) Addr() net.Addr { return s.listener.Addr() }

// RedirectAddr returns where plain HTTP is redirected.
func (s *Server) RedirectAddr() net.Addr { return s.redirect.Addr() }

// Run answers until ctx is done and returns when the last answer is out.
func (s *Server) Run(ctx context.Context) error {
	ctx, stop := context.WithCancelCause(ctx)
	defer stop(nil)
	var running sync.WaitGroup
	run := func(serve func() error) {
		running.Go(func() {
			if err := serve(); ctx.Err() == nil {
				stop(&serveError{err})
			}
		})
	}
	config := s.cfg.TLS.Clone()
	config.NextProtos = []string{"h2", "http/1.1"}
	secure := s.httpServer(s)
	servers := []*http.Server{secure}
	run(func() error { return s.admission.Serve(secure, webserver.Port{Listener: s.listener, TLS: config}) })
	running.Go(func() { s.limiter.Watch(ctx, s.cfg.Logger) })
	if s.redirect != nil {
		plain := s.httpServer(http.HandlerFunc(s.redirectToTLS))
		servers = append(servers, plain)
		run(func() error { return s.admission.Serve(plain, webserver.Port{Listener: s.redirect}) })
	}
	<-ctx.Done()
	graceful, cancel := context.WithTimeout(context.Background(), stopTimeout)
	defer cancel()
	for _, server := range servers {
		if server.Shutdown(graceful) != nil {
			_ = server.Close() // slow clients are cut off
		}
	}
	running.Wait()
	if failed := (*serveError)(nil); errors.As(context.Cause(ctx), &failed) {
		return failed
	}
	return nil
}

// serveError is why the service ended before it was told to.
type serveError struct{ err error }

func (e *serveError) Error() string { return fmt.Sprintf("serve RDAP: %v", e.err) }
func (e *serveError) Unwrap() error { return e.err }

func (s *Server) httpServer(handler http.Handler) *http.Server {
	return &http.Server{
		Handler: s.guarded(handler), ReadHeaderTimeout: readTimeout, ReadTimeout: readTimeout, WriteTimeout: writeTimeout, IdleTimeout: idleTimeout,
		MaxHeaderBytes: maxHeaderOctets, ErrorLog: log.New(logWriter{s.cfg.Logger}, "", 0),
	}
}

// logWriter takes what net/http says of broken handshakes and connections. That is noise of the network,
// apart from a failure to accept and a fault of the program.
type logWriter struct{ logger *slog.Logger }

func (l logWriter) Write(p []byte) (int, error) {
	level := slog.LevelDebug
	if bytes.HasPrefix(p, []byte("http: Accept error")) || bytes.HasPrefix(p, []byte("http: panic")) {
		level = slog.LevelWarn
	}
	l.logger.Log(context.Background(), level, "connection failed", "error", string(p))
	return len(p), nil
}
