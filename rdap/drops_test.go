package rdap_test

import (
	"compress/gzip"
	"io"
	"net/http"
	"net/http/httptest"
	"testing"
	"time"

	"cadastre/rdap"
	"cadastre/registry"
	"cadastre/store"
)

func TestDropList(t *testing.T) {
	var st *store.Store
	w := newWorld(t, func(cfg *rdap.Config) { st, _ = cfg.Viewer.(*store.Store) })
	index := uint64(1)
	change := func(fn func(*store.Tx)) {
		index++
		if err := st.Update(func(tx *store.Tx) error { tx.BeginEntry(index, 1); fn(tx); tx.EndEntry(); return nil }); err != nil {
			t.Fatal(err)
		}
	}
	want := func(path string, status int, body string) *httptest.ResponseRecorder {
		t.Helper()
		out := w.ask(path, "", nil)
		if out.Code != status || (status == http.StatusOK && out.Body.String() != body) {
			t.Errorf("%s is answered %d with\n%s\nwant %d with\n%s", path, out.Code, out.Body, status, body)
		}
		return out
	}
	want("/drops/example.csv", http.StatusNotFound, "")
	at := func(day int) time.Time { return time.Date(2030, 1, day, 14, 0, 0, 5e6, time.UTC) }
	change(func(tx *store.Tx) {
		tx.PutTLD(&registry.TLD{Name: "open", ROID: "T3-EX", Policy: registry.TLDPolicy{
			DropList: true, PendingDeleteDays: 5, MinPeriodYears: 1, MaxPeriodYears: 1, ReservedLabels: []string{"reserved"},
		}})
	})
	want("/drops/open.json", http.StatusOK, `{"tld":"open","names":[]}`+"\n")
	change(func(tx *store.Tx) {
		for _, d := range []registry.Domain{
			{Name: "alive.open"}, {Name: "deleted.open", Phase: registry.PhaseRedemption}, {Name: "last.open", Phase: registry.PhasePendingDelete},
			{Name: "restored.open", Phase: registry.PhasePendingRestore}, {Name: "reserved.open", Phase: registry.PhasePendingDelete},
			{Name: "locked.open", Phase: registry.PhasePendingDelete, PausedAt: made},
		} {
			d.ROID, d.TLD, d.PhaseEndsAt = registry.ROID(d.Name), "open", at(10)
			tx.PutDomain(nil, &d)
		}
		tx.PutReleasedName(&registry.ReleasedName{Name: "held.open", PurgedAt: at(1), FreeAt: at(12)})
		tx.PutReleasedName(&registry.ReleasedName{Name: "free.open", PurgedAt: made, FreeAt: made})
	})
	const csv = "name,free_at,restorable,auction_at\n" +
		"last.open,2030-01-10T14:00:00.005Z,false,\nheld.open,2030-01-12T14:00:00.005Z,false,2030-01-01T14:00:00.005Z\ndeleted.open,2030-01-15T14:00:00.005Z,true,\n"
	tag := want("/drops/OPEN.csv", http.StatusOK, csv).Header().Get("Etag")
	want("/drops/open.json", http.StatusOK, `{"tld":"open","names":[{"name":"last.open","free_at":"2030-01-10T14:00:00.005Z","restorable":false},`+
		`{"name":"held.open","free_at":"2030-01-12T14:00:00.005Z","restorable":false,"auction_at":"2030-01-01T14:00:00.005Z"},`+
		`{"name":"deleted.open","free_at":"2030-01-15T14:00:00.005Z","restorable":true}]}`+"\n")
	for _, path := range []string{"/drops", "/drops/open", "/drops/open.xml", "/drops/nowhere.csv", "/drops/open/open.csv"} {
		want(path, http.StatusNotFound, "")
	}
	with := func(header, value string) *httptest.ResponseRecorder {
		r, out := httptest.NewRequest(http.MethodGet, "https://rdap.example/drops/open.csv", nil), httptest.NewRecorder()
		r.Header.Set(header, value)
		w.ServeHTTP(out, r)
		return out
	}
	if out := with("If-None-Match", tag); out.Code != http.StatusNotModified {
		t.Errorf("with its tag the list is answered %d", out.Code)
	}
	z, err := gzip.NewReader(with("Accept-Encoding", "gzip").Body)
	if err != nil {
		t.Fatal(err)
	}
	if plain, err := io.ReadAll(z); err != nil || string(plain) != csv {
		t.Errorf("compressed, the list is %q, %v", plain, err)
	}
}
