package console

import (
	"cmp"
	"maps"
	"net/url"
	"slices"
	"strings"

	"cadastre/query/visible"
	"cadastre/registry"
)

// This file has the ways to choose the names of a change: ticked in a list, pasted, or all that pass
// a list's filter.

// maxNamesInLink bounds the bytes of the names that a link hands to another form.
const maxNamesInLink = 4000

// offerBulkActions gives the list of domains its buttons for ticked names.
func (req *request) offerBulkActions(l *list) {
	if !req.isStaff() {
		l.Bulk = []link{{Text: "Renew", URL: "/do/domain/renew"}, {Text: "Change", URL: "/do/domain/update"}, {Text: "Delete", URL: "/do/domain/delete"}}
		return
	}
	for _, action := range bulkActions() {
		l.Bulk = append(l.Bulk, link{Text: action.label(), URL: action.Path})
	}
	l.Bulk = append(l.Bulk, link{Text: "Open a case", URL: openCasePath})
	l.Head.Actions = append(l.Head.Actions, link{Text: "Change a list of names", URL: "/domains/set"})
	l.AllMatches = filterOfDomains(req.r.URL.Query()).Encode()
}

// ticksOnlyHouseNames reports whether names were ticked, and all are those of the house registrar.
func (req *request) ticksOnlyHouseNames() (only bool, err error) {
	ticked := req.values("key")
	if len(ticked) == 0 || req.house == "" || req.value("filter") != "" {
		return false, nil
	}
	err = req.readVisible(func(v *visible.View) error {
		only = !slices.ContainsFunc(ticked, func(name string) bool {
			d, found := v.DomainForStaff(registry.DomainName(name))
			return !found || d.Sponsor != req.house
		})
		return nil
	})
	return only, err
}

// choiceOfNames returns the field that chosenNames reads. If that is a filter, the field is hidden,
// and the sentence describes it.
func (req *request) choiceOfNames() (_ field, sentence string) {
	query, _ := url.ParseQuery(req.value("filter")) // chosenNames refuses what is no filter
	if req.value("filter") == "" {
		return req.pastedNamesField(), ""
	}
	labels := map[string]string{"q": "Begins with", "tld": "TLD", "status": "State", "ns": "Name server"}
	options := map[string][]option{"status": req.stateOptions()}
	_ = req.readVisible(func(v *visible.View) error { // without the name, the id is shown
		id := query.Get("registrar")
		options["registrar"] = []option{{id, v.NameOfRegistrar(registry.RegistrarID(id))}}
		return nil
	})
	var parts []string
	for _, name := range slices.Sorted(maps.Keys(query)) {
		value := query.Get(name)
		if at := slices.IndexFunc(options[name], func(o option) bool { return o.Value == value }); at >= 0 {
			value = cmp.Or(options[name][at].Label, value)
		}
		parts = append(parts, cmp.Or(labels[name], keyText(name))+" “"+value+"”")
	}
	return field{Name: "filter", Kind: fieldHidden}, "This is for all names that pass the list's filter: " + strings.Join(parts, ", ") + "."
}

// otherActions links to the other changes for the same names. There are no links if the names do
// not fit into an address.
func (action bulkAction) otherActions(req *request) (links []link) {
	names := cmp.Or(req.value("names"), strings.Join(req.values("key"), "\n"))
	if req.value("filter") != "" {
		names = ""
	}
	for _, other := range bulkActions() {
		if other.Path != action.Path && len(names) <= maxNamesInLink {
			links = append(links, link{Text: other.label(), URL: withQuery(other.Path, "filter", req.value("filter"), "names", names)})
		}
	}
	return links
}
