package epp

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/netip"
	"sync"
	"sync/atomic"
	"time"

	"cadastre/fsm/fsmpb"
	"cadastre/internal/panics"
	"cadastre/internal/pause"
	"cadastre/internal/places"
	"cadastre/internal/prefixlimit"
	"cadastre/internal/ratequeue"
	"cadastre/internal/shares"
	"cadastre/query/meter"
	"cadastre/store"
)

// proposer commits commands.
type proposer interface {
	// Propose returns what applying the command answered; a refusal by the rules is a
	// result. Its error is a *registry.Error of CodeUnavailable, when nothing was done, or
	// of CodeOutcomeUnknown; any other is a fault of the server.
	Propose(ctx context.Context, command *fsmpb.Command) (*fsmpb.Result, error)
}

// reader opens views of the newest state.
type reader interface {
	// View runs fn over one state that holds everything acknowledged before the call, and
	// returns its error. Its own is a *registry.Error of CodeUnavailable or a fault.
	View(ctx context.Context, fn func(*store.ReadTx) error) error
}

// viewer opens views of what this node has, which may be behind the cluster.
type viewer interface {
	View(fn func(*store.ReadTx) error) error
}

// Config says what a server works with and where. All fields but Limits must be set.
type Config struct {
	// Addr is where to listen, such as "[::]:700"; port 0 picks a free one.
	Addr string
	// TLS must require and verify client certificates.
	TLS *tls.Config
	// Identify returns which registrar a verified client certificate stands for, and the
	// SHA-256 of the certificate.
	Identify func(tls.ConnectionState) (registrarID string, fingerprintSHA256 []byte, err error)
	// ServerID names the server in greetings; 3 to 64 characters.
	ServerID string
	// NodeID and BootEpoch make transaction identifiers unique: BootEpoch tells this run of
	// the node from its earlier ones.
	NodeID    string
	BootEpoch uint64
	Proposer  proposer
	Reader    reader
	Viewer    viewer
	Logger    *slog.Logger
	// CheckLevel refuses a command that is newer than the cluster's feature level, as the Proposer
	// does. Trials ask it. It is nil where the level is always the newest.
	CheckLevel func(*fsmpb.Command) error
	// Meter counts for the monthly reports; nil: nothing does.
	Meter *meter.Meter
	// Prober tests delegations before commands, and Delegations counts those. Both are nil where
	// nothing is ever tested, as in a test registry.
	Prober      prober
	Delegations *DelegationCounts
	// Now is the time that greetings show.
	Now    func() time.Time
	Limits Limits
}

// Server answers EPP clients.
type Server struct {
	cfg         Config
	log         *slog.Logger
	trids       *trids
	connections *places.Pool
	arrivals    *shares.Places[string] // by the registrar of the certificate
	slots       *slots
	throttle    *throttle
	rates       ratequeue.Queues[rateKey]
	passwords   *passwordChecks
	// isTrial is set for the server of one trial; see Try.
	isTrial bool

	listener net.Listener // set by Listen, before Run

	loginsRefused atomic.Uint64
	rateRefused   atomic.Uint64 // commands
	commands      commandStats
	activities    activities
	panics        *panics.Guard
}

// New checks the configuration. It opens and starts nothing.
func New(cfg Config) (*Server, error) {
	switch {
	case cfg.TLS == nil || cfg.TLS.ClientAuth != tls.RequireAndVerifyClientCert:
		return nil, errors.New("epp: the TLS configuration must require client certificates (RFC 5734 section 8)")
	case cfg.TLS.MinVersion < tls.VersionTLS12:
		return nil, errors.New("epp: the TLS configuration must start at TLS 1.2 (RFC 9325 section 3.1.1)")
	case cfg.Identify == nil:
		return nil, errors.New("epp: Identify must be set")
	}
	return NewWithoutPort(cfg)
}

// NewWithoutPort is New for a server that never listens and only answers through Exchange and Relay. It needs no Addr, TLS or Identify.
func NewWithoutPort(cfg Config) (*Server, error) {
	switch {
	case cfg.Proposer == nil || cfg.Reader == nil || cfg.Viewer == nil || cfg.Logger == nil || cfg.Now == nil:
		return nil, errors.New("epp: Proposer, Reader, Viewer, Logger and Now must be set")
	case len(cfg.ServerID) < 3 || len(cfg.ServerID) > 64:
		return nil, fmt.Errorf("epp: server id %q: want 3 to 64 characters (RFC 5730 section 2.4)", cfg.ServerID)
	case cfg.NodeID == "":
		return nil, errors.New("epp: NodeID must be set")
	}
	var err error
	if cfg.Limits, err = cfg.Limits.withDefaults(); err != nil {
		return nil, err
	}
	passwords, err := newPasswordChecks(cfg.Limits.PasswordChecks)
	if err != nil {
		return nil, err
	}
	return &Server{
		cfg:         cfg,
		log:         cfg.Logger,
		trids:       newTRIDs(cfg.NodeID, cfg.BootEpoch),
		connections: places.New(cfg.Limits.Connections, cfg.Limits.ConnectionsPerAddress, cfg.Logger),
		arrivals:    shares.New[string](cfg.Limits.Connections/arrivalsDivisor, cfg.Limits.Connections/arrivalsOfRegistrarDivisor, 0),
		slots:       newSlots(cfg.Limits),
		throttle:    newThrottle(),
		passwords:   passwords,
		panics:      panics.New(cfg.Logger),
	}, nil
}

// Listen opens the port, so that a port in use shows before anything is served. It must be
// called once, before Run.
func (s *Server) Listen(ctx context.Context) error {
	var lc net.ListenConfig
	listener, err := lc.Listen(ctx, "tcp", s.cfg.Addr)
	if err != nil {
		return fmt.Errorf("epp: listen: %w", err)
	}
	s.listener = listener
	return nil
}

// Addr returns the address that the server listens on, nil before Listen.
func (s *Server) Addr() net.Addr {
	if s.listener == nil {
		return nil
	}
	return s.listener.Addr()
}

// Close closes the port of a server that will not run.
func (s *Server) Close() {
	if s.listener != nil {
		_ = s.listener.Close() // nothing to lose on a listener
	}
}

// Run serves until ctx is done. Then it stops accepting, says goodbye to idle sessions,
// lets running commands finish within the drain timeout and returns nil once every
// goroutine has ended. It returns early only if the port fails for good.
func (s *Server) Run(ctx context.Context) error {
	if s.listener == nil {
		return errors.New("epp: run without listen")
	}
	defer s.Close()
	// A stopping server cancels what sessions wait for, but not at once what they do.
	serving, stopServing := context.WithCancel(ctx)
	defer stopServing()
	defer context.AfterFunc(serving, s.Close)() // unblocks Accept
	working, stopWorking := context.WithCancel(context.WithoutCancel(ctx))
	defer stopWorking()
	var sessions sync.WaitGroup
	err := s.accept(serving, working, &sessions)
	stopServing()
	drain := time.AfterFunc(s.cfg.Limits.DrainTimeout, stopWorking)
	defer drain.Stop()
	sessions.Wait()
	return err
}

func (s *Server) accept(serving, working context.Context, sessions *sync.WaitGroup) error {
	for {
		conn, err := s.listener.Accept()
		switch {
		case serving.Err() != nil:
			if err == nil {
				_ = conn.Close() // it came too late
			}
			return nil
		case errors.Is(err, net.ErrClosed):
			return fmt.Errorf("epp: accept on %s: %w", s.Addr(), err)
		case err != nil:
			s.log.Error("epp connection could not be accepted", "error", err)
			_ = pause.For(serving, acceptPause) // cut short when the server stops
			continue
		}
		client := prefixlimit.Client(addressOf(conn.RemoteAddr()))
		place := s.connections.Enter(client, conn)
		if place == nil {
			_ = conn.Close() // nothing was said yet
			continue
		}
		sessions.Go(func() {
			defer place.Leave()
			defer s.panics.Catch(nil, "remote", conn.RemoteAddr().String()) // the client asks again what became of its command
			s.serve(serving, working, conn, client, place)
		})
	}
}

// serve runs one connection: the handshake, in which a wrong certificate is refused before
// a byte of EPP is read, and the session.
func (s *Server) serve(serving, working context.Context, raw net.Conn, client netip.Addr, place *places.Place) {
	hangUp := func() { _ = raw.Close() } // nothing is left to send
	defer hangUp()
	defer context.AfterFunc(working, hangUp)()
	handshake, cancel := context.WithTimeout(serving, s.cfg.Limits.HandshakeTimeout)
	conn, err := place.Handshake(handshake, raw, s.cfg.TLS)
	cancel()
	if err != nil {
		return // the pool has noted it
	}
	defer func() { _ = conn.Close() }() // the session has said what it had to say
	registrarID, fingerprint, err := s.cfg.Identify(conn.ConnectionState())
	if err != nil {
		s.connections.NoteFailedHandshake(conn, err)
		return
	}
	log := s.log.With("remote", raw.RemoteAddr().String())
	if newSession(s, conn, log, client, registrarID, fingerprint).run(serving, working, place) {
		linger(serving, conn, raw, client)
	}
}

// holdArrival holds the place of a connection that has yet to log in, if its registrar's share
// allows. end may be called more than once.
func (s *Server) holdArrival(registrarID string, place *places.Place) (end func()) {
	if !s.arrivals.Take(registrarID) {
		return func() {}
	}
	place.Hold()
	return sync.OnceFunc(func() {
		place.Release()
		s.arrivals.Release(registrarID)
	})
}

// PortStats returns the counters of the connections.
func (s *Server) PortStats() places.Stats { return s.connections.Stats() }

// Stats is what a server has done and does now.
type Stats struct {
	Connections   int
	Sessions      int    // logged in
	LoginsRefused uint64 // for whatever reason
	RateRefused   uint64 // commands over a registrar's rate
	Commands      []CommandStats
	Panics        uint64 // sessions that a fault of the program ended
}

// Stats returns the numbers of the server.
func (s *Server) Stats() Stats {
	return Stats{
		Connections: s.connections.Count(), Sessions: s.slots.countSessions(),
		LoginsRefused: s.loginsRefused.Load(), RateRefused: s.rateRefused.Load(), Commands: s.commands.snapshot(), Panics: s.panics.Count(),
	}
}
