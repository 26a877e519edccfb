package tmch_test

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"cadastre/escrow/sealed"
	"cadastre/fsm/fsmpb"
	"cadastre/outbox/tmch"
	"cadastre/registry"
	"cadastre/registry/policy"
	"cadastre/store"
	"cadastre/test/tmchtest"
)

func (w *world) claims() map[string]string {
	keys := map[string]string{}
	w.View(func(tx *store.ReadTx) {
		tx.EachTrademarkEntry(registry.ClaimsList, "", func(e registry.TrademarkEntry) bool { keys[e.Key] = e.LookupKey; return true })
	})
	return keys
}

// TestLoadSendsOnlyDifferences loads random lists of several pages over each other, some after a load
// that broke off.
func TestLoadSendsOnlyDifferences(t *testing.T) {
	w, random := newWorld(t), rand.New(rand.NewPCG(1, 2))
	for round := range 6 {
		want, file := map[string]string{}, tmchtest.ClaimsList(w.now(), w.now())
		for range 1 + random.IntN(4000) {
			want[fmt.Sprint("l", random.IntN(5000))] = fmt.Sprint("key", random.IntN(2))
		}
		for label, key := range want {
			file += label + "," + key + ",2020-01-01T00:00:00.0Z\r\n"
		}
		list, loader, steps := must(tmch.ParseList(registry.ClaimsList, []byte(file))), w.loader(), 0
		loader.Force = true
		if broken := *loader; round%2 == 1 {
			broken.Commit = func(ctx context.Context, step *fsmpb.TmchLoad) (uint64, error) {
				if steps++; steps > 2 {
					return 0, errors.New("killed")
				}
				return loader.Commit(ctx, step)
			}
			_, _ = broken.Load(t.Context(), list)
		}
		var differences tmch.Changes
		had := w.claims()
		for label, key := range want {
			if had[label] != key {
				differences.Put++
			}
			delete(had, label)
		}
		differences.Removed = len(had)
		if changes := must(loader.Load(t.Context(), list)); changes != differences || !maps.Equal(w.claims(), want) {
			t.Errorf("round %d: %+v, want %+v; the state has %d of %d labels", round, changes, differences, len(w.claims()), len(want))
		}
	}
}

func TestLaterLoadTakesOver(t *testing.T) {
	w := newWorld(t)
	loader := w.loader()
	page := loader.Page
	loader.Page = func(ctx context.Context, list, after string) ([]*fsmpb.TmchEntry, error) {
		w.listed("second")
		return page(ctx, list, after)
	}
	_, err := loader.Load(t.Context(), must(tmch.ParseList(registry.ClaimsList, []byte(tmchtest.ClaimsList(w.now(), w.now(), "first")))))
	if got := w.claims(); !errors.Is(err, registry.CodeConflict) || len(got) != 1 || got["second"] == "" {
		t.Errorf("%v, and the list is %v", err, got)
	}
}

func TestBadDownloadNeverReplacesAList(t *testing.T) {
	t.Parallel()
	const path = "/dnl/dnl-latest"
	labels := strings.Fields("a b c d e f g h i j k l m n o p q r s t")
	list := func(w *world, labels ...string) string { return tmchtest.ClaimsList(w.now(), w.now(), labels...) }
	for name, test := range map[string]struct {
		spoil func(*world)
		want  registry.ClearinghouseProblem
	}{
		"shrunken": {func(w *world) { w.db.Publish(path, list(w, labels[:17]...)) }, registry.ClearinghouseShrunken},
		"older":    {func(w *world) { w.db.Publish(path, tmchtest.ClaimsList(w.now().Add(-day), w.now(), labels[1:]...)) }, registry.ClearinghouseShrunken},
		"cut off":  {func(w *world) { w.db.Publish(path, strings.TrimSuffix(list(w, labels[1:]...), "Z\n")) }, registry.ClearinghouseBroken},
		"other":    {func(w *world) { w.db.Publish(path, tmchtest.KeyList("DNL", w.now(), labels...)) }, registry.ClearinghouseBroken},
		"forged":   {func(w *world) { w.db.Serve(path+".csv", list(w, labels[:19]...)) }, registry.ClearinghouseSignature},
		"unsigned": {func(w *world) { w.db.Serve(path+".sig", "") }, registry.ClearinghouseSignature},
		"no login": {func(w *world) {
			must(0, os.WriteFile(filepath.Join(w.client.LoginDir, "example"), []byte("user:wrong"), 0o600))
		}, registry.ClearinghouseLogin},
		"redirects": {func(w *world) { w.failLists(func(*http.Request) int { return http.StatusFound }) }, registry.ClearinghouseAnswer},
		"hangs": {func(w *world) {
			w.client.Stall = 100 * time.Millisecond
			w.failLists(func(r *http.Request) int { <-r.Context().Done(); return http.StatusGatewayTimeout })
		}, registry.ClearinghouseUnreachable},
	} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t)
			w.listed(labels...)
			w.db.Publish(path, list(w, labels[1:]...))
			test.spoil(w)
			w.startNode("n1", w.client.FetchJob, nil)
			w.await("the problem", func(tx *store.ReadTx) bool { return tx.TrademarkList(registry.ClaimsList).Problem == test.want })
			if got := w.claims(); len(got) != len(labels) {
				t.Errorf("the list is %v", got)
			}
		})
	}
}

// failLists has the first request for each list fail.
func (w *world) failLists(hook tmchtest.Hook) {
	for range registry.TrademarkLists() {
		w.db.At(tmchtest.BeforeList, hook)
	}
}

func TestListsAreFetchedTwiceADay(t *testing.T) {
	w := newWorld(t)
	w.Pass(w.now().Truncate(day).Add(day + time.Hour).Sub(w.now()))
	ca := tmchtest.NewAuthority(w.now())
	c := w.Command(`staff tmch_authority {}`)
	c.GetTmchAuthority().Certificate, w.client.CRLURL = ca.Certificate.Raw, w.db.URL+"/crl"
	must(w.send(c))
	w.db.Serve("/crl", string(ca.CRL()))
	w.db.Publish("/dnl/dnl-latest", tmchtest.ClaimsList(w.now(), w.now(), "old", "kept"))
	w.db.Publish("/dnl/surl-latest", tmchtest.KeyList("DNL", w.now(), "kept"))
	w.db.Publish("/smdrl/smdrl-latest", tmchtest.KeyList("smd-id", w.now(), "1-1"))
	w.startNode("n1", w.client.FetchJob, nil)
	isFetchedSince := func(at time.Time) func(*store.ReadTx) bool {
		return func(tx *store.ReadTx) bool {
			for _, list := range registry.TrademarkLists() {
				if s := tx.TrademarkList(list); s.FetchedAt.Before(at) || !s.IsSigned || s.Entries == 0 {
					return false
				}
			}
			return true
		}
	}
	w.await("the first lists", isFetchedSince(w.now().Add(-time.Minute)))
	w.db.Publish("/dnl/dnl-latest", tmchtest.ClaimsList(w.now(), w.now(), "kept", "new"))
	w.Pass(11 * time.Hour)
	w.View(func(tx *store.ReadTx) {
		if w.client.FetchJob(nil).Wanted(tx) || (&tmch.Client{}).FetchJob(nil).Wanted(tx) {
			t.Error("a fetch is due at noon")
		}
	})
	w.Pass(15 * time.Minute)
	w.await("the lists of noon", isFetchedSince(w.now().Add(-time.Minute)))
	if got := w.claims(); !maps.Equal(got, map[string]string{"kept": "key/kept", "new": "key/new"}) {
		t.Errorf("the list is %v", got)
	}
	if _, err := tmch.ParseCRL(tmchtest.NewAuthority(w.now()).CRL(), ca.Certificate); !errors.Is(err, tmch.ErrCRLSignature) {
		t.Errorf("the CRL of another CA: %v", err)
	}
}

func TestExpiredCRLDoesNotStayCurrent(t *testing.T) {
	w := newWorld(t)
	ca := tmchtest.NewAuthority(w.now().Add(-400 * day))
	c := w.Command(`staff tmch_authority {}`)
	c.GetTmchAuthority().Certificate, w.client.URL, w.client.CRLURL = ca.Certificate.Raw, "", w.db.URL+"/crl"
	must(w.send(c))
	w.db.Serve("/crl", string(ca.CRL()))
	w.startNode("n1", w.client.FetchJob, nil)
	w.await("the CRL, which is better than none", func(tx *store.ReadTx) bool { return tx.HasTrademarkList(registry.RevokedSigners) })
	w.Pass(2 * day)
	w.await("the problem", func(tx *store.ReadTx) bool {
		s := tx.TrademarkList(registry.RevokedSigners)
		return s.Problem == registry.ClearinghouseExpiredCRL && policy.IsStaleList(registry.RevokedSigners, &s, tx.Now())
	})
}

func TestICANNsLists(t *testing.T) {
	dir := tmchtest.Vectors(t)
	read := func(name string) []byte { return must(os.ReadFile(filepath.Join(dir, name))) }
	for file, name := range map[string]registry.TrademarkList{
		"dnl-latest": registry.ClaimsList, "rst-testDNL": registry.ClaimsList, "rst-testSURL": registry.SunriseList, "smdrl-latest": registry.RevokedMarks, "smdrl-test": registry.RevokedMarks,
	} {
		content := read(file + ".csv")
		if list, err := tmch.ParseList(name, content); err != nil || len(list.Entries) == 0 {
			t.Errorf("%s: %v", file, err)
		}
		if !strings.HasSuffix(file, "-latest") {
			continue
		}
		keys := must(sealed.ReadKeys(filepath.Join(dir, "marksdb-public-key-test.asc")))
		for _, cut := range []int{0, 1} {
			if err := sealed.CheckSignature(bytes.NewReader(content[cut:]), bytes.NewReader(read(file+".sig")), keys); (err == nil) != (cut == 0) {
				t.Errorf("the signature of %s without %d bytes: %v", file, cut, err)
			}
		}
	}
}
