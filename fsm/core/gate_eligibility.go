package core

import (
	"slices"

	"cadastre/registry"
	"cadastre/registry/policy"
	"cadastre/store"
)

// A TLD's rules on who may hold a name bind registrars and staff. A new name and a new registrant
// must meet all of the rules. Any other change only must not break a rule that the name meets so
// far, so that names that are older than a rule stay usable and can leave their registrar. Imported
// names are accepted as they are.

// registrantCountStep bounds the domains that one command looks at to count them by registrant.
const registrantCountStep = 1000

// requireEligible refuses a new version of a domain that the rules of its TLD, or a finding of
// staff about its registrant, forbid. old is nil for a new name.
func (r *Context) requireEligible(old, next *registry.Domain) error {
	if err := r.requireNoWrongValues(old, next); err != nil {
		return err
	}
	tld, found := r.tx.TLD(next.TLD)
	if !found || r.party == ByImport || (!tld.Policy.RequireDS && !policy.HasContactRules(&tld.Policy)) {
		return nil
	}
	isNewHolder := old == nil || r.changesHolder(old, next)
	if after := policy.Violations(r.tx, tld, next); len(after) > 0 {
		if refused := policy.FirstNew(r.toleratedViolations(tld, old, next, isNewHolder), after); refused != nil {
			return refused
		}
	}
	if !isNewHolder || tld.Policy.MaxDomainsPerRegistrant == 0 {
		return nil
	}
	registrant, found := r.tx.Contact(next.Registrant)
	if !found || (old != nil && r.hasIdentityOf(old.Registrant, registrant)) {
		return nil
	}
	return policy.CheckNamesOfRegistrant(tld, registrant.ID, r.tx.NamesOfRegistrant(tld.Name, registrant)+1)
}

// requireStillEligible refuses a registration that has waited for staff if it does not meet the
// current rules. The limit of names per registrant is not checked, because the name has counted
// against it since it was requested.
func (r *Context) requireStillEligible(d *registry.Domain) error {
	if tld, found := r.tx.TLD(d.TLD); found {
		if refused := policy.FirstNew(nil, policy.Violations(r.tx, tld, d)); refused != nil {
			return refused
		}
	}
	return nil
}

// toleratedViolations returns the rules that the next version of a domain may go on breaking.
func (r *Context) toleratedViolations(tld *registry.TLD, old, next *registry.Domain, isNewHolder bool) []policy.Violation {
	if old == nil {
		return nil
	}
	before := policy.Violations(r.tx, tld, old)
	if isNewHolder || (next.Transfer.IsPending() && !old.Transfer.IsPending() && !r.Has(registry.LevelOlderNamesTransfer)) {
		return slices.DeleteFunc(before, func(v policy.Violation) bool {
			// Staff cannot add a contact, and a decision in a dispute must not depend on the loser's registrar.
			return v.Key != policy.KeyRequireDS && (r.party != byStaff || !v.IsMissingRole())
		})
	}
	return before
}

// changesHolder reports whether a domain gets another registrant. The copy that a transfer makes of
// the contact counts as the same registrant.
func (r *Context) changesHolder(old, next *registry.Domain) bool {
	if old.Registrant.Key() == next.Registrant.Key() {
		return false
	}
	if old.Sponsor == next.Sponsor {
		return true
	}
	former, hasFormer := r.tx.Contact(old.Registrant)
	registrant, found := r.tx.Contact(next.Registrant)
	return !hasFormer || !found || !hasSameData(former, registrant)
}

// hasIdentityOf reports whether two contacts have the same identity number.
func (r *Context) hasIdentityOf(id registry.ContactID, other *registry.Contact) bool {
	c, found := r.tx.Contact(id)
	return found && !c.Identity.IsZero() && c.Identity.Key() == other.Identity.Key()
}

// requireEligibleUsers refuses a new version of a contact if one of its domains would then break a
// rule that it has met so far. It examines domains only in TLDs where the contact itself newly
// breaks a rule.
func (r *Context) requireEligibleUsers(old, next *registry.Contact) error {
	if r.party == ByImport {
		return nil
	}
	var endangered []*registry.TLD
	for _, tld := range r.tx.TLDs() {
		if !policy.HasContactRules(&tld.Policy) {
			continue
		}
		if err := r.requireRoomForNames(tld, old, next); err != nil {
			return err
		}
		if policy.FirstNew(policy.RegistrantViolations(tld, old), policy.RegistrantViolations(tld, next)) != nil {
			endangered = append(endangered, tld)
		}
	}
	if len(endangered) == 0 {
		return nil
	}
	users, isComplete := r.usersOf([]registry.ObjectLink{contactLink(old)})
	read := 0
	for _, name := range users {
		at := slices.IndexFunc(endangered, func(tld *registry.TLD) bool { return tld.Name == name.Parent() })
		if at < 0 {
			continue
		}
		if read++; read > r.Bound(maxAffectedRead) {
			isComplete = false
			break
		}
		if err := r.requireEligibleWith(endangered[at], name, next); err != nil {
			return err
		}
	}
	if !isComplete {
		return Refuse(registry.CodeParameterPolicy, "id", string(old.ID),
			"the contact would no longer meet the rules of .%s for registrants, and has too many names to check each: create another contact, and update the names",
			endangered[0].Name)
	}
	return nil
}

// requireEligibleWith judges one domain with the new version of one of its contacts.
func (r *Context) requireEligibleWith(tld *registry.TLD, name registry.DomainName, next *registry.Contact) error {
	d, found := r.tx.Domain(name)
	if !found {
		return nil
	}
	refused := policy.FirstNew(policy.Violations(r.tx, tld, d), policy.Violations(withContact{r.tx, next}, tld, d))
	if refused == nil {
		return nil
	}
	user := "a name of another registrar"
	if d.Sponsor == next.Sponsor {
		user = string(name)
	}
	return &registry.Error{Code: refused.Code, Field: "id", Value: string(next.ID), Reason: user + " uses this contact, and " + refused.Reason, Rule: refused.Rule}
}

// withContact is the state with one contact replaced.
type withContact struct {
	policy.Contacts
	replacement *registry.Contact
}

func (w withContact) Contact(id registry.ContactID) (*registry.Contact, bool) {
	if id.Key() == w.replacement.ID.Key() {
		return w.replacement, true
	}
	return w.Contacts.Contact(id)
}

// requireRoomForNames refuses a new identity number for a contact if the contact's names, together
// with the names of others who have that number, would exceed the TLD's limit. A first number is
// allowed, because it only shows whose the names were all along.
func (r *Context) requireRoomForNames(tld *registry.TLD, old, next *registry.Contact) error {
	if tld.Policy.MaxDomainsPerRegistrant == 0 || next.Identity.IsZero() || old.Identity.Key() == next.Identity.Key() {
		return nil
	}
	if getsFirstNumber(old, next) && r.Has(registry.LevelFirstNumber) {
		return nil
	}
	own := r.tx.NamesOfContact(tld.Name, next.ID)
	others := r.tx.NamesOfRegistrant(tld.Name, next)
	if own == 0 || others == 0 {
		return nil
	}
	return policy.CheckNamesOfRegistrant(tld, next.ID, own+others)
}

// takeEligibility carries the eligibility data that is stored outside the policy over to the next
// version of a TLD, and checks the TLD's label patterns. old is nil for a new TLD.
func (r *Context) takeEligibility(old, next *registry.TLD) error {
	if !r.Has(registry.LevelLabelPatterns) {
		return nil
	}
	if old != nil {
		next.ReservedPatterns = old.ReservedPatterns
		next.CountsRegistrants = old.CountsRegistrants
	}
	next.CountsRegistrants = next.CountsRegistrants || next.Policy.MaxDomainsPerRegistrant > 0
	return policy.CheckPatterns(next)
}

// beginRegistrantCounts counts the names of a TLD by registrant when it first gets a limit. Ticks do
// what is too much for one command.
func (r *Context) beginRegistrantCounts(old, next *registry.TLD) {
	if old != nil && !old.CountsRegistrants && next.CountsRegistrants {
		r.tx.PutTask(store.TaskRegistrantCounts, string(next.Name), "")
		r.tx.CountRegistrants(store.Task{Subject: string(next.Name)}, r.Bound(registrantCountStep))
	}
}

func (r *Context) continueRegistrantCounts() {
	if !r.Has(registry.LevelGate) {
		return
	}
	if task, found := r.tx.FirstTask(store.TaskRegistrantCounts); found {
		r.tx.CountRegistrants(task, r.Bound(registrantCountStep))
	}
}

// remarkOnEligibility reports the rules that an imported name does not meet. A dry run does not
// have the contacts, so it reports only what the domain itself shows.
func (m *importer) remarkOnEligibility(tld *registry.TLD, d *registry.Domain) {
	for _, v := range policy.Violations(m.tx, tld, d) {
		if m.writer != nil || v.Key == policy.KeyRequireDS || v.IsMissingRole() || (v.Key == "required_contacts" && d.Registrant == "") {
			m.remark("taken over although %s", v.Err.Reason)
		}
	}
}
