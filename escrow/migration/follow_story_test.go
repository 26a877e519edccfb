package migration_test

import (
	"cmp"
	"net"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/miekg/dns"

	"cadastre/escrow"
	"cadastre/escrow/migration"
	"cadastre/internal/devcluster"
	"cadastre/test/devtest"
	"cadastre/test/dnslab"
)

// stoppedCluster is a dev cluster whose state the test changes directly, which is much faster.
type stoppedCluster struct {
	*world
	dev *devtest.Cluster
}

func newStoppedCluster(t *testing.T, binary string, follows bool) stoppedCluster {
	dev := devtest.Start(t, binary, "--nodes", "1", "--clock", date(lifeBegins).Format(time.RFC3339))
	if follows {
		dev.MustCLI("import", "follow", "--tld", "example")
	}
	data := dev.Node("n1").Data
	dev.Stop()
	w := openWorld(t, filepath.Join(data, "store"))
	w.setPolicy(usualPolicy)
	return stoppedCluster{w, dev}
}

func (s stoppedCluster) start(t *testing.T) cluster {
	if err := cmp.Or(s.Store.Flush(), s.Store.Close()); err != nil {
		t.Fatal(err)
	}
	s.dev.Run()
	return cluster{s.dev.Running(), t}
}

// TestStoryFollowSixtyDays has one cluster follow a random history by differential deposits, and another
// by tables. The last day goes through the command line, and then each takes over before a resolver.
func TestStoryFollowSixtyDays(t *testing.T) {
	lab := dnslab.Enter(t, dnslab.Programs()...)
	if lab == nil {
		return
	}
	binary := must(devcluster.Build(t.Context(), t.TempDir()))
	source, byDeposits, byTables := newStoppedCluster(t, binary, false), newStoppedCluster(t, binary, true), newStoppedCluster(t, binary, true)
	old, deleted := live(source.world, 64), 0
	file, ledger := old.deposit(escrow.Full, old.now()), byDeposits.wantQuiet()
	for day := range 60 {
		options := migration.Options{Zone: writeFile(t, "zone", old.zone())}
		byDeposits.pass(old.now())
		byTables.pass(old.now())
		deleted += byDeposits.take(deposits(file), options).Following.Deleted.Domains
		byTables.take(old.tables(), options)
		if day%20 == 19 { // not each day: a deposit lacks what happens at its very midnight
			sameLines(t, "the objects by deposits", old.objects(), byDeposits.objects())
			sameLines(t, "the objects by tables", old.objects(), byTables.objects())
		}
		old.day(2, 16)
		file = old.deposit(escrow.Diff, old.now())
	}
	want(t, "true true true", deleted > 20, byDeposits.wantQuiet() == ledger, byTables.wantQuiet() == ledger)

	now, tables := old.now(), old.tables()
	clusters := []cluster{source.start(t), byDeposits.start(t), byTables.start(t)}
	resolve := startResolver(lab, clusters, now, old.names)
	zone, answers, resolved := clusters[0].zone(now), clusters[0].answers(old.names), resolve(clusters[0])
	wantAll(t, resolved, "NXDOMAIN", "\tDS\t")
	for i, line := range [][]string{
		{"import", "escrow", file},
		{"import", "csv", "--domains", tables.Domains, "--hosts", tables.Hosts, "--contacts", tables.Contacts, "--as-of", now.Format(time.RFC3339)},
	} {
		c := clusters[i+1]
		t.Log(c.cli(append(line, "--compare-zone", writeFile(t, "zone", zone))...))
		wantAll(t, c.cli("import", "status"), now.Format(time.DateOnly), "0 did not fit")
		sameLines(t, "the answers over EPP", answers, c.answers(old.names))
		c.cli("import", "finish", "--tld", "example", "--yes")
		sameLines(t, "the zones", recordsOf(zone, "NS|DS|A|AAAA"), recordsOf(c.zone(now), "NS|DS|A|AAAA"))
		sameLines(t, "the resolver's answers", resolved, resolve(c))
		c.cli("epp", "create", "host", "ns.new.test")
		c.cli("check")
	}
}

func recordsOf(zone, types string) string {
	return strings.Join(regexp.MustCompile(`(?im)^\S+\s+\d+\s+IN\s+(`+types+`)\s.*`).FindAllString(zone, -1), "\n") + "\n"
}

// startResolver has each cluster publish the keys of the others, as the manual says. The function that
// it returns makes a cluster the TLD's server, and asks Unbound for the DS records of all names.
func startResolver(lab *dnslab.Lab, clusters []cluster, now time.Time, names int) func(cluster) string {
	t := clusters[0].t
	var keys, signers []string
	for _, c := range clusters {
		keys = append(keys, recordsOf(c.zone(now), "DNSKEY"))
		fields := strings.Fields(c.cli("key", "ds", "example"))
		signers = append(signers, strings.Join(fields[slices.Index(fields, "DS")+1:][:4], " "))
	}
	for i, c := range clusters {
		c.cli("key", "import", "example", "--public", writeFile(t, "keys", strings.Join(slices.Concat(keys[:i], keys[i+1:]), "")))
	}
	var serving atomic.Pointer[string]
	lab.Relay(dnslab.Relay{Address: dnslab.TLDAddress, Switch: &serving})
	lab.IgnoresDates = true
	root := lab.StartResolver(dnslab.Delegation("example", dnslab.TLDAddress, signers...))
	return func(c cluster) string {
		serving.Store(&must(c.Info()).Nodes[0].DNS)
		_, port, _ := net.SplitHostPort(*serving.Load())
		var b strings.Builder
		for i := range names {
			for _, name := range []string{string(nameOf(i)), "not-cached-" + port + "-" + string(nameOf(i))} {
				answer := must(dnslab.Ask(dnslab.Resolver, name+".", dns.TypeDS))
				if answer.Rcode == dns.RcodeServerFailure || (len(answer.Answer) > 0 && !answer.AuthenticatedData) {
					t.Fatalf("not validated: %v\n%s", answer, root.Log())
				}
				b.WriteString(dns.RcodeToString[answer.Rcode] + "\n")
				for _, rr := range answer.Answer {
					if rr.Header().Ttl = 0; rr.Header().Rrtype == dns.TypeDS {
						b.WriteString(rr.String() + "\n")
					}
				}
			}
		}
		want(t, "false", strings.Contains(root.Log(), "validation failure"))
		return b.String()
	}
}
