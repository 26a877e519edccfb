package core

import (
	"slices"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
)

func (r *Context) contactUpdate(c *fsmpb.ContactUpdate) (*fsmpb.Result, error) {
	old, err := r.ownContact(c.GetId())
	if err != nil {
		return nil, err
	}
	if c.GetIsCorrection() && (!r.isHouse(old.Sponsor) || r.actor.GetContact() != "") {
		return nil, Refuse(registry.CodeAuthorization, "id", c.GetId(), "only the house registrar corrects a customer")
	}
	onlyStatuses := len(c.GetPostal()) == 0 && c.Voice == nil && c.Fax == nil && c.Email == nil && c.AuthInfo == nil && c.Disclose == nil && c.AdditionalEmail == nil &&
		c.Kind == nil && c.Identity == nil && !changesOrgs(c)
	if err := r.requireUpdatable(old.Statuses, onlyStatuses, c.GetAddStatuses(), c.GetRemoveStatuses()); err != nil && !onlyReports(c) {
		return nil, err
	}
	if err := r.requireContactAuthInfo(c.GetAuthInfo()); err != nil {
		return nil, err
	}
	next := *old
	next.Statuses, err = changeStatuses(registry.KindContact, old.Statuses, c.GetAddStatuses(), c.GetRemoveStatuses())
	if err != nil {
		return nil, err
	}
	if next.Orgs, err = r.changeOrgs(old.Orgs, c); err != nil {
		return nil, err
	}
	next.Postal = slices.Clone(old.Postal)
	for _, change := range c.GetPostal() {
		if next.Postal, err = changePostal(next.Postal, change); err != nil {
			return nil, err
		}
	}
	setIf(&next.Email, c.Email)
	if c.Voice != nil {
		next.Voice = PhoneFromProto(c.GetVoice())
	}
	if c.Fax != nil {
		next.Fax = PhoneFromProto(c.GetFax())
	}
	if c.AuthInfo != nil {
		next.AuthInfo = r.newContactAuthInfo(c.GetAuthInfo())
	}
	if c.AdditionalEmail != nil {
		next.AdditionalEmail = additionalEmailFromProto(c.GetAdditionalEmail())
	} else if r.replacesMailbox(old, next.Email) {
		next.AdditionalEmail.Primary = false
	}
	if c.Kind != nil {
		next.Kind = registry.ContactKind(c.GetKind())
	}
	if c.Identity != nil {
		next.Identity = IdentityFromProto(c.GetIdentity())
	}
	if c.Disclose != nil {
		next.Disclose = discloseFromProto(c.GetDisclose())
	}
	next.IsCopy = false
	r.updated(&next.Provenance)
	r.isCorrection = c.GetIsCorrection()
	r.PutContact(old, &next, c.GetChecks()...)
	r.isCorrection = false
	return OK(), nil
}

// IsCorrection reports whether the contact that is being written stays the same customer, whatever changes.
func (r *Context) IsCorrection() bool { return r.isCorrection }

// ownContact returns a contact that the acting registrar sponsors.
func (r *Context) ownContact(id string) (*registry.Contact, error) {
	contact, found := r.tx.Contact(registry.ContactID(id))
	if !found {
		return nil, Refuse(registry.CodeObjectDoesNotExist, "id", id, "there is no such contact")
	}
	if err := r.requireSponsor(&contact.Provenance, "id", id); err != nil {
		return nil, err
	}
	return contact, nil
}

// changePostal changes the form of the given type, or adds it when the change is complete
// (RFC 5733 section 3.2.5).
func changePostal(forms []registry.PostalInfo, change *fsmpb.PostalInfoChange) ([]registry.PostalInfo, error) {
	at := slices.IndexFunc(forms, func(p registry.PostalInfo) bool { return p.Type == change.GetType() })
	if change.GetRemove() {
		return removePostal(forms, at, change.GetType())
	}
	if at < 0 {
		if change.Name == nil || change.Address == nil {
			return nil, Refuse(registry.CodeParameterMissing, "postalInfo", change.GetType(), "the contact has no address of this type yet; a new one needs name and addr")
		}
		forms = append(forms, registry.PostalInfo{Type: change.GetType()})
		at = len(forms) - 1
	}
	p := &forms[at]
	setIf(&p.Name, change.Name)
	setIf(&p.Organization, change.Organization)
	if a := change.GetAddress(); a != nil {
		p.Street, p.City, p.StateProvince = a.GetStreet(), a.GetCity(), a.GetStateProvince()
		p.PostalCode, p.CountryCode = a.GetPostalCode(), a.GetCountryCode()
	}
	return forms, nil
}

// removePostal takes the form at the place away, unless it is the only one.
func removePostal(forms []registry.PostalInfo, at int, kind string) ([]registry.PostalInfo, error) {
	switch {
	case at < 0:
		return nil, Refuse(registry.CodeParameterPolicy, "postalInfo", kind, "the contact has no address of this type to remove")
	case len(forms) == 1:
		return nil, Refuse(registry.CodeParameterPolicy, "postalInfo", kind, "it is the only address of the contact, and a contact needs at least one (RFC 5733 section 3.2.1)")
	default:
		return slices.Delete(forms, at, at+1), nil
	}
}
