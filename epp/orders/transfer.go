package orders

import (
	"crypto/rand"
	"crypto/sha256"
	"slices"

	"cadastre/epp/eppxml"
	"cadastre/registry"
)

// Transfer returns the command for one operation on the transfer of a domain or a contact. Only a
// request has a transfer code.
func Transfer(kind registry.ObjectKind, key string, op eppxml.TransferOp, years uint32, code *eppxml.AuthInfo) eppxml.Body {
	if kind == registry.KindContact {
		return &eppxml.ContactTransfer{Op: op, ID: key, AuthInfo: code}
	}
	return &eppxml.DomainTransfer{Op: op, Name: key, Period: Period(years), AuthInfo: code}
}

// NewTransferCode returns a code that is long enough for all the TLDs, and the command that sets it
// for a domain or a contact.
func NewTransferCode(kind registry.ObjectKind, key string, tlds []*registry.TLD) (code string, body eppxml.Body) {
	code = rand.Text()
	for _, tld := range tlds {
		for len(code) < int(tld.Policy.AuthInfoCharacters) {
			code += rand.Text()[:1]
		}
	}
	authInfo := &eppxml.AuthInfo{Password: code}
	if kind == registry.KindContact {
		return code, &eppxml.ContactUpdate{ID: key, Chg: &eppxml.ContactChg{AuthInfo: authInfo}}
	}
	return code, &eppxml.DomainUpdate{Name: key, Chg: &eppxml.DomainChg{AuthInfo: authInfo}}
}

// HashCode returns the hash that the registry keeps of a transfer code.
func HashCode(salt []byte, code string) []byte {
	sum := sha256.Sum256(slices.Concat(salt, []byte(code)))
	return sum[:]
}
