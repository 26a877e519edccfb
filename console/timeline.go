package console

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"cadastre/epp/orders"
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
	// Plan links to the change of many names of which this was a part.
	Plan link
	// Extensions counts the extensions of a deadline that follow each other in this moment.
	Extensions    int
	isOfRegistrar bool
	hasMoney      bool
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
		if m.Message != "" && m.fits(chosen) {
			t.addPast(m)
		}
	}
	return nil
}

// addPast adds the next older moment. A deadline can move every day while a name waits for the
// books, so the latest of several extensions stands for all.
func (t *timeline) addPast(m moment) {
	if last := len(t.Past) - 1; last >= 0 && t.Past[last].Extensions > 0 && m.Extensions > 0 {
		t.Past[last].Extensions++
		return
	}
	t.Past = append(t.Past, m)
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
	if v.Plan != 0 && p.v.isStaff() {
		if _, isVisible := p.view().Plan(v.Plan); isVisible {
			m.Plan = p.v.allowedLink(fmt.Sprint("Part of plan ", v.Plan), planURL(v.Plan))
		}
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
		m.Message = "Imported. Its history begins here."
	}
	p.addMoney(&m, r.Version)
	return m
}

// changeBetween returns the moment for the change from version old to version r. It adds the change
// to since. The moment has no message if nothing changed that the timeline shows.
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
		case strings.HasPrefix(c.Name, "check_"):
			after := checkLines(r.Contact(), p.look, c.Name)
			m.Removed, m.Added = append(m.Removed, orders.Missing(after, checkLines(old.Contact(), p.look, c.Name))...), append(m.Added, after...)
		case c.Name == "sponsor":
			m.Removed, m.Added = append(m.Removed, sponsorName(p.tx, old.Sponsor)), append(m.Added, sponsorName(p.tx, r.Sponsor))
		default:
			m.Removed, m.Added = append(m.Removed, factLines(c.Name, c.Before)...), append(m.Added, factLines(c.Name, c.After)...)
		}
	}
	if old.Key != r.Key {
		changed = append(changed, "Name")
		m.Removed = append(m.Removed, old.Key)
		m.Added = append(m.Added, r.Key)
	}
	if m.Message = changeText(p.v.zone, old, r, changed); m.Message == "" {
		if m.Message = extensionText(p.v.zone, old, r); m.Message == "" {
			return moment{}
		}
		if old.Domain.WaitsForRegistrar == r.Domain.WaitsForRegistrar { // the beginning and the end of a wait are always shown
			m.Extensions = 1
		}
	}
	m.Message += "."
	if a, b := old.Domain, r.Domain; a != nil &&
		(!a.ExpiresAt.Equal(b.ExpiresAt) || a.Phase != b.Phase || a.Transfer.IsPending() != b.Transfer.IsPending() || a.Pending != nil) {
		p.addMoney(&m, r.Version)
	}
	if p.isPresent {
		m.Undo = p.undoing(old, r, since.add(facts, labels))
	}
	return m
}

// factLines returns the values of a fact as lines of a difference. A value that does not show what
// it is gets the fact's label.
func factLines(name string, values []string) (lines []string) {
	for _, value := range values {
		switch {
		case name == "redirect" || name == "host_attributes" || name == "ttls": // these have parts such as name_servers=…
			value = attributeLabels[name] + ": " + strings.NewReplacer("=", " ", "_", " ").Replace(value)
		case name == "registrant" || name == "verify" || strings.HasPrefix(name, "contact_") || strings.HasPrefix(name, "org_"):
			value = attributeLabels[name] + ": " + value
		}
		lines = append(lines, value)
	}
	return lines
}

// addMoney adds the charges and refunds of the change, for the accounts that the viewer may see.
func (p *recordPage) addMoney(m *moment, v *store.Version) {
	if !p.seesMoney() {
		return
	}
	postings := slices.DeleteFunc(p.tx.PostingsOf(v.Index), func(posting store.LedgerRow) bool { return posting.Object != v.Key || posting.Amount.IsZero() })
	for _, posting := range postings {
		id, pays := posting.From.Registrar()
		if !pays {
			id, _ = posting.To.Registrar()
		}
		text := " %s got back %s %s."
		switch {
		case posting.Kind == store.LedgerRelease && slices.ContainsFunc(postings, func(charge store.LedgerRow) bool { return charge.From == posting.To }):
			continue // what was reserved is paid now
		case posting.Kind == store.LedgerRelease:
			text = " %s is not charged the %s %s that were reserved."
		case posting.Kind == store.LedgerReserve:
			text = " %s reserved %s %s."
		case pays:
			text = " %s paid %s %s."
		}
		if p.v.seesRegistrar(id) && !p.listed[posting.Number] {
			m.Message += fmt.Sprintf(text, sponsorName(p.tx, id), formatAmount(posting.Amount, posting.Currency), posting.Currency)
			m.hasMoney = true
			p.listed[posting.Number] = true
		}
	}
}
