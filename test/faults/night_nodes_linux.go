package faults

import (
	"context"
	"crypto/rand"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"strings"
	"syscall"
	"time"

	"cadastre/internal/devcluster"
)

// runStatusCommand runs an operator's command whose exit status says how the cluster is.
func (n *Night) runStatusCommand(ctx context.Context, args ...string) (string, error) {
	r, err := devcluster.Run(ctx, n.Cluster.cfg.Binary, append(args, "--dev", n.Cluster.cfg.Dir)...)
	return r.Stdout + r.Stderr, err
}

// nightMember holds the fields of `cluster members --json` that the steps use.
type nightMember struct {
	ID, Admin, Gossip, Problem string
	Votes, Reachable           bool
}

// members asks the node with the id for the cluster's members. If id is "", it asks the first node
// that answers.
func (n *Night) members(ctx context.Context, id string) ([]nightMember, error) {
	out, err := n.operate(ctx, "cluster", "members", "--json", "--node", id)
	if err != nil {
		return nil, err
	}
	var answer struct{ Members []nightMember }
	if err := json.Unmarshal([]byte(out), &answer); err != nil {
		return nil, fmt.Errorf("read the members: %w", err)
	}
	return answer.Members, nil
}

// gossip checks that all nodes hear of each other, although the manual's configuration names no
// seeds.
func (n *Night) gossip(ctx context.Context) (string, error) {
	start := time.Now()
	err := eventually(ctx, noticeTimeout, "all nodes hear of all", func(ctx context.Context) error {
		for _, node := range n.Cluster.info.Nodes {
			members, err := n.members(ctx, node.ID)
			if err != nil {
				return err
			}
			for _, m := range members {
				if m.Gossip != "alive" {
					return fmt.Errorf("%s hears nothing of %s", node.ID, m.ID)
				}
			}
		}
		return nil
	})
	return fmt.Sprintf("all hear of all after %.1f s", time.Since(start).Seconds()), err
}

// wrongGossipKey gives one node another gossip key, and checks that the node adopts the leader's
// key.
func (n *Night) wrongGossipKey(ctx context.Context) (string, error) {
	leader, err := n.leader(ctx)
	if err != nil {
		return "", err
	}
	id := n.Cluster.Others(leader, true)[0]
	file := n.Cluster.path(id, "gossip.key")
	right, err := os.ReadFile(file)
	if err != nil {
		return "", err
	}
	key := make([]byte, 32)
	_, _ = rand.Read(key) // never fails
	if _, err := n.stop(id); err != nil {
		return "", err
	}
	if err := errors.Join(os.WriteFile(file, []byte(base64.StdEncoding.EncodeToString(key)+"\n"), 0o600), n.Cluster.StartNode(id)); err != nil {
		return "", err
	}
	start := time.Now()
	err = eventually(ctx, noticeTimeout, "the node has the leader's key", func(context.Context) error {
		// the first key in the file is the one that encrypts
		if now, err := os.ReadFile(file); err != nil || !strings.HasPrefix(string(now), strings.TrimSpace(string(right))) {
			return errors.Join(errors.New("it has another"), err)
		}
		return nil
	})
	took := time.Since(start)
	if err == nil {
		_, err = n.gossip(ctx)
	}
	return fmt.Sprintf("%s took the leader's after %.1f s", id, took.Seconds()), err
}

// hangup has a node reload its configuration on SIGHUP: first with another log level, and then with
// a file that no node would start with.
func (n *Night) hangup(ctx context.Context) (string, error) {
	node := n.Cluster.info.Nodes[1]
	text, err := os.ReadFile(node.Config)
	if err != nil {
		return "", err
	}
	reload := func(config, want string) error {
		if err := errors.Join(os.WriteFile(node.Config, []byte(config), 0o600), n.Cluster.Signal(node.ID, syscall.SIGHUP)); err != nil {
			return err
		}
		return eventually(ctx, noticeTimeout, "the node tells of its configuration", func(context.Context) error {
			if !strings.Contains(n.Cluster.PresentLog(node.ID), want) {
				return fmt.Errorf("its log does not have %q", want)
			}
			return nil
		})
	}
	stats, err := n.within(ctx, plannedGap, func(context.Context) error {
		return errors.Join(reload(string(text)+"[log]\nlevel = \"warn\"\n", "was read again"), reload("no configuration", "nothing was changed"))
	})
	if err == nil && n.Cluster.IsDown(node.ID) {
		err = errors.New("the node has ended")
	}
	return stats, errors.Join(err, reload(string(text), "was read again"))
}

// copied runs a copy of a node at another address, as when its machine is cloned.
func (n *Night) copied(ctx context.Context) (string, error) {
	c := n.Cluster
	original := n.Cluster.info.Nodes[2]
	const id = "n4"
	if err := errors.Join(c.net.add(id), os.Mkdir(c.path(id), 0o700)); err != nil {
		return "", err
	}
	if _, err := n.stop(original.ID); err != nil {
		return "", err
	}
	copying := exec.CommandContext(ctx, "cp", "-a", original.Data, c.path(original.ID), original.Config, c.path(id))
	if out, err := copying.CombinedOutput(); err != nil {
		return "", fmt.Errorf("copy the node: %w: %s", err, out)
	}
	if err := errors.Join(c.StartNode(original.ID), c.WaitReady(ctx, original.ID)); err != nil {
		return "", err
	}
	text, err := os.ReadFile(original.Config)
	if err != nil {
		return "", err
	}
	config := c.path(id, original.ID+".toml")
	ip := c.net.address(id)
	changed := strings.ReplaceAll(string(text), c.net.address(original.ID)+":", ip+":")
	if err := os.WriteFile(config, []byte(changed), 0o600); err != nil {
		return "", err
	}
	c.nodes[id] = &process{log: c.path(id + ".log"), start: c.net.within(id, c.cfg.Binary, "server", "--config", config)}
	if err := c.StartNode(id); err != nil {
		return "", err
	}
	defer func() { _ = c.Kill(id) }() // it is not needed any more, and Close ends it otherwise
	start := time.Now()
	err = eventually(ctx, noticeTimeout, "copy, members and original tell of it", func(ctx context.Context) error {
		out, err := n.runStatusCommand(ctx, "cluster", "members")
		if err != nil {
			return err
		}
		for where, found := range map[string]bool{
			"the copy's log":     strings.Contains(c.PresentLog(id), "this is a copy of it"),
			"cluster members":    strings.Contains(out, "a copy of it at "+ip),
			"the original's log": strings.Contains(c.PresentLog(original.ID), "a copy of this node"),
		} {
			if !found {
				return fmt.Errorf("%s says nothing of the copy: %s", where, out)
			}
		}
		return nil
	})
	took := time.Since(start)
	members, asked := n.members(ctx, "")
	err = errors.Join(err, asked)
	for _, m := range members {
		if m.ID == original.ID && (m.Admin != original.Admin || !m.Votes || !m.Reachable) {
			err = errors.Join(err, fmt.Errorf("the original has lost its place: %+v", m))
		}
	}
	return fmt.Sprintf("refused after %.1f s, the original goes on", took.Seconds()), err
}

// moved gives all nodes new addresses at once.
func (n *Night) moved(ctx context.Context) (string, error) {
	c := n.Cluster
	for _, node := range c.info.Nodes {
		if _, err := n.stop(node.ID); err != nil {
			return "", err
		}
	}
	var moves []string
	for i := range c.info.Nodes {
		node := &c.info.Nodes[i]
		was := c.net.address(node.ID)
		if err := c.net.move(node.ID, i+21); err != nil {
			return "", err
		}
		moves = append(moves, was+":", c.net.address(node.ID)+":")
	}
	addresses := strings.NewReplacer(moves...)
	for i := range c.info.Nodes {
		node := &c.info.Nodes[i]
		for _, address := range []*string{&node.EPP, &node.DNS, &node.WHOIS, &node.RDAP, &node.Admin, &node.Metrics, &node.Raft, &node.Gossip} {
			*address = addresses.Replace(*address)
		}
		text, err := os.ReadFile(node.Config)
		if err != nil {
			return "", err
		}
		// Registrars' programs compare the certificate with the address.
		if _, err := c.Run(ctx, "ca", "node", node.ID, "--dir", c.path("ca"), "--host", c.net.address(node.ID), "--out", c.path(node.ID)); err != nil {
			return "", err
		}
		if err := errors.Join(os.WriteFile(node.Config, []byte(addresses.Replace(string(text))), 0o600), c.StartNode(node.ID)); err != nil {
			return "", err
		}
	}
	if err := c.writeInfo(); err != nil {
		return "", err
	}
	args := []string{"cluster", "recover", "--node", c.info.Nodes[0].ID}
	for _, node := range c.info.Nodes[1:] {
		args = append(args, "--peer", node.ID+"="+node.Admin)
	}
	err := eventually(ctx, noticeTimeout, "a node takes the addresses", func(ctx context.Context) error {
		_, err := n.operate(ctx, args...)
		return err
	})
	told := time.Now()
	if err == nil {
		_, err = n.leader(ctx)
	}
	stats := fmt.Sprintf("a leader %.1f s after `cluster recover --peer`", time.Since(told).Seconds())
	for _, node := range c.info.Nodes {
		if err == nil {
			err = c.WaitReady(ctx, node.ID)
		}
	}
	return stats, err
}
