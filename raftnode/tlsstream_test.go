package raftnode

import (
	"crypto/tls"
	"errors"
	"sync/atomic"
	"testing"
)

func TestOutboundConnectionIsCheckedAgain(t *testing.T) {
	var isRevoked atomic.Bool
	c := newCluster(t, func(cfg *Config) {
		cfg.CheckServer = func(tls.ConnectionState) error {
			if isRevoked.Load() {
				return errors.New("revoked")
			}
			return nil
		}
	})
	c.voters(1)
	stream := c.leader().running().stream
	conn, err := stream.dialAt("n1", stream.Addr().String(), dialTimeout, dialTimeout)
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = conn.Close() }()
	isRevoked.Store(true)
	eventually(t, "the connection is closed", func() error {
		stream.mu.Lock()
		defer stream.mu.Unlock()
		return errUnless(len(stream.conns) == 0, "it stands")
	})
}
