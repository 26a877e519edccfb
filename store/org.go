package store

import "cadastre/registry"

// Org returns the organisation with the id, compared without case.
func (tx *ReadTx) Org(id registry.OrgID) (*registry.Org, bool) {
	return getRow(tx, tableOrg.key().tail(id.Key()), decodeOrg)
}

// HasOrg says whether the id is taken.
func (tx *ReadTx) HasOrg(id registry.OrgID) bool { return tx.has(tableOrg.key().tail(id.Key())) }

// OrgIsLinked says whether another object is linked to the organisation: a domain, host or
// contact in any role, or an organisation of which it is the parent.
func (tx *ReadTx) OrgIsLinked(id registry.OrgID) bool {
	return tx.anyRow(tableOrgUse.key().str(id.Key()))
}

// OrgHasChildren says whether the organisation is the parent of another.
func (tx *ReadTx) OrgHasChildren(id registry.OrgID) bool {
	return tx.anyRow(orgUsePrefix(registry.OrgLink{ID: id}))
}

// OrgRoleIsLinked says whether an object is linked to the organisation in the role.
func (tx *ReadTx) OrgRoleIsLinked(id registry.OrgID, role registry.OrgRoleType) bool {
	return tx.anyRow(orgUsePrefix(registry.OrgLink{Role: role, ID: id}))
}

// eachOrgUser calls fn for the domains that are linked to the organisation, once for each role, until
// it returns false.
func (tx *ReadTx) eachOrgUser(id registry.OrgID, fn func(registry.DomainName) bool) {
	org, more := tx.Org(id)
	for i := 0; more && i < len(org.Roles); i++ {
		tx.eachNameIn(orgUseKey(registry.OrgLink{Role: org.Roles[i].Type, ID: id}, registry.KindDomain, ""), "", func(name registry.DomainName) bool {
			more = fn(name)
			return more
		})
	}
}

// ContactIsLinked says whether a domain or an organisation names the contact.
func (tx *ReadTx) ContactIsLinked(id registry.ContactID) bool {
	return len(tx.ContactUsers(id, 1)) > 0 || tx.ContactIsOfOrg(id)
}

// ContactIsOfOrg says whether an organisation names the contact.
func (tx *ReadTx) ContactIsOfOrg(id registry.ContactID) bool {
	return tx.anyRow(tableOrgContact.key().str(id.Key()))
}

// orgUsePrefix begins the rows of what is linked to an organisation in a role. Its children
// stand under the empty role.
func orgUsePrefix(link registry.OrgLink) key {
	return tableOrgUse.key().str(link.ID.Key()).str(string(link.Role))
}

func orgUseKey(link registry.OrgLink, kind registry.ObjectKind, objectKey string) key {
	return orgUsePrefix(link).bytes([]byte{byte(kind)}).tail(objectKey)
}

// orgUseKeys returns the index rows that links of an object stand for.
func orgUseKeys(links []registry.OrgLink, kind registry.ObjectKind, objectKey string) []key {
	var keys []key
	for _, link := range links {
		keys = append(keys, orgUseKey(link, kind, objectKey))
	}
	return keys
}

// moveIndexes replaces the index rows of an object. They have no content.
func (tx *Tx) moveIndexes(before, after []key) {
	for _, k := range before {
		tx.del(k)
	}
	for _, k := range after {
		tx.set(k, nil)
	}
}

// PutOrg writes o with its indexes and history. old is the version that it replaces, nil for
// a new organisation.
func (tx *Tx) PutOrg(old, o *registry.Org) {
	row := writeRow(o, orgFields)
	tx.set(tableOrg.key().tail(o.ID.Key()), row)
	if old == nil {
		tx.noteName(registry.KindOrg, o.ID.Key(), o.ROID)
	}
	tx.moveIndexes(orgIndexKeys(old), orgIndexKeys(o))
	tx.moveOfRegistrar(ownedOrgKeys(old), ownedOrgKeys(o))
	tx.noteOrgLeft(old, o)
	tx.addHistory(registry.KindOrg, o.ROID, string(o.ID), row)
}

// DeleteOrg removes o with its indexes; its history stays.
func (tx *Tx) DeleteOrg(o *registry.Org) {
	tx.del(tableOrg.key().tail(o.ID.Key()))
	tx.moveIndexes(orgIndexKeys(o), nil)
	tx.moveOfRegistrar(ownedOrgKeys(o), nil)
	tx.noteOrgLeft(o, nil)
	tx.addHistory(registry.KindOrg, o.ROID, string(o.ID), nil)
}

// orgIndexKeys returns the index rows that an organisation stands for.
func orgIndexKeys(o *registry.Org) []key {
	if o == nil {
		return nil
	}
	var keys []key
	if o.Parent != "" {
		keys = append(keys, orgUseKey(registry.OrgLink{ID: o.Parent}, registry.KindOrg, o.ID.Key()))
	}
	for _, c := range o.Contacts {
		keys = append(keys, tableOrgContact.key().str(c.ID.Key()).tail(o.ID.Key()))
	}
	return keys
}

// Org returns the organisation as of this version.
func (v *Version) Org() *registry.Org { return decodeOrg(v.row) }

func orgFields(f *fields, o *registry.Org) {
	objectFields(f, &o.Provenance, &o.Statuses)
	text(f, fieldObjectName, &o.ID)
	messages(f, 13, &o.Roles, func(f *fields, role *registry.OrgRole) {
		text(f, 1, &role.Type)
		text(f, 2, &role.ID)
		texts(f, 3, &role.Statuses)
	})
	text(f, 14, &o.Parent)
	messages(f, 15, &o.Postal, postalFields)
	phone(f, 16, &o.Voice)
	phone(f, 17, &o.Fax)
	text(f, 18, &o.Email)
	text(f, 19, &o.URL)
	messages(f, 20, &o.Contacts, func(f *fields, c *registry.OrgContact) {
		text(f, 1, &c.Type)
		text(f, 2, &c.TypeName)
		text(f, 3, &c.ID)
	})
}

func decodeOrg(value []byte) *registry.Org {
	return readNew("organisation", value, orgFields)
}

func orgLinkFields(f *fields, link *registry.OrgLink) {
	text(f, 1, &link.Role)
	text(f, 2, &link.ID)
}
