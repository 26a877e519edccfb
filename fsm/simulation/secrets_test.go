package simulation_test

import (
	"cmp"
	"strings"

	"google.golang.org/protobuf/proto"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

func (g *dice) secretEnd() proto.Message {
	all := []registry.SecretID{registry.SecretContactCode.ID(string(g.ownContact(false).ID))}
	g.w.view(func(tx *store.ReadTx) {
		tx.EachLogins(func(l *registry.Logins) {
			for _, t := range l.APITokens {
				all = append(all, t.SecretID())
			}
			if l.Invitation != nil {
				all = append(all, l.InvitationID())
			}
		})
		tx.EachPortalRequest(registry.RequestUnconfirmed, func(r *registry.PortalRequest) bool {
			all = append(all, r.SecretID())
			return true
		})
	})
	if rows := g.domains.rows; len(rows) > 0 {
		all = append(all, registry.SecretTransferCode.ID(string(pick(g, rows...).Name)))
	}
	return &fsmpb.SecretEnd{Id: string(pick(g, all...))}
}

// roleToEnd is what the manual says of the kinds that secretEnd chooses.
func roleToEnd(id string) registry.PersonRole {
	if strings.HasPrefix(id, "token:") || strings.HasPrefix(id, "invitation:") {
		return registry.KeeperRole
	}
	return registry.SupportRole
}

// secretsEnd sees that no invitation outlives the access of its maker, and that a disabled registrar's
// people keep no secret that would work again.
func (b *books) secretsEnd(e *event) {
	removed, update := e.executed.GetPersonRemove(), e.executed.GetRegistrarUpdate()
	gone := cmp.Or(removed.GetName(), e.executed.GetOperatorRevoke().GetName())
	isDisabled := update != nil && e.was.registrar(registry.RegistrarID(update.GetId())).State != registry.RegistrarDisabled &&
		e.is.registrar(registry.RegistrarID(update.GetId())).State == registry.RegistrarDisabled
	if (gone == "" && !isDisabled) || e.tx.FeatureLevel() < registry.LevelSecretsEnd {
		return
	}
	e.tx.EachLogins(func(l *registry.Logins) {
		i := l.Invitation
		if isDisabled && string(l.Registrar) == update.GetId() {
			b.require(e, i == nil && len(l.APITokens) == 0, rights, "%s of a disabled registrar keeps a secret", l.Name)
		} else if gone != "" && i != nil && i.CreatedBy == gone {
			isOther := i.IsByStaff != (removed.GetRegistrar() == "") || (!i.IsByStaff && string(l.Registrar) != removed.GetRegistrar())
			b.require(e, isOther, rights, "the invitation of %s has outlived %s", l.Name, gone)
		}
	})
}
