package probe

import (
	"cmp"
	"context"
	"errors"
	"net"
	"net/netip"
	"slices"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/miekg/dns"

	"cadastre/registry"
	"cadastre/registry/policy"
)

const (
	// urgentTimeout is how long a name server or the resolver has for an answer while somebody
	// waits for the result. A slower server would fail its domain's users too.
	urgentTimeout = 2 * time.Second
	// routineTimeout is the timeout for queries in the background, where a wrong result costs more
	// than the wait.
	routineTimeout = 4 * time.Second
	// maxSockets bounds the queries under way, and with them the open files.
	maxSockets = 1024
	dnsPort    = 53
)

// Errors of a query that was not sent, or not waited for. They say nothing about the server.
var (
	// ErrForbidden is for an address that the TLD's policy does not allow.
	ErrForbidden = errors.New("the address is private or reserved")
	// ErrNoIPv6 is for an IPv6 address on a node that has no route to it.
	ErrNoIPv6 = errors.New("the node has no IPv6 route")
	// ErrNoTime is for a query that the limits held back, or that was under way, when its context ended.
	ErrNoTime = errors.New("the time for the test ran out")
	// ErrNoSocket is for a node that is out of files, ports or memory.
	ErrNoSocket = errors.New("the node cannot open a socket")
	// ErrResolver is for a resolver that answers no query at all.
	ErrResolver = errors.New("the node's resolver does not answer")
)

// errBackingOff is returned for a routine query that is not sent because the server has just left
// other queries unanswered. It counts as the server's silence.
var errBackingOff = errors.New("timeout for other domains just before")

// Config says how a Client asks.
type Config struct {
	// Resolver is the host and port of a validating resolver.
	Resolver string
	// QueriesPerSecond bounds all queries, those to the resolver too; 0 means DefaultQueriesPerSecond.
	QueriesPerSecond int
	// Dial is nil for the operating system's network.
	Dial DialFunc
}

// Client sends the queries of one node. It is safe for concurrent use.
type Client struct {
	resolver string
	dial     DialFunc
	limiter  *limiter
	sockets  chan struct{}

	sent, unanswered atomic.Uint64
}

// NewClient returns a client. It opens nothing until it is asked to.
func NewClient(cfg Config) *Client {
	c := &Client{
		resolver: cfg.Resolver, dial: cfg.Dial, sockets: make(chan struct{}, maxSockets),
		limiter: newLimiter(max(cmp.Or(cfg.QueriesPerSecond, DefaultQueriesPerSecond), MinQueriesPerSecond)),
	}
	if c.dial == nil {
		c.dial = new(net.Dialer).DialContext
	}
	return c
}

// Counts returns how many queries were sent, repetitions included, and how many got no answer.
func (c *Client) Counts() (sent, unanswered uint64) { return c.sent.Load(), c.unanswered.Load() }

// Session asks about the domains of one TLD, whose policy says which addresses may be asked.
type Session struct {
	client  *Client
	tld     *registry.TLD
	urgency registry.Urgency
	// isNotified is set for work that a notification caused. Anybody can send a notification, so
	// such work gets only a share of the queries.
	isNotified bool
}

// Session returns a session. It holds nothing and needs no closing.
func (c *Client) Session(tld *registry.TLD, urgency registry.Urgency) *Session {
	return &Session{client: c, tld: tld, urgency: urgency}
}

// Ask sends a name server a non-recursive query that asks for signatures too. It uses UDP, and TCP
// if the answer does not fit. The answer matches the question, but may have any response code.
func (s *Session) Ask(ctx context.Context, addr netip.Addr, name string, rrtype uint16) (*dns.Msg, error) {
	answer, _, err := s.ask(ctx, endpoint{addr, "udp"}, name, rrtype)
	return answer, err
}

func (s *Session) ask(ctx context.Context, at endpoint, name string, rrtype uint16) (*dns.Msg, time.Duration, error) {
	if !policy.MayProbe(s.tld, at.addr) {
		return nil, 0, ErrForbidden
	}
	query := NewQuery(name, rrtype)
	answer, took, err := s.exchange(ctx, at, query)
	if err == nil && answer.Rcode == dns.RcodeFormatError && answer.IsEdns0() == nil { // RFC 6891 section 7
		query.Extra = nil
		return s.exchange(ctx, at, query)
	}
	return answer, took, err
}

// Resolve asks the resolver. The answer's AuthenticatedData reports whether the resolver has
// validated the answer.
func (s *Session) Resolve(ctx context.Context, name string, rrtype uint16) (*dns.Msg, error) {
	resolve := func(name string, rrtype uint16) (*dns.Msg, error) {
		answer, _, err := s.exchange(ctx, endpoint{network: "udp"}, new(dns.Msg).SetQuestion(dns.Fqdn(name), rrtype).SetEdns0(udpBytes, true))
		return answer, err
	}
	answer, err := resolve(name, rrtype)
	if IsLocal(err) || (err == nil && (answer.Rcode == dns.RcodeSuccess || answer.Rcode == dns.RcodeNameError)) {
		return answer, err
	}
	// A resolver that works can resolve the root. If it can, the failure lies with the name.
	if root, err := resolve(".", dns.TypeNS); err != nil || root.Rcode != dns.RcodeSuccess {
		return nil, ErrResolver
	}
	return answer, err
}

// Addresses returns the addresses of a name server: those in server.Addresses, or else those that
// the resolver finds. If there are none, the error says why.
func (s *Session) Addresses(ctx context.Context, server registry.HostAttribute) ([]netip.Addr, error) {
	if len(server.Addresses) > 0 {
		return server.Addresses, nil
	}
	var (
		found   [2][]netip.Addr
		errs    [2]error
		lookups sync.WaitGroup
	)
	for i, rrtype := range []uint16{dns.TypeA, dns.TypeAAAA} {
		lookups.Go(func() { found[i], errs[i] = s.lookUp(ctx, server.Name, rrtype) })
	}
	lookups.Wait()
	if at := slices.IndexFunc(errs[:], IsLocal); at >= 0 {
		return nil, errs[at]
	}
	if all := slices.Concat(found[:]...); len(all) > 0 {
		return all, nil
	}
	return nil, cmp.Or(errs[0], errs[1], errors.New("no A or AAAA record"))
}

func (s *Session) lookUp(ctx context.Context, name registry.DomainName, rrtype uint16) ([]netip.Addr, error) {
	answer, err := s.Resolve(ctx, string(name), rrtype)
	switch {
	case IsLocal(err):
		return nil, err
	case err != nil:
		return nil, errors.New(cause(err))
	case answer.Rcode != dns.RcodeSuccess:
		return nil, errors.New(rcodeText(answer))
	}
	if alias, _ := Records(answer, string(name), dns.TypeCNAME); len(alias) > 0 {
		return nil, errors.New("the name is an alias (CNAME), which RFC 2181 forbids")
	}
	return addressesIn(answer, name, rrtype), nil
}

// addressesIn returns the addresses that an answer has for the name, sorted.
func addressesIn(answer *dns.Msg, name registry.DomainName, rrtype uint16) (addresses []netip.Addr) {
	records, _ := Records(answer, string(name), rrtype)
	for _, rr := range records {
		var addr netip.Addr
		switch rr := rr.(type) {
		case *dns.A:
			addr, _ = netip.AddrFromSlice(rr.A.To4())
		case *dns.AAAA:
			addr, _ = netip.AddrFromSlice(rr.AAAA)
		}
		if addr.IsValid() { // a record may be empty
			addresses = append(addresses, addr)
		}
	}
	slices.SortFunc(addresses, netip.Addr.Compare)
	return slices.Compact(addresses)
}

// IsLocal reports whether a query failed for a reason that lies with this node, not with the server.
func IsLocal(err error) bool {
	return errors.Is(err, ErrNoTime) || errors.Is(err, ErrNoSocket) || errors.Is(err, ErrResolver) || errors.Is(err, ErrNoIPv6)
}

// exchange sends a query, and again over TCP if the answer is truncated. An endpoint without an
// address is the resolver.
func (s *Session) exchange(ctx context.Context, at endpoint, query *dns.Msg) (*dns.Msg, time.Duration, error) {
	answer, took, err := s.send(ctx, at, query)
	if err == nil && answer.Truncated && at.network == "udp" {
		if answer, took, err = s.send(ctx, endpoint{at.addr, "tcp"}, query); err != nil {
			err = tcpError{err}
		}
	}
	if err == nil && answer.Truncated {
		return nil, took, tcpError{errMalformed}
	}
	return answer, took, err
}

// tcpError is the failure of a query that began over UDP and had to go on over TCP.
type tcpError struct{ error }

func (e tcpError) Unwrap() error { return e.error }

// send waits until the limits allow the query, and sends it.
func (s *Session) send(ctx context.Context, at endpoint, query *dns.Msg) (*dns.Msg, time.Duration, error) {
	c := s.client
	isSpared := func() bool { return s.urgency == registry.Routine && c.limiter.isBackingOff(at, time.Now()) }
	if isSpared() {
		return nil, 0, errBackingOff
	}
	if s.urgency != registry.Urgent && c.limiter.awaitTurn(ctx, at.addr) != nil {
		return nil, 0, ErrNoTime
	}
	if s.isNotified && c.limiter.awaitNotifiedTurn(ctx) != nil {
		return nil, 0, ErrNoTime
	}
	if isSpared() {
		return nil, 0, errBackingOff
	}
	if c.limiter.await(ctx, at.addr) != nil {
		return nil, 0, ErrNoTime
	}
	select {
	case c.sockets <- struct{}{}:
		defer func() { <-c.sockets }()
	default: // waiting here would bunch up the queries that the limits have spread out
		return nil, 0, ErrNoSocket
	}
	start := time.Now()
	answer, err := s.transmit(ctx, at, query)
	if err != nil {
		err = localize(ctx, at.addr, err)
	}
	if !IsLocal(err) && at.addr.IsValid() {
		c.limiter.note(at, err == nil || cause(err) != "timeout", time.Now())
	}
	if err != nil {
		c.unanswered.Add(1)
	}
	return answer, time.Since(start), err
}

func (s *Session) transmit(ctx context.Context, at endpoint, query *dns.Msg) (*dns.Msg, error) {
	c := s.client
	address, deadline := c.resolver, time.Now().Add(routineTimeout)
	if at.addr.IsValid() {
		address = netip.AddrPortFrom(at.addr, dnsPort).String()
	}
	if s.urgency == registry.Urgent {
		deadline = time.Now().Add(urgentTimeout)
	}
	c.sent.Add(1)
	return exchangeOver(ctx, c.dial, at.network, address, query, deadline, func() bool {
		waiting, cancel := context.WithDeadline(ctx, deadline.Add(-urgentTimeout/4))
		defer cancel()
		if c.limiter.await(waiting, at.addr) != nil {
			return false
		}
		c.sent.Add(1)
		return true
	})
}

// localize replaces the error of an exchange if its cause lies with this node.
func localize(ctx context.Context, addr netip.Addr, err error) error {
	is := func(targets ...error) bool {
		return slices.ContainsFunc(targets, func(target error) bool { return errors.Is(err, target) })
	}
	deadline, hasDeadline := ctx.Deadline()
	switch {
	case ctx.Err() != nil, hasDeadline && !time.Now().Before(deadline):
		return ErrNoTime
	case addr.Is6() && is(syscall.ENETUNREACH, syscall.EADDRNOTAVAIL, syscall.EAFNOSUPPORT):
		return ErrNoIPv6
	case is(syscall.EMFILE, syscall.ENFILE, syscall.ENOBUFS, syscall.ENOMEM, syscall.EADDRNOTAVAIL, syscall.EADDRINUSE, syscall.EPERM):
		return ErrNoSocket
	default:
		return err
	}
}

func rcodeText(answer *dns.Msg) string {
	return cmp.Or(dns.RcodeToString[answer.Rcode], "an unknown response code")
}
