package probe

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"cadastre/fsm"
	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/registry/policy"
	"cadastre/store"
	"cadastre/zone"
)

// ungranted returns findings that say why the registry has not made the change that a domain's zone
// asks for. There are no findings unless d is the domain's present delegation.
func (p *Prober) ungranted(ctx context.Context, tld *registry.TLD, d *registry.Delegation) (findings []registry.Finding) {
	var domain *registry.Domain
	var dsObstacle, removalObstacle, serversObstacle error
	_ = p.State.View(func(tx *store.ReadTx) error { // it fails while the state is replaced
		if present, found := tx.Domain(d.Name); found && describe(zone.DelegationOf(tx, present)) == describe(d) {
			domain = present
			sponsor, _ := tx.Registrar(domain.Sponsor)
			forNow := core.CheckMayFollowNow(tx, domain)
			dsObstacle = cmp.Or(policy.CheckFollowDS(tld, sponsor, domain), forNow)
			removalObstacle = policy.CheckRemoveDS(tx.FeatureLevel(), tld, domain)
			serversObstacle = cmp.Or(policy.CheckFollowServers(tx.FeatureLevel(), tld, sponsor, domain), forNow)
		}
		return nil
	})
	if domain == nil {
		return nil
	}
	add := func(records string, fault, obstacle error) {
		if fault == nil || IsLocal(fault) {
			return
		}
		why := cmp.Or(obstacle, fault)
		if refusal, is := errors.AsType[*registry.Error](why); is {
			why = errors.New(refusal.Reason)
		}
		findings = append(findings, registry.Finding{Fault: registry.FaultNotFollowed, Got: why.Error(), Want: records})
	}
	c := &child{Session: p.Client.Session(tld, registry.Urgent), Delegation: d, now: time.Now()}
	if tld.Policy.Automation.DS {
		wish, err := c.wishedDS(ctx)
		if wish != nil {
			err = cmp.Or(core.CheckNotReplayed(domain, wish.signedAt, domain.CDSSignedAt), wish.breaksRule(tld), notYet(tld))
		}
		if wish != nil && len(wish.ds) == 0 {
			dsObstacle = cmp.Or(dsObstacle, removalObstacle)
		}
		add("CDS or CDNSKEY", err, dsObstacle)
	}
	if tld.Policy.Automation.CSYNC && len(d.DS) > 0 {
		wish, err := c.wishedServers(ctx, p.State)
		if wish != nil {
			command := fromAutomation(c.serversCommand(wish, p.NodeID, domain.DelegationDigest()))
			err = cmp.Or(p.refusalOf(ctx, command), notYet(tld))
		}
		add("CSYNC", err, serversObstacle)
	}
	return findings
}

// refusalOf returns why a command would be refused, nil if it would not.
func (p *Prober) refusalOf(ctx context.Context, command *fsmpb.Command) error {
	return p.State.View(func(tx *store.ReadTx) error {
		results, err := fsm.DryRun(tx, []*fsmpb.Command{command}, ctx.Err)
		if err != nil {
			return err
		}
		return fsm.ResultError(results[0])
	})
}

// breaksRule returns the rule of the TLD that the DS records would break.
func (w *dsWish) breaksRule(tld *registry.TLD) error {
	switch {
	case len(w.ds) == 0 && tld.Policy.RequireDS:
		return errors.New("the TLD requires DS records")
	case len(w.ds) == 0 || len(w.keys) > 0:
		return nil
	}
	for i := range w.ds {
		if err := policy.CheckDelegationSigner(tld, &w.ds[i]); err != nil {
			return err
		}
	}
	return policy.CheckDelegationSignerCount(tld, len(w.ds))
}

// notYet returns the reason for a requested change against which nothing is known, and which the
// state machine has yet to judge.
func notYet(tld *registry.TLD) error {
	if slices.Contains(tld.Policy.Approval.NeededFor, registry.NeedDelegation) {
		return errors.New("the TLD reviews changes of delegations, and where that applies only the registrar can ask for one")
	}
	return errors.New("the records are in order, and wait for a notification or the daily visit; the TLD's rules apply then")
}

// describe returns a text that is the same for equal delegations.
func describe(d *registry.Delegation) string {
	return fmt.Sprint(d.Servers) + list(d.DS, func(ds registry.DelegationSigner) string { return fmt.Sprintf("%x", ds.Digest) })
}
