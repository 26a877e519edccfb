package events

import (
	"slices"

	"cadastre/fsm/core"
	"cadastre/registry"
	"cadastre/store"
)

// mayWant is the store.ChangeTest of a query. It must let each change pass from which derive.go or
// auctions.go can make an event that the query wants.
func (q *Query) mayWant(t *store.ChangeTraits) (may bool, _ store.TextTest) {
	c := &store.Change{Cause: *t.Cause()}
	mayBePayment := mayBookPayments(c) && q.wantsMoney("payment.booked")
	mayBeAuction := t.Kind == registry.KindDomain && t.Deleted && q.Audience.isStaff && matches(q.Types, "auction.opened")
	mayBeWanted := func(eventType string) bool { return matches(q.Types, eventType) && mayHaveType(t, c, eventType) }
	return mayBePayment || mayBeAuction || (q.Audience.maySee(t, c) && slices.ContainsFunc(Types(), mayBeWanted)), store.TextTest{}
}

func (q *Query) wantsMoney(eventType string) bool {
	return (q.Audience.isStaff || q.Audience.seesMoney) && matches(q.Types, eventType)
}

// maySee reports false if the audience is a registrar that is no party to any such change.
func (a *Audience) maySee(t *store.ChangeTraits, c *store.Change) bool {
	if a.isStaff || !t.HasSponsor() {
		return true
	}
	hasOtherParties := t.ChangesTransfer || core.CauseVerb(&c.Cause) == "contact_erase"
	return a.seesNames && (hasOtherParties || t.Sponsor == a.registrar || t.FormerSponsor == a.registrar)
}

// mayHaveType reports whether factOf may give such a change the type.
func mayHaveType(t *store.ChangeTraits, c *store.Change, eventType string) bool {
	kind := kindOf(eventType)
	switch {
	case t.Kind == 0:
		return kind == "approval" || kind == "periods" || eventType == "contact.erased"
	case kind != t.Kind.String():
		return false
	case !t.HasSponsor():
		return true
	}
	switch what := eventType[len(kind)+1:]; {
	case isImport(c) && !t.Deleted:
		return what == "imported"
	case what == "created":
		return t.IsNew
	case what == "erased":
		return core.CauseVerb(&c.Cause) == "contact_erase"
	case what == "transferred":
		return !t.IsNew && !t.Deleted && t.Sponsor != t.FormerSponsor
	case what == "transfer_requested", what == "transfer_rejected", what == "transfer_cancelled":
		return t.ChangesTransfer
	case what == "deleted", what == "purged", what == "restored", what == "restore_requested":
		return t.Deleted || t.ChangesPhase
	default:
		return what != "imported" && !t.IsNew
	}
}
