package core

import (
	"slices"
	"strings"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
)

// maxOrgAncestors limits the ancestors of an organisation that gets a new parent, so that the
// search for a cycle ends soon. A registrar, its resellers and their resellers are only three
// generations.
const maxOrgAncestors = 15

// orgCreate makes an organisation (RFC 8543 section 4.2.1).
func (r *Context) orgCreate(c *fsmpb.OrgCreate) (*fsmpb.Result, error) {
	id := registry.OrgID(c.GetId())
	if r.tx.HasOrg(id) {
		return nil, Refuse(registry.CodeObjectExists, "id", c.GetId(), "the id is taken by another organisation; ids differ by more than case")
	}
	org := &registry.Org{
		ID: id, Voice: PhoneFromProto(c.GetVoice()), Fax: PhoneFromProto(c.GetFax()), Email: c.GetEmail(), URL: c.GetUrl(),
	}
	for _, p := range c.GetPostal() {
		org.Postal = append(org.Postal, PostalFromProto(p))
	}
	var err error
	if org.Statuses, err = changeStatuses(registry.KindOrg, nil, c.GetStatuses(), nil); err != nil {
		return nil, err
	}
	if org.Roles, err = changeOrgRoles(nil, c.GetRoles(), nil); err != nil {
		return nil, err
	}
	if c.GetParent() != "" {
		if org.Parent, err = r.orgParent(id, c.GetParent()); err != nil {
			return nil, err
		}
	}
	if org.Contacts, err = r.changeOrgContacts(nil, c.GetContacts(), nil); err != nil {
		return nil, err
	}
	roid, err := r.newROID(c.GetRoid(), r.repositorySuffix())
	if err != nil {
		return nil, err
	}
	org.Provenance = r.created(roid)
	r.putOrg(nil, org)
	return r.createdResult(roid), nil
}

// changeOrgRoles removes and adds roles, and statuses of roles.
func changeOrgRoles(have []registry.OrgRole, add, remove []*fsmpb.OrgRole) ([]registry.OrgRole, error) {
	next := slices.Clone(have)
	find := func(t string) int {
		return slices.IndexFunc(next, func(r registry.OrgRole) bool { return string(r.Type) == t })
	}
	for _, gone := range remove {
		at := find(gone.GetType())
		if at < 0 || (gone.GetId() != "" && gone.GetId() != next[at].ID) {
			return nil, Refuse(registry.CodeParameterPolicy, "role", gone.GetType(), "the organisation does not have the role to remove")
		}
		if len(gone.GetStatuses()) == 0 {
			next = slices.Delete(next, at, at+1)
			continue
		}
		for _, s := range gone.GetStatuses() {
			if status := registry.Status(s); status != registry.StatusClientLinkProhibited || !next[at].Statuses.Has(status) {
				return nil, Refuse(registry.CodeParameterPolicy, "role", s, "the role has no such status that its registrar can remove")
			}
			next[at].Statuses = next[at].Statuses.Without(registry.Status(s))
		}
	}
	for _, given := range add {
		at := find(given.GetType())
		switch {
		case !registry.IsOrgRoleType(registry.OrgRoleType(given.GetType())):
			return nil, Refuse(registry.CodeParameterPolicy, "role", given.GetType(),
				"a role is registrar, reseller, privacyproxy or dns-operator (RFC 8543 section 7.3)")
		case at < 0:
			at = len(next)
			next = append(next, registry.OrgRole{Type: registry.OrgRoleType(given.GetType()), ID: given.GetId()})
		case len(given.GetStatuses()) == 0 && given.GetId() == "", given.GetId() != "" && next[at].ID != "":
			return nil, Refuse(registry.CodeParameterPolicy, "role", given.GetType(), "the organisation has the role already")
		case given.GetId() != "":
			next[at].ID = given.GetId()
		}
		for _, s := range given.GetStatuses() {
			if status := registry.Status(s); status != registry.StatusClientLinkProhibited || next[at].Statuses.Has(status) {
				return nil, Refuse(registry.CodeParameterPolicy, "role", s, "the one status of a role that its registrar can set, once, is clientLinkProhibited")
			}
			next[at].Statuses = next[at].Statuses.With(registry.Status(s))
		}
	}
	if len(next) == 0 {
		return nil, Refuse(registry.CodeParameterPolicy, "role", "", "an organisation has one role at least (RFC 8543 section 3.2)")
	}
	slices.SortFunc(next, func(a, b registry.OrgRole) int { return strings.Compare(string(a.Type), string(b.Type)) })
	return next, nil
}

// changeOrgContacts removes and adds contacts, which are the acting registrar's own.
func (r *Context) changeOrgContacts(have []registry.OrgContact, add, remove []*fsmpb.OrgContact) ([]registry.OrgContact, error) {
	next := slices.Clone(have)
	find := func(c *fsmpb.OrgContact) int {
		key := registry.ContactID(c.GetId()).Key()
		return slices.IndexFunc(next, func(h registry.OrgContact) bool {
			return h.Type == c.GetType() && h.TypeName == c.GetTypeName() && h.ID.Key() == key
		})
	}
	for _, gone := range remove {
		at := find(gone)
		if at < 0 {
			return nil, Refuse(registry.CodeParameterPolicy, "contact", gone.GetId(), "the contact to remove is not one of that type")
		}
		next = slices.Delete(next, at, at+1)
	}
	for _, given := range add {
		contact, err := r.linkableContact("contact", given.GetId())
		if err != nil {
			return nil, err
		}
		if find(given) >= 0 {
			return nil, Refuse(registry.CodeParameterPolicy, "contact", given.GetId(), "the contact is one of that type already")
		}
		r.keepCopy(contact.ID)
		next = append(next, registry.OrgContact{Type: given.GetType(), TypeName: given.GetTypeName(), ID: contact.ID})
	}
	if len(next) > maxOrgContacts {
		return nil, Refuse(registry.CodeParameterPolicy, "contact", "", "an organisation has at most %d contacts", maxOrgContacts)
	}
	return next, nil
}

// orgParent checks the given parent for the organisation child, and returns the parent's id. The
// parent must belong to the acting registrar, must accept links, and must not be a descendant of
// child (RFC 8543 section 3.6).
func (r *Context) orgParent(child registry.OrgID, given string) (registry.OrgID, error) {
	if registry.OrgID(given).Key() == child.Key() {
		return "", Refuse(registry.CodeParameterPolicy, "parentId", given, "an organisation is not its own parent (RFC 8543 section 3.6)")
	}
	parent, err := r.linkableOrg("parentId", given)
	if err != nil {
		return "", err
	}
	above := parent
	for range maxOrgAncestors {
		if above.Parent == "" {
			return parent.ID, nil
		}
		if above.Parent.Key() == child.Key() {
			return "", Refuse(registry.CodeParameterPolicy, "parentId", given,
				"the organisation stands above its parent already; trees have no cycles (RFC 8543 section 3.6)")
		}
		next, found := r.tx.Org(above.Parent)
		if !found {
			return "", Refuse(registry.CodeInternal, "parentId", string(above.Parent), "an organisation names a parent that does not exist")
		}
		above = next
	}
	return "", Refuse(registry.CodeParameterPolicy, "parentId", given, "at most %d organisations stand above another", maxOrgAncestors)
}

// orgUpdate changes an organisation (RFC 8543 section 4.2.5).
func (r *Context) orgUpdate(c *fsmpb.OrgUpdate) (*fsmpb.Result, error) {
	old, err := r.ownOrg(c.GetId())
	if err != nil {
		return nil, err
	}
	if err := r.requireOrgUpdatable(old, c); err != nil {
		return nil, err
	}
	next := *old
	if next.Statuses, err = changeStatuses(registry.KindOrg, old.Statuses, c.GetAddStatuses(), c.GetRemoveStatuses()); err != nil {
		return nil, err
	}
	if next.Roles, err = changeOrgRoles(old.Roles, c.GetAddRoles(), c.GetRemoveRoles()); err != nil {
		return nil, err
	}
	for _, role := range old.Roles {
		if _, kept := next.Role(role.Type); !kept && r.tx.OrgRoleIsLinked(old.ID, role.Type) {
			return nil, Refuse(registry.CodeAssociationForbids, "role", string(role.Type), "objects are linked to the organisation in this role (RFC 8543 section 3.5)")
		}
	}
	if next.Contacts, err = r.changeOrgContacts(old.Contacts, c.GetAddContacts(), c.GetRemoveContacts()); err != nil {
		return nil, err
	}
	if c.Parent != nil && registry.OrgID(c.GetParent()).Key() != old.Parent.Key() {
		if next.Parent, err = r.orgParent(old.ID, c.GetParent()); err != nil {
			return nil, err
		}
	}
	next.Postal = slices.Clone(old.Postal)
	for _, change := range c.GetPostal() {
		if next.Postal, err = r.changeOrgPostal(next.Postal, change); err != nil {
			return nil, err
		}
	}
	if c.Voice != nil {
		next.Voice = PhoneFromProto(c.GetVoice())
	}
	if c.Fax != nil {
		next.Fax = PhoneFromProto(c.GetFax())
	}
	setIf(&next.Email, c.Email)
	setIf(&next.URL, c.Url)
	r.updated(&next.Provenance)
	r.putOrg(old, &next)
	return OK(), nil
}

// ownOrg returns an organisation that the acting registrar sponsors.
func (r *Context) ownOrg(id string) (*registry.Org, error) {
	org, err := r.existingOrg("id", id)
	if err != nil {
		return nil, err
	}
	return org, r.requireSponsor(&org.Provenance, "id", id)
}

func (r *Context) existingOrg(field, id string) (*registry.Org, error) {
	org, found := r.tx.Org(registry.OrgID(id))
	if !found {
		return nil, Refuse(registry.CodeObjectDoesNotExist, field, id, "there is no such organisation")
	}
	return org, nil
}

// requireOrgUpdatable refuses an update that the organisation's statuses forbid. Only operators can
// change an organisation that is on hold or terminated.
func (r *Context) requireOrgUpdatable(old *registry.Org, c *fsmpb.OrgUpdate) error {
	if err := requireOrgInForce(old.Statuses); err != nil {
		return err
	}
	lists := len(c.GetAddContacts()) + len(c.GetRemoveContacts()) + len(c.GetAddRoles()) + len(c.GetRemoveRoles()) + len(c.GetPostal())
	onlyStatuses := lists == 0 && c.Parent == nil && c.Voice == nil && c.Fax == nil && c.Email == nil && c.Url == nil
	return r.requireUpdatable(old.Statuses, onlyStatuses, c.GetAddStatuses(), c.GetRemoveStatuses())
}

// requireOrgInForce refuses what registrars may not do while an organisation is on hold or
// terminated (RFC 8543 section 3.4).
func requireOrgInForce(have registry.Statuses) error {
	if status := FirstOf(have, registry.StatusHold, registry.StatusTerminated, registry.StatusPendingCreate); status != "" {
		return Refuse(registry.CodeStatusProhibits, "status", string(status), "the status forbids changes of the organisation (RFC 8543 section 3.4)")
	}
	return nil
}

// changeOrgPostal replaces the postal info of the change's type (RFC 8543 section 4.2.5). An empty
// change removes that postal info. Every postal info has a name, so a change with only an address
// keeps the old name.
func (r *Context) changeOrgPostal(forms []registry.PostalInfo, change *fsmpb.PostalInfoChange) ([]registry.PostalInfo, error) {
	at := slices.IndexFunc(forms, func(p registry.PostalInfo) bool { return p.Type == change.GetType() })
	if at >= 0 && change.Name == nil && change.GetAddress() == nil {
		return slices.Delete(forms, at, at+1), nil
	}
	if at < 0 {
		if change.Name == nil {
			return nil, Refuse(registry.CodeParameterMissing, "postalInfo", change.GetType(), "the organisation has no name of this type yet; a new one needs it")
		}
		forms = append(forms, registry.PostalInfo{Type: change.GetType()})
		at = len(forms) - 1
	}
	p := &forms[at]
	*p = registry.PostalInfo{Type: p.Type, Name: p.Name}
	setIf(&p.Name, change.Name)
	if a := change.GetAddress(); a != nil {
		p.Street = a.GetStreet()
		p.City = a.GetCity()
		p.StateProvince = a.GetStateProvince()
		p.PostalCode = a.GetPostalCode()
		p.CountryCode = a.GetCountryCode()
	}
	return forms, nil
}

// orgDelete removes an organisation to which nothing is linked (RFC 8543 section 4.2.2).
func (r *Context) orgDelete(c *fsmpb.OrgDelete) (*fsmpb.Result, error) {
	org, err := r.ownOrg(c.GetId())
	if err != nil {
		return nil, err
	}
	if err := requireOrgInForce(org.Statuses); err != nil {
		return nil, err
	}
	if err := requireDeletable(org.Statuses); err != nil {
		return nil, err
	}
	if r.tx.OrgHasChildren(org.ID) {
		return nil, Refuse(registry.CodeAssociationForbids, "id", c.GetId(),
			"other organisations have this one as their parent; delete or move them first (RFC 8543 section 4.2.2)")
	}
	if r.tx.OrgIsLinked(org.ID) {
		return nil, Refuse(registry.CodeAssociationForbids, "id", c.GetId(),
			"objects are linked to this organisation; it cannot be deleted while linked (RFC 8543 section 4.2.2)")
	}
	r.putOrg(org, nil)
	return OK(), nil
}

// orgChanges is the part of an update that changes the organisations of an object (RFC 8544
// section 4.2.5).
type orgChanges interface {
	GetAddOrgs() []*fsmpb.OrgLink
	GetRemoveOrgs() []*fsmpb.OrgLink
	GetChangeOrgs() []*fsmpb.OrgLink
}

func changesOrgs(c orgChanges) bool {
	return len(c.GetAddOrgs())+len(c.GetRemoveOrgs())+len(c.GetChangeOrgs()) > 0
}

// addOrgs returns the links of an object with those to add. An object has one organisation in
// a role.
func (r *Context) addOrgs(have []registry.OrgLink, add []*fsmpb.OrgLink) ([]registry.OrgLink, error) {
	next := slices.Clone(have)
	for _, given := range add {
		if orgInRole(next, given.GetRole()) >= 0 {
			return nil, r.refuseOrgRelation(given, "the object has an organisation in the role %s already; change it")
		}
		link, err := r.newOrgLink(given)
		if err != nil {
			return nil, err
		}
		next = append(next, link)
	}
	slices.SortFunc(next, func(a, b registry.OrgLink) int { return strings.Compare(string(a.Role), string(b.Role)) })
	return next, nil
}

// changeOrgs removes, changes and adds links of an object, in this order.
func (r *Context) changeOrgs(have []registry.OrgLink, c orgChanges) ([]registry.OrgLink, error) {
	next := slices.Clone(have)
	for _, gone := range c.GetRemoveOrgs() {
		at := orgInRole(next, gone.GetRole())
		if at < 0 || (gone.GetId() != "" && registry.OrgID(gone.GetId()).Key() != next[at].ID.Key()) {
			return nil, r.refuseOrgRelation(gone, "the organisation to remove is not there in the role %s")
		}
		next = slices.Delete(next, at, at+1)
	}
	for _, given := range c.GetChangeOrgs() {
		at := orgInRole(next, given.GetRole())
		if at < 0 {
			return nil, r.refuseOrgRelation(given, "the object has no organisation in the role %s; add it")
		}
		link, err := r.newOrgLink(given)
		if err != nil {
			return nil, err
		}
		next[at] = link
	}
	return r.addOrgs(next, c.GetAddOrgs())
}

// refuseOrgRelation refuses a change of a link because of the links that the object already has or
// lacks (RFC 8544 section 4.2.5).
func (r *Context) refuseOrgRelation(link *fsmpb.OrgLink, format string) error {
	return Refuse(registry.CodeAssociationForbids, orgExtField, link.GetId(), format, link.GetRole())
}

// orgExtField is the field by which refusals name an organisation of the EPP extension. The
// extension's element has the same name as an element of another schema.
const orgExtField = "orgext"

func orgInRole(links []registry.OrgLink, role string) int {
	return slices.IndexFunc(links, func(l registry.OrgLink) bool { return string(l.Role) == role })
}

// newOrgLink returns a link to an organisation that has the role and takes links in it.
func (r *Context) newOrgLink(given *fsmpb.OrgLink) (registry.OrgLink, error) {
	org, err := r.linkableOrg(orgExtField, given.GetId())
	if err != nil {
		return registry.OrgLink{}, err
	}
	role, found := org.Role(registry.OrgRoleType(given.GetRole()))
	if !found {
		return registry.OrgLink{}, Refuse(registry.CodeParameterPolicy, orgExtField, given.GetId(), "the organisation does not have the role %s", given.GetRole())
	}
	if status := FirstOf(role.Statuses, registry.StatusClientLinkProhibited, registry.StatusServerLinkProhibited); status != "" {
		return registry.OrgLink{}, Refuse(registry.CodeStatusProhibits, orgExtField, given.GetId(), "%s of the role %s forbids new links", status, given.GetRole())
	}
	return registry.OrgLink{Role: role.Type, ID: org.ID}, nil
}

// linkableOrg returns an organisation to which the acting registrar may link objects. It must be
// the registrar's own, so that nobody can keep another registrar's organisation from being deleted.
func (r *Context) linkableOrg(field, id string) (*registry.Org, error) {
	org, err := r.existingOrg(field, id)
	if err != nil {
		return nil, err
	}
	if err := r.requireSponsor(&org.Provenance, field, id); err != nil {
		return nil, err
	}
	status := FirstOf(org.Statuses, registry.StatusHold, registry.StatusTerminated, registry.StatusClientLinkProhibited,
		registry.StatusServerLinkProhibited, registry.StatusPendingCreate, registry.StatusPendingDelete)
	if status != "" {
		return nil, Refuse(registry.CodeStatusProhibits, field, id, "%s of the organisation forbids new links (RFC 8543 section 3.4)", status)
	}
	return org, nil
}

// orgServerUpdate sets and removes server statuses of an organisation, and hold and
// terminated, on behalf of an operator.
func (r *Context) orgServerUpdate(c *fsmpb.OrgServerUpdate) (*fsmpb.Result, error) {
	if err := r.requireCase(c.GetCase()); err != nil {
		return nil, err
	}
	old, err := r.existingOrg("id", c.GetId())
	if err != nil {
		return nil, err
	}
	statuses, err := changeServerStatuses(registry.KindOrg, old.Statuses, c.GetAddStatuses(), c.GetRemoveStatuses())
	if err != nil {
		return nil, err
	}
	if statuses.Has(registry.StatusHold) && statuses.Has(registry.StatusTerminated) {
		return nil, Refuse(registry.CodeParameterPolicy, "status", string(registry.StatusTerminated),
			"an organisation is either on hold or terminated (RFC 8543 section 3.4)")
	}
	if statuses.Has(registry.StatusTerminated) && !old.Statuses.Has(registry.StatusTerminated) && r.tx.OrgIsLinked(old.ID) {
		return nil, Refuse(registry.CodeAssociationForbids, "status", string(registry.StatusTerminated),
			"an organisation that is terminated is not linked (RFC 8543 section 3.4); put it on hold until its links are gone")
	}
	next := *old
	next.Statuses = statuses
	r.ServerUpdated(&next.Provenance)
	r.putOrg(old, &next)
	r.notifyChange(registry.KindOrg, &next.Provenance, string(next.ID), c.GetCase())
	return OK(), nil
}
