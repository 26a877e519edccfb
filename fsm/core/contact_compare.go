package core

import (
	"bytes"
	"slices"
	"strings"

	"cadastre/registry"
)

// This file compares contacts. TestEveryFieldOfAContactIsCompared fails if the comparisons miss a
// field.

// hasSameData reports whether two contacts have the same data, disclosure preferences and server
// statuses.
func hasSameData(a, b *registry.Contact) bool {
	return slices.EqualFunc(a.Postal, b.Postal, sameForm) && a.Voice == b.Voice && a.Fax == b.Fax &&
		a.Email == b.Email && a.AdditionalEmail == b.AdditionalEmail && a.Kind == b.Kind && a.Identity == b.Identity &&
		sameWishes(a.Disclose, b.Disclose) && slices.Equal(contactServerStatuses(a), contactServerStatuses(b))
}

// hasSameChecks reports whether two contacts have the same verifications, requests for
// verification, and values that were found wrong.
func hasSameChecks(a, b *registry.Contact) bool {
	return slices.Equal(a.Checks, b.Checks) && slices.Equal(a.WrongValues, b.WrongValues) &&
		a.Verified.Until.Equal(b.Verified.Until) && bytes.Equal(a.Verified.EvidenceSHA256, b.Verified.EvidenceSHA256)
}

func sameForm(a, b registry.PostalInfo) bool {
	return a.Type == b.Type && sameNames(a, b) && sameAddress(a, b)
}

func sameNames(a, b registry.PostalInfo) bool {
	return a.Name == b.Name && a.Organization == b.Organization
}

func sameAddress(a, b registry.PostalInfo) bool {
	return slices.Equal(a.Street, b.Street) && a.City == b.City && a.StateProvince == b.StateProvince &&
		a.PostalCode == b.PostalCode && a.CountryCode == b.CountryCode
}

func sameWishes(a, b *registry.Disclose) bool {
	if a == nil || b == nil {
		return a == b
	}
	return a.Flag == b.Flag && slices.Equal(a.Fields, b.Fields)
}

func contactServerStatuses(c *registry.Contact) registry.Statuses {
	var own registry.Statuses
	for _, status := range c.Statuses {
		if registry.IsServerStatus(registry.KindContact, status) {
			own = own.With(status)
		}
	}
	return own
}

// KeepsName reports whether a contact has exactly the names, the kind and the identity number that
// it had. Verifications, and whatever was granted to the holder, depend on these values, whether or
// not the person is the same.
func KeepsName(old, next *registry.Contact) bool {
	return keepsKindAndNumber(old, next) && slices.EqualFunc(old.Postal, next.Postal, sameNames)
}

// keepsKindAndNumber reports whether a contact keeps the kind and the number that it had. Filling
// in what was missing does not make it somebody else.
func keepsKindAndNumber(old, next *registry.Contact) bool {
	return (old.Kind == "" || old.Kind == next.Kind) && (old.Identity.IsZero() || old.Identity.Key() == next.Identity.Key())
}

// AreOtherPeople reports whether two identity numbers show that namesakes are not one person. Only numbers of the
// same type and country can show that.
func AreOtherPeople(a, b registry.IdentityNumber) bool {
	return !a.IsZero() && !b.IsZero() && a.Type == b.Type && a.Country == b.Country && a.Key() != b.Key()
}

// getsFirstNumber reports whether a contact gets an identity number where it had none.
func getsFirstNumber(old, next *registry.Contact) bool {
	return old.Identity.IsZero() && !next.Identity.IsZero()
}

// isFirstNumberUnchecked reports whether the check verified the contact's name while the contact
// had no identity number, and the contact now gets one.
func isFirstNumberUnchecked(old, next *registry.Contact, check registry.ContactCheck) bool {
	return check.Field == registry.CheckedName && check.State == registry.CheckVerified && getsFirstNumber(old, next)
}

// keepsField reports whether a contact still has the value that a check of the field is about.
func keepsField(old, next *registry.Contact, field registry.CheckedField) bool {
	switch field {
	case registry.CheckedName:
		return KeepsName(old, next)
	case registry.CheckedEmail:
		if old.MailAddress() != next.MailAddress() && strings.HasPrefix(old.Checks.Of(field).Reference, LinkReference) {
			return false // a link proves only the address that it went to
		}
		return old.Email == next.Email && (old.AdditionalEmail == next.AdditionalEmail || !next.AdditionalEmail.Primary)
	case registry.CheckedPhone:
		return old.Voice == next.Voice
	default:
		return slices.EqualFunc(old.Postal, next.Postal, sameAddress)
	}
}
