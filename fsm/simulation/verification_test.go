package simulation_test

import (
	"slices"

	"google.golang.org/protobuf/proto"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
)

// deadlines: a name is held and deleted for a missing check only when its time has come, and nothing
// but a check or a withdrawal ends a deadline.
const deadlines invariant = "deadlines"

func verificationGenerators() []generator {
	support := byStaff(registry.SupportRole)
	return []generator{
		{"contact_verification_request", "verification", 4, support, func(g *dice) proto.Message {
			return &fsmpb.ContactVerificationRequest{Id: string(g.ownContact(false).ID), Fields: some(g, 2, "name", "email"), Withdraw: g.oneIn(5)}
		}},
		{"data_request_add", "records", 1, support, func(g *dice) proto.Message {
			return &fsmpb.DataRequestAdd{Id: pick(g, "R-1", "R-2", "R-3"), Requester: "police", Subject: string(pick(g, g.names...)), Purpose: g.aboutAnybody("an inquiry")}
		}},
		{"data_request_answer", "records", 1, support, func(g *dice) proto.Message {
			return &fsmpb.DataRequestAnswer{Id: pick(g, "R-1", "R-2", "R-3"), Granted: g.oneIn(2)}
		}},
	}
}

// checkReport returns a report where the world has verification, and otherwise nil.
func (g *dice) checkReport() *fsmpb.CheckReport {
	if !g.features["verification"] || g.level < registry.LevelVerification {
		return nil
	}
	return &fsmpb.CheckReport{Fields: pick(g, []string{"name"}, []string{"name", "address", "email"}, []string{"email"}), Failed: g.oneIn(6), Method: "document", Reference: "file 1"}
}

func changeVerification(g *dice, _ registry.DomainName, p *registry.TLDPolicy) {
	if !g.features["verification"] || g.level < registry.LevelVerification {
		return
	}
	changeMail(g, p)
	changePortal(g, p)
	p.VerifyOnCreate, p.VerifyFields = g.oneIn(3), some(g, 2, "name", "email")
	p.VerifyHoldAfterDays, p.VerifyDeleteAfterDays = must(registry.HoldDelayOf(g.days(0, 3, 14))), g.days(0, 15, 40)
}

// isDeletedUnverified reports whether the deadline of a name has ended it.
func isDeletedUnverified(e *event, old *registry.Domain) bool {
	v := old.Verification
	return allowed("unverified name", e.verb == "tick" && v.Holds() && !v.DeleteAt.IsZero() && !v.DeleteAt.After(e.is.now) && !v.DeletionWaits)
}

func (b *books) deadlines(e *event, t *touch) {
	if t.next == nil {
		return
	}
	var was *registry.VerificationDeadline
	if t.old != nil {
		was = t.old.Verification
	}
	d, is := t.next, t.next.Verification
	b.whileStaffDecide(e, t)
	answered := func(id registry.ContactID) bool {
		return slices.ContainsFunc([]*registry.Contact{e.was.contact(id), e.is.contact(id)}, func(c *registry.Contact) bool {
			return c != nil && !slices.ContainsFunc(was.Fields, func(field registry.CheckedField) bool {
				check := c.Checks.Of(field)
				return (check.State != registry.CheckVerified && check.State != registry.CheckEnded) || check.At.Before(was.RequestedAt)
			})
		})
	}
	// One update of a contact may answer a deadline, and change a value about which the TLD then asks.
	isAskedAgain := was != nil && is != nil && e.does == "contact_update" && is.RequestedAt.Equal(e.is.now) &&
		(is.RequestedAt.After(was.RequestedAt) || (was.IsHeld && !is.IsHeld) || is.HoldAt.Before(was.HoldAt))
	// An answer reaches a contact's names over several ticks, and a name may get its next registrant first.
	isAskedAgain = isAskedAgain || (was != nil && is != nil && d.Registrant != t.old.Registrant && answered(t.old.Registrant))
	switch {
	case was != nil && is == nil, isAskedAgain:
		b.require(e, answered(d.Registrant) || answered(t.old.Registrant), deadlines, "%s lost its deadline without a check", d.Name)
		if isAskedAgain {
			b.whyDeadline(e, t)
		}
	case was != nil:
		b.require(e, !was.IsHeld || is.IsHeld, deadlines, "%s lost its hold and kept its deadline", d.Name)
		needsNewerCheck := allowed("later name needs a newer check", d.Registrant != t.old.Registrant && is.RequestedAt.Equal(e.is.now))
		b.require(e, !is.HoldAt.Before(was.HoldAt) && (is.RequestedAt.Equal(was.RequestedAt) || needsNewerCheck), deadlines, "the deadline of %s was moved", d.Name)
	case is != nil:
		b.whyDeadline(e, t)
		isTold := e.by != "" || slices.ContainsFunc(e.messages, func(m *registry.PollMessage) bool {
			return m.ROID == d.ROID && m.Change != nil && m.Change.Deadline != nil
		})
		isSecret := allowed("deadline in a secret case", e.staff != "" && e.is.isInCase(d.Name, func(c *openCase) bool { return b.secret[c.ID] }))
		b.require(e, isTold || isSecret, deadlines, "the registrar of %s is not told of its deadline", d.Name)
	}
	if is != nil {
		b.require(e, d.Registrant != "", deadlines, "%s has a deadline and no registrant who could end it", d.Name)
		b.require(e, !is.IsHeld || (!is.HoldAt.After(e.is.now) && d.Statuses.Has(registry.StatusServerHold)), deadlines, "%s is held before its time, or without the status", d.Name)
	}
	if t.effects.has(ends) && t.old != nil && isDeletedUnverified(e, t.old) && t.old.ExpiresAt.After(e.is.now) {
		isProtected := e.is.isInCase(d.Name, func(*openCase) bool { return true }) || t.old.IsLocked() || t.old.Statuses.Has(registry.StatusServerDeleteProhibited)
		b.require(e, !isProtected, deadlines, "%s was deleted for a missing check although a case or a lock protects it", d.Name)
	}
}
