package core

import (
	"cmp"
	"slices"
	"strings"

	"cadastre/registry"
	"cadastre/registry/idn/unicode15"
	"cadastre/store"
)

// A wrong value is a value of a contact that failed a check by staff, which is also called a
// finding. Only staff can verify such a value afterwards. While the contact has the value, the
// failed check records the finding. Once the value is corrected, Contact.WrongValues points to the
// version in the history that had it. The value is stored nowhere else, so erasing that version
// also forgets the value.

// maxWrongValues bounds the wrong values of one contact, and with them the past versions that one
// update of the contact has to read.
const maxWrongValues = 50

// FailedByStaff reports whether staff found the present value of a field wrong. Only they can
// take that back.
func FailedByStaff(tx *store.ReadTx, check registry.ContactCheck) bool {
	return check.State == registry.CheckFailed && check.IsOpen() && isByStaff(tx, check)
}

func isByStaff(tx *store.ReadTx, check registry.ContactCheck) bool {
	_, isRegistrar := tx.Registrar(registry.RegistrarID(check.By))
	return check.By != "" && !isRegistrar
}

// HasFindings reports whether staff found a present or former value of the contact wrong.
func HasFindings(tx *store.ReadTx, id registry.ContactID) bool {
	c, found := tx.Contact(id)
	return found && (len(c.WrongValues) > 0 || slices.ContainsFunc(c.Checks, func(check registry.ContactCheck) bool { return FailedByStaff(tx, check) }))
}

// shedsFindings reports whether staff give a name a registrant that does not take over the findings about the former one.
func (r *Context) shedsFindings(old, next *registry.Domain) bool {
	return r.party == byStaff && next != nil && old.Registrant.Key() != next.Registrant.Key() && HasFindings(&r.tx.ReadTx, old.Registrant)
}

// overturnsFindings reports whether staff verified a field of other after their last finding about that field of c.
func overturnsFindings(tx *store.ReadTx, c, other *registry.Contact, field registry.CheckedField) bool {
	verified := other.Checks.Of(field)
	present := c.Checks.Of(field)
	if verified.State != registry.CheckVerified || !isByStaff(tx, verified) || (FailedByStaff(tx, present) && !verified.At.After(present.At)) {
		return false
	}
	return !slices.ContainsFunc(c.WrongValues, func(wrong registry.WrongValue) bool {
		had, found := contactWith(tx, wrong)
		return found && wrong.Field == field && !verified.At.After(had.Checks.Of(field).At)
	})
}

// keepsWrongValue reports whether staff found a field of old wrong and next has essentially the
// same value (see repeatsValue).
func keepsWrongValue(tx *store.ReadTx, old, next *registry.Contact, field registry.CheckedField) bool {
	return tx.FeatureLevel() >= registry.LevelWrongValues && FailedByStaff(tx, old.Checks.Of(field)) && repeatsValue(old, next, field)
}

// trackWrongValues adds to next.WrongValues the wrong values that a change corrects. It refuses a
// change that brings back a value that was corrected earlier.
func (r *Context) trackWrongValues(old, next *registry.Contact) error {
	if !r.Has(registry.LevelWrongValues) || hasSameData(old, next) {
		return nil
	}
	tx := &r.tx.ReadTx
	for _, field := range registry.CheckedFields() {
		// A value that matched before the change, as erased values do, is not refused.
		if repeatsCorrectedValue(tx, old, next, field) && !repeatsCorrectedValue(tx, old, old, field) {
			return Refuse(registry.CodeStatusProhibits, "field", string(field),
				"the registry found this value wrong earlier: give another one, or send the registry your evidence")
		}
		if check := old.Checks.Of(field); FailedByStaff(tx, check) && !outlivesChange(tx, old, next, check) {
			next.WrongValues = append(slices.Clip(next.WrongValues), r.wrongValueOf(old, field))
		}
	}
	return nil
}

// requireNoWrongValues refuses a name's new registrant that has a value which staff found wrong in
// the former one, unless the new contact has that finding too.
func (r *Context) requireNoWrongValues(old, next *registry.Domain) error {
	if old == nil || old.Registrant.Key() == next.Registrant.Key() || r.party != byRegistrar || !r.Has(registry.LevelWrongValues) {
		return nil
	}
	tx := &r.tx.ReadTx
	former, hasFormer := tx.Contact(old.Registrant)
	registrant, found := tx.Contact(next.Registrant)
	if !hasFormer || !found || old.Sponsor != next.Sponsor { // a transfer keeps the contact or copies it
		return nil
	}
	for _, field := range registry.CheckedFields() {
		if FailedByStaff(tx, registrant.Checks.Of(field)) || overturnsFindings(tx, former, registrant, field) {
			continue
		}
		if keepsWrongValue(tx, former, registrant, field) || repeatsCorrectedValue(tx, former, registrant, field) {
			return Refuse(registry.CodeStatusProhibits, "registrant", string(registrant.ID),
				"the registry found this contact's %s wrong in the present registrant: correct it, or send the registry your evidence", field)
		}
	}
	return nil
}

// passOnWrongValues gives a name's new registrant the findings about the former one, so that the
// registrar cannot write a wrong value into the new contact afterwards.
func (r *Context) passOnWrongValues(old, next *registry.Domain) {
	if old == nil || old.Sponsor != next.Sponsor || r.party != byRegistrar || !r.Has(registry.LevelWrongValues) {
		return
	}
	former, hasFormer := r.tx.Contact(old.Registrant)
	registrant, found := r.tx.Contact(next.Registrant)
	if !hasFormer || !found || registrant.Sponsor != next.Sponsor {
		return
	}
	findings := slices.Clone(former.WrongValues)
	for _, check := range former.Checks {
		if FailedByStaff(&r.tx.ReadTx, check) {
			findings = append(findings, r.wrongValueOf(former, check.Field))
		}
	}
	findings = slices.DeleteFunc(findings, func(wrong registry.WrongValue) bool { return slices.Contains(registrant.WrongValues, wrong) })
	if len(findings) == 0 {
		return
	}
	if len(registrant.WrongValues)+len(findings) > maxWrongValues {
		r.refusal = cmp.Or(r.refusal, Refuse(registry.CodeParameterPolicy, "registrant", string(registrant.ID),
			"the contact would take over more than %d values that the registry found wrong: use a new contact, or ask the registry to withdraw them", maxWrongValues))
		return
	}
	warned := *registrant
	warned.WrongValues = slices.Concat(registrant.WrongValues, findings)
	defer r.asSideEffect()()
	r.WriteContact(registrant, &warned)
}

// wrongValueOf returns a WrongValue that points to a field in the present version of c.
func (r *Context) wrongValueOf(c *registry.Contact, field registry.CheckedField) registry.WrongValue {
	return registry.WrongValue{Field: field, ROID: c.ROID, Version: r.tx.LastVersionOf(c.ROID).Place()}
}

// contactWith returns the version of a contact that had a wrong value.
func contactWith(tx *store.ReadTx, wrong registry.WrongValue) (c *registry.Contact, found bool) {
	tx.VersionsBack(wrong.ROID, wrong.Version.Index, wrong.Version.InEntry+1, func(v *store.Version) bool {
		c = v.Contact()
		found = true
		return false
	})
	return c, found
}

// repeatsCorrectedValue reports whether other has a value that c had when staff found it wrong.
func repeatsCorrectedValue(tx *store.ReadTx, c, other *registry.Contact, field registry.CheckedField) bool {
	return slices.ContainsFunc(c.WrongValues, func(wrong registry.WrongValue) bool {
		if wrong.Field != field {
			return false
		}
		had, found := contactWith(tx, wrong)
		return found && repeatsValue(had, other, field)
	})
}

// repeatsValue reports whether a field of c contains everything that the same field of wrong has,
// ignoring case and spaces. Adding a second form of the postal address, a kind or an identity
// number does not count as a correction. Nor does a change after which mail goes to the same
// mailbox.
func repeatsValue(wrong, c *registry.Contact, field registry.CheckedField) bool {
	hasEachForm := func(text func(registry.PostalInfo) string) bool {
		return !slices.ContainsFunc(wrong.Postal, func(form registry.PostalInfo) bool {
			return !slices.ContainsFunc(c.Postal, func(other registry.PostalInfo) bool { return sameLetters(text(form), text(other)) })
		})
	}
	switch field {
	case registry.CheckedName:
		return keepsKindAndNumber(wrong, c) && hasEachForm(func(p registry.PostalInfo) string { return p.Name + p.Organization })
	case registry.CheckedEmail:
		has := func(address string) bool {
			return sameLetters(address, c.Email) || sameLetters(address, c.MailAddress())
		}
		isSameMailbox := sameLetters(wrong.MailAddress(), c.MailAddress()) || wrong.AddressKey() == c.AddressKey()
		return isSameMailbox || (has(wrong.Email) && has(wrong.MailAddress()))
	case registry.CheckedPhone:
		return wrong.Voice.Number != "" && wrong.Voice == c.Voice
	default:
		return hasEachForm(func(p registry.PostalInfo) string {
			return strings.Join(p.Street, "") + p.City + p.StateProvince + p.PostalCode + p.CountryCode
		})
	}
}

func sameLetters(a, b string) bool {
	letters := func(text string) string { return strings.Join(strings.FieldsFunc(text, unicode15.IsSpace), "") }
	return unicode15.EqualFold(letters(a), letters(b))
}

// requireRoomForFinding refuses a failed check of a contact that has too many wrong values.
func requireRoomForFinding(c *registry.Contact) error {
	if len(c.WrongValues) < maxWrongValues {
		return nil
	}
	return Refuse(registry.CodeParameterPolicy, "id", string(c.ID),
		"%d values of the contact were found wrong, which is the limit: hold its names in a case, or withdraw the findings", maxWrongValues)
}

// WithdrawableFields returns the fields of a contact that are due, or of which staff found a former
// value wrong.
func WithdrawableFields(tx *store.ReadTx, c *registry.Contact) []registry.CheckedField {
	due := DueFields(tx, c)
	return slices.DeleteFunc(registry.CheckedFields(), func(field registry.CheckedField) bool {
		return !slices.Contains(due, field) && !slices.ContainsFunc(c.WrongValues, func(w registry.WrongValue) bool { return w.Field == field })
	})
}
