package e2e

import (
	"encoding/json"
	"io"
	"net/http"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"cadastre/admin/jsondoc"
	"cadastre/cmd/cadastre/cli"
	"cadastre/internal/devcluster"
	"cadastre/registry"
	"cadastre/test/clitest"
	"cadastre/test/devtest"
)

func get(t *testing.T, url string) (int, string) {
	t.Helper()
	client := &http.Client{Timeout: 5 * time.Second}
	response, err := client.Get(url)
	if err != nil {
		t.Fatal(err)
	}
	defer response.Body.Close()
	body, err := io.ReadAll(response.Body)
	if err != nil {
		t.Fatal(err)
	}
	return response.StatusCode, string(body)
}

// TestStoryOperate goes through what an operator does to a running cluster.
func TestStoryOperate(t *testing.T) {
	t.Parallel()
	c := devtest.Start(t, program(t), "--nodes", "1")
	for _, part := range []struct {
		name string
		test func(t *testing.T, c *devtest.Cluster)
	}{
		{"tld", operateTLD}, {"registrar", operateRegistrar}, {"history", operateHistory}, {"status", operateStatus}, {"lists", operateLists}, {"decisions", operateDecisions}, {"people", operatePeople}, {"approvals", operateApprovals}, {"people of registrars", operateRegistrarPeople}, {"cases", operateCases}, {"bank", operateBank}, {"theft", operateTheft}, {"maintenance", operateMaintenance}, {"idn", operateIDN}, {"metrics", operateMetrics}, {"profiles", operateProfiles}, {"clock", operateClock}, {"members", operateMembers},
	} {
		t.Run(part.name, func(t *testing.T) { part.test(t, c) })
	}
}

func operateTLD(t *testing.T, c *devtest.Cluster) {
	policy := c.MustCLI("tld", "show", "example")
	same := clitest.TempFile(t, "same.toml", policy)
	if out := c.MustCLI("tld", "apply", "-f", same, "--yes"); !strings.Contains(out, "0 lines differ; nothing was changed") {
		t.Errorf("apply of the same policy: %s", out)
	}
	dearer := clitest.TempFile(t, "dearer.toml", strings.Replace(policy, "create_price = '10.00'", "create_price = '12.50'", 1))
	difference := "- create_price = '10.00'\n+ create_price = '12.50'\n"
	if out := c.MustCLI("tld", "apply", "-f", dearer, "--dry-run"); !strings.Contains(out, difference) {
		t.Errorf("dry run: %s", out)
	}
	changed := clitest.TempFile(t, "changed.toml", policy+"\n[[price_changes]]\nfrom = \"2000-07-01T00:00:00Z\"\ncreate_price = \"11.00\"\nrenew_price = \"12.00\"\ntransfer_price = \"12.00\"\nrestore_price = \"40.00\"\n")
	if r := c.CLI("tld", "apply", "-f", changed, "--dry-run"); !strings.Contains(r.Stderr, "overridden by the price_changes from 2000-07-01T00:00:00Z: 11.00, 12.00, 12.00 and 40.00") {
		t.Errorf("prices without effect: %s", r.Stderr)
	}
	if r := c.CLI("tld", "apply", "-f", dearer); r.Code != cli.ExitError || !strings.Contains(r.Stderr, "nothing was changed") {
		t.Errorf("apply without an answer: %d %s", r.Code, r.Stderr)
	}
	if again := c.MustCLI("tld", "show", "example"); again != policy {
		t.Errorf("the policy changed:\n%s", again)
	}
	if out := c.MustCLI("tld", "apply", "-f", dearer, "--yes"); !strings.Contains(out, difference) || !strings.Contains(out, "Applied to .example.") {
		t.Errorf("apply: %s", out)
	}
	if list := c.MustCLI("tld", "list"); !regexp.MustCompile(`(?m)^example +12\.50 +10\.00 +40\.00`).MatchString(list) {
		t.Errorf("list: %s", list)
	}
	broken := clitest.TempFile(t, "broken.toml", strings.Replace(policy, "auto_renew =", "auto_renewal =", 1))
	if r := c.CLI("tld", "apply", "-f", broken, "--yes"); r.Code != cli.ExitError || !strings.Contains(r.Stderr, `unknown key "auto_renewal"`) {
		t.Errorf("apply of an unknown key: %d %s", r.Code, r.Stderr)
	}
}

func operateRegistrar(t *testing.T, c *devtest.Cluster) {
	certs := t.TempDir()
	if r := devtest.Run(t, program(t), "ca", "registrar", "acme", "--dir", filepath.Join(c.Dir, "ca"), "--out", certs); r.Code != cli.ExitOK {
		t.Fatal(r.Stderr)
	}
	password, cert, key := clitest.TempFile(t, "pw", "s3cret-pw\n"), filepath.Join(certs, "acme.crt"), filepath.Join(certs, "acme.key")
	c.MustCLI("registrar", "create", "acme", "--password-file", password, "--epp-cert", cert, "--tld", "example", "--deposit", "12.50")
	epp := func(args ...string) devcluster.Result {
		return devtest.Run(t, program(t), append([]string{"epp", "--addr", c.Node("n1").EPP, "--ca", c.Info().CA,
			"--cert", cert, "--key", key, "--id", "acme", "--password-file", password}, args...)...)
	}
	if r := epp("create", "domain", "acme.example"); r.Code != cli.ExitOK {
		t.Errorf("create: %s%s", r.Stdout, r.Stderr)
	}
	if r := epp("create", "domain", "acme-2.example"); r.Code != cli.ExitError || !strings.HasPrefix(r.Stdout, "2104 ") {
		t.Errorf("create without credit: %s%s", r.Stdout, r.Stderr)
	}
	c.MustCLI("registrar", "set", "acme", "--deposit", "100.00")
	if list := c.MustCLI("registrar", "list"); !regexp.MustCompile(`(?m)^acme .* 100\.00 `).MatchString(list) {
		t.Errorf("list: %s", list)
	}
	c.MustCLI("registrar", "set", "acme", "--state", "suspended", "--reason", "test")
	if r := epp("create", "domain", "acme-2.example"); r.Code != cli.ExitError {
		t.Errorf("create while suspended: %s%s", r.Stdout, r.Stderr)
	}
	if r := epp("info", "domain", "acme.example", "--xml"); r.Code != cli.ExitOK || !strings.Contains(r.Stdout, "<domain:name>acme.example</domain:name>") {
		t.Errorf("info while suspended: %s%s", r.Stdout, r.Stderr)
	}
	right := password
	password = clitest.TempFile(t, "wrong", "another-pw\n")
	if r := epp("info", "domain", "acme.example"); r.Code != cli.ExitError || !strings.Contains(r.Stderr, "login as acme: 2200") {
		t.Errorf("a wrong password: %d %s%s", r.Code, r.Stdout, r.Stderr)
	}
	password = right
	raw := clitest.TempFile(t, "raw.xml", `<?xml version="1.0"?><epp xmlns="urn:ietf:params:xml:ns:epp-1.0"><hello/></epp>`)
	if r := epp("--raw", raw, "--no-login"); r.Code != cli.ExitOK || !strings.Contains(r.Stdout, "<greeting>") {
		t.Errorf("raw hello: %d %s%s", r.Code, r.Stdout, r.Stderr)
	}
}

func operateMetrics(t *testing.T, c *devtest.Cluster) {
	url := c.Node("n1").Metrics
	_, body := get(t, url)
	for _, want := range []string{
		"cadastre_raft_is_leader 1", "cadastre_raft_term ", "cadastre_applied_index ", `cadastre_dns_queries_total{transport="udp"} `,
		"cadastre_build_info{", `cadastre_dns_zone_serial{tld="example"} `,
	} {
		if !strings.Contains(body, "\n"+want) {
			t.Errorf("/metrics lacks %q", want)
		}
	}
	for _, path := range []string{"/livez", "/readyz"} {
		if code, body := get(t, strings.TrimSuffix(url, "/metrics")+path); code != http.StatusOK || !strings.Contains(body, `"ok":true`) {
			t.Errorf("%s: %d %s", path, code, body)
		}
	}
}

// operateProfiles: a dev cluster's nodes tell where they spend their time.
func operateProfiles(t *testing.T, c *devtest.Cluster) {
	base := strings.TrimSuffix(c.Node("n1").Metrics, "/metrics") + "/debug/pprof/"
	if code, body := get(t, base+"goroutine?debug=1"); code != http.StatusOK || !strings.Contains(body, "cadastre/node.(*node).serveMetrics") {
		t.Errorf("goroutines: %d %.200s", code, body)
	}
	if code, body := get(t, base+"profile?seconds=1"); code != http.StatusOK || !strings.HasPrefix(body, "\x1f\x8b") {
		t.Errorf("a CPU profile is compressed: %d %.20q", code, body)
	}
}

func operateClock(t *testing.T, c *devtest.Cluster) {
	if r := c.CLI("clock", "advance", "1d"); r.Code != cli.ExitError || !strings.Contains(r.Stderr, "only a cluster made with a manual clock can be moved") {
		t.Errorf("moving a system clock: %d %s", r.Code, r.Stderr)
	}
}

func operateMembers(t *testing.T, c *devtest.Cluster) {
	if r := c.CLI("cluster", "remove", "n1"); r.Code != cli.ExitError || !strings.Contains(r.Stderr, "the only voter cannot be removed") {
		t.Errorf("removing the only voter: %d %s", r.Code, r.Stderr)
	}
	if out := c.MustCLI("cluster", "members", "--local"); !regexp.MustCompile(`(?m)^n1 +voter +leader +up`).MatchString(out) {
		t.Errorf("members: %s", out)
	}
}

// TestStoryReadyzWithoutLeader proves that a node without a leader says so and stays alive.
func TestStoryReadyzWithoutLeader(t *testing.T) {
	t.Parallel()
	c := devtest.Start(t, program(t))
	c.KillNode("n2")
	c.KillNode("n3")
	base := strings.TrimSuffix(c.Node("n1").Metrics, "/metrics")
	c.Eventually(10*time.Second, "the loss of the leader", func() error {
		code, body := get(t, base+"/readyz")
		if code != http.StatusServiceUnavailable || !strings.Contains(body, "no leader is known") {
			return io.ErrNoProgress
		}
		return nil
	})
	if code, _ := get(t, base+"/livez"); code != http.StatusOK {
		t.Errorf("/livez: %d", code)
	}
	// What needs no leader still works.
	if out := c.MustCLI("cluster", "members", "--local", "--node", "n1"); !strings.Contains(out, "leader: none known") {
		t.Errorf("members without a leader: %s", out)
	}
	if out := c.MustCLI("epp", "--node", "n1", "hello"); !strings.Contains(out, "server: cadastre n1") {
		t.Errorf("hello without a leader: %s", out)
	}
}

// operateHistory looks at what was done to a name that is gone, and at the account that paid.
func operateHistory(t *testing.T, c *devtest.Cluster) {
	c.MustCLI("epp", "create", "domain", "past.example")
	var made []jsondoc.Version
	decode := func(out string, into any) {
		t.Helper()
		if err := json.Unmarshal([]byte(out), into); err != nil {
			t.Fatalf("%v: %s", err, out)
		}
	}
	decode(c.MustCLI("history", "past.example", "--json"), &made)
	if len(made) != 1 || made[0].Verb != "domain_create" || made[0].ActorKind != "registrar" || len(strings.Split(made[0].SvTRID, "-")) != 3 {
		t.Fatalf("history of a new name: %+v", made)
	}
	c.MustCLI("epp", "delete", "domain", "past.example")
	c.MustCLI("epp", "create", "domain", "past.example")
	var versions []jsondoc.Version
	decode(c.MustCLI("history", "past.example", "--json"), &versions)
	if len(versions) != 3 || !versions[1].Deleted || versions[0].ROID != versions[1].ROID || versions[2].ROID == versions[0].ROID {
		t.Errorf("history of a name that was registered twice: %+v", versions)
	}
	if out := c.MustCLI("history", "past.example"); !strings.Contains(out, "domain_delete by registrar") || !strings.Contains(out, "    deleted\n") {
		t.Errorf("history: %s", out)
	}
	if out := c.MustCLI("show", "past.example", "--at", made[0].At); !strings.Contains(out, made[0].ROID) || !strings.Contains(out, "  expires_at: ") {
		t.Errorf("show: %s", out)
	}
	if r := c.CLI("show", "past.example", "--at", "2000-01-01"); r.Code != cli.ExitError || !strings.Contains(r.Stderr, "there was no domain") {
		t.Errorf("show before it was made: %d %s", r.Code, r.Stderr)
	}
	if out := c.MustCLI("show", "past.example"); !strings.Contains(out, versions[2].ROID) {
		t.Errorf("show without a time is not of the present registration: %s", out)
	}
	audited := c.MustCLI("audit", "--object", "past.example", "--since", "2000-01-01")
	if made, gone := strings.Index(audited, "domain_create"), strings.Index(audited, "past.example (deleted)"); made < 0 || gone < made {
		t.Errorf("audit does not tell of the creation and then of the deletion:\n%s", audited)
	}
	if out := c.MustCLI("audit", "--kind", "tld", "--actor", "operator"); !strings.Contains(out, "tld_put") || strings.Contains(out, "domain_create") {
		t.Errorf("audit of TLDs says:\n%s", out)
	}
	if r := c.CLI("history", "never.example"); r.Code != cli.ExitError || !strings.Contains(r.Stderr, "ever had this name") {
		t.Errorf("history of nothing: %d %s", r.Code, r.Stderr)
	}
	expires := strings.TrimSpace(strings.SplitN(strings.SplitN(c.MustCLI("epp", "info", "domain", "past.example"), "exDate: ", 2)[1], "T", 2)[0])
	if r := c.CLI("epp", "renew", "domain", "past.example", "--expires", "2001-01-01"); r.Code != cli.ExitError || !strings.Contains(r.Stderr, "renew it with --expires "+expires+"\n") {
		t.Errorf("a renewal with a wrong date does not name %s: %s%s", expires, r.Stdout, r.Stderr)
	}
	for _, amount := range []string{"12.34", "-2.34"} {
		c.MustCLI("registrar", "set", "registrar-a", "--deposit", amount, "--reason", "transfer "+amount)
	}
	c.MustCLI("registrar", "set", "registrar-a", "--url", "https://a.example")
	if out := c.MustCLI("history", "registrar-a"); strings.Count(out, "+ deposit: 12.34\n") != 1 || strings.Count(out, "+ deposit: -2.34\n") != 1 || strings.Contains(out, "- deposit") {
		t.Errorf("history of an account's deposits:\n%s", out)
	}
	var registrars []jsondoc.Registrar
	decode(c.MustCLI("registrar", "list", "--json"), &registrars)
	for _, r := range registrars {
		var statement jsondoc.Statement
		decode(c.MustCLI("registrar", "ledger", r.ID, "--json"), &statement)
		var sum int64
		for _, e := range statement.Entries {
			minor, err := registry.ParseAmount(e.Amount, "EUR")
			if err != nil {
				t.Fatal(err)
			}
			sum += minor
		}
		if registry.FormatAmount(sum, "EUR") != r.Balance || statement.Balance != r.Balance || statement.Closing != r.Balance {
			t.Errorf("%s: the rows sum to %s, the balance is %s", r.ID, registry.FormatAmount(sum, "EUR"), r.Balance)
		}
	}
	if out := c.MustCLI("registrar", "ledger", registrars[0].ID, "--from", "2000-01-01", "--to", "2000-01-02"); !strings.Contains(out, "The statement ends at 0.00") {
		t.Errorf("an early statement: %s", out)
	}
}

// operateStatus locks a domain and takes it out of the zone, and its registrar learns of it.
func operateStatus(t *testing.T, c *devtest.Cluster) {
	c.MustCLI("epp", "create", "domain", "locked.example")
	if out := c.MustCLI("domain", "status", "locked.example", "--add", "serverHold,serverDeleteProhibited", "--reason", "URS lock",
		"--case-id", "urs-17", "--case-type", "urs"); !strings.Contains(out, "Changed domain locked.example.") {
		t.Errorf("status: %s", out)
	}
	if r := c.CLI("epp", "delete", "domain", "locked.example"); r.Code != cli.ExitError || !strings.HasPrefix(r.Stdout, "2304 ") {
		t.Errorf("delete while locked: %d %s%s", r.Code, r.Stdout, r.Stderr)
	}
	if out := c.MustCLI("epp", "poll", "--xml"); !strings.Contains(out, "in urs case urs-17") {
		t.Errorf("poll: %s", out)
	}
	if r := c.CLI("domain", "status", "locked.example", "--add", "serverHold", "--reason", "again"); r.Code != cli.ExitError || !strings.Contains(r.Stderr, "is set already") {
		t.Errorf("setting a status twice: %d %s", r.Code, r.Stderr)
	}
	c.MustCLI("epp", "create", "org", "locked-org", "--role", "reseller", "--name", "Locked Resale")
	if out := c.MustCLI("org", "status", "locked-org", "--add", "hold", "--reason", "unpaid"); !strings.Contains(out, "Changed org locked-org.") {
		t.Errorf("status of an organisation: %s", out)
	}
	if r := c.CLI("epp", "delete", "org", "locked-org"); r.Code != cli.ExitError || !strings.HasPrefix(r.Stdout, "2304 ") {
		t.Errorf("delete on hold: %d %s%s", r.Code, r.Stdout, r.Stderr)
	}
	if out := c.MustCLI("history", "LOCKED-ORG"); !strings.Contains(out, "+ statuses: hold") || !strings.Contains(out, "because: unpaid") {
		t.Errorf("history of an organisation: %s", out)
	}
	c.MustCLI("org", "status", "locked-org", "--remove", "hold", "--reason", "paid")
	c.MustCLI("epp", "delete", "org", "locked-org")
	c.MustCLI("domain", "status", "locked.example", "--remove", "serverHold,serverDeleteProhibited", "--reason", "URS decided")
	c.MustCLI("epp", "delete", "domain", "locked.example")
}
