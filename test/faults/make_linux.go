package faults

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"cadastre/internal/devcluster"
)

// registrarID and its password are those of the one registrar.
const (
	registrarID       = "registrar-a"
	registrarPassword = "correct-horse"
	// openingDeposit is what it may spend.
	openingDeposit = "9000000.00"
	createPrice    = 10_00
)

// policy is that of the TLD "example". Other TLDs have the same with their own name.
const policy = `name = "example"
roid_suffix = "EXAMPLE"
currency = "EUR"
create_price = "10.00"
renew_price = "10.00"
transfer_price = "10.00"
restore_price = "40.00"
min_period_years = 1
max_period_years = 10
auto_renew = true
add_grace_days = 5
redemption_days = 30
pending_delete_days = 5
min_name_servers = 1
max_name_servers = 13
max_contacts = 10
apex_ttl_seconds = 86400
delegation_ttl_seconds = 3600
[soa]
mname = "a.nic.example"
rname = "hostmaster.nic.example"
refresh_seconds = 14400
retry_seconds = 3600
expire_seconds = 1209600
minimum_seconds = 3600
[[apex_servers]]
name = "a.nic.example"
addresses = ["192.0.2.1"]
`

func (c *Cluster) path(elements ...string) string {
	return filepath.Join(append([]string{c.cfg.Dir}, elements...)...)
}

// issueLogin returns the command that gives the first staff user a new certificate.
func (c *Cluster) issueLogin() []string {
	return []string{"ca", "operator", "admin", "--dir", c.path("ca"), "--out", c.path("certs")}
}

// makeFiles makes certificates, namespaces, disks and configurations.
func (c *Cluster) makeFiles(ctx context.Context) error {
	steps := [][]string{
		{"ca", "init", "--dir", c.path("ca")},
		c.issueLogin(),
		{"ca", "registrar", registrarID, "--dir", c.path("ca"), "--out", c.path("registrar")},
	}
	c.info = &devcluster.Info{
		TLDs: append([]string{"example"}, c.cfg.MoreTLDs...), CA: c.path("certs", "ca.crt"), Clock: cmp.Or(c.cfg.Clock, "system"),
		Registrars: []devcluster.Registrar{{
			ID: registrarID, Password: registrarPassword,
			Files: devcluster.Files{Cert: c.path("registrar", registrarID+".crt"), Key: c.path("registrar", registrarID+".key")},
		}},
		Operator: devcluster.Files{Cert: c.path("certs", "admin.crt"), Key: c.path("certs", "admin.key")},
	}
	for i := range c.cfg.Voters + c.cfg.Replicas {
		id, role := fmt.Sprintf("n%d", i+1), "voter"
		if i >= c.cfg.Voters {
			role = "replica"
		}
		if err := c.addNode(id, role); err != nil {
			return err
		}
		steps = append(steps, []string{"ca", "node", id, "--dir", c.path("ca"), "--host", c.net.address(id), "--out", c.path(id)},
			[]string{"key", "new-seal", c.path(id, "seal.key")})
	}
	for _, step := range steps {
		if _, err := c.Run(ctx, step...); err != nil {
			return err
		}
	}
	for _, tld := range c.info.TLDs {
		text := strings.NewReplacer("example", tld, "EXAMPLE", strings.ToUpper(tld)).Replace(policy)
		if c.cfg.Signed {
			text += "[signing]\ndenial = \"nsec3\"\nopt_out = true\n" + c.cfg.MoreSigning
		}
		if err := os.WriteFile(c.path(tld+".toml"), []byte(text), 0o600); err != nil {
			return err
		}
	}
	return os.WriteFile(c.path("password"), []byte(registrarPassword), 0o600)
}

func (c *Cluster) addNode(id, role string) error {
	if err := c.net.add(id); err != nil {
		return err
	}
	if err := os.MkdirAll(c.path(id, "data"), 0o700); err != nil {
		return err
	}
	p := &process{log: c.path(id, "log"), start: c.net.within(id, c.cfg.Binary, "server", "--config", c.path(id, "node.toml"))}
	c.nodes[id] = p
	if c.cfg.DiskBytes > 0 {
		var err error
		if p.disk, err = newDisk(c.path(id, "data"), c.cfg.DiskBytes); err != nil {
			return err
		}
	}
	ip := c.net.address(id)
	c.info.Nodes = append(c.info.Nodes, devcluster.Node{
		ID: id, Role: role, Data: c.path(id, "data", "node"), Log: p.log, Config: c.path(id, "node.toml"),
		EPP: ip + ":700", DNS: ip + ":53", WHOIS: ip + ":43", Admin: ip + ":7947", Metrics: "http://" + ip + ":9153/metrics",
		Raft: ip + ":7946", Gossip: ip + ":7948",
	})
	config := fmt.Sprintf(`node_id = "ID"
data_dir = "data/node"
[tls]
ca = "ca.crt"
cert = "ID.crt"
key = "ID.key"
[raft]
listen = "IP:7946"
[grpc]
listen = "IP:7947"
[gossip]
listen = "IP:7948"
key_file = "gossip.key"
seeds = ["%s.1:7948"]
[epp]
listen = "IP:700"
[dns]
listen = ["IP:53"]
workers = 1
[dns.rate_limit]
per_second = -1
[keys]
seal_file = "seal.key"
[whois]
listen = "IP:43"
[metrics]
listen = "IP:9153"
[autopilot]
stable_for = "500ms"
interval = "200ms"
[disk]
low_water_mb = 16
`, c.net.subnet)
	config = strings.NewReplacer("ID", id, "IP", ip, "CALLER", c.CallerAddress()).Replace(config + c.cfg.MoreSettings)
	return os.WriteFile(c.path(id, "node.toml"), []byte(config), 0o600)
}

// makeCluster starts the first node, fills the registry and has the others join.
func (c *Cluster) makeCluster(ctx context.Context) error {
	if err := c.writeInfo(); err != nil {
		return err
	}
	first := c.info.Nodes[0]
	if err := tool(c.net.within(first.ID, c.cfg.Binary, "cluster", "init", "--config", first.Config, "--clock", c.info.Clock)...); err != nil {
		return err
	}
	if err := errors.Join(c.StartNode(first.ID), c.WaitReady(ctx, first.ID)); err != nil {
		return err
	}
	op := []string{"--dev", c.cfg.Dir, "--node", first.ID}
	var steps [][]string
	registrar := []string{"registrar", "create", registrarID, "--name", "Registrar A", "--email", "a@registrar.invalid",
		"--epp-cert", c.info.Registrars[0].Cert, "--password-file", c.path("password"), "--deposit", openingDeposit}
	for _, tld := range c.info.TLDs {
		steps = append(steps, []string{"tld", "apply", "-f", c.path(tld + ".toml"), "--yes"})
		registrar = append(registrar, "--tld", tld)
	}
	for _, step := range append(steps, registrar) {
		if _, err := c.Run(ctx, append(step, op...)...); err != nil {
			return err
		}
	}
	for _, n := range c.firstNodes()[1:] {
		if err := c.Join(ctx, n.ID, first.ID); err != nil {
			return err
		}
	}
	return nil
}

// Join has an empty node join through a peer, and starts it.
func (c *Cluster) Join(ctx context.Context, id, peer string) error {
	node, err := c.info.Node(id)
	if err != nil {
		return err
	}
	from, err := c.info.Node(peer)
	if err != nil {
		return err
	}
	out, err := c.Run(ctx, "cluster", "token", "--role", node.Role, "--json", "--dev", c.cfg.Dir, "--node", peer)
	if err != nil {
		return err
	}
	var answer struct {
		Token string `json:"token"`
	}
	if err := json.Unmarshal([]byte(out), &answer); err != nil {
		return fmt.Errorf("read the token: %w", err)
	}
	ctx, cancel := context.WithTimeout(ctx, joinTimeout)
	defer cancel()
	if _, err := c.RunAt(ctx, id, "cluster", "join", "--config", node.Config, "--peer", from.Admin, "--token", answer.Token); err != nil {
		return err
	}
	return c.StartNode(id)
}

// Restore loses every node and its disk, except for the first node's keys, and makes the cluster again from a backup.
func (c *Cluster) Restore(ctx context.Context, backup string) error {
	first := c.info.Nodes[0]
	for _, n := range c.info.Nodes {
		if err := c.Kill(n.ID); err != nil {
			return err
		}
	}
	keys := filepath.Join(first.Data, "keys")
	if err := tool("cp", "-aT", keys, c.path("keys")); err != nil {
		return err
	}
	for _, n := range c.info.Nodes {
		if err := c.RenewDisk(n.ID); err != nil {
			return err
		}
	}
	if err := errors.Join(os.Mkdir(first.Data, 0o700), tool("cp", "-aT", c.path("keys"), keys)); err != nil {
		return err
	}
	return c.restoreAndJoin(ctx, "--from", backup)
}

// RestoreFromStorage loses every node with its disk and its seal key, and makes the cluster again from a
// recovery file, as it was before a time.
func (c *Cluster) RestoreFromStorage(ctx context.Context, recoveryFile, before string) error {
	for _, n := range c.info.Nodes {
		seal := c.path(n.ID, "seal.key")
		if err := errors.Join(c.Kill(n.ID), c.RenewDisk(n.ID), os.Remove(seal)); err != nil {
			return err
		}
		if _, err := c.Run(ctx, "key", "new-seal", seal); err != nil {
			return err
		}
	}
	return c.restoreAndJoin(ctx, "--recover", recoveryFile, "--before", before)
}

func (c *Cluster) restoreAndJoin(ctx context.Context, source ...string) error {
	first := c.info.Nodes[0]
	restore := append([]string{"restore", "--new-cluster", "--config", first.Config}, source...)
	if _, err := c.RunAt(ctx, first.ID, restore...); err != nil {
		return err
	}
	if _, err := c.Run(ctx, c.issueLogin()...); err != nil {
		return err
	}
	if err := errors.Join(c.StartNode(first.ID), c.WaitReady(ctx, first.ID)); err != nil {
		return err
	}
	for _, n := range c.info.Nodes[1:] {
		if err := c.Join(ctx, n.ID, first.ID); err != nil {
			return err
		}
	}
	return c.WaitVotes(ctx)
}
