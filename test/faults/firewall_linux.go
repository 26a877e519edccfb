package faults

import (
	"errors"
	"fmt"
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
	rules := map[string]string{}
	for _, call := range calls {
		for _, port := range call.Ports {
			rules[call.To] += fmt.Sprintf("ip saddr %s meta l4proto { tcp, udp } th dport %d drop; ", c.Address(call.From), port)
		}
	}
	return c.setFirewalls(rules)
}

// LosePackets drops a share of the packets between one node and each of the others, in both directions.
// They are dropped on arrival, so that the sender learns nothing. It replaces the rules as ClosePorts does.
func (c *Cluster) LosePackets(percent int, id string, others ...string) error {
	const rule = "ip saddr %s numgen random mod 100 <= %d drop; " // nft refuses a comparison with 100
	rules := map[string]string{}
	for _, other := range others {
		rules[id] += fmt.Sprintf(rule, c.Address(other), percent-1)
		rules[other] += fmt.Sprintf(rule, c.Address(id), percent-1)
	}
	return c.setFirewalls(rules)
}

// setFirewalls gives each node its rules for arriving packets.
func (c *Cluster) setFirewalls(rules map[string]string) error {
	if err := requireTools("nft"); err != nil {
		return err
	}
	var errs []error
	for _, node := range c.info.Nodes {
		table := fmt.Sprintf("flush ruleset; table ip calls { chain input { type filter hook input priority 0; %s}; }", rules[node.ID])
		errs = append(errs, tool(c.net.within(node.ID, "nft", table)...))
	}
	return errors.Join(errs...)
}
