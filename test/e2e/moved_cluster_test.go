package e2e

import (
	"errors"
	"os"
	"strings"
	"testing"

	"cadastre/cmd/cadastre/cli"
	"cadastre/internal/devcluster"
	"cadastre/test/devtest"
)

// TestStoryEveryNodeMoves gives all nodes other addresses at once: none is where raft's
// configuration and the state have it.
func TestStoryEveryNodeMoves(t *testing.T) {
	t.Parallel()
	c := devtest.Start(t, program(t))
	o := killAll(t, c)
	moveAll(t, o, func(_ devcluster.Node, config string) string { return config })
	requireNewAddresses(c, o)
}

// TestStoryMovedNodesAreTold is the same without gossip, through which they would find each other.
func TestStoryMovedNodesAreTold(t *testing.T) {
	t.Parallel()
	c := devtest.Start(t, program(t))
	o := killAll(t, c)
	moveAll(t, o, func(n devcluster.Node, config string) string {
		return strings.Replace(config, "listen = '"+n.Gossip+"'", "listen = ''", 1)
	})
	recoverArgs := func(peers ...string) []string {
		args := []string{"cluster", "recover", "--addr", o.node("n1").Admin, "--ca", o.info.CA, "--cert", o.info.Operator.Cert, "--key", o.info.Operator.Key}
		for _, peer := range peers {
			args = append(args, "--peer", peer)
		}
		return args
	}
	for _, id := range []string{"n1", "n2", "n3"} {
		c.Eventually(faultTimeout, id+" runs, without a leader", func() error {
			answer, err := o.members(id)
			if err == nil && answer.Leader != "" {
				err = errors.New("it follows " + answer.Leader)
			}
			return err
		})
	}
	// The certificate says who answers, so a mix-up is found out.
	if r := devtest.Run(t, program(t), recoverArgs("n2="+o.node("n3").Admin)...); r.Code == cli.ExitOK || !strings.Contains(r.Stderr, "n2="+o.node("n3").Admin) {
		t.Errorf("another node's address is taken: %d %s%s", r.Code, r.Stdout, r.Stderr)
	}
	o.must(recoverArgs("n2="+o.node("n2").Admin, "n3="+o.node("n3").Admin)...)
	requireNewAddresses(c, o)
}

// moveAll starts all nodes with other ports, and with what edit does to their configurations.
func moveAll(t *testing.T, o *offlineCluster, edit func(moved devcluster.Node, config string) string) {
	t.Helper()
	const shift = 4 // the ports of nodes that there are not
	var moves []string
	for i := range o.info.Nodes {
		n := &o.info.Nodes[i]
		for service, address := range map[int]*string{
			devcluster.PortEPP: &n.EPP, devcluster.PortDNS: &n.DNS, devcluster.PortWHOIS: &n.WHOIS, devcluster.PortRDAP: &n.RDAP,
			devcluster.PortAdmin: &n.Admin, devcluster.PortMetrics: &n.Metrics, devcluster.PortRaft: &n.Raft, devcluster.PortGossip: &n.Gossip,
		} {
			moved := devcluster.Address(o.c.BasePort, i+1+shift, service)
			moves = append(moves, *address, moved)
			*address = moved
		}
	}
	for _, n := range o.info.Nodes {
		text, err := os.ReadFile(n.Config)
		if err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(n.Config, []byte(edit(n, strings.NewReplacer(moves...).Replace(string(text)))), 0o600); err != nil {
			t.Fatal(err)
		}
		o.start(n.ID)
	}
}

// requireNewAddresses waits until the nodes have a leader again and the state has them where they
// are.
func requireNewAddresses(c *devtest.Cluster, o *offlineCluster) {
	o.t.Helper()
	o.waitVoters("n1", 3)
	c.Eventually(faultTimeout, "the state has the new addresses", func() error {
		answer, err := o.members("n2")
		for _, m := range answer.Members {
			if n := o.node(m.ID); err == nil && (m.Admin != n.Admin || m.Raft != n.Raft) {
				err = &cli.UsageError{Reason: m.ID + " is known at " + m.Admin + " and " + m.Raft}
			}
		}
		return err
	})
}
