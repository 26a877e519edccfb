package raftnode

import (
	"fmt"
	"net"
	"strings"
	"time"

	"github.com/hashicorp/raft"
)

const (
	// slowestLineBytesPerSecond is the slowest line to a peer over which it is kept up to date.
	slowestLineBytesPerSecond = 100_000
	// installTimeout is the time that a peer has, beyond rpcTimeout, to install the state that it
	// was referred to. Together they are less than fetchHoldFor: the next attempt renews the hold
	// on the log, without which the peer would be behind it again.
	installTimeout = 40 * time.Second
	// installMark ends the dial target of an exchange that gets installTimeout.
	installMark = "@install"
)

// exchangeConn is a connection to a peer. raft gives every exchange the same time, whatever it
// carries: here it gets more by what is sent, and by what the peer has to do.
type exchangeConn struct {
	net.Conn
	timeout  time.Duration
	deadline time.Time
}

// SetDeadline begins an exchange.
func (c *exchangeConn) SetDeadline(deadline time.Time) error {
	c.deadline = deadline.Add(c.timeout)
	return c.Conn.SetDeadline(c.deadline)
}

// Write sends a part of the message, for which the exchange gets more time.
func (c *exchangeConn) Write(p []byte) (int, error) {
	c.deadline = c.deadline.Add(time.Duration(len(p)) * time.Second / slowestLineBytesPerSecond)
	if err := c.Conn.SetDeadline(c.deadline); err != nil {
		return 0, err
	}
	return c.Conn.Write(p)
}

// dialTarget joins a node's id to its address for Dial; neither holds an at sign.
func dialTarget(id raft.ServerID, address raft.ServerAddress) raft.ServerAddress {
	return raft.ServerAddress(string(id) + "@" + string(address))
}

// installTarget is dialTarget for an exchange that has the peer put a state in place.
func installTarget(id raft.ServerID, address raft.ServerAddress) raft.ServerAddress {
	return dialTarget(id, address) + installMark
}

func splitDialTarget(target raft.ServerAddress) (id, address string, timeout time.Duration, err error) {
	node, isInstall := strings.CutSuffix(string(target), installMark)
	if isInstall {
		timeout = installTimeout
	}
	id, address, ok := strings.Cut(node, "@")
	if !ok || id == "" || address == "" {
		return "", "", 0, fmt.Errorf("dial target %q names no node", target)
	}
	return id, address, timeout, nil
}
