package faults

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"syscall"
	"time"

	"cadastre/internal/devcluster"
)

// manualTimeout bounds the commands of the manual that make a cluster.
const manualTimeout = 3 * time.Minute

// StartManual makes a cluster by running the commands of a page, which describes the cluster on
// which the manual's examples run. Each node has a network namespace and a disk of its own, so only
// the addresses and seal keys differ from the page. Afterwards the nodes are started again, as
// children of this process.
func StartManual(ctx context.Context, cfg Config, manual string) (_ *Cluster, err error) {
	cfg.Voters = 3
	cfg.Replicas = 0
	c := &Cluster{cfg: cfg, nodes: make(map[string]*process), cuts: make(map[[2]string]bool)}
	if c.net, err = newNetwork(); err != nil {
		return nil, err
	}
	defer func() {
		if err != nil {
			err = errors.Join(fmt.Errorf("%w\n%s", err, c.Logs()), c.Close())
		}
	}()
	c.info = &devcluster.Info{
		TLDs: []string{"example"}, CA: c.path("alice", "ca.crt"), Clock: "system",
		Registrars: []devcluster.Registrar{
			{ID: "acme", Password: registrarPassword, Files: devcluster.Files{Cert: c.path("acme", "acme.crt"), Key: c.path("acme", "acme.key")}},
		},
		Operator: devcluster.Files{Cert: c.path("alice", "alice.crt"), Key: c.path("alice", "alice.key")},
	}
	for n := 1; n <= cfg.Voters; n++ {
		if err := c.addManualNode(n); err != nil {
			return nil, err
		}
	}
	commands, err := c.manualCommands(manual)
	if err != nil {
		return nil, err
	}
	if err := c.runManual(ctx, commands); err != nil {
		return nil, err
	}
	if err := c.writeInfo(); err != nil {
		return nil, err
	}
	for _, n := range c.info.Nodes {
		if err := c.StartNode(n.ID); err != nil {
			return nil, err
		}
	}
	for _, n := range c.info.Nodes {
		if err := c.WaitReady(ctx, n.ID); err != nil {
			return nil, err
		}
	}
	return c, c.WaitVotes(ctx)
}

// addManualNode makes the node's namespace and disk, and records the node with its ports in c.info.
func (c *Cluster) addManualNode(n int) error {
	id := fmt.Sprintf("n%d", n)
	if err := c.net.add(id); err != nil {
		return err
	}
	data := c.path(id + "-data")
	config := c.path(id + ".toml")
	if err := os.Mkdir(data, 0o700); err != nil {
		return err
	}
	p := &process{log: c.path(id + ".log"), start: c.net.within(id, c.cfg.Binary, "server", "--config", config)}
	c.nodes[id] = p
	var err error
	if p.disk, err = newDisk(data, c.cfg.DiskBytes); err != nil {
		return err
	}
	c.info.Nodes = append(c.info.Nodes, manualNode(id, c.net.address(id), n))
	last := &c.info.Nodes[len(c.info.Nodes)-1]
	last.Data = data
	last.Log = p.log
	last.Config = config
	return nil
}

// manualNode describes node number n, with the manual's ports at the address ip.
func manualNode(id, ip string, n int) devcluster.Node {
	at := func(service int) string { return fmt.Sprintf("%s:7%d0%d", ip, n+1, service) }
	return devcluster.Node{
		ID: id, Role: "voter", EPP: at(0), DNS: at(1), WHOIS: at(2), RDAP: at(3), Admin: at(4), Metrics: "http://" + at(5) + "/metrics",
		Raft: at(6), Gossip: at(7),
	}
}

// manualCommands returns the manual's commands from the first certificate to the first domain, for
// the addresses of this network.
func (c *Cluster) manualCommands(path string) (string, error) {
	text, err := os.ReadFile(path)
	if err != nil {
		return "", err
	}
	var commands strings.Builder
	for _, block := range regexp.MustCompile("(?s)```sh\n(.*?)```").FindAllStringSubmatch(string(text), -1) {
		commands.WriteString(block[1])
	}
	out := commands.String()
	if !strings.Contains(out, "cadastre cluster init") {
		return "", fmt.Errorf("%s has no commands that make a cluster", path)
	}
	// The nodes start without seal keys: a step of the night checks the refusal to sign, and adds them.
	out = regexp.MustCompile(`(?m)^(.*key new-seal.*|\[keys\]|seal_file = .*)\n`).ReplaceAllString(out, "")
	for n := 1; n <= c.cfg.Voters; n++ {
		out = strings.ReplaceAll(out, fmt.Sprintf("--host 127.0.0.1 --out n%d", n), fmt.Sprintf("--host %s.%d --out n%d", c.net.subnet, n, n))
	}
	// In the manual all nodes are on one machine, and the hundreds digit of a port identifies the
	// node.
	out = regexp.MustCompile(`127\.0\.0\.1:7[234]`).ReplaceAllStringFunc(out, func(address string) string {
		n := int(address[len(address)-1]-'0') - 1
		return fmt.Sprintf("%s.%d:7%d", c.net.subnet, n, n+1)
	})
	// The manual's shell function that writes a node's settings gets the node's id and the hundreds
	// of its ports.
	return strings.ReplaceAll(out, "127.0.0.1:${2}", c.net.subnet+".${1#n}:${2}"), nil
}

// runManual runs the commands and then stops the nodes. A command for one node runs in that node's
// namespace.
func (c *Cluster) runManual(ctx context.Context, commands string) error {
	wrapper := "#!/bin/bash\ncase \"$*\" in\n"
	for id := range c.nodes {
		wrapper += fmt.Sprintf("*'--config %s.toml'*) exec %s \"$@\";;\n", id, strings.Join(c.net.within(id, c.cfg.Binary), " "))
	}
	wrapper += "esac\nexec " + c.cfg.Binary + " \"$@\"\n"
	if err := os.Mkdir(c.path("bin"), 0o700); err != nil {
		return err
	}
	if err := os.WriteFile(c.path("bin", "cadastre"), []byte(wrapper), 0o700); err != nil { //nolint:gosec // it is a program
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, manualTimeout)
	defer cancel()
	script := "set -euo pipefail\ntrap 'kill $(jobs -p) 2>/dev/null; wait' EXIT\n" + commands +
		"for n in 1 2 3; do kill $(cat n$n.pid); wait $(cat n$n.pid); done\ntrap - EXIT\n"
	command := exec.CommandContext(ctx, "bash", "-c", script)
	command.Dir = c.cfg.Dir
	command.Env = append(os.Environ(), "PATH="+filepath.Join(c.cfg.Dir, "bin")+":"+os.Getenv("PATH"))
	command.Cancel = func() error { return command.Process.Signal(syscall.SIGTERM) } // runs the trap
	command.WaitDelay = stopTimeout
	if out, err := command.CombinedOutput(); err != nil {
		return fmt.Errorf("the manual's commands: %w\n%s", err, out)
	}
	return nil
}
