package e2e

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"testing"
	"time"

	"github.com/miekg/dns"

	"cadastre/cluster/identity"
	"cadastre/cmd/cadastre/devcmd"
	"cadastre/internal/devcluster"
	"cadastre/test/zonecheck"
)

const (
	// keptNodes is an archive with the data, the settings and the seal key of each node of a dev cluster.
	// Those keys, and the registrar's password in keptNodesInfo, guard nothing else.
	keptNodes     = "nodes"
	keptNodesInfo = "nodes.json"
	// keptClock is the time at which such a cluster stands, so that nothing in it ends by the machine's clock.
	keptClock = "2027-01-11T09:00:00Z"
)

// keepCluster keeps the nodes of a dev cluster that does not run, without their certificates.
func keepCluster(t *testing.T, info *devcluster.Info, out string) {
	t.Helper()
	noError(t, errors.Join(os.RemoveAll(out), os.Mkdir(out, 0o755)))
	kept := devcluster.Info{ClusterID: info.ClusterID}
	kept.Registrars = []devcluster.Registrar{{ID: info.Registrars[0].ID, Password: info.Registrars[0].Password}}
	var paths []string
	for _, n := range info.Nodes {
		paths = append(paths, n.ID+"/data", n.ID+"/node.toml", n.ID+"/tls/"+devcmd.SealFile)
		kept.Nodes = append(kept.Nodes, devcluster.Node{ID: n.ID, Role: n.Role, EPP: n.EPP, DNS: n.DNS, Admin: n.Admin, Portal: n.Portal})
	}
	devDir := filepath.Dir(filepath.Dir(info.Nodes[0].Config))
	pack(t, filepath.Join(out, keptNodes+archiveSuffix), devDir, paths...)
	writeKeptJSON(t, filepath.Join(out, keptNodesInfo), kept)
}

// openKeptCluster unpacks the nodes, and gives all parties certificates of a new authority of the same cluster.
// The members' addresses are in the data, so the test must have a network namespace of its own.
func openKeptCluster(t *testing.T, kept string) (o *offlineCluster, dir string) {
	t.Helper()
	dir = unpack(t, kept, keptNodes)
	info := &devcluster.Info{}
	readKeptJSON(t, filepath.Join(kept, keptNodesInfo), info)
	ca, err := identity.InitCA(filepath.Join(dir, "ca"), info.ClusterID)
	noError(t, err)
	issue := func(kind identity.Kind, name, into string, hosts ...string) devcluster.Files {
		bundle, err := ca.Issue(kind, name, hosts, identity.DefaultClientLifetime)
		noError(t, err)
		noError(t, bundle.Write(into))
		paths := identity.PathsIn(into, name)
		info.CA = paths.CA
		return devcluster.Files{Cert: paths.Certificate, Key: paths.Key}
	}
	for i := range info.Nodes {
		n := &info.Nodes[i]
		n.Config = filepath.Join(dir, n.ID, "node.toml")
		n.Log = filepath.Join(dir, n.ID, "log")
		issue(identity.KindNode, n.ID, filepath.Join(dir, n.ID, "tls"), "127.0.0.1", "localhost")
	}
	certs := filepath.Join(dir, "certs")
	info.Operator = issue(identity.KindOperator, "operator", certs)
	info.Registrars[0].Files = issue(identity.KindRegistrar, info.Registrars[0].ID, certs)
	o = &offlineCluster{t: t, info: info, servers: map[string]*exec.Cmd{}}
	t.Cleanup(o.stopAll)
	return o, dir
}

// findKept returns the directories of that name in the releases that have one.
func findKept(t *testing.T, name string) []string {
	t.Helper()
	dirs, err := filepath.Glob(filepath.Join(upgradeDir, "*", name))
	if err != nil || len(dirs) == 0 {
		t.Fatalf("no release in %s has %s: %v", upgradeDir, name, err)
	}
	return dirs
}

// requireValidZone has an outside program verify the zone that a node of a kept cluster serves.
func (o *offlineCluster) requireValidZone(id, tld string) {
	o.t.Helper()
	if !zonecheck.HasVerifier(o.t) {
		return
	}
	now, err := time.Parse(time.RFC3339, keptClock)
	noError(o.t, err)
	o.eventually(time.Minute, fmt.Sprintf("%s serves a valid zone %s", id, tld), func() error {
		records, err := zonecheck.Transfer(o.node(id).DNS, new(dns.Msg).SetAxfr(dns.Fqdn(tld)))
		if err != nil {
			return err
		}
		return zonecheck.Verify(zonecheck.File(records), now)
	})
}
