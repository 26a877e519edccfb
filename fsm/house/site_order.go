package house

import (
	"slices"

	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	"cadastre/fsm/mail"
	"cadastre/registry"
	"cadastre/store"
)

// siteOrders are the commands that a contact can give on the site. All others are refused.
var siteOrders = map[string]siteOrder{
	"domain_update":          {may: contactMayUpdateDomain, changes: changesOfDomainUpdate},
	"domain_delete":          {may: contactMayDeleteDomain, changes: changesOfDomainDelete},
	"domain_transfer_reject": {may: contactMayRejectTransfer, changes: changesOfTransferReject},
	"contact_create":         {may: contactMayCreateContact},
	"contact_update":         {may: contactMayUpdateContact, changes: changesOfContactUpdate},
	"host_create":            {may: contactMayCreateHost, changes: changesOfHost},
	"host_update":            {may: contactMayChangeHost, changes: changesOfHost},
	"host_delete":            {may: contactMayChangeHost, changes: changesOfHost},
}

// siteOrder says who may give a command on the site, and who is told of it.
type siteOrder struct {
	may func(siteUser, core.Command) bool
	// changes returns the names whose registrants are told of the order, and the parts that it changes.
	changes func(*store.ReadTx, core.Command) (names []registry.DomainName, parts []string)
}

// siteOrderOf returns nil if the roles of a contact of the house registrar do not allow a command.
// Otherwise it returns what tells the registrants of the names that the command changes.
func siteOrderOf(ctx *core.Context, house *registry.Registrar, by registry.ContactID, command core.Command) (tell func(*fsmpb.Result)) {
	tx, order := ctx.Read(), siteOrders[command.Verb()]
	if c, found := tx.Contact(by); !found || !core.ActsFor(c, house.ID) || order.may == nil || !order.may(siteUser{tx: tx, house: house.ID, id: by}, command) {
		return nil
	}
	if order.changes == nil {
		return func(*fsmpb.Result) {}
	}
	names, parts := order.changes(tx, command)
	var before []*registry.Domain
	for _, name := range names {
		if d, found := tx.Domain(name); found && IsOnPortal(tx, name) {
			before = append(before, d)
		}
	}
	return func(result *fsmpb.Result) {
		isPending := registry.Code(result.GetCode()) == registry.CodeOKPending && command.GetDomainDelete() == nil
		for _, d := range before {
			tellOfChange(ctx, d, registry.SiteChange{Parts: parts, By: by, IsPending: isPending})
		}
	}
}

// siteUser is a contact of the house registrar that has logged in.
type siteUser struct {
	tx    *store.ReadTx
	house registry.RegistrarID
	id    registry.ContactID
}

func (u siteUser) has(rank contactRank, name registry.DomainName) bool {
	d, found := u.tx.Domain(name)
	return found && d.Sponsor == u.house && rankOf(d, u.id) >= rank
}

func targetName(command core.Command) registry.DomainName {
	return registry.DomainName(command.Target())
}

func contactMayUpdateDomain(u siteUser, command core.Command) bool {
	return u.has(rankForUpdate(command.GetDomainUpdate()), targetName(command))
}

func contactMayDeleteDomain(u siteUser, command core.Command) bool {
	return u.has(rankRegistrant, targetName(command))
}

func contactMayRejectTransfer(u siteUser, command core.Command) bool {
	return u.tx.FeatureLevel() >= registry.LevelHolderStopsTransfer && u.has(rankRegistrant, targetName(command))
}

func contactMayCreateHost(u siteUser, command core.Command) bool {
	above, isInside := core.NameAbove(u.tx, targetName(command))
	return !isInside || u.has(rankTechnical, above)
}

func contactMayChangeHost(u siteUser, command core.Command) bool {
	update := command.GetHostUpdate()
	above, isInside := core.NameAbove(u.tx, targetName(command))
	return isInside && u.has(rankTechnical, above) && update.GetNewName() == "" && len(update.GetAddStatuses())+len(update.GetRemoveStatuses()) == 0
}

func contactMayCreateContact(_ siteUser, command core.Command) bool {
	return len(command.GetContactCreate().GetChecks()) == 0
}

func contactMayUpdateContact(u siteUser, command core.Command) bool {
	c := command.GetContactUpdate()
	if (c.Email != nil || c.AdditionalEmail != nil || c.AuthInfo != nil) && u.tx.FeatureLevel() >= registry.LevelConfirmedEmail {
		return false // each of these opens the contact's names
	}
	return registry.ContactID(c.GetId()).Key() == u.id.Key() && len(c.GetAddStatuses())+len(c.GetRemoveStatuses())+len(c.GetChecks()) == 0
}

func changesOfDomainUpdate(tx *store.ReadTx, command core.Command) (names []registry.DomainName, parts []string) {
	c := command.GetDomainUpdate()
	parts = updatedParts(c)
	if at := slices.Index(parts, "code"); at >= 0 && len(c.GetAuthInfo().GetHash()) == 0 && tx.FeatureLevel() >= registry.LevelHolderStopsTransfer {
		parts[at] = registry.ChangeCodeEnded
	}
	return []registry.DomainName{targetName(command)}, parts
}

func changesOfTransferReject(_ *store.ReadTx, command core.Command) (names []registry.DomainName, parts []string) {
	return []registry.DomainName{targetName(command)}, []string{registry.ChangeTransferRejected}
}

func changesOfDomainDelete(_ *store.ReadTx, command core.Command) (names []registry.DomainName, parts []string) {
	return []registry.DomainName{targetName(command)}, []string{"deleted"}
}

func changesOfHost(tx *store.ReadTx, command core.Command) (names []registry.DomainName, parts []string) {
	if above, isInside := core.NameAbove(tx, targetName(command)); isInside {
		return []registry.DomainName{above}, []string{"addresses"}
	}
	return nil, nil
}

func changesOfContactUpdate(tx *store.ReadTx, command core.Command) (names []registry.DomainName, parts []string) {
	return tx.ContactUsers(registry.ContactID(command.Target()), mail.MaxNoticesOfStep), []string{"details"}
}
