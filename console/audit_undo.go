package console

import (
	"cmp"
	"fmt"
	"math"
	"slices"

	"cadastre/fsm/core"
	"cadastre/query/history"
	"cadastre/query/visible"
	"cadastre/registry"
	"cadastre/store"
)

// changedAgain is shown instead of an undo link that would take back a later change too.
const changedAgain = "Changed again since"

// undoHint names who can undo a change, and on which page. The zero value says nothing.
type undoHint struct {
	// text is the text of the link; without a role it explains why there is no link.
	text    string
	role    registry.PersonRole
	address string
	// form is set if address only leads to a list. It is the page that the viewer must be allowed
	// to open.
	form string
}

func byForm(role registry.PersonRole, address string) undoHint {
	return undoHint{text: "Undo it", role: role, address: address}
}

func byList(role registry.PersonRole, address, form string) undoHint {
	return undoHint{text: "Go to the list", role: role, address: address, form: form}
}

// undoCell returns a link from a row of the audit log to the page where its change can be undone,
// or a text that says who can undo it. Records, cases and policies show their history on their own
// pages, so the link leads there.
func (a *auditReader) undoCell(c *store.Change) cell {
	req, hint := a.v, undoByCommand(c)
	if step := a.registrarStepOf(c); step != nil {
		hint = step.undoHint(a.tx)
	} else if step := a.roleStepOf(c); step != nil {
		hint = step.undoHint()
	} else if p := a.planOf(c); p != nil {
		hint = undoOfPlan(p, c)
	}
	switch page := objectAddress(c.Kind, c.Key); {
	case c.Proposal != 0 && req.isStaff():
		return cell{} // the action cell already links to the proposal
	case hint.role == 0 && c.Kind != registry.KindRegistrar && page != "" && (c.IsFirst || c.Deleted || core.CauseVerb(&c.Cause) == "tick"):
		return cell{}
	case hint.role == 0 && c.Kind != registry.KindRegistrar && page != "":
		return cell{Text: "On its page", URL: page, Class: "nw"}
	case hint.role == 0:
		return cell{Text: hint.text, Class: "soft"}
	case hint.address != "" && req.may(cmp.Or(hint.form, hint.address)):
		return cell{Text: hint.text, URL: hint.address, Class: "nw"}
	case !req.isStaff():
		return cell{Text: "The registry can", Class: "soft nw"}
	case hint.address == "":
		return cell{Text: "A " + hint.role.String() + " can, by command line", Class: "soft"}
	default:
		return cell{Text: "The " + hint.role.String() + " role can", Class: "soft nw"}
	}
}

// planOf returns the plan that a change has started or stopped, nil for other changes.
func (a *auditReader) planOf(c *store.Change) *visible.Plan {
	var number uint64
	if !slices.Contains([]string{"plan_start", "plan_stop", "undo"}, core.CauseVerb(&c.Cause)) || c.Kind != 0 {
		return nil
	}
	if _, err := fmt.Sscanf(c.Key, "plan %d", &number); err != nil {
		return nil
	}
	p, _ := a.v.visibleIn(a.tx).Plan(number)
	return p
}

func undoOfPlan(p *visible.Plan, c *store.Change) undoHint {
	switch {
	case core.CauseVerb(&c.Cause) == "plan_stop":
		return undoHint{}
	case p.EndedAt.IsZero():
		return undoHint{text: "Stop it", role: registry.SupportRole, address: planURL(p.Number)}
	case p.Counts.Changed+p.Counts.Partly == 0:
		return undoHint{text: "It changed nothing"}
	default:
		return byForm(registry.SupportRole, planUndoURL(p.Number))
	}
}

// hasLeft reports whether the changed record has since gone to another registrar, so that the
// viewer cannot open its page.
func (a *auditReader) hasLeft(c *store.Change) bool {
	if a.v.isStaff() || c.Kind == 0 {
		return false
	}
	if c.Kind == registry.KindDomain { // the present row is much cheaper than the last version
		if d, found := a.tx.Domain(registry.DomainName(c.Key)); found && d.ROID == c.ROID {
			return !a.v.seesRecord(&record{Provenance: &d.Provenance, Domain: d})
		}
	}
	now := newRecord(history.Before(a.tx, c.ROID, math.MaxUint64, 0))
	return now != nil && !a.v.seesRecord(now)
}

// undoByCommand returns the undo hint for a change by its command. It covers the things that have
// no page with their own history.
func undoByCommand(c *store.Change) undoHint {
	switch core.CauseVerb(&c.Cause) {
	case "person_set", "passkey_add":
		return byList(registry.KeeperRole, withQuery("/people", "q", c.Key), "/people/set")
	case "premium_load", "premium_remove":
		return byList(registry.PolicyRole, pathTo("tlds", c.Key, "premium"), pathTo("tlds", c.Key, "premium", "load"))
	case "reserved_load", "reserved_remove":
		return byList(registry.PolicyRole, pathTo("tlds", c.Key, "reserved"), pathTo("tlds", c.Key, "reserved", "load"))
	case "allocation_token_create":
		return byList(registry.PolicyRole, "/tokens", "/tokens/revoke")
	case "maintenance_create", "maintenance_update":
		return byList(registry.KeeperRole, "/maintenance", "/maintenance/new")
	case "launch_application_create", "launch_application_update":
		return byList(registry.PolicyRole, pathTo("launch", c.Key), "/launch/decide/reject")
	case "zone_key_add":
		return byList(registry.KeeperRole, pathTo("tlds", c.Key, "keys"), pathTo("tlds", c.Key, "keys", "roll"))
	case "contact_erase", "text_erase", "abuse_report_erase":
		return undoHint{text: "Nobody can"}
	case "leader_transfer":
		return undoHint{text: "Move it again", role: registry.KeeperRole, address: "/cluster/leader"}
	case "approval_rules", "freeze", "disclosure_grant", "disclosure_revoke", "node_join", "node_update", "node_role", "trust_put":
		return undoHint{role: registry.KeeperRole}
	default:
		return undoHint{}
	}
}
