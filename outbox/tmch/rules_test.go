package tmch_test

import (
	"errors"
	"fmt"
	"regexp"
	"strings"
	"testing"
	"time"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/registry/policy"
	"cadastre/store"
	"cadastre/test/tmchtest"
)

func (w *world) wantRefusal(c *fsmpb.Command, code registry.Code, words string) {
	w.t.Helper()
	if _, err := w.send(c); !errors.Is(err, code) || !strings.Contains(err.Error(), words) {
		w.t.Errorf("got %v, want %v with %q", err, code, words)
	}
}

// wantLines has all reports sent. In the lines that it wants, T is a time and N the id of a notice.
func (w *world) wantLines(want map[string]string) {
	w.t.Helper()
	w.startNode("n1", w.client.ReportJob, nil)
	w.awaitReports()
	got := w.db.Accepted()
	for label, line := range want {
		pattern := strings.NewReplacer(" ", ` \w+-EX,`+label+`\.example,`, "T", `[-\d]+T[:.\d]+Z`, "N", `[0-9a-f]{27}`).Replace(line)
		if !regexp.MustCompile("^" + pattern + "$").MatchString(got[label+".example"]) {
			w.t.Errorf("%s is reported as %q, want %s", label, got[label+".example"], line)
		}
	}
	if len(got) != len(want) {
		w.t.Errorf("reported: %q", got)
	}
}

func TestClaims(t *testing.T) {
	claims := phase("claims")
	claims.EndsAt = time.Now().Add(10 * day).Truncate(time.Second)
	w := newWorld(t, claims, phase("open"))
	file := tmchtest.ClaimsList(w.now(), w.now().Add(-day), "shop", "bank", "late") + fmt.Sprintf("new,key,%s\nahead,key,%s\n", tmchtest.Time(w.now().Add(-23*time.Hour)), tmchtest.Time(w.now().Add(day)))
	w.load(registry.ClaimsList, file)
	foreign := func(c *fsmpb.DomainCreate) { c.GetClaimsNotices()[0].ValidatorId = "other" }
	for _, named := range []string{"claims", "open", ""} {
		w.wantRefusal(w.create("reg-a", "shop", named), registry.CodeParameterMissing, "on the trademark claims list")
	}
	w.wantRefusal(w.create("reg-a", "ahead", "claims"), registry.CodeParameterMissing, "on the trademark claims list")
	w.wantRefusal(w.create("reg-a", "shop", "claims", w.notice("shop", time.Hour, day), foreign), registry.CodeParameterMissing, "on the trademark claims list")
	w.wantRefusal(w.create("reg-a", "shop", "claims", w.notice("bank", time.Hour, day)), registry.CodeParameterPolicy, "checksum")
	w.wantRefusal(w.create("reg-a", "new", "claims", w.notice("bank", time.Hour, day)), registry.CodeParameterPolicy, "checksum")
	w.wantRefusal(w.create("reg-a", "shop", "claims", w.notice("shop", time.Hour, -time.Minute)), registry.CodeParameterPolicy, "has ended")
	w.wantRefusal(w.create("reg-a", "shop", "claims", w.notice("shop", 49*time.Hour, day)), registry.CodeParameterPolicy, "more than 48 hours")
	w.wantRefusal(w.create("reg-a", "shop", "claims", w.withMark), registry.CodeParameterPolicy, "belong to the sunrise")
	must(w.send(w.create("reg-a", "shop", "claims", w.notice("shop", 47*time.Hour, day))))
	w.setPolicy(func(p *registry.TLDPolicy) {
		claims.NoticeHours = 72
		p.LaunchPhases = []registry.LaunchPhase{claims, phase("open")}
	})
	must(w.send(w.create("reg-a", "bank", "open", w.notice("bank", 71*time.Hour, day))))
	must(w.send(w.create("reg-a", "new", "")))
	must(w.send(w.create("reg-a", "free", "")))
	must(w.send(w.create("reg-a", "unlisted", "claims", w.notice("unlisted", time.Hour, day))))
	w.wantLines(map[string]string{"shop": "claims N,1001,T,T", "bank": "claims N,1001,T,T", "new": "claims recent-dnl-insertion,1001,T,recent-dnl-insertion"})
	w.Pass(10 * day)
	must(w.send(w.create("reg-a", "late", "")))
	if s := w.series(registry.LordnClaims); s.Waiting+s.InFile != 0 {
		t.Errorf("after the claims phase: %+v", s)
	}
}

// TestChecksumOfTheRFC has the example of RFC 9361 section 6.5.
func TestChecksumOfTheRFC(t *testing.T) {
	notice := registry.ClaimsNotice{ID: "370D0B7C9223372036854775807", NotAfter: time.Unix(1281949200, 0), AcceptedAt: time.Unix(1281940000, 0)}
	w, claims := newWorld(t), phase("claims")
	w.listed("example-one", "example-two")
	w.View(func(tx *store.ReadTx) {
		for name, isRight := range map[registry.DomainName]bool{"example-one.example": true, "example-two.example": false} {
			q := &policy.TrademarkRequest{TLD: &registry.TLD{}, Phase: &claims, Name: name, Notices: []registry.ClaimsNotice{notice}, At: notice.AcceptedAt}
			if _, err := policy.CheckTrademarks(tx, q); (err == nil) != isRight {
				t.Errorf("%s: %v", name, err)
			}
		}
	})
}

func TestSunriseIsJudgedAsOfTheEntry(t *testing.T) {
	sunrise := phase("sunrise")
	sunrise.IsFirstComeSunrise = true
	w := newWorld(t, sunrise)
	w.loadEmpty(registry.RevokedSigners, registry.RevokedMarks)
	w.wantRefusal(w.create("reg-a", "shop", "sunrise"), registry.CodeParameterMissing, "needs a signed mark")
	must(w.send(w.create("reg-a", "shop", "sunrise", w.withMark)))
	w.wantLines(map[string]string{"shop": "sunrise 1-1,1001,T"})
	verified := w.create("reg-a", "bank", "sunrise", w.withMark)
	w.load(registry.RevokedMarks, tmchtest.KeyList("smd-id", w.now(), "1-1"))
	w.wantRefusal(verified, registry.CodeParameterPolicy, "has revoked")
	w.Pass(2 * day)
	w.wantRefusal(verified, registry.CodeParameterPolicy, "is valid from")
	w.Must(`staff tmch_authority {"certificate": "bmV3"}`)
	w.wantRefusal(verified, registry.CodeParameterPolicy, "another CA")
}

func TestWhatWaitsIsReportedWhenItIsRegistered(t *testing.T) {
	sunrise, qualified := phase("sunrise"), registry.LaunchPhase{Phase: registry.Phase{Type: "custom", Name: "qlp"}, Applications: true, IsQualifiedLaunch: true}
	sunrise.Applications = true
	w := newWorld(t, sunrise, qualified, phase("claims"))
	w.loadEmpty(registry.RevokedSigners, registry.RevokedMarks)
	w.listed("both", "marked", "reviewed", "refused")
	w.load(registry.SunriseList, tmchtest.KeyList("DNL", w.now(), "both", "marked", "sunrise-only"))
	w.apply(w.create("reg-b", "shop", "sunrise", w.withMark), "<rival/>")
	ids := []string{
		w.apply(w.create("reg-a", "shop", "sunrise", w.withMark), "<mark/>"), w.apply(w.create("reg-a", "marked", "custom/qlp", w.withMark), "<mark/>"),
		w.apply(w.create("reg-a", "both", "custom/qlp", w.notice("both", time.Hour, day)), ""),
		w.apply(w.create("reg-a", "sunrise-only", "custom/qlp"), ""), w.apply(w.create("reg-a", "neither", "custom/qlp"), ""),
	}
	w.setPolicy(func(p *registry.TLDPolicy) {
		p.Approval = registry.StaffApproval{NeededFor: []registry.StaffNeed{registry.NeedCreate}, IsGiven: true}
	})
	w.claim("reg-a", "reviewed", "refused")
	w.View(func(tx *store.ReadTx) {
		if all := tx.AllLordnSeries(); len(all) > 0 {
			t.Errorf("before any registration: %+v", all[0])
		}
	})
	w.load(registry.RevokedMarks, tmchtest.KeyList("smd-id", w.now(), "1-1")) // the moment of filing counts
	w.Pass(3 * day)
	for _, id := range ids {
		w.allocate(id)
	}
	w.Must(`staff approval_decide {"number": 1, "approve": true}`, `staff approval_decide {"number": 2}`)
	w.wantLines(map[string]string{
		"shop": "sunrise 1-1,1001,T,T", "marked": "sunrise/qlp 1-1,1001,T,T", "both": "claims/qlp N,1001,T,T,T",
		"sunrise-only": "sunrise/qlp 99999-99999,1001,T,T", "reviewed": "claims N,1001,T,T,T",
	})
}

func TestMissingListRefusesAndStaleListServes(t *testing.T) {
	sunrise, qualified := phase("sunrise"), registry.LaunchPhase{Phase: registry.Phase{Type: "custom", Name: "qlp"}, Applications: true, IsQualifiedLaunch: true}
	sunrise.IsFirstComeSunrise = true
	w := newWorld(t, sunrise, qualified, phase("claims"), phase("open"))
	w.wantRefusal(w.create("reg-a", "shop", "sunrise", w.withMark), registry.CodeParameterPolicy, "not loaded the list of revoked certificates")
	w.loadEmpty(registry.RevokedSigners)
	w.wantRefusal(w.create("reg-a", "shop", "sunrise", w.withMark), registry.CodeParameterPolicy, "not loaded the list of revoked marks")
	w.loadEmpty(registry.RevokedMarks)
	w.Must(`staff tmch_load {"list": "dnl", "step": "BEGIN", "created_at_ms": 1000}`) // a first load that has not ended
	for _, named := range []string{"claims", "open", ""} {
		w.wantRefusal(w.create("reg-a", "free", named), registry.CodeParameterPolicy, "not loaded the claims list")
	}
	w.listed("bank")
	w.wantRefusal(asApplication(w.create("reg-a", "free", "custom/qlp"), ""), registry.CodeParameterPolicy, "not loaded the sunrise list")
	w.Pass(3 * day)
	must(w.send(w.create("reg-a", "shop", "sunrise", w.withMark)))
	must(w.send(w.create("reg-a", "free", "")))
	w.wantRefusal(w.create("reg-a", "bank", ""), registry.CodeParameterMissing, "on the trademark claims list")
	w.Must(`staff tmch_authority {"certificate": "bmV3"}`, `staff tmch_authority {"certificate": "Y2E="}`)
	w.wantRefusal(w.create("reg-a", "other", "sunrise", w.withMark), registry.CodeParameterPolicy, "not loaded the list of revoked certificates")
}

func TestListIsNeededAWeekBeforeItsPhase(t *testing.T) {
	claims, tld := phase("claims"), &registry.TLD{Name: "example"}
	claims.StartsAt = time.Date(2027, 4, 1, 0, 0, 0, 0, time.UTC)
	claims.EndsAt = claims.StartsAt.Add(90 * day)
	tld.Policy.LaunchPhases = []registry.LaunchPhase{claims}
	for days, want := range map[time.Duration]bool{-8: false, -7: true, 89: true, 90: false} {
		if got := policy.NeedsTrademarkList([]*registry.TLD{tld}, registry.ClaimsList, true, claims.StartsAt.Add(days*day)); got != want {
			t.Errorf("on day %d: %v", days, got)
		}
	}
}
