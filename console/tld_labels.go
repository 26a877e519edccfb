package console

import (
	"cmp"
	"slices"
	"strings"

	"cadastre/query/listing"
	"cadastre/registry"
	"cadastre/registry/policy"
	"cadastre/registry/policy/document"
	"cadastre/store"
)

// labelKind selects one of a TLD's two lists of labels, premium or reserved. Its value is the
// list's name in URLs and on the command line. Entries of both lists are handled as
// registry.PremiumName; an entry of the reserved list has only its Label set.
type labelKind string

const (
	premiumLabels  labelKind = "premium"
	reservedLabels labelKind = "reserved"
)

func labelRoutes(k labelKind) []route {
	path := "/tlds/{tld}/" + string(k)
	return []route{
		{Path: path, Access: staffOfTLD(registry.ViewerRole), List: k.list},
		{Path: path + "/load", Access: staffOfTLD(registry.PolicyRole), Change: k.load},
		{Path: path + "/remove", Access: staffOfTLD(registry.PolicyRole), Change: k.remove},
	}
}

// inPolicy returns the labels of this kind that are in the TLD's policy document rather than in the
// list, sorted by label.
func (k labelKind) inPolicy(tld *registry.TLD) (entries []registry.PremiumName) {
	if k == premiumLabels {
		entries = slices.Clone(tld.Policy.PremiumNames)
	} else {
		for _, label := range tld.Policy.ReservedLabels {
			entries = append(entries, registry.PremiumName{Label: label})
		}
	}
	slices.SortFunc(entries, func(a, b registry.PremiumName) int { return cmp.Compare(a.Label, b.Label) })
	return entries
}

// each calls fn for the entries after the given label, in order, from both the list and the policy.
// isListed is true for an entry from the list. If both have a label, only the list's entry is
// passed.
func (k labelKind) each(tx *store.ReadTx, tld *registry.TLD, after string, fn func(e *registry.PremiumName, isListed bool) bool) {
	own := slices.DeleteFunc(k.inPolicy(tld), func(e registry.PremiumName) bool { return e.Label <= after })
	more := true
	listed := func(e registry.PremiumName) bool {
		for ; more && len(own) > 0 && own[0].Label <= e.Label; own = own[1:] {
			more = own[0].Label == e.Label || fn(&own[0], false)
		}
		more = more && fn(&e, true)
		return more
	}
	if k == premiumLabels {
		tx.EachPremiumName(tld.Name, after, listed)
	} else {
		tx.EachReserved(tld.Name, after, func(e registry.ReservedLabel) bool { return listed(registry.PremiumName{Label: e.Label}) })
	}
	for ; more && len(own) > 0; own = own[1:] {
		more = fn(&own[0], false)
	}
}

func (k labelKind) list(req *request) (*list, error) {
	tld, err := req.viewTLD(nil)
	if err != nil {
		return nil, err
	}
	load := link{Text: "Add names", URL: tldPath(tld, string(k), "load"), Main: true}
	l := &list{
		Head: head{
			Title: upperFirst(string(k)) + " names of " + string(tld.Name), Crumbs: tldCrumbs(tld), Actions: []link{load},
			Subtitle: "A reserved name can be registered only with an allocation token, and a blocked one not at all.",
		},
		Tabs: req.tldTabs(tld), Filters: []field{{Name: "q", Label: "Begins with"}}, Empty: "No name is reserved.", First: load,
		Columns: []column{{Name: "label", Label: "Label"}}, Bulk: []link{{Text: "Take off the list", URL: tldPath(tld, string(k), "remove")}},
	}
	if k == premiumLabels {
		usual := policy.UsualPrices(tld, req.now)
		price := formatMoney(usual.CreatePrice(1), tld.Policy.Currency)
		l.Head.Subtitle = "These have prices of their own. Any other name costs " + price + " a year."
		l.Empty = "Every name costs " + price + "."
		l.Columns = append(l.Columns,
			[]column{{"class", "Class", false}, {"create_price", "Registration", true}, {"renew_price", "Renewal", true}, {"restore_price", "Restore", true}}...)
	}
	l.Columns = append(l.Columns, column{Name: "source", Label: "Listed in"}, column{Name: "sponsor", Label: "Registered by"})
	if k == reservedLabels {
		l.Columns = append(l.Columns, column{Name: "class", Label: "Class"})
	}
	if !req.may(load.URL) {
		l.Head.Subtitle += " Changing the list needs the policy role."
	}
	typed := req.value("q")
	if typed != "" {
		l.Empty = "No label begins with " + typed + "."
	}
	if label, err := document.ParseLabel(typed, tld.Name); err == nil && strings.Contains(typed, ".") {
		typed = label
	}
	l.IsByName = true
	l.Each = func(after string, yield func(row) bool) error {
		return req.view(func(tx *store.ReadTx) error {
			return eachWithPrefix(listing.NamePrefix(typed), after, yield, func(after string, visit func(string, func() row) bool) {
				k.each(tx, tld, after, func(e *registry.PremiumName, isListed bool) bool {
					return visit(e.Label, func() row { return k.row(tx, tld, e.Label, isListed) })
				})
			})
		})
	}
	return l, nil
}

func (k labelKind) row(tx *store.ReadTx, tld *registry.TLD, label string, isListed bool) row {
	name := registry.DomainName(label) + "." + tld.Name
	r := row{Cursor: label, Cells: []cell{{Text: label, Class: "m"}}}
	source := cell{Text: "The policy", Value: "policy", URL: tldPath(tld)}
	sponsor := cell{Text: "Nobody", Class: "soft", Blank: true}
	if k == premiumLabels {
		prices := policy.PricesOfNew(tx, tld, name, tx.Now())
		r.Cells = append(r.Cells, cell{Text: prices.Class}, priceCell(prices.CreatePrice(1), tld.Policy.Currency),
			priceCell(prices.RenewPrice(1), tld.Policy.Currency), priceCell(prices.RestorePrice(), tld.Policy.Currency))
	}
	if isListed {
		r.Key = label
		source = cell{Text: "The list", Value: "list"}
	}
	if d, found := tx.Domain(name); found {
		sponsor = cell{Text: string(d.Sponsor), URL: pathTo("domains", string(name))}
	}
	if registry.IsLabelPattern(label) {
		sponsor = cell{Text: "A pattern", Class: "soft", Blank: true}
	}
	r.Cells = append(r.Cells, source, sponsor)
	if k == reservedLabels {
		class := max(tx.ReservedClass(tld.Name, label), registry.ClassReserved)
		r.Cells = append(r.Cells, cell{Text: describeClass(class), Value: class.String()})
	}
	return r
}
