package observe_test

import (
	"context"
	"encoding/base64"
	"errors"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/miekg/dns"

	"cadastre/cluster/clusterpb"
	"cadastre/cluster/health"
	"cadastre/cluster/observe"
	"cadastre/registry"
	"cadastre/store"
	"cadastre/test/logtest"
	"cadastre/zone/dnssec"
)

// parent is the zone above example.
type parent struct {
	ds []dns.RR
	// servers is its referral, or empty for a resolver.
	servers   string
	isSilent  bool
	questions int
}

func (p *parent) ask(context.Context, string, registry.DomainName) (*observe.Delegation, error) {
	p.questions++
	if p.isSilent {
		return nil, errors.New("timeout")
	}
	return &observe.Delegation{DS: p.ds, Servers: servers(p.servers), HasServers: p.servers != ""}, nil
}

// dsOf returns the records of a zone's keys in the given states.
func (w *world) dsOf(zone registry.DomainName, states ...registry.KeyState) (records []dns.RR) {
	w.View(func(tx *store.ReadTx) {
		tld, _ := tx.TLD(zone)
		keys := slices.DeleteFunc(tx.ZoneKeys(zone), func(k registry.ZoneKey) bool { return !slices.Contains(states, k.State) })
		records = dnssec.DSSet(tld, keys)
	})
	return records
}

// unreachedBelow returns the check of a leader that reaches the parent, and no name server.
func (w *world) unreachedBelow(above *parent) *observe.Parents {
	above.servers = "ns.provider.test"
	return &observe.Parents{Store: w.Store, Ask: above.ask, Network: new(internet).network()}
}

// wantOfParents leaves out the note about the name servers.
func (w *world) wantOfParents(parents *observe.Parents, want string) {
	w.T.Helper()
	report, err := parents.Check(w.T.Context())
	logtest.Check(w.T, err)
	findings := slices.DeleteFunc(report.Findings, func(f *clusterpb.NodeFinding) bool {
		return f.GetKind() == observe.KindNameServers && f.GetUrgency() == health.Note
	})
	if summary(findings) != want {
		w.T.Errorf("the findings are %v, want %q", findings, want)
	}
}

const watched = `, "parent_server": "parent.test:53"`

func TestParentIsAskedEveryTenMinutes(t *testing.T) {
	w := newWorld(t)
	w.putTLD("example", signing(registry.DenialNSEC3, watched))
	right := w.dsOf("example", registry.KeyActive)
	synctest.Test(t, func(t *testing.T) {
		above := &parent{isSilent: true}
		parents := w.unreachedBelow(above)
		after := func(wait time.Duration, questions int, want string) {
			t.Helper()
			<-time.After(wait)
			before := above.questions
			w.wantOfParents(parents, want)
			if above.questions-before != questions {
				t.Errorf("%d questions after %s, want %d", above.questions-before, wait, questions)
			}
		}
		after(0, 1, "note ParentSilent")
		above.isSilent = false
		above.ds = []dns.RR{newKey(t).ToDS(dns.SHA256)}
		after(20*time.Second, 0, "note ParentSilent")
		after(10*time.Second, 1, "now ParentDSWrong")
		after(time.Minute, 1, "now ParentDSWrong")
		above.isSilent = true
		after(10*time.Minute, 1, "now ParentDSWrong, note ParentSilent")
		after(30*time.Second, 1, "now ParentDSWrong, note ParentSilent")
		after(23*time.Hour, 1, "now ParentDSWrong, note ParentSilent")
		after(time.Hour, 1, "now ParentDSWrong, soon ParentSilent")
		above.isSilent = false
		above.ds = right
		after(30*time.Second, 1, "")
		after(9*time.Minute, 0, "")
		after(time.Minute, 1, "")
	})
}

func TestChangeOfTheZoneIsComparedAtOnce(t *testing.T) {
	w := newWorld(t)
	w.putTLD("example", signing(registry.DenialNone, watched))
	above := &parent{}
	parents := w.unreachedBelow(above)
	w.wantOfParents(parents, "")
	w.putTLD("example", signing(registry.DenialNSEC3, watched))
	above.ds = []dns.RR{newKey(t).ToDS(dns.SHA256)}
	w.wantOfParents(parents, "now ParentDSWrong")
}

func TestParentInTheClusterNeedsNoSetting(t *testing.T) {
	w := newWorld(t)
	w.putTLD("example", signing(registry.DenialNSEC3, ""))
	w.putTLD("co.example", signing(registry.DenialNSEC3, ""))
	above := &parent{}
	parents := w.unreachedBelow(above)
	for range 4 {
		w.Pass(24 * time.Hour)
		w.settle()
		w.wantOfParents(parents, "")
	}
	w.View(func(tx *store.ReadTx) {
		delegation, _ := tx.Published("example", "co.example")
		if !store.IsSecure(delegation) || above.questions > 0 || !slices.Equal(observe.Unwatched(tx), []string{"example"}) {
			t.Errorf("%d questions were sent, and nobody watches %v", above.questions, observe.Unwatched(tx))
		}
	})
	logtest.Check(t, w.Store.Update(func(tx *store.Tx) error { // as a fault of the signer would
		apex := store.OwnerRecords{Owner: "co.example"}
		apex.RRs, _ = tx.Published("example", "example")
		tx.Publish("co.example", tx.ZoneState("co.example").Serial+1, "", []store.OwnerRecords{apex})
		tx.Keep()
		return nil
	}))
	w.wantOfParents(parents, "now ParentDSWrong")
}

// TestRolloversRaiseNothing has a parent that follows each step within half a day.
func TestRolloversRaiseNothing(t *testing.T) {
	w := newWorld(t)
	w.putTLD("example", signing(registry.DenialNSEC3, watched))
	w.addRegistrar()
	w.register("signed", true)
	above := &parent{ds: w.dsOf("example", registry.KeyActive)}
	w.keeper.ParentTags = func(_ context.Context, _ string, tld *registry.TLD, keys []registry.ZoneKey) ([]string, uint32, error) {
		return dnssec.PointedTo(tld, keys, above.ds), 0, nil
	}
	var zones observe.Zones
	for _, algorithm := range []uint8{dns.ECDSAP256SHA256, dns.ED25519} {
		key, err := w.keeper.Custody.Generate("example", registry.KeyCSK, algorithm)
		logtest.Check(t, err)
		w.Do("staff", "zone_key_add", `"tld": "example", "id": %q, "role": %d, "algorithm": %d, "public_key": %q, "rolling": true, "replaces": %q`,
			key.ID, key.Role, algorithm, base64.StdEncoding.EncodeToString(key.PublicKey), w.activeKey())
		for range 24 {
			w.Pass(12 * time.Hour)
			w.settle()
			w.wantOfParents(w.unreachedBelow(above), "")
			if findings := slices.Concat(w.check(&zones, w.serve(), w.Now), w.check(&zones, w.serve(), w.Now)); len(findings) > 0 {
				t.Fatal(findings)
			}
			if next := w.dsOf("example", registry.KeyReady); len(next) > 0 {
				above.ds = next
			}
		}
		if w.activeKey() != key.ID {
			t.Fatalf("the rollover to algorithm %d has not ended", algorithm)
		}
	}
}

func (w *world) activeKey() (id string) {
	w.View(func(tx *store.ReadTx) {
		for _, k := range tx.ZoneKeys("example") {
			if k.State == registry.KeyActive {
				id = k.ID
			}
		}
	})
	return id
}
