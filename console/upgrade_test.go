package console_test

import (
	"crypto/tls"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"cadastre/cluster/identity"
	"cadastre/internal/devcluster"
)

const firstRelease = "../testdata/upgrade/afb50ce"

// keptNodeConfig takes the addresses of Raft, the admin service and the console's two ports, and
// its URL.
const keptNodeConfig = `node_id = "n1"
data_dir = "data"
tls = {ca = "ca.crt", cert = "n1.crt", key = "n1.key"}
raft = {listen = %q}
grpc = {listen = %q}
console = {listen = %q, cert_listen = %q, base_url = %q}
gossip = {listen = ""}
epp = {listen = ""}
dns = {listen = []}
whois = {listen = ""}
metrics = {listen = ""}
`

// TestStoryDataOfTheFirstRelease uses the console before the feature level is raised, and after.
func TestStoryDataOfTheFirstRelease(t *testing.T) {
	t.Parallel()
	needPrograms(t, "xz")
	var kept struct {
		ClusterID string   `json:"cluster_id"`
		Domains   []string `json:"domains"`
	}
	manifest, err := os.ReadFile(filepath.Join(firstRelease, "manifest.json"))
	must(t, err)
	must(t, json.Unmarshal(manifest, &kept))
	c, operate := startKeptNode(t, kept.ClusterID)
	look := func() {
		for _, v := range crawl(t, c, "op") {
			checkText(t, v.page)
		}
		c.get("/domains?registrar=registrar-a").has(kept.Domains[0])
	}
	look()
	c.get("/domains/"+kept.Domains[0]).follow("Take out").submit("Take", "reason", "Abuse").has("Taken out of the DNS by the registry")
	if out, err := operate("console", "login"); err == nil || !strings.Contains(out, "level") {
		t.Errorf("a login without sessions: %v: %s", err, out)
	}
	for _, line := range [][]string{{"cluster", "raise-level"}, {"console", "login"}} {
		if out, err := operate(line...); err != nil {
			t.Fatalf("%s: %s", line, out)
		}
	}
	look()
}

func startKeptNode(t *testing.T, clusterID string) (operator *client, operate func(args ...string) (string, error)) {
	dir := t.TempDir()
	must(t, exec.Command("tar", "-xJf", filepath.Join(firstRelease, "stopped.tar.xz"), "-C", dir).Run())
	ca, err := identity.InitCA(filepath.Join(dir, "ca"), clusterID)
	must(t, err)
	issue := func(kind identity.Kind, name string, hosts ...string) {
		bundle, err := ca.Issue(kind, name, hosts, time.Hour)
		must(t, err)
		must(t, bundle.Write(dir))
	}
	issue(identity.KindNode, "n1", "127.0.0.1", "localhost")
	issue(identity.KindOperator, "op")
	base, err := devcluster.ReserveBasePort(t.Cleanup)
	must(t, err)
	at := func(service int) string { return devcluster.Address(base, 1, service) }
	home, config := strings.Replace(at(devcluster.PortConsole), "127.0.0.1", "https://localhost", 1)+"/", filepath.Join(dir, "node.toml")
	must(t, os.WriteFile(config, fmt.Appendf(nil, keptNodeConfig,
		at(devcluster.PortRaft), at(devcluster.PortAdmin), at(devcluster.PortConsole), at(devcluster.PortConsoleCert), home), 0o600))
	binary, err := shared.binary()
	must(t, err)
	server := exec.CommandContext(t.Context(), binary, "server", "--config", config)
	server.Stderr = t.Output()
	must(t, server.Start())
	t.Cleanup(func() { _ = server.Wait() }) // it is killed
	files := identity.PathsIn(dir, "op")
	operate = func(args ...string) (string, error) {
		out, err := exec.Command(binary, append(args, "--addr", at(devcluster.PortAdmin), "--ca", files.CA, "--cert", files.Certificate, "--key", files.Key)...).CombinedOutput()
		return string(out), err
	}
	eventually(t, "the node leads", func() bool {
		_, err := operate("registrar", "set", "registrar-a", "--name", hostile)
		return err == nil
	})
	cert, err := tls.LoadX509KeyPair(files.Certificate, files.Key)
	must(t, err)
	s := &site{info: &devcluster.Info{CA: files.CA, Nodes: []devcluster.Node{{Console: home}}}}
	return s.newClient(t, devcluster.PortConsoleCert, cert), operate
}
