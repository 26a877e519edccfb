package migration_test

import (
	"fmt"
	"strings"
	"testing"

	"cadastre/escrow/migration"
	"cadastre/fsm"
	"cadastre/query/contactcopy"
	"cadastre/registry"
	"cadastre/store"
)

// depositOfDay has the day as its id, and a header that counts two domains.
func depositOfDay(t *testing.T, kind string, day, resend int, body string) string {
	const header = `<header xmlns="urn:ietf:params:xml:ns:rdeHeader-1.0"><tld>example</tld><count uri="urn:ietf:params:xml:ns:rdeDomain-1.0">2</count></header>`
	return writeFile(t, "d.xml", document(fmt.Sprintf(`type=%q id="%d" prevId="%d" resend="%d"`, kind, day, day-1, resend), fmt.Sprint(day), header+body))
}

func TestFollowRenamesHostsBeforeTheirNamesAreReused(t *testing.T) {
	hosts := func(labels ...string) (body string) {
		for i, label := range labels {
			body += fmt.Sprintf(`<host xmlns="urn:ietf:params:xml:ns:rdeHost-1.0"><name>%s.ns.test</name><roid>H%d-OLD</roid><clID>acme</clID></host>`, label, i)
		}
		return body
	}
	user := func(label string) string {
		return domainElement(label, "<d:ns><e:hostObj>"+label+".ns.test</e:hostObj></d:ns>")
	}
	w := newFollower(t, date("2026-01-09"))
	files := []string{
		depositOfDay(t, "FULL", 1, 0, hosts("a", "b")+user("a")+user("b")),
		depositOfDay(t, "DIFF", 2, 0, hosts("b", "c", "a")),
		depositOfDay(t, "DIFF", 3, 0, hosts("c", "b")),
	}
	w.take(deposits(files[0]), migration.Options{})
	w.take(deposits(files[1]), migration.Options{})
	w.wantImportError(deposits(files[2]), "swap names")
	want(t, "[b.ns.test] [c.ns.test]", w.domain("a.example").NameServers, w.domain("b.example").NameServers)
	w.take(deposits(files...), migration.Options{})
	want(t, "[c.ns.test] [b.ns.test]", w.domain("a.example").NameServers, w.domain("b.example").NameServers)
	w.wantSound()
}

func TestFollowRefusesDepositsThatDoNotContinue(t *testing.T) {
	w := newFollower(t, date("2026-01-09"))
	full, wrong := depositOfDay(t, "FULL", 1, 0, domainElement("a", "")+domainElement("b", "")), depositOfDay(t, "DIFF", 2, 0, domainElement("a", attributes))
	corrected, next := depositOfDay(t, "DIFF", 2, 1, ""), depositOfDay(t, "DIFF", 3, 0, "")
	w.take(deposits(full), migration.Options{})
	w.wantImportError(deposits(wrong, depositOfDay(t, "INCR", 6, 0, "")), "name the full deposit")
	w.take(deposits(wrong), migration.Options{})
	w.wantImportError(deposits(corrected), "another version")
	w.wantImportError(deposits(corrected, next), "another version")
	w.take(deposits(full, corrected), migration.Options{})
	w.take(deposits(corrected, next), migration.Options{})
	want(t, "[]", w.domain("a.example").NameServers)
	w.wantImportError(deposits(depositOfDay(t, "FULL", 4, 0, domainElement("a", ""))), "counts 2 domains")

	future := smallTables(t, "a.example,,", "", "")
	future.AsOf = date("2062-01-09")
	w.wantImportError(future, "correct --as-of")
	want(t, "<nil>", w.finish())
	w.wantImportError(deposits(full), "stop the daily import")
	w.take(deposits(full), migration.Options{AfterFinish: true})
}

func TestFollowReportsOverdueNamesEachTime(t *testing.T) {
	for loss, renews := range map[string]bool{"[charged]": true, "[expired]": false} {
		w := newFollower(t, date("2026-01-09"))
		w.setPolicy(func(p *registry.TLDPolicy) { p.AutoRenew = renews })
		full := depositOfDay(t, "FULL", 1, 0, domainElement("a", "")+strings.Replace(domainElement("b", ""), "2030", "2021", 1))
		for _, file := range []string{full, full, depositOfDay(t, "DIFF", 2, 0, "")} {
			want(t, "1", w.take(deposits(file), migration.Options{Accept: []string{"policy"}}, "goes live now "+loss).Misfits)
			w.pass(w.now().AddDate(0, 0, 1))
		}
		want(t, "true 0", w.domain("b.example").ExpiryGraceEndsAt.IsZero(), w.wantQuiet())
	}
}

func TestFollowAsksAboutEmptyTablesAndColumns(t *testing.T) {
	rows := func(pattern string) (all string) {
		for i := range 11 {
			all += strings.ReplaceAll(pattern, "#", fmt.Sprint(i+1)) + " "
		}
		return all
	}
	w, domains, contacts, hosts := newFollower(t, date(lifeBegins)), rows("n#.example,,ns.n#.example"), rows("con#,Ada"), rows("ns.n#.example,192.0.2.#")
	w.take(smallTables(t, domains, contacts, hosts), migration.Options{})
	w.wantImportError(smallTables(t, rows("n#.example,,"), contacts, hosts), "11 names with name servers")
	w.wantImportError(smallTables(t, domains, "", hosts), "11 contacts")
	w.wantImportError(smallTables(t, domains, contacts, ""), "11 hosts with addresses")
	w.saysYes = true
	want(t, "11", w.take(smallTables(t, domains, contacts, ""), migration.Options{}, "[addresses]").Misfits)
}

func TestFollowedContactThatCameBackIsCopiedAndErasedWhole(t *testing.T) {
	w := newFollower(t, date(lifeBegins))
	for _, contacts := range []string{"bob,Bob", "", "bob,Bob"} {
		w.take(smallTables(t, "a.example,,", contacts, ""), migration.Options{})
	}
	w.take(smallTables(t, "a.example,bob,", "bob,Bob", ""), migration.Options{})
	bob := w.contact("bob")
	w.View(func(tx *store.ReadTx) {
		own := contactcopy.MakeOwn(tx, bob)
		want(t, "3 1", len(own.Versions), len(own.Uses))
	})
	w.take(smallTables(t, "a.example,,", "bob,Bob", ""), migration.Options{})
	w.do("operator", "contact_erase", `"id": "bob"`)
	w.pass(w.now().AddDate(0, 0, 1))
	w.View(func(tx *store.ReadTx) {
		tx.History(bob.ROID, func(v *store.Version) bool {
			want(t, "false", v.Contact().Email == bob.Email)
			return true
		})
	})
	w.wantSound()
}

func TestFollowedRequestsAreDecidedElsewhere(t *testing.T) {
	w := newFollower(t, date("2026-01-09"))
	w.take(deposits(depositOfDay(t, "FULL", 1, 0, domainElement("a", `<d:status s="pendingCreate"/>`)+domainElement("b", ""))), migration.Options{})
	number := w.domain("a.example").Pending.Proposal
	isElsewhere := func() (is bool) {
		w.View(func(tx *store.ReadTx) {
			p, found := tx.Proposal(number)
			is = found && fsm.Rules().IsDecidedElsewhere(tx, p)
		})
		return is
	}
	want(t, "true <nil> false", isElsewhere(), w.finish(), isElsewhere())
}

func TestAStepAtTheInstantOfTheSourceIsNoDifferenceOfPolicy(t *testing.T) {
	w := newFollower(t, date("2027-03-01"))
	source := tables(t, "a.example,acme,2027-03-02\n", "", "")
	w.take(source, migration.Options{})
	w.pass(date("2027-03-02"))
	w.take(source, migration.Options{})
}

func TestFollowGivesNoNameToTheNextHolderOfAContactID(t *testing.T) {
	w := newFollower(t, date(lifeBegins))
	files := func(roid, expiry string) *migration.Tables {
		return &migration.Tables{
			Domains:  writeFile(t, "d.csv", "name,registrant,contact_tech,sponsor,expires_at\na.example,bob,bob,acme,2030-01-01\nb.example,bob,bob,acme,"+expiry+"\n"),
			Contacts: writeFile(t, "c.csv", "id,roid,name_int,sponsor,email,city_int,country_code_int\nbob,"+roid+",Bob,acme,a@b.test,Bern,CH\n"),
		}
	}
	w.take(files("C1-OLD", "2030-01-01"), migration.Options{})
	w.take(files("C2-OLD", "bad"), migration.Options{}, `expires_at is "bad"`, "which b.example loses")
	a, b := w.domain("a.example"), w.domain("b.example")
	want(t, "C2-OLD 1 true 0", w.contact(a.Registrant).ROID, len(a.Contacts), b.Registrant == "", len(b.Contacts))
	w.wantSound()
}

func TestFollowWithAttributesRefusesAHostThatMayBeRenamed(t *testing.T) {
	host := func(label, roid, created string) string {
		return fmt.Sprintf(`<host xmlns="urn:ietf:params:xml:ns:rdeHost-1.0"><name>%s.ns.test</name><roid>%s-OLD</roid><clID>acme</clID><crDate>%sZ</crDate></host>`,
			label, roid, created)
	}
	w := newWorldWith(t, date("2026-01-09"), true)
	w.do("operator", "import_follow", `"tld": "example"`)
	names := domainElement("a", "<d:ns><e:hostObj>old.ns.test</e:hostObj></d:ns>") + domainElement("b", "")
	files := []string{
		depositOfDay(t, "FULL", 1, 0, host("old", "H1", "2020-01-01T00:00:00")+names),
		depositOfDay(t, "DIFF", 2, 0, host("other", "H2", "2026-01-01T12:00:00")),
		depositOfDay(t, "DIFF", 3, 0, host("new", "H1", "2020-01-01T00:00:00")),
	}
	for _, file := range []string{files[0], files[1], files[1]} {
		w.take(deposits(file), migration.Options{})
	}
	w.wantImportError(deposits(files[2]), "new.ns.test may have been renamed")
	w.take(deposits(files...), migration.Options{})
	want(t, "[new.ns.test]", w.domain("a.example").NameServerNames())
}

func TestFollowLeavesALabelThatStaffLoadLater(t *testing.T) {
	const labels = `"tld": "example", "labels": ["police", "bank*"]`
	old, w := newWorld(t, date("2027-03-01")), newFollower(t, date("2027-03-01"))
	old.do("operator", "reserved_load", labels)
	w.take(deposits(old.depositNow()), migration.Options{})
	w.do("operator", "reserved_load", labels+`, "class": %d`, registry.ClassBlocked)
	w.take(deposits(old.depositNow()), migration.Options{})
	old.do("operator", "reserved_remove", labels)
	w.take(deposits(old.depositNow()), migration.Options{})
	w.View(func(tx *store.ReadTx) {
		want(t, "blocked blocked", tx.ReservedClass("example", "police"), tx.ReservedClass("example", "bank*"))
	})
	w.wantSound()
}
