package core

import (
	"time"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/registry/policy"
)

// keyrelayCreate puts keys into the queue of the sponsor of a domain, for whoever knows the
// domain's authorisation information (RFC 8063 section 3.2.1).
func (r *Context) keyrelayCreate(c *fsmpb.KeyrelayCreate) (*fsmpb.Result, error) {
	domain, tld, err := r.pendingDomain(c.GetName())
	if err != nil {
		return nil, err
	}
	if _, err := r.requireAccredited(tld.Name); err != nil {
		return nil, err
	}
	if domain.Sponsor == r.RegistrarID() {
		return nil, Refuse(registry.CodeParameterPolicy, "name", c.GetName(), "the registrar sponsors the domain: the keys would come back to it")
	}
	if err := r.requireDomainProof(domain, c.GetAuthProof()); err != nil {
		return nil, err
	}
	if domain.Phase != registry.PhaseNone {
		return nil, Refuse(registry.CodeStatusProhibits, "name", c.GetName(), "the domain is being deleted")
	}
	if r.Has(registry.LevelWholeFreeze) && r.tx.IsFrozen(domain.TLD) { // a relay changes no object, so the gate does not see it
		return nil, errFrozen(c.GetName())
	}
	relay := &registry.KeyRelay{From: r.RegistrarID()}
	for _, given := range c.GetKeys() {
		relayed := registry.RelayedKey{Key: publicKeyFromProto(given.GetKey()), For: given.GetFor()}
		if err := policy.CheckRelayedKey(tld, &relayed.Key); err != nil {
			return nil, err
		}
		if given.UntilMs != nil {
			relayed.Until = time.UnixMilli(given.GetUntilMs()).UTC()
		}
		relay.Keys = append(relay.Keys, relayed)
	}
	r.notifyDomain(domain.Sponsor, domain, registry.PollMessage{Kind: registry.PollKeyRelay, KeyRelay: relay})
	return OK(), nil
}
