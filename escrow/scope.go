package escrow

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"

	"cadastre/registry"
)

// Before its header, a deposit says how much of the registry it holds. It does so in processing
// instructions with these names.
const (
	// ExtraScope is ScopeWhole, ScopeThin, or ScopeRegistrar and an id.
	ExtraScope = "scope"
	// ExtraOmitted is the number of domains that are left out because their registrars take no
	// part.
	ExtraOmitted = "omitted_names"
	// ExtraNotHeld is a count, a space, and a description of the counted data, which the deposit
	// lacks.
	ExtraNotHeld = "not_held"

	ScopeWhole     = "whole"
	ScopeThin      = "thin"
	ScopeRegistrar = "registrar "
)

// ErrNoNames is wrapped by the error for a deposit that would leave out every name.
var ErrNoNames = errors.New("the deposit would hold no name")

type noNames struct{ error }

func (e noNames) Unwrap() []error { return []error{e.error, ErrNoNames} }

// NotHeld counts something that the registry has and no deposit holds.
type NotHeld struct {
	What   string
	Number uint64
}

func (r *Request) scope() string {
	switch {
	case r.Type == Thin:
		return ScopeThin
	case r.Registrar != "":
		return ScopeRegistrar + string(r.Registrar)
	default:
		return ScopeWhole
	}
}

// requireNames refuses a deposit that omits all of the TLD's names. An escrow agent would accept
// and keep such a deposit, although it is useless.
func (c *content) requireNames(written uint64) error {
	if written > 0 || c.omitted == 0 {
		return nil
	}
	return noNames{&registry.Error{Code: registry.CodeParameterPolicy, Field: "tld", Value: string(c.tld.Name), Reason: fmt.Sprintf(
		"the deposit would leave out all %d names, because their registrars have no IANA number: "+
			"give --all-registrars, or set all_registrars = true under [[escrow]] in the policy", c.omitted)}}
}

// tally holds counts by description, mostly of the data that objects have and no deposit holds.
type tally map[string]uint64

func (t tally) count(what string, has bool) {
	if has {
		t[what]++
	}
}

func (t tally) add(what string, number uint64) {
	if number > 0 {
		t[what] += number
	}
}

func (t tally) sorted() (all []NotHeld) {
	for _, what := range slices.Sorted(maps.Keys(t)) {
		all = append(all, NotHeld{what, t[what]})
	}
	return all
}

const (
	transferCodes      = "transfer codes"
	organisationLinks  = "objects' links to organisations"
	rightsToSkipReview = "contacts' rights to skip manual review"
)

func (c *content) countDomain(d *registry.Domain) {
	isRefundable := func(g registry.Grace) bool { return g.ChargeRow != 0 && g.EndsAt.After(c.watermark) }
	isOfCase := func(s registry.Status) bool {
		return (!d.HasRegistryLock || !registry.CaseLocks().Has(s)) && (s != registry.StatusServerHold || !d.Verification.Holds())
	}
	c.countHistory(&d.Provenance)
	c.notHeld.count(transferCodes, d.AuthInfo.IsSet(c.watermark))
	c.notHeld.count(organisationLinks, len(d.Orgs) > 0)
	c.notHeld.count("names' rights to a refund in a grace period", slices.ContainsFunc(d.Graces, isRefundable))
	c.notHeld.count("names' launch phases and claims notices", d.LaunchPhase != registry.Phase{} || len(d.ClaimsNotices) > 0 || d.Trademark != nil)
	c.notHeld.count("names' cases, whose measures become permanent", d.Redirect != nil || slices.ContainsFunc(d.CaseStatuses, isOfCase))
	c.notHeld.count("changes that wait for staff", d.Pending != nil && d.Pending.Need != registry.NeedCreate)
	c.notHeld.count("prices of pending restores", !d.RestoreAgreed.At.IsZero())
	c.notHeld.count("liftings of a registry lock", !d.UnlockedUntil.IsZero() || d.UnlockAsk != nil)
	c.notHeld.count("names' suspensions of automatic DS updates", d.AutomationSuspended)
	c.notHeld.count("names' dates of the CDS and CSYNC records that they followed last", !d.CDSSignedAt.IsZero() || !d.CSYNCSignedAt.IsZero())
}

func (c *content) countContact(contact *registry.Contact) {
	c.countHistory(&contact.Provenance)
	c.notHeld.count(transferCodes, contact.AuthInfo.IsSet(c.watermark))
	c.notHeld.count(organisationLinks, len(contact.Orgs) > 0)
	c.notHeld.count(rightsToSkipReview, !contact.Verified.Until.IsZero())
	c.notHeld.count("contacts' acceptances of the terms", len(contact.AcceptedTerms) > 0)
	c.notHeld.count("marks of contacts as copies from a transfer", contact.IsCopy)
	c.notHeld.count("marks of corrected values that staff found wrong", len(contact.WrongValues) > 0)
}

// countUnused counts a host or contact that no domain uses, and that is therefore missing from the
// deposits of all TLDs. It counts only for a deposit of the present, because it is not known who
// used an object at a past midnight.
func (c *content) countUnused(kind registry.ObjectKind, key string) {
	if !c.request.At.IsZero() || c.request.Registrar != "" {
		return
	}
	isUsed := false
	c.tx.EachUser(registry.ObjectLink{Kind: kind, ID: key}, func(registry.DomainName) bool { isUsed = true; return false })
	c.notHeldNow.count(kind.String()+"s that no name uses", !isUsed)
}

// allNotHeld completes the counts of the data that the deposit lacks, and returns them. They are
// followed by the counts that are known only for the present state.
func (c *content) allNotHeld() []NotHeld {
	if c.countsBeside() {
		c.countBeside()
	}
	if c.request.At.IsZero() && c.request.scope() == ScopeWhole {
		c.countPresent()
	}
	return append(c.notHeld.sorted(), c.notHeldNow.sorted()...)
}

// countPresent counts the data that cannot be counted for a past midnight. The organisations and
// messages are those of the deposit's registrars, across all their TLDs.
func (c *content) countPresent() {
	c.tx.EachApplication(func(a *registry.Application) bool {
		c.notHeldNow.count("undecided launch applications", a.Domain.TLD == c.tld.Name && !a.Status.IsFinal())
		return true
	})
	c.tx.EachOrgAfter("", func(o *registry.Org) bool {
		sponsor, found := c.registrars[o.Sponsor]
		c.notHeldNow.count("organisations", found && c.hasRegistrar(sponsor))
		return c.canContinue()
	})
	for id, r := range c.registrars {
		if c.hasRegistrar(r) {
			c.notHeldNow.add("messages that registrars have not read", c.tx.PollQueue(id).Count)
		}
	}
}

// scope writes the extras that say which part of the registry the deposit covers, and what it
// lacks.
func (w *writer) scope(c *content) {
	w.extra(ExtraScope, c.request.scope())
	if c.omitted > 0 {
		w.extra(ExtraOmitted, strconv.FormatUint(c.omitted, 10))
	}
	for _, n := range c.notHeld.sorted() {
		w.extra(ExtraNotHeld, fmt.Sprint(n.Number, " ", n.What))
	}
}
