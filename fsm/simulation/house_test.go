package simulation_test

import (
	"slices"
	"time"

	"google.golang.org/protobuf/proto"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

// onboarding: there is at most one house registrar, and only it has agents; an own certificate
// belongs to one registrar; an invitation is gone once it is used.
const onboarding invariant = "onboarding"

func onboardingGenerators() []generator {
	return []generator{{"registrar_test_pass", "people", 3, byCluster(), (*dice).onboardingStep}}
}

// onboardingStep ticks off an operation, or plans one of the other steps of onboarding.
func (g *dice) onboardingStep() proto.Message {
	id := string(g.by)
	pass := &fsmpb.RegistrarTestPass{Id: id, Operation: string(pick(g, registry.TestOperations()...))}
	update := func(c *fsmpb.RegistrarUpdate) {
		c.Id = id
		g.planned = append(g.planned, command(operator(root), c, "registrar_update"))
	}
	switch g.IntN(6) {
	case 0:
		return pass
	case 1:
		update(&fsmpb.RegistrarUpdate{State: new(uint32(registry.RegistrarTesting))})
		g.planned = append(g.planned, command(cluster(), pass, "registrar_test_pass"))
	case 2:
		update(&fsmpb.RegistrarUpdate{AddOwnCertificates: []*fsmpb.PinnedCertificate{{Sha256: g.sum(4), Subject: "CN=epp", ExpiresAtMs: g.inDays(90)}}})
		if g.level >= registry.LevelEndReminders {
			issued := []*fsmpb.PinnedCertificate{{Sha256: g.sum(4), ExpiresAtMs: g.inDays(90)}}
			update(&fsmpb.RegistrarUpdate{AddCertificateSha256: [][]byte{g.sum(4)}, IssuedCertificates: issued})
		}
	case 3:
		name, link := pick(g, registrarPeople()...), g.sum(4)
		set := &fsmpb.PersonSet{Name: name, Registrar: id, Roles: numbers([]registry.PersonRole{registry.ManagerRole}), CertificateSha256: fingerprint(id, name)}
		set.Invitation = pick(g, &fsmpb.Invitation{LinkSha256: link}, &fsmpb.Invitation{Email: "noc@registrar.example"})
		if g.level >= registry.LevelStaffInvitations && g.oneIn(3) {
			set = &fsmpb.PersonSet{Name: "clerk", Roles: []uint32{uint32(registry.ViewerRole)}, Invitation: set.GetInvitation()}
		}
		open := &fsmpb.SessionOpen{Name: name, Registrar: id, TokenSha256: g.sum(4), Way: uint32(registry.LoginByInvitation), Proof: link}
		g.planned = append(g.planned, command(operator(root), set, "person_set"), command(cluster(), open, "session_open"))
	default:
		update(&fsmpb.RegistrarUpdate{House: new(!g.oneIn(4))})
	}
	return nil
}

// houseAgent now and then returns staff or a contact who act for the house registrar.
func (g *dice) houseAgent() *fsmpb.Actor {
	if !slices.ContainsFunc(g.registrars.rows, func(r *registry.Registrar) bool { return r.House && (r.ID == g.by || g.oneIn(20)) }) || g.oneIn(2) {
		return nil
	}
	actor := &fsmpb.Actor{Kind: fsmpb.ActorKind_ACTOR_KIND_REGISTRAR, Id: string(g.by)}
	if g.oneIn(4) {
		actor.Contact = string(g.ownContact(false).ID)
	} else {
		actor.Staff = g.staffWith(registry.SupportRole)
	}
	return actor
}

// wasHouseBy reports whether the registrar had been the house registrar, which gets no invoices, by that time.
func wasHouseBy(tx *store.ReadTx, id registry.RegistrarID, at time.Time) (was bool) {
	if r, found := tx.Registrar(id); found {
		tx.History(r.ROID, func(v *store.Version) bool {
			was = !v.At.After(at) && v.Registrar().House
			return !was
		})
	}
	return was
}

func (b *books) onboarding(e *event) {
	houses, owners := 0, map[string]registry.RegistrarID{}
	for _, r := range e.is.registrars.rows {
		if r.House {
			houses++
		}
		for _, c := range r.OwnCertificates {
			b.require(e, owners[string(c.SHA256)] == "" && r.HasCertificate(c.SHA256), onboarding, "an own certificate of %s is shared or not pinned", r.ID)
			owners[string(c.SHA256)] = r.ID
		}
	}
	b.require(e, houses <= 1, onboarding, "there are %d house registrars", houses)
	if !e.isDone() {
		return
	}
	if actor := e.executed.GetActor(); actor.GetStaff() != "" || actor.GetContact() != "" {
		b.require(e, e.was.registrar(registry.RegistrarID(actor.GetId())).House, onboarding, "%v acted for a registrar that is not the house", actor)
		b.require(e, actor.GetStaff() == "" || e.was.hasRole(actor.GetStaff(), registry.SupportRole, ""), onboarding, "%s does not have the role support", actor.GetStaff())
		b.require(e, actor.GetContact() == "" || !slices.Contains([]string{"domain_create", "domain_renew", "domain_transfer_request"}, e.does), onboarding, "a contact has spent money")
	}
	if staff := e.executed.GetActor().GetStaff(); staff != "" && e.approver == "" && e.was.rules.Asks(registry.ApproveNames) {
		for _, t := range e.touched {
			isFree := t.old == nil || t.old.Statuses.Has(registry.StatusPendingCreate) || t.effects.has(sponsor)
			b.require(e, isFree || !t.effects.has(delegation|registrant|holderName|code|ends), twoPeople, "%s alone ordered %v", staff, t.effects)
		}
	}
	if open := e.executed.GetSessionOpen(); registry.LoginWay(open.GetWay()) == registry.LoginByInvitation {
		b.require(e, e.tx.LoginsOf(registry.RegistrarID(open.GetRegistrar()), open.GetName()).Invitation == nil, onboarding, "an invitation can be used again")
	}
}
