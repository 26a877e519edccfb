package epp

import (
	"cadastre/epp/eppxml"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
)

// additionalEmail returns what a create or update says of the second e-mail address, nil if
// it says nothing (RFC 9873).
func additionalEmail(given *eppxml.AddlEmail) (*fsmpb.AdditionalEmail, error) {
	wrong := func(code int, reason string) error {
		return &refusal{code: code, value: eppxml.Value{NS: eppxml.NSAddlEmail, Name: "email", Text: given.Address}, reason: reason}
	}
	switch {
	case given == nil:
		return nil, nil
	case given.Address == "" && given.Primary:
		return nil, wrong(codeParameterPolicy, "an empty address cannot be the primary one")
	case given.Address != "":
		if reason := wrongInEmail(given.Address); reason != "" {
			return nil, wrong(codeParameterSyntax, reason)
		}
	}
	return &fsmpb.AdditionalEmail{Address: given.Address, Primary: given.Primary}, nil
}

// shownAdditionalEmail is what an info says of the second e-mail address. That there is none
// is said to those only that use the extension.
func (c *call) shownAdditionalEmail(contact *registry.Contact) []extensionData {
	email := contact.AdditionalEmail
	if email.Address == "" && (c.services == nil || !c.services.hasExtension(eppxml.NSAddlEmail)) {
		return nil
	}
	return []extensionData{{uri: eppxml.NSAddlEmail, xml: eppxml.AppendAddlEmail(nil, &eppxml.AddlEmail{Address: email.Address, Primary: email.Primary})}}
}
