package raftnode

import (
	"fmt"
	"net"
	"strings"
	"time"

	"github.com/hashicorp/raft"
)

const (
	// slowestLineBytesPerSecond is the speed of the slowest link over which a peer can be kept up
	// to date.
	slowestLineBytesPerSecond = 100_000
	// installTimeout is the time that a peer has, beyond rpcTimeout, to install the state that it
	// was referred to. The sum of the two is less than fetchHoldFor, so that the next attempt
	// renews the hold on the log in time. Without that hold, the peer would fall behind the log
	// again.
	installTimeout = 40 * time.Second
	// installMark is the suffix of the dial target of an exchange that gets installTimeout.
	installMark = "@install"
)

// exchangeConn is a connection to a peer. raft gives every exchange of a request and its answer the
// same time, whatever it carries. exchangeConn extends the deadline according to the bytes that are
// sent, and by timeout for the work that the peer has to do.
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

// dialTarget joins a node's id and its address with an at sign, for Dial. Neither contains an at
// sign.
func dialTarget(id raft.ServerID, address raft.ServerAddress) raft.ServerAddress {
	return raft.ServerAddress(string(id) + "@" + string(address))
}

// installTarget is like dialTarget, for an exchange in which the peer installs a state.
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
