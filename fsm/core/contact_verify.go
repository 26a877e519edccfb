package core

import (
	"slices"
	"strings"
	"time"

	"google.golang.org/protobuf/proto"

	"cadastre/fsm/fsmpb"
	"cadastre/internal/shellword"
	"cadastre/registry"
	"cadastre/store"
)

// contactVerify records a check by staff.
func (r *Context) contactVerify(c *fsmpb.ContactVerify) (*fsmpb.Result, error) {
	old, found := r.tx.Contact(registry.ContactID(c.GetId()))
	if !found {
		return nil, Refuse(registry.CodeObjectDoesNotExist, "id", c.GetId(), "there is no such contact")
	}
	next := *old
	var fields []registry.CheckedField
	if r.Has(registry.LevelVerification) {
		if fields = checkedFields(c.GetCheck().GetFields()); len(fields) == 0 {
			fields = r.fieldsMeant(old, c)
		}
		if c.GetCheck().GetFailed() {
			if err := requireRoomForFinding(old); err != nil {
				return nil, err
			}
			r.requestChecks(&next, fields, r.actor.GetId())
		}
		if err := r.recordCheck(&next, fields, c.GetCheck()); err != nil {
			return nil, err
		}
	}
	if skipsReview(c) {
		until := time.UnixMilli(c.GetUntilMs()).UTC()
		if !until.After(r.now) {
			return nil, Refuse(registry.CodeParameterRange, "until", until.Format(time.RFC3339), "the check ends in the future")
		}
		next.Verified = registry.Verification{Until: until, EvidenceSHA256: c.GetEvidenceSha256()}
	}
	r.ServerUpdated(&next.Provenance)
	if c.GetCheck().GetFailed() {
		r.tellReason(&next)
	}
	r.PutContact(old, &next)
	result := OK()
	for _, field := range fields {
		result.CheckedFields = append(result.CheckedFields, string(field))
	}
	return result, nil
}

// skipsReview reports whether the check has an end date, until which its contact may skip manual
// review. Below registry.LevelVerification every check has an end date.
func skipsReview(c *fsmpb.ContactVerify) bool { return c.GetCheck() == nil || c.GetUntilMs() != 0 }

// fieldsMeant returns the fields that a check covers if it names none: the fields for which a check
// is requested. The name is added if there are no such fields, or if the check has an end date.
func (r *Context) fieldsMeant(contact *registry.Contact, c *fsmpb.ContactVerify) []registry.CheckedField {
	open := DueFields(&r.tx.ReadTx, contact)
	if len(open) == 0 || (skipsReview(c) && !slices.Contains(open, registry.CheckedName)) {
		return append([]registry.CheckedField{registry.CheckedName}, open...)
	}
	return open
}

// contactVerificationRequest asks for checks of a contact, or withdraws what was asked.
func (r *Context) contactVerificationRequest(c *fsmpb.ContactVerificationRequest) (*fsmpb.Result, error) {
	old, found := r.tx.Contact(registry.ContactID(c.GetId()))
	if !found {
		return nil, Refuse(registry.CodeObjectDoesNotExist, "id", c.GetId(), "there is no such contact")
	}
	next, fields := *old, checkedFields(c.GetFields())
	if c.GetWithdraw() {
		open := WithdrawableFields(&r.tx.ReadTx, old)
		if len(fields) == 0 {
			fields = open
		}
		if len(fields) == 0 || slices.ContainsFunc(fields, func(field registry.CheckedField) bool { return !slices.Contains(open, field) }) {
			return nil, Refuse(registry.CodeStatusProhibits, "id", c.GetId(),
				"there is no such request to withdraw; see: cadastre contact status %s", shellword.Quote(c.GetId()))
		}
		r.withdrawRequests(&next, fields)
	} else {
		if len(fields) == 0 {
			fields = old.FilledFields()
		}
		r.requestChecks(&next, fields, r.actor.GetId())
	}
	r.ServerUpdated(&next.Provenance)
	r.tellReason(&next)
	r.PutContact(old, &next)
	result := OK()
	for _, field := range fields {
		result.CheckedFields = append(result.CheckedFields, string(field))
	}
	return result, nil
}

// withdrawRequests ends the requests for the fields, and forgets which of their values were wrong.
func (r *Context) withdrawRequests(next *registry.Contact, fields []registry.CheckedField) {
	for _, field := range DueFields(&r.tx.ReadTx, next) {
		if slices.Contains(fields, field) {
			next.Checks = next.Checks.With(registry.ContactCheck{Field: field, State: registry.CheckEnded, At: r.now, By: r.actor.GetId()})
		}
	}
	isWithdrawn := func(wrong registry.WrongValue) bool { return slices.Contains(fields, wrong.Field) }
	next.WrongValues = slices.DeleteFunc(slices.Clone(next.WrongValues), isWithdrawn)
}

// tellReason tells the sponsor of a contact why staff have changed its checks.
func (r *Context) tellReason(c *registry.Contact) {
	change := r.changeBy(registry.ChangeUpdate, nil)
	change.State = registry.ChangeAfter
	r.NotifyState(c.Sponsor, registry.KindContact, c.ROID, string(c.ID), change)
}

// requestChecks opens a request to verify each of the fields. A request that is already open keeps
// its original time.
func (r *Context) requestChecks(next *registry.Contact, fields []registry.CheckedField, by string) {
	for _, field := range fields {
		if !next.Checks.Of(field).IsOpen() {
			next.Checks = next.Checks.With(registry.ContactCheck{Field: field, State: registry.CheckRequested, At: r.now, By: by, RequestedAt: r.now})
		}
	}
	if slices.Contains(fields, registry.CheckedName) {
		next.Verified = registry.Verification{}
	}
}

// recordCheck writes the result of a check into the new version of a contact. A failed check leaves
// an open request open, but opens no new request, because a registrar could otherwise take a locked
// name out of the zone.
func (r *Context) recordCheck(next *registry.Contact, fields []registry.CheckedField, report *fsmpb.CheckReport) error {
	for _, field := range fields {
		check := registry.ContactCheck{
			Field: field, State: registry.CheckVerified, At: r.now, By: r.actor.GetId(), Method: report.GetMethod(), Reference: report.GetReference(),
		}
		if before := next.Checks.Of(field); before.IsOpen() {
			check.RequestedAt = before.RequestedAt
		}
		switch {
		case report.GetFailed():
			check.State = registry.CheckFailed
		case !slices.Contains(next.FilledFields(), field):
			return Refuse(registry.CodeParameterPolicy, "field", string(field), "the contact has no telephone number that could have been verified: add one first")
		case report == nil: // as before registry.LevelVerification, with the hash of a file
			check.Method = "document"
		}
		next.Checks = next.Checks.With(check)
		if report.GetFailed() && field == registry.CheckedName {
			next.Verified = registry.Verification{}
		}
	}
	if r.party != ByRegistry && confirmsEmail(report) { // a link shows that the mailbox is read, but not by whom
		next.HasUnconfirmedEmail = false
	}
	if report.GetFailed() && slices.Contains(fields, registry.CheckedEmail) && r.Has(registry.LevelConfirmedEmail) && r.isHouse(next.Sponsor) {
		next.HasUnconfirmedEmail = true
	}
	return nil
}

// RecordReports writes the checks that a registrar reports with a create or an update.
func (r *Context) RecordReports(next *registry.Contact, reports []*fsmpb.CheckReport) error {
	if len(reports) == 0 {
		return nil
	}
	for _, report := range reports {
		fields := checkedFields(report.GetFields())
		if at := slices.IndexFunc(fields, func(field registry.CheckedField) bool { return FailedByStaff(&r.tx.ReadTx, next.Checks.Of(field)) }); at >= 0 {
			return Refuse(registry.CodeStatusProhibits, "field", string(fields[at]),
				"the registry found this value wrong: correct it before you report a check, or send the registry your evidence")
		}
		if err := r.recordCheck(next, fields, report); err != nil {
			return err
		}
	}
	return r.requireUnfrozen(&reach{links: []registry.ObjectLink{contactLink(next)}})
}

// onlyReports reports whether an update does nothing but report checks. No status forbids such an
// update, because a lock on the contact must not keep a name on hold.
func onlyReports(c *fsmpb.ContactUpdate) bool {
	return len(c.GetChecks()) > 0 && proto.Equal(c, &fsmpb.ContactUpdate{Id: c.GetId(), Checks: c.GetChecks()})
}

// checkedFields returns the named fields in their usual order.
func checkedFields(names []string) []registry.CheckedField {
	return slices.DeleteFunc(registry.CheckedFields(), func(field registry.CheckedField) bool { return !slices.Contains(names, string(field)) })
}

// effectsOfCheck returns the effects that a verification request, its withdrawal or a check by
// staff can have on the domains of the contact.
func (r *Context) effectsOfCheck(command Command) Effect {
	request := command.GetContactVerificationRequest()
	if request.GetWithdraw() || (request == nil && !command.GetContactVerify().GetCheck().GetFailed()) {
		contact, found := r.tx.Contact(registry.ContactID(command.Target()))
		return When(found && (len(DueFields(&r.tx.ReadTx, contact)) > 0 || (request != nil && len(contact.WrongValues) > 0)), EffectUnlock)
	}
	return effectHold | When(slices.ContainsFunc(r.tx.TLDs(), func(tld *registry.TLD) bool { return tld.Policy.VerifyDeleteAfterDays != 0 }), effectEnd)
}

// ContactReach reports whether any, and whether all, of the names that use a contact lie in the
// TLDs. Both are false if no name uses it.
func ContactReach(tx *store.ReadTx, id registry.ContactID, tlds []registry.DomainName) (isAny, isAll bool) {
	inside := 0
	seen := 0
	most := tx.Bound(MaxAffected)
	tx.EachContactUser(id, "", func(name registry.DomainName) bool {
		seen++
		if slices.Contains(tlds, name.Parent()) {
			inside++
		}
		return seen <= most && (inside == 0 || inside == seen)
	})
	return inside > 0, inside > 0 && inside == seen && seen <= most
}

// checkStaysWithin reports whether staff whose roles are limited to the TLDs may send a command
// about the checks of a contact. If the command starts or withdraws a deadline, or gives control of
// names, all domains of the contact must be in these TLDs. Otherwise one such domain is enough.
func checkStaysWithin(tx *store.ReadTx, _ string, tlds []registry.DomainName, command Command) bool {
	if tx.FeatureLevel() < registry.LevelVerification {
		return false
	}
	needsAll := command.GetContactVerificationRequest() != nil || command.GetContactVerify().GetCheck().GetFailed() || opensNames(tx, command.GetContactVerify())
	isAny, isAll := ContactReach(tx, registry.ContactID(command.Target()), tlds)
	return isAll || (isAny && !needsAll)
}

func (k *Checker) contactVerify(c *fsmpb.ContactVerify) {
	k.ContactID("id", c.GetId())
	if skipsReview(c) {
		k.SHA256("evidence", c.GetEvidenceSha256())
	}
	k.TimeInRange("until", c.GetUntilMs())
	report := c.GetCheck()
	if report == nil {
		return
	}
	k.checkReport(report)
	k.Require(!report.GetFailed() || k.Reason != "", "reason", "", "a failed check starts a deadline, so it needs a reason")
	k.Require(skipsReview(c) || len(c.GetEvidenceSha256()) == 0, "evidence", "",
		"the hash of the evidence is kept with an end date: give one, or leave the evidence out")
	k.Require(!skipsReview(c) || (!report.GetFailed() && (len(report.GetFields()) == 0 || slices.Contains(report.GetFields(), string(registry.CheckedName)))),
		"until", "", "an end date belongs to a successful check of the name")
}

func (k *Checker) contactVerificationRequest(c *fsmpb.ContactVerificationRequest) {
	k.ContactID("id", c.GetId())
	k.checkedFields(c.GetFields())
	k.Require(k.Reason != "", "reason", "", "a change by the registry needs a reason, which the registrar is told")
}

// checkReports validates the checks that a registrar reports. Each report must name its fields, and
// no field may be in two reports.
func (k *Checker) checkReports(reports []*fsmpb.CheckReport) {
	k.Count("check", len(reports), len(registry.CheckedFields()))
	var fields []string
	for _, report := range reports {
		k.Require(len(report.GetFields()) > 0, "field", "", "say which fields were checked: name, address, email or phone")
		k.checkReport(report)
		fields = append(fields, report.GetFields()...)
	}
	k.checkedFields(fields)
}

func (k *Checker) checkReport(report *fsmpb.CheckReport) {
	k.checkedFields(report.GetFields())
	k.Require(slices.Contains(registry.CheckMethods(), report.GetMethod()), "method",
		report.GetMethod(), "the method of a check is one of %s", strings.Join(registry.CheckMethods(), ", "))
	k.Require(report.GetReference() == "" || (IsLine(report.GetReference()) && len(report.GetReference()) <= MaxTextChars),
		"reference", "", "the reference of a check is one line of at most %d bytes", MaxTextChars)
}

func (k *Checker) checkedFields(names []string) {
	k.Count("field", len(names), len(registry.CheckedFields()))
	for i, name := range names[:min(len(names), len(registry.CheckedFields()))] {
		k.Require(slices.Contains(registry.CheckedFields(), registry.CheckedField(name)),
			"field", name, "the fields that can be checked are name, address, email and phone")
		k.Require(!slices.Contains(names[:i], name), "field", name, "the field is given twice")
	}
}
