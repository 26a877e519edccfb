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
	// Advice says what to do at the parent about the key's DS record. ShowsDS puts the record below it.
	Advice  string
	ShowsDS bool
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
	var parentHere registry.DomainName
	tld, err := req.viewTLD(func(tx *store.ReadTx, tld *registry.TLD) error {
		if tld.Policy.Signing.Denial == registry.DenialNone {
			return nil
		}
		input, err := dnssec.ReadRolloverInput(tx, tld)
		if err != nil {
			return err
		}
		parentHere = input.Parent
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
			view := req.newZoneKeyView(tld, k, slices.Contains(health.KeysForParent(keys), k))
			view.Advice, view.ShowsDS = view.adviseOnDS(keys, len(page.Problems) > 0)
			if parentHere != "" && view.Advice != "" {
				view.Advice, view.ShowsDS = "The parent "+string(parentHere)+" is served here, and gets the right DS records by itself.", false
			}
			page.Keys = append(page.Keys, view)
		}
	}
	page.Tabs = req.tldTabs(tld)
	h := head{Title: "Keys of " + string(tld.Name), Crumbs: tldCrumbs(tld), Live: true, IsMessage: true,
		Subtitle: page.message(req.zone, reported.GetKeys()[string(tld.Name)]),
		Actions:  []link{{Text: "Roll a key", URL: tldPath(tld, "keys", "roll") + "?preview=1"}}}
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

// adviseOnDS says whether the parent is to get, keep or remove the key's DS record. keys are all of
// the zone. While they have problems, the steps for those say when a record may go.
func (k *zoneKeyView) adviseOnDS(keys []*clusterpb.ZoneKey, hasProblems bool) (advice string, showsDS bool) {
	state := registry.KeyState(k.GetState())
	successor := &clusterpb.ZoneKey{}
	for _, other := range keys {
		if other.GetReplaces() == k.GetId() && registry.KeyState(other.GetState()) != registry.KeyRemoved {
			successor = other
		}
	}
	switch isReplaced := state >= registry.KeyActive && registry.KeyState(successor.GetState()) >= registry.KeyPublished; {
	case k.GetDs() == "":
		return "", false
	case k.IsWanted && !k.Seen.IsZero():
		return "The parent has this DS record, and is to keep it.", true
	case k.IsWanted:
		return "The parent is to have this DS record.", true
	case state < registry.KeyActive || (state == registry.KeyActive && k.GetWaitsFor() != "" && k.Seen.IsZero()):
		return "Do not give the parent a DS record yet. It appears here when the parent should get it.", false
	case hasProblems || !isReplaced:
		return "If the parent has this DS record, leave it there until a step on this page says otherwise.", true
	case successor.GetDsSeenAtMs() == 0:
		return fmt.Sprintf("Have the parent replace this DS record with that of key %d. It must not go before the new one is there.", successor.GetTag()), true
	default:
		return fmt.Sprintf("The parent has the DS record of key %d. Have it remove this one, if it is still there.", successor.GetTag()), true
	}
}
