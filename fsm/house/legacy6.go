package house

import (
	"crypto/sha256"
	"fmt"

	"cadastre/registry"
	"cadastre/store"
)

// handoverBasis changes with the name, its registrar, its registrant and that one's address.
func handoverBasis(tx *store.ReadTx, name registry.DomainName) []byte {
	d, found := tx.Domain(name)
	if !found || d.Phase != registry.PhaseNone {
		return nil
	}
	c, found := tx.Contact(d.Registrant)
	if !found {
		return nil
	}
	sum := sha256.Sum256(fmt.Appendf(nil, "%s\x00%s\x00%s\x00%x", d.ROID, d.Sponsor, c.ROID, registry.AddressKeyAsWritten(c.MailAddress())))
	return sum[:]
}
