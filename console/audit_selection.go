package console

import (
	"slices"
	"strings"
	"unicode"

	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

// differenceWords has every word of the actions that are told from the difference between two
// versions of a record, such as by actionByDifference, and of the dates in them. A test compares it
// with those texts.
const differenceWords = `a again and another asked automatically back be because by can change changed deleted dns ended expired extended
failed for force from in into lapsed lift lifted lock locked manual not of out permanently put redirected register registrant registrar
registry removed renew renewed request requested restore restored review submitted taken the time to transfer under until
verification verified was went withdrawn without case names jan feb mar apr may jun jul aug sep oct nov dec`

// maySee reports false if sees refuses all changes with the traits.
func (a *auditReader) maySee(t *store.ChangeTraits, isActorRequested bool) bool {
	w, cause := a.v.viewer, t.Cause()
	if w.isStaff() {
		return w.seesEverything() || (t.Kind != registry.KindContact && t.Kind != registry.KindOrg && t.Kind != 0)
	}
	isOwn := cause.Actor == string(w.Registrar) && fsmpb.ActorKind(cause.ActorKind) == fsmpb.ActorKind_ACTOR_KIND_REGISTRAR
	return (isOwn || !isActorRequested) && (!t.HasSponsor() || t.Sponsor == w.Registrar || t.FormerSponsor == w.Registrar)
}

// textTestOf returns what the name or the reason of a change with the traits must have to be found
// by search, which is in lower case: each of its words that cannot be in the text of actionCell.
func textTestOf(t *store.ChangeTraits, search string) (test store.TextTest) {
	if !t.HasSponsor() { // few changes, with many texts
		return test
	}
	verb := core.CauseVerb(t.Cause())
	action := strings.ToLower(actionName(verb, t.Kind) + " " + describeCause(t.Cause()).Title + " Changed")
	if slices.Contains([]string{"tick", "contact_verification_request", "case_act", "domain_server_update"}, verb) {
		action += " " + differenceWords
	}
	test.InReason = search
	for _, word := range strings.FieldsFunc(search, func(r rune) bool { return !unicode.IsLetter(r) && !unicode.IsDigit(r) }) {
		mayBeOfDate := verb == "tick" && len(word) <= len("2006") && strings.Trim(word, "0123456789") == ""
		if !mayBeOfDate && !strings.Contains(action, word) {
			test.InName = append(test.InName, word)
		}
	}
	return test
}
