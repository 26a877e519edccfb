package mail

import (
	"cmp"
	"crypto/rand"
	"errors"

	"cadastre/registry"
	"cadastre/store"
)

// describeInvitation describes an invitation. It reports false once the invitation is accepted,
// replaced or expired.
func describeInvitation(s *Sender, tx *store.ReadTx, n *registry.Notice) (Item, bool) {
	employer := &registry.Registrar{Name: cmp.Or(s.From.Name, s.From.domain())}
	if kind, id := n.Recipient.Parts(); kind == registry.ToRegistrar {
		var found bool
		employer, found = tx.Registrar(registry.RegistrarID(id))
		if !found {
			return Item{}, false
		}
	}
	invitation := tx.LoginsOf(employer.ID, n.Subject).Invitation
	if !invitation.IsOpen(s.now()) || invitation.NoticeKey != n.Key {
		return Item{}, false
	}
	item := Item{Name: n.Subject, Registrar: employer.Name, Until: invitation.ExpiresAt, address: invitation.Email}
	item.makeLink = func() (string, []byte) {
		return registry.InvitationLink(s.Console, employer.ID, n.Subject, rand.Text())
	}
	if s.Console == "" { // the notice fails, so that staff see it and can have it tried again
		item.fault = errors.New("an invitation needs console.base_url in this node's configuration")
	}
	return item, true
}
