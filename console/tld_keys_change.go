package console

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"cadastre/cluster/clusterpb"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
	"cadastre/zone/dnssec"
)

func rollZoneKey(req *request) (*change, error) {
	var keys []registry.ZoneKey
	tld, err := req.viewTLD(func(tx *store.ReadTx, tld *registry.TLD) error { keys = tx.ZoneKeys(tld.Name); return nil })
	if err != nil {
		return nil, err
	}
	h := head{
		Title: "Roll a key of " + string(tld.Name), Crumbs: tldCrumbs(tld),
		Subtitle: "A rollover continues automatically, and waits wherever caches or the parent need time.",
	}
	return &change{Head: h, Back: tldPath(tld, "keys"), Fields: []field{
		{Name: "role", Label: "Key", Kind: fieldSelect, Options: []option{{"", "The one that signs the zone"}, {"ksk", "The KSK"}}},
		{Name: "algorithm", Label: "Algorithm", Kind: fieldSelect, Options: []option{{"", "As now"}, {"13", "13, ECDSA P-256"}, {"15", "15, Ed25519"}, {"8", "8, RSA-2048"}}},
		{Name: "emergency", Label: "Emergency", Kind: fieldTicks, Options: []option{{"yes", "The old key is lost or not trusted: wait for no cache"}}},
	}, Plan: func() (*plan, error) { return req.planRoll(string(tld.Name), keys) }}, nil
}

func (req *request) planRoll(tld string, keys []registry.ZoneKey) (*plan, error) {
	algorithm, err := strconv.ParseUint(cmp.Or(req.value("algorithm"), "0"), 10, 8)
	if err != nil {
		return nil, invalid("algorithm", "Choose one of the algorithms")
	}
	in := &clusterpb.KeyRollRequest{Tld: tld, Algorithm: uint32(algorithm), Emergency: req.value("emergency") != "", DryRun: true}
	p := &plan{Button: "Start the rollover", Dangerous: true, UrgentUnder: registry.ApproveKeys, Template: "roll plan", Try: triedAlready}
	line := append([]string{"key", "roll", tld}, req.asFlags("algorithm")...)
	if req.value("role") == "ksk" {
		in.Role = uint32(registry.KeyKSK)
		line = append(line, "--role=ksk")
	}
	if in.GetEmergency() {
		p.Notes = []string{"Resolvers that validate may fail for as long as they keep what the old key signed."}
		line = append(line, "--emergency")
	}
	tried, err := req.admin.KeyRoll(req.ctx, in)
	if err != nil {
		return nil, err
	}
	var names []string // replaces the key tags of the dry run, since the real rollover will make other keys
	for _, k := range tried.GetKeys() {
		r := difference{Subject: registry.KeyRole(k.GetRole()).String(), After: fmt.Sprint("A new key, algorithm ", k.GetAlgorithm())}
		if old := slices.IndexFunc(keys, func(o registry.ZoneKey) bool { return o.ID == k.GetReplaces() }); old >= 0 {
			r.Before = fmt.Sprintf("Key %d, algorithm %d", keys[old].Tag, keys[old].Algorithm)
		}
		p.Rows, names = append(p.Rows, r), append(names, fmt.Sprintf("key %d:", k.GetTag()), "the new "+r.Subject+":")
	}
	var steps []dnssec.Event
	for _, e := range tried.GetTimeline() {
		steps = append(steps, keyStep(timeOfMs(e.GetAtMs()), strings.NewReplacer(names...).Replace(e.GetText())))
	}
	p.Data, p.Lines = steps, []string{req.reasoned(line...)}
	p.Do = func() (*outcome, error) {
		in.DryRun, in.Reason = false, req.reason()
		_, err := req.admin.KeyRoll(req.ctx, in)
		return &outcome{Message: "The rollover has started."}, err
	}
	return p, nil
}

// asFlags returns a command-line flag of the same name for each of the named form fields that is
// filled in.
func (req *request) asFlags(names ...string) (flags []string) {
	for _, name := range names {
		if value := req.value(name); value != "" {
			flags = append(flags, "--"+name, value)
		}
	}
	return flags
}

// changeZoneKey returns a route's Change function for the DNSSEC key in the URL path. planOf builds
// the preview.
func changeZoneKey(title string, planOf func(timeZone, *registry.ZoneKey) *plan) func(*request) (*change, error) {
	return func(req *request) (c *change, err error) {
		_, err = req.viewTLD(func(tx *store.ReadTx, tld *registry.TLD) error {
			k, found := tx.ZoneKey(tld.Name, req.path("key"))
			if !found {
				return notFound("The zone has no such key")
			}
			h := head{
				Title: fmt.Sprintf("%s key %d", title, k.Tag), Crumbs: tldCrumbs(tld),
				Subtitle: fmt.Sprintf("This %s has been %s since %s.", k.Role, k.State, req.zone.minute(k.StateAt)),
			}
			c = &change{Head: h, Back: tldPath(tld, "keys"), BaseVersion: k.State.String(), Plan: func() (*plan, error) { return planOf(req.zone, k), nil }}
			return nil
		})
		return c, err
	}
}

func planDSSeen(tz timeZone, k *registry.ZoneKey) *plan {
	return &plan{
		Button: "Confirm the DS record", Dangerous: true, Done: fmt.Sprintf("Noted that the parent points to key %d.", k.Tag),
		Rows: []difference{{Subject: "DS record seen at the parent", Before: cmp.Or(tz.minute(k.DSSeenAt), "Not yet"), After: "Now"}},
		Notes: []string{
			"Confirm only when every name server of the parent has the record. The rollover then continues, and without the record resolvers would fail.",
		},
		Lines:    []string{commandLine("key", "ds-seen", string(k.TLD), fmt.Sprint(k.Tag))},
		Commands: []*fsmpb.Command{{Body: &fsmpb.Command_ZoneKeyDsSeen{ZoneKeyDsSeen: &fsmpb.ZoneKeyDSSeen{Tld: string(k.TLD), Id: k.ID}}}},
	}
}

func planKeyRetirement(_ timeZone, k *registry.ZoneKey) *plan {
	if k.State == registry.KeyActive {
		return &plan{Notes: []string{"Nothing: the zone rests on this key. Roll it instead."}}
	}
	return &plan{
		Button: fmt.Sprint("Retire key ", k.Tag), Dangerous: true, Done: fmt.Sprintf("Key %d is retired.", k.Tag),
		Rows:     []difference{{Subject: fmt.Sprint("Key ", k.Tag), Before: upperFirst(k.State.String()), After: "Given up"}},
		Notes:    []string{"Its rollover ends, and the voters delete its private key. Other keys of the same new algorithm are retired with it."},
		Lines:    []string{commandLine("key", "retire", string(k.TLD), fmt.Sprint(k.Tag))},
		Commands: []*fsmpb.Command{{Body: &fsmpb.Command_ZoneKeyRetire{ZoneKeyRetire: &fsmpb.ZoneKeyRetire{Tld: string(k.TLD), Id: k.ID}}}},
	}
}
