package core

import (
	"errors"

	"cadastre/registry"
	"cadastre/registry/policy"
	"cadastre/store"
)

// The rules on labels hold at the moment when a name is granted, however long ago it was asked for.
// Imports bring names that were granted elsewhere.

// checkFreeName is policy.CheckName, and notes a name that passes for the gate.
func (r *Context) checkFreeName(request *policy.NameRequest) (registry.IDN, error) {
	named, err := policy.CheckName(r.tx, request)
	if err == nil {
		r.checkedName = request.Name
	}
	return named, err
}

// requireLabelAllowed refuses a change that grants a name whose label the TLD does not give out now.
func (r *Context) requireLabelAllowed(old, next *registry.Domain) error {
	isGranted := (old == nil || IsUngranted(old)) && !IsUngranted(next) && next.Phase == registry.PhaseNone
	if !isGranted || next.Name == r.checkedName || r.party == ByImport {
		return nil
	}
	return checkLabel(&r.tx.ReadTx, next, old != nil && opensReserved(&r.tx.ReadTx, old.Pending))
}

// Obstacle returns why a request under review cannot be approved now, if a rule on labels is in its
// way or an object that it names has changed, and otherwise "".
func Obstacle(tx *store.ReadTx, p *registry.Proposal) string {
	if p.Group != registry.ApproveRegistration || !p.IsOpen() {
		return ""
	}
	if refused, is := errors.AsType[*registry.Error](RequireUnchanged(tx, p.Bindings)); is {
		return refused.Reason
	}
	d, found := tx.Domain(registry.DomainName(ProposedCommand(p).GetDomainCreate().GetName()))
	if !found || d.Pending == nil || d.Pending.Proposal != p.Number {
		return ""
	}
	if refused, is := errors.AsType[*registry.Error](checkLabel(tx, d, opensReserved(tx, d.Pending))); is {
		return refused.Reason
	}
	return ""
}

func checkLabel(tx *store.ReadTx, d *registry.Domain, opensReserved bool) error {
	tld, found := tx.TLD(d.TLD)
	if !found || tx.FeatureLevel() < registry.LevelLabelsAtGrant {
		return nil
	}
	request := &policy.NameRequest{TLD: tld, Name: d.Name, IDNTable: d.IDN.Table, OnlyAsks: true, OpensReserved: opensReserved, IsTaken: true}
	_, err := policy.CheckName(tx, request)
	if refused, is := errors.AsType[*registry.Error](err); is {
		return Refuse(refused.Code, "name", string(d.Name), "%s; refuse the request, or change that rule first", refused.Reason)
	}
	return err
}

// opensReserved reports whether a registration that waits came with a token for reserved labels. One
// from before registry.LevelLabelsAtGrant has only the token to show it.
func opensReserved(tx *store.ReadTx, pending *registry.PendingAction) bool {
	if pending == nil {
		return false
	}
	if p, found := tx.Proposal(pending.Proposal); found && !pending.OpensReserved {
		token, isKept := tx.AllocationToken(ProposedCommand(p).GetDomainCreate().GetAllocationTokenSha256())
		return isKept && token.UnlocksReserved
	}
	return pending.OpensReserved
}
