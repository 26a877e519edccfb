package fsm_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"cadastre/fsm/fsmpb"
	"cadastre/query/person"
	"cadastre/registry"
	"cadastre/store"
	"cadastre/test/logtest"
)

// ticksPerMinute is the pace of a leader.
const ticksPerMinute = 5 * 60

// portfolio is a registry in which reg-a's contact "shared" is on many names, which move to reg-b.
type portfolio struct {
	*logtest.Registry
	// copies are reg-b's contacts, in the order of the names.
	copies []registry.ContactID
}

// written is what a registrar writes into a contact. An empty field stays as it is.
type written struct{ name, street, email, number string }

func portfolioName(n int) string { return fmt.Sprintf("n%d.copied", n) }

func newPortfolio(t testing.TB, names int, options ...logtest.Option) *portfolio {
	p := &portfolio{Registry: logtest.New(t, append(options, logtest.At(time.Date(2030, 1, 1, 0, 0, 0, 0, time.UTC)))...)}
	p.Must(`staff tld_put {"name": "copied", "roid": "TC", "policy": {"contacts_at_transfer": 2, "no_sacrificial_domain": true, "roid_suffix": "EX",
		"currency": "EUR", "min_period_years": 1, "max_period_years": 10, "redemption_days": 30, "pending_delete_days": 5, "max_name_servers": 13,
		"apex_servers": [{"name": "ns.provider.test"}], "soa_mname": "ns.provider.test", "soa_rname": "h.provider.test", "soa_refresh_seconds": 1,
		"soa_retry_seconds": 1, "soa_expire_seconds": 1, "soa_minimum_seconds": 1, "apex_ttl_seconds": 1, "delegation_ttl_seconds": 3600}}`,
		`staff registrar_update {"id": "reg-a", "add_tlds": ["copied"]}`, `staff registrar_update {"id": "reg-b", "add_tlds": ["copied"]}`)
	const create = `%s contact_create {"id": %q, "email": %q, "postal": [{"type": "int", "name": %q, "street": [%q], "city": "Oslo", "country_code": "NO"}]}`
	p.Must(fmt.Sprintf(create, "reg-a", "shared", "box@mrkshared.test", "Mrkfirst Mrklast", "Mrkroad 1"),
		fmt.Sprintf(create, "reg-b", "buyer", "buyer@mail.test", "Next Holder", "Quay 2"))
	const code = `{"salt": "MDEyMzQ1Njc4OWFiY2RlZg==", "hash": "MDEyMzQ1Njc4OWFiY2RlZjAxMjM0NTY3ODlhYmNkZWY="}`
	for n := range names {
		name := portfolioName(n)
		p.Must(fmt.Sprintf(`reg-a domain_create {"name": %q, "registrant": "shared", "auth_info": %s}`, name, code),
			fmt.Sprintf(`reg-b domain_transfer_request {"name": %q, "auth_proof": %s}`, name, code),
			fmt.Sprintf(`reg-a domain_transfer_approve {"name": %q}`, name))
		p.View(func(tx *store.ReadTx) {
			d, _ := tx.Domain(registry.DomainName(name))
			p.copies = append(p.copies, d.Registrant)
		})
	}
	p.Pass(time.Minute)
	return p
}

func (p *portfolio) write(n int, h written) {
	p.T.Helper()
	fields := fmt.Sprintf(`"id": %q`, p.copies[n])
	if h.street != "" {
		fields += fmt.Sprintf(`, "postal": [{"type": "int", "name": %q, "address": {"street": [%q], "city": "Oslo", "country_code": "NO"}}]`, h.name, h.street)
	} else if h.name != "" {
		fields += fmt.Sprintf(`, "postal": [{"type": "int", "name": %q}]`, h.name)
	}
	if h.email != "" {
		fields += fmt.Sprintf(`, "email": %q`, h.email)
	}
	if h.number != "" {
		fields += fmt.Sprintf(`, "identity": {"type": "national", "country": "NO", "number": %q}`, h.number)
	}
	p.Must("reg-b contact_update {" + fields + "}")
}

// sell takes the first names from their contacts.
func (p *portfolio) sell(names int) {
	p.Pass(time.Minute)
	for n := range names {
		p.Must(fmt.Sprintf(`reg-b domain_update {"name": %q, "registrant": "buyer"}`, portfolioName(n)))
	}
	p.Pass(time.Minute)
}

func (p *portfolio) suggest(erase *fsmpb.ContactErase) (plan *person.Erasure) {
	p.T.Helper()
	p.Read(func(tx *store.ReadTx) (err error) {
		plan, err = person.SuggestErasure(tx, erase, nil)
		return err
	})
	return plan
}

// erase returns the number of ticks that the erasure takes.
func (p *portfolio) erase(id registry.ContactID, reason string) (ticks int) {
	p.T.Helper()
	command := p.Command(fmt.Sprintf(`staff contact_erase {"id": %q}`, id))
	command.Reason = reason
	p.MustApply(command)
	for isErasing := true; isErasing; ticks++ {
		p.Must("system tick {}")
		p.View(func(tx *store.ReadTx) { isErasing = tx.IsErasing() })
	}
	return ticks
}

func (p *portfolio) rowsWith(t *testing.T, text string) []string {
	return (&world{t: t, store: p.Store}).rowsWith(text)
}

func TestWhichCopiesOfASharedContactAreThePersons(t *testing.T) {
	anna := written{"Anna Berg", "Elm Road 1", "anna@mail.test", ""}
	for name, c := range map[string]struct {
		person, other written
		isSame        bool
	}{
		"name and address":      {anna, written{"Anna Berg", "Elm road, 1", "other@mail.test", ""}, true},
		"name and mailbox":      {anna, written{"anna berg", "Oak Lane 2", "Anna@mail.test", ""}, true},
		"identity number":       {written{"Anna Berg", "", "", "11"}, written{"A. Dahl", "", "", "11"}, true},
		"only the name":         {anna, written{"Anna Berg", "Oak Lane 2", "other@mail.test", ""}, false},
		"address and mailbox":   {anna, written{"Bert Berg", "Elm Road 1", "anna@mail.test", ""}, false},
		"another number":        {written{"Anna Berg", "", "a@mail.test", "11"}, written{"Anna Berg", "", "a@mail.test", "22"}, false},
		"the service's address": {written{"Anna Berg", "", "a@mail.test", ""}, written{"Anna Berg", "", "b@mail.test", ""}, false},
		"the service's mailbox": {written{"Anna Berg", "Elm Road 1", "", ""}, written{"Anna Berg", "Oak Lane 2", "", ""}, false},
		"both of the service's": {written{"Anna Berg", "", "", ""}, written{"Anna Berg", "", "", ""}, false},
	} {
		t.Run(name, func(t *testing.T) {
			p := newPortfolio(t, 2)
			p.write(0, c.person)
			p.write(1, c.other)
			p.sell(2)
			plan := p.suggest(&fsmpb.ContactErase{Id: string(p.copies[0])})
			if isListed := len(plan.Command.GetContacts()) == 2; isListed != c.isSame || len(plan.Contacts) != 3 {
				t.Errorf("the command lists %v, and the plan %d contacts", plan.Command.GetContacts(), len(plan.Contacts))
			}
		})
	}
}

func TestNamesakesCopyOfACopyStays(t *testing.T) {
	p := newPortfolio(t, 2)
	p.write(0, written{"Anna Berg", "", "mrkanna@mail.test", ""}) // both keep the service's postal address
	p.write(1, written{"Anna Berg", "", "namesake@mail.test", ""})
	for n := range 2 {
		p.MustApply(withReason(p.Command(fmt.Sprintf(`staff domain_server_transfer {"name": %q, "to": "reg-a"}`, portfolioName(n)))))
		p.Must(fmt.Sprintf(`reg-a domain_update {"name": %q, "registrant": "shared"}`, portfolioName(n)))
	}
	before := len(p.rowsWith(t, "namesake@"))
	p.erase(p.copies[0], "a request")
	if left, after := p.rowsWith(t, "mrkanna"), len(p.rowsWith(t, "namesake@")); len(left) > 0 || after != before {
		t.Errorf("%d rows have the person, and %d of %d the namesake", len(left), after, before)
	}
}

func withReason(c *fsmpb.Command) *fsmpb.Command {
	c.Reason = "asked for"
	return c
}

func TestStrangersCopiesDoNotCountTowardsTheLimit(t *testing.T) {
	// At this level the limit is 200, and staff's moves make no copy for each name. So the copies are noted directly.
	p := newPortfolio(t, 1, logtest.Level(registry.LevelCopyForEachName-1))
	var strangers []string
	for n := range store.MaxRelatedContacts(registry.LevelCopyForEachName-1) + 1 {
		strangers = append(strangers, fmt.Sprintf(`reg-b contact_create {"id": "copy-%d", "email": "box@mrkshared.test",
			"postal": [{"type": "int", "name": "Mrkfirst Mrklast", "city": "Oslo", "country_code": "NO"}]}`, n))
	}
	p.Must(strangers...)
	logtest.Check(t, p.Store.Update(func(tx *store.Tx) error {
		shared, _ := tx.Contact("shared")
		for n := range strangers {
			c, _ := tx.Contact(registry.ContactID(fmt.Sprint("copy-", n)))
			tx.NoteCopy(shared.ROID, c.ROID)
		}
		tx.Keep()
		return nil
	}))
	p.write(0, written{"Anna Berg", "Elm Road 1", "anna@mail.test", ""})
	p.sell(1)
	plan := p.suggest(&fsmpb.ContactErase{Id: string(p.copies[0]), Keep: []string{"copy-199"}})
	isKept := false
	for _, c := range plan.Contacts {
		isKept = isKept || (c.ID == "copy-199" && c.IsKept)
	}
	if len(plan.Command.GetContacts()) != 1 || !isKept {
		t.Errorf("the command lists %d contacts, and the one of --keep is left out: %t", len(plan.Command.GetContacts()), isKept)
	}
	p.View(func(tx *store.ReadTx) {
		if _, err := person.SuggestErasure(tx, &fsmpb.ContactErase{Id: "shared"}, nil); err == nil || !strings.Contains(err.Error(), "more than 200") {
			t.Errorf("the erasure of the shared contact itself gives %v", err)
		}
	})
}

// TestSharedSearchErasesWhatEachCopysOwnSearchDid quotes a word that says nothing by itself in each kind of record about one copy.
func TestSharedSearchErasesWhatEachCopysOwnSearchDid(t *testing.T) {
	for _, level := range []uint32{registry.LevelSharedSearch - 1, registry.LevelSharedSearch} {
		t.Run(fmt.Sprint("level ", level), func(t *testing.T) {
			const copies = 40
			p := newPortfolio(t, copies, logtest.Level(level))
			p.write(copies-2, written{email: "mrkother@mail.test"})
			name := portfolioName(copies - 1)
			for _, line := range []string{
				fmt.Sprintf(`staff note_add {"name": %q, "text": "mrkfree: is ill"}`, p.copies[copies-1]),
				fmt.Sprintf(`staff note_add {"name": %q, "text": "Mrklast has called"}`, strings.ToUpper(name)),
				`staff note_add {"name": "reg-c", "text": "mrkother@mail.test complains"}`,
				`staff note_add {"name": "reg-c", "text": "a stranger called Mrkfirst"}`,
				fmt.Sprintf(`staff domain_server_update {"name": %q, "add_statuses": ["serverRenewProhibited"]}`, name),
				fmt.Sprintf(`system abuse_report_add {"name": %q, "category": "spam", "details": "by Mrklast", "reporter": "a@mail.test"}`, name),
				fmt.Sprintf(`staff case_open {"id": "C-1", "type": "court", "names": [%q]}`, name),
				`staff case_close {"id": "C-1"}`,
			} {
				command := p.Command(line)
				if command.GetNoteAdd() == nil && command.GetAbuseReportAdd() == nil {
					command.Reason = "Ms Mrklast has asked"
				}
				p.MustApply(command)
			}
			p.sell(copies)
			p.erase("shared", "Ms Mrklast has asked")
			if left := p.rowsWith(t, "mrk"); len(left) != 1 || len(p.rowsWith(t, "a stranger called mrkfirst")) != 1 {
				t.Errorf("these rows have a marker, and only the stranger's note should: %q", left)
			}
			p.View(func(tx *store.ReadTx) {
				if since := tx.ErasingSince(); !since.IsZero() {
					t.Errorf("an erasure of %v has not ended", since)
				}
			})
		})
	}
}

// erasePortfolio returns the ticks for the erasure of a person with so many former copies, and for that of a stranger afterwards.
func erasePortfolio(t testing.TB, copies int, areDifferent bool, options ...logtest.Option) (ticks, ofStranger int) {
	p := newPortfolio(t, copies, options...)
	for n := 0; areDifferent && n < copies; n++ {
		p.write(n, written{email: fmt.Sprintf("alias%d@mrkshared.test", n)})
	}
	p.sell(copies)
	p.Must(`reg-a contact_create {"id": "stranger", "email": "s@mail.test", "postal": [{"type": "int", "name": "Otto Late", "city": "Bern", "country_code": "CH"}]}`)
	return p.erase("shared", "Ms Mrklast has asked"), p.erase("stranger", "a request")
}

func TestWorkOfAnErasureGrowsInLineWithTheCopies(t *testing.T) {
	few, _ := erasePortfolio(t, 60, false)
	many, ofStranger := erasePortfolio(t, 240, false)
	// The shortest jobs read fewer of those that follow, so four times the copies may take a little over four times as long.
	if many > 6*few || many > 10*ticksPerMinute*240/2000 || ofStranger > 10 {
		t.Errorf("60 copies take %d ticks, 240 take %d, and a stranger afterwards %d", few, many, ofStranger)
	}
}

// BenchmarkErasureOfCopies reports how long a node takes, which the budget of its ticks decides.
func BenchmarkErasureOfCopies(b *testing.B) {
	for _, areDifferent := range []bool{false, true} {
		for _, copies := range []int{500, 2000} {
			b.Run(fmt.Sprintf("copies=%d/different=%t", copies, areDifferent), func(b *testing.B) {
				for b.Loop() {
					ticks, ofStranger := erasePortfolio(b, copies, areDifferent, logtest.InDir(b.TempDir()))
					minutes := float64(ticks) / ticksPerMinute
					b.ReportMetric(minutes, "minutes")
					b.ReportMetric(float64(ofStranger), "ticks/stranger")
					if minutes >= 10 {
						b.Errorf("the erasure takes %.0f minutes, and should take under ten", minutes)
					}
				}
			})
		}
	}
}
