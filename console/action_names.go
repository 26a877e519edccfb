package console

import (
	"cmp"
	"slices"

	"cadastre/fsm"
	"cadastre/fsm/core"
	"cadastre/query/history"
	"cadastre/registry"
	"cadastre/store"
)

// actionName says what a command did to an object of the kind. If that was a side effect, such as the
// deletion of a host with its domain, it also names what the command was about.
func actionName(verb string, kind registry.ObjectKind) string {
	d := fsm.Rules().Describe(verb)
	isSideEffect := kind != 0 && kind != d.Kind
	switch {
	case d.Title == "":
		return keyText(verb)
	case isSideEffect && slices.Contains([]registry.ObjectKind{registry.KindDomain, registry.KindHost, registry.KindContact, registry.KindOrg}, d.Kind):
		return keyText(d.Kind.String()) + ": " + d.Title
	default:
		return d.Title
	}
}

func describeCause(c *store.Cause) core.Description { return fsm.Rules().Describe(core.CauseVerb(c)) }

// caseStepName returns the title of a step in the history of a case. The same command opens a case
// and extends it, so the two are told apart by whether the case has an earlier version.
func caseStepName(tx *store.ReadTx, roid registry.ROID, step *store.Version) string {
	switch verb := core.CauseVerb(&step.Cause); {
	case verb != "case_open":
		return cmp.Or(caseAction(tx, step, roid), actionName(verb, step.Kind))
	case history.Before(tx, roid, step.Index, step.InEntry) == nil:
		return "Case opened"
	default:
		return "Case extended"
	}
}
