package mail

import (
	"crypto/rand"
	"errors"

	"cadastre/registry"
	"cadastre/store"
)

// describeInvitation has nothing to say once the invitation is accepted, replaced or expired.
func describeInvitation(s *Sender, tx *store.ReadTx, n *registry.Notice) (Item, bool) {
	_, id := n.Recipient.Parts()
	r, found := tx.Registrar(registry.RegistrarID(id))
	invitation := tx.LoginsOf(registry.RegistrarID(id), n.Subject).Invitation
	if !found || !invitation.IsOpen(s.now()) || invitation.NoticeKey != n.Key {
		return Item{}, false
	}
	item := Item{Name: n.Subject, Registrar: r.Name, Until: invitation.ExpiresAt, address: invitation.Email}
	item.makeLink = func() (string, []byte) { return registry.InvitationLink(s.Console, r.ID, n.Subject, rand.Text()) }
	if s.Console == "" { // the notice fails, so that staff see it and can have it tried again
		item.fault = errors.New("an invitation needs console.base_url in this node's configuration")
	}
	return item, true
}
