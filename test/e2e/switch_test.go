package e2e

import (
	"encoding/base64"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/miekg/dns"

	"cadastre/cmd/cadastre/cli"
	"cadastre/cmd/cadastre/zonecmd"
	"cadastre/test/clitest"
	"cadastre/test/devtest"
)

const (
	switchDS = "12345 13 2 ABABABABABABABABABABABABABABABABABABABABABABABABABABABABABABABAB"
	// switchZone is what the old registry publishes.
	switchZone = "@ NS a.nic\na.nic A 192.0.2.1\nsecure NS ns.provider.invalid.\nsecure DS " + switchDS + "\nplain NS ns.plain\nns.plain A 192.0.2.53\n"
)

// registrySwitch follows docs/migration/runbook.md. BIND is the root, the old registry's primary
// and both secondaries.
type registrySwitch struct {
	t           *testing.T
	c           *devtest.Cluster
	root, old   *bindServer
	secondaries []*bindServer
	watch       *resolverWatch
	oldKeys     []string // the first is that of oldDS
	oldDS       string
	oldZone     string
}

// beginSwitch has the old registry serve with keys made by the arguments of dnssec-keygen, and
// prepares the new one.
func beginSwitch(t *testing.T, nodes, ttlBounds string, keys ...string) *registrySwitch {
	if os.Getenv("CADASTRE_TEST_MIGRATION") == "" {
		t.Skip("SKIPPED: make test-migration runs it")
	}
	t.Parallel()
	for tool, from := range map[string]string{"named": "bind9", "dnssec-keygen": "bind9-utils", "dig": "dnsutils", "unbound": "unbound"} {
		requireTool(t, tool, from)
	}
	s := &registrySwitch{t: t, root: newBIND(t, "root"), old: newBIND(t, "old"), secondaries: []*bindServer{newBIND(t, "first"), newBIND(t, "second")}}
	s.c = devtest.Start(t, program(t), "--nodes", nodes, "--tld", "pattern")
	for _, args := range keys {
		s.oldKeys = append(s.oldKeys, s.old.makeKey(args+" example"))
	}
	s.oldDS, s.oldZone = runTool(t, "dnssec-dsfromkey", "-2", s.oldKeys[0]+".key"), s.old.publish("example.", switchZone)
	anchor := s.root.makeKey("-a 13 -f KSK .") + ".key"
	s.setDS(s.oldDS)
	s.await("the old primary serves", func() bool { return serialAt(s.old.address) == s.old.serial })
	for _, b := range s.secondaries {
		b.follow(s.old.address)
	}
	s.awaitCopies(s.old.address, s.secondaries...)
	s.watch = watchResolver(t, anchor, s.root, s.secondaries)

	settings := []string{"denial = 'none'", "opt_out = false", "roid_suffix = 'EX'", "propagation_seconds = 3", "ttl_bounds = [" + ttlBounds + "]"}
	for _, key := range []string{"apex_ttl_seconds", "delegation_ttl_seconds", "minimum_seconds", "ds_ttl_seconds"} {
		settings = append(settings, fmt.Sprint(key, " = ", switchTTL))
	}
	applyPolicy(t, s.c, withSettings(t, strings.ReplaceAll(s.c.MustCLI("tld", "show", "pattern"), "pattern", "example"), settings...))
	configureSecondaries(t, s.c, "n1", s.secondaries[0].secondary, s.secondaries[1].secondary)
	return s
}

func (s *registrySwitch) await(what string, holds func() bool) {
	s.t.Helper()
	s.c.Eventually(catchUpTime, what, func() error {
		if !holds() {
			return errors.New("not yet")
		}
		return nil
	})
}

func (s *registrySwitch) awaitCopies(primary string, of ...*bindServer) {
	s.t.Helper()
	for _, b := range of {
		s.await(b.name+" has the serial of "+primary, func() bool { serial := serialAt(primary); return serial != 0 && serialAt(b.address) == serial })
	}
}

// outlastCaches is the checklist's "wait", with the resolver asked in the meantime.
func (s *registrySwitch) outlastCaches() {
	asked := func() int64 { return s.watch.secure.Load() + s.watch.insecure.Load() + s.watch.failed.Load() }
	since, before := time.Now(), asked()
	s.await("caches expire", func() bool { return time.Since(since) > (switchTTL+2)*time.Second && asked() > before+40 })
}

func (s *registrySwitch) setDS(records string) {
	s.root.publish(".", "@ NS a.root.\na.root. A 192.0.2.2\nexample. NS a.nic.example.\na.nic.example. A 192.0.2.1\n"+records)
	s.await("the parent has the DS records", func() bool {
		reply, err := askDNSSEC(s.root.address, ".", dns.TypeSOA)
		return err == nil && strings.Contains(reply.String(), fmt.Sprint(" ", s.root.serial, " "))
	})
}

func (s *registrySwitch) keysAt(address string) string {
	host, port := hostPort(s.t, address)
	return runTool(s.t, "dig", "@"+host, "-p", port, "example", "DNSKEY")
}

// awaitKeys waits until all of the zone is signed by active keys, and the DNSKEY set has that many.
func (s *registrySwitch) awaitKeys(count int) {
	s.t.Helper()
	s.await("the zone is signed", func() bool {
		list := keyList(s.t, s.c)
		signs := func(k zonecmd.KeyDocument) bool {
			return k.State == "active" && strings.HasSuffix(list.SignedAs, fmt.Sprint("/", k.Tag))
		}
		return slices.ContainsFunc(list.Keys, signs) && len(parseZone(s.t, s.keysAt(s.c.Node("n1").DNS))) == count
	})
}

func (s *registrySwitch) sign(keys int) {
	applyPolicy(s.t, s.c, withSettings(s.t, s.c.MustCLI("tld", "show", "example"), "denial = 'nsec3'"))
	s.awaitKeys(keys)
}

func (s *registrySwitch) newDS() (record string) {
	s.await("the parent may have the new DS record", func() bool {
		record = s.c.MustCLI("key", "ds", "example")
		return !strings.Contains(record, "not yet")
	})
	return record
}

// move takes the steps from the import to the end of the old primary.
func (s *registrySwitch) move() {
	dates := "2020-01-01," + time.Now().AddDate(1, 0, 0).Format(time.DateOnly)
	s.c.MustCLI("import", "csv", "--compare-zone", s.oldZone,
		"--domains", clitest.TempFile(s.t, "d.csv", "name,sponsor,created_at,expires_at,name_servers,ds\n"+
			"secure.example,acme,"+dates+",ns.provider.invalid,"+switchDS+"\nplain.example,acme,"+dates+",ns.plain.example,\n"),
		"--hosts", clitest.TempFile(s.t, "h.csv", "name,sponsor,addresses\nns.plain.example,acme,192.0.2.53\n"))
	primary := s.c.Node("n1").DNS
	waitReferral(s.t, s.c, "n1", "secure.example")
	waitReferral(s.t, s.c, "n1", "plain.example")
	s.await("the serial lies beyond the old one", func() bool { return int32(serialAt(primary)-s.old.serial) > 0 })
	for _, b := range s.secondaries {
		b.follow(primary)
		s.awaitCopies(primary, b)
		s.await("zone secondaries shows "+b.name, func() bool {
			return slices.ContainsFunc(secondariesOf(s.t, s.c), func(d zonecmd.SecondaryDocument) bool { return d.Name == b.name && d.Zone == "example" && d.Current })
		})
		s.outlastCaches()
	}
	s.old.kill()
}

// requireEitherValid checks each side's signatures with the other's keys: a resolver that tries the
// next server would hide that they do not fit.
func (s *registrySwitch) requireEitherValid() {
	sides := []string{s.old.address, s.c.Node("n1").DNS}
	for i, side := range sides {
		reply, err := askDNSSEC(side, "example.", dns.TypeSOA)
		if err != nil {
			s.t.Fatal(err)
		}
		keys := parseZone(s.t, s.keysAt(sides[1-i]))
		for _, sig := range reply.Answer[1:] {
			if !slices.ContainsFunc(keys, func(k dns.RR) bool { return sig.(*dns.RRSIG).Verify(k.(*dns.DNSKEY), reply.Answer[:1]) == nil }) {
				s.t.Errorf("%v is by none of %v", sig, keys)
			}
		}
	}
}

func (s *registrySwitch) end(hadUnsignedPhase bool) {
	s.awaitCopies(s.c.Node("n1").DNS, s.secondaries...)
	s.outlastCaches()
	secure := s.watch.secure.Load()
	s.await("the resolver validates", func() bool { return s.watch.secure.Load() > secure+20 || s.watch.failed.Load() > 0 })
	s.watch.stop()
	s.t.Logf("answers: %d secure, %d insecure, %d failed", s.watch.secure.Load(), s.watch.insecure.Load(), s.watch.failed.Load())
	if failure := s.watch.firstFailure.Load(); failure != nil {
		s.t.Errorf("the resolver failed: %s", *failure)
	}
	if hadUnsignedPhase != (s.watch.insecure.Load() > 0) {
		s.t.Errorf("want insecure answers: %t", hadUnsignedPhase)
	}
}

// requireRollover shows that the zone can leave the key with which it came.
func (s *registrySwitch) requireRollover(role string) {
	s.c.MustCLI("key", "roll", "example", "--role", role)
	s.await("the next key is ready for the parent", func() bool {
		return slices.ContainsFunc(keyList(s.t, s.c).Keys, func(k zonecmd.KeyDocument) bool { return k.State == "ready" })
	})
}

func (s *registrySwitch) importArgs(more ...string) []string {
	files, _ := filepath.Glob(filepath.Join(s.old.config.Dir, "Kexample.+*"))
	return slices.Concat([]string{"key", "import", "example"}, files, more)
}

func TestMigrationKeysMove(t *testing.T) {
	s := beginSwitch(t, "3", "", "-a 13 -f KSK", "-a 13", "-a 13 -P now -A +30d", "-a 13 -P -9d -A -9d -I -5d -D -1d")
	requireLines(t, "key import", s.c.MustCLI(s.importArgs("--node", "n3")...), strings.Fields(s.oldDS)[6], "is only published", "not signed yet")
	s.sign(3)
	s.c.MustCLI(s.importArgs()...) // again
	requireLines(t, "key ds", s.c.MustCLI("key", "ds", "example"), strings.Fields(s.oldDS)[6])
	s.requireEitherValid()
	s.move()
	s.requireRollover("ksk")
	s.end(false)

	s.c.Stop()
	private, _ := os.ReadFile(s.oldKeys[0] + ".private")
	_, rest, _ := strings.Cut(string(private), "PrivateKey: ")
	secret, _ := base64.StdEncoding.DecodeString(strings.Fields(rest)[0])
	err := filepath.WalkDir(s.c.Dir, func(path string, entry fs.DirEntry, err error) error {
		if err != nil || !entry.Type().IsRegular() {
			return err
		}
		content, err := os.ReadFile(path)
		requireAbsent(t, path, content, [][]byte{secret})
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
}

// TestMigrationKeysAreLostBeforeApproval loses the one node that has the private keys while their import waits.
func TestMigrationKeysAreLostBeforeApproval(t *testing.T) {
	s := beginSwitch(t, "3", "", "-a 13 -f KSK", "-a 13")
	bob := operatorOf(t, s.c, "bob", t.TempDir(), "n1")
	s.c.MustCLI("approval", "rules", "-f", clitest.TempFile(t, "rules.toml", "second_person = ['keys']"))
	requireLines(t, "key import", s.c.CLI(s.importArgs("--node", "n3")...).Stderr, "cadastre approval approve 1")
	s.c.KillNode("n3")
	requireOutcome(t, cli.ExitError, "too few voters have its private key", append([]string{"approval", "approve", "1"}, bob...)...)
	s.c.MustCLI(s.importArgs("--node", "n1", "--urgent")...)
	s.c.MustCLI("cluster", "remove", "n3", "--node", "n1")
}

func TestMigrationKeysReplaceThoseMadeHere(t *testing.T) {
	s := beginSwitch(t, "1", "", "-a 8 -b 2048 -f KSK", "-a 8 -b 1024")
	s.sign(1)
	requireLines(t, "key import", s.c.CLI(s.importArgs()...).Stderr, "--replace")
	bob := operatorOf(t, s.c, "bob", t.TempDir(), "n1")
	s.c.MustCLI("approval", "rules", "-f", clitest.TempFile(t, "rules.toml", "second_person = ['keys']"))
	requireLines(t, "key import", s.c.CLI(s.importArgs("--replace")...).Stderr, "cadastre approval approve 1")
	if r := devtest.Run(t, program(t), append([]string{"approval", "approve", "1"}, bob...)...); r.Code != cli.ExitOK {
		t.Fatal(r.Stderr)
	}
	s.c.MustCLI("approval", "rules", "-f", clitest.TempFile(t, "rules.toml", "second_person = []"))
	s.awaitKeys(2)
	s.requireEitherValid()
	s.move()
	s.end(false)
}

func TestMigrationKeysStay(t *testing.T) {
	s := beginSwitch(t, "1", "", "-a 13 -f KSK", "-a 13")
	s.sign(1)
	s.oldZone = s.old.publish("example.", switchZone+s.keysAt(s.c.Node("n1").DNS))
	s.await("the old primary has both keys", func() bool { return serialAt(s.old.address) == s.old.serial })
	s.c.MustCLI("key", "import", "example", "--public", clitest.TempFile(t, "old.dnskey", s.keysAt(s.old.address)))
	s.awaitKeys(3)
	s.awaitCopies(s.old.address, s.secondaries...)
	ds := s.c.MustCLI("key", "ds", "example")
	s.setDS(s.oldDS + ds)
	s.c.MustCLI("key", "ds-seen", "example", strings.Fields(ds)[4])
	s.outlastCaches()
	s.requireEitherValid()
	s.move()
	s.setDS(ds)
	s.outlastCaches()
	for _, k := range keyList(t, s.c).Keys {
		if k.State == "foreign" {
			s.c.MustCLI("key", "retire", "example", fmt.Sprint(k.Tag))
		}
	}
	s.awaitKeys(1)
	s.requireRollover("csk")
	s.end(false)
}

func TestMigrationUnsignedPhase(t *testing.T) {
	s := beginSwitch(t, "1", "{type = 'NS'}, {type = 'DS'}, {type = 'A'}, {type = 'AAAA'}", "-a 14 -f KSK") // else caches are waited out for two days
	requireLines(t, "key import", s.c.CLI(s.importArgs()...).Stderr, "algorithm 14")
	s.setDS("")
	s.outlastCaches()
	s.move()
	s.sign(1)
	s.awaitCopies(s.c.Node("n1").DNS, s.secondaries...)
	s.outlastCaches() // on a busy machine the secondaries take longer than the policy says
	s.setDS(s.newDS())
	s.end(true)
}

// TestMigrationWithoutKeysFails shows that the resolver of the other tests would notice.
func TestMigrationWithoutKeysFails(t *testing.T) {
	s := beginSwitch(t, "1", "", "-a 13 -f KSK")
	s.sign(1)
	s.move()
	s.await("the resolver fails", func() bool { return s.watch.failed.Load() > 0 })
}
