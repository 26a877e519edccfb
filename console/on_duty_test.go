package console_test

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"testing"

	"github.com/ProtonMail/go-crypto/openpgp"
	"github.com/ProtonMail/go-crypto/openpgp/armor"
	"github.com/ProtonMail/go-crypto/openpgp/packet"
	"github.com/pelletier/go-toml/v2"

	"cadastre/cluster/identity"
	"cadastre/node"
)

// TestStoryTasksOfTheOperatorOnDuty does each in the steps that it may take, on three nodes, and then
// loses them.
func TestStoryTasksOfTheOperatorOnDuty(t *testing.T) {
	t.Parallel()
	s := newSite(t, 3)
	s.takeOnJobs(t)
	c, b := s.as(t, "operator"), s.browser(t, "keeper")
	awaitCluster(t, c, "can lose one voter", "read back and whole", "delivered", "All is well")
	b.task("does the cluster work", 0, func() { b.has("The registry works and can lose one voter") })
	_, err := s.Run(t.Context(), "ca", "node", "n1", "--dir", filepath.Join(s.Dir(), "ca"),
		"--out", filepath.Join(s.Dir(), "n1", "tls"), "--lifetime", "8760h") // so that there is one to renew
	if err != nil {
		t.Fatal(err)
	}
	b.home = "/cluster"
	b.task("is all well", 0, func() { b.has("The registry works and can lose one voter", "All is well") })
	b.task("who leads, who lags", 0, func() { b.has("Voter, leads Up to date", "Changes behind") })
	b.task("are backup and escrow done", 0, func() { b.has("read back and whole", "Escrow Today", "delivered") })
	b.task("move leadership", 2, func() {
		b.click("Move leadership")
		next := regexp.MustCompile(`Let (n\d) lead`).FindStringSubmatch(b.text())[1]
		b.click("Let " + next)
		b.has(next+" leads now", next+" Voter, leads")
	})
	awaitCluster(t, c, "took over from")
	b.task("what happened", 0, func() { b.has("took over from", "Leadership was handed to", "n3 started") })
	b.task("renew a node's certificate", 3, func() {
		b.click(regexp.MustCompile(`\d+ days`).FindString(b.text()))
		b.shoot("renewal")
		b.enter("The signed certificate", s.signForNode(t, "n1", b.download("Save the request")))
		b.has("n1 has its new certificate", "1000 days")
	})
	if log := s.run(t, "audit", "--actor", "keeper"); !strings.Contains(log, "Planned handover") || !strings.Contains(log, "Regular renewal") {
		t.Errorf("the audit log has\n%s", log)
	}
	b.task("admit a node", 2, func() {
		b.click("Add a node")
		b.click("Admit one replica")
		b.has("Shown only this once", "cadastre setup --join")
	})
	b.task("announce maintenance", 4, func() {
		b.click("Announce maintenance")
		b.fill("From", "2027-03-27 02:00")
		b.enter("Until", "2027-03-27 04:00")
		b.click("Tell 2 registrars")
		b.has("until 27 Mar 2027, 04:00 UTC")
	})
	s.holdZone(t, c)
	b.task("release a held zone", 3, func() {
		b.click("See what would leave")
		b.has("Names that will leave the DNS", "gone3.example")
		b.fill("Why", "The registrar confirms it")
		b.click("Release example")
		b.has("The zone example is published again")
	})
	s.run(t, "key", "roll", "example")
	b.task("follow a key roll", 1, func() {
		b.click("Key ")
		b.has("a rollover is under way", "ready becomes active")
	})
	c.get("/reports/example/deposits").follow("Resend").submit("Send the deposit", "reason", "The agent lost it").has("on its way")
	s.showOperations(t, b)

	must(t, s.KillNode(t.Context(), "n3"))
	awaitCluster(t, c, "cannot lose another voter", "n3 has not answered for", "old figures", "n3 stopped answering")
	must(t, s.KillNode(t.Context(), "n2"))
	awaitCluster(t, c, "Nothing can be registered", "example Published")
	c.get("/tlds/example/keys").is(200)
	b.open("/cluster")
	b.shoot("cluster-without-leader")
}

func awaitCluster(t *testing.T, c *client, texts ...string) {
	t.Helper()
	shown := ""
	defer func() {
		if t.Failed() {
			t.Log(shown)
		}
	}()
	eventually(t, fmt.Sprintf("/cluster says %q", texts), func() bool {
		shown = c.get("/cluster").Text
		return !slices.ContainsFunc(texts, func(text string) bool { return !strings.Contains(shown, text) })
	})
}

// takeOnJobs has n3 save backups and send deposits to a directory.
func (s *site) takeOnJobs(t *testing.T) {
	key, err := openpgp.NewEntity("agent", "", "agent@mail.invalid", &packet.Config{Algorithm: packet.PubKeyAlgoEdDSA})
	must(t, err)
	var private, public bytes.Buffer
	armoured, err := armor.Encode(&public, openpgp.PublicKeyType, nil)
	must(t, errors.Join(err, key.SerializePrivate(&private, nil), key.Serialize(armoured), armoured.Close()))
	var cfg node.Config
	text, err := os.ReadFile(s.info.Nodes[2].Config)
	must(t, errors.Join(err, toml.Unmarshal(text, &cfg)))
	cfg.Backup.Folder, cfg.Escrow.Dir, cfg.Escrow.PGPKeyFile = t.TempDir(), t.TempDir(), filepath.Join(t.TempDir(), "key")
	text, err = toml.Marshal(cfg)
	must(t, errors.Join(err, os.WriteFile(s.info.Nodes[2].Config, text, 0o600), os.WriteFile(cfg.Escrow.PGPKeyFile, private.Bytes(), 0o600)))
	pid := s.info.Nodes[2].PID
	must(t, syscall.Kill(pid, syscall.SIGTERM)) // a kill would be a finding
	eventually(t, "n3 stops", func() bool { return errors.Is(syscall.Kill(pid, 0), syscall.ESRCH) })
	must(t, s.StartNode(t.Context(), "n3"))
	s.setPolicyTables(t, "example", "escrow", fmt.Sprintf("type = 'full'\nto = 'file://%s/'\nall_registrars = true\npgp_key = '''%s'''", t.TempDir(), &public))
	s.run(t, "clock", "advance", "1d")
}

// signForNode is the authority's part of a renewal.
func (s *site) signForNode(t *testing.T, id, request string) string {
	dir := t.TempDir()
	must(t, os.WriteFile(filepath.Join(dir, "request"), []byte(request), 0o600))
	_, err := s.Run(t.Context(), "ca", "node", id, "--dir", filepath.Join(s.Dir(), "ca"), "--out", dir, "--request", filepath.Join(dir, "request"), "--lifetime", "24001h")
	must(t, err)
	signed, err := os.ReadFile(identity.PathsIn(dir, id).Certificate)
	must(t, err)
	return string(signed)
}

// holdZone takes more names out of .example than its policy allows.
func (s *site) holdZone(t *testing.T, c *client) {
	setPolicy(c, "example", "Zone", "publication.max_removed_delegations", "1")
	names := []string{"gone1.example", "gone2.example", "gone3.example"}
	for _, name := range names {
		s.epp(t, "registrar-a", "create", "domain", name, "--ns", "ns1.hoster.invalid")
	}
	s.run(t, "clock", "advance", "2h")
	for _, name := range names {
		s.epp(t, "registrar-a", "delete", "domain", name)
	}
	awaitCluster(t, c, "publication of the zone example is paused")
}

// showOperations opens the pages with something on them.
func (s *site) showOperations(t *testing.T, b *browser) {
	s.applyForShop(t)
	s.run(t, "token", "create", "--tld", "example", "--discount", "20")
	s.as(t, "policy").get("/tlds/example/premium/load").submit(showChanges, "lines", "gold,tier-1,1500,500,80\nmeadow,tier-2,50,50,80").submit("Put", "reason", "First list")
	for _, path := range []string{
		"cluster/nodes/n3", "cluster/figures", "tlds", "tlds/example", "tlds/example/keys", "tlds/example/premium", "launch", "launch/shop.test", "tokens",
		"maintenance", "maintenance/new", "reports", "reports/example/deposits", "reports/example/months", "cluster",
	} {
		b.open("/" + path)
		b.shoot(strings.ReplaceAll(path, "/", "-"))
	}
	b.picture("cluster")
}
