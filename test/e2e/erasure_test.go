package e2e

import (
	"encoding/json"
	"errors"
	"log/slog"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"cadastre/cluster"
	"cadastre/cluster/clusterpb"
	"cadastre/cluster/identity"
	"cadastre/cmd/cadastre/cli"
	"cadastre/cmd/cadastre/devcmd"
	"cadastre/cmd/cadastre/escrowcmd"
	"cadastre/epp/eppxml"
	"cadastre/store/filesearch"
	"cadastre/test/await"
	"cadastre/test/clitest"
	"cadastre/test/devtest"
)

// personalMarkers returns a different text for each personal field of the contacts "jane" and "imported".
// They are long enough not to occur in keys and signatures by chance.
func personalMarkers() []string {
	return []string{
		"markedname", "markedfirm", "markedstreet", "markedcity", "markedstate", "markedcode", "markedlocal", "markedfirmå", "markedgate", "markedby",
		"908070601", "908070602", "markedext", "markedmail", "markedlater", "markedsecond", "markednumber", "markednote",
		"markedimport", "markedtown", "markedfirstfile", "markednextfile",
	}
}

const markedQuote = "Ms Markedname of Markedcity, markedmail@host.test"

func requireNoMarker(t *testing.T, what, text string) {
	t.Helper()
	for _, marker := range personalMarkers() {
		if strings.Contains(strings.ToLower(text), marker) {
			t.Errorf("%s still has %s:\n%s", what, marker, text)
			return
		}
	}
}

// awaitNoneInFiles waits for the nodes to scrub their files, and to drop checkpoints that nobody has
// read for two minutes.
func awaitNoneInFiles(c *devtest.Cluster, dir string, texts []string) {
	c.Eventually(4*time.Minute, "no file has a marker", func() error {
		found, err := filesearch.Find(dir, texts...)
		if len(found) > 0 {
			err = errors.New(strings.Join(found, "\n"))
		}
		return err
	})
}

// findInNode searches the files of a running node. A table file that it is still writing cannot be
// decoded, so the search is repeated then.
func findInNode(t *testing.T, c *devtest.Cluster, id, text string) (found []string) {
	t.Helper()
	await.NoError(t, time.Minute, "the files of "+id+" can be read", func() (err error) {
		found, err = filesearch.Find(c.Node(id).Data, text)
		return err
	})
	return found
}

func createMarkedContact(t *testing.T, c *devtest.Cluster) {
	t.Helper()
	create := &eppxml.ContactCreate{
		ID: "jane", Email: "markedmail@host.test", AuthInfo: &eppxml.AuthInfo{},
		Voice: &eppxml.Phone{Number: "+47.908070601", Ext: "markedext"}, Fax: &eppxml.Phone{Number: "+47.908070602"},
		PostalInfos: []eppxml.PostalInfo{
			{Type: eppxml.PostalInt, Name: "Jane Markedname", Org: "Markedfirm",
				Addr: eppxml.PostalAddr{Street: []string{"1 Markedstreet"}, City: "Markedcity", SP: "Markedstate", PC: "markedcode", CC: "NO"}},
			{Type: eppxml.PostalLoc, Name: "Jåne Markedlocal", Org: "Markedfirmå", Addr: eppxml.PostalAddr{Street: []string{"Markedgate 1"}, City: "Markedby", CC: "NO"}},
		},
	}
	command := &eppxml.Command{Body: create, ClTRID: "create-1"}
	for _, extension := range markedExtensions() {
		element, err := eppxml.ParseElement([]byte(extension))
		if err != nil {
			t.Fatal(err)
		}
		command.Extensions = append(command.Extensions, element)
	}
	client := faultSession(t, c.Info(), c.Node("n1").EPP)
	defer func() { _ = client.Close() }() // nothing depends on it
	if answer, err := client.Exchange(t.Context(), eppxml.AppendCommand(nil, command)); err != nil || !strings.Contains(string(answer), `code="1000"`) {
		t.Fatalf("create the contact: %v %s", err, answer)
	}
}

func markedExtensions() []string {
	return []string{
		`<addlEmail xmlns="urn:ietf:params:xml:ns:epp:addlEmail-1.0"><email>markedsecond@host.test</email></addlEmail>`,
		`<create xmlns="urn:cadastre:epp:registrant-1.0"><kind>person</kind><identity type="passport" country="NO">MARKEDNUMBER1</identity></create>`,
	}
}

// useMarkedContact has three names use the contact, and quotes it in their records. It returns the
// names. Applications are covered by the test of the state machine.
func useMarkedContact(t *testing.T, c *devtest.Cluster) []string {
	t.Helper()
	policy := regexp.MustCompile(`(?m)^contacts_at_transfer = .*$`).ReplaceAllString(c.MustCLI("tld", "show", "example"), "contacts_at_transfer = 'copy'")
	policy = regexp.MustCompile(`(?m)^offer_registrant_extension = .*$`).ReplaceAllString(policy, "offer_registrant_extension = true")
	c.MustCLI("tld", "apply", "--yes", "-f", clitest.TempFile(t, "example.toml", policy))
	c.MustCLI("registrar", "set", "registrar-a", "--iana-id", "1001")
	c.MustCLI("registrar", "set", "registrar-b", "--iana-id", "1002")
	createMarkedContact(t, c)
	names := []string{"restored.example", "moved.example", "disputed.example"}
	for _, name := range names {
		c.MustCLI("epp", "create", "domain", name, "--registrant", "jane")
	}
	c.MustCLI("clock", "set", "2027-02-01")
	because := []string{"--reason", markedQuote}
	for _, args := range [][]string{
		{"epp", "update", "contact", "jane", "--email", "markedlater@host.test"},
		{"note", "add", "jane", "markednote"},
		{"note", "add", names[0], markedQuote},
		append([]string{"contact", "status", "jane", "--add", "serverTransferProhibited"}, because...),
		{"epp", "delete", "domain", names[0]},
		{"epp", "restore", "request", "domain", names[0], "--fee", "40.00"},
		append([]string{"epp", "restore", "report", "domain", names[0], "--deleted", "2027-02-01", "--restored", "2027-02-01",
			"--pre", markedQuote, "--post", markedQuote, "--statement", markedQuote, "--other", markedQuote}, because...),
		append([]string{"domain", "transfer", names[1], "--to", "registrar-b"}, because...),
		append([]string{"case", "open", "D-1", "--type", "udrp", "--name", names[2]}, because...),
		append([]string{"case", "act", "D-1", "lock", "--yes"}, because...),
		{"disclosure", "request", "add", "R-1", "--from", "A Lawyer", "--about", names[0], "--purpose", markedQuote},
		append([]string{"disclosure", "request", "answer", "R-1", "--granted"}, because...),
		{"disclosure", "request", "add", "R-2", "--from", "Jane Markedname", "--about", "jane", "--purpose", markedQuote},
		append([]string{"disclosure", "request", "answer", "R-2", "--granted"}, because...),
		{"disclosure", "request", "add", "R-3", "--from", "A Lawyer", "--about", "unrelated.example", "--purpose", markedQuote},
	} {
		c.MustCLI(args...)
	}
	return names
}

// importMarkedContact imports a contact with the mailbox, and a name of which it is the registrant.
func importMarkedContact(t *testing.T, c *devtest.Cluster, mailbox string) string {
	t.Helper()
	r := c.CLI("import", "csv",
		"--contacts", clitest.TempFile(t, "contacts.csv", "id,sponsor,email,name,city,country_code\nimported,registrar-a,"+mailbox+"@host.test,Ada Markedimport,Markedtown,NO\n"),
		"--domains", clitest.TempFile(t, "domains.csv", "name,sponsor,expires_at,registrant\nimported.example,registrar-a,2029-01-01,imported\n"))
	requireNoMarker(t, "the import's report", r.Stdout+r.Stderr)
	return r.Stdout + r.Stderr
}

// holdCheckpoints has the nodes hold a checkpoint of their present state, as for a node that joins.
func holdCheckpoints(t *testing.T, c *devtest.Cluster, ids ...string) {
	t.Helper()
	creds, err := identity.LoadCredentials(identity.PathsIn(filepath.Join(filepath.Dir(c.Node("n3").Config), "tls"), "n3"), slog.New(slog.DiscardHandler))
	if err != nil {
		t.Fatal(err)
	}
	requireSameState(t, c, 3)
	for _, id := range ids {
		conn, err := cluster.Dial(creds, id, c.Node(id).Admin)
		if err != nil {
			t.Fatal(err)
		}
		parts, err := clusterpb.NewPeerClient(conn).SeedManifest(t.Context(), &clusterpb.SeedManifestRequest{MinIndex: members(t, c).Members[0].AppliedIndex})
		if err == nil {
			_, err = parts.Recv()
		}
		found := findInNode(t, c, id, "markedimport")
		isHeld := slices.ContainsFunc(found, func(line string) bool { return strings.Contains(line, "checkpoint-") })
		if err := errors.Join(err, conn.Close()); err != nil || !isHeld {
			t.Fatalf("%s holds no checkpoint with a marker: %v %q", id, err, found)
		}
	}
}

// TestStoryErasure erases a contact while one of three nodes is down, and then restores a backup in
// which the contact was still in use.
func TestStoryErasure(t *testing.T) {
	t.Parallel()
	c := devtest.Start(t, program(t), "--clock", "2027-01-04T10:00:00Z")
	agent := newEscrowAgent(t, c, "n3")
	names := useMarkedContact(t, c)
	importMarkedContact(t, c, "markedfirstfile")
	importMarkedContact(t, c, "markednextfile")
	holdCheckpoints(t, c, "n1", "n2")
	agent.addToPolicy()
	backups := t.TempDir()
	backup := filepath.Join(backups, "before.backup")
	c.MustCLI("backup", "--node", members(t, c).Leader, "--out", backup)
	c.MustCLI("clock", "set", "2027-02-03")
	requireLines(t, "a deposit before the erasure", agent.deposit("2027-02-03"), "Markedname", "Markedimport")
	for _, owner := range []string{"registrar-a", "registrar-b"} {
		c.MustCLI("epp", "-r", owner, "create", "contact", owner, "--name", "Other Holder", "--city", "Bern", "--cc", "CH", "--email", "other@host.test")
	}
	c.MustCLI("epp", "update", "domain", names[0], "--registrant", "registrar-a")
	c.MustCLI("epp", "update", "domain", "imported.example", "--registrant", "registrar-a")
	c.MustCLI("epp", "-r", "registrar-b", "update", "domain", names[1], "--registrant", "registrar-b")
	c.MustCLI("domain", "set", names[2], "--registrant", "registrar-a", "--reason", markedQuote)
	if r := c.CLI("contact", "erase", "jane", "--reason", "asked", "--yes"); r.Code != cli.ExitError || !strings.Contains(r.Stderr, "open case") {
		t.Fatalf("an erasure during a case: %+v", r)
	}
	c.MustCLI("case", "close", "D-1", "--reason", markedQuote)
	if r := c.CLI("contact", "erase", "jane", "--reason", "asked"); r.Code == cli.ExitOK || !strings.Contains(r.Stderr, "nothing was changed") {
		t.Fatalf("an erasure that nobody has confirmed: %+v", r)
	}
	requireSameState(t, c, 3)
	for _, marker := range personalMarkers() {
		if len(findInNode(t, c, "n1", marker)) == 0 {
			t.Fatalf("%s is not found before the erasure, so that the search proves nothing", marker)
		}
	}

	c.KillNode("n1") // it would hold its log for some minutes more, for the nodes that have joined
	requireLines(t, "erase", c.MustCLI("contact", "erase", "jane", "--reason", markedQuote+" asked", "--yes", "--node", "n2"), "it is deleted", "it was deleted before", "Erased.")
	c.MustCLI("contact", "erase", "imported", "--reason", "asked", "--yes", "--node", "n2")
	c.MustCLI("contact", "erasures", "--save", backups, "--node", "n2")
	c.MustCLI("clock", "set", "2027-02-10", "--node", "n2")
	if r := devtest.Run(t, program(t), "dev", "--dir", c.Dir, "--start", "n1"); r.Code != cli.ExitOK {
		t.Fatalf("start n1: %s", r.Stderr)
	}
	awaitNoneInFiles(c, c.Dir, personalMarkers())
	requireSameState(t, c, 3)
	askEverything(t, c, names)
	requirePastWorks(t, c)
	requireNoMarker(t, "a deposit after the erasure", agent.deposit("2027-02-10"))
	requireLines(t, "the old file, imported again", importMarkedContact(t, c, "markednextfile"), "deleted")
	c.MustCLI("clock", "set", "2027-02-17")
	awaitNoneInFiles(c, c.Dir, personalMarkers())

	o := killAll(t, c)
	o.loseData("n1", "n2", "n3")
	requireLines(t, "restore", o.restore("--from", backup, "--config", o.node("n1").Config), "were repeated: 3,")
	o.start("n1")
	o.waitVoters("n1", 1)
	for _, name := range append(names, "jane", "imported") {
		requireNoMarker(t, "the restored history of "+name, o.operate("n1", "history", name))
	}
	requireLines(t, "the contact that is in use again", o.operate("n1", "contact", "status", "jane"), "[erased]")
	o.operate("n1", "check")
	awaitNoneInFiles(c, c.Dir, personalMarkers())
	if err := os.Remove(backup); err != nil {
		t.Fatal(err)
	}
	awaitNoneInFiles(c, backups, personalMarkers())
}

// askEverything looks for the markers in the answers of the command line, EPP, RDAP and WHOIS. The
// console has its own test.
func askEverything(t *testing.T, c *devtest.Cluster, names []string) {
	t.Helper()
	lines := [][]string{{"audit"}, {"disclosure", "log"}, {"approval", "list"}, {"case", "show", "D-1"}, {"history", "D-1"}, {"contact", "list"}, {"contact", "erasures"}, {"zone", "export", "example"},
		{"disclosure", "request", "list", "--all", "--json"}, {"escrow", "status"}}
	for _, name := range append(names, "jane", "imported", "imported.example") {
		lines = append(lines, []string{"history", name}, []string{"history", name, "--json"}, []string{"show", name, "--at", "2027-02-02T00:00:00Z"})
	}
	for _, node := range c.Info().Nodes {
		c.MustCLI("check", "--node", node.ID)
		for _, line := range lines {
			requireNoMarker(t, strings.Join(line, " "), c.MustCLI(slices.Concat(line, []string{"--node", node.ID})...))
		}
		for _, path := range []string{"entity/jane", "entities?fn=jane*", "domain/" + names[0]} {
			_, body, err := askRDAP(t.Context(), c.Info(), node, path, c.Info().Registrars[0].Files)
			if requireNoMarker(t, "RDAP", body); err != nil {
				t.Error(err)
			}
		}
		answer, err := devcmd.QueryWHOIS(t.Context(), node.WHOIS, names[0])
		if requireNoMarker(t, "WHOIS", answer); err != nil {
			t.Error(err)
		}
	}
	var messages string
	for _, registrar := range []string{"registrar-a", "registrar-b"} {
		messages += allMessages(c, registrar)
	}
	requireNoMarker(t, "a message", messages)
	requireLines(t, "the messages", messages, "its personal data was erased", "Ms [erased] of [erased], [erased]")
	if r := c.CLI("epp", "info", "contact", "jane"); !strings.Contains(r.Stdout+r.Stderr, "2303") {
		t.Errorf("info: %+v", r)
	}
}

// allMessages reads and acknowledges the messages of a registrar.
func allMessages(c *devtest.Cluster, registrar string) (all string) {
	number := regexp.MustCompile(`first (\d+)`)
	for {
		message := c.MustCLI("epp", "-r", registrar, "poll")
		if strings.Contains(message, "no messages") {
			return all
		}
		all += message
		c.MustCLI("epp", "-r", registrar, "poll", "ack", number.FindStringSubmatch(message)[1])
	}
}

// requirePastWorks reads what is computed from the versions that were rewritten.
func requirePastWorks(t *testing.T, c *devtest.Cluster) {
	t.Helper()
	requireLines(t, "show --at", c.MustCLI("show", "jane", "--at", "2027-01-20T00:00:00Z"), "registrar-a", "[erased]")
	requireLines(t, "the report", c.MustCLI("report", "show", "transactions", "--tld", "example", "--month", "2027-01"), "Totals,,3,")
	requireLines(t, "the statement", c.MustCLI("registrar", "ledger", "registrar-a"), "restored.example", "moved.example")
	for _, day := range []string{"2027-01-20", "2027-02-02"} {
		dir := t.TempDir()
		var written escrowcmd.WrittenDeposit
		if err := json.Unmarshal([]byte(c.MustCLI("escrow", "write", "example", "--date", day, "--all-registrars", "--plain", "--out", dir, "--json")), &written); err != nil {
			t.Fatal(err)
		}
		if r := devtest.Run(t, program(t), "escrow", "verify", dir); r.Code != cli.ExitOK || written.Objects["urn:ietf:params:xml:ns:rdeContact-1.0"] == 0 {
			t.Errorf("the deposit of %s has %v: %+v", day, written.Objects, r)
		}
		if found, err := filesearch.Find(dir, personalMarkers()...); err != nil || len(found) > 0 {
			t.Errorf("the deposit of %s: %q %v", day, found, err)
		}
	}
}

// TestStoryErasureAfterUpgrade erases the contact in the data of each release, and then restores the
// backup of that release.
func TestStoryErasureAfterUpgrade(t *testing.T) {
	t.Parallel()
	requireTool(t, "xz", "xz-utils")
	manifests, err := filepath.Glob(filepath.Join(upgradeDir, "*", "manifest.json"))
	if err != nil || len(manifests) == 0 {
		t.Fatalf("no data in %s: %v", upgradeDir, err)
	}
	for _, path := range manifests {
		release := filepath.Dir(path)
		t.Run(filepath.Base(release), func(t *testing.T) {
			var m upgradeManifest
			readKeptJSON(t, path, &m)
			lists, must := t.TempDir(), serveKept(t, openKept(t, program(t), release, keptStopped, &m))
			requireLines(t, "the history before", must("history", "kept-contact"), "Jane Doe")
			must("cluster", "raise-level")
			must("domain", "delete", m.Domains[keptContacts], "--now", "--reason", "asked")
			await.True(t, 30*time.Second, "the name is purged", func() bool { return !strings.Contains(must("domain", "list"), m.Domains[keptContacts]) })
			must("contact", "erase", "kept-contact", "--reason", "Jane Doe asked", "--yes")
			await.True(t, 30*time.Second, "the erasure is done", func() bool { return !strings.Contains(must("contact", "erasures", "--save", lists), "under way") })
			if history := must("history", "kept-contact"); regexp.MustCompile(`Doe|Berlin|jd@`).MatchString(history) || !strings.Contains(history, "[erased] asked") {
				t.Errorf("the history afterwards:\n%s", history)
			}

			restored := newKeptNode(t, program(t), t.TempDir(), m.ClusterID, "n2")
			list, _ := filepath.Glob(filepath.Join(lists, "*")) // the pattern is valid
			if r := devtest.Run(t, program(t), "restore", "--new-cluster", "--from", keptFile(t, release, keptBackup), "--erasures", list[0], "--config", restored.config); r.Code != cli.ExitOK {
				t.Fatalf("restore: %s", r.Stderr)
			}
			restored.renewLogins()
			serveKept(t, restored)
			await.True(t, 2*time.Minute, "the files of the release are scrubbed", func() bool {
				found, err := filesearch.Find(restored.dir, "Jane Doe", "jd@host.invalid")
				return err == nil && len(found) == 0
			})
		})
	}
}

// serveKept runs a node on kept data until the test ends. The function that it returns runs a command
// which must succeed, with a second person if it takes one.
func serveKept(t *testing.T, n *keptNode) (must func(args ...string) string) {
	t.Helper()
	t.Cleanup(n.start())
	return func(args ...string) string {
		t.Helper()
		r := withSecondPerson(t, n.as("op"), n.as("op2"), args...)
		if r.Code != cli.ExitOK {
			t.Fatalf("%q: %s", args, r.Stderr)
		}
		return r.Stdout
	}
}

// TestStoryRetention follows an unused contact from the dry run until it has left the history.
func TestStoryRetention(t *testing.T) {
	t.Parallel()
	c := devtest.Start(t, program(t), "--nodes", "1", "--clock", "2027-01-04T10:00:00Z")
	c.MustCLI("epp", "create", "contact", "jane", "--name", "Jane Markedname", "--city", "Markedcity", "--cc", "NO", "--email", "markedmail@host.test")
	c.MustCLI("clock", "advance", "200d")
	requireLines(t, "show", c.MustCLI("retention", "show"), "ever (off)")
	requireLines(t, "the greeting", greetingOf(t, c), "<indefinite/>")
	periods := []string{"retention", "set", "--unused-contacts", "180d", "--history", "7y", "--disclosure-log", "2y", "--messages", "1y"}
	requireLines(t, "the dry run", c.MustCLI(append(periods, "--dry-run")...), "180d contacts: 1", "7y contacts: 0", "nothing was changed")
	if r := c.CLI("retention", "set", "--history", "6m"); r.Code != cli.ExitUsage || !strings.Contains(r.Stderr, "such as 180d") {
		t.Errorf("a period in months: %+v", r)
	}
	c.MustCLI(periods...)
	requireLines(t, "the greeting", greetingOf(t, c), "<stated/>")
	c.MustCLI("clock", "advance", "1s") // returns when the walk is done
	requireLines(t, "the notice", allMessages(c, "registrar-a"), "The contact jane is unused", "2027-08-22")
	c.MustCLI("clock", "advance", "29d")
	c.MustCLI("epp", "info", "contact", "jane")
	c.MustCLI("clock", "advance", "2d")
	requireLines(t, "the messages", allMessages(c, "registrar-a"), "unused for longer than the retention period")
	requireLines(t, "the history", c.MustCLI("history", "jane"), "Markedname")
	c.MustCLI("clock", "advance", "7y")
	requireNoMarker(t, "the history", c.MustCLI("history", "jane"))
	c.MustCLI("clock", "advance", "7d")
	awaitNoneInFiles(c, c.Dir, personalMarkers())
}

func greetingOf(t *testing.T, c *devtest.Cluster) string {
	t.Helper()
	client := faultSession(t, c.Info(), c.Node("n1").EPP)
	defer func() { _ = client.Close() }() // nothing depends on it
	answer, err := client.Exchange(t.Context(), []byte(`<epp xmlns="urn:ietf:params:xml:ns:epp-1.0"><hello/></epp>`))
	if err != nil {
		t.Fatal(err)
	}
	return string(answer)
}
