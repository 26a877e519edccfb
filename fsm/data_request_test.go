package fsm_test

import (
	"testing"
	"time"

	"cadastre/registry"
	"cadastre/store"
)

func TestRequestForDataIsDueIn72Hours(t *testing.T) {
	w := verifyingWorld(t, "")
	want := func(state string) {
		t.Helper()
		got := "gone"
		w.view(func(tx *store.ReadTx) {
			if r, found := tx.DataRequest("R-1"); found {
				got = r.State(tx.Now())
			}
		})
		if got != state {
			t.Errorf("at %s the request is %s, want %s", w.now.Format(time.RFC3339), got, state)
		}
	}
	const request = `operator data_request_add {"id": "R-1", "requester": "A Lawyer", "subject": "one.example", "purpose": "a trademark"`
	w.onDay(1)
	w.wantAnswer(request+`, "received_at_ms": 978307200000}`, "want a time in the year before") // 2001
	w.must(request + `, "received_at_ms": 946684800000}`)                                       // 1 January 2000
	w.wantAnswer(request+`}`, "choose another")
	w.onDay(3)
	want("open")
	w.now = w.now.Add(time.Second)
	w.tickAll()
	want("overdue")
	w.must(`operator! data_request_answer {"id": "R-1", "granted": true}`)
	w.wantAnswer(`operator! data_request_answer {"id": "R-1"}`, "answered before")
	want("granted")
	w.view(func(tx *store.ReadTx) {
		if log := tx.Disclosures("", 0, 2); len(log) != 1 || log[0].Requester != "A Lawyer" || log[0].Kind != registry.KindDomain || log[0].Key != "one.example" {
			t.Errorf("the log of disclosures has %+v", log)
		}
	})
	w.must(`operator! retention_set {"disclosure_log": "30d"}`)
	w.onDay(32)
	want("granted")
	w.onDay(35)
	want("gone")
}

func TestLateAnswerKeepsNoOtherRequest(t *testing.T) {
	w := verifyingWorld(t, "")
	w.must(`operator! retention_set {"disclosure_log": "30d"}`)
	for _, id := range []string{"R-1", "R-2"} {
		w.must(`operator data_request_add {"id": "` + id + `", "requester": "A Lawyer", "subject": "one.example", "purpose": "a trademark"}`)
	}
	w.must(`operator! data_request_answer {"id": "R-2"}`)
	w.onDay(20)
	w.must(`operator! data_request_answer {"id": "R-1"}`)
	w.onDay(35)
	w.view(func(tx *store.ReadTx) {
		for id, stays := range map[string]bool{"R-1": true, "R-2": false} {
			if _, found := tx.DataRequest(id); found != stays {
				t.Errorf("%s is there: %v", id, found)
			}
		}
	})
}
