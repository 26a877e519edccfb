package migration_test

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"
	"time"

	"cadastre/epp/eppclient"
	"cadastre/internal/devcluster"
)

func migrationDomains(t *testing.T) int {
	if os.Getenv("CADASTRE_TEST_MIGRATION") == "" {
		t.Skip("SKIPPED: make test-migration runs it")
	}
	return must(strconv.Atoi(cmp.Or(os.Getenv("CADASTRE_MIGRATION_DOMAINS"), "2000")))
}

func TestMigrationMonthOfDifferentials(t *testing.T) {
	monthOfDifferentials(t, max(64, migrationDomains(t)/20))
}

type cluster struct {
	*devcluster.Cluster
	t *testing.T
}

func (c cluster) cli(args ...string) string {
	c.t.Helper()
	out, err := c.Run(c.t.Context(), append(args, "--dev", c.Dir())...)
	if err != nil {
		c.t.Fatalf("%v\n%s", err, out)
	}
	return out
}

func (c cluster) deposit() string {
	dir := c.t.TempDir()
	c.cli("escrow", "write", "example", "--plain", "--all-registrars", "--out", dir)
	return must(filepath.Glob(filepath.Join(dir, "*.xml")))[0]
}

// zone returns what is published once all is.
func (c cluster) zone(now time.Time) string {
	c.cli("clock", "set", now.Format(time.RFC3339))
	return c.cli("zone", "export", "example")
}

// answers returns what EPP tells two registrars of up to 2000 names, with their contacts and hosts.
func (c cluster) answers(names int) string {
	var b strings.Builder
	info, notInDeposits := must(c.Info()), regexp.MustCompile(`(?s)<trID>.*</trID>|<msgQ[^>]*/>|<\w+:authInfo>.*</\w+:authInfo>|<extension><fee:trnData.*</extension>`)
	for _, r := range info.Registrars {
		client := must(eppclient.Dial(c.t.Context(), eppclient.Config{Address: info.Nodes[0].EPP, TLS: must(eppclient.LoadTLS(info.CA, r.Cert, r.Key)), Timeout: time.Minute}))
		defer func() { _ = client.Close() }()
		if err := client.Login(c.t.Context(), r.ID, r.Password); err != nil {
			c.t.Fatal(err)
		}
		ask := func(verb, op, object, key string, value any) {
			frame := fmt.Appendf(nil, `<epp xmlns="urn:ietf:params:xml:ns:epp-1.0"><command><%s %s><o:%[1]s xmlns:o="urn:ietf:params:xml:ns:%[3]s-1.0">`+
				`<o:%s>%s</o:%[4]s></o:%[1]s></%[1]s></command></epp>`, verb, op, object, key, value)
			b.Write(append(notInDeposits.ReplaceAll(must(client.Exchange(c.t.Context(), frame)), nil), '\n'))
		}
		for i := 0; i < names; i += (names / 2000) | 1 {
			ask("info", "", "domain", "name", nameOf(i))
			ask("transfer", `op="query"`, "domain", "name", nameOf(i))
			ask("info", "", "host", "name", "ns."+nameOf(i))
			ask("info", "", "contact", "id", fmt.Sprint("Con&amp;", i))
		}
	}
	return b.String()
}

// TestMigrationRoundTrip is the round trip between real clusters, through the command line.
func TestMigrationRoundTrip(t *testing.T) {
	domains := migrationDomains(t)
	config := devcluster.Config{Binary: must(devcluster.Build(t.Context(), t.TempDir())), Dir: t.TempDir(), BasePort: must(devcluster.ReserveBasePort(t.Cleanup))}
	with := func(fn func(cluster), args ...string) {
		config.Args = append(args, "--nodes", "1")
		c := must(devcluster.Start(t.Context(), config))
		defer func() { _ = c.Stop() }()
		fn(cluster{c, t})
	}
	var data, file, zone, answers, policy string
	with(func(c cluster) { data = must(c.Info()).Nodes[0].Data }, "--clock", date(lifeBegins).Format(time.RFC3339))
	w := openWorld(t, filepath.Join(data, "store"))
	w.setPolicy(usualPolicy)
	names, now := live(w, domains).names, w.now()
	if err := cmp.Or(w.Store.Flush(), w.Store.Close()); err != nil {
		t.Fatal(err)
	}
	with(func(c cluster) {
		zone, file, answers, policy = c.zone(now), c.deposit(), c.answers(names), c.cli("tld", "show", "example")
	})
	wantEveryState(t, depositText(file))
	wantSchema(t, file)
	for _, part := range []string{"domain:infData", "host:infData", "contact:infData", "domain:trnData", "redemptionPeriod"} {
		want(t, part+" true", part, strings.Contains(answers, part))
	}
	config.Dir = t.TempDir()
	with(func(c cluster) {
		t.Log(c.cli("import", "escrow", file, "--compare-zone", writeFile(t, "zone", zone)))
		c.cli("registrar", "set", "registrar-c", "--state", "active")
		unsigned := func(zone string) string {
			return strings.Join(regexp.MustCompile(`(?im)^\S+\s+\d+\s+IN\s+(NS|DS|A|AAAA)\s.*`).FindAllString(zone, -1), "\n")
		}
		want(t, "true", len(unsigned(zone)) > domains)
		sameLines(t, "the zones", unsigned(zone), unsigned(c.zone(now)))
		sameLines(t, "the deposits", depositText(file), depositText(c.deposit()))
		sameLines(t, "the answers", answers, c.answers(names))
	}, "--clock", now.Format(time.RFC3339), "--tld-file", writeFile(t, "example.toml", policy))
}
