package epp

import (
	"context"
	"net/url"

	"cadastre/epp/eppxml"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

// orgCreate is <create> of an organisation (RFC 8543 section 4.2.1).
func (c *call) orgCreate(ctx context.Context, q *eppxml.OrgCreate) (*commandResult, error) {
	command := &fsmpb.OrgCreate{
		Id: q.ID, Roles: orgRoles(q.Roles), Statuses: withoutOK(q.Statuses), Parent: q.Parent,
		Voice: phoneCommand(q.Voice), Fax: phoneCommand(q.Fax), Email: q.Email, Contacts: orgContacts(q.Contacts),
	}
	for i := range command.Roles {
		command.Roles[i].Statuses = withoutOK(command.Roles[i].GetStatuses())
	}
	for i := range q.PostalInfos {
		p := &q.PostalInfos[i]
		form := &fsmpb.PostalInfo{Type: p.Type, Name: p.Name}
		if a := p.Addr; a != nil {
			if err := checkCountry(a.CC); err != nil {
				return nil, err
			}
			form.Street = a.Street
			form.City = a.City
			form.StateProvince = a.SP
			form.PostalCode = a.PC
			form.CountryCode = a.CC
		}
		command.Postal = append(command.Postal, form)
	}
	if q.Email != "" {
		if err := checkEmail(q.Email); err != nil {
			return nil, err
		}
	}
	if q.URL != nil {
		if err := checkURL(*q.URL); err != nil {
			return nil, err
		}
		command.Url = *q.URL
	}
	var err error
	if command.Roid, err = newROID("O"); err != nil {
		return nil, err
	}
	result, err := c.carryOut(ctx, &fsmpb.Command{Body: &fsmpb.Command_OrgCreate{OrgCreate: command}})
	if err != nil {
		return nil, err
	}
	return c.done(result, eppxml.AppendOrgCreData(nil, &eppxml.OrgCreData{ID: command.GetId(), CrDate: fromMillis(result.GetCreatedAtMs())})), nil
}

// withoutOK leaves out the status ok if it stands alone: a new object without other statuses
// has it anyway.
func withoutOK(statuses []string) []string {
	if len(statuses) == 1 && statuses[0] == string(registry.StatusOK) {
		return nil
	}
	return statuses
}

func orgRoles(given []eppxml.OrgRole) []*fsmpb.OrgRole {
	roles := make([]*fsmpb.OrgRole, 0, len(given))
	for _, r := range given {
		roles = append(roles, &fsmpb.OrgRole{Type: r.Type, Id: r.ID, Statuses: r.Statuses})
	}
	return roles
}

func orgContacts(given []eppxml.OrgContact) []*fsmpb.OrgContact {
	contacts := make([]*fsmpb.OrgContact, 0, len(given))
	for _, c := range given {
		contacts = append(contacts, &fsmpb.OrgContact{Type: c.Type, TypeName: c.TypeName, Id: c.ID})
	}
	return contacts
}

// orgCheck is <check> of organisations (RFC 8543 section 4.1.1).
func (c *call) orgCheck(ctx context.Context, q *eppxml.OrgCheck) (*commandResult, error) {
	if err := checkCount(len(q.IDs)); err != nil {
		return nil, err
	}
	results := make([]eppxml.CheckResult, 0, len(q.IDs))
	err := c.view(ctx, func(tx *store.ReadTx) error {
		results = results[:0]
		for _, id := range q.IDs {
			results = append(results, checked(id, orgUnavailable(tx, id)))
		}
		return nil
	})
	if err != nil {
		return nil, err
	}
	return ok(eppxml.AppendOrgChkData(nil, results)), nil
}

func orgUnavailable(tx *store.ReadTx, given string) string {
	id, err := registry.ParseOrgID(given)
	switch {
	case err != nil:
		return reasonSyntax
	case tx.HasOrg(id):
		return reasonInUse
	default:
		return ""
	}
}

// orgInfo is <info> of an organisation (RFC 8543 section 4.1.2). Its sponsor sees all of it. Other
// registrars see who it is and in which roles it acts, but neither its addresses nor its contacts.
func (c *call) orgInfo(ctx context.Context, q *eppxml.OrgInfo) (*commandResult, error) {
	var info *eppxml.OrgInfData
	err := c.view(ctx, func(tx *store.ReadTx) error {
		org, found := tx.Org(registry.OrgID(q.ID))
		if !found {
			return refuse(registry.CodeObjectDoesNotExist, "id", q.ID, "there is no such organisation")
		}
		info = publicOrg(tx, org)
		if org.Sponsor == c.registrar {
			addFullOrg(info, org)
		}
		return nil
	})
	if err != nil {
		return nil, err
	}
	return ok(eppxml.AppendOrgInfData(nil, info)), nil
}

// publicOrg is what every registrar sees of an organisation.
func publicOrg(tx *store.ReadTx, org *registry.Org) *eppxml.OrgInfData {
	info := &eppxml.OrgInfData{
		ID: string(org.ID), ROID: string(org.ROID), Statuses: orgStatuses(org.Statuses, tx.OrgIsLinked(org.ID)), Parent: string(org.Parent),
		ClID: string(org.Sponsor), CrID: string(org.Creator), CrDate: org.CreatedAt, UpDate: org.UpdatedAt,
	}
	for _, role := range org.Roles {
		info.Roles = append(info.Roles, eppxml.OrgRole{
			Type: string(role.Type), ID: role.ID, Statuses: orgStatuses(role.Statuses, tx.OrgRoleIsLinked(org.ID, role.Type)),
		})
	}
	for _, p := range org.Postal {
		info.PostalInfos = append(info.PostalInfos, eppxml.OrgPostalInfo{Type: p.Type, Name: p.Name})
	}
	if org.URL != "" {
		info.URL = &org.URL
	}
	return info
}

// addFullOrg adds what only the sponsor sees.
func addFullOrg(info *eppxml.OrgInfData, org *registry.Org) {
	for i, p := range org.Postal {
		if p.City != "" {
			info.PostalInfos[i].Addr = &eppxml.PostalAddr{Street: p.Street, City: p.City, SP: p.StateProvince, PC: p.PostalCode, CC: p.CountryCode}
		}
	}
	info.Voice, info.Fax, info.Email = shownPhone(org.Voice), shownPhone(org.Fax), org.Email
	for _, contact := range org.Contacts {
		info.Contacts = append(info.Contacts, eppxml.OrgContact{Type: contact.Type, TypeName: contact.TypeName, ID: string(contact.ID)})
	}
	info.UpID = string(org.Updater)
}

// orgStatuses returns the statuses of an organisation or role for an info response. They are
// computed by shownStatuses.
func orgStatuses(explicit registry.Statuses, linked bool) []string {
	return statusValues(shownStatuses(explicit, linked, false))
}

// checkURL accepts an empty URL, or an http or https URL with a host.
func checkURL(given string) error {
	parsed, err := url.Parse(given)
	if given != "" && (err != nil || parsed.Host == "" || (parsed.Scheme != "http" && parsed.Scheme != "https")) {
		return refuse(registry.CodeParameterSyntax, "url", given, "the URL of an organisation is an http or https URL with a host (RFC 8543 section 3.7)")
	}
	return nil
}

// orgUpdate is <update> of an organisation (RFC 8543 section 4.2.5).
func (c *call) orgUpdate(ctx context.Context, q *eppxml.OrgUpdate) (*commandResult, error) {
	command := &fsmpb.OrgUpdate{Id: q.ID}
	if add := q.Add; add != nil {
		command.AddContacts, command.AddRoles, command.AddStatuses = orgContacts(add.Contacts), orgRoles(add.Roles), add.Statuses
	}
	if remove := q.Rem; remove != nil {
		command.RemoveContacts, command.RemoveRoles, command.RemoveStatuses = orgContacts(remove.Contacts), orgRoles(remove.Roles), remove.Statuses
	}
	if q.Chg != nil {
		if err := fillOrgChange(command, q.Chg); err != nil {
			return nil, err
		}
	}
	if changesNoOrg(command) {
		return nil, errEmptyUpdate()
	}
	return c.transform(ctx, &fsmpb.Command{Body: &fsmpb.Command_OrgUpdate{OrgUpdate: command}})
}

func fillOrgChange(command *fsmpb.OrgUpdate, change *eppxml.OrgChg) error {
	if change.Parent != "" {
		command.Parent = &change.Parent
	}
	for i := range change.PostalInfos {
		p := &change.PostalInfos[i]
		postal, err := postalChange(&eppxml.PostalInfoChg{Type: p.Type, Name: p.Name, Addr: p.Addr})
		if err != nil {
			return err
		}
		command.Postal = append(command.Postal, postal)
	}
	command.Voice, command.Fax = phoneCommand(change.Voice), phoneCommand(change.Fax)
	if change.Email != "" {
		if err := checkEmail(change.Email); err != nil {
			return err
		}
		command.Email = &change.Email
	}
	if change.URL != nil {
		if err := checkURL(*change.URL); err != nil {
			return err
		}
		command.Url = change.URL
	}
	return nil
}

func changesNoOrg(u *fsmpb.OrgUpdate) bool {
	lists := len(u.GetAddContacts()) + len(u.GetRemoveContacts()) + len(u.GetAddRoles()) + len(u.GetRemoveRoles()) +
		len(u.GetAddStatuses()) + len(u.GetRemoveStatuses()) + len(u.GetPostal())
	return lists == 0 && u.Parent == nil && u.Voice == nil && u.Fax == nil && u.Email == nil && u.Url == nil
}

// orgDelete is <delete> of an organisation (RFC 8543 section 4.2.2).
func (c *call) orgDelete(ctx context.Context, q *eppxml.OrgDelete) (*commandResult, error) {
	return c.transform(ctx, &fsmpb.Command{Body: &fsmpb.Command_OrgDelete{OrgDelete: &fsmpb.OrgDelete{Id: q.ID}}})
}

// orgExtElements returns the elements of the organisation extension that commands may carry (RFC
// 8544 section 4).
func orgExtElements() []extensionElement {
	isCreate := func(b eppxml.Body) bool {
		return isBody[*eppxml.DomainCreate](b) || isBody[*eppxml.HostCreate](b) || isBody[*eppxml.ContactCreate](b)
	}
	isUpdate := func(b eppxml.Body) bool {
		return isBody[*eppxml.DomainUpdate](b) || isBody[*eppxml.HostUpdate](b) || isBody[*eppxml.ContactUpdate](b)
	}
	return []extensionElement{
		{"create", isCreate, func(e *eppxml.Element, x *commandExtensions) (err *eppxml.Error) {
			x.orgCreate, err = eppxml.DecodeOrgExtCreate(e)
			return err
		}},
		{"update", isUpdate, func(e *eppxml.Element, x *commandExtensions) (err *eppxml.Error) {
			x.orgUpdate, err = eppxml.DecodeOrgExtUpdate(e)
			return err
		}},
	}
}

// orgLinks converts links to organisations from their EPP form to that of the state machine's
// commands.
func orgLinks(given []eppxml.OrgLink) []*fsmpb.OrgLink {
	links := make([]*fsmpb.OrgLink, 0, len(given))
	for _, link := range given {
		links = append(links, &fsmpb.OrgLink{Role: link.Role, Id: link.ID})
	}
	return links
}

// changedOrgs returns the links that an update adds, removes and changes.
func (c *call) changedOrgs() (add, remove, change []*fsmpb.OrgLink) {
	u := c.extensions.orgUpdate
	if u == nil {
		return nil, nil, nil
	}
	return orgLinks(u.Add), orgLinks(u.Rem), orgLinks(u.Chg)
}

// shownOrgs returns the organisation extension of an info response, for clients that may see all of
// the object. If the object has no organisations, only clients that use the extension get the empty
// element.
func (c *call) shownOrgs(links []registry.OrgLink) []extensionData {
	if len(links) == 0 && (c.services == nil || !c.services.hasExtension(eppxml.NSOrgExt)) {
		return nil
	}
	shown := make([]eppxml.OrgLink, 0, len(links))
	for _, link := range links {
		shown = append(shown, eppxml.OrgLink{Role: string(link.Role), ID: string(link.ID)})
	}
	return []extensionData{{uri: eppxml.NSOrgExt, xml: eppxml.AppendOrgExtInfData(nil, shown)}}
}
