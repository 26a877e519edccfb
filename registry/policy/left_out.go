package policy

import "cadastre/registry"

// defaultSacrificialLabel is the first label of a TLD's default sacrificial domain, under which the
// hosts of purged domains live on.
const defaultSacrificialLabel = "sacrificial"

// FillLeftOut copies from old to next those settings that the new policy does not mention and whose
// loss would hurt people. They protect registrars' delegations that a purge would take away, and
// holders' contacts and names. A new TLD, for which old is nil, gets a sacrificial domain.
func FillLeftOut(old, next *registry.TLD) {
	p := &next.Policy
	if p.ContactsAtTransfer == 0 && old != nil {
		p.ContactsAtTransfer = old.Policy.ContactsAtTransfer
	}
	if p.TransferCodes == 0 && old != nil {
		p.TransferCodes = old.Policy.TransferCodes
	}
	if old != nil && p.Approval.IsZero() {
		p.Approval = old.Policy.Approval
	}
	if old != nil && p.RDDS.ICANNNotices == "" {
		p.RDDS.ICANNNotices = old.Policy.RDDS.ICANNNotices
	}
	switch {
	case p.SacrificialDomain != "" || p.NoSacrificialDomain:
	case old != nil:
		p.SacrificialDomain = old.Policy.SacrificialDomain
		p.NoSacrificialDomain = old.Policy.NoSacrificialDomain
	case !p.HostAttributes:
		p.SacrificialDomain = registry.DomainName(defaultSacrificialLabel + "." + string(next.Name))
	}
}
