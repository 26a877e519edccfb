package faults

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"strings"
	"time"

	"cadastre/internal/pause"
)

// sealKeys asks for signatures that no node can make, does what the refusal says, and asks again.
func (n *Night) sealKeys(ctx context.Context) (string, error) {
	c := n.Cluster
	policy, err := os.ReadFile(c.path("example.toml"))
	if err != nil {
		return "", err
	}
	signed := c.path("signed.toml")
	if err := os.WriteFile(signed, append(policy, "[signing]\ndenial = \"nsec3\"\n"...), 0o600); err != nil {
		return "", err
	}
	apply := func() error {
		_, err := n.operate(ctx, "tld", "apply", "-f", signed, "--yes")
		return err
	}
	if err := apply(); err == nil || !strings.Contains(err.Error(), "cadastre key new-seal") {
		return "", fmt.Errorf("signatures without seal keys: %w", errors.Join(errors.New("want a refusal that names the step"), err))
	}
	for _, node := range c.info.Nodes {
		text, err := os.ReadFile(node.Config)
		if err != nil {
			return "", err
		}
		seal := c.path(node.ID, "seal.key")
		if _, err := c.Run(ctx, "key", "new-seal", seal); err != nil {
			return "", err
		}
		if err := os.WriteFile(node.Config, fmt.Appendf(text, "[keys]\nseal_file = %q\n", seal), 0o600); err != nil {
			return "", err
		}
		if _, err := n.restart(ctx, node.ID); err != nil {
			return "", err
		}
	}
	start := time.Now()
	if err := apply(); err != nil {
		return "refused without keys", err
	}
	err = eventually(ctx, 2*noticeTimeout, "the zone is signed", func(ctx context.Context) error {
		out, err := n.operate(ctx, "zone", "export", "example")
		if err == nil && !strings.Contains(out, "\trrsig\t") {
			err = errors.New("it has no signatures")
		}
		return err
	})
	return fmt.Sprintf("refused without keys; with them the zone was signed after %.1f s", time.Since(start).Seconds()), err
}

// rotate replaces the certificate authority. Whoever has the old files can go on using them until
// "ca rotate --finish".
func (n *Night) rotate(ctx context.Context) (string, error) {
	c := n.Cluster
	if out, err := exec.CommandContext(ctx, "cp", "-a", c.path("alice"), c.path("alice-old")).CombinedOutput(); err != nil {
		return "", fmt.Errorf("keep the old files: %w: %s", err, out)
	}
	withOld := func(id string) error {
		node, err := c.info.Node(id)
		if err != nil {
			return err
		}
		_, err = c.Run(ctx, "cluster", "members", "--addr", node.Admin,
			"--ca", c.path("alice-old", "ca.crt"), "--cert", c.path("alice-old", "alice.crt"), "--key", c.path("alice-old", "alice.key"))
		return err
	}
	stats, err := n.within(ctx, plannedGap, func(ctx context.Context) error {
		if _, err := n.operate(ctx, "ca", "rotate", "--dir", c.path("ca"), "--reason", "yearly"); err != nil {
			return err
		}
		for _, node := range c.info.Nodes {
			if err := withOld(node.ID); err != nil {
				return fmt.Errorf("with the old ca.crt after the first run: %w", err)
			}
		}
		for _, args := range [][]string{
			{"ca", "operator", "alice", "--dir", c.path("ca"), "--out", c.path("alice")},
			{"ca", "registrar", "acme", "--dir", c.path("ca"), "--out", c.path("acme")},
		} {
			if _, err := c.Run(ctx, args...); err != nil {
				return err
			}
		}
		if _, err := n.operate(ctx, "registrar", "set", "acme", "--add-epp-cert", c.path("acme", "acme.crt")); err != nil {
			return err
		}
		out, err := n.runStatusCommand(ctx, "ca", "rotate", "--dir", c.path("ca")) // it ends with what is to be done next
		if err != nil {
			return err
		}
		if !strings.Contains(out, "registrar acme came to node") {
			return fmt.Errorf("the registrar with the old certificate is not on the list: %s", out)
		}
		if strings.Contains(out, "alice came to node") {
			return fmt.Errorf("the operator who has switched to a new certificate is on the list: %s", out)
		}
		return nil
	})
	if err != nil {
		return stats, err
	}
	if _, err := n.operate(ctx, "ca", "rotate", "--dir", c.path("ca"), "--finish"); err != nil {
		return stats, err
	}
	if withOld(c.info.Nodes[0].ID) == nil {
		return stats, errors.New("the old certificate still works after the second run")
	}
	_, err = n.within(ctx, electionGap, func(context.Context) error { return nil })
	return stats, err
}

// expired lets a node's certificate expire. It checks that the other nodes report this, and that a
// new certificate is enough to recover.
func (n *Night) expired(ctx context.Context) (string, error) {
	c := n.Cluster
	leader, err := n.leader(ctx)
	if err != nil {
		return "", err
	}
	id := c.Others(leader, true)[0]
	issue := func(lifetime string) error {
		_, err := c.RunAt(ctx, id, "ca", "node", id, "--dir", c.path("ca"), "--out", c.path(id), "--lifetime", lifetime)
		return err
	}
	if _, err := n.stop(id); err != nil {
		return "", err
	}
	const lifetime = time.Second
	if err := errors.Join(issue(lifetime.String()), pause.For(ctx, 2*lifetime), c.StartNode(id)); err != nil {
		return "", err
	}
	start := time.Now()
	err = eventually(ctx, noticeTimeout, "members name the expired certificate", func(ctx context.Context) error {
		out, err := n.runStatusCommand(ctx, "cluster", "members", "--node", leader)
		if err == nil && !strings.Contains(out, "its certificate is valid from") {
			err = errors.New(out)
		}
		return err
	})
	stats := fmt.Sprintf("named after %.1f s", time.Since(start).Seconds())
	renewed := time.Now()
	if err := errors.Join(err, issue("9528h")); err != nil {
		return stats, err
	}
	err = c.WaitReady(ctx, id)
	return fmt.Sprintf("%s, well %.1f s after a new one, without a restart", stats, time.Since(renewed).Seconds()), err
}

// status checks that the cluster is healthy after the night, and says so.
func (n *Night) status(ctx context.Context) (string, error) {
	err := eventually(ctx, noticeTimeout, "no member has a problem", func(ctx context.Context) error {
		members, err := n.members(ctx, "")
		for _, m := range members {
			if m.Problem != "" || !m.Votes || m.Gossip != "alive" {
				err = errors.Join(err, fmt.Errorf("%+v", m))
			}
		}
		return err
	})
	if err != nil {
		return "", err
	}
	out, err := n.runStatusCommand(ctx, "status")
	if err == nil && (strings.Contains(out, "no leader") || strings.Contains(out, "does not answer") || !strings.Contains(out, "example")) {
		err = errors.New(out)
	}
	return "three voters, no problem", err
}

// verifyAcknowledged checks that every node has every acknowledged name.
func (n *Night) verifyAcknowledged(ctx context.Context) (string, error) {
	c := n.Cluster
	index, _, err := c.EqualHashes(ctx, noticeTimeout)
	names := n.registrar.Acknowledged()
	for _, node := range c.info.Nodes {
		err = errors.Join(err, n.registrar.Verify(ctx, node))
	}
	return fmt.Sprintf("%d registrations on all nodes, equal states at index %d", len(names), index), err
}
