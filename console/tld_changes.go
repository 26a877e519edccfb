package console

import (
	"bytes"
	"cmp"
	"crypto/rand"
	"errors"
	"slices"
	"strings"

	"cadastre/cluster/clusterpb"
	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	"cadastre/query/listing"
	"cadastre/query/typed"
	"cadastre/registry"
	"cadastre/registry/policy"
	"cadastre/registry/policy/document"
	"cadastre/store"
)

// maxLeavingNamesListed is how many withheld names are shown before a zone is released.
const maxLeavingNamesListed = 20

func changePolicyPart(req *request) (*change, error) {
	tld, err := req.viewTLD(nil)
	if err != nil {
		return nil, err
	}
	shown := inForce(tld, req.now)
	parts := policyParts(req.zone, shown)
	part := parts[max(0, slices.IndexFunc(parts, func(p policyPart) bool { return p.Title == req.value("part") }))]
	c := &change{Back: tldPath(tld), Subject: tld.ROID, Fields: part.fields(), Head: head{Title: part.Title + ": change the policy", Crumbs: tldCrumbs(tld),
		Subtitle: "Nothing changes before you have seen the difference.", Actions: []link{{Text: "Edit all as TOML", URL: tldPath(tld, "toml", "change")}}}}
	for i := range c.Fields {
		c.Fields[i].Currency = cmp.Or(strings.ToUpper(req.value("currency")), tld.Policy.Currency)
	}
	c.BaseVersion = digest(usualPrices(&shown.Policy), retailPrices(&shown.Policy)) // an announced change alters them without a new version
	c.Plan = func() (*plan, error) {
		values := map[string]string{}
		for _, f := range c.Fields {
			values[f.Name] = req.value(f.Name)
		}
		if text, isRequested := values[purgeTimeKey]; isRequested {
			if values[purgeTimeKey], err = secondsOfDay(text); err != nil {
				return nil, err
			}
		}
		next, err := document.WithEntries(shown, values)
		if err != nil {
			return nil, markInvalidSetting(err)
		}
		keepUntouchedPrices(&next.Policy, &shown.Policy, &tld.Policy)
		return req.planPolicy(tld, next)
	}
	return c, nil
}

// markInvalidSetting turns an error about a policy document into a form error. If the error names a
// key, the field for that key is marked.
func markInvalidSetting(err error) error {
	if wrong, ok := errors.AsType[*document.KeyError](err); ok {
		return invalid(wrong.Key, err.Error())
	}
	return invalid("", err.Error())
}

// changePolicyDocument returns the form for editing a policy as TOML. The form starts out with the
// present policy or, so that one can go back to it, with the version in the URL parameter
// "version".
func changePolicyDocument(req *request) (*change, error) {
	text := field{Name: "toml", Label: "The policy", Kind: fieldLines, Mono: true, Required: true}
	tld, err := req.viewTLD(func(tx *store.ReadTx, tld *registry.TLD) error {
		from, _, err := req.requestedPolicy(tx, tld)
		if err == nil {
			text.Value, err = document.TOML(from)
		}
		return err
	})
	if err != nil {
		return nil, err
	}
	h := head{Title: "Edit the policy of " + string(tld.Name), Crumbs: tldCrumbs(tld), Subtitle: "Nothing changes before you have seen the difference."}
	return &change{Head: h, Back: tldPath(tld), Subject: tld.ROID, Fields: []field{text}, Plan: func() (*plan, error) {
		file, err := decodePolicyDocument([]byte(req.value("toml") + "\n"))
		if err != nil {
			return nil, err
		}
		if file.TLD != tld.Name {
			return nil, invalid("toml", "The document is for "+string(file.TLD)+", not for "+string(tld.Name))
		}
		return req.planDocument(file, tld)
	}}, nil
}

func decodePolicyDocument(text []byte) (*document.File, error) {
	if len(text) > document.MaxBytes {
		return nil, invalid("toml", "A policy has at most a megabyte. Load long lists of labels as premium or reserved names")
	}
	file, err := document.Decode(bytes.NewReader(text), "the policy")
	if err != nil {
		return nil, invalid("toml", err.Error())
	}
	return file, nil
}

// planDocument returns the plan that puts a document into force. inForce is nil for a new TLD.
func (req *request) planDocument(file *document.File, inForce *registry.TLD) (*plan, error) {
	parent, err := req.parentOf(file.TLD)
	if err != nil {
		return nil, err
	}
	tld, err := file.Policy(inForce, parent)
	if err != nil {
		return nil, invalid("toml", err.Error())
	}
	p, err := req.planPolicy(inForce, tld)
	if err != nil {
		return nil, err
	}
	p.Warnings = append(p.Warnings, p.asMessages(file.DescribeKept(tld)...)...)
	return p, nil
}

// parentOf returns the TLD directly above a name, or nil.
func (req *request) parentOf(name registry.DomainName) (parent *registry.TLD, err error) {
	err = req.view(func(tx *store.ReadTx) error {
		parent, _ = tx.TLD(name.Parent())
		return nil
	})
	return parent, err
}

// planPolicy returns the plan that replaces the policy old with next. old is nil for a new TLD.
func (req *request) planPolicy(old, next *registry.TLD) (*plan, error) {
	policy.FillLeftOut(old, next)
	var warnings []string
	var rules registry.ApprovalRules
	err := req.view(func(tx *store.ReadTx) error {
		rules = tx.ApprovalRules()
		if old == nil {
			warnings = policy.FitNewTLD(next, tx.FeatureLevel())
		}
		if parent, found := tx.TLD(next.Name.Parent()); found && old == nil {
			warnings = append(warnings, policy.SecondLevelWarnings(parent, next)...)
		}
		warnings = append(warnings, core.ServerWarnings(tx, next.Name, core.ServersOf(&next.Policy))...)
		return nil
	})
	if err != nil {
		return nil, err
	}
	name := string(next.Name)
	before := cmp.Or(old, &registry.TLD{Name: next.Name})
	put := &fsmpb.TLDPut{Name: name, Roid: randomROIDPart(), Policy: core.PolicyToProto(&next.Policy)}
	p := &plan{Rows: policyRows(req.zone, old, next, req.now),
		Done: "The policy of " + name + " is in force.", Dangerous: true,
		Commands: []*fsmpb.Command{{Body: &fsmpb.Command_TldPut{TldPut: put}}}, Lines: []string{req.reasoned("tld", "apply", "-f", name+".toml")}}
	if len(p.Rows) == 0 {
		return &plan{Notes: []string{"This is the policy that is in force."}}, nil
	}
	next.ReservedPatterns = before.ReservedPatterns
	for _, warning := range append(warnings, policy.Warnings(next)...) {
		p.Warnings = append(p.Warnings, p.asMessages("Warning: "+warning+".")...)
	}
	if err := req.offerRehearsal(p, next); err != nil {
		return nil, err
	}
	if old == nil {
		if err := req.copyReservedNames(p, next.Name, rules.Asks(registry.ApproveTLD)); err != nil {
			return nil, err
		}
	}
	if old != nil && listing.HasNewRules(&old.Policy, &next.Policy) {
		p.Warnings = append(p.Warnings, p.asMessages(req.describeMisfits(put)...)...)
	}
	return p, req.view(func(tx *store.ReadTx) error {
		if tx.FeatureLevel() >= registry.LevelTLDRevision {
			put.ExpectedRevision = new(before.Revision)
		}
		if old != nil {
			p.Button = "Change " + counted(len(p.Rows), "setting", "settings")
			p.Notes = append(p.Notes, tldReach(tx, old)+". The change holds for them from the moment it is made; prices and phases with a date hold from that date.")
			req.offerSecondLevels(p, old, next, req.ownTLDs(tx), tx.FeatureLevel())
			return policy.CheckPricesTakeEffect(old, next, req.now)
		}
		if _, exists := tx.TLD(next.Name); exists {
			return invalid("name", "The TLD "+name+" is here already")
		}
		p.Button = "Add " + name
		p.Notes = append(p.Notes, "Its zone is published at once. Names can be registered by registrars that you accredit for it.")
		return nil
	})
}

// randomROIDPart returns 80 random bits as text, for the unique part of a ROID.
func randomROIDPart() string { return rand.Text()[:16] }

func addTLD(req *request) (*change, error) {
	h := head{
		Title: "Add a TLD", Crumbs: []link{{Text: "TLDs", URL: "/tlds"}},
		Subtitle: "It begins with the usual rules and a signed zone, or with a policy file of yours.",
	}
	_, _, currencies, err := req.accreditable()
	if err != nil {
		return nil, err
	}
	// the form proposes a currency only if all TLDs have the same
	currency, _ := core.CurrencyOfNewAccount(currencies, nil)
	return &change{Head: h, Back: "/tlds", Fields: []field{
		{Name: "name", Label: "Name", Hint: "Such as example or co.example", Mono: true},
		{
			Name: "servers", Label: "Its name servers", Kind: fieldServers,
			Hint: "One a line, with its addresses if it is under the TLD: a.nic.example 192.0.2.1", Mono: true,
		},
		{Name: "currency", Label: "Currency", Hint: "Three letters of ISO 4217, such as EUR", Value: currency},
		{
			Name: "create_price", Label: "Price of a year", Kind: fieldAmount, Currency: strings.ToUpper(cmp.Or(req.value("currency"), currency)),
			Value: registry.FormatAmount(1000, currency),
		},
		{Name: "toml", Label: "Or a policy file, in the place of all this", Kind: fieldFile},
	}, Plan: func() (*plan, error) {
		if text := req.file("toml"); len(text) > 0 {
			file, err := decodePolicyDocument(text)
			if err != nil {
				return nil, err
			}
			return req.planDocument(file, nil)
		}
		next, err := req.parseTLD()
		if err != nil {
			return nil, err
		}
		return req.planPolicy(nil, next)
	}}, nil
}

func (req *request) parseTLD() (*registry.TLD, error) {
	name, err := typed.Name(strings.TrimPrefix(req.value("name"), "."))
	if err != nil {
		return nil, invalid("name", err.Error())
	}
	var servers []registry.ApexServer
	listed, _ := typed.Servers(req.value("servers")) // readFields has refused what is none
	for _, s := range listed {
		servers = append(servers, registry.ApexServer(s))
	}
	if len(servers) == 0 {
		return nil, invalid("servers", "A TLD has at least one name server")
	}
	base := document.Default(name, servers)
	parent, err := req.parentOf(name)
	if err != nil {
		return nil, err
	}
	if parent != nil {
		document.ProtectLevel(base, parent)
	}
	price := req.value("create_price")
	tld, err := document.WithEntries(base,
		map[string]string{"currency": req.value("currency"), "create_price": price, "renew_price": price, "transfer_price": price})
	if err != nil {
		return nil, markInvalidSetting(err)
	}
	return tld, nil
}

func releaseZone(req *request) (*change, error) {
	p := &plan{Notes: []string{"Publication of the zone is not paused."}}
	tld, err := req.viewTLD(func(tx *store.ReadTx, tld *registry.TLD) error {
		if guard, name := tx.ZoneGuard(tld.Name), string(tld.Name); !guard.HeldAt.IsZero() {
			p = &plan{
				Button: "Release " + name, Dangerous: true, Done: "The zone " + name + " is published again.", Lines: []string{req.reasoned("zone", "release", name)},
				Rows: []difference{
					{
						Subject: "Zone " + name, Before: "Paused since " + req.zone.minute(guard.HeldAt),
						After: "Published, without a limit for " + roughSpan(policy.ReleaseTime),
					},
				},
				Notes:    []string{"Why publication is paused: " + req.zone.inPlainWords(guard.Limit).Text + "."},
				Commands: []*fsmpb.Command{{Body: &fsmpb.Command_ZoneRelease{ZoneRelease: &fsmpb.ZoneRelease{Tld: name}}}},
				Template: "leaving names", Data: findLeavingNames(tx, tld),
			}
		}
		return nil
	})
	if err != nil {
		return nil, err
	}
	h := head{
		Title: "Release the zone " + string(tld.Name), Crumbs: tldCrumbs(tld),
		Subtitle: "Publication pauses when too many names are about to leave the zone. Release the zone once you have checked that the removals are intended.",
	}
	return &change{Head: h, Back: tldPath(tld), Plan: func() (*plan, error) { return p, nil }}, nil
}

// leavingNames lists the names that a release removes from the zone.
type leavingNames struct {
	First []registry.DomainName
	Count int
}

func findLeavingNames(tx *store.ReadTx, tld *registry.TLD) leavingNames {
	leaving := leavingNames{Count: int(tx.CountZoneMoves(tld.Name, store.MoveWithheld))}
	for _, move := range tx.WithheldNames(tld.Name, maxLeavingNamesListed) {
		leaving.First = append(leaving.First, move.Name)
	}
	return leaving
}

// describeMisfits says how many registered names do not meet the rules of a new policy.
func (req *request) describeMisfits(put *fsmpb.TLDPut) (sentences []string) {
	answer, err := req.admin.CountMisfits(req.ctx, &clusterpb.CountMisfitsRequest{Tld: put.GetName(), Policy: put.GetPolicy()})
	if err != nil {
		return []string{"Warning: the names that do not meet the new rules could not be counted. Try cadastre tld apply --dry-run."}
	}
	for _, m := range answer.GetMisfits() {
		sentences = append(sentences, listing.Misfit{Setting: m.GetSetting(), Names: m.GetNames(), Example: registry.DomainName(m.GetExample())}.String())
	}
	return sentences
}
