package publisher_test

import (
	"testing"

	"cadastre/registry"
)

// TestParentGoesBackAndForth has the parent point to the old CSK again for some hours, after the
// new one took over. The old key stays until its DS record has left caches once more: a day and an
// hour here.
func TestParentGoesBackAndForth(t *testing.T) {
	w := newTrial(t, registry.LayoutCSK)
	old := w.zoneKeys(t)[0].ID
	w.replace(t, registry.KeyCSK, 0, false)
	isOut := func(k registry.ZoneKey) bool { return k.ID == old && k.State == registry.KeyRetiring }
	for hours := 0; w.key(t, isOut) == nil; hours++ {
		if w.pass(t, 1); hours > 100 {
			t.Fatalf("the keys stay %s", w.states(t))
		}
	}
	successor := w.parent
	w.pass(t, 45)
	w.refuses, w.parent = true, []string{old}
	w.pass(t, 3)
	w.parent = successor
	for hours := range 25 {
		if w.pass(t, 1); w.key(t, isOut) == nil {
			t.Fatalf("%d hours after the parent pointed to it, the old key is gone", hours+1)
		}
	}
	if w.pass(t, 3); w.key(t, isOut) != nil {
		t.Errorf("the old key stays: %s", w.states(t))
	}
}
