package tmch_test

import (
	"errors"
	"fmt"
	"net/http"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/registry/policy"
	"cadastre/store"
	"cadastre/test/await"
	"cadastre/test/tmchtest"
)

func (w *world) wantAccepted(count int) {
	w.t.Helper()
	w.awaitReports()
	if s := w.series(registry.LordnClaims); len(w.db.Accepted()) != count || s.Accepted != uint64(count) {
		w.t.Errorf("want %d reports: the clearinghouse has %d, and the state %+v", count, len(w.db.Accepted()), s)
	}
}

// TestNodeDiesAtEachStep loses each step, or the answer to it. The registrar's IANA ID changes and
// another name comes meanwhile, neither of which may change the file.
func TestNodeDiesAtEachStep(t *testing.T) {
	t.Parallel()
	for _, step := range []fsmpb.LordnStep_Step{fsmpb.LordnStep_OPEN, fsmpb.LordnStep_SENT, fsmpb.LordnStep_NO_LOG, fsmpb.LordnStep_ACCEPTED} {
		for _, isCommitted := range []bool{false, true} {
			t.Run(fmt.Sprint(step, " ", isCommitted), func(t *testing.T) {
				w := newWorld(t, phase("claims"))
				w.listed("a", "b", "c")
				w.claim("reg-a", "a", "b")
				died := w.startNode("n1", w.client.ReportJob, func(c *fsmpb.Command) (bool, bool) {
					isStep := c.GetLordnStep().GetStep() == step
					return isStep && !isCommitted, isStep && isCommitted
				})
				w.await("the end of the node", func(*store.ReadTx) bool {
					select {
					case <-died:
						return true
					default:
						return false
					}
				})
				w.Must(`staff registrar_update {"id": "reg-a", "iana_id": 1002}`)
				w.claim("reg-a", "c")
				w.Pass(policy.EscrowLease)
				w.startNode("n2", w.client.ReportJob, nil)
				w.wantAccepted(3)
			})
		}
	}
}

func TestClearinghouseFailsAndHangs(t *testing.T) {
	t.Parallel()
	for _, point := range []string{tmchtest.BeforeUpload, tmchtest.AfterUpload, tmchtest.BeforeLog, tmchtest.AfterLog} {
		t.Run(point, func(t *testing.T) {
			w := newWorld(t, phase("claims"))
			w.client.Stall = 300 * time.Millisecond
			w.db.At(point, func(r *http.Request) int { <-r.Context().Done(); return http.StatusGatewayTimeout })
			// With 200, a proxy answers with an empty page; 404 for a log has the file sent again.
			for _, status := range []int{http.StatusInternalServerError, http.StatusOK, http.StatusNotFound} {
				w.db.At(point, func(*http.Request) int { return status })
			}
			w.listed("a", "b")
			w.claim("reg-a", "a", "b")
			w.startNode("n1", w.client.ReportJob, nil)
			w.startNode("n2", w.client.ReportJob, nil)
			w.await("a failure on record", func(tx *store.ReadTx) bool { return tx.LordnSeries("example", registry.LordnClaims).Problem != 0 })
			w.wantAccepted(2)
			if s := w.series(registry.LordnClaims); w.db.Files() != 1 || s.Problem != 0 {
				t.Errorf("%d files: %+v", w.db.Files(), s)
			}
		})
	}
}

func TestRejectedLinesWaitForAnOperator(t *testing.T) {
	w := newWorld(t, phase("claims"))
	w.Must(fmt.Sprintf(`staff registrar_update {"id": "reg-b", "iana_id": %d}`, tmchtest.UnknownRegistrar))
	w.listed("warned", "unknown", "unnumbered")
	w.claim("reg-a", "warned")
	w.claim("reg-b", "unknown")
	w.claim("reg-c", "unnumbered")
	w.startNode("n1", w.client.ReportJob, nil)
	w.wantAccepted(1)
	w.View(func(tx *store.ReadTx) {
		s := tx.LordnSeries("example", registry.LordnClaims)
		if lines := tx.LordnLines(s, registry.LordnRejected, 9); len(lines) != 2 || lines[0].Code != 4602 || lines[1].Code != 4602 || len(s.Warned) != 1 || s.Warned[0].Code != 3617 {
			t.Errorf("%+v with the rejected lines %+v", s, lines)
		}
	})
	if err := w.Try(`staff lordn_decide {"tld": "example", "names": ["unknown.example", "warned.example"]}`); !errors.Is(err, registry.CodeObjectDoesNotExist) {
		t.Errorf("resending what was accepted: %v", err)
	}
	w.Must(`staff lordn_decide {"tld": "example", "names": ["unnumbered.example"], "dismiss": true}`, `staff registrar_update {"id": "reg-b", "iana_id": 1002}`, `staff lordn_decide {"tld": "example"}`)
	w.wantAccepted(2)
	if s := w.series(registry.LordnClaims); s.Rejected != 0 || s.Dismissed != 1 || w.db.Files() != 3 {
		t.Errorf("%d files: %+v", w.db.Files(), s)
	}
}

func TestStuckFileIsSentAgainOrGivenUp(t *testing.T) {
	w := newWorld(t, phase("claims"))
	w.listed("a", "b")
	w.claim("reg-a", "a", "b")
	var isMended atomic.Bool
	for range 1000 {
		w.db.At(tmchtest.BeforeUpload, func(*http.Request) int { return map[bool]int{false: http.StatusBadRequest}[isMended.Load()] })
	}
	failsAfter := func(earlier time.Time) time.Time {
		w.await("a new file that fails", func(tx *store.ReadTx) bool {
			s := tx.LordnSeries("example", registry.LordnClaims)
			return s.Problem != 0 && s.FileAt.After(earlier)
		})
		return w.series(registry.LordnClaims).FileAt
	}
	w.startNode("n1", w.client.ReportJob, nil)
	first := failsAfter(time.Time{})
	for _, members := range []string{`"file": "sunrise"`, `"file": "claims", "dismiss": true, "names": ["c.example"]`} {
		if err := w.Try(`staff lordn_decide {"tld": "example", ` + members + `}`); !errors.Is(err, registry.CodeObjectDoesNotExist) {
			t.Errorf("with %s: %v", members, err)
		}
	}
	w.Must(`staff lordn_decide {"tld": "example", "file": "claims"}`)
	failsAfter(first)
	w.Must(`staff lordn_decide {"tld": "example", "file": "claims", "dismiss": true, "names": ["a.example"]}`)
	isMended.Store(true)
	w.wantAccepted(1)
	if s := w.series(registry.LordnClaims); s.Dismissed != 1 || s.Problem != 0 {
		t.Errorf("%+v", s)
	}
}

func TestReportsOfATLDAskForLogsInTurn(t *testing.T) {
	w := newWorld(t, phase("claims"))
	kinds := []registry.LordnKind{registry.LordnClaims, registry.LordnSunrise, registry.LordnClaimsQLP}
	err := w.Store.Update(func(tx *store.Tx) error {
		for _, kind := range kinds {
			s := &registry.LordnSeries{TLD: "example", Kind: kind, FileAt: tx.Now(), NextAt: tx.Now(), LogPath: "/log/1"}
			tx.AddLordnLine(s, registry.LordnInFile, &registry.LordnLine{ROID: "D-EX", Name: "a.example", RegisteredAt: tx.Now()})
			tx.PutLordnSeries(s)
		}
		tx.Keep()
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	asked := make(chan struct{}, 100)
	for range cap(asked) {
		w.db.At(tmchtest.BeforeLog, func(*http.Request) int { asked <- struct{}{}; return http.StatusNoContent })
	}
	w.startNode("n1", w.client.ReportJob, nil)
	for minute := 1; minute <= 2*len(kinds); minute++ {
		await.True(t, time.Minute, "no report is due", func() bool {
			return !slices.ContainsFunc(kinds, func(kind registry.LordnKind) bool { return w.series(kind).IsDue(w.now()) })
		})
		if len(asked) != minute {
			t.Fatalf("%d requests in %d minutes", len(asked), minute)
		}
		w.Pass(time.Minute)
	}
}

func TestFilesAreBoundedAndHoursApart(t *testing.T) {
	w := newWorld(t, phase("claims"))
	var labels, creates []string
	for i := range core.MaxLordnLines + 2 {
		labels, creates = append(labels, fmt.Sprint("n", i)), append(creates, fmt.Sprintf(`reg-a domain_create {"name": "n%d.example", "launch_phase": {"type": "claims"}}`, i))
	}
	w.load(registry.ClaimsList, tmchtest.ClaimsList(w.now(), w.now(), labels...))
	for part := range slices.Chunk(creates[1:], 200) {
		w.Must(part...)
	}
	start := w.now()
	w.startNode("n1", w.client.ReportJob, nil)
	w.wantAccepted(core.MaxLordnLines + 1)
	second := w.series(registry.LordnClaims).FileAt
	w.Must(creates[0])
	w.wantAccepted(core.MaxLordnLines + 2)
	if third := w.series(registry.LordnClaims).FileAt; w.db.Files() != 3 || second.Sub(start) > time.Hour || third.Sub(second) < 3*time.Hour {
		t.Errorf("%d files from %s on, the last two at %s and %s", w.db.Files(), start, second, third)
	}
}
