package core

import (
	"slices"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

// registrarMove gives the objects of a registrar that closes or is sold to another registrar. The
// command itself ends the former registrar's accreditation, so that it gets no new objects. Ticks
// then hand over the existing objects.
func (r *Context) registrarMove(c *fsmpb.RegistrarMove) (*fsmpb.Result, error) {
	from, found := r.tx.Registrar(registry.RegistrarID(c.GetId()))
	if !found {
		return nil, Refuse(registry.CodeObjectDoesNotExist, "id", c.GetId(), "there is no such registrar")
	}
	move := &store.RegistrarMove{RegistrarMove: registry.RegistrarMove{From: from.ID, To: registry.RegistrarID(c.GetTo()), TLD: registry.DomainName(c.GetTld())}}
	if err := r.requireCase(c.GetCase()); err != nil {
		return nil, err
	}
	pending := OK()
	pending.Code = uint32(registry.CodeOKPending)
	if same, err := r.requireNoOtherMove(move); same || err != nil {
		if running, found := r.tx.RegistrarMove(move.From); found {
			pending.Plan = running.Cause.Plan
		}
		return pending, err
	}
	tlds, err := r.movedTLDs(move, from)
	if err != nil {
		return nil, err
	}
	for _, tld := range tlds {
		if tld.IsFollowing() {
			return nil, ErrMirror(tld.Name)
		}
		if err := r.requireNewSponsor(move.To, tld, nil); err != nil {
			return nil, err
		}
	}
	// checked again for a move that has no TLDs with names
	if receiver, found := r.tx.Registrar(move.To); !found || receiver.State != registry.RegistrarActive {
		return nil, Refuse(registry.CodeNotTransferable, "to", c.GetTo(), "there is no such registrar, or it is not active")
	}
	if c.GetCheck() {
		return OK(), nil
	}
	next := *from
	isMoved := func(tld registry.DomainName) bool { return move.Concerns(tld) }
	next.TLDs = slices.DeleteFunc(slices.Clone(from.TLDs), isMoved)
	next.ThinTLDs = slices.DeleteFunc(slices.Clone(from.ThinTLDs), isMoved)
	next.UpdatedAt = r.now
	r.tx.PutRegistrar(&next)
	move.Cause = r.tx.Cause()
	if r.Has(registry.LevelPlans) {
		move.Cause.Plan = r.startMove(c)
		pending.Plan = move.Cause.Plan
	}
	r.tx.PutRegistrarMove(move)
	return pending, nil
}

// requireNoOtherMove refuses a move that conflicts with a running move. same reports whether this
// very move is already running.
func (r *Context) requireNoOtherMove(move *store.RegistrarMove) (same bool, err error) {
	if move.From == move.To {
		return false, Refuse(registry.CodeParameterPolicy, "to", string(move.To), "the objects are to go to another registrar")
	}
	r.tx.EachRegistrarMove(func(other *store.RegistrarMove) bool {
		switch {
		case other.From == move.From && other.To == move.To && other.TLD == move.TLD:
			same = true
		case other.From == move.From || other.To == move.From || other.From == move.To:
			err = Refuse(registry.CodeStatusProhibits, "id", string(move.From),
				"the objects of %s are still moving to %s; wait until they are there", other.From, other.To)
		}
		return !same && err == nil
	})
	return same, err
}

// movedTLDs returns the TLDs in which the registrar has, or may have, names that are to move.
func (r *Context) movedTLDs(move *store.RegistrarMove, from *registry.Registrar) ([]*registry.TLD, error) {
	if move.TLD != "" {
		tld, err := r.RequireTLD(move.TLD)
		return []*registry.TLD{tld}, err
	}
	var tlds []*registry.TLD
	for _, tld := range r.tx.TLDs() {
		if r.tx.NamesOf(tld.Name, from.ID) > 0 || (!r.tx.HasNameCounts() && slices.Contains(from.TLDs, tld.Name)) {
			tlds = append(tlds, tld)
		}
	}
	return tlds, nil
}

// requireNotMoving refuses to accredit a registrar again for a TLD whose objects are still moving
// to another registrar.
func (r *Context) requireNotMoving(id registry.RegistrarID, added []registry.DomainName) error {
	if len(added) == 0 || !r.Has(registry.LevelRegistrarMove) {
		return nil
	}
	if move, found := r.tx.RegistrarMove(id); found && slices.ContainsFunc(added, move.Concerns) {
		return Refuse(registry.CodeStatusProhibits, "tld", string(added[0]), "the objects of %s are still moving to %s", id, move.To)
	}
	return nil
}
