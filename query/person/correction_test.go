package person_test

import (
	"testing"

	"cadastre/query/person"
	"cadastre/registry"
)

func TestCorrectionSparesANamesakeWithAnotherNumber(t *testing.T) {
	passport := func(number string) registry.IdentityNumber {
		return registry.IdentityNumber{Type: "passport", Country: "NL", Number: number}
	}
	old := &registry.Contact{Voice: registry.Phone{Number: "+31.1"}, Identity: passport("AA111")}
	wanted := *old
	wanted.Voice.Number = "+31.2"
	for identity, want := range map[registry.IdentityNumber]string{
		passport("BB222"): "+31.1", passport("AA111"): "+31.2", {}: "+31.2", {Type: "tax", Country: "NL", Number: "7"}: "+31.2",
	} {
		other := &registry.Contact{Voice: old.Voice, Identity: identity}
		if got := person.Corrected(nil, other, old, &wanted).Voice.Number; got != want {
			t.Errorf("a contact with %v gets %s, want %s", identity, got, want)
		}
	}
}
