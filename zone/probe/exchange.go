package probe

import (
	"context"
	"encoding/binary"
	"errors"
	"io"
	"net"
	"os"
	"strings"
	"syscall"
	"time"

	"github.com/miekg/dns"
)

const (
	// udpBytes is the largest UDP answer that a query asks for. No common path fragments an answer
	// of this size.
	udpBytes = 1232
	// maxUDPBytes is how much of a datagram is read, for servers that send more than they were
	// asked to.
	maxUDPBytes = 4096
	// maxTCPBytes bounds an answer. The keys of a zone in the middle of an algorithm rollover with
	// the largest RSA keys take half of it.
	maxTCPBytes = 16 << 10
	// maxStrayDatagrams bounds the datagrams that are read in search of the answer.
	maxStrayDatagrams = 8
)

// errMalformed is for bytes that are not an answer to the question, and errTooLarge is for an
// answer above maxTCPBytes.
var (
	errMalformed = errors.New("malformed answer")
	errTooLarge  = errors.New("answer too large")
)

// Exchange sends one query to a host and port over "udp" or "tcp", and again over TCP if the answer
// is truncated. It is for commands that ask a few servers once, and knows no limits but those on the
// size of the answer and the time. Its error says in a few words what went wrong.
func Exchange(ctx context.Context, network, address string, query *dns.Msg, timeout time.Duration) (*dns.Msg, error) {
	deadline := time.Now().Add(timeout)
	always := func() bool { return true }
	answer, err := exchangeOver(ctx, new(net.Dialer).DialContext, network, address, query, deadline, always)
	if err != nil {
		return nil, errors.New(cause(err))
	}
	if answer.Truncated && network == "udp" {
		answer, err = exchangeOver(ctx, new(net.Dialer).DialContext, "tcp", address, query, deadline, always)
	}
	if err != nil {
		return nil, errors.New("truncated over UDP, and over TCP: " + cause(err))
	}
	return answer, nil
}

// DialFunc connects to a host and port over "udp" or "tcp".
type DialFunc = func(ctx context.Context, network, address string) (net.Conn, error)

// exchangeOver sends a query on a connection of its own, and so from a port that nobody can guess.
func exchangeOver(ctx context.Context, dial DialFunc, network, address string, query *dns.Msg, deadline time.Time, mayRepeat func() bool) (*dns.Msg, error) {
	dialing, cancel := context.WithDeadline(ctx, deadline)
	defer cancel()
	conn, err := dial(dialing, network, address)
	if err != nil {
		return nil, err
	}
	defer func() { _ = conn.Close() }() // all was read
	defer context.AfterFunc(ctx, func() { _ = conn.Close() })()
	if network == "tcp" {
		return exchangeTCP(conn, query, deadline)
	}
	return exchangeUDP(conn, query, deadline, mayRepeat)
}

// NewQuery returns a non-recursive query that asks for signatures too.
func NewQuery(name string, rrtype uint16) *dns.Msg {
	query := new(dns.Msg).SetQuestion(dns.Fqdn(name), rrtype).SetEdns0(udpBytes, true)
	query.RecursionDesired = false
	return query
}

// WhyNotServed returns "" if an answer is authoritative and has records of the name and type, and
// otherwise in a few words what it is instead.
func WhyNotServed(answer *dns.Msg, name string, rrtype uint16) string {
	switch records, _ := Records(answer, name, rrtype); {
	case answer.Rcode != dns.RcodeSuccess:
		return rcodeText(answer)
	case !answer.Authoritative:
		return "not authoritative"
	case len(records) == 0 && rrtype != dns.TypeDNSKEY: // a zone may be unsigned
		return "no such record"
	default:
		return ""
	}
}

// exchangeUDP sends the query and waits for its answer until the deadline. After a third of that
// time it sends the query again if mayRepeat agrees, and then takes the answer to either.
func exchangeUDP(conn net.Conn, query *dns.Msg, deadline time.Time, mayRepeat func() bool) (*dns.Msg, error) {
	packed, err := query.Pack()
	if err != nil {
		return nil, err
	}
	buffer := make([]byte, maxUDPBytes)
	attempt := func(isSent bool, until time.Time) (*dns.Msg, error) {
		if err := conn.SetDeadline(until); err != nil {
			return nil, err
		}
		if isSent {
			if _, err := conn.Write(packed); err != nil {
				return nil, err
			}
		}
		return readDatagrams(conn, query, buffer)
	}
	answer, err := attempt(true, time.Now().Add(time.Until(deadline)/3))
	if errors.Is(err, os.ErrDeadlineExceeded) {
		return attempt(mayRepeat(), deadline)
	}
	return answer, err
}

func readDatagrams(conn net.Conn, query *dns.Msg, buffer []byte) (*dns.Msg, error) {
	for range maxStrayDatagrams {
		n, err := conn.Read(buffer)
		if err != nil {
			return nil, err
		}
		if n >= 2 && binary.BigEndian.Uint16(buffer) == query.Id {
			return parseAnswer(query, buffer[:n])
		}
	}
	return nil, errMalformed
}

// exchangeTCP sends the query and reads one message.
func exchangeTCP(conn net.Conn, query *dns.Msg, deadline time.Time) (*dns.Msg, error) {
	packed, err := query.Pack()
	if err != nil {
		return nil, err
	}
	if err := conn.SetDeadline(deadline); err != nil {
		return nil, err
	}
	if _, err := conn.Write(append(binary.BigEndian.AppendUint16(nil, uint16(len(packed))), packed...)); err != nil {
		return nil, err
	}
	var length [2]byte
	if _, err := io.ReadFull(conn, length[:]); err != nil {
		return nil, err
	}
	size := binary.BigEndian.Uint16(length[:])
	if size > maxTCPBytes {
		return nil, errTooLarge
	}
	message := make([]byte, size)
	if _, err := io.ReadFull(conn, message); err != nil {
		return nil, err
	}
	return parseAnswer(query, message)
}

// parseAnswer decodes a message and checks that it answers the query. A truncated answer and a
// refusal may lack the question.
func parseAnswer(query *dns.Msg, message []byte) (*dns.Msg, error) {
	answer := new(dns.Msg)
	if err := answer.Unpack(message); (err != nil && !answer.Truncated) || !answer.Response || answer.Id != query.Id {
		return nil, errMalformed
	}
	if len(answer.Question) == 0 && (answer.Truncated || (answer.Rcode != dns.RcodeSuccess && answer.Rcode != dns.RcodeNameError)) {
		return answer, nil
	}
	asked := query.Question[0]
	if len(answer.Question) != 1 || answer.Question[0].Qtype != asked.Qtype || !strings.EqualFold(answer.Question[0].Name, asked.Name) {
		return nil, errMalformed
	}
	return answer, nil
}

// cause returns in a few words why an exchange failed. It leaves out this node's address and port.
func cause(err error) string {
	timeout, isNetwork := errors.AsType[net.Error](err)
	switch {
	case errors.Is(err, errMalformed), errors.Is(err, errTooLarge), errors.Is(err, errBackingOff):
		return err.Error()
	case errors.Is(err, context.DeadlineExceeded), errors.Is(err, net.ErrClosed), isNetwork && timeout.Timeout():
		return "timeout"
	case errors.Is(err, syscall.ECONNREFUSED):
		return "connection refused"
	case errors.Is(err, syscall.EHOSTUNREACH), errors.Is(err, syscall.ENETUNREACH):
		return "unreachable"
	case errors.Is(err, io.EOF), errors.Is(err, io.ErrUnexpectedEOF), errors.Is(err, syscall.ECONNRESET), errors.Is(err, syscall.EPIPE):
		return "connection closed"
	default:
		return "network error"
	}
}

// Records returns the records of an answer that have the name and type, and their signatures.
// Whatever else a server has put there is left out.
func Records(answer *dns.Msg, name string, rrtype uint16) (records []dns.RR, signatures []*dns.RRSIG) {
	name = dns.Fqdn(name)
	for _, rr := range answer.Answer {
		header := rr.Header()
		if header.Class != dns.ClassINET || !strings.EqualFold(header.Name, name) {
			continue
		}
		if header.Rrtype == rrtype {
			records = append(records, rr)
		} else if sig, isSignature := rr.(*dns.RRSIG); isSignature && sig.TypeCovered == rrtype {
			signatures = append(signatures, sig)
		}
	}
	return records, signatures
}
