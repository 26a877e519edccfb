package history

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"cadastre/registry"
)

// ChecksOf returns the checks of a contact that have not ended. Their references are personal data.
// A registrar sees who made a check, and its reference, only if it made the check itself.
func ChecksOf(c *registry.Contact, look Look) []registry.ContactCheck {
	checks := slices.DeleteFunc(slices.Clone(c.Checks), func(check registry.ContactCheck) bool { return check.State == registry.CheckEnded })
	for i := range checks {
		if !look.Opens(c) {
			checks[i].Reference = ""
		}
		if look.isOwn || (look.sponsor != "" && checks[i].By != string(look.sponsor)) {
			checks[i].By = ""
			checks[i].Reference = ""
		}
	}
	return checks
}

// CheckedValue returns on one line what a check of the field is about, "" if the look does not open
// the contact.
func CheckedValue(c *registry.Contact, field registry.CheckedField, look Look) string {
	prefixes := map[registry.CheckedField][]string{
		registry.CheckedName: {"name_", "organization_", "identity"}, registry.CheckedAddress: {"address_"},
		registry.CheckedEmail: {"email"}, registry.CheckedPhone: {"voice"},
	}[field]
	var facts Facts
	facts.contact(c, look)
	var values []string
	for _, fact := range facts {
		if slices.ContainsFunc(prefixes, func(prefix string) bool { return strings.HasPrefix(fact.Name, prefix) }) {
			values = append(values, fact.Value)
		}
	}
	return strings.Join(values, "; ")
}

func (f *Facts) checks(c *registry.Contact, look Look) {
	for _, check := range ChecksOf(c, look) {
		text := fmt.Sprintf("%s at %s", check.State, check.At.UTC().Format(time.RFC3339))
		for _, part := range [][2]string{{" by ", check.By}, {", method ", check.Method}, {", reference ", check.Reference}} {
			if part[1] != "" {
				text += part[0] + part[1]
			}
		}
		f.add("check_"+string(check.Field), text)
	}
}

func (f *Facts) deadline(v *registry.VerificationDeadline) {
	if v == nil {
		return
	}
	f.add("verify", joined(v.Fields))
	f.time("verify_hold_at", v.HoldAt)
	if !v.DeletionWaits {
		f.time("verify_delete_at", v.DeleteAt)
	}
}
