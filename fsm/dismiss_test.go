package fsm_test

import (
	"encoding/base64"
	"fmt"
	"strings"
	"testing"

	"cadastre/registry"
	"cadastre/store"
)

func TestManyAbuseReportsAreDismissed(t *testing.T) {
	w := verifyingWorld(t, "")
	for range 4 {
		w.must("system" + phishingReport)
	}
	open := w.abuseReports(false)
	w.must(fmt.Sprintf(`operator! abuse_report_decide {"id": %q, "decision": "referred"}`, open[0].ID))
	dismiss := fmt.Sprintf(` abuse_reports_dismiss {"ids": [%q, "UNKNOWN", %q, %q]}`, open[0].ID, open[1].ID, open[2].ID)
	w.wantAnswer(`operator! abuse_reports_dismiss {}`, "at least one reference")
	w.wantAnswer("operator"+dismiss, "say why")
	if left := len(w.abuseReports(false)); left != 3 {
		t.Fatalf("after the refusals, %d reports are open", left)
	}
	w.must("operator!" + dismiss)
	w.view(func(tx *store.ReadTx) {
		for i, want := range []string{registry.AbuseReferred, registry.AbuseDismissed, registry.AbuseDismissed, ""} {
			if r, _ := tx.AbuseReport(open[i].ID); r.Decision != want || (r.Reason == "" || r.DecidedBy == "") != (want == "") {
				t.Errorf("report %d is %+v, want the decision %q", i, r, want)
			}
		}
	})
}

// siteWorld takes applications for the house registrar nic.
func siteWorld(t *testing.T) *world {
	w := uncheckedVerifyingWorld(t, `, "portal_enabled": true, "portal_applications": true, "portal_payment": "By bank transfer."`)
	w.must(`operator registrar_create {"id": "nic", "roid": "RN", "currency": "EUR", "tlds": ["example"], "house": true}`)
	return w
}

// applicationLine applies for a name of its own, since an equal form that is sent again makes no second application.
func applicationLine(id, address string) string {
	return fmt.Sprintf(`system portal_request {"id": %q, "kind": "application", "language": "en", "name": "wish-%s.example", "address": %q,
		"holder": {"postal": {"type": "int", "name": "Jane", "city": "Bern", "country_code": "CH"}}}`, id, strings.ToLower(id), address)
}

func TestManyApplicationsAreDismissed(t *testing.T) {
	const unconfirmed, waiting, kept, address = "AAAAAAAAAA", "BBBBBBBBBB", "CCCCCCCCCC", "jane@example.net"
	w := siteWorld(t)
	t.Cleanup(w.checkInvariants)
	for _, id := range []string{unconfirmed, kept, waiting} {
		w.must(applicationLine(id, address))
	}
	w.must(fmt.Sprintf(`system mail_step {"step": "BEGIN", "notices": [{"recipient": "request:%s", "kind": "apply", "queued_at_ms": %d,
		"link_sha256": %q}]}`, waiting, w.now.UnixMilli(), base64.StdEncoding.EncodeToString(registry.LinkHash("secret", address))))
	w.must(fmt.Sprintf(`system portal_confirm {"id": %q, "secret": "secret"}`, waiting))
	w.wantAnswer(`operator! applications_dismiss {"ids": []}`, "at least one reference")
	w.must(fmt.Sprintf(`operator! applications_dismiss {"ids": [%q, %q, "UNKNOWN"]}`, unconfirmed, waiting))
	w.view(func(tx *store.ReadTx) {
		if _, found := tx.PortalRequest(unconfirmed); found {
			t.Error("the unconfirmed application is kept")
		}
		r, _ := tx.PortalRequest(waiting)
		if _, isTold := tx.Notice(r.Recipient(), registry.NoticeDecided, ""); r.State != registry.RequestRefused || r.Holder != nil || !isTold {
			t.Errorf("the confirmed application is %+v, and its applicant is told: %t", r, isTold)
		}
		if r, found := tx.PortalRequest(kept); !found || r.State != registry.RequestUnconfirmed {
			t.Errorf("the application that was not named is %+v", r)
		}
	})
}
