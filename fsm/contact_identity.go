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
	k.require(k.knowsCountry(number.GetCountry()), "identity", "",
		"an identity number can be of the country XK only from feature level %d on", registry.LevelKosovo)
}

// knowsCountry reports false for a country that contacts can have only at a later level.
func (k *checker) knowsCountry(code string) bool {
	return code != registry.Kosovo || k.level >= registry.LevelKosovo
}
