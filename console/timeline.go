package console

import (
	"bytes"
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"cadastre/epp/orders"
	"cadastre/fsm"
	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	"cadastre/query/history"
	"cadastre/registry"
	"cadastre/store"
)

// maxMomentsListed is the number of past events on one page of an object.
const maxMomentsListed = 20

// timeline lists an object's upcoming and past events, the latest first.
type timeline struct {
	Tabs           []link
	Coming, Past   []moment
	Today, Earlier string
	Audit          link
}

// moment is one event on a timeline.
type moment struct {
	At             time.Time
	Message        string
	Removed, Added []string
	Who, Reason    string
	Undo           link
	isOfRegistrar  bool
	hasMoney       bool
}

func (m *moment) fits(tab string) bool {
	return tab == "" || (tab == "money" && m.hasMoney) || (tab == "registrar" && m.isOfRegistrar) || (tab == "registry" && !m.isOfRegistrar)
}

func (p *recordPage) addTimeline() error {
	t, chosen := &p.Timeline, p.v.value("by")
	for _, tab := range []string{"", "registrar", "registry", "money"} {
		if tab != "money" || p.seesMoney() {
			t.Tabs = append(t.Tabs, link{Text: cmp.Or(keyText(tab), "All"), URL: withQuery(p.Address, "at", p.At, "by", tab), Main: tab == chosen})
		}
	}
	t.Audit = link{Text: "All changes, as a list", URL: withQuery("/audit", "object", p.r.Key)}
	index := p.r.Index
	inEntry := p.r.InEntry + 1
	if before := p.v.value("before"); before != "" {
		if _, err := fmt.Sscanf(before, "%d.%d", &index, &inEntry); err != nil {
			return invalid("before", "The address names no place in this timeline")
		}
	} else if p.isPresent {
		t.Today, t.Coming = "Today, "+p.v.zone.format(p.v.now, "2 January 2006"), slices.DeleteFunc(p.future(), func(m moment) bool { return !m.fits(chosen) })
	} else if p.r.End != nil {
		end := p.momentOf(p.r.End, "Removed from the register under this name.")
		p.addMoney(&end, p.r.End)
		if end.fits(chosen) {
			t.Past = append(t.Past, end)
		}
	}
	versions, isFromStart := p.versionsBefore(index, inEntry)
	since := changedSince{}
	for i, r := range versions {
		if len(t.Past) == maxMomentsListed || i == maxVersionsRead-1 {
			t.Earlier = withQuery(p.Address, "at", p.At, "by", chosen, "before", fmt.Sprintf("%d.%d", r.Index, r.InEntry+1))
			break
		}
		var m moment
		if i+1 < len(versions) {
			m = p.changeBetween(versions[i+1], r, since)
		} else {
			m = p.beginning(r, isFromStart)
		}
		if m.fits(chosen) {
			t.Past = append(t.Past, m)
		}
	}
	return nil
}

// seesMoney reports whether the timeline shows charges. It does so for a domain, if the viewer may
// read the ledger.
func (p *recordPage) seesMoney() bool {
	return p.r.Domain != nil && (p.v.seesEverything() || p.v.has(registry.BillingRole))
}

func (p *recordPage) momentOf(v *store.Version, message string) moment {
	m := moment{At: v.At, Message: message}
	m.Who, m.Reason = p.v.doerOf(p.tx, &v.Cause), p.read(p.view().ReasonOf(v))
	m.isOfRegistrar = fsmpb.ActorKind(v.ActorKind) == fsmpb.ActorKind_ACTOR_KIND_REGISTRAR
	if v.Approver != "" && p.v.isStaff() {
		m.Who += ", approved by " + v.Approver
	}
	return m
}

// beginning returns the moment for the oldest version that the viewer may see. isFirst says whether
// that is also the object's first version.
func (p *recordPage) beginning(r *record, isFirst bool) moment {
	m := p.momentOf(r.Version, "Came to "+sponsorName(p.tx, r.Sponsor)+".")
	if isFirst {
		m.Message = "Created."
	}
	if isFirst && r.Kind == registry.KindDomain {
		m.Message = "Registered."
	}
	if describeCause(&r.Cause).Has(core.IsImport) {
		m.Message = "Imported."
	}
	p.addMoney(&m, r.Version)
	return m
}

// changeBetween returns the moment for the change from version old to version r. It adds the change
// to since.
func (p *recordPage) changeBetween(old, r *record, since changedSince) moment {
	m := p.momentOf(r.Version, "")
	labels := attributeLabels
	var changed []string
	facts := history.ChangesBetween(old.Version, r.Version, r.ROID, p.look)
	for _, c := range facts {
		label := labels[c.Name]
		if label == "" {
			continue
		}
		changed = append(changed, label)
		switch {
		case c.Name == "statuses" || c.Name == "name_servers" || c.Name == "addresses":
			before := strings.Fields(strings.Join(c.Before, " "))
			after := strings.Fields(strings.Join(c.After, " "))
			if c.Name == "statuses" {
				before = explainedStatuses(before)
				after = explainedStatuses(after)
			}
			m.Removed, m.Added = append(m.Removed, orders.Missing(after, before)...), append(m.Added, orders.Missing(before, after)...)
		case c.Name == "expires_at":
			m.Removed, m.Added = append(m.Removed, "until "+p.v.zone.day(old.Domain.ExpiresAt)), append(m.Added, "until "+p.v.zone.day(r.Domain.ExpiresAt))
		default:
			m.Removed = append(m.Removed, c.Before...)
			m.Added = append(m.Added, c.After...)
		}
	}
	if old.Key != r.Key {
		changed = append(changed, "Name")
		m.Removed = append(m.Removed, old.Key)
		m.Added = append(m.Added, r.Key)
	}
	m.Message = changeText(old, r, changed) + "."
	if a, b := old.Domain, r.Domain; a != nil &&
		(!a.ExpiresAt.Equal(b.ExpiresAt) || a.Phase != b.Phase || a.Transfer.IsPending() != b.Transfer.IsPending() || a.Pending != nil) {
		p.addMoney(&m, r.Version)
	}
	if p.isPresent {
		m.Undo = p.undoing(old, r, since.add(facts, labels))
	}
	return m
}

const detailsChanged = "Details changed"

// changeText describes a change. It gives the title of the command if that is the most informative,
// and otherwise says what became different. It never mentions a case, since a case may be secret.
func changeText(old, r *record, changed []string) string {
	verb := core.CauseVerb(&r.Cause)
	if d := fsm.Rules().Describe(verb); d.Kind == r.Kind && !d.Has(core.IsEdit) && len(changed) > 0 {
		return d.Title
	}
	switch a, b := old.Domain, r.Domain; {
	case old.Sponsor != r.Sponsor:
		return "Went to another registrar"
	case a == nil:
	case a.Phase != b.Phase && b.Phase == registry.PhasePendingDelete:
		return "The time for a restore ended"
	case a.Phase == registry.PhaseNone && b.Phase == registry.PhaseRedemption:
		return "Expired and was deleted"
	case a.Phase != b.Phase:
		return map[bool]string{true: "Restore requested", false: "The restore lapsed"}[b.Phase == registry.PhasePendingRestore]
	case a.Pending == nil && b.Pending != nil:
		return "Submitted for manual review"
	case a.Pending != nil && b.Pending == nil:
		return "Manual review ended"
	case b.ExpiresAt.After(a.ExpiresAt):
		return map[bool]string{true: "Renewed by the registry", false: "Renewed automatically"}[fsm.Rules().Describe(verb).Kind == registry.KindCase]
	case a.ExpiryGraceEndsAt.IsZero() && !b.ExpiryGraceEndsAt.IsZero():
		return "Expired"
	case !bytes.Equal(a.AuthInfo.Hash, b.AuthInfo.Hash):
		changed = append(changed, "Transfer code")
	}
	if len(changed) == 0 {
		return detailsChanged
	}
	return strings.Join(changed, ", ") + " changed"
}

// addMoney adds the charges and refunds of the change, for the accounts that the viewer may see.
func (p *recordPage) addMoney(m *moment, v *store.Version) {
	if !p.seesMoney() {
		return
	}
	for _, posting := range p.tx.PostingsOf(v.Index) {
		if posting.Object != v.Key || posting.Amount.IsZero() {
			continue
		}
		id, pays := posting.From.Registrar()
		text := " %s paid %s %s."
		if !pays {
			id, _ = posting.To.Registrar()
			text = " %s got back %s %s."
		} else if posting.Kind == store.LedgerReserve {
			text = " %s reserved %s %s."
		}
		if p.v.seesRegistrar(id) && !p.listed[posting.Number] {
			m.Message += fmt.Sprintf(text, sponsorName(p.tx, id), formatAmount(posting.Amount, posting.Currency), posting.Currency)
			m.hasMoney = true
			p.listed[posting.Number] = true
		}
	}
}
