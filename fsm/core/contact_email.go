package core

import (
	"slices"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

// For a contact of the house registrar, the e-mail address gives control of the contact's names on
// the site for registrants. It does so only if that registrar, staff or the holder set or confirmed
// the address. The flag HasUnconfirmedEmail marks an address that came from another registrar, so a
// contact that is older than this rule keeps its rights.

// ActsFor reports whether the contact's address gives control of the names of the house registrar
// in which the contact has a role.
func ActsFor(c *registry.Contact, house registry.RegistrarID) bool {
	return c.Sponsor == house && !c.HasUnconfirmedEmail
}

// HasWrongEmail reports whether staff found the contact's address wrong. A stranger may read that
// mailbox, so neither the site nor mail shows it the contact's data, whoever the registrar is.
func HasWrongEmail(tx *store.ReadTx, c *registry.Contact) bool {
	return FailedByStaff(tx, c.Checks.Of(registry.CheckedEmail)) && tx.FeatureLevel() >= registry.LevelConfirmedEmail
}

func (r *Context) isHouse(id registry.RegistrarID) bool {
	house, found := r.tx.HouseRegistrar()
	return found && house.ID == id
}

// isEmailUnconfirmedAt reports whether the contact's address needs a confirmation once the contact,
// or a copy of it, belongs to the registrar.
func (r *Context) isEmailUnconfirmedAt(c *registry.Contact, sponsor registry.RegistrarID) bool {
	return r.Has(registry.LevelConfirmedEmail) && r.isHouse(sponsor) && !ActsFor(c, sponsor)
}

// recordEmailOrigin sets HasUnconfirmedEmail on a contact that moves to the house registrar, and
// clears it when that registrar sets an address of its own. An import keeps the flag as imported.
func (r *Context) recordEmailOrigin(old, next *registry.Contact) {
	switch {
	case r.party == ByImport:
	case old.Sponsor != next.Sponsor:
		next.HasUnconfirmedEmail = r.isEmailUnconfirmedAt(old, next.Sponsor)
	case old.HasUnconfirmedEmail:
		r.changeUnconfirmedEmail(old, next)
	}
}

// changeUnconfirmedEmail completes the change of a contact that has HasUnconfirmedEmail. When staff
// confirm or replace the contact's first address, an additional address that the former registrar
// set stops being the primary address.
func (r *Context) changeUnconfirmedEmail(old, next *registry.Contact) {
	isReplaced := r.party == byRegistrar && r.tx.AddressKeyOf(old.Email) != r.tx.AddressKeyOf(next.Email)
	if (isReplaced || !next.HasUnconfirmedEmail) && next.AdditionalEmail == old.AdditionalEmail {
		next.AdditionalEmail.Primary = false
	}
	if r.party == byRegistrar && next.HasUnconfirmedEmail {
		address := r.tx.AddressKey(next) // the former registrar has also set the address that is not in use
		next.HasUnconfirmedEmail = address == r.tx.AddressKeyOf(old.Email) || address == r.tx.AddressKeyOf(old.AdditionalEmail.Address)
	}
}

// replacesMailbox reports whether a new first address also replaces an additional address that is
// the primary one. Only EPP can change the additional address, and whoever replaces the first
// address means to shut out the former mailbox.
func (r *Context) replacesMailbox(old *registry.Contact, email string) bool {
	if !old.AdditionalEmail.Primary || !r.Has(registry.LevelConfirmedEmail) || r.tx.AddressKeyOf(old.Email) == r.tx.AddressKeyOf(email) {
		return false
	}
	return r.isHouse(old.Sponsor) || HasWrongEmail(&r.tx.ReadTx, old)
}

// confirmsEmail reports whether a check by staff or the registrar confirms an address for the site.
// The check must name the e-mail field explicitly, so that nobody hands out control by accident.
func confirmsEmail(report *fsmpb.CheckReport) bool {
	return !report.GetFailed() && slices.Contains(report.GetFields(), string(registry.CheckedEmail))
}

// requireNamedEmail refuses a check or a withdrawal that names no fields while staff have found the
// contact's e-mail address wrong. Such a command would cover all fields that are due, including the
// address, and so would let that mailbox see the contact's data again.
func (r *Context) requireNamedEmail(command Command) error {
	var id string
	if c := command.GetContactVerify(); c != nil && !c.GetCheck().GetFailed() && len(c.GetCheck().GetFields()) == 0 {
		id = c.GetId()
	} else if c := command.GetContactVerificationRequest(); c.GetWithdraw() && len(c.GetFields()) == 0 {
		id = c.GetId()
	} else {
		return nil
	}
	if contact, found := r.tx.Contact(registry.ContactID(id)); found && HasWrongEmail(&r.tx.ReadTx, contact) {
		return Refuse(registry.CodeStatusProhibits, "fields", "",
			"staff found the contact's e-mail address wrong, so say which fields you mean; with email among them, whoever reads that mailbox gets the contact's data again")
	}
	return nil
}

// opensNames reports whether a check by staff gives an address control of the contact's names.
func opensNames(tx *store.ReadTx, c *fsmpb.ContactVerify) bool {
	contact, found := tx.Contact(registry.ContactID(c.GetId()))
	return found && contact.HasUnconfirmedEmail && confirmsEmail(c.GetCheck())
}

// changesLogin reports whether another mailbox than before can act as the contact on the site.
func (r *Context) changesLogin(old, next *registry.Contact) bool {
	if !r.Has(registry.LevelConfirmedEmail) || old.Sponsor != next.Sponsor || !r.isHouse(old.Sponsor) {
		return false
	}
	return r.changesMailbox(old, next) || (old.HasUnconfirmedEmail && !next.HasUnconfirmedEmail)
}

func (r *Context) changesMailbox(old, next *registry.Contact) bool {
	return old.MailAddress() != next.MailAddress() && r.tx.AddressKey(old) != r.tx.AddressKey(next)
}
