package console

import (
	"fmt"
	"net/url"
	"slices"
	"strings"

	"cadastre/internal/timetext"
	"cadastre/query/listing"
	"cadastre/registry"
	"cadastre/registry/idn"
	"cadastre/store"
)

// maxScannedRows is after how many rows a search stops and offers to go on: less than a second's
// worth.
const maxScannedRows = 100_000

// lockedWithoutCase stands among the statuses of the filter for locks of the registry that neither
// a case nor a registry lock has set.
const lockedWithoutCase = "lockedWithoutCase"

// list shows the objects of the kind, by the filters of the command line.
func (k recordKind) list(v *visit) (*list, error) {
	l := &list{
		Head:    head{Title: k.Title, How: "In alphabetical order.", Actions: []link{{Text: "New " + k.OneWord, URL: pathTo("do", k.Kind.String(), "create")}}},
		Filters: []field{{Name: "q", Label: "Begins with"}},
		Empty:   "No " + k.OneWord + " fits.",
	}
	if q := v.value("q"); q != "" {
		l.Empty = "No " + k.OneWord + " begins with " + q + "."
	} else if v.r.URL.RawQuery == "" {
		l.Empty, l.First = "There is no "+k.OneWord+" yet.", l.Head.Actions[0]
	}
	labels := map[string]string{
		"name": keyInWords(k.OneWord), "statuses": "State", "updated_at": "Changed", "expires_at": "Paid until", "addresses": "Addresses", "role": "Role", "name_int": "Name",
	}
	if v.isStaff() {
		labels["sponsor"] = "Registrar"
	}
	for _, name := range listing.Columns(k.Kind) {
		l.Columns = append(l.Columns, column{Name: name, Label: labels[name]})
	}
	l.Each = func(after string, yield func(row) bool) error {
		return v.view(func(tx *store.ReadTx) error { return k.eachRow(v, tx, after, yield) })
	}
	return l, v.view(func(tx *store.ReadTx) error {
		if v.isStaff() {
			l.Filters = append(l.Filters, field{Name: "registrar", Label: "Registrar", Kind: fieldSelect, Options: sponsorOptions(tx, "Any")})
		}
		if k.Kind == registry.KindDomain {
			k.describeDomains(v, tx, l)
		}
		return nil
	})
}

func sponsorOptions(tx *store.ReadTx, none string) []option {
	options := []option{{Label: none}}
	for _, r := range tx.Registrars() {
		options = append(options, option{string(r.ID), r.Name})
	}
	return options
}

// describeDomains adds what only the list of domains has.
func (k recordKind) describeDomains(v *visit, tx *store.ReadTx, l *list) {
	tlds := []option{{Label: "Any"}}
	for _, tld := range tx.TLDs() {
		if v.seesTLD(tld.Name) {
			tlds = append(tlds, option{Value: string(tld.Name)})
		}
	}
	l.Filters = append(l.Filters,
		field{Name: "status", Label: "State", Kind: fieldSelect, Options: v.stateOptions()},
		field{Name: "tld", Label: "TLD", Kind: fieldSelect, Options: tlds},
		field{Name: "expires_before", Label: "Expires before", Hint: "YYYY-MM-DD"},
		field{Name: "ns", Label: "Name server"},
	)
	for _, name := range []string{"contact", "created_since", "changed_since"} {
		if v.value(name) != "" {
			l.Filters = append(l.Filters, field{Name: name, Label: keyInWords(name)})
		}
	}
	if !v.isStaff() || v.value("registrar") != "" {
		l.Filters = append(l.Filters, field{Name: "order", Label: "Order", Kind: fieldSelect, Options: []option{{"", "As they came"}, {"name", "By name"}}})
	}
	if filter, part, err := k.selection(v, v.value); err == nil && filter.IsAsTheyCame(tx, part) {
		l.Head.How = "In the order in which they were registered."
	}
	if v.value("status") == lockedWithoutCase {
		l.Head.How = "Names with a lock or hold that staff set by hand, not through a case or a registry lock."
	}
	for _, deed := range bulkDeeds {
		l.Bulk = append(l.Bulk, link{Text: deed.Verb, URL: deed.Path})
		l.Head.Actions = append(l.Head.Actions, link{Text: deed.Verb + " a list of names", URL: deed.Path})
	}
	l.Bulk = append(l.Bulk, link{Text: "Open a case", URL: openCasePath},
		link{Text: "Renew", URL: "/do/domain/renew"}, link{Text: "Change", URL: "/do/domain/update"}, link{Text: "Delete", URL: "/do/domain/delete"})
}

func (v *visit) stateOptions() []option {
	options := []option{
		{"", "Any"}, {"ok", "Active"}, {"inactive", "No name servers"}, {"addPeriod", "New"}, {"autoRenewPeriod", "Just renewed automatically"},
		{"pendingCreate", "Waits for review"}, {"pendingTransfer", "Transfer requested"}, {"pendingDelete", "Deleted"}, {"redemptionPeriod", "Can be restored"},
		{"pendingRestore", "Being restored"}, {"serverHold", "Held by the registry"}, {"clientHold", "Held by its registrar"},
		{"serverTransferProhibited", "Registry bars transfer"}, {"clientTransferProhibited", "Registrar bars transfer"},
	}
	if v.isStaff() {
		options = append(options, option{lockedWithoutCase, "Locked without a case"})
	}
	if chosen := v.value("status"); !slices.ContainsFunc(options, func(o option) bool { return o.Value == chosen }) {
		options = append(options, option{Value: chosen})
	}
	return options
}

// asciiPrefix returns the typed beginning of a name as names are stored.
func asciiPrefix(typed string) string {
	if ascii, err := idn.ASCII(strings.ToLower(typed)); err == nil && strings.Contains(ascii, "xn--") {
		return ascii
	}
	return strings.ToLower(typed)
}

// selection reads the parameters of a list, and confines it to what the viewer sees.
func (k recordKind) selection(v *visit, parameter func(name string) string) (*listing.Filter, *listing.Part, error) {
	filter, err := listing.NewFilter(k.Kind)
	if err != nil {
		return nil, nil, err
	}
	part := &listing.Part{Prefix: strings.ToLower(strings.TrimSuffix(parameter("q"), "*")), TLDs: v.TLDs, AsTheyCame: parameter("order") == "", MaxRead: maxScannedRows}
	if k.isNamed() {
		part.Prefix = asciiPrefix(part.Prefix)
	}
	for _, p := range listing.Parameters(k.Kind) {
		value := parameter(p.Name)
		switch {
		case p.Name == "registrar" && value == "":
			value = string(v.Registrar)
		case p.Name == "registrar" && !v.seesRegistrar(registry.RegistrarID(value)):
			return nil, nil, notFound("There is no such registrar")
		case p.Name == "tld" && value != "" && !v.seesTLD(registry.DomainName(value)):
			return nil, nil, notFound("There is no such TLD")
		case p.Name == "status" && value == lockedWithoutCase && v.isStaff():
			value, part.Keeps = "", func(d *registry.Domain) bool { return len(serverLocks(k.Kind, d.OwnStatuses())) > 0 }
		}
		if err := filter.Set(p.Name, value); err != nil {
			return nil, nil, err
		}
	}
	return filter, part, nil
}

func (k recordKind) eachRow(v *visit, tx *store.ReadTx, after string, yield func(row) bool) error {
	filter, part, err := k.selection(v, v.value)
	if err != nil {
		return err
	}
	part.After = after
	isShown, names := v.r.URL.Path == k.Path, listing.Columns(k.Kind)
	stoppedAt, err := filter.EachIn(v.ctx, tx, part, func(found *listing.Row) bool {
		r := row{Cursor: found.Place, Key: found.Cells[0], Cells: make([]cell, len(found.Cells))}
		for i, value := range found.Cells {
			if r.Cells[i].Text = value; isShown { // an export has no use for words
				r.Cells[i] = k.cellOf(tx, found, names[i], value)
			}
		}
		return yield(r)
	})
	switch {
	case err != nil || stoppedAt == "":
		return err
	case filter.IsAsTheyCame(tx, part):
		return &scanStop{Cursor: stoppedAt, Sentence: "Read as many names as one search may."}
	default:
		return &scanStop{Cursor: stoppedAt, Sentence: fmt.Sprintf("Read as many %ss as one search may, as far as %s.", k.OneWord, stoppedAt)}
	}
}

// cellOf puts a value of the command line's list into words.
func (k recordKind) cellOf(tx *store.ReadTx, found *listing.Row, name, value string) cell {
	switch name {
	case "name":
		return objectCell(k.Kind, value)
	case "sponsor":
		return cell{Text: sponsorName(tx, registry.RegistrarID(value))}
	case "statuses":
		if found.Domain != nil {
			return domainState(tx, found.Domain, tx.Now())
		}
		if statuses := strings.Fields(value); !slices.Contains(statuses, "linked") {
			return cell{Text: locksInWords(statuses) + "; not in use"}
		}
		return cell{Text: locksInWords(strings.Fields(value))}
	case "updated_at", "expires_at":
		if at, err := timetext.Parse(value); err == nil {
			return cell{Text: formatDay(at), Class: "nw"}
		}
		return cell{Text: "never", Class: "soft"}
	case "addresses":
		return cell{Text: value, Class: "m"}
	default:
		return cell{Text: value}
	}
}

// objectCell leads to an object. An internationalised name stands in both forms, since one may look
// like another.
func objectCell(kind registry.ObjectKind, key string) cell {
	c := cell{Text: key, Value: key, URL: objectAddress(kind, key), Class: "m"}
	if shown := idn.Display(key); shown != key && (kind == registry.KindDomain || kind == registry.KindHost) {
		c.Text = shown + " (" + key + ")"
	}
	return c
}

// maxGlancedRows bounds what a page reads for a list that is only a part of it.
const maxGlancedRows = 2000

// glance returns name, registrar and state of the first objects that have a value for a parameter,
// and whether there may be more.
func (k recordKind) glance(v *visit, tx *store.ReadTx, name, value string, most int) (rows []row, more bool, err error) {
	filter, part, err := k.selection(v, url.Values{name: {value}}.Get)
	if err != nil {
		return nil, false, err
	}
	part.MaxRead = maxGlancedRows
	stoppedAt, err := filter.EachIn(v.ctx, tx, part, func(found *listing.Row) bool {
		if more = len(rows) == most; !more {
			rows = append(rows, row{Cells: []cell{objectCell(k.Kind, found.Cells[0]), k.cellOf(tx, found, "sponsor", found.Cells[1]), k.cellOf(tx, found, "statuses", found.Cells[2])}})
		}
		return !more
	})
	return rows, more || stoppedAt != "", err
}

func glanceColumns() []column {
	return []column{{Name: "name", Label: "Name"}, {Name: "sponsor", Label: "Registrar"}, {Name: "state", Label: "State"}}
}

// glanceRow is a row of glance for an object that is at hand.
func (r *record) glanceRow(tx *store.ReadTx) row {
	state := cell{Text: locksInWords(r.Statuses)}
	if r.End != nil {
		state = cell{Text: "Gone since " + formatDay(r.End.At), Class: "soft"}
	} else if r.Domain != nil {
		state = domainState(tx, r.Domain, tx.Now())
	}
	return row{Cells: []cell{objectCell(r.Kind, r.Key), {Text: sponsorName(tx, r.Sponsor)}, state}}
}
