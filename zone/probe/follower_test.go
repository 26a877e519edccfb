package probe

import (
	"context"
	"encoding/base64"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/miekg/dns"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
	"cadastre/zone"
)

// followWorld has shop.example with the DS record of the key old, and one node that follows its zone.
type followWorld struct {
	*scanWorld
	follower  *Follower
	old, next signingKey
	// hasNoLeader makes the follower's proposals fail.
	hasNoLeader atomic.Bool
}

func newFollowWorld(t *testing.T) *followWorld {
	w := &followWorld{scanWorld: newScanWorld(t, 0, "n1"), old: newSigningKey(t, 257, dns.ECDSAP256SHA256), next: newSigningKey(t, 257, dns.ECDSAP256SHA256)}
	w.must(scanTLD, `false, "ds": true`)
	ds := dsOfKeys(w.old)[0]
	w.must(`"registrar", "domain_create": {"name": "shop.example", "roid": "D", "name_servers": ["a.test", "b.test"], "ds": [{"key_tag": %d, "algorithm": 13, "digest_type": 2, "digest": %q}]}`,
		ds.KeyTag, base64.StdEncoding.EncodeToString(ds.Digest))
	p := w.probers["n1"]
	w.follower = &Follower{NodeID: "n1", Client: p.Client, State: w.Store, Proposer: w, Log: p.Log, Panics: p.Panics}
	p.jobs = append(p.jobs, w.follower)
	return w
}

func (w *followWorld) Propose(ctx context.Context, command *fsmpb.Command) (*fsmpb.Result, error) {
	if w.hasNoLeader.Load() {
		return nil, errors.New("there is no leader")
	}
	return w.scanWorld.Propose(ctx, command)
}

func (w *followWorld) serve(z servedZone) {
	w.answer(func(q fakeQuery) []byte {
		m := healthy(q)
		if asked := q.Question[0]; !q.isToResolver() && asked.Name == followedName {
			m.Answer = z.set(asked.Name, asked.Qtype)
		}
		return packed(m)
	})
}

func (w *followWorld) serveRollover() {
	w.serve(zoneSignedBy(w.T, []signingKey{w.old, w.next}, w.next.cds()))
}

func (w *followWorld) delegation() (d *registry.Delegation) {
	_ = w.Store.View(func(tx *store.ReadTx) error {
		domain, _ := tx.Domain("shop.example")
		d = zone.DelegationOf(tx, domain)
		return nil
	})
	return d
}

func (w *followWorld) wantKey(when string, key signingKey) {
	w.T.Helper()
	if got := w.delegation().DS; fmt.Sprint(got) != fmt.Sprint(dsOfKeys(key)) {
		w.T.Fatalf("%s, the DS records are %v, want those of key %d", when, got, key.KeyTag())
	}
}

// TestRollbackOutlastsAnElection has the daily visit make a change on a node that is then lost with
// the leader. The other node's only test comes before there is a new one.
func TestRollbackOutlastsAnElection(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newFollowWorld(t)
		w.serveRollover()
		w.pass(day)
		w.wantKey("after a day without a notification", w.next)

		w.serve(zoneSignedBy(t, []signingKey{w.old}))
		w.hasNoLeader.Store(true)
		w.follower.NodeID = "n2"
		ctx, cancel := context.WithCancel(t.Context())
		var watching sync.WaitGroup
		defer watching.Wait()
		defer cancel()
		watching.Go(func() { w.follower.Watch(ctx) })
		<-time.After(45 * time.Second)
		w.hasNoLeader.Store(false)
		<-time.After(15 * time.Second)
		w.wantKey("after a minute", w.old)
	})
}

func TestNotificationsLeaveQueriesForRegistrars(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newFollowWorld(t)
		w.serve(zoneSignedBy(t, []signingKey{w.old}, w.next.cds())) // a wish that is never granted
		var visits sync.WaitGroup
		for range requestWorkers {
			visits.Go(func() { w.probers["n1"].visit(t.Context(), "shop.example", Visit{IsRequested: true}) })
		}
		visits.Wait()
		if most := busiestSecond(w.nets["n1"].take(), func(fakeQuery) bool { return true }); most != DefaultQueriesPerSecond/5 {
			t.Errorf("the busiest second had %d queries, want a fifth of %d", most, DefaultQueriesPerSecond)
		}
	})
}

func TestATestSaysWhyAWishIsNotGranted(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newFollowWorld(t)
		want := func(reason string) {
			t.Helper()
			test, err := w.probers["n1"].Test(t.Context(), w.delegation(), registry.Urgent)
			if err != nil || !slices.ContainsFunc(test.Findings, func(f registry.Finding) bool {
				return f.Fault == registry.FaultNotFollowed && strings.Contains(f.Got, reason)
			}) {
				t.Errorf("no finding says %q: %v, %v", reason, test, err)
			}
		}
		w.serve(zoneSignedBy(t, []signingKey{w.old}, "@ CDS 0 0 0 00"))
		want("wait for a notification")
		w.must(scanTLD, `false, "ds": true}, "approval": {"needed_for": [4], "is_given": true`)
		want("reviews changes")
		w.must(strings.Replace(scanTLD, `"automation"`, `"require_ds": true, "automation"`, 1), `false, "ds": true`)
		want("requires DS records")
		w.must(`"operator", "reason": "a test", "freeze": {"tld": "example", "on": true}`)
		want("stopped all changes")
	})
}

// TestNewServersAreDatedByTheirZone has a CSYNC record that stays while the rest is signed anew.
// Otherwise an earlier version of the zone would count as no older.
func TestNewServersAreDatedByTheirZone(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		key := newSigningKey(t, 257, dns.ECDSAP256SHA256)
		z := zoneSignedBy(t, []signingKey{key}, "@ CSYNC 0 1 A NS", "@ NS a", "a A 198.18.3.1")
		<-time.After(10 * time.Minute)
		want := time.Now().Add(-time.Hour)
		s := scene{ds: dsOfKeys(key), first: z.signed(t, followedName, dns.TypeSOA, key)}
		if w, err := s.child().wishedServers(t.Context(), newScanWorld(t, 0).Store); err != nil || !w.signedAt.Equal(want) {
			t.Errorf("got %+v, %v, want the date %s", w, err, want)
		}
	})
}

func TestNewServersAreTestedWithTheRegistrysGlue(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w, key := newScanWorld(t, 1), newSigningKey(t, 257, dns.ECDSAP256SHA256)
		w.must(`"registrar", "host_create": {"name": "ns.d0.example", "roid": "H3", "addresses": ["xhIJCQ=="]}`)
		s := scene{ds: dsOfKeys(key), first: zoneSignedBy(t, []signingKey{key}, "@ CSYNC 0 1 NS", "@ NS ns.d0.example.")}
		if _, err := s.child().wishedServers(t.Context(), w.Store); !strings.Contains(fmt.Sprint(err), "198.18.9.9") {
			t.Errorf("got %v, want a failure of the registered address", err)
		}
	})
}

func TestNewServerInsideTheDomainKeepsItsGlue(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w, key := newScanWorld(t, 0), newSigningKey(t, 257, dns.ECDSAP256SHA256)
		w.must(`"registrar", "domain_create": {"name": "shop.example", "roid": "D", "name_servers": ["a.test", "b.test"]}`)
		w.must(`"registrar", "host_create": {"name": "a.shop.example", "roid": "H3", "addresses": ["xhIDAQ=="]}`)
		s := scene{ds: dsOfKeys(key), first: zoneSignedBy(t, []signingKey{key}, "@ CSYNC 0 1 NS", "@ NS a", "a A 198.18.3.1")}
		if wish, err := s.child().wishedServers(t.Context(), w.Store); err != nil || wish == nil || !strings.Contains(wish.text(), "198.18.3.1") {
			t.Errorf("got %+v, %v, want the registered address", wish, err)
		}
	})
}

func TestATestSaysWhichRuleStopsNewServers(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newFollowWorld(t)
		w.serve(zoneSignedBy(t, []signingKey{w.old}, "@ CSYNC 0 1 NS", "@ NS a.test."))
		for least, reason := range map[string]string{"1": "wait for a notification", "2": "name servers"} {
			w.must(strings.Replace(scanTLD, `"automation"`, `"min_name_servers": `+least+`, "automation"`, 1), `false, "ds": true, "csync": true`)
			test, err := w.probers["n1"].Test(t.Context(), w.delegation(), registry.Urgent)
			if err != nil || !slices.ContainsFunc(test.Findings, func(f registry.Finding) bool { return f.Want == "CSYNC" && strings.Contains(f.Got, reason) }) {
				t.Errorf("no finding says %q: %v, %v", reason, test, err)
			}
		}
	})
}
