package check_test

import (
	"testing"

	"cadastre/registry"
	"cadastre/store"
)

func TestDamageOfHouseAndOwnCertificatesIsFound(t *testing.T) {
	w, sum := newSoundWorld(t), make([]byte, 32)
	mark := func(id registry.RegistrarID, pinned ...[]byte) {
		w.write(func(tx *store.Tx) {
			old, _ := tx.Registrar(id)
			r := *old
			r.House, r.OwnCertificates, r.CertificateSHA256 = true, []registry.PinnedCertificate{{SHA256: sum, ExpiresAt: w.Now}}, pinned
			tx.PutRegistrar(&r)
		})
	}
	mark("reg-a", sum)
	w.expect()
	mark("reg-b")
	w.expect("wrong-status: registrar reg-b", "wrong-index: registrar reg-b", "missing-reference: registrar reg-b")
}
