package migration_test

import (
	"fmt"
	"os"
	"regexp"
	"strings"
	"testing"
	"time"

	"google.golang.org/protobuf/encoding/protojson"

	"cadastre/escrow"
	"cadastre/escrow/migration"
	"cadastre/fsm/core"
	"cadastre/registry"
	"cadastre/store"
)

func (w *world) wantImportError(source migration.Source, text string) {
	w.T.Helper()
	_, _, err := w.try(source, migration.Options{})
	wantAll(w.T, fmt.Sprint(err), text)
}

func TestFollowByDeposits(t *testing.T) {
	old := live(newWorld(t, date(lifeBegins)), 64)
	w, files := newFollower(t, old.now()), []string{old.deposit(escrow.Full, old.now())}
	first := old.objects()
	for range 8 {
		old.day(2, 12)
		files = append(files, old.deposit(escrow.Diff, old.now()))
	}
	w.wantImportError(deposits(files[1]), "has only changes")
	w.take(deposits(files[0]), migration.Options{})
	sameLines(t, "the objects", first, w.objects())
	w.pass(old.now())
	w.wantImportError(deposits(files[2]), "name all deposits since then")

	w.failAfter = w.calls + 1
	w.wantImportError(deposits(files[1:3]...), "timeout")
	wantAll(t, fmt.Sprint(w.finish()), "has not ended")
	w.wantImportError(deposits(files[1]), "name all that are missing")
	w.take(deposits(files[1:3]...), migration.Options{})

	calls := w.calls
	dry := w.take(deposits(files[1:]...), migration.Options{DryRun: true})
	want(t, fmt.Sprint(calls), w.calls)
	options := migration.Options{Zone: writeFile(t, "zone", old.zone()+"extra.example. 60 IN NS ns.other.test.\n")}
	s := w.take(deposits(files[1:]...), options, "extra.example NS ns.other.test is in the zone file")
	want(t, fmt.Sprint(dry.Domains.Created, dry.Following.Deleted.Domains, 6), s.Domains.Created, s.Following.Deleted.Domains, len(s.Deposits))
	sameLines(t, "the objects", old.objects(), w.objects())
	calls = w.calls
	w.take(deposits(files[8]), migration.Options{})
	want(t, fmt.Sprint(calls, 0), w.calls, w.wantQuiet())
	w.wantSound()

	// Going back and forth brings deleted objects to life again.
	w.wantImportError(deposits(files[0]), "would take .example back")
	w.saysYes = true
	w.take(deposits(files[0]), migration.Options{})
	w.wantSound()
	w.take(deposits(old.deposit(escrow.Full, old.now())), migration.Options{})
	w.enable(registrars()...)
	sameLines(t, "the deposits", depositText(old.deposit(escrow.Full, old.now())), depositText(w.deposit(escrow.Full, time.Time{})))
	want(t, "<nil>", w.finish())
	w.wantRefusal("cannot follow again", "operator", "import_follow", `"tld": "example"`)
	w.wantImportError(deposits(files[8]), "has only changes")
	later := old.now().AddDate(0, 2, 0)
	old.pass(later)
	w.pass(later)
	sameLines(t, "the objects two months later", old.objects(), w.objects())
	w.wantSound()
}

// Each wrong setting is found in our deposits, and in those that do not say when periods end.
func TestFollowReportsAWrongPolicy(t *testing.T) {
	old := newWorld(t, date(lifeBegins).Add(time.Hour))
	short := func(p *registry.TLDPolicy) {
		p.RegistrantRequired, p.AddGraceDays, p.AutoRenewGraceDays, p.RedemptionDays, p.PendingDeleteDays = false, 2, 3, 2, 2
	}
	old.setPolicy(short)
	old.enable("registrar-a")
	old.do("registrar-a", "domain_create", `"name": "renewed.example", "roid": "x"`)
	old.do("registrar-a", "domain_create", `"name": "deleted.example", "roid": "x", "period_years": 2`)
	start := date("2027-01-01")
	old.pass(start)
	files := []string{old.deposit(escrow.Full, start)}
	old.pass(start.Add(time.Hour))
	old.do("registrar-a", "domain_delete", `"name": "deleted.example"`)
	old.do("registrar-a", "domain_create", `"name": "new.example", "roid": "x"`)
	for day := range 5 {
		old.pass(start.AddDate(0, 0, day+1))
		files = append(files, old.deposit(escrow.Diff, old.now()))
	}
	for text, wrong := range map[string]func(*registry.TLDPolicy){
		"": func(*registry.TLDPolicy) {},
		"renewed.example\tin the old registry its autoRenewPeriod": func(p *registry.TLDPolicy) { p.AutoRenewGraceDays = 4 },
		"new.example\tin the old registry its addPeriod":           func(p *registry.TLDPolicy) { p.AddGraceDays = 3 },
		"redemptionPeriod":                     func(p *registry.TLDPolicy) { p.RedemptionDays = 4 },
		"pendingDelete":                        func(p *registry.TLDPolicy) { p.PendingDeleteDays = 3 },
		"it is registered until 2028-01-01T01": func(p *registry.TLDPolicy) { p.AutoRenew = false },
	} {
		for _, hidden := range []string{"^$", `end[^<>]*\d{4}-\d\d-\d\dT[^<>]*`} {
			w, found := newFollower(t, start), ""
			w.setPolicy(func(p *registry.TLDPolicy) { short(p); wrong(p) })
			for day, file := range files {
				w.pass(start.AddDate(0, 0, day))
				file = writeFile(t, "deposit.xml", regexp.MustCompile(hidden).ReplaceAllString(string(must(os.ReadFile(file))), ""))
				_, report, err := w.try(deposits(file), migration.Options{})
				want(t, "<nil>", err)
				if day == 1 {
					want(t, fmt.Sprint(hidden != "^$"), strings.Contains(report, "is not given"))
				}
				found += strings.Join(regexp.MustCompile(`.*\[policy]\n`).FindAllString(report, -1), "")
			}
			if wantAll(t, found, text); text == "" {
				want(t, "", found)
			}
		}
	}
}

// smallTables have no ROIDs. Each domain is "label,registrant,name server", and each contact "id,name".
func smallTables(t *testing.T, domains, contacts, hosts string) *migration.Tables {
	table := func(headings, rows, rest string) string {
		for row := range strings.FieldsSeq(rows) {
			headings += "\n" + row + rest
		}
		return writeFile(t, "table.csv", headings+"\n")
	}
	return &migration.Tables{
		Domains:  table("name,registrant,name_servers,sponsor,expires_at", domains, ",registrar-a,2026-02-01"),
		Contacts: table("id,name_int,sponsor,email,city_int,country_code_int", contacts, ",registrar-a,a@b.test,Bern,CH"),
		Hosts:    table("name,addresses,sponsor", hosts, ",registrar-a"),
	}
}

func TestFollowAsksBeforeDeletingMany(t *testing.T) {
	w, rows := newFollower(t, date(lifeBegins)), []string{}
	for i := range 30 {
		rows = append(rows, fmt.Sprintf("n%d.example,,", i))
	}
	tables := func(rows ...string) *migration.Tables { return smallTables(t, strings.Join(rows, " "), "", "") }
	w.take(tables(rows...), migration.Options{})
	w.objectsSent = 0
	w.wantImportError(tables(rows[11:]...), "delete 11 of the 30 names")
	w.wantImportError(tables(), "no name of any TLD")
	for _, damaged := range []string{"n0.example,,,broken", `"n0.example,,`, "n0,,", ",,", "n0..example,,"} {
		w.take(tables(append(rows[11:], damaged)...), migration.Options{}, "refused\t", "no domain is deleted")
	}
	s := w.take(tables(append(rows[11:], rows[0])...), migration.Options{})
	want(t, "10 10 n0.example", s.Following.Deleted.Domains, w.objectsSent, w.domain("n0.example").Name)
	w.saysYes = true
	want(t, "19", w.take(tables(rows[29]), migration.Options{}).Following.Deleted.Domains)
}

func TestFollowingTLDStandsStill(t *testing.T) {
	w := newFollower(t, date(lifeBegins))
	w.setPolicy(func(p *registry.TLDPolicy) { p.AutoRenew, p.ExpiryNoticeDays = false, []uint32{7} })
	w.enable("registrar-a", "registrar-b")
	w.take(smallTables(t, "a.example,ada,ns.a.example", "ada,Ada bob,Bob", "ns.a.example,192.0.2.1 ns.other.test,"), migration.Options{})
	before := w.objects()
	for _, c := range [][3]string{
		{"registrar-a", "domain_create", `"name": "b.example", "roid": "x", "registrant": "ada"`},
		{"registrar-a", "domain_delete", `"name": "a.example"`},
		{"registrar-a", "host_update", `"name": "ns.a.example", "add_statuses": ["clientDeleteProhibited"]`},
		{"registrar-a", "host_create", `"name": "ns.new.test", "roid": "x"`},
		{"registrar-a", "host_delete", `"name": "ns.other.test"`},
		{"registrar-a", "contact_delete", `"id": "bob"`},
		{"operator", "domain_lock", `"name": "a.example"`},
		{"operator", "registrar_move", `"id": "registrar-a", "to": "registrar-b"`},
		{"operator", "object_import", `"objects": [{"kind": 1, "key": "b.example", "sponsor": "registrar-a", "expires_at_ms": 1}]`},
	} {
		w.wantRefusal("follows another registry", c[0], c[1], "%s", c[2])
	}
	const removal = `"objects": [{"kind": 1, "key": "a.example", "is_removed": true}]`
	w.wantRefusal("another import", "operator", "object_import", removal+`, "source": {"tld": "example", "run": 1}`)
	w.pass(date("2026-06-01"))
	sameLines(t, "the objects", before, w.objects())
	w.wantQuiet()
	w.wantSound()

	want(t, "<nil>", w.finish())
	w.wantRefusal("does not follow", "operator", "object_import", removal+`, "source": {"tld": "example", "run": 1}`)
	w.wantRefusal("only an import into a following TLD", "operator", "object_import", removal)
	w.pass(w.now())
	w.pass(date("2026-06-07")) // the name expired four months ago, and gets a week
	want(t, "true 2026-06-08 00:00:00", w.domain("a.example").IsDelegated(), w.domain("a.example").ExpiryGraceEndsAt)
	w.do("registrar-a", "contact_delete", `"id": "bob"`)
	w.wantSound()
}

func TestFollowKeepsErasedContactsErased(t *testing.T) {
	w := newFollower(t, date(lifeBegins))
	w.take(smallTables(t, "a.example,,", "bob,Bob", ""), migration.Options{})
	w.do("operator", "contact_erase", `"id": "bob"`)
	for i, contacts := range []string{"bob,Bob", "bob,Robert", "", "bob,Bob"} {
		w.objectsSent = 0
		w.take(smallTables(t, "a.example,,", contacts, ""), migration.Options{})
		w.View(func(tx *store.ReadTx) {
			want(t, "false false", tx.HasContact("bob"), contacts != "" && w.objectsSent > 0)
		})
		w.pass(date(lifeBegins).AddDate(0, 0, i+1))
	}
	w.wantSound()
}

func TestFollowSparesOtherTLDs(t *testing.T) {
	w := newFollower(t, date(lifeBegins))
	w.enable("registrar-a")
	var policy registry.TLDPolicy
	w.View(func(tx *store.ReadTx) { policy = tx.TLDs()[0].Policy })
	policy.ROIDSuffix, policy.SacrificialDomain = "LIVE", ""
	w.do("operator", "tld_put", `"name": "live", "roid": "T2", "policy": %s`, must(protojson.Marshal(core.PolicyToProto(&policy))))
	w.do("operator", "registrar_update", `"id": "registrar-a", "add_tlds": ["live"]`)
	w.do("registrar-a", "host_create", `"name": "ns.own.test", "roid": "x"`)
	w.do("registrar-a", "contact_create", `"id": "bob", "roid": "x", "email": "x@y.test", "postal": [{"type": "int", "name": "Own", "city": "Chur", "country_code": "CH"}]`)
	const domains, hosts = "a.example,ada,ns.a.example b.example,bob,ns.own.test", "ns.a.example,192.0.2.1 ns.own.test, ns.other.test,"
	options := migration.Options{Accept: []string{"contact_id"}}
	w.take(smallTables(t, domains, "ada,Ada bob,Bob", hosts), options)
	want(t, "Bob", w.contact(w.domain("b.example").Registrant).Postal[0].Name)
	w.do("registrar-a", "domain_create", `"name": "a.live", "roid": "x", "registrant": "ada", "name_servers": ["ns.a.example", "ns.other.test"]`)
	w.wantRefusal("only an empty TLD", "operator", "import_follow", `"tld": "live"`)
	w.wantImportError(smallTables(t, "a.example,, b.live,,", "", ""), "files of its own")

	w.take(smallTables(t, domains, "ada,Eve bob,Bob", hosts), options, "names of a live TLD use it")
	w.take(smallTables(t, "c.example,,", "", ""), options, "[addresses]")
	want(t, "Ada Own [ns.a.example ns.other.test] [] [] []", w.contact("ada").Postal[0].Name, w.contact("bob").Postal[0].Name,
		w.domain("a.live").NameServers, w.addresses("ns.a.example"), w.addresses("ns.other.test"), w.addresses("ns.own.test"))
	w.wantSound()
}

func TestFollowReplacesObjectsThatWereCreatedAgain(t *testing.T) {
	w := newFollower(t, date(lifeBegins))
	for _, n := range []string{"1", "2", "1"} {
		w.take(&migration.Tables{
			Domains:  writeFile(t, "d.csv", "name,roid,registrant,name_servers,sponsor,expires_at\na.example,D"+n+"-OLD,ada,ns.a.example,reg"+n+",2030-01-01\n"),
			Contacts: writeFile(t, "c.csv", "id,roid,name_int,sponsor,email,city_int,country_code_int\nada,C"+n+"-OLD,Ada,reg"+n+",a@b.test,Bern,CH\n"),
			Hosts:    writeFile(t, "h.csv", "name,roid,addresses,sponsor\nns.a.example,H"+n+"-OLD,192.0.2."+n+",reg"+n+"\n"),
		}, migration.Options{Accept: []string{"policy"}})
		want(t, fmt.Sprintf("D%s-OLD C%[1]s-OLD [192.0.2.%[1]s]", n), w.domain("a.example").ROID, w.contact("ada").ROID, w.addresses("ns.a.example"))
		w.pass(w.now().AddDate(0, 0, 1))
		w.wantSound()
		past := depositText(w.deposit(escrow.Full, w.now()))
		want(t, "3 3", strings.Count(past, "-OLD<"), strings.Count(past, n+"-OLD<"))
	}
}

func TestFinishNeedsASecondPerson(t *testing.T) {
	w := newFollower(t, date(lifeBegins))
	for _, name := range []string{"operator", "second"} {
		w.do("operator", "person_set", `"name": %q, "roles": [%d]`, name, registry.KeeperRole)
	}
	w.do("operator", "approval_rules", `"groups": [%d]`, registry.ApproveTLD)
	followsAfterApproval := func(proposal uint64) (follows bool) {
		c := command("operator", "approval_decide", `"number": %d, "approve": true`, proposal)
		c.Actor.Id = "second"
		w.Apply(c)
		w.View(func(tx *store.ReadTx) { follows = tx.IsMirror("example") })
		return follows
	}
	early := w.do("operator", "import_finish", `"tld": "example"`).GetProposal()
	w.take(smallTables(t, "a.example,,", "", ""), migration.Options{})
	want(t, "true", followsAfterApproval(early))
	w.wantRefusal("another import", "operator", "import_finish", `"tld": "example", "run": 1, "as_of_ms": 5`)
	want(t, "false", followsAfterApproval(w.do("operator", "import_finish", `"tld": "example", "run": 1`).GetProposal()))
}
