package house

import (
	"crypto/sha256"
	"fmt"

	"cadastre/registry"
	"cadastre/store"
)

// handoverBasis returns a hash that changes with the name, its registrar, its registrant and the registrant's
// address. Below registry.LevelBindings, an offer of the name is valid while this hash stays the same.
func handoverBasis(tx *store.ReadTx, name registry.DomainName) []byte {
	d, found := tx.Domain(name)
	if !found || d.Phase != registry.PhaseNone {
		return nil
	}
	c, found := tx.Contact(d.Registrant)
	if !found {
		return nil
	}
	address := registry.AddressKeyAsWritten(c.MailAddress())
	sum := sha256.Sum256(fmt.Appendf(nil, "%s\x00%s\x00%s\x00%x", d.ROID, d.Sponsor, c.ROID, address))
	return sum[:]
}
