// Package slowlink simulates distance between the two ends of a test's connection, with a proxy on
// loopback that delays what it passes on.
package slowlink

import (
	"io"
	"net"
	"sync"
	"testing"
	"time"
)

const (
	// chunkBytes and maxChunks bound what is on the way in one direction of a connection.
	chunkBytes = 32 << 10
	maxChunks  = 1024
)

// Link delays the connections to one address.
type Link struct {
	// Address is the address to connect to instead of the target.
	Address string

	oneWay  time.Duration
	workers sync.WaitGroup

	mu    sync.Mutex
	conns []net.Conn
}

// To returns a link to the target with this round trip, which ends with the test. Connecting takes
// no time, but nothing arrives before a TCP handshake would have ended.
func To(t testing.TB, target string, roundTrip time.Duration) *Link {
	t.Helper()
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	l := &Link{Address: listener.Addr().String(), oneWay: roundTrip / 2}
	var accepting sync.WaitGroup
	t.Cleanup(func() {
		_ = listener.Close() // the test is over
		accepting.Wait()
		l.Cut()
		l.workers.Wait()
	})
	accepting.Go(func() {
		for {
			in, err := listener.Accept()
			if err != nil {
				return
			}
			l.connect(in, target)
		}
	})
	return l
}

func (l *Link) connect(in net.Conn, target string) {
	out, err := net.Dial("tcp", target) //nolint:noctx // loopback answers at once
	if err != nil {
		_ = in.Close() // as the target would
		return
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	l.conns = append(l.conns, in, out)
	open := time.Now().Add(2 * l.oneWay)
	l.workers.Go(func() { l.pass(out, in, open) })
	l.workers.Go(func() { l.pass(in, out, open) })
}

type chunk struct {
	data []byte
	due  time.Time
}

// pass copies one direction of a connection with the link's delay. Nothing is sent on its way
// before the time open.
func (l *Link) pass(to io.WriteCloser, from io.Reader, open time.Time) {
	chunks := make(chan chunk, maxChunks)
	l.workers.Go(func() {
		for c := range chunks {
			<-time.After(time.Until(c.due))
			_, _ = to.Write(c.data) // the other direction notices a broken connection
		}
		_ = to.Close() // passes the end on
	})
	defer close(chunks)
	buffer := make([]byte, chunkBytes)
	for {
		n, err := from.Read(buffer)
		if err != nil {
			return
		}
		chunks <- chunk{data: append([]byte(nil), buffer[:n]...), due: time.Now().Add(max(0, time.Until(open)) + l.oneWay)}
	}
}

// Cut breaks the existing connections, and the data that is on its way is lost. New connections can
// still be made.
func (l *Link) Cut() {
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, conn := range l.conns {
		_ = conn.Close() // cut on purpose
	}
	l.conns = nil
}
