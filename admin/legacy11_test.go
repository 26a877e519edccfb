package admin

import (
	"errors"
	"net/netip"
	"testing"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

func TestNoRemovalAddsRightsAtLevel11(t *testing.T) {
	n := startServing(t, "n1", "n1").nodes["n1"]
	err := n.store.Update(func(tx *store.Tx) error {
		tx.SetFeatureLevel(registry.LevelRightsOnPurpose - 1)
		tx.PutPerson(&registry.Person{Name: registry.Others, Roles: []registry.PersonRole{registry.ViewerRole}})
		tx.PutPerson(&registry.Person{Name: "clerk", Roles: []registry.PersonRole{registry.SupportRole}})
		tx.PutPerson(&registry.Person{Name: "local", Roles: []registry.PersonRole{registry.SupportRole}, TLDs: []registry.DomainName{"example"}})
		tx.PutPerson(&registry.Person{Name: "outsider", Roles: []registry.PersonRole{registry.ZoneRole}})
		tx.PutRegistrar(&registry.Registrar{ID: "acme", Sources: []netip.Prefix{netip.MustParsePrefix("192.0.2.0/24")}})
		tx.Keep()
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	remove := func(name string) *fsmpb.Command {
		return &fsmpb.Command{Body: &fsmpb.Command_PersonRemove{PersonRemove: &fsmpb.PersonRemove{Name: name}}}
	}
	replaceNetwork := func(by ...string) *fsmpb.Command {
		update := &fsmpb.RegistrarUpdate{Id: "acme", RemoveSources: []string{"192.0.2.0/24"}, AddSources: by}
		return &fsmpb.Command{Body: &fsmpb.Command_RegistrarUpdate{RegistrarUpdate: update}}
	}
	for command, isRefused := range map[*fsmpb.Command]bool{
		remove("clerk"): false, remove("local"): true, remove("outsider"): true, remove(registry.Others): true,
		replaceNetwork(): true, replaceNetwork("198.51.100.0/24"): false,
	} {
		if err := n.service.checkCommand(t.Context(), command); errors.Is(err, registry.CodeFeatureLevel) != isRefused || (err != nil) != isRefused {
			t.Errorf("%v: %v", command, err)
		}
	}
}
