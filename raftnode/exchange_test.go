package raftnode

import (
	"net"
	"testing"
	"time"

	"github.com/hashicorp/raft"
)

// deadlineConn notes the latest deadline and takes all that is written.
type deadlineConn struct {
	net.Conn
	deadline time.Time
}

func (c *deadlineConn) SetDeadline(t time.Time) error     { c.deadline = t; return nil }
func (c *deadlineConn) Write(p []byte) (n int, err error) { return len(p), nil }

// A line of 100 kB/s needs 40 s for 4 MB, and a restore may take 45 s.
func TestExchangesHaveTheTimeThatTheyNeed(t *testing.T) {
	for _, tt := range []struct {
		name   string
		target string
		bytes  int
		want   time.Duration
	}{
		{"heartbeat", string(dialTarget("n2", "192.0.2.1:7000")), 100, rpcTimeout},
		{"4 MB of entries", string(dialTarget("n2", "192.0.2.1:7000")), 4_000_000, rpcTimeout + 40*time.Second},
		{"reference to a checkpoint", string(installTarget("n2", "192.0.2.1:7000")), 200, 45 * time.Second},
	} {
		id, address, timeout, err := splitDialTarget(raft.ServerAddress(tt.target))
		if err != nil || id != "n2" || address != "192.0.2.1:7000" {
			t.Fatalf("%s: the target %q is node %q at %q, %v", tt.name, tt.target, id, address, err)
		}
		line := &deadlineConn{}
		conn := &exchangeConn{Conn: line, timeout: timeout}
		begun := time.Unix(1_900_000_000, 0)
		if err := conn.SetDeadline(begun.Add(rpcTimeout)); err != nil {
			t.Fatal(err)
		}
		for left := tt.bytes; left > 0; left -= 1000 {
			if _, err := conn.Write(make([]byte, min(left, 1000))); err != nil {
				t.Fatal(err)
			}
		}
		if got := line.deadline.Sub(begun); got < tt.want || got > tt.want+10*time.Second {
			t.Errorf("%s has %s, not about %s", tt.name, got, tt.want)
		}
	}
}
