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
	for _, test := range []struct {
		name, admin, edits string
		target             recoveryTarget
		want               string
	}{
		{"a private network", "10.9.0.1:7947", "", recoveryTarget{}, "['10.9.0.1', '192.0.2.1', '2001:db8::1']"},
		{"behind NAT", "10.9.0.1:7947", "dns.listen = ['10.0.0.5:53']\ndns.advertise = ['192.0.2.1']", recoveryTarget{}, "['10.9.0.1', '192.0.2.1']"},
		{"over IPv6", "[2001:db8::1]:7947", "", recoveryTarget{}, "['2001:db8::1', '192.0.2.1']"},
		{"moved", "192.0.2.9:7947", "dns.listen = ['192.0.2.9:53']", recoveryTarget{}, "['192.0.2.9']"},
		{"a host name", "n1.registry.test:7947", "", recoveryTarget{}, listed},
		{"--nodes", "10.9.0.1:7947", "", recoveryTarget{nodes: "192.0.2.7"}, "['192.0.2.7']"},
		{"only the workstation", "10.9.0.1:7947", "", recoveryTarget{workstationOnly: true}, listed},
		{"only the workstation, moved", "192.0.2.9:7947", "dns.listen = ['192.0.2.9:53']", recoveryTarget{workstationOnly: true}, "['192.0.2.9']"},
	} {
		file, found := copiesOf(sentBy(t, "n1", text, 1, test.edits))
		found.Newest.Members[0].Address = test.admin
		r := planned(t, t.TempDir(), file, found, test.target)
		if got := tomlfile.Format(r.settings["nodes.n1"]); got != test.want {
			t.Errorf("%s: the addresses are %s, want %s", test.name, got, test.want)
		}
	}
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
