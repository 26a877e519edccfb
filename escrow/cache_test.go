package escrow_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"cadastre/escrow"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/test/size"
)

// sameFromCache requires that a differential deposit is the same with and without a cache, and
// reports whether the cache was of use.
func (w *world) sameFromCache(request escrow.Request, cache *escrow.Cache) bool {
	w.T.Helper()
	request.TLD, request.Type = "example", escrow.Diff
	want, wantSummary := w.write(request)
	request.Cache = cache
	got, summary := w.write(request)
	wantSummary.IsFromChanges = summary.IsFromChanges
	if difference := cmp.Diff(want, got) + cmp.Diff(wantSummary, summary); difference != "" {
		w.T.Fatalf("%v:\n%s", request.At, difference)
	}
	return summary.IsFromChanges
}

// TestDifferentialFromChanges has one node write every day's deposit, and another every third. Both
// do so some hours late, and on quiet days only grace periods end.
func TestDifferentialFromChanges(t *testing.T) {
	for seed, tlds := range size.Sample(2, [][]string{{"example"}, {"example", "test"}}) {
		t.Run(fmt.Sprint(tlds), func(t *testing.T) {
			w := newWorld(t, uint64(seed), tlds...)
			w.day(80)
			w.pass(w.Now.Add(time.Millisecond))
			var daily, rare escrow.Cache
			request := escrow.Request{TLD: "example", Type: escrow.Full, At: w.Now, AllRegistrars: seed == 0}
			for _, request.Cache = range []*escrow.Cache{&daily, &rare} {
				w.write(request)
			}
			request.Cache = nil
			w.day(20)
			for day := range 15 {
				w.pass(w.Now.Add(time.Millisecond))
				request.At = w.Now
				w.day(30 * (1 - day/9))
				if !w.sameFromCache(request, &daily) || (day%3 == 2 && !w.sameFromCache(request, &rare)) {
					t.Errorf("the deposit of %v read all objects", request.At)
				}
			}
			if !w.sameFromCache(request, &daily) {
				t.Error("a second deposit of a day read all objects")
			}
			if request.At = request.At.AddDate(0, 0, -1); w.sameFromCache(request, &daily) {
				t.Error("a deposit followed from a later one")
			}
		})
	}
}

// TestDifferentialAfterARegistrarJoins: with its IANA number, names enter the deposit that have not
// changed.
func TestDifferentialAfterARegistrarJoins(t *testing.T) {
	w := newWorld(t, 3, "example")
	var cache escrow.Cache
	next := func() bool {
		w.pass(w.Now.Truncate(24*time.Hour).AddDate(0, 0, 1))
		return w.sameFromCache(escrow.Request{At: w.Now}, &cache)
	}
	w.day(100)
	w.day(0)
	next()
	number := uint32(10)
	w.must("", &fsmpb.Command{Body: &fsmpb.Command_RegistrarUpdate{RegistrarUpdate: &fsmpb.RegistrarUpdate{Id: "local", IanaId: &number}}})
	if first, second := next(), next(); first || !second {
		t.Errorf("from the changes: %v on that day, %v on the next", first, second)
	}
	if w.sameFromCache(escrow.Request{At: w.Now, Registrar: registry.RegistrarID("local")}, &cache) || w.sameFromCache(escrow.Request{}, &cache) {
		t.Error("the cache was used for a part, or for the present")
	}
}

// newRememberedWorld has two contacts, and a function that writes the deposit of some midnights later.
func newRememberedWorld(t *testing.T) (w *world, depositAfter func(days int) (isFromChanges bool)) {
	w = newWorld(t, 1, "example")
	salt, hash := secret()
	for _, id := range []string{"Carl", "Dora"} {
		w.must("reg-a", &fsmpb.Command{Body: &fsmpb.Command_ContactCreate{ContactCreate: &fsmpb.ContactCreate{
			Id: id, Roid: w.roid(), Email: id + "@example.com", AuthInfo: &fsmpb.AuthInfo{Salt: salt, Hash: hash},
			Postal: []*fsmpb.PostalInfo{{Type: "int", Name: id, City: "Bonn", CountryCode: "DE"}},
		}}})
	}
	w.pass(w.Now.AddDate(0, 0, 1))
	var cache escrow.Cache
	return w, func(days int) bool {
		w.pass(w.Now.Truncate(24*time.Hour).AddDate(0, 0, days))
		return w.sameFromCache(escrow.Request{At: w.Now}, &cache)
	}
}

// TestDifferentialAfterAnErasure: the erasure takes the right to skip reviews out of the version that
// was counted.
func TestDifferentialAfterAnErasure(t *testing.T) {
	w, depositAfter := newRememberedWorld(t)
	_, evidence := secret()
	for _, id := range []string{"Carl", "Dora"} {
		w.must("", &fsmpb.Command{Body: &fsmpb.Command_ContactVerify{ContactVerify: &fsmpb.ContactVerify{
			Id: id, UntilMs: w.Now.AddDate(0, 6, 0).UnixMilli(), EvidenceSha256: evidence,
		}}})
	}
	depositAfter(1)
	w.must("reg-a", &fsmpb.Command{Body: &fsmpb.Command_ContactDelete{ContactDelete: &fsmpb.ContactDelete{Id: "Carl"}}})
	w.must("", &fsmpb.Command{Body: &fsmpb.Command_ContactErase{ContactErase: &fsmpb.ContactErase{Id: "Carl"}}})
	if first, second := depositAfter(1), depositAfter(1); first || !second {
		t.Errorf("from the changes: %v on that day, %v on the next", first, second)
	}
}

// TestDifferentialAfterAFreeze: a name expires during the freeze. Its renewal at the thaw does not
// count for midnights whose deposits were written without it, so their totals still hold.
func TestDifferentialAfterAFreeze(t *testing.T) {
	w, depositAfter := newRememberedWorld(t)
	salt, hash := secret()
	for _, name := range []string{"first.example", "second.example"} {
		w.must("reg-a", &fsmpb.Command{Body: &fsmpb.Command_DomainCreate{DomainCreate: &fsmpb.DomainCreate{
			Name: name, Roid: w.roid(), PeriodYears: 1, Registrant: "Carl", AuthInfo: &fsmpb.AuthInfo{Salt: salt, Hash: hash},
		}}})
		depositAfter(10)
	}
	depositAfter(350) // the first is renewed
	freeze := func(on bool) {
		w.must("", &fsmpb.Command{Body: &fsmpb.Command_Freeze{Freeze: &fsmpb.Freeze{Tld: "example", On: on}}})
	}
	freeze(true)
	if !depositAfter(10) {
		t.Error("a deposit during the freeze read all objects")
	}
	freeze(false)
	if first, second := depositAfter(1), depositAfter(1); !first || !second {
		t.Errorf("from the changes: %v on the day of the thaw, %v on the next", first, second)
	}
}
