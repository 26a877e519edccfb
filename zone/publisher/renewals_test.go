package publisher_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/miekg/dns"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
)

// TestRenewalsAreSpread signs a zone in one instant and counts the renewals in each hour. With 14
// days of validity and 7 of refresh they belong in the 84 hours after the seventh day: five an
// hour.
func TestRenewalsAreSpread(t *testing.T) {
	const (
		names       = 420
		spreadHours = 84
		mostInHour  = 15 // chance gives more in one of 84 hours once in 170 zones
	)
	n := newRollingNode(t, registry.SigningPolicy{Denial: registry.DenialNSEC3, OptOut: true})
	for i := range names {
		n.addDelegation(t, fmt.Sprintf("d%d", i))
		n.secure(t, fmt.Sprintf("d%d.example", i))
	}
	n.rest(t)
	signed := n.at
	renewed := func() (count int) {
		for _, rr := range n.zoneRecords(t) {
			sig, ok := rr.(*dns.RRSIG)
			if !ok || sig.TypeCovered != dns.TypeDS {
				continue
			}
			if int64(sig.Inception) > signed.Unix() {
				count++
			}
			if left := time.Unix(int64(sig.Expiration), 0).Sub(n.at); left < 7*day || left > 14*day+spreadHours*time.Hour {
				t.Fatalf("%s ends in %s", sig, left)
			}
		}
		return count
	}
	pass := func(span time.Duration) { // advance would have other programs validate the zone each time
		n.at = n.at.Add(span)
		n.mustPropose(t, &fsmpb.Command{Actor: &fsmpb.Actor{Kind: fsmpb.ActorKind_ACTOR_KIND_SYSTEM, Id: "ticker"}, Body: &fsmpb.Command_Tick{Tick: &fsmpb.Tick{}}})
		n.settle(t)
	}
	pass(7 * day)
	before := renewed()
	if before != 0 {
		t.Errorf("%d signatures were renewed in the first seven days", before)
	}
	for hour := range spreadHours {
		pass(time.Hour)
		now := renewed()
		if now-before > mostInHour {
			t.Errorf("%d of %d signatures were renewed in hour %d", now-before, names, hour)
		}
		before = now
	}
	if before != names {
		t.Errorf("%d of %d signatures were renewed", before, names)
	}
}
