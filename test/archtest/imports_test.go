package archtest_test

import (
	"slices"
	"strings"
	"testing"
)

// layers has the top-level directories from the lowest up. A directory imports only from lower
// layers.
var layers = [][]string{
	{"internal"},
	{"registry"},
	{"store", "dnsedge"},
	{"fsm"},
	{"raftnode", "zone"},
	{"query"},
	{"cluster", "escrow", "epp", "rdap", "whois", "outbox"},
	{"admin", "backup"},
	{"api", "console"},
	{"node"},
	{"cmd"},
	{"test"},
}

// commandPackages are those below cmd/cadastre. Each imports only those before it.
var commandPackages = []string{
	"cli", "eppcmd", "zonecmd", "escrowcmd", "tldcmd", "registrarcmd", "billingcmd", "objectcmd", "staffcmd",
	"registryfile", "nodecmd", "clustercmd", "devcmd", "rootcmd",
}

// rule says what a package may import from this module and why the line is drawn there. A path
// stands for a package and those below it that have no rule of their own.
type rule struct {
	pkg    string
	allows []string
	why    string
}

// rules lists what each package may import beside internal. Everything else is forbidden.
func rules() []rule {
	types := []string{"registry", "registry/idn", "registry/money"}
	policy := append(slices.Clip(types), "registry/policy")
	state := append(slices.Clip(policy), "store")
	core := append(slices.Clip(state), "fsm/fsmpb", "fsm/core")
	machine := append(slices.Clip(core), "fsm", "fsm/zone", "fsm/escrow", "fsm/mail", "fsm/billing", "fsm/privacy", "fsm/house")
	services := slices.Concat(machine, []string{
		"registry/policy/document", "zone", "zone/dnssec", "query/lookup", "query/mailbox", "query/namestate", "query/texts", "query/typed",
		"query/check", "query/contactcopy", "query/disclose", "query/events", "query/export", "query/history", "query/holds", "query/invoice", "query/ledger", "query/listing", "query/meter", "query/onboarding", "query/person", "query/report", "query/search",
	})
	with := func(base []string, more ...string) []string { return slices.Concat(base, more) }
	operators := with(services, "cluster/clusterpb", "cluster/health", "admin/bankfile", "admin/diagnose", "admin/labellist", "escrow",
		"query/followed", "query/visible", "cluster/calls", "admin/plans")
	const alone = "this subject knows only the core; what it needs of another, it asks for by an interface"
	const edge = "services import neither each other nor raftnode or cluster"
	return []rule{
		{"internal", nil, "a small library knows nothing of a registry"},
		{"registry", []string{"registry/idn"}, "domain types know no storage, protocol or rule"},
		{"registry/money", []string{"registry"}, "amounts know units and tax, and no rule"},
		{"registry/idn", nil, "label rules stand alone"},
		{"registry/policy", types, "rules are pure functions of the TLD record"},
		{"registry/policy/document", policy, "what operators write and read knows no commands"},
		{"store", types, "the state knows no commands"},
		{"dnsedge", types, "the name server gets its zones through an interface"},
		{"fsm", machine, "the state machine knows neither Raft nor any protocol"},
		{"fsm/fsmpb", nil, "clients use the commands too"},
		{"fsm/core", with(state, "fsm/fsmpb"), "the core knows no subject: it calls them through its hooks"},
		{"fsm/zone", core, alone},
		{"fsm/escrow", core, alone},
		{"fsm/mail", core, alone},
		{"fsm/billing", core, alone},
		{"fsm/privacy", core, alone},
		{"fsm/house", with(core, "fsm/mail", "fsm/billing", "fsm/privacy"), "the house registrar's customers get mail and invoices, and can be erased"},
		{"raftnode", with(machine, "raftnode/segments"), "replication knows no service"},
		{"raftnode/segments", nil, "the files of the log know nothing of what is in an entry"},
		{"zone", state, "zone content is a pure function of objects"},
		{"zone/dnssec", with(state, "zone"), "signing knows zones, not how they are agreed on"},
		{"zone/keystore", with(state, "zone", "zone/dnssec"), "what keeps private keys knows no network and no log"},
		{"zone/publisher", with(machine, "zone", "zone/dnssec"), "the publisher proposes through an interface of its own"},
		{"zone/probe", with(machine, "zone"), "the prober reaches other nodes and the log through interfaces of its own"},
		{"query/check", with(machine, "zone"), "the state is checked the same on a node and in a backup; only its tests apply commands"},
		{"query/disclose", with(state, "zone"), "who sees what is decided once, below the protocols that show it"},
		{"query/texts", types, "the site, mail and invoices share one catalogue"},
		{"query/lookup", with(state, "query/disclose", "query/namestate"), "the lookup page shows no more than RDAP and WHOIS"},
		{"query/namestate", with(state, "fsm/house", "query/texts", "zone"), "a name has the same state wherever it is shown"},
		{"query/typed", with(types, "registry/policy/document", "query/texts", "zone"), "what people type is read alike in every front end, and never in Apply"},
		{"query/listing", with(state, "query/disclose", "query/typed"), "a list is the same in every service and on the command line"},
		{"query/history", with(machine, "query/disclose"), "the past reads the same on the command line and in the console"},
		{"query/search", with(machine, "query/disclose", "query/listing", "query/history", "query/typed"), "a search finds the same, and records the same, in the console, the API and the command line"},
		{"query/visible", with(machine, "query/history", "query/invoice", "query/mailbox", "query/namestate"),
			"what a person may see is decided once, below the front ends"},
		{"query/events", with(machine, "query/history", "zone"), "the feed is made from the state alone, so that every node gives the same"},
		{"query/export", with(state, "query/disclose", "query/events", "query/ledger", "zone"), "a node and a backup give the same tables"},
		{"query/person", machine, "who is one person is a guess, which the state machine must not reach"},
		{"query/contactcopy", with(machine, "query/history", "query/invoice", "query/person"), "the copy for a person is the same on the command line and in the console"},
		{"query/mailbox", with(machine, "query/contactcopy", "query/invoice", "query/namestate"), "what one address may see is decided below the site"},
		{"query/report", with(types, "store", "query/listing"), "a report is made from the state alone, so that every node makes the same"},
		{"query/invoice", with(machine, "query/listing", "query/invoice", "query/texts"), "an invoice is the same in the command line, the console, the API and a mail"},
		{"query/onboarding", state, "the checklist is the same on the command line, in the console and in the API"},
		{"query/followed", with(machine, "zone"), "an import is compared with the state alone"},
		{"query/holds", machine, "what a restore holds back reads the same in its output, in findings, in the console and in the API"},
		{"query/ledger", with(types, "store", "query/report"), "sums are made from the state alone"},
		{"query/meter", []string{"registry", "store", "fsm/fsmpb", "query/disclose", "query/report"}, "every service counts here, in the form in which ticks carry it"},
		{"escrow", with(state, "query/disclose", "zone"), "a deposit is made from the state alone, so that every node makes the same"},
		{"escrow/icann", []string{"registry"}, "what delivers reports does not know what is in them"},
		{"escrow/courier", with(services, "escrow", "escrow/icann"), "deposits are sent from any node, which proposes through an interface"},
		{"escrow/migration", with(services, "escrow", "query/followed"), "an import reads files and makes commands; its caller sends them to a cluster"},
		{"outbox", machine, "which node sends does not depend on what is sent"},
		{"outbox/webhook", with(services, "outbox"), "webhooks are sent from any node, which proposes through an interface"},
		{"outbox/tmch", with(machine, "outbox"), "the clearinghouse is asked from any node, which is handed the check of signatures"},
		{"outbox/mail", with(machine, "query/invoice", "query/listing", "query/namestate", "query/texts"), "mail is made from the state, and gets findings and the way to the log through functions of its own"},
		{"epp", with(services, "epp/eppxml", "epp/orders"), edge},
		{"epp/eppxml", types, "the console uses the codec too, which must not bring the server along"},
		{"epp/orders", with(machine, "epp/eppxml", "zone"), "the console and the API give the same orders, without bringing the server along"},
		{"epp/sandbox", with(services, "epp", "epp/eppxml"), "a test registry is the state machine behind EPP, without a cluster or a prober"},
		{"whois", services, edge},
		{"rdap", services, edge},
		{"cluster/clusterpb", []string{"registry", "fsm/fsmpb"}, "the console uses the messages too, which must not bring Raft along"},
		{"cluster/calls", with(machine, "cluster/clusterpb"), "the API and the console read the rows too, which must not bring Raft along"},
		{"cluster/identity", types, "certificates need neither the state nor a connection"},
		{"cluster/acme", []string{"cluster/clusterpb"}, "the keys of public certificates can reach neither the state nor the log"},
		{"cluster/gossip", []string{"registry", "cluster/clusterpb"}, "gossip carries hints and decides nothing"},
		{"cluster/health", with(services, "cluster/clusterpb", "cluster/identity"), "the command line and the console judge alike what nodes say"},
		{"cluster/observe", with(state, "fsm/fsmpb", "zone", "zone/dnssec", "zone/probe", "cluster/clusterpb", "cluster/health"), "the checks know results, and neither the signer nor the name server"},
		{"cluster/seed", with(machine, "raftnode", "cluster/clusterpb"), "a copy of the state is made without the server"},
		{
			"cluster",
			[]string{
				"registry", "store", "fsm", "fsm/fsmpb", "fsm/core", "raftnode", "query/meter",
				"cluster/calls", "cluster/clusterpb", "cluster/identity", "cluster/gossip", "cluster/health", "cluster/seed",
			},
			"calls about registry data belong in admin",
		},
		{"backup", with(state, "raftnode", "cluster/seed"), "a backup is written and read without a cluster"},
		{"backup/storage", nil, "a storage does not know what is in its objects"},
		{"backup/offsite", with(state, "backup", "backup/storage", "cluster/identity"), "backups are sent and found without a cluster"},
		{"admin/diagnose", with(machine, "zone", "registry/policy/document", "cluster/clusterpb", "query/disclose", "query/namestate"), "a name has the same explanation on the command line and in the console"},
		{"admin/plans", with(machine, "cluster/clusterpb"), "a plan reads the same on the command line, in the console and in the API"},
		{"admin/jsondoc", with(machine, "admin/plans", "cluster/clusterpb", "admin/diagnose", "query/events", "query/history"), "programs get the same shapes from the command line and from the API"},
		{"admin/calendar", []string{"registry", "registry/money"}, "the console shows a rehearsal's report without bringing the rehearsal along"},
		{
			"admin/rehearsal",
			with(machine, "raftnode", "zone", "zone/dnssec", "zone/publisher", "query/check", "registry/policy/document", "admin/calendar",
				"query/listing", "cluster/clusterpb", "cluster/health"),
			"a rehearsal has nothing that sends, and nothing that reaches private keys",
		},
		{"admin/bankfile", machine, "a bank statement means the same wherever it is handed in"},
		{"admin/idnfile", types, "a table is compiled from its file alone"},
		{"admin/labellist", with(state, "registry/policy/document", "fsm/fsmpb"), "a file of labels means the same wherever it is handed in"},
		{"admin", with(operators, "cluster", "cluster/observe", "escrow/courier", "outbox/webhook"), "the operators' API reaches Raft through cluster and knows no other service"},
		{"api", with(operators, "admin/jsondoc", "epp/eppxml", "epp/orders"), "of the cluster and of other services the API knows only the messages"},
		{"console", with(operators, "admin/jsondoc", "epp/orders", "epp/eppxml", "admin/calendar"), "of the cluster and of other services the console knows only the messages"},
		{"console/portal", with(services, "epp/orders", "epp/eppxml"), "the site for registrants can reach neither the operators' calls nor the console"},
	}
}

func within(pkg, parent string) bool { return pkg == parent || strings.HasPrefix(pkg, parent+"/") }

func topDir(pkg string) string {
	dir, _, _ := strings.Cut(pkg, "/")
	return dir
}

// ruleFor returns the rule with the longest path that contains the package, or one without a path.
func ruleFor(pkg string) (found rule) {
	for _, r := range rules() {
		if within(pkg, r.pkg) && len(r.pkg) > len(found.pkg) {
			found = r
		}
	}
	return found
}

// eachImport calls check for every import from this module.
func eachImport(t *testing.T, check func(s source, imported string)) {
	t.Helper()
	for _, s := range sources(t) {
		for _, name := range s.imports {
			if imported, ours := strings.CutPrefix(name, module+"/"); ours {
				check(s, imported)
			}
		}
	}
}

func TestFoldersImportDownwards(t *testing.T) {
	layerOf := func(pkg string) int {
		return slices.IndexFunc(layers, func(l []string) bool { return slices.Contains(l, topDir(pkg)) })
	}
	for _, s := range sources(t) {
		if layerOf(s.pkg) < 0 {
			t.Errorf("%s: give the directory a layer in this test and a line in ARCHITECTURE.md", s.path)
		}
	}
	eachImport(t, func(s source, imported string) {
		if topDir(imported) == topDir(s.pkg) || layerOf(imported) < layerOf(s.pkg) {
			return
		}
		if !s.test || within(imported, "cmd") || within(imported, "test/bench") || within(imported, "test/faults") {
			t.Errorf("%s imports %s, which is not in a lower layer", s.path, imported)
		}
	})
}

func TestCommandPackagesImportDownwards(t *testing.T) {
	rank := func(pkg string) int { return slices.Index(commandPackages, strings.TrimPrefix(pkg, "cmd/cadastre/")) }
	eachImport(t, func(s source, imported string) {
		if s.test || !strings.HasPrefix(s.pkg, "cmd/cadastre/") {
			return
		}
		if rank(s.pkg) < 0 || (within(imported, "cmd") && rank(imported) >= rank(s.pkg)) {
			t.Errorf("%s imports %s against the order of commandPackages; what groups share belongs in cli", s.path, imported)
		}
	})
}

func TestImportsGoDownwards(t *testing.T) {
	eachImport(t, func(s source, imported string) {
		// These put all parts together.
		if s.test || slices.Contains([]string{"node", "cmd", "test"}, topDir(s.pkg)) {
			return
		}
		own, other := ruleFor(s.pkg), ruleFor(imported)
		allows := func(path string) bool { return within(imported, path) && len(path) >= len(other.pkg) }
		switch {
		case own.pkg == "":
			t.Errorf("%s: package %s has no rule; give it one in this test", s.path, s.pkg)
		case other.pkg != own.pkg && other.pkg != "internal" && !slices.ContainsFunc(own.allows, allows):
			t.Errorf("%s imports %s: %s", s.path, imported, own.why)
		}
	})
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
		{"github.com/hashicorp/memberlist", []string{"cluster/gossip"}, "gossip stays behind its package"},
		{"google.golang.org/grpc", []string{"cluster", "admin", "cmd"}, "edges are reached by their own protocols"},
		{"github.com/spf13/cobra", []string{"cmd"}, "the command line is built in cmd"},
		{"github.com/pkg/sftp", []string{"escrow/courier", "backup/storage", "internal/sftplogin"}, "only deposits and backups leave over SFTP"},
		{"github.com/minio/minio-go", []string{"backup/storage"}, "one place gives the library its login, so that it looks for no other"},
		{"filippo.io/age", []string{"backup/offsite"}, "the encryption of backups stays behind one package"},
		{"github.com/ProtonMail/go-crypto", []string{"escrow/sealed", "test/tmchtest"}, "OpenPGP stays behind one package"},
		{"github.com/russellhaering/goxmldsig", []string{"epp/smd", "test/tmchtest"}, "XML signatures are for signed marks alone"},
		{"github.com/nyaruka/phonenumbers", nil, "it unpacks its data at every start, so query/typed has a table that a test makes from it"},
		{"github.com/miekg/dns", []string{"zone", "dnsedge", "cluster/observe", "node", "cmd", "test"}, "DNS records are made in zone"},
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
