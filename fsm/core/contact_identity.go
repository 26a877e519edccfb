package core

import (
	"cmp"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
)

func IdentityFromProto(n *fsmpb.IdentityNumber) registry.IdentityNumber {
	return registry.IdentityNumber{Type: n.GetType(), Country: n.GetCountry(), Number: n.GetNumber()}
}

// contactIdentity checks the kind and the identity number of a contact. Both may be empty.
func (k *Checker) contactIdentity(kind string, number *fsmpb.IdentityNumber) {
	k.Err = cmp.Or(k.Err, registry.ContactKind(kind).Check(), IdentityFromProto(number).Check())
	k.Require(k.KnowsCountry(number.GetCountry()), "identity", "",
		"an identity number can be of the country XK only from feature level %d on", registry.LevelKosovo)
}

// KnowsCountry reports false for a country that contacts can have only at a later level.
func (k *Checker) KnowsCountry(code string) bool {
	return code != registry.Kosovo || k.Level >= registry.LevelKosovo
}
