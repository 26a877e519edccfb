package cluster

import (
	"context"
	"errors"
	"net"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"cadastre/cluster/identity"
	"cadastre/test/clustertest"
	"cadastre/test/freeport"
)

// heldListener accepts connections at once and hands them to the server only when it is open: a
// distant node whose handshakes take a while.
type heldListener struct {
	net.Listener
	accepted atomic.Int64
	open     chan struct{}
	closed   chan struct{}
	once     sync.Once
}

func (l *heldListener) Accept() (net.Conn, error) {
	conn, err := l.Listener.Accept()
	if err != nil {
		return nil, err
	}
	l.accepted.Add(1)
	return &heldConn{Conn: conn, listener: l}, nil
}

func (l *heldListener) Close() error {
	l.once.Do(func() { close(l.closed) })
	return l.Listener.Close()
}

type heldConn struct {
	net.Conn
	listener *heldListener
}

func (c *heldConn) Read(b []byte) (int, error) {
	select {
	case <-c.listener.open:
		return c.Conn.Read(b)
	case <-c.listener.closed:
		return 0, net.ErrClosed
	}
}

// TestCallersThatGiveUpLeaveTheConnection: calls are cancelled while the connection to a distant
// node is being made, as those of a leader are once a majority has answered. The connection is for
// all of them, so that the next call must find it and not start over.
func TestCallersThatGiveUpLeaveTheConnection(t *testing.T) {
	ca := clustertest.NewCA(t)
	server := clustertest.Credentials(t, ca, identity.KindNode, "n2")
	listener := &heldListener{Listener: clustertest.Listen(t), open: make(chan struct{}), closed: make(chan struct{})}
	address := func(string) (string, bool) { return listener.Addr().String(), true }
	group := &fakeGroup{leader: "n2", applied: map[string]int{}}
	startNode(t, server, clustertest.OpenStore(t, filepath.Join(t.TempDir(), "n2")), &fakeRaft{group: group, id: "n2"}, NewPeers(server, address), listener)
	peers := NewPeers(clustertest.Credentials(t, ca, identity.KindNode, "n1"), address)
	defer func() {
		if err := peers.Close(); err != nil {
			t.Error(err)
		}
	}()
	const callers = 40
	for range callers {
		ctx, cancel := context.WithCancel(clustertest.Context(t))
		gaveUp := make(chan error, 1)
		go func() {
			_, err := peers.Client(ctx, "n2")
			gaveUp <- err
		}()
		clustertest.Eventually(t, "a connection is being made", func() bool { return listener.accepted.Load() > 0 })
		cancel()
		if err := <-gaveUp; !errors.As(err, new(*notConnectedError)) {
			t.Fatalf("a call that was cancelled returned %v", err)
		}
	}
	close(listener.open)
	clustertest.Eventually(t, "a patient caller gets through", func() bool {
		_, err := peers.Client(clustertest.Context(t), "n2")
		return err == nil
	})
	// An attempt that lasts longer than connectTimeout fails by itself, on a busy machine too.
	if made := listener.accepted.Load(); made > callers/2 {
		t.Errorf("%d callers that gave up made %d connections, want one for all", callers, made)
	}
}

// TestNodeStaysUnreachedWhileTheNextAttemptHangs: behind a firewall, an attempt is nearly always under way.
func TestNodeStaysUnreachedWhileTheNextAttemptHangs(t *testing.T) {
	ca := clustertest.NewCA(t)
	server := clustertest.Credentials(t, ca, identity.KindNode, "n2")
	listener := &heldListener{Listener: clustertest.Listen(t), open: make(chan struct{}), closed: make(chan struct{})}
	startNode(t, server, clustertest.OpenStore(t, t.TempDir()), &fakeRaft{group: &fakeGroup{}, id: "n2"}, NewPeers(server, nil), listener)
	address := freeport.Address(t)
	peers := NewPeers(clustertest.Credentials(t, ca, identity.KindNode, "n1"), func(string) (string, bool) { return address, true })
	defer func() { _ = peers.Close() }()
	if _, err := peers.Client(clustertest.Context(t), "n2"); err == nil {
		t.Fatal("a closed port answers")
	}
	address = listener.Addr().String()
	clustertest.Eventually(t, "the next attempt begins", func() bool {
		_, err := peers.cached("n2")
		return err == nil
	})
	if got := peers.unreached(); len(got) != 1 {
		t.Errorf("during the next attempt, unreached are %v", got)
	}
	close(listener.open)
	clustertest.Eventually(t, "the node is reached", func() bool {
		_, err := peers.Client(clustertest.Context(t), "n2")
		return err == nil && len(peers.unreached()) == 0
	})
}

// TestFailedConnectionIsNotTriedByEveryCall: nobody listens, and callers ask without a pause.
func TestFailedConnectionIsNotTriedByEveryCall(t *testing.T) {
	closed := freeport.Address(t)
	var looked atomic.Int64 // for an address, which every new connection needs
	peers := NewPeers(clustertest.Credentials(t, clustertest.NewCA(t), identity.KindNode, "n1"), func(string) (string, bool) {
		looked.Add(1)
		return closed, true
	})
	begun, calls := time.Now(), 0
	for ; calls < 200; calls++ {
		if _, err := peers.Client(clustertest.Context(t), "n2"); !errors.As(err, new(*notConnectedError)) {
			t.Fatalf("a call to a closed port returned %v", err)
		}
	}
	if limit := int64(time.Since(begun)/redialPause) + 1; looked.Load() > limit {
		t.Errorf("%d calls made %d connections, want at most %d: one in %s", calls, looked.Load(), limit, redialPause)
	}
	if err := peers.Close(); err != nil {
		t.Error(err)
	}
}

// TestExpiredCertificateIsNamed: neither end says only that the connection fails.
func TestExpiredCertificateIsNamed(t *testing.T) {
	c := startFakeCluster(t, "n1", "n1")
	listener := clustertest.Listen(t)
	bundle, err := c.ca.Issue(identity.KindNode, "n2", []string{"127.0.0.1"}, time.Second)
	if err != nil {
		t.Fatal(err)
	}
	short := clustertest.LoadBundle(t, bundle, "n2")
	startNode(t, short, clustertest.OpenStore(t, t.TempDir()), &fakeRaft{group: c.group, id: "n2"}, NewPeers(short, nil), listener)
	addresses := func(id string) (string, bool) { return listener.Addr().String(), id == "n2" }
	says := func(creds *identity.Credentials, address func(string) (string, bool), nodeID, what string) func() bool {
		return func() bool { // a connection from before goes on
			peers := NewPeers(creds, address)
			defer func() { _ = peers.Close() }()
			_, err := peers.Status(clustertest.Context(t), nodeID)
			return err != nil && strings.Contains(err.Error(), what)
		}
	}
	clustertest.Eventually(t, "n1 names the certificate of n2", says(clustertest.Credentials(t, c.ca, identity.KindNode, "n1"), addresses, "n2", "its certificate is valid from"))
	toFirst := func(string) (string, bool) { return c.nodes["n1"].address, true }
	clustertest.Eventually(t, "n2 names its own", says(short, toFirst, "n1", "the certificate of this node expired at"))
}
