package epp

import (
	"cmp"
	"context"
	"net/netip"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"cadastre/fsm"
	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	"cadastre/internal/panics"
	"cadastre/registry"
	"cadastre/store"
	"cadastre/zone"
)

// delegationTimeout bounds the test before a command, so that a refusal comes within four seconds.
const delegationTimeout = 3500 * time.Millisecond

// prober tests delegations, on this node or another.
type prober interface {
	Test(ctx context.Context, d *registry.Delegation) (*registry.DelegationTest, error)
}

// DelegationCounts count the commands whose delegation was to be tested, by what came of it.
type DelegationCounts struct {
	Passed, Warned, Refused atomic.Uint64
	// Untested commands were accepted because no prober completed the test in time.
	Untested atomic.Uint64
}

// delegationChange is a delegation before and after a command, with the outcome of its test.
type delegationChange struct {
	old, next *registry.Delegation
	before    registry.BeforeChange

	test *registry.DelegationTest
	err  error
	// failures are all failures that the test found. refusing are those among them for which the
	// command is refused.
	failures, refusing []registry.Finding
}

// checkDelegation tests the delegations that a command would make, if the TLD's policy says so. It
// refuses the command, or adds the warning that the registrar gets if the command succeeds. If the
// test cannot be completed, the command goes ahead, so that registrars can keep working.
func (c *call) checkDelegation(ctx context.Context, command *fsmpb.Command) error {
	if c.server.cfg.Prober == nil || c.standing == nil || !slices.ContainsFunc(c.standing.TLDs, testsBeforeChanges) {
		return nil
	}
	testing, cancel := context.WithTimeout(ctx, delegationTimeout)
	defer cancel()
	var changes []*delegationChange
	err := c.view(ctx, func(tx *store.ReadTx) error { changes = changesOf(tx, command, c.server.cfg.Now()); return nil })
	if err != nil || len(changes) == 0 {
		return err
	}
	var tests sync.WaitGroup
	for _, change := range changes {
		change.next.AskedBy = c.registrar
		tests.Go(func() { change.runTest(testing, c.server.cfg.Prober) })
	}
	tests.Wait()
	// A host update can change several delegations, and is refused only if all of them fail: a host
	// that works for one domain is not to blame for the failure of another.
	isRefused := !slices.ContainsFunc(changes, func(change *delegationChange) bool { return len(change.refusing) == 0 })
	change := changes[max(0, slices.IndexFunc(changes, func(change *delegationChange) bool { return len(change.failures) > 0 }))]
	name := change.next.Name
	counts := c.server.cfg.Delegations
	switch {
	case isRefused:
		counts.Refused.Add(1)
		return &registry.Error{
			Code: registry.CodeParameterPolicy, Field: "name", Value: cmp.Or(command.GetHostUpdate().GetName(), string(name)),
			Reason: "the delegation of " + string(name) + " would not work: " + registry.FindingsText(firstFindings(change.refusing)),
			Rule:   registry.NewRule("delegation", "fault", change.refusing[0].Fault.String(), "server", string(change.refusing[0].Server)),
		}
	case change.err != nil || !change.test.IsComplete():
		counts.Untested.Add(1)
		c.server.cfg.Logger.Warn("a command goes ahead without a complete test of its name servers",
			"domain", name, "cause", untestedCause(change.test, change.err))
	case len(change.failures) > 0:
		counts.Warned.Add(1)
	default:
		counts.Passed.Add(1)
	}
	if len(change.failures) > 0 {
		command.DelegationWarning = &fsmpb.DelegationWarning{Name: string(name), Findings: core.FindingsToProto(firstFindings(change.failures))}
	}
	return nil
}

func testsBeforeChanges(tld *registry.TLD) bool {
	return tld.Policy.Automation.Before != registry.BeforeOff
}

func (c *delegationChange) runTest(ctx context.Context, p prober) {
	defer panics.Return(&c.err) // it runs outside the session's goroutine
	if c.test, c.err = p.Test(ctx, c.next); c.err != nil {
		return
	}
	c.failures = c.test.Failures()
	if c.before == registry.BeforeRefuse {
		c.refusing = c.caused(c.test)
	}
}

func untestedCause(test *registry.DelegationTest, err error) string {
	if err != nil {
		return err.Error()
	}
	return registry.FindingsText(firstFindings(test.Findings))
}

func firstFindings(findings []registry.Finding) []registry.Finding {
	return findings[:min(len(findings), registry.MaxStoredFindings)]
}

// changesOf returns the changes of delegations that the command would make. It returns none if
// there is nothing to test, or if the command will be refused anyway.
func changesOf(tx *store.ReadTx, command *fsmpb.Command, now time.Time) (changes []*delegationChange) {
	after, names := core.PreviewDelegations(tx, fsm.Lookup(command), now)
	for _, name := range names {
		tld, _ := tx.TLD(name.Parent())
		next, _ := after.Domain(name)
		change := &delegationChange{old: &registry.Delegation{Name: name}, next: ownDelegation(after, next), before: tld.Policy.Automation.Before}
		if old, found := tx.Domain(name); found && old.ROID == next.ROID { // a create may purge an earlier registration
			change.old = ownDelegation(tx, old)
		}
		if !change.addsServer() && !change.addsDS() && len(change.next.DS) < len(change.old.DS) {
			if len(change.next.DS) == 0 {
				continue // removing all DS records is the way out of an outage, so it does not wait for a test
			}
			change.before = min(change.before, registry.BeforeWarn)
		}
		changes = append(changes, change)
	}
	return changes
}

// ownDelegation returns the delegation that the registrar has given a domain. It ignores name
// servers to which a case has redirected the domain, because the registrar is not to test them or
// learn of them.
func ownDelegation(tx *store.ReadTx, d *registry.Domain) *registry.Delegation {
	own := *d
	own.Redirect = nil
	return zone.DelegationOf(tx, &own)
}

// isNew reports whether the command adds the name server, or gives it the address.
func (c *delegationChange) isNew(server registry.DomainName, addr netip.Addr) bool {
	at := slices.IndexFunc(c.old.Servers, func(s registry.HostAttribute) bool { return s.Name == server })
	if at < 0 {
		return true
	}
	isGlue := slices.ContainsFunc(c.next.Servers, func(s registry.HostAttribute) bool { return s.Name == server && slices.Contains(s.Addresses, addr) })
	return isGlue && !slices.Contains(c.old.Servers[at].Addresses, addr)
}

func (c *delegationChange) addsServer() bool {
	return slices.ContainsFunc(c.next.Servers, func(s registry.HostAttribute) bool {
		return c.isNew(s.Name, netip.Addr{}) || slices.ContainsFunc(s.Addresses, func(addr netip.Addr) bool { return c.isNew(s.Name, addr) })
	})
}

func (c *delegationChange) addsDS() bool {
	return slices.ContainsFunc(c.next.DS, func(ds registry.DelegationSigner) bool {
		return !slices.ContainsFunc(c.old.DS, func(old registry.DelegationSigner) bool { return old.SameAs(&ds) })
	})
}

// caused returns the failures for which the command is refused. These are the failures of the
// servers, addresses and DS records that the command adds, or all failures if no working server
// would be left. So a fault that was there before blocks neither a step towards its repair nor a
// key rollover.
func (c *delegationChange) caused(test *registry.DelegationTest) []registry.Finding {
	failures := test.Failures()
	works := func(a registry.ServerAnswer) bool {
		return !slices.ContainsFunc(failures, func(f registry.Finding) bool {
			return f.Fault.IsDNSSEC() && f.Server == a.Server && f.Address == a.Address
		})
	}
	if test.IsComplete() && !slices.ContainsFunc(test.Answers, works) {
		return failures
	}
	addsDS := c.addsDS()
	return slices.DeleteFunc(failures, func(f registry.Finding) bool {
		return !c.isNew(f.Server, f.Address) && (!addsDS || !f.Fault.IsDNSSEC())
	})
}
