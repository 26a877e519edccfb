package visible

import (
	"slices"

	"cadastre/registry"
	"cadastre/store"
)

// The methods of this file tell which parts of the product a registry uses, and nothing about any
// object. Each page of the console calls them, so each reads settings or the first row of a table.

func (v *View) hasPolicy(matches func(*registry.TLDPolicy) bool) bool {
	return slices.ContainsFunc(v.tx.TLDs(), func(tld *registry.TLD) bool {
		return (len(v.person.TLDs) == 0 || slices.Contains(v.person.TLDs, tld.Name)) && matches(&tld.Policy)
	})
}

// stopAtFirst returns a callback that sets found and ends the scan.
func stopAtFirst[T any](found *bool) func(T) bool {
	return func(T) bool {
		*found = true
		return false
	}
}

// UsesLaunches reports whether one of the viewer's TLDs has launch phases.
func (v *View) UsesLaunches() bool {
	return v.hasPolicy(func(p *registry.TLDPolicy) bool { return len(p.LaunchPhases) > 0 })
}

// UsesDelegationChecks reports whether one of the viewer's TLDs tests name servers.
func (v *View) UsesDelegationChecks() bool {
	return v.hasPolicy(func(p *registry.TLDPolicy) bool { return p.Automation.Checks })
}

// UsesVerification reports whether one of the viewer's TLDs verifies new registrants, or a name may have a deadline.
func (v *View) UsesVerification() bool {
	return v.hasPolicy(func(p *registry.TLDPolicy) bool { return p.VerifyOnCreate }) || !v.tx.KnowsAwaitedChecks() || v.tx.HasAwaitedChecks()
}

// UsesDirectRegistration reports whether there is a house registrar.
func (v *View) UsesDirectRegistration() bool {
	_, found := v.tx.HouseRegistrar()
	return found
}

// UsesOrgs reports whether there is an organisation; for a registrar's people, one of their own.
func (v *View) UsesOrgs() (found bool) {
	if v.isStaff() {
		v.tx.EachOrgAfter("", stopAtFirst[*registry.Org](&found))
	} else {
		v.tx.EachOrgOf(v.person.Registrar, "", func(string, *registry.Org) bool { found = true; return false })
	}
	return found
}

// UsesAPITokens reports whether the viewer has a token.
func (v *View) UsesAPITokens() bool {
	return len(v.tx.LoginsOf(v.person.Registrar, v.person.Name).APITokens) > 0
}

// UsesWebhooks reports whether the viewer's registrar, or for staff the registry, has a webhook.
func (v *View) UsesWebhooks() bool { return len(v.tx.WebhooksOf(v.person.Registrar)) > 0 }

// UsesMaintenance reports whether maintenance is announced.
func (v *View) UsesMaintenance() bool { return len(v.tx.Maintenances()) > 0 }

// UsesApprovals reports whether any command needs a second person's approval, or anything has been
// proposed. It is false unless the viewer is staff.
func (v *View) UsesApprovals() (found bool) {
	v.tx.EachProposal(stopAtFirst[*registry.Proposal](&found))
	return v.isStaff() && (found || len(v.tx.ApprovalRules().Groups) > 0)
}

// UsesAllocationTokens reports whether there is an allocation token or a launch. It is false unless
// the viewer is staff.
func (v *View) UsesAllocationTokens() (found bool) {
	v.tx.EachAllocationToken(stopAtFirst[*registry.AllocationToken](&found))
	return v.isStaff() && (found || v.UsesLaunches())
}

// UsesMail reports whether there is mail in any queue. It is false unless the viewer is staff.
func (v *View) UsesMail() bool {
	return v.isStaff() && slices.ContainsFunc(store.NoticeQueues(), func(q store.NoticeQueue) bool { return v.tx.CountNotices(q) > 0 })
}

// UsesPremiumClass reports whether a premium name of the TLD has the class.
func (v *View) UsesPremiumClass(tld *registry.TLD, class string) bool {
	found := slices.ContainsFunc(tld.Policy.PremiumNames, func(name registry.PremiumName) bool { return name.Class == class })
	v.tx.EachPremiumName(tld.Name, "", func(name registry.PremiumName) bool {
		found = found || name.Class == class
		return !found
	})
	return found
}
