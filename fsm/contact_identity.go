package fsm

import (
	"cmp"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
)

func identityFromProto(n *fsmpb.IdentityNumber) registry.IdentityNumber {
	return registry.IdentityNumber{Type: n.GetType(), Country: n.GetCountry(), Number: n.GetNumber()}
}

// contactIdentity checks the kind and the identity number of a contact. Both may be empty.
func (k *checker) contactIdentity(kind string, number *fsmpb.IdentityNumber) {
	k.err = cmp.Or(k.err, registry.ContactKind(kind).Check(), identityFromProto(number).Check())
}
