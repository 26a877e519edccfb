package registry_test

import (
	"slices"
	"testing"

	"cadastre/registry"
)

// TestHandlesNameOneRegistrar: whatever numbers and ids registrars have, each is found by its
// handle, and nobody else is.
func TestHandlesNameOneRegistrar(t *testing.T) {
	all := []*registry.Registrar{
		{ID: "1001", ROID: "R1-REG", Name: "Its id is the number of another one"},
		{ID: "1002", ROID: "R2-REG", Name: "Its id is a number that nobody has"},
		{ID: "R1-REG", ROID: "R3-REG", Name: "Its id is the identifier of another one"},
		{ID: "acme", ROID: "R4-REG", Name: "ACME", IANAID: 1001},
		{ID: "brand-a", ROID: "R5-REG", Name: "Brand", IANAID: 9995},
		{ID: "brand-b", ROID: "R6-REG", Name: "brand", IANAID: 9995},
	}
	d := registry.NewDirectory(all)
	for id, want := range map[registry.RegistrarID]string{"1001": "R1-REG", "1002": "1002", "R1-REG": "R3-REG", "acme": "1001", "brand-a": "brand-a", "brand-b": "brand-b"} {
		if got := d.Handle(id); got != want {
			t.Errorf("the handle of %s is %s, want %s", id, got, want)
		}
		if r, found := d.Find(want); !found || r.ID != id {
			t.Errorf("%s leads to %+v, want %s", want, r, id)
		}
	}
	if r, found := d.Find("acme"); !found || r.ID != "acme" {
		t.Errorf("a registrar with a number is not found by its id, but %+v", r)
	}
	if _, found := d.Find("9995"); found || !slices.Equal(d.Sharing("9995"), []string{"brand-a", "brand-b"}) || d.Sharing("1001") != nil || d.Sharing("0") != nil {
		t.Errorf("a number that two share leads to one of them, or is not said to be theirs: %q", d.Sharing("9995"))
	}
	if r, found := d.Named("BRAND"); !found || r.ID != "brand-a" {
		t.Errorf("by name %+v is found", r)
	}
	if len(d.ByName) != len(all) || len(d.ByHandle) != len(all) {
		t.Errorf("the lists have %d and %d registrars, want %d", len(d.ByName), len(d.ByHandle), len(all))
	}
}
