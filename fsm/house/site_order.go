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
	// may reports whether the contact's roles allow the command.
	may func(siteUser, core.Command) bool
	// changes returns the names whose registrants are told of the order, and the parts that it changes.
	changes func(*store.ReadTx, core.Command) (names []registry.DomainName, parts []string)
}

// siteOrderOf returns nil if the roles of a contact of the house registrar do not allow a command. Otherwise it
// returns a function that, given the command's result, tells the registrants of the changed names.
func siteOrderOf(
	ctx *core.Context, house *registry.Registrar, by registry.ContactID, command core.Command,
) (tell func(*fsmpb.Result)) {
	tx := ctx.Read()
	order := siteOrders[command.Verb()]
	if c, found := tx.Contact(by); !found || !core.ActsFor(c, house.ID) {
		return nil
	}
	user := siteUser{tx: tx, house: house.ID, id: by}
	if order.may == nil || !order.may(user, command) {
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

// has reports whether a name is the house registrar's, and the user has at least the given rank for the name.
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
	changesStatuses := len(update.GetAddStatuses())+len(update.GetRemoveStatuses()) > 0
	return isInside && u.has(rankTechnical, above) && update.GetNewName() == "" && !changesStatuses
}

func contactMayCreateContact(_ siteUser, command core.Command) bool {
	return len(command.GetContactCreate().GetChecks()) == 0
}

// contactMayUpdateContact lets a contact change its own details, but not its statuses or its checks.
func contactMayUpdateContact(u siteUser, command core.Command) bool {
	c := command.GetContactUpdate()
	// An e-mail address and a transfer code each give access to the contact's names.
	changesAccess := c.Email != nil || c.AdditionalEmail != nil || c.AuthInfo != nil
	if changesAccess && u.tx.FeatureLevel() >= registry.LevelConfirmedEmail {
		return false
	}
	isOwn := registry.ContactID(c.GetId()).Key() == u.id.Key()
	changesStatuses := len(c.GetAddStatuses())+len(c.GetRemoveStatuses()) > 0
	return isOwn && !changesStatuses && len(c.GetChecks()) == 0
}

func changesOfDomainUpdate(tx *store.ReadTx, command core.Command) (names []registry.DomainName, parts []string) {
	c := command.GetDomainUpdate()
	parts = updatedParts(c)
	at := slices.Index(parts, "code")
	endsCode := at >= 0 && len(c.GetAuthInfo().GetHash()) == 0
	if endsCode && tx.FeatureLevel() >= registry.LevelHolderStopsTransfer {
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
