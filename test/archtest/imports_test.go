package archtest_test

import (
	"slices"
	"strings"
	"testing"
)

// rule says what a package may import from this module and why the line is drawn there.
type rule struct {
	pkg    string // a package, with its sub-packages
	allows []string
	why    string
}

// rules lists the packages by level; what is not listed for a package is forbidden to it.
func rules() []rule {
	level1 := []string{"registry", "idn", "internal", "policy", "store"}
	level2 := slices.Concat(level1, []string{"fsm", "zone", "dnssec", "disclose", "listing", "report", "escrow"})
	level2 = append(level2, "health", "labellist")
	level2 = append(level2, "icann", "courier") // what leaves the registry
	level2 = append(level2, "history", "why", "check")
	level3 := slices.Concat(level2, []string{"raftnode"})
	return []rule{
		{"registry", []string{"idn"}, "nouns know no storage, protocol or rule"},
		{"idn", nil, "label rules stand alone"},
		{"internal", nil, "a leaf has one idea and no friends"},
		{"icann", []string{"registry", "internal"}, "what delivers reports does not know what is in them"},
		{"courier", level2, "deposits are sent from any node, which proposes through an interface"},
		{"policy/document", []string{"registry", "idn", "internal", "policy"}, "what operators write and read knows no commands"},
		{"policy", []string{"registry", "idn", "internal"}, "rules are pure functions of the TLD record"},
		{"store", []string{"registry", "idn", "internal"}, "the state knows no commands"},
		{"fsm", level1, "the state machine knows neither Raft nor any protocol"},
		{"zone", []string{"registry", "idn", "internal", "policy", "store"}, "zone content is a pure function of objects"},
		{"disclose", []string{"registry", "idn", "internal", "policy", "store", "zone"}, "who sees what is decided once, below the protocols that show it"},
		{"listing", []string{"registry", "idn", "internal", "policy", "store", "disclose"}, "a list is the same on every edge and on the command line"},
		{"escrow", []string{"registry", "idn", "internal", "policy", "store", "disclose", "zone"}, "a deposit is made from the state alone, so that every node makes the same"},
		{"report/meter", []string{"registry", "internal", "store", "disclose", "report", "fsm/fsmpb"}, "every edge counts here, in the form in which ticks carry it"},
		{"report", []string{"registry", "idn", "internal", "store", "listing"}, "a report is made from the state alone, so that every node makes the same"},
		{"history", slices.Concat(level1, []string{"fsm", "disclose"}), "the past reads the same on the command line and in the console"},
		{"why", slices.Concat(level1, []string{"zone", "cluster/clusterpb"}), "a name has the same explanation on the command line and in the console"},
		{"check", slices.Concat(level1, []string{"zone", "fsm"}), "the state is checked the same on a node and in a backup; only its tests apply commands"},
		{"migration", level2, "an import reads files and makes commands; how they reach a cluster is its caller's matter"},
		{"dnssec", []string{"registry", "idn", "internal", "policy", "store", "zone"}, "signing knows zones, not how they are agreed on"},
		{"health", slices.Concat(level2, []string{"cluster/clusterpb"}), "the command line and the console judge alike what nodes say"},
		{"labellist", slices.Concat(level1, []string{"fsm/fsmpb"}), "a file of labels means the same wherever it is handed in"},
		{"keystore", []string{"registry", "idn", "internal", "policy", "store", "zone", "dnssec"}, "what keeps private keys knows no network and no log"},
		{"raftnode/segments", []string{"internal"}, "the files of the log know nothing of what is in an entry"},
		{"raftnode", level2, "replication knows no edge"},
		{"epp/eppxml", []string{"registry", "idn", "internal"}, "the console uses the codec too, which must not bring the server along"},
		{"epp", level2, "edges never import each other, raftnode or cluster"},
		{"whois", level2, "edges never import each other, raftnode or cluster"},
		{"rdap", level2, "edges never import each other, raftnode or cluster"},
		{"console", slices.Concat(level2, []string{"cluster/clusterpb", "epp/eppxml"}), "of the cluster and of other edges the console knows only the messages"},
		{"dnsedge", level2, "edges never import each other, raftnode or cluster"},
		{"testregistry", slices.Concat(level2, []string{"epp"}), "a test registry is the state machine behind EPP, without a cluster"},
		{"publisher", level2, "the publisher proposes through an interface of its own"},
		{"cluster/clusterpb", []string{"registry", "fsm/fsmpb"}, "the console uses the messages too, which must not bring Raft along"},
		{"cluster/identity", []string{"registry", "idn", "internal"}, "who is who needs neither the state nor a connection"},
		{"cluster/seed", slices.Concat(level3, []string{"cluster/clusterpb"}), "a copy of the state is made without the server"},
		{"cluster", level3, "the cluster knows no edge"},
		{"node", slices.Concat(level3, []string{"cluster", "console", "dnsedge", "epp", "keystore", "publisher", "rdap", "testregistry", "whois"}), "a node is put together of all parts and knows no verbs"},
	}
}

func within(pkg, parent string) bool { return pkg == parent || strings.HasPrefix(pkg, parent+"/") }

func TestImportsGoDownwards(t *testing.T) {
	for _, s := range sources(t) {
		at := slices.IndexFunc(rules(), func(r rule) bool { return within(s.pkg, r.pkg) })
		if at < 0 {
			if !within(s.pkg, "cmd") && !within(s.pkg, "sim") && !within(s.pkg, "bench") {
				t.Errorf("%s: package %s has no rule; give it a level in this test", s.path, s.pkg)
			}
			continue
		}
		r := rules()[at]
		for _, name := range s.imports {
			imported, ours := strings.CutPrefix(name, module+"/")
			if !ours || within(imported, r.pkg) || s.test && within(imported, "internal") {
				continue
			}
			allowed := slices.ContainsFunc(r.allows, func(a string) bool { return within(imported, a) })
			if !allowed && !s.test {
				t.Errorf("%s imports %s: %s", s.path, name, r.why)
			}
			if within(imported, "cmd") || within(imported, "sim") || within(imported, "bench") {
				t.Errorf("%s imports %s: nothing imports programs", s.path, name)
			}
		}
	}
}

func TestOnlyOwnersImportLibraries(t *testing.T) {
	owners := []struct {
		library string
		owners  []string
		why     string
	}{
		{"github.com/hashicorp/raft", []string{"raftnode"}, "raftnode alone speaks to Raft, so that its defects are wrapped in one place"},
		{"github.com/cockroachdb/pebble", []string{"store"}, "the engine stays behind the store"},
		{"go.etcd.io/bbolt", []string{"raftnode"}, "only the Raft log is kept in bbolt"},
		{"github.com/hashicorp/memberlist", []string{"cluster"}, "gossip carries hints for the cluster package alone"},
		{"google.golang.org/grpc", []string{"cluster", "cmd"}, "edges are reached by their own protocols"},
		{"github.com/spf13/cobra", []string{"cmd"}, "the command line is built in cmd"},
		{"github.com/pkg/sftp", []string{"courier"}, "deposits alone leave over SFTP"},
		{"github.com/ProtonMail/go-crypto", []string{"escrow/sealed"}, "OpenPGP is for deposits alone"},
		{"github.com/miekg/dns", []string{"zone", "dnssec", "dnsedge", "node", "cmd", "bench"}, "DNS records are made in zone and dnssec"},
	}
	for _, s := range sources(t) {
		if s.test {
			continue
		}
		for _, o := range owners {
			for _, name := range s.imports {
				owned := slices.ContainsFunc(o.owners, func(owner string) bool { return within(s.pkg, owner) })
				if within(name, o.library) && !owned {
					t.Errorf("%s imports %s: %s", s.path, name, o.why)
				}
			}
		}
	}
}
