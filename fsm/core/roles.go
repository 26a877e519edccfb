package core

import (
	"slices"
	"strings"

	"cadastre/registry"
	"cadastre/store"
)

// RequireRole refuses a command unless the acting operator has the roles that it needs, for the TLD
// that it is about. If there is neither a person with the operator's name nor an entry for
// registry.Others, the operator may do everything.
func (r *Context) RequireRole(command Command, from Senders) error {
	return requireRoleOf(&r.tx.ReadTx, r.actor.GetId(), command, from)
}

// requireRoleOf is RequireRole for any operator.
func requireRoleOf(tx *store.ReadTx, operator string, command Command, from Senders) error {
	if tx.FeatureLevel() < registry.LevelRoles {
		return nil
	}
	person, found := tx.StaffPerson(operator)
	if !found {
		return nil
	}
	if len(person.Roles) == 0 {
		return ErrNoRoles(operator)
	}
	if isTokenForOther(command) { // this also applies to whoever approves the command
		from &^= ForAnyStaff
	}
	if person.ReadsZoneOnly() {
		return Refuse(registry.CodeAuthorization, "role", operator, "the role zone allows no command")
	}
	needed := rolesFor(command, from)
	if person.Has(registry.AuctionRole) {
		if !namesWinnerOnly(command.GetAllocationTokenCreate()) {
			return Refuse(registry.CodeAuthorization, "role", operator,
				"the role auction allows only a token for the winner of an auction, at the usual price and without opening reserved names")
		}
		needed = nil
	}
	for _, role := range needed {
		if !person.Has(role) {
			return Refuse(registry.CodeAuthorization, "role", role.String(), "this needs the role %s, which %s does not have; see: cadastre person list", role, operator)
		}
	}
	if len(person.TLDs) == 0 || from&ForAnyStaff != 0 || staysWithin(tx, operator, person.TLDs, command) {
		return nil
	}
	tld, _ := tldOf(tx, command)
	return Refuse(registry.CodeAuthorization, "tld", string(tld),
		"the roles of %s are for %s only, but this command affects more than that", operator, joinTLDs(person.TLDs))
}

// ErrNoRoles refuses a member of staff who has no role at all.
func ErrNoRoles(name string) error {
	return Refuse(registry.CodeAuthorization, "role", name, "%s has no roles; an administrator gives some with: cadastre person set %[1]s --role ROLE", name)
}

// staysWithin reports whether everything that an operator's command affects lies in the TLDs.
func staysWithin(tx *store.ReadTx, operator string, tlds []registry.DomainName, command Command) bool {
	if within := command.row.within; within != nil {
		return within(tx, operator, tlds, command)
	}
	tld, isAboutOne := tldOf(tx, command)
	return isAboutOne && slices.Contains(tlds, tld)
}

// SeesCase reports whether a member of staff may see and work on a case. Staff whose roles are
// limited to some TLDs may if all names that the case ever had lie in these TLDs, or if they opened
// the case and it has no names yet.
func SeesCase(tx *store.ReadTx, operator string, tlds []registry.DomainName, file *store.CaseFile) bool {
	if len(tlds) == 0 {
		return true
	}
	reached := tx.CaseTLDs(file.ID)
	if len(reached) == 0 {
		return file.Names == 0 && file.OpenedBy == operator
	}
	return !slices.ContainsFunc(reached, func(tld registry.DomainName) bool { return !slices.Contains(tlds, tld) })
}

func joinTLDs(tlds []registry.DomainName) string {
	var names []string
	for _, tld := range tlds {
		names = append(names, "."+string(tld))
	}
	return strings.Join(names, ", ")
}

// rolesFor returns the roles that an operator needs to send the command.
func rolesFor(command Command, from Senders) []registry.PersonRole {
	if roles := command.row.roles; roles != nil {
		return roles(command)
	}
	switch {
	case from&ForAnyStaff != 0:
		return nil
	case from&ForSupport != 0:
		return []registry.PersonRole{registry.SupportRole}
	case from&ForFinance != 0:
		return []registry.PersonRole{registry.FinanceRole}
	case from&ForPolicy != 0:
		return []registry.PersonRole{registry.PolicyRole}
	default:
		return []registry.PersonRole{registry.KeeperRole}
	}
}

// tldOfCommand returns the single TLD that a command affects. It returns false if there is no such
// TLD: a command that belongs to no TLD counts as affecting all of them.
func (r *Context) tldOfCommand(command Command) (registry.DomainName, bool) {
	return tldOf(&r.tx.ReadTx, command)
}
