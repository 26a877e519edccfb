package fsm_test

import (
	"fmt"
	"os"
	"strings"
	"testing"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

// TestHeldZoneKeepsNobodyWaiting: the TTLs of two TLDs become shorter while the zone of the first
// is held. The zone of the second is published again nevertheless.
func TestHeldZoneKeepsNobodyWaiting(t *testing.T) {
	data, err := os.ReadFile("testdata/tld.json")
	if err != nil {
		t.Fatal(err)
	}
	w := newWorld(t)
	put := func(name string, ttl int) {
		w.must("operator tld_put " + strings.NewReplacer(".example", "."+name, `"example"`, fmt.Sprintf("%q", name), `"T1"`, fmt.Sprintf(`"T%s"`, name),
			`"delegation_ttl_seconds": 3600`, fmt.Sprintf(`"delegation_ttl_seconds": %d`, ttl), "\n", " ").Replace(string(data)))
	}
	publish := func(tld string, owners int) {
		c := w.command("system", "tick", "{}")
		change := &fsmpb.ZonePublish{Tld: tld, Serial: 1, ReadIndex: w.index, Cleaned: []string{tld, "a.nic." + tld}}
		for n := range owners {
			change.Changes = append(change.Changes, &fsmpb.OwnerChange{Owner: fmt.Sprintf("n%04d.%s", n, tld), Rrs: []byte{0, 1}})
		}
		c.Body = &fsmpb.Command_ZonePublish{ZonePublish: change}
		if result := w.apply(c); !registry.Code(result.GetCode()).IsSuccess() {
			t.Fatal(describe(result))
		}
	}
	const moreThanAStep = 2500
	for tld, owners := range map[string]int{"first": moreThanAStep, "second": 3} {
		put(tld, 3600)
		publish(tld, owners)
	}
	w.must(`system zone_hold {"tld": "first", "base_serial": 1, "limit": "too many delegations would leave the zone"}`)
	put("first", 300)
	put("second", 300)
	for range 5 {
		w.tick()
	}
	w.view(func(tx *store.ReadTx) {
		if dirty := tx.Dirty("second", 9); len(dirty) < 3 {
			t.Errorf("of .second only %v is published anew", dirty)
		}
	})
}
