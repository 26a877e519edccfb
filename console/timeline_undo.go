package console

import (
	"net/url"
	"slices"
	"strings"

	"cadastre/fsm"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
)

// undoing leads to the form that takes a past change back, or says who can do that.
func (p *recordPage) undoing(old, r *record) link {
	staffCan, verb := "The support role can undo it.", fsm.VerbOf(&r.Cause)
	if !p.v.isStaff() {
		staffCan = "The registry can undo it."
	}
	switch byStaff := fsmpb.ActorKind(r.ActorKind) == fsmpb.ActorKind_ACTOR_KIND_OPERATOR; {
	case byStaff && !p.v.isStaff():
		return link{Text: staffCan}
	case old.Sponsor != r.Sponsor && r.Domain != nil && p.r.Sponsor != old.Sponsor:
		return p.deed("Give it back", withQuery(p.Address+"/transfer", "to", string(old.Sponsor), "preview", "1"), staffCan)
	case strings.HasSuffix(verb, "_server_update"):
		now := p.r.ownLocks()
		added, removed := lacking(old.ownLocks(), r.ownLocks()), lacking(r.ownLocks(), old.ownLocks())
		back := url.Values{"add": lacking(now, removed), "remove": lacking(lacking(now, added), added)}
		if back.Encode() == "" {
			return link{Text: "Undone since."}
		}
		return p.deed("Undo it", addressWith(p.Address+"/status", back), staffCan)
	case strings.HasSuffix(verb, "_update") && r.Actor == string(p.r.Sponsor):
		return p.askRegistrar("Change it back", "update")
	case strings.HasSuffix(verb, "_transfer_request") && p.r.Statuses.Has(registry.StatusPendingTransfer):
		return p.askRegistrar("Refuse the transfer", "reject")
	case r.Domain != nil:
		return p.undoingForDomain(old.Domain, r.Domain, verb, staffCan)
	default:
		return link{Text: "Nobody can undo it."}
	}
}

func (p *recordPage) undoingForDomain(old, d *registry.Domain, verb, staffCan string) link {
	switch now := p.r.Domain; {
	case old.Phase == registry.PhaseNone && d.Phase != registry.PhaseNone && now.Phase == registry.PhaseRedemption:
		return p.askRegistrar("Restore it", "restore")
	case d.ExpiresAt.After(old.ExpiresAt) && len(d.Graces) > 0 && p.isRefundable(d.Graces[len(d.Graces)-1]):
		return link{Text: "A deletion in the grace period undoes it."}
	case verb == "case_close":
		return link{Text: "A new case would undo it."}
	case strings.HasPrefix(verb, "case_"):
		return link{Text: "It ends with its case."}
	case verb == "domain_lock" && now.IsLocked():
		return p.deed("Undo it", p.Address+"/unlock?preview=1", staffCan)
	case verb == "domain_unlock" && (!now.IsLocked() || !now.UnlockedUntil.IsZero()):
		return p.deed("Undo it", p.Address+"/lock", staffCan)
	case verb == "domain_server_set" || verb == "domain_update":
		back, after := url.Values{"preview": {"1"}}, replaceableFields(d)
		for i, f := range replaceableFields(old) {
			if f.Value != after[i].Value {
				back.Set(f.Name, f.Value)
			}
		}
		return p.deed("Undo it", addressWith(p.Address+"/set", back), staffCan)
	default:
		return link{Text: "Nothing of it can be undone now."}
	}
}

func (p *recordPage) isRefundable(g registry.Grace) bool {
	return g.EndsAt.After(p.v.now) && slices.ContainsFunc(p.r.Domain.Graces, func(have registry.Grace) bool { return have.Kind == g.Kind && have.EndsAt.Equal(g.EndsAt) })
}

// askRegistrar leads a registrar to its form, and staff to a letter to the registrar.
func (p *recordPage) askRegistrar(text, verb string) link {
	if registrar, found := p.tx.Registrar(p.r.Sponsor); found && registrar.Email != "" && p.v.seesEverything() {
		escape := func(s string) string { return strings.NewReplacer("+", "%20", "%40", "@").Replace(url.QueryEscape(s)) }
		return link{Text: "Ask " + registrar.Name + " to undo it", URL: "mailto:" + escape(registrar.Email) + "?subject=" + escape(p.r.Key)}
	}
	return p.deed(text, p.registrarForm(verb), "Its registrar can undo it.")
}
