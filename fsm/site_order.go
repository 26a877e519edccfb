package fsm

import (
	"slices"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

// siteOrder is the part of a command's row about orders that a contact gives on the site.
type siteOrder struct {
	may func(siteUser, *fsmpb.Command) bool
	// changes returns the names whose registrants are told of the order, and the parts that it changes.
	changes func(*store.ReadTx, *fsmpb.Command) (names []registry.DomainName, parts []string)
}

func (o siteOrder) changedBy(tx *store.ReadTx, command *fsmpb.Command) (names []registry.DomainName, parts []string) {
	if o.changes == nil {
		return nil, nil
	}
	return o.changes(tx, command)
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

func subjectName(command *fsmpb.Command) registry.DomainName {
	return registry.DomainName(CommandSubject(command))
}

func contactMayUpdateDomain(u siteUser, command *fsmpb.Command) bool {
	return u.has(rankForUpdate(command.GetDomainUpdate()), subjectName(command))
}

func contactMayDeleteDomain(u siteUser, command *fsmpb.Command) bool {
	return u.has(rankRegistrant, subjectName(command))
}

func contactMayRejectTransfer(u siteUser, command *fsmpb.Command) bool {
	return u.tx.FeatureLevel() >= registry.LevelHolderStopsTransfer && u.has(rankRegistrant, subjectName(command))
}

func contactMayCreateHost(u siteUser, command *fsmpb.Command) bool {
	above, isInside := nameAbove(u.tx, subjectName(command))
	return !isInside || u.has(rankTechnical, above)
}

func contactMayChangeHost(u siteUser, command *fsmpb.Command) bool {
	update := command.GetHostUpdate()
	above, isInside := nameAbove(u.tx, subjectName(command))
	return isInside && u.has(rankTechnical, above) && update.GetNewName() == "" && len(update.GetAddStatuses())+len(update.GetRemoveStatuses()) == 0
}

func contactMayCreateContact(_ siteUser, command *fsmpb.Command) bool {
	return len(command.GetContactCreate().GetChecks()) == 0
}

func contactMayUpdateContact(u siteUser, command *fsmpb.Command) bool {
	c := command.GetContactUpdate()
	if (c.Email != nil || c.AdditionalEmail != nil || c.AuthInfo != nil) && u.tx.FeatureLevel() >= registry.LevelConfirmedEmail {
		return false // each of these opens the contact's names
	}
	return registry.ContactID(c.GetId()).Key() == u.id.Key() && len(c.GetAddStatuses())+len(c.GetRemoveStatuses())+len(c.GetChecks()) == 0
}

func changesOfDomainUpdate(tx *store.ReadTx, command *fsmpb.Command) (names []registry.DomainName, parts []string) {
	c := command.GetDomainUpdate()
	parts = updatedParts(c)
	if at := slices.Index(parts, "code"); at >= 0 && len(c.GetAuthInfo().GetHash()) == 0 && tx.FeatureLevel() >= registry.LevelHolderStopsTransfer {
		parts[at] = registry.ChangeCodeEnded
	}
	return []registry.DomainName{subjectName(command)}, parts
}

func changesOfTransferReject(_ *store.ReadTx, command *fsmpb.Command) (names []registry.DomainName, parts []string) {
	return []registry.DomainName{subjectName(command)}, []string{registry.ChangeTransferRejected}
}

func changesOfDomainDelete(_ *store.ReadTx, command *fsmpb.Command) (names []registry.DomainName, parts []string) {
	return []registry.DomainName{subjectName(command)}, []string{"deleted"}
}

func changesOfHost(tx *store.ReadTx, command *fsmpb.Command) (names []registry.DomainName, parts []string) {
	if above, isInside := nameAbove(tx, subjectName(command)); isInside {
		return []registry.DomainName{above}, []string{"addresses"}
	}
	return nil, nil
}

func changesOfContactUpdate(tx *store.ReadTx, command *fsmpb.Command) (names []registry.DomainName, parts []string) {
	return tx.ContactUsers(registry.ContactID(CommandSubject(command)), MaxNoticesOfStep), []string{"details"}
}
