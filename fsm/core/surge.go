package core

import (
	"slices"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

// maxSurgeUsers bounds the names that are counted for new addresses of one host. That takes about a millisecond.
const maxSurgeUsers = 2000

// countDelegations counts the existing delegations that a registrar's change points elsewhere. The
// counts reveal a surge of such changes.
func (r *Context) countDelegations(c change) {
	if r.party != byRegistrar || !r.Has(registry.LevelSurges) {
		return
	}
	changes := 0
	switch c := c.(type) {
	case *domainChange:
		if c.old != nil && c.old.HasNameServers() && c.effects().has(effectDelegation|effectDS) {
			changes = 1
		}
	case *hostChange: // a rename is counted through the changes of its domains
		if c.old != nil && c.next != nil && c.old.Name == c.next.Name && !slices.Equal(c.old.Addresses, c.next.Addresses) {
			changes = len(r.tx.HostUsers(c.old.Name, maxSurgeUsers))
		}
	}
	if changes > 0 {
		pace := r.tx.DelegationPace(r.RegistrarID())
		pace.Count(r.now, uint64(changes))
		r.tx.PutDelegationPace(&pace)
	}
}

// noteUndoneSurge records in a registrar's counts of changed delegations that one of its changes is
// being undone.
func (c *itemChange) noteUndoneSurge(undone *store.Version) {
	if fsmpb.ActorKind(undone.ActorKind) != fsmpb.ActorKind_ACTOR_KIND_REGISTRAR || undone.Kind == registry.KindContact {
		return
	}
	if pace := c.tx.DelegationPace(registry.RegistrarID(undone.Actor)); pace.NoteUndo(c.now) {
		c.tx.PutDelegationPace(&pace)
	}
}

func (r *Context) surgeDismiss(c *fsmpb.SurgeDismiss) (*fsmpb.Result, error) {
	pace := r.tx.DelegationPace(registry.RegistrarID(c.GetRegistrar()))
	if !pace.HasSurge(r.now) {
		return nil, Refuse(registry.CodeObjectDoesNotExist, "registrar", c.GetRegistrar(), "this registrar has no surge of changes; see: cadastre surge list")
	}
	pace.Dismiss(r.now)
	r.tx.PutDelegationPace(&pace)
	return OK(), nil
}

func (k *Checker) surgeDismiss(c *fsmpb.SurgeDismiss) {
	k.registrarID("registrar", c.GetRegistrar())
	k.Require(k.Reason != "", "reason", "", "say why the surge needs no more attention")
}
