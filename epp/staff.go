package epp

import (
	"context"
	"slices"

	"cadastre/epp/eppxml"
	"cadastre/registry"
	"cadastre/store"
)

// admitStaff restricts what staff may read when they act for the house registrar. Their changes are
// authorised by the state machine instead. It refuses the queries whose answers could contain
// personal data, because each access of staff to such data has to be recorded.
func (c *call) admitStaff(ctx context.Context, body eppxml.Body) error {
	if c.person == nil || c.person.Staff == "" {
		return nil
	}
	name := ""
	switch b := body.(type) {
	case *eppxml.ContactInfo, *eppxml.OrgInfo:
		return refuse(registry.CodeAuthorization, "", "", "staff read contacts and organisations in the console, or with: cadastre contact status ID")
	case *eppxml.Poll:
		if b.Op != eppxml.PollAck {
			return refuse(registry.CodeAuthorization, "", "", "staff read the house registrar's messages in the console")
		}
	case *eppxml.DomainInfo, *eppxml.DomainTransfer, *eppxml.HostInfo:
		name = c.object.Text
	}
	return c.view(ctx, func(tx *store.ReadTx) error {
		person, isLimited := tx.StaffPerson(c.person.Staff)
		if !isLimited {
			return nil
		}
		if !person.Has(registry.SupportRole) {
			return refuse(registry.CodeAuthorization, "role", registry.SupportRole.String(),
				"this needs the role support, which %s does not have; see: cadastre person list", c.person.Staff)
		}
		parsed, _ := registry.ParseDomainName(name) // the command itself refuses an invalid name
		if tld, found := tx.TLDOf(parsed); found && len(person.TLDs) > 0 && !slices.Contains(person.TLDs, tld.Name) {
			return refuse(registry.CodeAuthorization, "name", name, "the roles of %s are for some TLDs only", c.person.Staff)
		}
		return nil
	})
}
