package epp

import (
	"context"
	"net/netip"
	"slices"
	"sync/atomic"
	"time"

	"cadastre/fsm"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/registry/policy"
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

// delegationChange is a delegation before and after a command.
type delegationChange struct {
	old, next *registry.Delegation
	before    registry.BeforeChange
}

// checkDelegation tests the delegation that a command would make, if the TLD's policy says so. It
// refuses the command, or adds the warning that the registrar gets if the command succeeds. A
// registry that cannot test does not keep its registrars from working.
func (c *call) checkDelegation(ctx context.Context, command *fsmpb.Command) error {
	name := delegationSubject(command)
	if c.server.cfg.Prober == nil || name == "" || c.policyOf(name).Automation.Before == registry.BeforeOff {
		return nil
	}
	testing, cancel := context.WithTimeout(ctx, delegationTimeout)
	defer cancel()
	var change *delegationChange
	if err := c.view(ctx, func(tx *store.ReadTx) error { change = changeOf(tx, command); return nil }); err != nil || change == nil {
		return err
	}
	counts := c.server.cfg.Delegations
	test, err := c.server.cfg.Prober.Test(testing, change.next)
	var failures, caused []registry.Finding
	if err == nil {
		failures, caused = test.Failures(), change.caused(test)
	}
	switch {
	case change.before == registry.BeforeRefuse && len(caused) > 0:
		counts.Refused.Add(1)
		return refuse(registry.CodeParameterPolicy, "name", name, "the delegation of %s would not work: %s", change.next.Name, registry.FindingsText(firstFindings(caused)))
	case err != nil || !test.IsComplete():
		counts.Untested.Add(1)
		c.server.cfg.Logger.Warn("a command goes ahead without a complete test of its name servers", "domain", change.next.Name, "cause", untestedCause(test, err))
	case len(failures) > 0:
		counts.Warned.Add(1)
	default:
		counts.Passed.Add(1)
	}
	if len(failures) > 0 {
		command.DelegationWarning = &fsmpb.DelegationWarning{Name: string(change.next.Name), Findings: fsm.FindingsToProto(firstFindings(failures))}
	}
	return nil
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

// delegationSubject returns the name of the domain or host if the command can change a delegation,
// and otherwise "".
func delegationSubject(command *fsmpb.Command) string {
	create, update, host := command.GetDomainCreate(), command.GetDomainUpdate(), command.GetHostUpdate()
	switch {
	case len(create.GetNameServers())+len(create.GetHostAttributes()) > 0:
		return create.GetName()
	case len(update.GetAddNameServers())+len(update.GetRemoveNameServers())+len(update.GetAddHostAttributes())+len(update.GetRemoveHostAttributes()) > 0,
		len(update.GetAddDs())+len(update.GetRemoveDs())+len(update.GetAddKeys())+len(update.GetRemoveKeys()) > 0:
		return update.GetName()
	case len(host.GetAddAddresses())+len(host.GetRemoveAddresses()) > 0, host.GetNewName() != "":
		return host.GetName()
	default:
		return ""
	}
}

// changeOf returns nil if there is nothing to test, or if the command will be refused anyway.
func changeOf(tx *store.ReadTx, command *fsmpb.Command) *delegationChange {
	preview := fsm.PreviewDelegation(tx, command)
	if preview == nil || !preview.Next.HasNameServers() {
		return nil
	}
	tld, found := tx.TLDOf(preview.Next.Name)
	registrar, isKnown := tx.Registrar(registry.RegistrarID(command.GetActor().GetId()))
	if !found || preview.Next.Name.Parent() != tld.Name || !isKnown || registrar.State != registry.RegistrarActive ||
		command.GetDomainCreate() != nil && !slices.Contains(registrar.TLDs, tld.Name) {
		return nil
	}
	change := &delegationChange{old: zone.DelegationOf(tx, preview.Old), next: zone.DelegationOf(tx, preview.Next), before: tld.Policy.Automation.Before}
	for i := range change.next.Servers {
		if host := preview.Host; host != nil && change.next.Servers[i].Name == host.Name {
			change.next.Servers[i] = *host
		}
	}
	servers := len(change.next.Servers)
	if servers > int(tld.Policy.MaxNameServers) && servers > len(change.old.Servers) || len(change.next.DS) > policy.MaxDelegationSignersLimit {
		return nil
	}
	if !change.addsServer() && !change.addsDS() && len(change.next.DS) < len(change.old.DS) {
		if len(change.next.DS) == 0 {
			return nil // the way out of an outage does not wait
		}
		change.before = min(change.before, registry.BeforeWarn)
	}
	return change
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

// caused returns the failures for which the command is refused: those of what it adds, or all if no
// server would be left that works. So a fault that was there before does not block a step towards
// its repair, or a key rollover.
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
