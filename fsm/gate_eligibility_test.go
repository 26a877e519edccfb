package fsm_test

import (
	"fmt"
	"strings"
	"testing"

	"cadastre/fsm"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

// TestRegistrantsAreCountedInSteps changes names on both sides of the cursor while ticks count them.
func TestRegistrantsAreCountedInSteps(t *testing.T) {
	w := newWorld(t)
	w.must(`operator tld_put @tld.json`)
	w.must(`operator registrar_create {"id": "reg-a", "roid": "RA", "currency": "EUR", "tlds": ["example"], "opening_deposit_minor": 100000000}`)
	w.must(`reg-a contact_create @contact.json`)
	var creates []*fsmpb.Command
	for i := range 2100 {
		creates = append(creates, w.command("reg-a", "domain_create", fmt.Sprintf(`{"name": "n%04d.example", "registrant": "c-one"}`, i)))
	}
	for from := 0; from < len(creates); from += 100 {
		w.apply(creates[from : from+100]...)
	}
	w.must(`operator tld_put @tld.json {"max_domains_per_registrant": 2101, "required_fields": ["voice"]}`)
	w.must(`reg-a domain_delete {"name": "n0001.example"}`)
	w.must(`reg-a domain_delete {"name": "n2001.example"}`)
	w.must(`reg-a contact_update {"id": "c-one", "identity": {"type": "tax", "country": "CH", "number": "1"}}`)
	w.must(`reg-a domain_create {"name": "early.example", "registrant": "c-one"}`)
	w.must(`reg-a domain_create {"name": "ultimate.example", "registrant": "c-one"}`)
	for hasWork := true; hasWork; {
		w.must(`system tick {}`)
		w.view(func(tx *store.ReadTx) { _, hasWork = tx.FirstTask(store.TaskRegistrantCounts) })
	}
	w.must(`reg-a domain_create {"name": "last.example", "registrant": "c-one"}`)
	w.wantAnswer(`reg-a domain_create {"name": "more.example", "registrant": "c-one"}`, "at most 2101 names")
	w.wantAnswer(`reg-a contact_update {"id": "c-one", "voice": {}}`, "needs the field voice")
	w.view(func(tx *store.ReadTx) {
		tx.VerifyCounters(func() bool { return true }, func(m store.CounterMismatch) { t.Errorf("%+v", m) })
	})
}

func TestTooManyPatterns(t *testing.T) {
	w := newWorld(t)
	w.must(`operator tld_put @tld.json {"reserved_labels": ["??"]}`)
	load := func(from, to int) string {
		var labels []string
		for i := from; i < to; i++ {
			labels = append(labels, fmt.Sprintf(`"p%d*"`, i))
		}
		return `operator reserved_load {"tld": "example", "labels": [` + strings.Join(labels, ",") + `]}`
	}
	for from := 0; from < 1500; from += 500 {
		w.must(load(from, from+500))
	}
	w.wantAnswer(load(1500, 2000), "2001 patterns, and a TLD has at most 2000")
	w.must(load(1500, 1999))
	w.must(load(0, 500))
	w.wantAnswer(`operator tld_put @tld.json {"reserved_labels": ["?", "??"]}`, "at most 2000")
}

// TestPatternsNeedTheirLevel: an older node would take a pattern for a label, and let names pass
// that this one refuses.
func TestPatternsNeedTheirLevel(t *testing.T) {
	levels, err := fsm.NewLevels()
	if err != nil {
		t.Fatal(err)
	}
	w := newWorld(t)
	for verb, body := range map[string]string{"reserved_load": `{"labels": [%q]}`, "tld_put": `{"policy": {"reserved_labels": [%q]}}`} {
		for label, want := range map[string]uint32{"bank": registry.MinFeatureLevel, "bank*": registry.LevelLabelPatterns} {
			if got := levels.Required(w.command("operator", verb, fmt.Sprintf(body, label))); got != want {
				t.Errorf("%s of %s needs level %d, want %d", verb, label, got, want)
			}
		}
	}
}

// TestReviewIsForTheRegistrantThatWasSeen: no domain uses the contact yet, so nothing else keeps its
// number from changing while the request waits.
func TestReviewIsForTheRegistrantThatWasSeen(t *testing.T) {
	w := newWorld(t)
	w.must(`operator tld_put @tld.json {"approval": {"needed_for": [3], "is_given": true}, "registrant_required": false}`)
	w.must(`operator registrar_create {"id": "reg-a", "roid": "RA", "currency": "EUR", "tlds": ["example"], "opening_deposit_minor": 100000}`)
	w.must(`reg-a contact_create @contact.json`)
	w.must(`reg-a domain_create {"name": "one.example"}`)
	w.wantAnswer(`reg-a domain_update {"name": "one.example", "registrant": "c-one"}`, "action pending")
	w.must(`reg-a contact_update {"id": "c-one", "identity": {"type": "tax", "country": "CH", "number": "1"}}`)
	w.wantAnswer(`as-ann approval_decide {"number": 1, "approve": true}`, "nothing was done")
}
