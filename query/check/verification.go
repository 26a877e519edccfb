package check

import (
	"slices"

	"cadastre/registry"
	"cadastre/registry/policy"
	"cadastre/store"
)

// isApplyingChecks reports whether ticks are still applying the checks of a contact to its names.
func (o *objectCheck) isApplyingChecks(id registry.ContactID) bool {
	_, found := o.tx.Task(store.TaskVerification, id.Key())
	return found
}

// deadline checks that a domain's verification deadline is still needed, and that a check of its
// registrant can end it.
func (o *objectCheck) deadline(object string, d *registry.Domain) {
	if d.Verification == nil {
		return
	}
	contact, found := o.tx.Contact(d.Registrant)
	tld, hasTLD := o.tx.TLD(d.TLD)
	switch {
	case !found:
		o.problem(WrongDeadline, object, "it has a deadline for verification, but no registrant whose check could end it")
	case hasTLD && !o.isApplyingChecks(contact.ID) && policy.DeadlineOf(tld, d.Verification, contact.Checks, o.tx.Now()) == nil:
		o.problem(WrongDeadline, object, "it has a deadline for verification, although its registrant is verified")
	}
}

// requests checks that every name of a contact with an open request has a deadline.
func (o *objectCheck) requests(contact *registry.Contact) {
	if !slices.ContainsFunc(contact.Checks, registry.ContactCheck.IsOpen) || o.isApplyingChecks(contact.ID) {
		return
	}
	o.tx.EachContactUser(contact.ID, "", func(name registry.DomainName) bool {
		if d, found := o.tx.Domain(name); found && d.Registrant.Key() == contact.ID.Key() && d.Verification == nil {
			o.problem(WrongDeadline, domainObject(name), "verification of its registrant is requested, but it has no deadline")
		}
		return o.next()
	})
}
