package simulation_test

import (
	"fmt"
	"slices"
	"time"

	"google.golang.org/protobuf/proto"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
)

// wrongValues: only staff verify a value that staff found wrong.
const wrongValues invariant = "wrong values"

// finding is a value that staff found wrong.
type finding struct {
	field registry.CheckedField
	value string
	// isOver is set once staff have verified or withdrawn it, or it may have been erased.
	isOver bool
}

func checkedValue(c *registry.Contact, field registry.CheckedField) string {
	switch field {
	case registry.CheckedEmail:
		return c.Email
	case registry.CheckedName:
		return fmt.Sprint(c.Postal[0].Name, c.Kind, c.Identity)
	case registry.CheckedPhone:
		return c.Voice.Number
	default:
		return fmt.Sprint(c.Postal[0].Street, c.Postal[0].City, c.Postal[0].CountryCode)
	}
}

// findings follows what staff found wrong, and sees who verifies it.
func (b *books) findings(e *event) {
	mayEraseAny := e.does == "erasure_repeat" || (e.verb == "tick" && e.tx.Retention().History.IsSet())
	for _, known := range b.contacts {
		mayErase := mayEraseAny || (e.does == "contact_erase" && e.isDone() && (len(known.persons) == 0 ||
			slices.ContainsFunc(known.persons, func(p person) bool { return slices.ContainsFunc(b.lastErased.persons, b.mayBe(p)) })))
		if allowed("erasure ends a finding", mayErase) {
			known.endFindings(func(finding) bool { return true })
		}
	}
	for _, c := range e.contacts {
		if c.next == nil {
			continue
		}
		known := b.contact(c.next.ROID)
		if c.old == nil {
			if original := e.originalOf(c.next); original != nil {
				known.findings = slices.Clone(b.contact(original.ROID).findings)
			}
			continue
		}
		known.isChanged = known.isChanged || e.does == "contact_update"
		if request := e.executed.GetContactVerificationRequest(); request.GetWithdraw() {
			known.endFindings(func(f finding) bool {
				return len(request.GetFields()) == 0 || slices.Contains(request.GetFields(), string(f.field))
			})
		}
		for _, check := range c.next.Checks {
			found := finding{field: check.Field, value: checkedValue(c.next, check.Field)}
			switch {
			case check == c.old.Checks.Of(check.Field):
			case check.State == registry.CheckFailed && e.staff != "":
				known.findings = append(known.findings, found)
			case check.State == registry.CheckVerified && e.staff != "":
				known.endFindings(func(f finding) bool { return f == found })
			case check.State == registry.CheckVerified:
				b.require(e, !slices.Contains(known.findings, found), wrongValues,
					"%s has verified the %s of %s, which staff found wrong", e.by, check.Field, c.next.ID)
			}
		}
	}
}

func (c *knownContact) endFindings(ends func(finding) bool) {
	for i, f := range c.findings {
		c.findings[i].isOver = f.isOver || ends(f)
	}
}

func hasOpenRequest(c *registry.Contact) bool {
	return c != nil && slices.ContainsFunc(c.Checks, registry.ContactCheck.IsOpen)
}

// lacksCheck reports whether the deadline of the name waits for a check that the contact does not have.
func lacksCheck(d *registry.Domain, c *registry.Contact, field registry.CheckedField) bool {
	check := c.Checks.Of(field)
	isAnswered := check.State == registry.CheckVerified || check.State == registry.CheckEnded
	return d.Verification != nil && d.Verification.Awaits(field) && (!isAnswered || check.At.Before(d.Verification.RequestedAt))
}

// whyDeadline sees that a new deadline has a cause, and leaves the time that the policy gives.
func (b *books) whyDeadline(e *event, t *touch) {
	d, p := t.next, e.is.policyOf(t.next.Name)
	isChosen := t.old == nil || (d.Registrant != t.old.Registrant &&
		(e.does == "domain_update" || e.does == "domain_server_set" || e.executed.GetDomainServerTransfer().GetRegistrant() != ""))
	var former *registry.Contact
	if t.old != nil {
		former = e.was.contact(t.old.Registrant)
	}
	// A contact that the registry has put in the place of another brings no request of its own.
	isAsked := hasOpenRequest(former) || ((isChosen || d.Registrant == t.old.Registrant) && hasOpenRequest(e.is.contact(d.Registrant)))
	isChanged := former != nil && b.contact(former.ROID).isChanged
	b.require(e, e.isImport() || allowed("deadline after a request", isAsked) ||
		allowed("deadline by policy", p.VerifyOnCreate && (isChosen || isChanged)),
		deadlines, "%s got a deadline, and nobody has asked about its registrant", d.Name)
	earliest := d.Verification.RequestedAt.Add(time.Duration(p.VerifyHoldAfterDays.Days()) * day)
	b.require(e, e.isImport() || !d.Verification.HoldAt.Before(earliest), deadlines, "%s is to be held sooner than its policy says", d.Name)
}

// waitingUpdate returns the update of the name that waits for staff, nil if none does.
func waitingUpdate(d *registry.Domain) *fsmpb.DomainUpdate {
	if d.Pending == nil || len(d.Pending.Update) == 0 {
		return nil
	}
	update := &fsmpb.DomainUpdate{}
	must(0, proto.Unmarshal(d.Pending.Update, update))
	return update
}

// whileStaffDecide sees that time takes nothing from a name whose request waits for staff.
func (b *books) whileStaffDecide(e *event, t *touch) {
	old := t.old
	if e.verb != "tick" || old == nil || old.Verification == nil || old.Pending == nil ||
		!old.Pending.EndsAt.After(e.is.now) || !old.ExpiresAt.After(e.is.now) {
		return
	}
	if first := old.Verification.PutOffFor; allowed("deadline waits only once", first != 0 && first != old.Pending.Proposal) {
		return
	}
	b.require(e, !t.effects.has(ends) || !isDeletedUnverified(e, old), deadlines, "%s was deleted while its request waits for staff", old.Name)
	c := e.was.contact(registry.ContactID(waitingUpdate(old).GetRegistrant()))
	isAnswer := c != nil && !hasOpenRequest(c) && !slices.ContainsFunc(old.Verification.Fields, func(field registry.CheckedField) bool {
		return lacksCheck(old, c, field) || c.Checks.Of(field).State != registry.CheckVerified
	})
	b.require(e, !isAnswer || old.Verification.IsHeld || !t.next.Verification.Holds(), deadlines,
		"%s went on hold while its verified registrant waits for staff", old.Name)
}

// atRest is for when ticks have nothing left to do: all names of a contact have then followed its checks.
func (b *books) atRest(s *state) {
	for _, known := range b.contacts {
		known.isChanged = false
	}
	for _, d := range s.domains.rows {
		c := s.contact(d.Registrant)
		switch {
		case c == nil:
		case d.Verification == nil && hasOpenRequest(c):
			b.fail(deadlines, "tick", "%s has no deadline, and its registrant an open request", d.Name)
		case d.Verification != nil && !hasOpenRequest(c) &&
			!slices.ContainsFunc(d.Verification.Fields, func(field registry.CheckedField) bool { return lacksCheck(d, c, field) }):
			b.fail(deadlines, "tick", "%s keeps a deadline that its registrant has met", d.Name)
		}
	}
}
