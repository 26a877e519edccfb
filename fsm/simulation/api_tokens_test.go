package simulation_test

import (
	"cmp"

	"google.golang.org/protobuf/proto"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

func (g *dice) apiTokenCreate() proto.Message {
	registrar, name := g.loginOwner()
	if g.actor = pick(g, operator(root), operator(root), operator(pick(g, staffNames()...))); registrar != "" && g.oneIn(2) {
		g.actor = g.personOf(registry.RegistrarID(registrar))
	}
	return &fsmpb.APITokenCreate{Name: name, Registrar: registrar, TokenSha256: g.sum(40), LifetimeSeconds: pick[uint64](g, 3600, 400*24*3600), ReadOnly: g.oneIn(3)}
}

func (g *dice) apiTokenRevoke() proto.Message {
	var all []*fsmpb.APITokenRevoke
	g.w.view(func(tx *store.ReadTx) {
		tx.EachLogins(func(l *registry.Logins) {
			for _, t := range l.APITokens {
				all = append(all, &fsmpb.APITokenRevoke{Name: l.Name, Registrar: string(l.Registrar), Id: t.ID()})
			}
		})
	})
	if len(all) == 0 {
		return nil
	}
	return pick(g, all...)
}

// tokens sees that only keepers and managers make tokens for others, and that no token outlives its
// person or the revocation of that person's certificate.
func (b *books) tokens(e *event) {
	if c := e.executed.GetApiTokenCreate(); c != nil {
		isAllowed := (c.GetRegistrar() == "" && c.GetName() == e.staff) || (e.staff != "" && e.was.hasRole(e.staff, registry.KeeperRole, ""))
		if sender := e.was.person(e.by, e.executed.GetActor().GetPerson()); e.by != "" {
			isAllowed = sender != nil && c.GetRegistrar() == string(e.by) && (sender.Name == c.GetName() || sender.Has(registry.ManagerRole))
		}
		b.require(e, isAllowed, rights, "%v made a token for %s", e.executed.GetActor(), c.GetName())
	}
	removed := e.executed.GetPersonRemove()
	if name := cmp.Or(removed.GetName(), e.executed.GetOperatorRevoke().GetName()); name != "" {
		left := e.tx.LoginsOf(registry.RegistrarID(removed.GetRegistrar()), name).APITokens
		b.require(e, len(left) == 0, rights, "%s still has %d tokens", name, len(left))
	}
}
