package epp

import (
	"slices"

	"cadastre/epp/eppxml"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/registry/policy"
	"cadastre/store"
)

// registrantElements returns the elements of Cadastre's own extension for contacts.
func registrantElements() []extensionElement {
	decode := func(e *eppxml.Element, x *commandExtensions) (err *eppxml.Error) {
		x.registrant, err = eppxml.DecodeRegistrant(e, e.Name)
		return err
	}
	return []extensionElement{{"create", isBody[*eppxml.ContactCreate], decode}, {"update", isBody[*eppxml.ContactUpdate], decode}}
}

// standardExtensionURIs are the extensions in IANA's registry, which are the only ones that ICANN's
// tests allow in a greeting.
func standardExtensionURIs() []string {
	return slices.DeleteFunc(extensionURIs(), func(uri string) bool { return uri == eppxml.NSRegistrant })
}

// offeredExtensionURIs returns the extensions that the greeting lists. The registrant extension is
// among them only if a TLD uses it, although a login may always name it.
func (s *Server) offeredExtensionURIs() []string {
	isUsed := false
	if err := s.cfg.Viewer.View(func(tx *store.ReadTx) error {
		isUsed = slices.ContainsFunc(tx.TLDs(), policy.UsesRegistrantExtension)
		return nil
	}); err != nil {
		s.log.Warn("the greeting offers only standard extensions, because the state cannot be read", "error", err)
	}
	if isUsed {
		return extensionURIs()
	}
	return standardExtensionURIs()
}

// kindAndIdentity returns the contact's kind and identity number from the registrant extension of a
// create or update. A result is nil if the command does not give that value.
func kindAndIdentity(given *eppxml.Registrant) (kind *string, number *fsmpb.IdentityNumber) {
	if given == nil {
		return nil, nil
	}
	if n := given.Identity; n != nil {
		number = &fsmpb.IdentityNumber{Type: n.Type, Country: n.Country, Number: n.Number}
	}
	return given.Kind, number
}

// shownRegistrant returns the registrant extension of an info response. It has the contact's kind
// and, only for the contact's sponsor, its identity number and its checks.
func (c *call) shownRegistrant(contact *registry.Contact) []extensionData {
	shown := eppxml.Registrant{Verifications: c.shownChecks(contact)}
	if contact.Kind != "" {
		shown.Kind = new(string(contact.Kind))
	}
	if !contact.Identity.IsZero() && contact.Sponsor == c.registrar {
		shown.Identity = new(eppxml.RegistrantIdentity(contact.Identity))
	}
	if shown.Kind == nil && shown.Identity == nil && shown.Verifications == nil {
		return nil
	}
	return []extensionData{{uri: eppxml.NSRegistrant, xml: eppxml.AppendRegistrant(nil, "infData", &shown)}}
}
