package faults

import (
	"errors"
	"fmt"
	"strings"
)

// Port is a port on which the nodes of a Cluster call each other.
type Port int

// These are the ports that addNode configures.
const (
	RaftPort   Port = 7946
	AdminPort  Port = 7947
	GossipPort Port = 7948
)

// ClosedCall names the ports of one node that another cannot call.
type ClosedCall struct {
	From, To string
	Ports    []Port
}

// ClosePorts has each node's firewall drop what the calls name, also on connections that are open,
// and let all else pass. Unlike after Cut, the node can still call those that cannot call it. It
// replaces the earlier rules, so that without arguments it opens all ports. It needs the program nft.
func (c *Cluster) ClosePorts(calls ...ClosedCall) error {
	if err := requireTools("nft"); err != nil {
		return err
	}
	var errs []error
	for _, node := range c.info.Nodes {
		var rules strings.Builder
		for _, call := range calls {
			if call.To != node.ID {
				continue
			}
			for _, port := range call.Ports {
				fmt.Fprintf(&rules, "ip saddr %s meta l4proto { tcp, udp } th dport %d drop; ", c.Address(call.From), port)
			}
		}
		table := fmt.Sprintf("flush ruleset; table ip calls { chain input { type filter hook input priority 0; %s}; }", &rules)
		errs = append(errs, tool(c.net.within(node.ID, "nft", table)...))
	}
	return errors.Join(errs...)
}
