package console

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"cadastre/cluster/calls"
	"cadastre/cluster/clusterpb"
	"cadastre/cluster/health"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/registry/policy"
	"cadastre/store"
	"cadastre/zone/dnssec"
)

func zoneKeyRoutes() []route {
	return []route{
		{Path: "/tlds/{tld}/keys", Access: calls.AccessTo(clusterpb.Admin_Overview_FullMethodName), Page: showZoneKeys},
		{Path: "/tlds/{tld}/keys/roll", Access: calls.AccessTo(clusterpb.Admin_KeyRoll_FullMethodName), Change: rollZoneKey},
		{
			Path: "/tlds/{tld}/keys/{key}/seen", Access: calls.AccessToSend(&fsmpb.ZoneKeyDSSeen{}),
			Change: changeZoneKey("The parent has the record of", planDSSeen),
		},
		{Path: "/tlds/{tld}/keys/{key}/retire", Access: calls.AccessToSend(&fsmpb.ZoneKeyRetire{}), Change: changeZoneKey("Give up", planKeyRetirement)},
	}
}

// signedCell returns the cell with a zone's signing key and its next step.
func signedCell(tx *store.ReadTx, tld *registry.TLD) cell {
	c := cell{Text: "Not signed", URL: tldPath(tld, "keys")}
	next := ""
	if tld.Policy.Signing.Denial == registry.DenialNone {
		return c
	}
	for _, k := range tx.ZoneKeys(tld.Name) {
		days := tld.Policy.Signing.ZSKLifetimeDays
		switch {
		case k.State == registry.KeyReady && k.DSSeenAt.IsZero():
			next = ", DS wanted at the parent"
		case k.IsSuccessor():
			next = ", rolling"
		case k.State == registry.KeyActive && k.Role.SignsZone():
			c.Text = fmt.Sprint("Key ", k.Tag)
			if k.Role == registry.KeyZSK && days > 0 {
				next = cmp.Or(next, ", next rollover in "+roughSpan(policy.AddDays(k.StateAt, days).Sub(tx.Now())))
			}
		}
	}
	c.Text += next
	return c
}

func waitsForParent(k *clusterpb.ZoneKey) bool {
	return registry.KeyState(k.GetState()) == registry.KeyReady && k.GetDsSeenAtMs() == 0
}

// zoneKeyView is a DNSSEC key as its page shows it. Line lists the states that the key passes
// through, with the current state marked.
type zoneKeyView struct {
	*clusterpb.ZoneKey
	Kind               registry.KeyRole
	Line, Actions      []link
	Since, Until, Seen time.Time
	// IsWanted is set if the parent zone should have the key's DS record now.
	IsWanted bool
}

// zoneKeysPage is the data for tld_keys.html.
type zoneKeysPage struct {
	Tabs     []link
	Problems []string
	Keys     []zoneKeyView
	Coming   []dnssec.Event
}

func showZoneKeys(req *request) error {
	page := &zoneKeysPage{}
	tld, err := req.viewTLD(func(tx *store.ReadTx, tld *registry.TLD) error {
		if tld.Policy.Signing.Denial == registry.DenialNone {
			return nil
		}
		input, err := dnssec.ReadRolloverInput(tx, tld)
		if err != nil {
			return err
		}
		for _, e := range dnssec.Timeline(&input) {
			page.Coming = append(page.Coming, keyStep(e.At, e.Text))
		}
		return nil
	})
	if err != nil {
		return err
	}
	reported, err := req.admin.Overview(req.ctx, &clusterpb.OverviewRequest{Tld: string(tld.Name)})
	if err != nil {
		return err
	}
	for _, z := range reported.GetZones() {
		page.Problems = z.GetKeyTroubles()
	}
	keys := reported.GetKeys()[string(tld.Name)].GetKeys()
	slices.SortFunc(keys, func(a, b *clusterpb.ZoneKey) int { return cmp.Compare(a.GetState(), b.GetState()) })
	for _, k := range keys {
		if registry.KeyState(k.GetState()) != registry.KeyRemoved {
			page.Keys = append(page.Keys, req.newZoneKeyView(tld, k, slices.Contains(health.KeysForParent(keys), k)))
		}
	}
	page.Tabs = req.tldTabs(tld)
	h := head{Title: "Keys of " + string(tld.Name), Crumbs: tldCrumbs(tld), Live: true, Subtitle: page.message(req.zone, reported.GetKeys()[string(tld.Name)]),
		Actions: []link{{Text: "Roll a key", URL: tldPath(tld, "keys", "roll") + "?preview=1"}}}
	if tld.Policy.Signing.Denial == registry.DenialNone {
		h.Subtitle = "Not signed: forged answers go unnoticed. Keys are made as soon as the policy asks for signatures."
		h.Actions = []link{{Text: "Create a key", Main: true, URL: withQuery(tldPath(tld, "change"), "part", "Signing", "signing.denial", "nsec3", "preview", "1")}}
	}
	return req.render("tld_keys.html", h, page)
}

func keyStep(at time.Time, text string) dnssec.Event {
	return dnssec.Event{At: at, Text: upperFirst(strings.Replace(text, " -> ", " becomes ", 1)) + "."}
}

func (p *zoneKeysPage) message(tz timeZone, reported *clusterpb.KeyListResponse) string {
	switch {
	case len(p.Problems) > 0:
		return "Resolvers may fail: something is wrong with the keys. Follow the steps below now."
	case slices.ContainsFunc(reported.GetKeys(), waitsForParent):
		return "A new key is ready. The rollover waits until the parent has its DS record."
	case reported.GetSignedAs() == "":
		return "The zone is being signed."
	case len(p.Coming) > 0:
		return "The zone is signed, and a rollover is under way. Its next step is on " + tz.minute(p.Coming[0].At) + " at the earliest."
	}
	return "The zone is signed. No rollover is under way."
}

func timeOfMs(ms int64) time.Time {
	if ms == 0 {
		return time.Time{}
	}
	return time.UnixMilli(ms)
}

func (req *request) newZoneKeyView(tld *registry.TLD, k *clusterpb.ZoneKey, isForParent bool) zoneKeyView {
	state := registry.KeyState(k.GetState())
	view := zoneKeyView{ZoneKey: k, Kind: registry.KeyRole(k.GetRole()), IsWanted: isForParent && (state == registry.KeyReady || k.GetWaitsFor() == ""),
		Since: timeOfMs(k.GetStateAtMs()), Until: timeOfMs(k.GetWaitsUntilMs()), Seen: timeOfMs(k.GetDsSeenAtMs())}
	for s := registry.KeyStandby; s <= registry.KeyRemoved && state != registry.KeyForeign; s++ {
		if isRare := s == registry.KeySigning || s == registry.KeyWithdrawn || (s == registry.KeyReady && !view.Kind.IsEntryPoint()); s == state || !isRare {
			view.Line = append(view.Line, link{Text: upperFirst(s.String()), Main: s == state})
		}
	}
	if view.IsWanted && view.Seen.IsZero() {
		view.Actions = append(view.Actions, link{Text: "Confirm that the DS record is published", URL: tldPath(tld, "keys", k.GetId(), "seen")})
	}
	if state < registry.KeyActive || state == registry.KeyForeign {
		view.Actions = append(view.Actions, link{Text: "Retire it", URL: tldPath(tld, "keys", k.GetId(), "retire")})
	}
	view.Actions = req.allowed(view.Actions)
	return view
}
