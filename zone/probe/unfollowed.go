package probe

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"cadastre/registry"
	"cadastre/registry/policy"
	"cadastre/store"
	"cadastre/zone"
)

// unfollowed returns findings that say why the registry does not grant what a domain's zone asks
// for. There are none unless d is the delegation that the domain has.
func (p *Prober) unfollowed(ctx context.Context, tld *registry.TLD, d *registry.Delegation) (findings []registry.Finding) {
	isPresent := false
	var dsObstacle, serversObstacle error
	_ = p.State.View(func(tx *store.ReadTx) error { // it fails while the state is replaced
		domain, found := tx.Domain(d.Name)
		if isPresent = found && describe(zone.DelegationOf(tx, domain)) == describe(d); isPresent {
			sponsor, _ := tx.Registrar(domain.Sponsor)
			dsObstacle, serversObstacle = policy.CheckFollowDS(tld, sponsor, domain), policy.CheckFollowServers(tld, sponsor, domain)
		}
		return nil
	})
	add := func(records string, isWished bool, fault, obstacle error) {
		if !isWished && fault == nil || IsLocal(fault) {
			return
		}
		if refusal, is := errors.AsType[*registry.Error](obstacle); is {
			obstacle = errors.New(refusal.Reason)
		}
		if why := cmp.Or(obstacle, fault); why != nil {
			findings = append(findings, registry.Finding{Fault: registry.FaultNotFollowed, Got: why.Error(), Want: records})
		}
	}
	c := &child{Session: p.Client.Session(tld, registry.Urgent), Delegation: d, now: time.Now()}
	if isPresent && tld.Policy.Automation.DS {
		wish, err := c.wishedDS(ctx)
		add("CDS or CDNSKEY", wish != nil, err, dsObstacle)
	}
	if isPresent && tld.Policy.Automation.CSYNC && len(d.DS) > 0 {
		wish, err := c.wishedServers(ctx)
		add("CSYNC", wish != nil, err, serversObstacle)
	}
	return findings
}

// describe returns a text that is the same for equal delegations.
func describe(d *registry.Delegation) string {
	return fmt.Sprint(d.Servers) + list(d.DS, func(ds registry.DelegationSigner) string { return fmt.Sprintf("%x", ds.Digest) })
}
