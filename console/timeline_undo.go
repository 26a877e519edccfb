package console

import (
	"net/url"
	"slices"
	"strings"

	"cadastre/epp/orders"
	"cadastre/fsm"
	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	"cadastre/query/history"
	"cadastre/registry"
)

// changedSince is the set of facts that the later moments of a timeline have changed. It grows as
// the timeline is built from the latest moment backwards.
type changedSince map[string]bool

// add records the facts that the next older moment changed, and reports whether a later moment
// changed any of them again. Each server status counts as a fact of its own. All client statuses
// together count as one fact, because they are one field of the registrar's form.
func (since changedSince) add(facts []history.Difference, labels map[string]string) (isAgain bool) {
	var changed []string
	for _, c := range facts {
		if c.Name != "statuses" {
			if labels[c.Name] != "" {
				changed = append(changed, c.Name)
			}
			continue
		}
		before := strings.Fields(strings.Join(c.Before, " "))
		after := strings.Fields(strings.Join(c.After, " "))
		for _, status := range append(orders.Missing(before, after), orders.Missing(after, before)...) {
			if strings.HasPrefix(status, "server") {
				changed = append(changed, status)
			} else if strings.HasPrefix(status, "client") {
				changed = append(changed, c.Name)
			}
		}
	}
	isAgain = slices.ContainsFunc(changed, func(name string) bool { return since[name] })
	for _, name := range changed {
		since[name] = true
	}
	return isAgain
}

// undoing returns a link to the form that undoes a past change, or a text that says who can undo
// it. isAgain says whether a later change touched the same facts. undoing offers no link that would
// undo a later change as well.
func (p *recordPage) undoing(old, r *record, isAgain bool) link {
	undo := p.undoingAlone(old, r)
	switch {
	case undo.Text == undoneSince || !fsm.Rules().Describe(core.CauseVerb(&r.Cause)).Has(core.IsEdit):
		return undo
	case isAgain:
		return link{Text: changedAgain + "."}
	case p.v.value("before") != "" && undo.URL != "": // the later moments are on another page
		return link{Text: "If it still holds, it can be changed by hand."}
	default:
		return undo
	}
}

const undoneSince = "Undone since."

// undoingAlone is like undoing, but does not check whether the link would also undo a later change.
func (p *recordPage) undoingAlone(old, r *record) link {
	staffCan := "The support role can undo it."
	verb := core.CauseVerb(&r.Cause)
	if !p.v.isStaff() {
		staffCan = "The registry can undo it."
	}
	switch byStaff := fsmpb.ActorKind(r.ActorKind) == fsmpb.ActorKind_ACTOR_KIND_OPERATOR; {
	case byStaff && !p.v.isStaff():
		return link{Text: staffCan}
	case old.Sponsor != r.Sponsor && r.Domain != nil && p.r.Sponsor != old.Sponsor:
		return p.action("Give it back", withQuery(p.Address+"/transfer", "to", string(old.Sponsor), "preview", "1"), staffCan)
	case fsm.Rules().Describe(verb).Has(core.SetsServerStatuses):
		now := p.r.ownLocks()
		added := orders.Missing(old.ownLocks(), r.ownLocks())
		removed := orders.Missing(r.ownLocks(), old.ownLocks())
		back := url.Values{"add": orders.Missing(now, removed), "remove": orders.Missing(orders.Missing(now, added), added)}
		if back.Encode() == "" {
			return link{Text: undoneSince}
		}
		return p.action("Undo it", addressWith(p.Address+"/status", back), staffCan)
	case fsm.Rules().Describe(verb).Has(core.IsEdit) && r.Actor == string(p.r.Sponsor):
		undo := p.askRegistrar("Change it by hand", "update")
		if back := formerFields(old.Domain, r.Domain); len(back) > 0 && undo.URL == p.registrarForm("update") {
			undo = link{Text: "Change it back", URL: undo.URL + "&preview=1&" + back.Encode()}
		}
		return undo
	case !old.Statuses.Has(registry.StatusPendingTransfer) && r.Statuses.Has(registry.StatusPendingTransfer) && p.r.Statuses.Has(registry.StatusPendingTransfer):
		return p.askRegistrar("Refuse the transfer", "reject")
	case r.Domain != nil:
		return p.undoingForDomain(old.Domain, r.Domain, verb, staffCan)
	default:
		return link{}
	}
}

// formerFields returns the old values of those fields of a registrar's form that differ between two
// versions of a domain.
func formerFields(old, d *registry.Domain) url.Values {
	if old == nil {
		return nil
	}
	back := url.Values{}
	after := domainPartFields("", d)
	if old.Registrant != d.Registrant {
		back.Set("registrant", string(old.Registrant))
	}
	for i, f := range domainPartFields("", old) {
		if f.Value != after[i].Value {
			back.Set(f.Name, f.Value)
		} else if !slices.Equal(f.Values, after[i].Values) {
			back[f.Name] = namedValues(f.Values)
		}
	}
	return back
}

func (p *recordPage) undoingForDomain(old, d *registry.Domain, verb, staffCan string) link {
	switch now := p.r.Domain; {
	case old.Phase == registry.PhaseNone && d.Phase != registry.PhaseNone && now.Phase != registry.PhaseNone && p.v.isStaff() &&
		(verb == "domain_server_delete" || verb == "undo" || now.Phase != registry.PhaseRedemption):
		return p.action("Restore it", p.Address+"/restore", staffCan)
	case verb == "domain_server_restore" && now.Phase == registry.PhaseNone:
		return p.action("Undo it", p.Address+"/delete?preview=1", staffCan)
	case verb == "case_release":
		return link{Text: "The case can take it up again."}
	case old.Phase == registry.PhaseNone && d.Phase != registry.PhaseNone && now.Phase == registry.PhaseRedemption:
		return p.askRegistrar("Restore it", "restore")
	case d.ExpiresAt.After(old.ExpiresAt) && len(d.Graces) > 0 && p.isRefundable(d.Graces[len(d.Graces)-1]):
		return link{Text: "A deletion in the grace period undoes it."}
	case verb == "case_close":
		return link{Text: "A new case would undo it."}
	case fsm.Rules().Describe(verb).Kind == registry.KindCase:
		return link{Text: "It ends with its case."}
	case verb == "domain_lock" && !now.IsLocked():
		return link{Text: undoneSince}
	case verb == "domain_lock" && old.IsLocked(): // it ended a time for which the lock was lifted
		return p.action("Lift it again", p.Address+"/unlock", staffCan)
	case verb == "domain_lock":
		return p.action("Undo it", p.Address+"/unlock?for=0&preview=1", staffCan)
	case verb == "domain_unlock" && (!now.IsLocked() || !now.UnlockedUntil.IsZero()):
		return p.action("Undo it", p.Address+"/lock", staffCan)
	case verb == "domain_server_set" || verb == "domain_update":
		back := url.Values{"preview": {"1"}}
		after := replaceableFields(d)
		for i, f := range replaceableFields(old) {
			if f.Value != after[i].Value {
				back.Set(f.Name, f.Value)
			}
		}
		return p.action("Undo it", addressWith(p.Address+"/set", back), staffCan)
	default:
		return link{}
	}
}

func (p *recordPage) isRefundable(g registry.Grace) bool {
	return g.EndsAt.After(p.v.now) &&
		slices.ContainsFunc(p.r.Domain.Graces, func(have registry.Grace) bool { return have.Kind == g.Kind && have.EndsAt.Equal(g.EndsAt) })
}

// askRegistrar returns the link for an undo that is up to the registrar. Staff get a mailto link to
// the registrar, and those who can act for the registrar get a link to its form.
func (p *recordPage) askRegistrar(text, verb string) link {
	if registrar, found := p.tx.Registrar(p.r.Sponsor); found && !registrar.House && registrar.Email != "" && p.v.seesEverything() {
		escape := func(s string) string { return strings.NewReplacer("+", "%20", "%40", "@").Replace(url.QueryEscape(s)) }
		return link{Text: "Ask " + registrar.Name + " to undo it", URL: "mailto:" + escape(registrar.Email) + "?subject=" + escape(p.r.Key)}
	}
	return p.action(text, p.registrarForm(verb), "Its registrar can undo it.")
}
