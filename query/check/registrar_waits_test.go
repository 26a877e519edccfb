package check_test

import (
	"testing"

	"cadastre/registry"
	"cadastre/store"
)

func TestStaleWaitForARegistrarIsFound(t *testing.T) {
	w := newSoundWorld(t)
	var living *registry.Domain
	w.write(func(tx *store.Tx) {
		tx.EachDomain(func(d *registry.Domain) bool {
			living = d
			return d.Phase != registry.PhaseNone || !d.ExpiryGraceEndsAt.IsZero()
		})
		tx.BeginRegistrarWait(living)
		tx.BeginRegistrarWait(&registry.Domain{Name: "gone.example", Provenance: living.Provenance})
	})
	w.expect("wrong-status: domain "+string(living.Name), "missing-reference: domain gone.example")
}
