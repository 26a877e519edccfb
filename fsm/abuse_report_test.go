package fsm_test

import (
	"fmt"
	"strings"
	"testing"

	"cadastre/registry"
	"cadastre/store"
)

const phishingReport = ` abuse_report_add {"name": "one.example", "category": "phishing", "details": "A false bank.\nSee /login.", "reporter": "cert@bank.test"}`

func (w *world) abuseReports(isDecided bool) (all []*registry.AbuseReport) {
	w.view(func(tx *store.ReadTx) {
		tx.EachAbuseReport(isDecided, "", func(r *registry.AbuseReport) bool { all = append(all, r); return true })
	})
	return all
}

func TestAbuseReportLeadsToACase(t *testing.T) {
	w := verifyingWorld(t, "")
	w.wantAnswer("reg-a"+phishingReport, "may not send")
	w.wantAnswer("system"+strings.Replace(phishingReport, "one.", "free.", 1), "not registered")
	w.wantAnswer("system"+strings.Replace(phishingReport, `\n`, `\u001b[2J`, 1), "control characters")
	w.must("system" + phishingReport)
	w.onDay(1)
	w.must("operator" + phishingReport)
	open := w.abuseReports(false)
	if len(open) != 2 || open[0].RecordedBy != "" || open[1].RecordedBy == "" || open[0].Registrar != "reg-a" || open[0].ID == open[1].ID {
		t.Fatalf("the queue has %+v", open)
	}
	first, second, caseID := open[0].ID, open[1].ID, "abuse-"+open[0].ID
	decide := func(id, rest string) string {
		return fmt.Sprintf(`operator! abuse_report_decide {"id": %q, "decision": "case"%s}`, id, rest)
	}
	erase := fmt.Sprintf(`operator! abuse_report_erase {"id": %q}`, first)
	w.wantAnswer(erase, "decide about it first")
	w.must(decide(first, ""))
	w.wantAnswer(decide(first, ""), "already")
	w.must(`operator! case_open {"id": "other", "type": "court"}`)
	w.wantAnswer(decide(second, `, "case_id": "other"`), "is not in this case")
	w.must(decide(second, "")) // it joins the case of the first
	w.view(func(tx *store.ReadTx) {
		if cases := tx.CasesOf("one.example"); len(cases) != 1 || cases[0].ID != caseID || cases[0].Type != registry.CaseAbuse || cases[0].Holds {
			t.Errorf("the name has the cases %+v", cases)
		}
	})

	w.wantAnswer(erase, "evidence")
	w.must(`operator! retention_set {"disclosure_log": "30d"}`)
	w.onDay(40)
	if kept := w.abuseReports(true); len(kept) != 2 {
		t.Fatalf("while the case is open, %d reports are kept", len(kept))
	}
	w.must(fmt.Sprintf(`operator! case_close {"id": %q}`, caseID))
	w.must(erase)
	if r := w.abuseReports(true)[0]; r.Details != registry.ErasedText || r.Reporter != registry.ErasedText || r.Category != "phishing" {
		t.Errorf("after the erasure: %+v", r)
	}
	w.onDay(42)
	if kept := w.abuseReports(true); len(kept) != 0 {
		t.Errorf("after the retention period, %d reports are kept", len(kept))
	}
}

func TestAbuseReportDoesNotReachTheNextHolder(t *testing.T) {
	w := verifyingWorld(t, "")
	w.must("system" + phishingReport)
	w.must(`reg-a domain_delete {"name": "one.example"}`)
	w.onDay(100)
	w.must(`reg-a domain_create {"name": "one.example", "registrant": "c-two", ` + twoServers + `, "auth_info": $AUTH}`)
	id := w.abuseReports(false)[0].ID
	w.wantAnswer(fmt.Sprintf(`operator! abuse_report_decide {"id": %q, "decision": "case"}`, id), "registered again")
	w.must(fmt.Sprintf(`operator! abuse_report_decide {"id": %q, "decision": "dismissed"}`, id))
}

func TestPublicCannotFillTheQueueWithOneName(t *testing.T) {
	w := verifyingWorld(t, "")
	for range 20 {
		w.must("system" + phishingReport)
	}
	w.wantAnswer("system"+phishingReport, "many reports about this name")
	w.must("operator" + phishingReport)
}

func TestErasureReachesAbuseReports(t *testing.T) {
	w := verifyingWorld(t, "")
	w.must(`system abuse_report_add {"name": "one.example", "category": "spam", "details": "Sent to b@example.net daily.", "reporter": "b@example.net"}`)
	w.must(`operator! contact_erase {"id": "c-two"}`)
	w.onDay(1)
	if r := w.abuseReports(false)[0]; strings.Contains(r.Details+r.Reporter, "b@example.net") || !strings.Contains(r.Details, "daily") {
		t.Errorf("after the erasure: %+v", r)
	}
}
