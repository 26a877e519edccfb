package visible_test

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"math"
	"reflect"
	"slices"
	"strings"
	"testing"

	"google.golang.org/protobuf/proto"

	"cadastre/fsm"
	"cadastre/fsm/fsmpb"
	"cadastre/query/history"
	"cadastre/query/visible"
	"cadastre/registry"
	"cadastre/store"
	"cadastre/test/logtest"
)

const quote = "ask Jane Quorvath"

// world has the contact jane of reg-a, who holds shop.other, and the name shop.example of reg-b.
type world struct {
	*logtest.Registry
	t *testing.T
}

func newWorld(t *testing.T) *world {
	w := &world{Registry: logtest.New(t), t: t}
	w.Must(`reg-a contact_create {"id": "jane", "email": "jane@mail.invalid",
		"postal": [{"type": "int", "name": "Jane Quorvath", "city": "Bern", "country_code": "CH"}]}`)
	w.Must(`reg-a domain_create {"name": "shop.other", "period_years": 1, "registrant": "jane"}`,
		`reg-b domain_create {"name": "shop.example", "period_years": 1}`)
	return w
}

// because sends a command of staff with a reason.
func (w *world) because(reason, line string) {
	w.t.Helper()
	command := w.Command(line)
	command.Reason = reason
	result, err := w.Propose(w.t.Context(), command)
	if err != nil || fsm.ResultError(result) != nil {
		w.t.Fatalf("%s: %v %v", line, err, result)
	}
}

func (w *world) as(person *registry.Person, read func(*store.ReadTx, *visible.View)) {
	w.View(func(tx *store.ReadTx) { read(tx, visible.NewViewer(w.t.Context(), person, w, "n1").In(tx)) })
}

func staff(name string, tlds ...registry.DomainName) *registry.Person {
	return &registry.Person{Name: name, Roles: registry.StaffRoles(), TLDs: tlds}
}

func managerOf(id registry.RegistrarID) *registry.Person {
	return &registry.Person{Name: "boss", Registrar: id, Roles: []registry.PersonRole{registry.ManagerRole}}
}

// addRecords adds one record of each kind, none of them about the TLD example. Their texts quote jane.
func (w *world) addRecords() {
	w.because(quote, `staff case_open {"id": "C-1", "type": "court", "names": ["shop.other"]}`)
	w.because(quote, `staff case_act {"id": "C-1", "lock": true}`)
	w.Must(`staff abuse_report_add {"name": "shop.other", "category": "spam", "details": "`+quote+`", "reporter": "`+quote+`"}`,
		`staff data_request_add {"id": "D-1", "requester": "`+quote+`", "subject": "shop.other", "purpose": "`+quote+`"}`,
		`staff note_add {"name": "shop.other", "text": "`+quote+`"}`)
	w.Must(fmt.Sprintf(`staff note_add {"name": %q, "text": %q}`, w.roid(), quote))
	proposed, err := proto.Marshal(w.Command(`staff contact_verify {"id": "jane", "check": {"reference": "` + quote + `"}}`))
	err = errors.Join(err, w.Store.Update(func(tx *store.Tx) error {
		tx.AddProposal(&registry.Proposal{
			Group: registry.ApproveUnlock, State: registry.ProposalWaits, Author: "staff", Reason: quote, At: tx.Now(), Command: proposed,
		}, 10)
		tx.PutWebhook(&registry.Webhook{Name: "shop", Registrar: "reg-a"})
		tx.PutApplication(&registry.Application{
			ID: "A1-EX", Domain: registry.Domain{Name: "new.other", TLD: "other", Provenance: registry.Provenance{Sponsor: "reg-a"}},
		})
		tx.PutBankPayment(store.BankPayment{Number: 1, State: store.BankWaiting, Day: tx.Now()})
		tx.PutLogins(&registry.Logins{Name: "tech", Registrar: "reg-a", APITokens: []registry.APIToken{{Label: "shop"}}})
		tx.PutPortalRequest(nil, &registry.PortalRequest{
			ID: "K7M2QX9ABC", Kind: registry.RequestErasure, State: registry.RequestWaiting, Contact: "jane", CreatedAt: tx.Now(),
			Address: "Quorvath@mail.invalid", Reason: quote,
		})
		tx.Keep()
		return nil
	}))
	if err != nil {
		w.t.Fatal(err)
	}
}

// roid returns that of shop.other.
func (w *world) roid() (roid registry.ROID) {
	w.View(func(tx *store.ReadTx) { roid = tx.ROIDsOf(registry.KindDomain, "shop.other")[0] })
	return roid
}

// records returns what the log of disclosures has about a reader.
func (w *world) records(reader string) (keys []string) {
	w.View(func(tx *store.ReadTx) {
		for _, d := range tx.Disclosures("", 0, 1000) {
			if d.Requester == reader {
				keys = append(keys, d.Key)
			}
		}
	})
	return keys
}

func found[T any](record T, isFound bool) []T {
	if !isFound {
		return nil
	}
	return []T{record}
}

func proposals(v *visible.View, f visible.ProposalFilter) (all []*visible.Proposal) {
	v.EachProposal(f, func(p *visible.Proposal) bool { all = append(all, p); return true })
	return all
}

// lists returns what each reader of a View gives of the records of addRecords.
func lists(tx *store.ReadTx, v *visible.View) map[string]any {
	hooks, _ := v.Webhooks(visible.WebhookFilter{WithRegistrars: true})
	payment, err := v.Payment(1)
	return map[string]any{
		"cases": slices.Collect(v.Cases(visible.CaseFilter{})), "open cases": slices.Collect(v.Cases(visible.CaseFilter{OnlyOpen: true})),
		"cases by prefix": slices.Collect(v.Cases(visible.CaseFilter{Prefix: "c-"})),
		"case":            found(v.Case("C-1")), "cases of a name": v.CasesOf("shop.other"),
		"abuse reports": slices.Collect(v.AbuseReports(false, "")),
		"data requests": slices.Collect(v.DataRequests(false)), "data request": found(v.DataRequest("D-1")),
		"site requests": slices.Collect(v.SiteRequests(registry.RequestStates()...)),
		"site request":  found(v.SiteRequest("K7M2QX9ABC")),
		"proposals":     proposals(v, visible.ProposalFilter{}), "proposal": found(v.Proposal(1)),
		"latest proposals": proposals(v, visible.ProposalFilter{NewestFirst: true}), "undecided proposals": slices.Collect(v.OldestUndecided(5)),
		"payments": slices.Collect(v.Payments(visible.PaymentFilter{})), "payment": found(payment, err == nil),
		"webhooks": hooks, "webhook": found(v.Webhook("reg-a", "shop")), "tokens": v.APITokens(),
		"launch applications": slices.Collect(v.LaunchApplications(visible.LaunchFilter{})), "launch application": found(v.LaunchApplication("A1-EX")),
		"launch applications by name": slices.Collect(v.LaunchApplications(visible.LaunchFilter{ByName: true, Prefix: "ne"})),
		"message":                     found(v.Message("reg-a", tx.PollQueue("reg-a").Head)),
	}
}

func TestEachListKnowsItsViewer(t *testing.T) {
	w := newWorld(t)
	w.addRecords()
	var all []string
	w.as(staff("ann"), func(tx *store.ReadTx, v *visible.View) { all = slices.Collect(maps.Keys(lists(tx, v))) })
	launch := []string{"launch applications", "launch application", "launch applications by name"}
	ofTLD := append([]string{"cases", "open cases", "cases by prefix", "case", "cases of a name",
		"proposals", "proposal", "latest proposals", "undecided proposals"}, launch...)
	for who, c := range map[string]struct {
		person *registry.Person
		sees   []string
	}{
		"staff of all TLDs":    {staff("ann"), all},
		"staff of the TLD":     {staff("ben", "other"), ofTLD},
		"staff of another TLD": {staff("eve", "example"), nil},
		"the registrar":        {managerOf("reg-a"), append([]string{"cases of a name", "webhooks", "webhook", "tokens", "message"}, launch...)},
		"another registrar":    {managerOf("reg-b"), nil},
		"an auction service":   {&registry.Person{Name: "bid", Roles: []registry.PersonRole{registry.AuctionRole}}, nil},
	} {
		w.as(c.person, func(tx *store.ReadTx, v *visible.View) {
			for name, list := range lists(tx, v) {
				if n := reflect.ValueOf(list).Len(); n > 0 != slices.Contains(c.sees, name) {
					t.Errorf("%s: the list %q has %d records", who, name, n)
				}
				for i := range reflect.ValueOf(list).Len() { // what a template or a careless format would print
					if printed := fmt.Sprintf("%+v", reflect.ValueOf(list).Index(i)); strings.Contains(printed, "Quorvath") {
						t.Errorf("%s: the list %q has personal data without a record: %s", who, name, printed)
					}
				}
			}
		})
		if records := w.records(c.person.Name); len(records) > 0 {
			t.Errorf("%s has read no text, but is on record for %q", who, records)
		}
	}
}

// reasonWriter writes a message as its reason.
type reasonWriter struct{}

func (reasonWriter) Message(_ *store.ReadTx, m *registry.PollMessage) (string, []byte, error) {
	return m.Change.Reason, []byte("<epp/>"), nil
}

// latestMessage reads the last message that reg-a has about a name or an id.
func latestMessage(tx *store.ReadTx, v *visible.View, key string) (text string, frame []byte) {
	tx.EachPollNumberBefore("reg-a", math.MaxUint64, func(number uint64) bool {
		m, _ := v.Message("reg-a", number)
		if m.Key == key {
			text, frame, _ = v.ReadMessage(m, reasonWriter{}) // that writer never fails
		}
		return m.Key != key
	})
	return text, frame
}

type noLeader struct{}

func (noLeader) Propose(context.Context, *fsmpb.Command) (*fsmpb.Result, error) {
	return nil, errors.New("no leader")
}

func TestEachTextIsOnRecord(t *testing.T) {
	w := newWorld(t)
	w.addRecords()
	roid := w.roid()
	report := func(v *visible.View) *visible.AbuseReport { return slices.Collect(v.AbuseReports(false, ""))[0] }
	for what, read := range map[string]func(*store.ReadTx, *visible.View) string{
		"case":         func(_ *store.ReadTx, v *visible.View) string { return v.Read(v.CasesOf("shop.other")[0].Reason) },
		"details":      func(_ *store.ReadTx, v *visible.View) string { return v.Read(report(v).Details) },
		"reporter":     func(_ *store.ReadTx, v *visible.View) string { return v.Read(report(v).Reporter) },
		"requester":    func(_ *store.ReadTx, v *visible.View) string { return v.Read(found(v.DataRequest("D-1"))[0].Requester) },
		"purpose":      func(_ *store.ReadTx, v *visible.View) string { return v.Read(found(v.DataRequest("D-1"))[0].Purpose) },
		"proposal":     func(_ *store.ReadTx, v *visible.View) string { return v.Read(found(v.Proposal(1))[0].Reason) },
		"note":         func(_ *store.ReadTx, v *visible.View) string { return v.Read(v.NotesOf("shop.other", 1)[0].Text) },
		"note-on-roid": func(_ *store.ReadTx, v *visible.View) string { return v.Read(v.NotesOf(string(roid), 1)[0].Text) },
		"version":      func(tx *store.ReadTx, v *visible.View) string { return v.Read(v.ReasonOf(tx.LastVersionOf(roid))) },
		"message": func(tx *store.ReadTx, v *visible.View) string {
			text, _ := latestMessage(tx, v, "shop.other")
			return text
		},
		"reference": func(_ *store.ReadTx, v *visible.View) string {
			_, body := v.Proposed(found(v.Proposal(1))[0])
			return body.(*fsmpb.ContactVerify).GetCheck().GetReference()
		},
		"fact": func(tx *store.ReadTx, v *visible.View) string {
			return factOf(v.FactsOf(tx.LastVersionOf(store.CaseROID("C-1")), store.CaseROID("C-1"), history.Look{}), "reason")
		},
	} {
		w.View(func(tx *store.ReadTx) {
			if text := read(tx, visible.NewViewer(t.Context(), staff(what), noLeader{}, "n1").In(tx)); text != history.WithheldText {
				t.Errorf("%s: without a record it reads %q", what, text)
			}
		})
		w.as(staff(what), func(tx *store.ReadTx, v *visible.View) {
			if text := read(tx, v); text != quote {
				t.Errorf("%s: it reads %q", what, text)
			}
		})
		if records := w.records(what); !slices.Equal(records, []string{"jane"}) {
			t.Errorf("%s: the reader is on record for %q, want jane", what, records)
		}
	}
}

func TestMessageAboutAContactIsOnRecordForStaffOnly(t *testing.T) {
	w := newWorld(t)
	w.because("mail bounces", `staff contact_verification_request {"id": "jane", "fields": ["email"]}`)
	for person, want := range map[*registry.Person][]string{staff("ann"): {"jane"}, managerOf("reg-a"): nil} {
		w.as(person, func(tx *store.ReadTx, v *visible.View) {
			if text, frame := latestMessage(tx, v, "jane"); text != "mail bounces" || frame == nil != (person.Registrar == "") {
				t.Errorf("%s reads %q and the frame %q", person.Name, text, frame)
			}
		})
		if records := w.records(person.Name); !slices.Equal(records, want) {
			t.Errorf("%s is on record for %q, want %q", person.Name, records, want)
		}
	}
}

func factOf(facts history.Facts, name string) string {
	for _, f := range facts {
		if f.Name == name {
			return f.Value
		}
	}
	return ""
}

func TestHiddenCaseIsNotNamed(t *testing.T) {
	w := newWorld(t)
	const id = "file-55.example" // which staff of that TLD may ask the history for
	w.Must(`staff case_open {"id": "`+id+`", "type": "court", "secret": true, "names": ["shop.example", "shop.other"]}`,
		`staff case_open {"id": "known", "type": "udrp", "names": ["shop.example"]}`)
	w.because("an inquiry", `staff case_act {"id": "`+id+`", "lock": true}`)
	for person, sees := range map[*registry.Person]bool{
		staff("ann"): true, staff("ben", "example", "other"): true, staff("eve", "example"): false, managerOf("reg-b"): false,
	} {
		w.as(person, func(tx *store.ReadTx, v *visible.View) {
			_, roid, facts, err := v.Present(registry.KindDomain, "shop.example", history.Look{})
			if err != nil || !strings.HasSuffix(factOf(facts, "cases"), "known") {
				t.Fatalf("%s reads %v, %v", person.Name, facts, err)
			}
			for where, shows := range map[string]bool{
				"the facts of a name": strings.Contains(fmt.Sprint(facts), id),
				"a search":            len(slices.Collect(v.Cases(visible.CaseFilter{Prefix: "FILE"}))) > 0,
				"history by its id":   len(v.Objects(id)) > 0,
				"history by its ROID": len(v.Objects(string(store.CaseROID(id)))) > 0,
				"a name's history":    v.Read(v.ReasonOf(tx.LastVersionOf(roid))) == "an inquiry",
			} {
				if shows != sees {
					t.Errorf("%s: the secret case shows in %s: %t, want %t", person.Name, where, shows, sees)
				}
			}
		})
	}
}

func TestPageOfProposalsCountsTheHiddenOnes(t *testing.T) {
	w := newWorld(t)
	w.addRecords()
	w.as(staff("eve", "example"), func(_ *store.ReadTx, v *visible.View) {
		next := v.EachProposal(visible.ProposalFilter{MaxRead: 1}, func(p *visible.Proposal) bool {
			t.Errorf("proposal %d is shown", p.Number)
			return true
		})
		if next != 1 {
			t.Errorf("the next page begins after %d, want 1", next)
		}
	})
}

func TestOnlySupportAndFinanceReadPayers(t *testing.T) {
	w := newWorld(t)
	proposed, err := proto.Marshal(w.Command(`staff billing_import {"payments": [{"payer": "Jo", "text": "rent"}]}`))
	err = errors.Join(err, w.Store.Update(func(tx *store.Tx) error {
		tx.PutBankPayment(store.BankPayment{Number: 1, State: store.BankWaiting, Day: tx.Now(), Payer: "Jo", Text: "rent"})
		tx.AddProposal(&registry.Proposal{Group: registry.ApproveUnlock, State: registry.ProposalWaits, Author: "staff", At: tx.Now(), Command: proposed}, 10)
		tx.Keep()
		return nil
	}))
	if err != nil {
		t.Fatal(err)
	}
	for role, want := range map[registry.PersonRole]string{registry.ViewerRole: "", registry.SupportRole: "Jorent", registry.FinanceRole: "Jorent"} {
		w.as(&registry.Person{Name: "somebody", Roles: []registry.PersonRole{role}}, func(_ *store.ReadTx, v *visible.View) {
			booked, err := v.Payment(1)
			proposal, found := v.Proposal(1)
			if err != nil || !found {
				t.Fatalf("%s lacks the payment or the proposal: %v", role, err)
			}
			_, body := v.Proposed(proposal)
			waiting := body.(*fsmpb.BillingImport).GetPayments()[0]
			if booked.Payer+booked.Text != want || waiting.GetPayer()+waiting.GetText() != want {
				t.Errorf("%s reads %+v and %v", role, booked, waiting)
			}
		})
	}
}
