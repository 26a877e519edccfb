package publisher_test

import (
	"fmt"
	"testing"
	"time"

	"cadastre/registry"
	"cadastre/store"
)

// TestShorterRefreshLeavesNothingDue has signatures renewed a week before their end that were to be
// renewed a month before. Were they left as they are, the renewals behind them would wait for
// weeks.
func TestShorterRefreshLeavesNothingDue(t *testing.T) {
	n := newRollingNode(t, registry.SigningPolicy{Denial: registry.DenialNSEC, ValidityDays: 60, RefreshDays: 30})
	for i := range 5 {
		n.addDelegation(t, fmt.Sprintf("d%d", i))
		n.secure(t, fmt.Sprintf("d%d.example", i))
	}
	n.rest(t)
	n.sign(t, registry.SigningPolicy{Denial: registry.DenialNSEC, ValidityDays: 14, RefreshDays: 7})
	for range 60 {
		n.advance(t, day)
		err := n.View(func(tx *store.ReadTx) error {
			if owners, _ := tx.ResignDue("example", n.at, 10); len(owners) > 0 {
				return fmt.Errorf("after %s these are still to be renewed: %s, the first since %s", n.at.Format(time.DateOnly), owners, tx.NextResign("example"))
			}
			return nil
		})
		if err != nil {
			t.Fatal(err)
		}
	}
}
