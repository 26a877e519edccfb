package core

import (
	"time"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/registry/policy"
	"cadastre/store"
)

func (r *Context) contactCreate(c *fsmpb.ContactCreate, paid *Paid) (*fsmpb.Result, error) {
	id := registry.ContactID(c.GetId())
	if r.tx.HasContact(id) {
		return nil, Refuse(registry.CodeObjectExists, "id", c.GetId(), "the contact id is taken; ids differ by more than case")
	}
	if err := r.requireContactAuthInfo(c.GetAuthInfo()); err != nil {
		return nil, err
	}
	orgs, err := r.addOrgs(nil, c.GetOrgs())
	if err != nil {
		return nil, err
	}
	roid := r.objectROID("C", r.repositorySuffix(), paid)
	contact := &registry.Contact{
		Provenance: r.created(roid), ID: id, Voice: PhoneFromProto(c.GetVoice()), Fax: PhoneFromProto(c.GetFax()),
		Email: c.GetEmail(), AuthInfo: r.newContactAuthInfo(c.GetAuthInfo()), Disclose: discloseFromProto(c.GetDisclose()),
		AdditionalEmail: additionalEmailFromProto(c.GetAdditionalEmail()), Orgs: orgs,
		Kind: registry.ContactKind(c.GetKind()), Identity: IdentityFromProto(c.GetIdentity()),
	}
	for _, p := range c.GetPostal() {
		contact.Postal = append(contact.Postal, PostalFromProto(p))
	}
	if err := r.RecordReports(contact, c.GetChecks()); err != nil {
		return nil, err
	}
	r.PutContact(nil, contact)
	return r.createdResult(roid), nil
}

// created is the provenance of an object that the acting registrar makes now.
func (r *Context) created(roid registry.ROID) registry.Provenance {
	return registry.Provenance{ROID: roid, Sponsor: r.RegistrarID(), Creator: r.RegistrarID(), CreatedAt: r.now}
}

func (r *Context) createdResult(roid registry.ROID) *fsmpb.Result {
	result := OK()
	result.Roid, result.CreatedAtMs = string(roid), r.now.UnixMilli()
	return result
}

// updated notes that the acting registrar changed the object now.
func (r *Context) updated(p *registry.Provenance) {
	p.Updater, p.UpdatedAt = r.RegistrarID(), r.now
}

// touched notes that the object changed at that time by what became of it: a deletion, a transfer, a renewal. What a registrar's
// command did names that registrar, what time or an operator did names nobody. Below registry.LevelLastUpdate nothing is noted.
func (r *Context) touched(p *registry.Provenance, at time.Time) {
	if !r.Has(registry.LevelLastUpdate) {
		return
	}
	if r.actor.GetKind() == fsmpb.ActorKind_ACTOR_KIND_REGISTRAR {
		p.Updater = r.RegistrarID()
	}
	if at.After(p.UpdatedAt) {
		p.UpdatedAt = at
	}
}

// repositorySuffix ends the ROIDs of contacts and external hosts, which belong to no TLD:
// the suffix of the first TLD.
func (r *Context) repositorySuffix() string { return repositorySuffixOf(&r.tx.ReadTx) }

func repositorySuffixOf(tx *store.ReadTx) string {
	for _, tld := range tx.TLDs() {
		return tld.Policy.ROIDSuffix
	}
	return operatorROIDSuffix
}

// requireContactAuthInfo says whether authorisation information may be set for a contact,
// which belongs to no TLD: weak one only where every TLD admits it.
func (r *Context) requireContactAuthInfo(a *fsmpb.AuthInfo) error {
	if !a.GetWeak() {
		return nil
	}
	for _, tld := range r.tx.TLDs() {
		if err := policy.CheckAuthInfo(tld, true); err != nil {
			return err
		}
	}
	return nil
}

func PostalFromProto(p *fsmpb.PostalInfo) registry.PostalInfo {
	return registry.PostalInfo{
		Type: p.GetType(), Name: p.GetName(), Organization: p.GetOrganization(), Street: p.GetStreet(),
		City: p.GetCity(), StateProvince: p.GetStateProvince(), PostalCode: p.GetPostalCode(), CountryCode: p.GetCountryCode(),
	}
}

func PhoneFromProto(p *fsmpb.Phone) registry.Phone {
	return registry.Phone{Number: p.GetNumber(), Extension: p.GetExtension()}
}

// newContactAuthInfo is newAuthInfo for a contact, which belongs to no TLD.
func (r *Context) newContactAuthInfo(a *fsmpb.AuthInfo) registry.AuthInfo {
	info := r.codeFrom(r.actor, a)
	if a.GetExpires() && len(info.Hash) > 0 {
		tlds := r.tx.TLDs()
		info.ExpiresAt = policy.ContactAuthInfoExpiry(r.now, r.tx.TLDRules(), tlds)
	}
	return info
}

// newAuthInfo is authorisation information that is set now, for a domain of the TLD.
func (r *Context) newAuthInfo(a *fsmpb.AuthInfo, tld *registry.TLD) registry.AuthInfo {
	info := r.codeFrom(r.actor, a)
	if a.GetExpires() && len(info.Hash) > 0 {
		info.ExpiresAt = policy.AuthInfoExpiry(r.now, tld)
	}
	return info
}

// additionalEmailFromProto converts an address; an empty one is none, whatever goes with it.
func additionalEmailFromProto(a *fsmpb.AdditionalEmail) registry.AdditionalEmail {
	if a.GetAddress() == "" {
		return registry.AdditionalEmail{}
	}
	return registry.AdditionalEmail{Address: a.GetAddress(), Primary: a.GetPrimary()}
}

func discloseFromProto(d *fsmpb.Disclose) *registry.Disclose {
	if d == nil {
		return nil
	}
	return &registry.Disclose{Flag: d.GetFlag(), Fields: d.GetFields()}
}
