// Package whois answers port-43 queries (RFC 3912) from the node's own replica. On Linux it accepts connections itself, which
// gives at least 1.3 times the answers for the same processor time.
//
// Start with answer.go.
package whois

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/netip"
	"os"
	"sync"
	"sync/atomic"
	"time"

	"cadastre/internal/panics"
	"cadastre/internal/pause"
	"cadastre/internal/places"
	"cadastre/internal/prefixlimit"
	"cadastre/query/meter"
	"cadastre/registry"
	"cadastre/store"
)

// Bounds of the service: a query is one short line, answered and closed.
const (
	maxQueryOctets    = 512 // longest name with a keyword, and room
	maxPerClient      = 32  // so that one cannot take all of them
	readTimeout       = 5 * time.Second
	writeTimeout      = 5 * time.Second
	acceptRetryDelay  = 50 * time.Millisecond // after a failed accept, such as out of descriptors
	acceptors         = 4                     // so many queries can wait for the disk before others wait with them
	discardAfterReply = 4 << 10               // octets read after the query so that close sends no reset
)

// MaxConnections bounds the connections that cannot be answered at once, on a node with ample memory.
const MaxConnections = 512

// viewer opens a consistent view of this node's applied state.
type viewer interface {
	View(fn func(tx *store.ReadTx) error) error
}

// Config says where and from what the service answers.
type Config struct {
	Address string // host:port
	Viewer  viewer
	Logger  *slog.Logger
	// Meter counts for the monthly reports; nil: nothing does.
	Meter *meter.Meter
	// Limit is how often a client may ask.
	Limit prefixlimit.Config
	// Connections bounds those that cannot be answered at once; 0 stands for MaxConnections.
	Connections int
	// Now is this machine's clock; nil stands for time.Now.
	Now func() time.Time
}

// Stats counts since the start.
type Stats struct {
	// Queries were answered; Refused are connections that were turned away or sent no query.
	Queries, Refused uint64
	// Limited are queries above a client's share, Availability those of them that were answered with
	// one line.
	Limited, Availability uint64
	// Crawlers are networks that asked too often, each once in ten minutes.
	Crawlers uint64
	// Panics are queries that a fault of the program ended.
	Panics uint64
}

// Server is the WHOIS service of a node.
type Server struct {
	cfg     Config
	port    *port
	limiter *prefixlimit.Limiter

	connections *places.Pool
	panics      *panics.Guard

	queries, refused, limited, availability atomic.Uint64
}

// New returns a server; Listen and Run start it.
func New(cfg Config) *Server {
	if cfg.Now == nil {
		cfg.Now = time.Now
	}
	connections := places.New(cmp.Or(cfg.Connections, MaxConnections), maxPerClient, cfg.Logger)
	return &Server{cfg: cfg, limiter: prefixlimit.New(cfg.Limit), connections: connections, panics: panics.New(cfg.Logger)}
}

// Listen takes the port.
func (s *Server) Listen() (err error) {
	if s.port, err = listen(s.cfg.Address); err != nil {
		return fmt.Errorf("listen for WHOIS: %w", err)
	}
	return nil
}

// Addr returns where the server listens.
func (s *Server) Addr() net.Addr { return s.port.addr }

// SetLimit changes what clients may ask from now on.
func (s *Server) SetLimit(limit prefixlimit.Config) { s.limiter.Set(limit) }

// PortStats returns the counters of the connections.
func (s *Server) PortStats() places.Stats { return s.connections.Stats() }

// Stats returns the counters.
func (s *Server) Stats() Stats {
	return Stats{Queries: s.queries.Load(), Refused: s.refused.Load(), Limited: s.limited.Load(), Availability: s.availability.Load(), Crawlers: s.limiter.CrawlersSeen(), Panics: s.panics.Count()}
}

// Run answers until ctx is done and returns when the last answer is out.
func (s *Server) Run(ctx context.Context) error {
	stop := context.AfterFunc(ctx, s.port.close)
	defer stop()
	var running sync.WaitGroup
	defer running.Wait()
	running.Go(func() { s.limiter.Watch(ctx, s.cfg.Logger) })
	for range acceptors {
		accept, err := s.acceptor()
		if err != nil {
			return fmt.Errorf("accept for WHOIS: %w", err)
		}
		running.Go(func() { s.accept(ctx, accept, &running) })
	}
	return nil
}

// accept serves connections, each on its own, until the port is closed.
func (s *Server) accept(ctx context.Context, next func() (*query, error), running *sync.WaitGroup) {
	for {
		q, err := next()
		if err != nil {
			if ctx.Err() != nil || errors.Is(err, net.ErrClosed) || errors.Is(err, os.ErrClosed) {
				return
			}
			s.cfg.Logger.Warn("accept failed", "error", err)
			_ = pause.For(ctx, acceptRetryDelay) // the loop sees the end of ctx
			continue
		}
		q.place = s.connections.Enter(addressOf(q.conn), q.conn)
		if q.place == nil {
			s.refuse(q)
			continue
		}
		running.Go(func() {
			defer q.place.Leave()
			defer s.panics.Catch(nil)
			s.serve(ctx, q)
		})
	}
}

// query is a connection with what was read of its query, or what is still to be sent of the answer.
type query struct {
	conn         net.Conn
	place        *places.Place
	read, unsent []byte
}

// refuse turns a connection away, and says why unless an answer is on its way.
func (s *Server) refuse(q *query) {
	s.refused.Add(1)
	if len(q.unsent) == 0 {
		s.write(q.conn, []byte("% Too many connections; try again later.\r\n")) // the first that is sent, so that nobody waits
	}
	_ = q.conn.Close() // there is nothing more to say
}

// serve answers one connection: one line in, one answer out. A client that has not asked when ctx is done is left.
func (s *Server) serve(ctx context.Context, q *query) {
	conn := q.conn
	defer func() { _ = conn.Close() }() // the answer was written or the client is gone
	if len(q.unsent) > 0 {
		q.place.Hold()
		s.write(conn, q.unsent)
		return
	}
	if err := conn.SetReadDeadline(time.Now().Add(readTimeout)); err != nil {
		return
	}
	defer context.AfterFunc(ctx, func() { _ = conn.SetReadDeadline(time.Now()) })() // fails if the connection has ended
	line, err := readLine(io.MultiReader(bytes.NewReader(q.read), conn))
	var tooLong *queryTooLongError
	switch {
	case errors.As(err, &tooLong):
		s.refused.Add(1)
		s.write(conn, []byte("% "+err.Error()+"\r\n"))
	case err != nil:
		s.refused.Add(1)
		return
	default:
		q.place.Hold()
		s.write(conn, s.limitedAnswer(addressOf(conn), line))
		q.place.Release()
	}
	if tcp, ok := conn.(*net.TCPConn); ok && tcp.CloseWrite() == nil {
		_, _ = io.CopyN(io.Discard, conn, discardAfterReply) // best effort, see the constant
	}
}

// limitedAnswer answers, or refuses clearly if the client asks too often. A fault of the program costs that client its answer.
func (s *Server) limitedAnswer(client netip.Addr, line string) []byte {
	out, err := s.answer(client, line)
	if err != nil {
		s.cfg.Logger.Error("query failed", "error", err)
		return []byte("% The service has a fault; try another server.\r\n")
	}
	return out
}

func (s *Server) answer(client netip.Addr, line string) (out []byte, err error) {
	defer s.panics.Catch(&err)
	keyword, name, _ := parse(printable(line))
	if ok, wait := s.limiter.Allow(client, costOf(keyword, name), s.cfg.Now()); !ok {
		s.limited.Add(1)
		return fmt.Appendf(nil, "%% Too many queries from your network; try again in %s.\r\n", wait.Truncate(time.Second)+time.Second), nil
	}
	s.queries.Add(1)
	defer func(began time.Time) { s.cfg.Meter.Time(registry.TimingWHOIS, time.Since(began)) }(time.Now())
	if keyword == "domain" || keyword == "das" {
		s.cfg.Meter.Count(registry.ActivityWHOIS, "", name)
	} else {
		s.cfg.Meter.CountShared(registry.ActivityWHOIS, name)
	}
	if keyword == "das" {
		s.availability.Add(1)
	}
	err = s.cfg.Viewer.View(func(tx *store.ReadTx) error {
		out = Answer(tx, line, s.cfg.Now())
		return nil
	})
	return out, err
}

// searchCost is that of a search, in lookups, as in RDAP.
const searchCost = 10

// costOf returns how much of a client's share a query takes: only name servers are searched for, by their addresses.
func costOf(keyword, name string) float64 {
	if _, err := netip.ParseAddr(name); err == nil && (keyword == "nameserver" || keyword == "host") {
		return searchCost
	}
	return 1
}

func (s *Server) write(conn net.Conn, answer []byte) {
	if err := conn.SetWriteDeadline(time.Now().Add(writeTimeout)); err != nil {
		return
	}
	if _, err := conn.Write(answer); err != nil {
		s.cfg.Logger.Debug("answer not delivered", "error", err)
	}
}

func addressOf(conn net.Conn) netip.Addr {
	if addr, ok := conn.RemoteAddr().(*net.TCPAddr); ok {
		return addr.AddrPort().Addr().Unmap()
	}
	return netip.Addr{}
}

// queryTooLongError is returned for a line that does not end within maxQueryOctets.
type queryTooLongError struct{}

func (*queryTooLongError) Error() string {
	return fmt.Sprintf("Query refused: it is longer than %d octets.", maxQueryOctets)
}

// readLine reads up to the first line feed, octet by octet into a fixed buffer.
func readLine(r io.Reader) (string, error) {
	var buf [maxQueryOctets]byte
	n := 0
	for n < len(buf) {
		m, err := r.Read(buf[n:])
		for i := n; i < n+m; i++ {
			if buf[i] == '\n' {
				return string(bytes.TrimSuffix(buf[:i], []byte{'\r'})), nil
			}
		}
		n += m
		if errors.Is(err, io.EOF) && n > 0 {
			return string(buf[:n]), nil
		}
		if err != nil {
			return "", fmt.Errorf("read the query: %w", err)
		}
	}
	return "", &queryTooLongError{}
}
