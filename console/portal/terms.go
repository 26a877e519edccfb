package portal

import (
	"cadastre/registry"
	"cadastre/registry/idn"
)

// termsFields returns the checkbox with which the visitor accepts the TLD's terms, with links to
// the terms and the privacy notice. The box's value is the version of the terms that was shown.
func (v *visit) termsFields(tld *registry.TLD) []field {
	p := &tld.Policy
	if p.PortalTermsVersion == "" {
		return nil
	}
	return []field{{
		Name: "terms", Type: "checkbox", Label: v.text("terms.accept", "version", p.PortalTermsVersion), Value: p.PortalTermsVersion, IsRequired: true,
		Links: []link{{Text: v.text("terms.read"), URL: p.PortalTermsURL}, {Text: v.text("terms.privacy"), URL: p.PortalPrivacyURL}},
	}}
}

func (v *visit) checkTerms(tld *registry.TLD) error {
	switch want, got := tld.Policy.PortalTermsVersion, v.value("terms"); {
	case want == "" || got == want:
		return nil
	case got == "":
		return v.invalid("terms", "terms.missing")
	default:
		return v.invalid("terms", "terms.changed")
	}
}

func (v *visit) termsFact(all []registry.AcceptedTerms) fact {
	var lines []string
	for _, t := range all {
		lines = append(lines, v.text("terms.record", "version", t.Version, "ending", "."+idn.Display(string(t.TLD)), "date", v.date(t.At)))
	}
	return v.fact("terms.accepted", lines...)
}
