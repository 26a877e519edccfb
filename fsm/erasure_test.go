package fsm_test

import (
	"context"
	"encoding/base64"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"cadastre/fsm"
	"cadastre/fsm/fsmpb"
	"cadastre/fsm/privacy"
	"cadastre/query/check"
	"cadastre/registry"
	"cadastre/store"
)

// janeJSON has "mrk" in every personal field.
const janeJSON = `{"id": "jane", "postal": [{"type": "int", "name": "Mrkfirst Mrklast", "organization": "Mrkfirm", "street": ["1 Mrkstreet"],
	"city": "Mrkcity", "state_province": "Mrkstate", "postal_code": "MRK-123", "country_code": "NO"}],
	"voice": {"number": "+47.90807060"}, "email": "mrkmail@host.test", "auth_info": $AUTH}`

// because sends a command with a reason, which must succeed.
func (w *world) because(reason, actor, verb, body string) *fsmpb.Result {
	w.t.Helper()
	command := w.command(actor, verb, strings.ReplaceAll(body, "$AUTH", proofJSON()))
	command.Reason = reason
	result := w.apply(command)
	if err := fsm.ResultError(result); err != nil {
		w.t.Fatalf("%s %s: %v", verb, body, err)
	}
	return result
}

// rowsWith returns the rows that hold the text, in any case.
func (w *world) rowsWith(text string) (rows []string) {
	w.view(func(tx *store.ReadTx) {
		tx.EachRow(func(key string, value []byte) {
			if row := key + string(value); strings.Contains(strings.ToLower(row), strings.ToLower(text)) {
				rows = append(rows, fmt.Sprintf("table %#x: %q", key[0], row))
			}
		})
	})
	return rows
}

func (w *world) requireNoRowWith(texts ...string) {
	w.t.Helper()
	for _, text := range texts {
		for _, row := range w.rowsWith(text) {
			w.t.Errorf("%q is left in %s", text, row)
		}
	}
}

func (w *world) requireRowWith(texts ...string) {
	w.t.Helper()
	for _, text := range texts {
		if len(w.rowsWith(text)) == 0 {
			w.t.Errorf("%q is in no row", text)
		}
	}
}

func (w *world) requireRefusal(line, why string) {
	w.t.Helper()
	if answer := w.run(line); !strings.Contains(answer, why) {
		w.t.Errorf("%s: %s, want a refusal with %q", line, answer, why)
	}
}

func (w *world) passDays(days int) {
	w.now = w.now.AddDate(0, 0, days)
	w.tickAll()
}

// requireSound runs `cadastre check`, and replays the log in batches of several sizes: a rewritten
// version must read the same whether or not it is on disk yet.
func (w *world) requireSound() {
	w.t.Helper()
	var hash []byte
	w.view(func(tx *store.ReadTx) {
		hash = tx.StateHash()
		report := func(p check.Problem) { w.t.Errorf("check: %s", p) }
		if err := check.Run(context.Background(), tx, check.Options{Skip: []check.Part{check.PartZones}}, report); err != nil {
			w.t.Fatal(err)
		}
	})
	for _, size := range []int{3, len(w.log)} {
		st, err := store.Open(store.InMemory)
		if err != nil {
			w.t.Fatal(err)
		}
		machine := fsm.New(st)
		for batch := range slices.Chunk(w.log, size) {
			machine.Apply(batch)
		}
		(&world{t: w.t, store: st}).view(func(tx *store.ReadTx) {
			if !slices.Equal(hash, tx.StateHash()) {
				w.t.Errorf("the log gives another state in batches of %d entries", size)
			}
		})
		if err := st.Close(); err != nil {
			w.t.Fatal(err)
		}
	}
}

func newJaneWorld(t *testing.T, level uint32, tld string) *world {
	w := newWorldAt(t, level)
	w.must(`operator tld_put ` + tld)
	for _, id := range []string{"a", "b"} {
		w.must(fmt.Sprintf(`operator registrar_create {"id": "reg-%s", "roid": "R%[1]s", "currency": "EUR", "tlds": ["example"], "opening_deposit_minor": 10000000}`, id))
	}
	w.must(`reg-a contact_create ` + janeJSON)
	w.must(`reg-a contact_create @contact.json`)
	w.must(`reg-b contact_create {"id": "c-two", "postal": [{"type": "int", "name": "B", "city": "C", "country_code": "CH"}], "email": "a@b"}`)
	return w
}

// quoteJaneEverywhere uses the contact in each way that leaves a record, and leaves it unused.
func (w *world) quoteJaneEverywhere() {
	w.t.Helper()
	const quote = "Ms Mrklast of mrkcity, tel. 90807060"
	w.passDays(2) // sunrise
	mark := base64.StdEncoding.EncodeToString([]byte("<mark:mark><mark:name>Mrkfirst Mrklast</mark:name></mark:mark>"))
	application := w.because("", "reg-a", "launch_application_create", `{"application_roid": "A1", "codes": [{"mark": "`+mark+`"}],
		"domain": {"name": "applied.example", "roid": "DA1", "registrant": "jane", "launch_phase": {"type": "sunrise"}}}`).GetApplicationId()
	w.because(quote, "operator", "launch_application_decide", fmt.Sprintf(`{"application_id": %q, "status": %d}`, application, registry.ApplicationRejected))
	w.passDays(120) // open
	update := w.command("reg-a", "contact_update", `{"id": "jane", "email": "mrkother@host.test"}`)
	update.Cltrid = "for Ms Mrklast"
	w.apply(update)
	w.because(quote, "operator", "contact_server_update", `{"id": "jane", "add_statuses": ["serverTransferProhibited"]}`)
	w.because(quote, "operator", "contact_disclose", `{"id": "jane"}`)
	w.must(`reg-a org_create {"id": "resale", "roles": [{"type": "reseller"}], "contacts": [{"type": "admin", "id": "jane"}]}`)
	w.because(quote, "operator", "org_server_update", `{"id": "resale", "add_statuses": ["serverUpdateProhibited"]}`)
	w.must(`reg-a org_delete {"id": "resale"}`)
	for _, name := range []string{"restored", "moved", "disputed"} {
		w.must(`reg-a domain_create {"name": "` + name + `.example", "registrant": "jane", "auth_info": $AUTH}`)
	}
	w.must(`reg-a host_create {"name": "ns.moved.example", "addresses": ["wAACAQ=="]}`)
	for name, text := range map[string]string{"JANE": "mrkfree: she is ill", "restored.example": quote, "reg-a": "complaint by mrkmail@host.test"} {
		w.must(fmt.Sprintf(`operator note_add {"name": %q, "text": %q}`, name, text))
	}
	w.passDays(10)
	w.must(`reg-a domain_delete {"name": "restored.example"}`)
	w.must(`reg-a domain_restore_request {"name": "restored.example"}`)
	w.must(fmt.Sprintf(`reg-a domain_restore_report {"name": "restored.example", "pre_data": "Mrklast, mrkspelling", "post_data": %[1]q, "reason": %[1]q,
		"statements": [%[1]q, "true"], "other": %[1]q, "deleted_at_ms": %[2]d, "restored_at_ms": %[2]d}`, quote, w.now.UnixMilli()))
	w.because(quote, "operator", "case_open", `{"id": "UDRP-1", "type": "udrp", "names": ["disputed.example"]}`)
	w.because(quote, "operator", "case_act", `{"id": "UDRP-1", "lock": true}`)
	w.because(quote, "operator", "case_close", `{"id": "UDRP-1"}`)
	w.must(`operator approval_rules {"groups": [3]}`)
	proposal := w.because(quote, "operator", "domain_server_transfer", `{"name": "moved.example", "to": "reg-b"}`).GetProposal()
	w.because(quote, "as-ann", "approval_decide", fmt.Sprintf(`{"number": %d, "approve": true}`, proposal))
	w.must(`operator approval_rules {}`)
	w.passDays(1)
	w.must(`reg-b domain_update {"name": "moved.example", "registrant": "c-two"}`) // the copy goes
	w.must(`reg-a domain_update {"name": "restored.example", "registrant": "c-one"}`)
	w.must(`reg-a domain_update {"name": "disputed.example", "registrant": "c-one"}`)
}

func (w *world) roidOf(id registry.ContactID) (roid registry.ROID) {
	w.view(func(tx *store.ReadTx) { roid = tx.ROIDsOf(registry.KindContact, id.Key())[0] })
	return roid
}

// TestErasureLeavesNoMarker also erases what level 5 wrote, which has none of the indexes.
func TestErasureLeavesNoMarker(t *testing.T) {
	for _, level := range []uint32{5, registry.MaxFeatureLevel} {
		t.Run(fmt.Sprint("written at level ", level), func(t *testing.T) {
			w := newJaneWorld(t, level, `@tld_launch.json {"contacts_at_transfer": 2}`)
			w.quoteJaneEverywhere()
			w.must(`operator note_add {"name": "unrelated.example", "text": "the Mrkcity office"}`)
			w.must(fmt.Sprintf(`operator feature_level_raise {"level": %d}`, registry.MaxFeatureLevel))
			w.tickAll()
			roid, ledger := w.roidOf("jane"), w.ledger()
			var kinds []store.QuoteKind
			w.view(func(tx *store.ReadTx) {
				privacy.EachQuote(fsm.Rules(), tx, roid, noOtherContact, func(q *store.Quote) bool { kinds = append(kinds, q.Kind); return true })
			})
			for _, kind := range []store.QuoteKind{store.QuoteNote, store.QuoteReason, store.QuoteRestoreReport, store.QuoteApplication,
				store.QuoteMessage, store.QuoteProposal, store.QuoteCase, store.QuoteDisclosure} {
				if !slices.Contains(kinds, kind) {
					t.Errorf("no %s is found that quotes the contact", kind)
				}
			}
			// The tick shares the entry of the order, whose own reason is not written yet.
			erase := w.command("operator", "contact_erase", `{"id": "JANE"}`)
			erase.Reason = "Mrkfirst Mrklast asked for it"
			w.apply(erase, w.command("system", "tick", "{}"))
			w.tickAll()
			if rows := w.rowsWith("mrk"); len(rows) != 1 || !strings.Contains(rows[0], "the Mrkcity office") {
				t.Errorf("only the note about another name may have a marker, but these rows do:\n%s", strings.Join(rows, "\n"))
			}
			w.requireNoRowWith("90807060")
			w.requireRowWith("[erased] asked for it", "complaint by [erased]", "a. person")
			if w.shownRows = 0; w.ledger() != ledger {
				t.Error("the ledger has changed")
			}
			w.requireRefusal(`operator! contact_erase {"id": "jane"}`, "erased already")
			w.requireSound()
		})
	}
}

func TestErasureOfFormerValues(t *testing.T) {
	w := newJaneWorld(t, registry.MaxFeatureLevel, `@tld.json`)
	w.must(`reg-a domain_create {"name": "one.example", "registrant": "jane"}`)
	w.requireRefusal(`operator! contact_erase {"id": "jane"}`, "one.example uses the contact")
	w.requireRefusal(`operator! contact_erase {"id": "jane", "former": true}`, "no former values")
	w.requireRefusal(`operator contact_erase {"id": "jane", "former": true}`, "say why")
	w.must(`operator note_add {"name": "jane", "text": "Mrklast reads mrkmail@host.test"}`)
	for i := range 250 { // more than one search covers
		w.must(fmt.Sprintf(`reg-a contact_update {"id": "jane", "email": "mrkmail%d@host.test"}`, i))
	}
	w.must(`operator note_add {"name": "one.example", "text": "bounces: mrkmail249@host.test"}`)
	w.must(`reg-a contact_update {"id": "jane", "email": "present@host.test"}`)
	w.must(`operator! case_open {"id": "C-1", "type": "udrp", "names": ["another.example", "one.example"]}`)
	w.requireRefusal(`operator! contact_erase {"id": "jane", "former": true}`, "one.example uses or used the contact jane and is in an open case")
	w.must(`operator! case_close {"id": "C-1"}`)
	w.must(`operator approval_rules {"groups": [3]}`)
	proposal := w.because("asked", "operator", "contact_erase", `{"id": "jane", "former": true}`).GetProposal()
	w.tickAll()
	w.requireRowWith("mrkmail@")
	w.must(fmt.Sprintf(`as-ann approval_decide {"number": %d, "approve": true}`, proposal))
	w.tickAll()
	w.requireNoRowWith("mrkmail")
	w.requireRowWith("mrklast reads [erased]", "present@host.test")
	roid := w.roidOf("jane")
	w.view(func(tx *store.ReadTx) {
		if first := tx.FirstVersionOf(roid); first.Contact().Postal[0].Name != "Mrkfirst Mrklast" || !first.IsErased || first.Actor != "reg-a" {
			t.Errorf("the first version must keep the name, which has not changed, and its author: %+v", first.Contact())
		}
	})
	w.requireSound()
}

func TestErasureOfAReusedID(t *testing.T) {
	w := newJaneWorld(t, registry.MaxFeatureLevel, `@tld.json`)
	roid := w.roidOf("jane")
	w.must(`reg-a contact_delete {"id": "jane"}`)
	w.passDays(1)
	w.must(`reg-b contact_create {"id": "jane", "postal": [{"type": "int", "name": "Jane Other", "city": "C", "country_code": "CH"}], "email": "a@b"}`)
	w.must(`operator note_add {"name": "jane", "text": "about the second"}`)
	w.requireRefusal(`operator! contact_erase {"id": "jane"}`, "name one by its ROID")
	w.requireRefusal(`operator! contact_erase {"id": "nobody"}`, "no contact ever had")
	w.must(fmt.Sprintf(`operator! contact_erase {"id": %q}`, roid))
	w.tickAll()
	w.requireNoRowWith("mrk")
	w.requireRowWith("about the second")
	w.must(`reg-b domain_create {"name": "one.example", "registrant": "jane"}`)
	w.requireSound()
}

func TestErasureIsDoneInBoundedSteps(t *testing.T) {
	w := newJaneWorld(t, registry.MaxFeatureLevel, `@tld.json`)
	var commands []*fsmpb.Command
	for i := range 300 {
		commands = append(commands, w.command("reg-a", "domain_create", fmt.Sprintf(`{"name": "d%d.example", "registrant": "jane"}`, i)),
			w.command("operator", "note_add", fmt.Sprintf(`{"name": "d%d.example", "text": "mrkmail@host.test"}`, i)))
	}
	w.apply(commands...)
	w.must(`reg-a contact_update {"id": "jane", "email": "present@host.test"}`)
	w.must(`operator! contact_erase {"id": "jane", "former": true}`)
	w.tick()
	if left := len(w.rowsWith("mrkmail")); left < 200 || left > 300 {
		t.Errorf("%d of 301 rows have the address after one tick, want that it began and did a small part", left)
	}
	w.tickAll()
	w.requireNoRowWith("mrkmail")
}

// TestErasureRepeatedInAnOlderState plays the restore of a backup in which the contact is in use,
// and a case about its name is open.
func TestErasureRepeatedInAnOlderState(t *testing.T) {
	for _, former := range []bool{false, true} {
		w, restored := newJaneWorld(t, registry.MaxFeatureLevel, `@tld.json`), newJaneWorld(t, registry.MaxFeatureLevel, `@tld.json`)
		for _, both := range []*world{w, restored} {
			both.must(`reg-a domain_create {"name": "one.example", "registrant": "jane"}`)
			both.because("about mrkmail@host.test", "operator", "case_open", `{"id": "C-1", "type": "udrp", "names": ["one.example"]}`)
		}
		w.must(`operator! case_close {"id": "C-1"}`)
		w.must(`reg-a contact_update {"id": "jane", "email": "present@host.test"}`)
		w.must(`reg-a domain_update {"name": "one.example", "registrant": "c-one"}`)
		w.must(fmt.Sprintf(`operator! contact_erase {"id": "jane", "former": %t}`, former))
		w.view(func(tx *store.ReadTx) {
			repeat := &fsmpb.ErasureRepeat{Erasure: privacy.ErasureToProto(&tx.Erasures()[0])}
			result := restored.apply(&fsmpb.Command{Actor: &fsmpb.Actor{Kind: fsmpb.ActorKind_ACTOR_KIND_OFFLINE}, Body: &fsmpb.Command_ErasureRepeat{ErasureRepeat: repeat}})
			if err := fsm.ResultError(result); err != nil {
				t.Fatal(err)
			}
		})
		restored.tickAll()
		restored.requireNoRowWith(map[bool]string{false: "mrk", true: "mrkmail"}[former])
		restored.view(func(tx *store.ReadTx) {
			c, found := tx.Contact("jane")
			if !found || c.Email != registry.ErasedEmail || (c.Postal[0].Name == registry.ErasedText) == former {
				t.Errorf("former %t: the holder of the name is %+v", former, c)
			}
			if m, found := tx.PollMessage("reg-a", 1); !found || m.Change.Cause != registry.CauseErasedAgain {
				t.Errorf("the registrar is told %+v", m)
			}
			if need := tx.ScrubNeed(0); !need.IsDue {
				t.Errorf("the files of the backup are to be scrubbed at once: %+v", need)
			}
		})
		restored.requireSound()
	}
}

func (w *world) hasContact(id registry.ContactID) (found bool) {
	w.view(func(tx *store.ReadTx) { found = tx.HasContact(id) })
	return found
}

func (w *world) unusedNotices() (ids []string) {
	w.view(func(tx *store.ReadTx) {
		for queue, n := tx.PollQueue("reg-a"), uint64(0); n < queue.Count; n++ {
			if m, _ := tx.PollMessage("reg-a", queue.Head+n); m.Kind == registry.PollUnusedContact {
				ids = append(ids, m.Key+" "+m.ActAt.Format(time.DateOnly))
			}
		}
	})
	return ids
}

func TestRetentionOfUnusedContacts(t *testing.T) {
	w := newJaneWorld(t, registry.MaxFeatureLevel, `@tld.json`) // on 1 January 2000
	w.must(`reg-a domain_create {"name": "one.example", "registrant": "jane", "period_years": 5}`)
	w.must(`reg-b contact_update {"id": "c-two", "add_statuses": ["clientDeleteProhibited"]}`)
	w.requireRefusal(`operator retention_set {"unused_contacts": "6m"}`, "such as 180d")
	w.must(`operator retention_set {"unused_contacts": "100d"}`)
	expect := func(days int, jane, other bool, notices ...string) {
		t.Helper()
		w.passDays(days)
		if w.hasContact("jane") != jane || w.hasContact("c-one") != other || !w.hasContact("c-two") || !slices.Equal(w.unusedNotices(), notices) {
			t.Fatalf("on %s: jane %t, c-one %t, notices %q", w.now.Format(time.DateOnly), w.hasContact("jane"), w.hasContact("c-one"), w.unusedNotices())
		}
	}
	expect(69, true, true)
	expect(1, true, true, "c-one 2000-04-10")
	w.must(`reg-a domain_update {"name": "one.example", "registrant": "c-one"}`) // used for a moment, on day 70
	w.must(`reg-a domain_update {"name": "one.example", "registrant": "jane"}`)
	expect(69, true, true, "c-one 2000-04-10")
	notices := []string{"c-one 2000-04-10", "c-one 2000-06-19"}
	expect(1, true, true, notices...)
	w.must(`operator! freeze {"on": true}`) // its five days do not count
	expect(5, true, true, notices...)
	w.must(`operator! freeze {"on": false}`)
	expect(29, true, true, notices...)
	expect(1, true, false, notices...)
	w.requireRowWith("a. person") // the history has its own period
	w.requireSound()
}

func TestRetentionOfHistoryAndLogs(t *testing.T) {
	w := newJaneWorld(t, registry.MaxFeatureLevel, `@tld.json`)
	w.must(`reg-a domain_create {"name": "one.example", "registrant": "jane", "period_years": 10}`)
	w.because("mrkmail@host.test bounces", "operator", "domain_server_update", `{"name": "one.example", "add_statuses": ["serverHold"]}`)
	w.because("an old look", "operator", "contact_disclose", `{"id": "c-one"}`)
	w.must(`reg-a contact_update {"id": "jane", "email": "second@host.test"}`)
	w.passDays(100)
	w.must(`reg-a domain_update {"name": "one.example", "registrant": "c-one"}`)
	w.must(`reg-a contact_delete {"id": "jane"}`)
	w.must(`operator! contact_disclose {"id": "c-one"}`)
	periods := registry.Retention{History: registry.RetentionPeriod{Days: 100}, DisclosureLog: registry.RetentionPeriod{Days: 100}, Messages: registry.RetentionPeriod{Days: 100}}
	count := func(want store.OldData) {
		t.Helper()
		w.view(func(tx *store.ReadTx) {
			if got := tx.CountOldData(&periods, func() bool { return true }); got != want {
				t.Errorf("a dry run counts %+v, want %+v", got, want)
			}
		})
	}
	count(store.OldData{ContactsWithOldVersions: 1, Disclosures: 1, Messages: 2})
	w.must(`operator retention_set {"history": "100d", "messages": "100d"}`)
	w.must(`operator retention_set {"disclosure_log": "100d"}`)
	w.tickAll()
	count(store.OldData{})
	w.requireNoRowWith("mrkmail")
	w.passDays(99)
	w.requireRowWith("second@host.test", "mrklast")
	w.view(func(tx *store.ReadTx) {
		if tx.Retention() != periods || len(tx.Disclosures("", 0, 9)) != 1 || tx.PollQueue("reg-a").Count != 0 {
			t.Errorf("periods %+v, disclosures %+v, queue %+v", tx.Retention(), tx.Disclosures("", 0, 9), tx.PollQueue("reg-a"))
		}
	})
	w.must(`operator! case_open {"id": "C-1", "type": "udrp", "names": ["one.example"]}`)
	w.passDays(1)
	w.requireRowWith("mrklast")
	w.must(`operator! case_close {"id": "C-1"}`)
	w.passDays(1)
	w.requireNoRowWith("mrk", "second@host.test")
	w.requireRowWith("a. person")
	w.requireSound()
}

// A restore adds entries of its own, so the placeholders of one repeated erasure can stand later in the log than the next erasure did.
func TestTwoErasuresOfOneContactAreRepeated(t *testing.T) {
	w, restored := newJaneWorld(t, registry.MaxFeatureLevel, `@tld.json`), newJaneWorld(t, registry.MaxFeatureLevel, `@tld.json`)
	w.must(`reg-a contact_update {"id": "jane", "email": "present@host.test"}`)
	w.must(`operator! contact_erase {"id": "jane", "former": true}`)
	w.must(`operator! contact_erase {"id": "jane"}`)
	repeat := func(e *fsmpb.Erasure) {
		body := &fsmpb.Command_ErasureRepeat{ErasureRepeat: &fsmpb.ErasureRepeat{Erasure: e}}
		if err := fsm.ResultError(restored.apply(&fsmpb.Command{Actor: &fsmpb.Actor{Kind: fsmpb.ActorKind_ACTOR_KIND_OFFLINE}, Body: body})); err != nil {
			t.Fatal(err)
		}
	}
	for range 10 {
		repeat(nil)
	}
	w.view(func(tx *store.ReadTx) {
		for _, e := range tx.Erasures() {
			repeat(privacy.ErasureToProto(&e))
		}
	})
	restored.tickAll()
	restored.requireNoRowWith("mrk")
	restored.requireSound()
}

func noOtherContact(registry.ContactID) bool { return false }
