package events_test

import (
	"encoding/json"
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/miekg/dns"

	"cadastre/query/events"
	"cadastre/registry"
	"cadastre/store"
	"cadastre/test/logtest"
)

const (
	day  = 24 * time.Hour
	code = `{"salt": "c2FsdC1vbmU=", "hash": "BwcHBwcHBwcHBwcHBwcHBwcHBwcHBwcHBwcHBwcHBwc="}`
)

// world is a registry, and the place at which a test began.
type world struct {
	*logtest.Registry
	t     *testing.T
	start registry.EventPlace
}

func newWorld(t *testing.T) *world {
	w := &world{Registry: logtest.New(t), t: t}
	w.start, _ = w.placeOf(events.Now)
	return w
}

func (w *world) placeOf(cursor string) (p registry.EventPlace, err error) {
	w.View(func(tx *store.ReadTx) { p, err = events.PlaceOf(tx, cursor) })
	return p, err
}

func (w *world) read(q events.Query) (page *events.Page) {
	w.t.Helper()
	w.View(func(tx *store.ReadTx) {
		var err error
		if page, err = events.Read(tx, q); err != nil {
			w.t.Fatal(err)
		}
	})
	return page
}

// seenBy returns the events since the start. It also checks that the store's index finds the same,
// for these types and for each type by itself.
func (w *world) seenBy(a events.Audience, types ...string) []events.Event {
	w.t.Helper()
	seen := w.read(events.Query{After: w.start, Audience: a, Types: types, Limit: 1000, MaxRead: 10000}).Events
	expectSelected := func(types []string, want []events.Event) {
		w.View(func(tx *store.ReadTx) {
			got := events.ReadSelected(tx, events.Query{Audience: a, Types: types, Limit: 10000, MaxRead: 100000}).Events
			got = slices.DeleteFunc(got, func(e events.Event) bool { return e.Place.Compare(w.start) <= 0 })
			if !slices.EqualFunc(got, want, func(a, b events.Event) bool { return reflect.DeepEqual(a, b) }) {
				w.t.Errorf("with the index and the types %v:\n%s", types, cmp.Diff(want, got))
			}
		})
	}
	expectSelected(types, seen)
	byType := map[string][]events.Event{}
	for _, e := range seen {
		byType[e.Type] = append(byType[e.Type], e)
	}
	for eventType, want := range byType {
		expectSelected([]string{eventType}, want)
	}
	return seen
}

func (w *world) expect(who string, got []events.Event, want ...string) {
	w.t.Helper()
	var lines []string
	for _, e := range got {
		lines = append(lines, strings.TrimSpace(e.Type+" "+e.Data.Name+e.Data.ID))
	}
	if diff := cmp.Diff(want, lines); diff != "" {
		w.t.Errorf("events of %s (-want +got):\n%s", who, diff)
	}
}

func staff(tlds ...registry.DomainName) events.Audience {
	return events.AudienceOf(&registry.Person{Name: "staff", Roles: []registry.PersonRole{registry.ViewerRole}, TLDs: tlds})
}

func personOf(id registry.RegistrarID, role registry.PersonRole) events.Audience {
	return events.AudienceOf(&registry.Person{Registrar: id, Roles: []registry.PersonRole{role}})
}

func create(registrar, name string) string {
	return fmt.Sprintf(`%s domain_create {"name": %q, "period_years": 1, "auth_info": %s}`, registrar, name, code)
}

func TestLifeOfADomain(t *testing.T) {
	w := newWorld(t)
	request := `reg-b domain_transfer_request {"name": "one.example", "auth_proof": ` + code + `}`
	w.Must(create("reg-a", "one.example"), `reg-a domain_update {"name": "one.example", "add_statuses": ["clientHold"]}`)
	w.Pass(400 * day)
	for _, step := range []string{
		request, `reg-a domain_transfer_reject {"name": "one.example"}`, request, `reg-b domain_transfer_cancel {"name": "one.example"}`,
		request, `reg-a domain_transfer_approve {"name": "one.example"}`, `reg-b domain_delete {"name": "one.example"}`, `staff domain_server_restore {"name": "one.example"}`,
		`reg-b domain_delete {"name": "one.example"}`,
	} {
		w.Must(step)
	}
	w.Pass(31 * day)
	w.Pass(6 * day)
	var life []string
	for _, what := range strings.Fields("created updated renewed transfer_requested transfer_rejected transfer_requested transfer_cancelled transfer_requested transferred deleted restored deleted updated purged") {
		life = append(life, "domain."+what+" one.example")
	}
	all := w.seenBy(staff())
	w.expect("staff", all, life...)
	w.expect("the first sponsor", w.seenBy(personOf("reg-a", registry.TechnicalRole)), life[:9]...)
	gaining := w.seenBy(personOf("reg-b", registry.ManagerRole))
	w.expect("the second sponsor", gaining, life[3:]...)
	w.expect("another registrar", w.seenBy(personOf("reg-c", registry.ManagerRole)))
	w.expect("an accountant", w.seenBy(personOf("reg-a", registry.BillingRole)))
	w.expect("staff of another TLD", w.seenBy(staff("other")))
	w.expect("staff of its TLD", w.seenBy(staff("example"), "domain.purged", "host.*"), life[13])
	w.expect("a researcher", w.seenBy(events.AudienceOf(&registry.Person{Roles: []registry.PersonRole{registry.ZoneRole}})))
	w.expect("nobody", w.seenBy(events.Audience{}))
	if t.Failed() {
		return
	}
	if d := all[1].Data; d.By != "registrar" || !cmp.Equal(d.Changed, []string{"statuses"}) || !cmp.Equal(d.Statuses, []string{"clientHold"}) {
		t.Errorf("the update: %+v", d)
	}
	if d := all[8].Data; d.From != "reg-a" || d.To != "reg-b" || d.Registrar != "reg-b" || all[2].Data.By != "registry" || !all[13].Data.Purged || all[11].Data.Purged {
		t.Errorf("the transfer, the renewal or the end: %+v", all)
	}
	if d := gaining[0].Data; d.Statuses != nil || d.ExpiresAt != "" {
		t.Errorf("a registrar that only asks for a name learns %+v", d)
	}
}

func TestPagesOfAnySizeGiveEachEventOnce(t *testing.T) {
	w := newWorld(t)
	for entry := range 12 {
		var lines []string
		for n := range 1 + entry%5 {
			name := fmt.Sprintf("n%d-%d.example", entry, n)
			lines = append(lines, create([]string{"reg-a", "reg-b"}[n%2], name), fmt.Sprintf(`staff domain_server_update {"name": %q, "add_statuses": ["serverHold"]}`, name))
		}
		w.Must(append(lines, `staff registrar_update {"id": "reg-a", "deposit_minor": 100}`)...)
	}
	for _, audience := range []events.Audience{staff(), personOf("reg-b", registry.ManagerRole)} {
		want := w.seenBy(audience)
		for _, size := range [][2]int{{1, 1}, {1, 100}, {3, 2}, {7, 100}, {100, 1}} {
			var got []events.Event
			for place, more := w.start, true; more; {
				page := w.read(events.Query{After: place, Audience: audience, Limit: size[0], MaxRead: size[1]})
				next, err := w.placeOf(page.Cursor)
				if err != nil || len(page.Events) > size[0] {
					t.Fatalf("a page of %d events with the cursor %s: %v", len(page.Events), page.Cursor, err)
				}
				got, place, more = append(got, page.Events...), next, page.More
			}
			if diff := cmp.Diff(want, got); diff != "" {
				t.Errorf("with limits %v:\n%s", size, diff)
			}
		}
	}
	if creates, payments := len(w.seenBy(staff(), "domain.created")), len(w.seenBy(staff(), "payment.*")); creates != 33 || payments != 12 {
		t.Errorf("%d creates and %d payments, want 33 and 12", creates, payments)
	}
}

func TestPaymentsAreForThoseWhoSeeMoney(t *testing.T) {
	w := newWorld(t)
	w.Must(`staff registrar_update {"id": "reg-a", "deposit_minor": 10050}`)
	w.Must(`staff registrar_update {"id": "reg-a", "deposit_minor": -50}`)
	got := w.seenBy(personOf("reg-a", registry.BillingRole), "payment.*")
	if len(got) != 2 || got[0].Data.Amount != "100.50" || got[1].Data.Amount != "-0.50" || got[0].Data.Currency != "EUR" {
		t.Errorf("payments: %+v", got)
	}
	w.expect("a technician", w.seenBy(personOf("reg-a", registry.TechnicalRole), "payment.*"))
	w.expect("another registrar", w.seenBy(personOf("reg-b", registry.ManagerRole)))
	w.expect("a webhook that does not name them", w.seenBy(events.AudienceOfWebhook(&registry.Webhook{Registrar: "reg-a"}), "payment.*"))
}

func TestEventsHaveNoPersonalDataAndOutlastErasure(t *testing.T) {
	w := newWorld(t)
	w.Must(`reg-a contact_create {"id": "c-one", "postal": [{"type": "int", "name": "Private Person", "city": "Privateville", "country_code": "CH"}], "email": "private@example.net"}`)
	w.Must(`reg-a contact_update {"id": "c-one", "email": "private2@example.net"}`)
	w.Must(`reg-a contact_delete {"id": "c-one"}`)
	before := w.seenBy(staff())
	if text, _ := json.Marshal(before); strings.Contains(strings.ToLower(string(text)), "private") {
		t.Errorf("personal data in %s", text)
	}
	w.Pass(time.Minute)
	w.Must(`staff contact_erase {"id": "c-one"}`)
	w.Pass(time.Minute)
	after := w.seenBy(staff())
	w.expect("staff", after, "contact.created c-one", "contact.updated c-one", "contact.deleted c-one", "contact.erased c-one")
	if diff := cmp.Diff(before, after[:3]); diff != "" {
		t.Errorf("the erasure has changed events:\n%s", diff)
	}
}

func TestSecretCaseReachesNeitherRegistrarsNorWebhooks(t *testing.T) {
	w := newWorld(t)
	w.Must(create("reg-a", "open.example"), create("reg-a", "secret.example"))
	w.start, _ = w.placeOf(events.Now)
	for _, name := range []string{"open", "secret"} {
		w.Must(fmt.Sprintf(`staff case_open {"id": %q, "type": "court", "secret": %v, "names": ["%s.example"]}`, name, name == "secret", name))
		w.Must(fmt.Sprintf(`staff case_act {"id": %q, "lock": true}`, name))
		w.Pass(time.Minute)
	}
	w.expect("the registrar", w.seenBy(personOf("reg-a", registry.ManagerRole)), "domain.updated open.example")
	w.expect("staff", w.seenBy(staff(), "case.opened", "domain.*"), "case.opened open", "domain.updated open.example", "case.opened secret", "domain.updated secret.example")
	w.expect("a webhook of the staff", w.seenBy(events.AudienceOfWebhook(&registry.Webhook{}), "case.opened"), "case.opened open")
	w.expect("staff of another TLD", w.seenBy(staff("other")))
}

func TestRemovalOfAFollowingTLDIsSentToNobody(t *testing.T) {
	for _, isFollowing := range []bool{true, false} {
		w := newWorld(t)
		w.Must(putTLD(`"add_grace_days": 1`), `staff registrar_update {"id": "reg-a", "add_tlds": ["new"]}`)
		source := ""
		if isFollowing {
			w.Must(`staff import_follow {"tld": "new"}`, `staff import_run {"tld": "new", "run": 1, "as_of_ms": 1000}`)
			source = `, "source": {"tld": "new", "run": 1, "as_of_ms": 1000}`
		}
		w.Must(`staff object_import {"objects": [{"kind": 1, "key": "a.new", "roid": "D1-OLD", "sponsor": "reg-a", "expires_at_ms": 4102444800000}]`+source+`}`,
			`staff object_import {"objects": [{"kind": 2, "key": "ns.a.new", "roid": "H1-OLD", "sponsor": "reg-a"}]`+source+`}`,
			`staff person_set {"name": "ann", "roles": [1, 2, 3, 4, 5]}`, fmt.Sprintf(`staff approval_rules {"groups": [%d]}`, registry.ApproveTLD),
			`staff freeze {"tld": "new", "on": true}`)
		w.Pass(time.Minute)
		var now time.Time
		w.View(func(tx *store.ReadTx) { now = tx.Now() })
		w.Must(fmt.Sprintf(`staff tld_remove {"tld": "new", "with_all_names_in_deposit": {"id": "1", "watermark_ms": %d, "domains": 1}}`, now.UnixMilli()))
		approval := w.Command(`staff approval_decide {"number": 1, "approve": true}`)
		approval.Actor.Id = "ann"
		if _, err := w.Propose(t.Context(), approval); err != nil {
			t.Fatal(err)
		}
		for range 5 {
			w.Must(`system tick {}`)
		}
		w.Must(putTLD(`"add_grace_days": 1`)) // a later TLD of the name changes no event
		got := w.seenBy(personOf("reg-a", registry.ManagerRole), "domain.deleted", "host.deleted")
		w.expect("the registrar", got, "domain.deleted a.new", "host.deleted ns.a.new")
		for _, e := range got {
			if e.IsImport != isFollowing {
				t.Errorf("following: %v; %s is kept from webhooks: %v", isFollowing, e.Type, e.IsImport)
			}
		}
	}
}

func TestImportsAreMarked(t *testing.T) {
	w := newWorld(t)
	w.Must(`staff object_import {"objects": [{"kind": 1, "key": "moved.example", "roid": "D1-OLD", "sponsor": "reg-a", "expires_at_ms": 4102444800000}]}`)
	got := w.seenBy(personOf("reg-a", registry.ManagerRole))
	if w.expect("the registrar", got, "domain.imported moved.example"); len(got) == 1 && !got[0].IsImport {
		t.Error("the event would be sent")
	}
}

// typeCase is a history, and all its events of the kinds that it names.
type typeCase struct {
	name  string
	steps []string // commands, or "wait DAYS"
	want  string   // the events, with commas between them
}

// putTLD makes or changes the TLD "new", which does not renew automatically.
func putTLD(settings string) string {
	return fmt.Sprintf(`staff tld_put {"name": "new", "roid": "TNEW", "policy": {%s, "no_sacrificial_domain": true, "roid_suffix": "EX", "currency": "EUR",
		"min_period_years": 1, "max_period_years": 10, "redemption_days": 30, "pending_delete_days": 5, "max_name_servers": 13,
		"apex_servers": [{"name": "ns.provider.test"}], "soa_mname": "ns.provider.test", "soa_rname": "h.provider.test", "soa_refresh_seconds": 1,
		"soa_retry_seconds": 1, "soa_expire_seconds": 1, "soa_minimum_seconds": 1, "apex_ttl_seconds": 1, "delegation_ttl_seconds": 3600}}`, settings)
}

const (
	newRegistrar = `staff registrar_create {"id": "reg-n", "roid": "RN", "currency": "EUR", "tlds": ["new"]}`
	contactData  = `"postal": [{"type": "int", "name": "Jane", "city": "Bern", "country_code": "CH"}], "email": "jane@example.net"`
)

// transferSteps has reg-b ask reg-a for an object three times: it is rejected, cancels, and gets it.
func transferSteps(kind, key string) (steps []string) {
	for _, end := range []string{"reg-a %s_transfer_reject {%s}", "reg-b %s_transfer_cancel {%s}", "reg-a %s_transfer_approve {%s}"} {
		steps = append(steps, fmt.Sprintf(`reg-b %s_transfer_request {%s, "auth_proof": %s}`, kind, key, code), fmt.Sprintf(end, kind, key))
	}
	return steps
}

func casesOfObjects() []typeCase {
	const org = `reg-a org_create {"id": %q, "roid": %q, "roles": [{"type": "reseller"}], "postal": [{"type": "int", "name": "Shop", "city": "Bern", "country_code": "CH"}]}`
	return []typeCase{
		{"a domain that is kept", slices.Concat(
			[]string{create("reg-a", "a.example"), `reg-a domain_update {"name": "a.example", "add_statuses": ["clientHold"]}`, "wait 400"},
			transferSteps("domain", `"name": "a.example"`),
			[]string{`reg-b domain_delete {"name": "a.example"}`, `reg-b domain_restore_request {"name": "a.example"}`, `staff domain_server_restore {"name": "a.example"}`},
		), `domain.created a.example, domain.updated a.example, domain.renewed a.example, domain.transfer_requested a.example, domain.transfer_rejected a.example,
			domain.transfer_requested a.example, domain.transfer_cancelled a.example, domain.transfer_requested a.example, domain.transferred a.example,
			domain.deleted a.example, domain.restore_requested a.example, domain.restored a.example`},
		{"a domain that expires", []string{
			putTLD(`"expiry_grace_days": 20, "auction_days": 7`), newRegistrar, create("reg-n", "a.new"), "wait 367", "wait 21", "wait 31", "wait 6",
		}, "domain.created a.new, domain.expired a.new, domain.deleted a.new, domain.updated a.new, domain.purged a.new, auction.opened a.new"},
		{"a host", []string{
			`reg-a host_create {"name": "ns.host.test", "roid": "H1"}`, `reg-a host_update {"name": "ns.host.test", "add_statuses": ["clientUpdateProhibited"]}`,
			`reg-a host_delete {"name": "ns.host.test"}`,
		}, "host.created ns.host.test, host.updated ns.host.test, host.deleted ns.host.test"},
		{"a host that moves with its domain", append(
			[]string{create("reg-a", "a.example"), `reg-a host_create {"name": "ns.a.example", "roid": "H1", "addresses": ["CQkJCQ=="]}`},
			transferSteps("domain", `"name": "a.example"`)...,
		), "host.created ns.a.example, host.transferred ns.a.example"},
		{"a contact", slices.Concat(
			[]string{`reg-a contact_create {"id": "c-one", "auth_info": ` + code + `, ` + contactData + `}`, `reg-a contact_update {"id": "c-one", "email": "j@example.net"}`},
			transferSteps("contact", `"id": "c-one"`),
			[]string{`reg-b contact_delete {"id": "c-one"}`, `staff contact_erase {"id": "c-one"}`},
		), `contact.created c-one, contact.updated c-one, contact.transfer_requested c-one, contact.transfer_rejected c-one, contact.transfer_requested c-one,
			contact.transfer_cancelled c-one, contact.transfer_requested c-one, contact.transferred c-one, contact.deleted c-one, contact.erased c-one`},
		{"organisations", []string{
			fmt.Sprintf(org, "o-one", "O1"), `reg-a org_update {"id": "o-one", "email": "shop@example.net"}`, `reg-a org_delete {"id": "o-one"}`,
			fmt.Sprintf(org, "o-two", "O2"), `staff registrar_move {"id": "reg-a", "to": "reg-b"}`, "wait 1",
		}, "org.created o-one, org.updated o-one, org.deleted o-one, org.created o-two, org.transferred o-two"},
		{"an application", []string{
			putTLD(`"launch_phases": [{"phase": {"type": "landrush"}, "applications": true}]`), newRegistrar,
			`reg-n launch_application_create {"application_roid": "A1", "domain": {"name": "a.new", "roid": "D1", "launch_phase": {"type": "landrush"}}}`,
			`reg-n launch_application_update {"application_id": "A1-EX", "launch_phase": {"type": "landrush"}, "change": {"name": "a.new", "auth_info": ` + code + `}}`,
			`reg-n launch_application_delete {"application_id": "A1-EX", "launch_phase": {"type": "landrush"}, "name": "a.new"}`,
		}, "application.created a.newA1-EX, application.updated a.newA1-EX, application.deleted a.newA1-EX"},
	}
}

func casesOfStaff() []typeCase {
	const key = `{"id": "%032d", "role": %[1]d, "algorithm": 15, "public_key": "%[2]sQEBAQEBAQEBAQEBAQEBAQEBAQEBAQEBAQEBAQEBAQE="}`
	return []typeCase{
		{"an import of objects", []string{
			`staff object_import {"objects": [{"kind": 4, "key": "reg-old", "registrar": {"name": "Old", "currency": "EUR", "tlds": ["example"]}}]}`,
			`staff object_import {"objects": [{"kind": 3, "key": "c-one", "roid": "C1-OLD", "sponsor": "reg-a", "contact": {` + contactData + `}}]}`,
			`staff object_import {"objects": [{"kind": 2, "key": "ns.host.test", "roid": "H1-OLD", "sponsor": "reg-a"}]}`,
			`staff object_import {"objects": [{"kind": 1, "key": "a.example", "roid": "D1-OLD", "sponsor": "reg-a", "expires_at_ms": 4102444800000}]}`,
		}, "registrar.imported reg-old, contact.imported c-one, host.imported ns.host.test, domain.imported a.example"},
		{"an import of keys that changes the layout", []string{
			putTLD(`"signing": {"denial": 1, "algorithm": 15}`),
			`staff zone_key_import {"tld": "new", "keys": [` + fmt.Sprintf(key, registry.KeyKSK, "A") + `, ` + fmt.Sprintf(key, registry.KeyZSK, "B") + `]}`,
		}, "tld.created new, tld.imported new"},
		{"an import into a following TLD", []string{
			putTLD(`"add_grace_days": 1`), `staff import_follow {"tld": "new"}`, `staff import_run {"tld": "new", "run": 1, "as_of_ms": 1000}`,
		}, "tld.created new, tld.updated new, tld.imported new"},
		{"a TLD", []string{putTLD(`"add_grace_days": 1`), putTLD(`"add_grace_days": 2`), `staff tld_remove {"tld": "new"}`, "wait 1"},
			"tld.created new, tld.updated new, tld.deleted new"},
		{"a registrar", []string{putTLD(`"add_grace_days": 1`), newRegistrar, `staff registrar_update {"id": "reg-n", "name": "New"}`},
			"registrar.created reg-n, registrar.updated reg-n"},
		{"a payment", []string{`staff registrar_update {"id": "reg-a", "deposit_minor": 100}`}, "payment.booked 1"},
		{"a maintenance", []string{
			`staff maintenance_create {"roid": "M1", "item": {"systems": [{"name": "EPP", "impact": "full"}], "environment": "production", "start_ms": 4102444800000, "end_ms": 4102448400000}}`,
			`staff maintenance_cancel {"id": "M1-REG"}`,
		}, "maintenance.created M1-REG, maintenance.updated M1-REG"},
		{"a restore", []string{
			`offline numbers_raise {"periods": {"from_ms": 1000, "hours": 1}}`, `staff periods_resume {"in_hours": 2}`, `staff periods_resume {}`,
		}, "periods.held, periods.held, periods.resumed"},
		{"a case", []string{
			create("reg-a", "a.example"), `staff case_open {"id": "one", "type": "court", "names": ["a.example"]}`, `staff case_act {"id": "one", "lock": true}`, `staff case_close {"id": "one"}`,
		}, "case.opened one, case.updated one, case.closed one"},
		{"a proposal", []string{
			create("reg-a", "a.example"), `staff person_set {"name": "ann", "roles": [2, 5]}`, `staff approval_rules {"groups": [1, 2, 5, 6], "list_rows": 2, "money_minor": 100000}`,
			`staff domain_server_update {"name": "a.example", "add_statuses": ["serverHold"]}`, `staff approval_decide {"number": 1, "approve": false}`,
			`staff domain_server_update {"name": "a.example", "add_statuses": ["serverHold"]}`, `staff operator_revoke {"name": "staff"}`,
		}, "approval.requested 1, approval.decided 1, approval.requested 2, approval.lapsed 2"},
	}
}

// run does the steps, compares the events, and returns the types that it has seen.
func (c typeCase) run(t *testing.T) (types []string) {
	w := newWorld(t)
	for _, step := range c.steps {
		var days time.Duration
		if _, err := fmt.Sscanf(step, "wait %d", &days); err == nil {
			w.Pass(days * day)
		} else {
			w.Must(step)
		}
	}
	var want, kinds []string
	for event := range strings.SplitSeq(c.want, ",") {
		event = strings.TrimSpace(event)
		kind, _, _ := strings.Cut(event, ".")
		want, kinds = append(want, event), append(kinds, kind+".*")
	}
	got := w.seenBy(staff(), kinds...)
	w.expect("staff", got, want...)
	for _, e := range got {
		if types = append(types, e.Type); e.IsImport != strings.HasSuffix(e.Type, ".imported") {
			t.Errorf("%s is marked as an import: %v", e.Type, e.IsImport)
		}
	}
	return types
}

// TestEveryTypeIsDerived takes the meaning of each type from docs/reference/api.md.
func TestEveryTypeIsDerived(t *testing.T) {
	exceptions := map[string]string{
		"invoice.issued": "it needs a closed month, and TestInvoicesAreEventsInTheOrderOfTheLog derives it",
		"org.imported":   "the name was released, but no import brings organisations",
	}
	cases, ran := slices.Concat(casesOfObjects(), casesOfStaff()), 0
	var derived []string
	for _, c := range cases {
		t.Run(c.name, func(t *testing.T) { derived, ran = append(derived, c.run(t)...), ran+1 })
	}
	if ran < len(cases) { // some were not chosen, or have failed
		return
	}
	for _, name := range events.Types() {
		if reason, isDerived := exceptions[name], slices.Contains(derived, name); !isDerived && reason == "" {
			t.Errorf("no case derives %s", name)
		} else if isDerived && reason != "" {
			t.Errorf("a case derives %s, so it is no exception", name)
		}
	}
	if err := events.CheckTypes(derived, events.Types()); err != nil {
		t.Errorf("a derived type is not in Types: %v", err)
	}
}

func TestRestoreEndsCursorsAndRepeatsNoID(t *testing.T) {
	lost, restored := newWorld(t), newWorld(t) // the same log up to the backup
	lost.Must(create("reg-a", "kept.example"))
	restored.Must(create("reg-a", "kept.example"))
	lost.Must(create("reg-a", "lost1.example"))
	lost.Must(create("reg-a", "lost2.example"))
	restored.Must(`offline numbers_raise {"floor": 1000}`)
	restored.Must(create("reg-a", "new.example"))
	seen, now := lost.seenBy(staff()), restored.seenBy(staff())
	if seen[0].ID != now[0].ID || seen[2].Place != now[1].Place || seen[2].ID == now[1].ID {
		t.Errorf("ids before the restore %v, after it %v", seen, now)
	}
	for _, e := range seen {
		_, err := restored.placeOf(e.Cursor)
		if events.Gone(err) != "cursor_before_restore" {
			t.Fatalf("%s: %v", e.Cursor, err)
		}
		refusal, _ := errors.AsType[*registry.Error](err)
		if restored.start, err = restored.placeOf(refusal.Reason[strings.LastIndex(refusal.Reason, " ")+1:]); err != nil {
			t.Fatal(err)
		}
		restored.expect("a reader that follows the advice", restored.seenBy(staff()), "domain.created new.example")
	}
	for _, cursor := range []string{"x", "1-2-3", "000000000000-1-1", now[1].Cursor + "-1", now[1].Cursor[:13] + "999-0"} {
		if _, err := restored.placeOf(cursor); !errors.Is(err, registry.CodeParameterSyntax) {
			t.Errorf("the cursor %q: %v", cursor, err)
		}
	}
}

func packed(t *testing.T, records ...string) (rrs []byte) {
	for _, text := range records {
		rr, err := dns.NewRR(text)
		if err != nil {
			t.Fatal(err)
		}
		buffer := make([]byte, 512)
		n, err := dns.PackRR(rr, buffer, 0, nil, false)
		if err != nil {
			t.Fatal(err)
		}
		rrs = append(rrs, buffer[:n]...)
	}
	return rrs
}

func TestChangesOfAZone(t *testing.T) {
	w, serial := newWorld(t), uint32(100)
	publish := func(times int, owners ...store.OwnerRecords) {
		err := w.Store.Update(func(tx *store.Tx) error {
			for range times {
				serial++
				tx.Publish("example", serial, "", owners)
				tx.Keep()
			}
			return nil
		})
		if err != nil {
			t.Fatal(err)
		}
	}
	read := func(q events.ZoneQuery) (page *events.Page, err error) {
		q.TLD, q.MaxRead = "example", 100
		w.View(func(tx *store.ReadTx) { page, err = events.ReadZone(tx, q) })
		return page, err
	}
	const ns1, ns2, nsec = "a.example. 60 IN NS ns1.host.test.", "a.example. 60 IN NS ns2.host.test.", "a.example. 60 IN NSEC b.example. NS"
	publish(1, store.OwnerRecords{Owner: "a.example", RRs: packed(t, ns1)}, store.OwnerRecords{Owner: "b.example", RRs: packed(t, "b.example. 60 IN NS ns1.host.test.")})
	publish(1, store.OwnerRecords{Owner: "a.example", RRs: packed(t, ns1, nsec)})
	publish(1, store.OwnerRecords{Owner: "a.example", RRs: packed(t, ns2, nsec)})
	publish(1, store.OwnerRecords{Owner: "a.example"})
	var got []events.Event
	for q, more := (events.ZoneQuery{Limit: 1}), true; more; {
		page, err := read(q)
		if err != nil {
			t.Fatal(err)
		}
		got, q.After, more = append(got, page.Events...), page.Cursor, page.More
	}
	if w.expect("the zone", got, "zone.added a.example", "zone.added b.example", "zone.changed a.example", "zone.removed a.example"); t.Failed() {
		return
	}
	if d := got[2].Data; *d.Serial != 103 || !cmp.Equal(d.Before, []string{ns1}) || !cmp.Equal(d.Records, []string{ns2}) || got[2].Timestamp == "" {
		t.Errorf("the change: %+v", got[2])
	}
	if page, err := read(events.ZoneQuery{Serial: new(uint32(103)), Limit: 10}); err != nil || !cmp.Equal(page.Events, got[3:]) {
		t.Errorf("after serial 103: %+v, %v", page, err)
	}
	if _, err := w.placeOf(got[0].Cursor); !errors.Is(err, registry.CodeParameterSyntax) {
		t.Errorf("a zone's cursor in the registry's feed: %v", err)
	}
	publish(8192)
	if page, err := read(events.ZoneQuery{Serial: new(uint32(103)), Limit: 1}); err != nil || !cmp.Equal(page.Events, got[3:]) {
		t.Errorf("after serial 103, on the same day: %+v, %v", page, err)
	}
	if err := w.Store.Update(func(tx *store.Tx) error { tx.SetNow(tx.Now().AddDate(0, 0, 1)); tx.Keep(); return nil }); err != nil {
		t.Fatal(err)
	}
	publish(1)
	for _, q := range []events.ZoneQuery{{After: got[2].Cursor}, {Serial: new(uint32(101))}} {
		if _, err := read(q); events.Gone(err) != "cursor_too_old" {
			t.Errorf("%+v: %v", q, err)
		}
	}
}

func FuzzCursor(f *testing.F) {
	r := logtest.New(f)
	r.View(func(tx *store.ReadTx) { f.Add(events.Cursor(tx, registry.EventPlace{Index: 3, Count: 1})) })
	f.Fuzz(func(t *testing.T, cursor string) {
		_ = r.Store.View(func(tx *store.ReadTx) error {
			if place, err := events.PlaceOf(tx, cursor); err == nil {
				if again, err := events.PlaceOf(tx, events.Cursor(tx, place)); err != nil || again != place {
					t.Errorf("%q gives %v, and then %v, %v", cursor, place, again, err)
				}
			}
			return nil
		})
	})
}

func TestLastSponsorHearsOfTheErasureOfADeletedContact(t *testing.T) {
	w := newWorld(t)
	w.Must(`reg-a contact_create {"id": "c-one", "postal": [{"type": "int", "name": "Jane", "city": "Bern", "country_code": "CH"}], "email": "jane@example.net"}`)
	w.Must(`reg-a contact_delete {"id": "c-one"}`)
	w.Must(fmt.Sprintf(`staff contact_erase {"id": %q}`, w.seenBy(staff())[0].Data.ROID))
	w.Pass(time.Minute)
	w.expect("the sponsor", w.seenBy(personOf("reg-a", registry.TechnicalRole), "contact.erased"), "contact.erased c-one")
	w.expect("another registrar", w.seenBy(personOf("reg-b", registry.TechnicalRole)))
}

func TestPaymentsOfABankFileAreSent(t *testing.T) {
	w := newWorld(t)
	w.Must(fmt.Sprintf(`staff billing_import {"payments": [{"id": "AAAAAAAAAAAAAAAAAAAAAA==", "day": "2000-01-01", "currency": "EUR", "amount_minor": 500, "reference": "B1", "creditor_references": [%q]}]}`,
		registry.PaymentReference("reg-a")))
	if got := w.seenBy(staff(), "payment.*"); len(got) != 1 || got[0].IsImport || got[0].Data.Amount != "5.00" {
		t.Errorf("payments: %+v", got)
	}
}
