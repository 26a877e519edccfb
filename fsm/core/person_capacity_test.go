package core

import (
	"slices"
	"testing"

	"cadastre/registry"
)

func TestOthersDoNotUseUpTheRoomForPeople(t *testing.T) {
	of := func(registrar registry.RegistrarID, count int) []*registry.Person {
		return slices.Repeat([]*registry.Person{{Registrar: registrar}}, count)
	}
	for _, c := range []struct {
		registrar   registry.RegistrarID
		own, others int
		fits        bool
	}{
		{"", 500, 20_000, true}, {"", 20_001, 0, false},
		{"small", 20, 20_000, true}, {"small", 21, 20_000, false},
		{"large", 200, 19_800, true}, {"large", 201, 0, false},
	} {
		if err := requirePersonCapacity(append(of("others", c.others), of(c.registrar, c.own)...), c.registrar); (err == nil) != c.fits {
			t.Errorf("%+v: %v", c, err)
		}
	}
}
