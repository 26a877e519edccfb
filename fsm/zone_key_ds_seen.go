package fsm

import (
	"time"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
)

// zoneKeyDSSeen notes that the parent points to a key.
func (r *applier) zoneKeyDSSeen(c *fsmpb.ZoneKeyDSSeen) (*fsmpb.Result, error) {
	tld, err := r.requireTLD(registry.DomainName(c.GetTld()))
	if err != nil {
		return nil, err
	}
	k, found := r.tx.ZoneKey(tld.Name, c.GetId())
	switch {
	case !found:
		return nil, refuse(registry.CodeObjectDoesNotExist, "id", c.GetId(), "the zone has no such key")
	case !k.Role.IsEntryPoint():
		return nil, refuse(registry.CodeParameterPolicy, "id", c.GetId(), "the parent does not point to a %s", k.Role)
	case k.State != registry.KeyReady && k.State != registry.KeyActive:
		return nil, refuse(registry.CodeStatusProhibits, "id", c.GetId(), "the key is %s; its DS record belongs at the parent once it is ready, not before", k.State)
	case !r.has(registry.LevelDSMissing) && !k.DSSeenAt.IsZero():
		return ok(), nil
	}
	if r.forgetDSGone(tld) || k.DSSeenAt.IsZero() {
		k.DSSeenAt = r.now
	}
	k.DSMissingAt = time.Time{}
	r.tx.PutZoneKey(k)
	if r.has(registry.LevelDSMissing) && r.actor.GetKind() == fsmpb.ActorKind_ACTOR_KIND_OPERATOR {
		r.parentWentBack(tld, k)
	}
	r.markDirty(tld.Name, tld.Name) // the CDS and CDNSKEY records go
	return ok(), nil
}

// parentWentBack has the successor of a key wait for the parent again: an operator says that it points to the old key. A parent that is
// served here does so from then on.
func (r *applier) parentWentBack(tld *registry.TLD, old *registry.ZoneKey) {
	if old.State != registry.KeyActive {
		return
	}
	_, isDelegated := r.tx.TLDOf(tld.Name)
	keys := r.tx.ZoneKeys(tld.Name)
	for i := range keys {
		if k := &keys[i]; k.IsSuccessor() && k.Replaces == old.ID && !k.DSSeenAt.IsZero() {
			k.DSSeenAt = time.Time{}
			if isDelegated {
				k.DSMissingAt = r.now
			}
			r.tx.PutZoneKey(k)
		}
	}
}
