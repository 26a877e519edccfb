package console

import (
	"cmp"
	"fmt"
	"io"
	"math"
	"slices"
	"time"

	"cadastre/cluster/calls"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/registry/money"
	"cadastre/registry/policy"
	"cadastre/registry/policy/document"
	"cadastre/store"
)

const (
	// maxPolicyVersionsListed is the number of a policy's latest changes that its page lists. The
	// URL parameter "at" gives access to all versions.
	maxPolicyVersionsListed = 8
	// settingRunes limits the length of a setting's value on a page, since a policy may hold ten
	// thousand labels. The TOML document has the whole value.
	settingRunes = 600
)

// staffOfTLD admits staff with the role, including staff whose roles are limited to some TLDs.
func staffOfTLD(role registry.PersonRole) access { return access{Staff: role, Scoped: true} }

func tldRoutes() []route {
	reads := staffOfTLD(registry.ViewerRole)
	return slices.Concat([]route{
		{Path: "/tlds", Access: reads, List: listTLDs},
		// "/tlds/new" would be the page of the TLD "new"
		{Path: "/tlds/-/new", Access: calls.AccessToSend(&fsmpb.TLDPut{}).ForAllTLDs(), Change: addTLD},
		{Path: "/tlds/-/idn-tables", Access: reads, List: listIDNTables},
		{Path: "/tlds/{tld}", Access: reads, Page: showTLD},
		{Path: "/tlds/{tld}/toml", Access: reads, Page: showPolicyDocument},
		{Path: "/tlds/{tld}/change", Access: calls.AccessToSend(&fsmpb.TLDPut{}), Change: changePolicyPart},
		{Path: "/tlds/{tld}/toml/change", Access: calls.AccessToSend(&fsmpb.TLDPut{}), Change: changePolicyDocument},
		{Path: "/tlds/{tld}/again", Access: calls.AccessToSend(&fsmpb.TLDPut{}), Change: proposePolicyAgain},
		{Path: "/tlds/{tld}/release", Access: calls.AccessToSend(&fsmpb.ZoneRelease{}), Change: releaseZone},
	}, labelRoutes(premiumLabels), labelRoutes(reservedLabels), zoneKeyRoutes(), scheduleRoutes())
}

// viewTLD returns the TLD in the URL path. If read is not nil, it is called with the TLD in the
// same transaction.
func (req *request) viewTLD(read func(*store.ReadTx, *registry.TLD) error) (tld *registry.TLD, err error) {
	err = req.view(func(tx *store.ReadTx) error {
		found := false
		if tld, found = tx.TLD(registry.DomainName(req.path("tld"))); !found {
			return notFound("There is no such TLD")
		}
		if read == nil {
			return nil
		}
		return read(tx, tld)
	})
	return tld, err
}

// ownTLDs returns the TLDs to which the viewer's roles apply.
func (req *request) ownTLDs(tx *store.ReadTx) []*registry.TLD {
	return slices.DeleteFunc(slices.Clone(tx.TLDs()), func(tld *registry.TLD) bool { return !req.seesTLD(tld.Name) })
}

func tldPath(tld *registry.TLD, below ...string) string {
	return pathTo("tlds", string(tld.Name)) + pathTo(below...)
}

func tldCrumbs(tld *registry.TLD) []link {
	return []link{{Text: "TLDs", URL: "/tlds"}, {Text: string(tld.Name), URL: tldPath(tld)}}
}

func (req *request) tldTabs(tld *registry.TLD) []link {
	tabs := []link{
		{Text: "Policy", URL: tldPath(tld)}, {Text: "Prices", URL: tldPath(tld, pricesPage)}, {Text: "Phases", URL: tldPath(tld, phasesPage)},
		{Text: "Premium", URL: tldPath(tld, "premium")}, {Text: "Reserved", URL: tldPath(tld, "reserved")}, {Text: "Keys", URL: tldPath(tld, "keys")},
		{Text: "As TOML", URL: tldPath(tld, "toml")},
	}
	for i := range tabs {
		tabs[i].Main = tabs[i].URL == req.r.URL.EscapedPath()
	}
	return tabs
}

func priceCell(amount money.Amount, currency string) cell {
	return cell{Text: formatAmount(amount, currency), Value: amount.Format(currency)}
}

func listTLDs(req *request) (*list, error) {
	add := link{Text: "Add a TLD", URL: "/tlds/-/new"}
	l := &list{Head: head{Title: "TLDs", Actions: []link{add, {Text: "IDN tables", URL: "/tlds/-/idn-tables"}}},
		Filters: []field{{Name: "q", Label: "Name"}}, Empty: "There is no such TLD here.", First: add, IsByName: true,
		Columns: []column{{Name: "name", Label: "TLD"}, {Name: "zone", Label: "Zone"}, {Name: "delegations", Label: "Delegations", Right: true},
			{Name: "create_price", Label: "A year", Right: true}, {Name: "currency", Label: "Currency"},
			{Name: "signed", Label: "Signed"}, {Label: "Premium names"}, {Label: "Reserved names"}}}
	return l, req.view(func(tx *store.ReadTx) error {
		var all uint64
		for _, tld := range req.ownTLDs(tx) {
			guard := tx.ZoneGuard(tld.Name)
			prices := policy.UsualPrices(tld, req.now)
			state := cell{Text: "Published", Class: "st"}
			all += guard.Delegations
			if !guard.HeldAt.IsZero() {
				state = cell{Text: "Paused", Class: "st stop"}
			} else if tx.ZoneState(tld.Name).Publications == 0 {
				state = cell{Text: "Not published yet", Class: "st wait"}
			}
			l.Rows = append(l.Rows, row{Cells: []cell{{Text: string(tld.Name), URL: tldPath(tld), Class: "m"}, state,
				{Text: formatCount(guard.Delegations), Value: fmt.Sprint(guard.Delegations)}, priceCell(prices.CreatePrice(1), tld.Policy.Currency),
				{Text: tld.Policy.Currency},
				signedCell(tx, tld), {Text: "Premium", URL: tldPath(tld, "premium")}, {Text: "Reserved", URL: tldPath(tld, "reserved")}}})
		}
		l.Head.Subtitle = counted(len(l.Rows), "TLD has ", "TLDs have ") + counted(all, "name", "names") + " in the DNS."
		return nil
	})
}

// policyVersion is a change of a policy.
type policyVersion struct {
	*store.Version
	Rows []difference
	// Before is the log index of the version before this change, to which one goes back to undo it.
	// It is 0 for the first version.
	Before uint64
}

// tldPage is the data for tld.html.
type tldPage struct {
	Path              string
	AsOf              field
	Tabs              []link
	Parts             []policyPart
	Warnings          []string
	Coming            []clusterEvent
	Versions          []policyVersion
	Since             []difference
	IsPast, MayChange bool
}

func showTLD(req *request) error {
	var h head
	page := &tldPage{AsOf: req.asOfField("As of")}
	_, err := req.viewTLD(func(tx *store.ReadTx, tld *registry.TLD) error {
		shown, version, err := req.requestedPolicy(tx, tld)
		if err != nil {
			return err
		}
		prices := policy.UsualPrices(tld, req.now)
		h = head{Title: string(tld.Name), Crumbs: tldCrumbs(tld)[:1], Actions: []link{{Text: "Its names", URL: withQuery("/domains", "tld", string(tld.Name))}},
			Subtitle: fmt.Sprintf("%s. A year costs %s %s.", tldReach(tx, tld), formatAmount(prices.CreatePrice(1), tld.Policy.Currency), tld.Policy.Currency)}
		page.Path, page.Tabs, page.MayChange = tldPath(tld), req.tldTabs(tld), req.has(registry.PolicyRole)
		then := req.now
		if version != nil {
			endOfDay, _ := req.endOfDay("at") // requestedPolicy has read it
			then = cmp.Or(endOfDay, version.At)
		}
		page.Parts, page.Warnings = policyParts(req.zone, inForce(shown, then)), policy.Warnings(shown)
		page.Coming, page.Versions = upcomingTLDEvents(tld, req.now), policyVersions(req.zone, tx, tld)
		if page.IsPast = version != nil; page.IsPast {
			page.Since = policyDifferences(req.zone, document.Entries(inForce(shown, then)), document.Entries(inForce(tld, req.now)))
			h.Subtitle = "This is the policy as " + version.Actor + " set it on " + req.zone.minute(version.At) +
				". " + counted(len(page.Since), "setting is", "settings are") + " different now."
		} else if !tx.ZoneGuard(tld.Name).HeldAt.IsZero() {
			h.Subtitle = "Zone publication is paused: no further names leave the DNS until an administrator releases the zone. " + h.Subtitle
			h.Actions = append(h.Actions, link{Text: "Release the zone", URL: tldPath(tld, "release"), Main: true})
		}
		return nil
	})
	if err != nil {
		return err
	}
	return req.render("tld.html", h, page)
}

// tldReach describes how many objects the rules of a TLD affect.
func tldReach(tx *store.ReadTx, tld *registry.TLD) string {
	registrars := 0
	names := uint64(0)
	for _, r := range tx.Registrars() {
		if n := tx.NamesOf(tld.Name, r.ID); n > 0 || slices.Contains(r.TLDs, tld.Name) {
			registrars = registrars + 1
			names = names + n
		}
	}
	if !tx.HasNameCounts() {
		return counted(registrars, "registrar is", "registrars are") + " accredited"
	}
	return "It has " + counted(names, "name", "names") + " and " + counted(registrars, "registrar", "registrars")
}

// requestedPolicy returns the TLD as of the end of the day in the URL parameter "at", or as of the
// version in the parameter "version", together with that version. Without either parameter, it
// returns the present TLD and a nil version.
func (req *request) requestedPolicy(tx *store.ReadTx, tld *registry.TLD) (*registry.TLD, *store.Version, error) {
	fits := func(version *store.Version) bool { return fmt.Sprint(version.Index) == req.value("version") }
	if req.value("at") != "" {
		at, err := req.endOfDay("at")
		if err != nil {
			return nil, nil, err
		}
		fits = func(version *store.Version) bool { return !version.At.After(at) }
	} else if req.value("version") == "" {
		return tld, nil, nil
	}
	var found *store.Version
	tx.VersionsBack(tld.ROID, math.MaxUint64, 0, func(version *store.Version) bool {
		if fits(version) && !version.Deleted {
			found = version
		}
		return found == nil
	})
	if found == nil {
		return nil, nil, notFound("There is no such version of the policy: the TLD was made on " + req.zone.day(tld.CreatedAt))
	}
	return found.TLD(), found, nil
}

func policyVersions(tz timeZone, tx *store.ReadTx, tld *registry.TLD) (versions []policyVersion) {
	var later *registry.TLD
	read := 0
	tx.VersionsBack(tld.ROID, math.MaxUint64, 0, func(version *store.Version) bool {
		earlier := version.TLD()
		if n := len(versions) - 1; n >= 0 {
			if versions[n].Rows, versions[n].Before = policyRows(tz, earlier, later, versions[n].At), version.Index; len(versions[n].Rows) == 0 {
				versions = versions[:n] // no setting changed: loading the first list of labels also creates a version
			}
		}
		if read++; read > maxPolicyVersionsListed {
			return false
		}
		later = earlier
		versions = append(versions, policyVersion{Version: version})
		return true
	})
	return versions
}

// upcomingTLDEvents lists what the policy will do by itself, the latest first.
func upcomingTLDEvents(tld *registry.TLD, now time.Time) (coming []clusterEvent) {
	for _, c := range tld.Policy.PriceChanges {
		coming = append(coming, clusterEvent{At: c.From, Text: fmt.Sprintf("A year of %s names costs %s, a renewal %s.",
			cmp.Or(c.Class, "usual"), formatAmount(money.Of(c.CreatePriceMinor), tld.Policy.Currency), formatAmount(money.Of(c.RenewPriceMinor), tld.Policy.Currency))})
	}
	for _, c := range tld.Policy.DirectPriceChanges {
		coming = append(coming, clusterEvent{At: c.From, Text: fmt.Sprintf("A year costs direct customers %s, a renewal %s.",
			formatAmount(money.Of(c.CreatePriceMinor), tld.Policy.Currency), formatAmount(money.Of(c.RenewPriceMinor), tld.Policy.Currency))})
	}
	for _, p := range tld.Policy.Promotions {
		coming = append(coming, clusterEvent{At: p.From, Text: "The promotion " + p.Name + " begins."},
			clusterEvent{At: p.Until, Text: "The promotion " + p.Name + " ends."})
	}
	for _, p := range tld.Policy.LaunchPhases {
		coming = append(coming, clusterEvent{At: p.StartsAt, Text: "The phase " + p.String() + " begins."},
			clusterEvent{At: p.EndsAt, Text: "The phase " + p.String() + " ends."})
	}
	slices.SortStableFunc(coming, func(a, b clusterEvent) int { return b.At.Compare(a.At) })
	return slices.DeleteFunc(coming, func(e clusterEvent) bool { return !e.At.After(now) })
}

func showPolicyDocument(req *request) error {
	tld, err := req.viewTLD(nil)
	if err != nil {
		return err
	}
	text, err := document.TOML(tld)
	if err != nil {
		return err
	}
	if req.value("file") != "" {
		_, err := io.WriteString(req.download(string(tld.Name)+".toml", "application/toml"), text)
		return err
	}
	h := head{
		Title: "The policy of " + string(tld.Name), Crumbs: tldCrumbs(tld),
		Subtitle: "All of its settings in one document, which operators can keep in a file.",
		Actions:  []link{{Text: "Save as a file", URL: tldPath(tld, "toml") + "?file=1"}, {Text: "Edit", URL: tldPath(tld, "toml", "change"), Main: true}}}
	return req.render("tld_toml.html", h, struct {
		Tabs []link
		Text string
	}{req.tldTabs(tld), text})
}
