package nodecmd

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"cadastre/backup/offsite"
	"cadastre/internal/tomlfile"
)

// planned returns the files of a restore into dir.
func planned(t *testing.T, dir string, file *offsite.RecoveryFile, found *offsite.Found, target recoveryTarget) *recoveredFile {
	t.Helper()
	r, err := recoverRegistryFile(dir, file, found, target)
	if err != nil {
		t.Fatal(err)
	}
	return r
}

func TestAVoterKeepsTheListedAddressesAtWhichItServes(t *testing.T) {
	const listed = "['192.0.2.1', '2001:db8::1']"
	text := strings.Replace(firstDay, "['192.0.2.1']", listed, 1)
	const movedDNS = "dns.listen = ['192.0.2.9:53', '[2001:db8::1]:53']"
	for _, test := range []struct {
		name, admin, edits string
		target             recoveryTarget
		want               string
		isWarned           bool
	}{
		{"a private network", "10.9.0.1:7947", "", recoveryTarget{}, listed, true},
		{"behind NAT", "10.9.0.1:7947", "dns.listen = ['10.0.0.5:53']\ndns.advertise = ['192.0.2.1']", recoveryTarget{}, listed, true},
		{"DNS at all addresses", "10.9.0.1:7947", "dns.listen = ['0.0.0.0:53']", recoveryTarget{}, listed, true},
		{"a host name", "n1.registry.test:7947", "", recoveryTarget{}, listed, true},
		{"moved", "192.0.2.9:7947", movedDNS, recoveryTarget{}, "['192.0.2.9', '2001:db8::1']", false},
		{"--nodes", "10.9.0.1:7947", "", recoveryTarget{nodes: "192.0.2.7"}, "['192.0.2.7']", false},
		{"only the workstation", "10.9.0.1:7947", "", recoveryTarget{workstationOnly: true}, listed, false},
	} {
		file, found := copiesOf(sentBy(t, "n1", text, 1, test.edits))
		found.Newest.Members[0].Address = test.admin
		r := planned(t, t.TempDir(), file, found, test.target)
		if got := tomlfile.Format(r.settings["nodes.n1"]); got != test.want {
			t.Errorf("%s: the addresses are %s, want %s", test.name, got, test.want)
		}
		if (len(r.warnings()) > 0) != test.isWarned || r.hasNewAddresses() != (test.target.nodes != "") {
			t.Errorf("%s: the warnings are %q, and new addresses %t", test.name, r.warnings(), r.hasNewAddresses())
		}
	}
}

func TestVotersOfAPrivateNetworkStayOnTheirMachines(t *testing.T) {
	file, found := copiesOf(sentBy(t, "n1", firstDay, 1, "metrics.listen = '10.9.0.1:9153'")) // n2 has sent nothing
	found.Newest.Members[0].Address = "10.9.0.1:7947"
	found.Newest.Members[1].Address = "10.9.0.2:7947"
	r := planned(t, t.TempDir(), file, found, recoveryTarget{})
	if changes := r.changes(); len(changes) > 0 {
		t.Errorf("the file is changed: %q", changes)
	}
	requireVoters(t, r, "Node n1 comes back with its own edits:\n  metrics.listen = '10.9.0.1:9153'\n")
}

func TestEachValueWithAnOldAddressIsNamed(t *testing.T) {
	const text = firstDay + `prober.resolver = '192.0.2.1:5353'
mail.relay = '192.0.2.2:587'
mail.from = 'notices@registry.test'
dns.transfer = [{ from = ['192.0.2.0/24', '192.0.2.1/32'] }]
monitor.heartbeat_url = 'https://192.0.2.1:8443/secret'
`
	file, found := copiesOf(sentBy(t, "n2", text, 1, "prober.resolver = '192.0.2.1:53'"))
	r := planned(t, t.TempDir(), file, found, recoveryTarget{nodes: "192.0.2.7 192.0.2.2"})
	const hasOld = " still has 192.0.2.1, the address of an old machine"
	want := []string{"node.dns.transfer" + hasOld, "node.monitor.heartbeat_url" + hasOld, "node.prober.resolver" + hasOld}
	if diff := cmp.Diff(want, r.warnings()); diff != "" {
		t.Error(diff)
	}
	requireVoters(t, r, "Node n2 comes back with its own edits:\n  prober.resolver = '192.0.2.1:53'\n  Warning: prober.resolver"+hasOld+"\n")
	if warnings := planned(t, t.TempDir(), file, found, recoveryTarget{}).warnings(); len(warnings) > 0 {
		t.Errorf("on the same machines: %q", warnings)
	}
}

func TestCopiesOfLevel9ShowNoEditsThatSetupHasMade(t *testing.T) {
	const behindNAT = "dns.listen = ['10.0.0.5:53']\ndns.advertise = ['192.0.2.1']\ngossip.listen = '10.0.0.5:7948'"
	for _, settings := range []string{"", behindNAT} {
		sent := sentBy(t, "n1", strings.Replace(firstDay, "epp_host = 'old.test'\n", "", 1), 1, settings)
		sent.Applied = nil
		file, found := copiesOf(sent)
		r := planned(t, t.TempDir(), file, found, recoveryTarget{})
		requireVoters(t, r, "")
		if changes := r.changes(); len(changes) > 0 {
			t.Errorf("the file is changed: %q", changes)
		}
	}
}
