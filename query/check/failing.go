package check

import "cadastre/registry"

// failingDelegations checks that each record of a failing delegation belongs to a delegated domain
// of the registrar under whom it is filed.
func (o *objectCheck) failingDelegations() {
	o.tx.EachFailing("", "", "", func(f *registry.FailingDelegation) bool {
		switch d, found := o.tx.Domain(f.Name); {
		case !found || d.Sponsor != f.Sponsor:
			o.problem(WrongIndex, domainObject(f.Name), "it is listed as a failing delegation of %s, who does not have it", f.Sponsor)
		case !d.IsTestable():
			o.problem(WrongIndex, domainObject(f.Name), "it is listed as a failing delegation, but its name servers are not in the zone")
		case len(f.Findings) == 0:
			o.problem(WrongIndex, domainObject(f.Name), "it is listed as a failing delegation without a finding")
		}
		return o.next()
	})
	o.tx.EachFailingNotice(func(name registry.DomainName) bool {
		if !o.tx.HasDomain(name) {
			o.problem(WrongIndex, domainObject(name), "a message about its delegation is remembered, but it is not registered")
		}
		return o.next()
	})
}
