package admin

import (
	"context"

	"cadastre/cluster"
	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

// requireNoOpening refuses a removal that would add rights, which Apply carries out below
// registry.LevelRightsOnPurpose.
func (s *Service) requireNoOpening(ctx context.Context, command *fsmpb.Command) error {
	removal, update := command.GetPersonRemove(), command.GetRegistrarUpdate()
	if removal == nil && len(update.GetRemoveSources()) == 0 {
		return nil
	}
	return s.ReadNewest(ctx, func(tx *store.ReadTx) error {
		if tx.FeatureLevel() >= registry.LevelRightsOnPurpose {
			return nil
		}
		const advice = " at this feature level: first run cadastre cluster raise-level"
		own := cluster.CallerPerson(ctx)
		if removal != nil && own == nil && removalAddsRights(tx, removal) {
			return cluster.Refuse(registry.CodeFeatureLevel, "name", removal.GetName(), "this removal would add rights"+advice)
		}
		if _, hasEntry := tx.Person("", registry.Others); own == nil && removal.GetName() == registry.Others && !hasEntry {
			return cluster.Refuse(registry.CodeFeatureLevel, "name", registry.Others, "unlisted staff cannot be left without roles"+advice)
		}
		registrar, found := tx.Registrar(registry.RegistrarID(update.GetId()))
		if found && (own == nil || own.Registrar == registrar.ID) && core.RemovesLastSource(registrar, update) {
			return cluster.Refuse(registry.CodeFeatureLevel, "source", "", "removing the last network would admit every address"+advice)
		}
		return nil
	})
}

func removalAddsRights(tx *store.ReadTx, c *fsmpb.PersonRemove) bool {
	person, found := tx.Person("", c.GetName())
	if !found || c.GetRegistrar() != "" {
		return false
	}
	after := &registry.Person{Name: person.Name, Roles: registry.StaffRoles()}
	if others, found := tx.Person("", registry.Others); found && person.Name != registry.Others {
		after.Roles = others.Roles
		after.TLDs = others.TLDs
	}
	return !person.KeepsRightsOf(after)
}
