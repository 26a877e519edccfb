package core

import (
	"errors"

	"cadastre/registry"
	"cadastre/registry/policy"
	"cadastre/store"
)

// The rules on labels apply at the moment when a name is granted, however long ago it was
// requested. They do not apply to imports, whose names were granted elsewhere.

// checkFreeName is policy.CheckName. It also remembers a name that passes, so that the gate need
// not check it again.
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

// Obstacle returns why a request under review cannot be approved now: a rule on labels forbids the
// name, or an object that the request names has changed. For a list in parts, it is that one of
// them is missing or has ended. It returns "" if there is no such obstacle.
func Obstacle(tx *store.ReadTx, p *registry.Proposal) string {
	if !p.IsOpen() {
		return ""
	}
	if p.Group != registry.ApproveRegistration {
		return listObstacle(tx, p)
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

// opensReserved reports whether a waiting registration came with an allocation token that unlocks
// reserved labels. A registration from before registry.LevelLabelsAtGrant has no flag for this, so
// the token itself is looked up.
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
