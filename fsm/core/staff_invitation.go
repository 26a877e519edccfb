package core

import (
	"regexp"
	"slices"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

// An invitation creates a member of staff without the CA's key. To keep anybody from inventing
// their own second person, the inviter never sees the link, and under any two-person rule a
// colleague checks the address.

// staffName matches the names that certificates can have. Only such names can be revoked.
var staffName = regexp.MustCompile(`^[a-z0-9][a-z0-9._-]{0,62}$`)

func invitesStaff(c *fsmpb.PersonSet) bool { return c.GetInvitation() != nil && c.GetRegistrar() == "" }

func (k *Checker) staffInvitation(c *fsmpb.PersonSet) {
	k.Require(k.Level >= registry.LevelStaffInvitations, "invitation", "",
		"inviting staff needs feature level %d; see: cadastre cluster raise-level", registry.LevelStaffInvitations)
	if k.Level < registry.LevelStaffInvitations {
		return
	}
	k.Require(staffName.MatchString(c.GetName()), "name", c.GetName(),
		"the name of a member of staff has lower-case letters, digits, hyphens and full stops, such as ann.lee")
	k.Require(c.GetInvitation().GetEmail() != "", "email", "", "staff are invited only by mail: give an address")
	k.Require(!slices.Contains(c.GetRoles(), uint32(registry.KeeperRole)), "role", registry.KeeperRole.String(),
		"an administrator needs a certificate, because passkeys end with the CA; see: cadastre ca operator")
}

// mayApproveInvitation reports whether the operator may approve an invitation of staff as the
// second person of any enabled rule. This applies if the rule "people" is off, because there may
// then be only one administrator.
func mayApproveInvitation(tx *store.ReadTx, operator string) bool {
	rules := tx.ApprovalRules()
	person, found := tx.StaffPerson(operator)
	if !found || len(person.TLDs) > 0 || rules.Asks(registry.ApprovePeople) {
		return false
	}
	return slices.ContainsFunc(rules.Groups, func(g registry.ApprovalGroup) bool { return person.Has(g.Role()) })
}

// acceptInvitation ends the person's passkeys and sessions, which a lost device could still use.
// The address of an invitation of staff has proved to work, so it becomes the address for the
// person's mail.
func (r *Context) acceptInvitation(logins *registry.Logins) {
	isStaff := logins.Registrar == ""
	if isStaff || r.Has(registry.LevelInvitationEndsLogins) {
		logins.Passkeys = nil
		logins.Sessions = nil
	}
	if !isStaff {
		return
	}
	settings := r.tx.MailSettings(logins.Recipient())
	settings.Recipient = logins.Recipient()
	settings.Address = logins.Invitation.Email
	r.tx.PutMailSettings(settings)
}

// endMailTo stops notices to a member of staff who is shut out, and ends the proposals to invite
// them. This cannot be left to the removal of the person, which may have to wait for approval, or
// be refused because there is no successor.
func (r *Context) endMailTo(name string) {
	r.tx.PutMailSettings(registry.MailSettings{Recipient: registry.StaffRecipient(name)})
	r.tx.EachOpenProposal(store.QueueOfStaff, 0, func(p *registry.Proposal) bool {
		if p.Method != "" {
			return true
		}
		if set := ProposedCommand(p).GetPersonSet(); invitesStaff(set) && set.GetName() == name {
			r.endUndecided(p, registry.ProposalVoid, registry.CodeConflict)
		}
		return true
	})
}
