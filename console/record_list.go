package console

import (
	"cmp"
	"fmt"
	"net/url"
	"slices"
	"strings"
	"time"

	"cadastre/internal/timetext"
	"cadastre/query/listing"
	"cadastre/query/namestate"
	"cadastre/registry"
	"cadastre/registry/idn"
	"cadastre/store"
)

// maxScannedRows is the number of rows after which a search stops and offers to continue. Reading
// that many takes less than a second.
const maxScannedRows = 100_000

// lockedWithoutCase is a pseudo-status for the status filter. It selects domains with a server
// status that neither a case nor a registry lock has set.
const lockedWithoutCase = "lockedWithoutCase"

// expiredNames is a pseudo-status for the status filter that selects expired domains. EPP has no
// status for them.
const expiredNames = "expired"

// activeNames is a pseudo-status for the status filter that selects the domains that are in the DNS
// and not expired. EPP's status "ok" leaves out those that have a lock.
const activeNames = "active"

// list shows the objects of the kind. It has the same filters as the command line.
func (k recordKind) list(req *request) (*list, error) {
	l := &list{
		Head:    head{Title: k.Title, Subtitle: "In alphabetical order.", Actions: []link{{Text: "New " + k.OneWord, URL: pathTo("do", k.Kind.String(), "create")}}},
		Filters: []field{{Name: "q", Label: "Begins with"}},
		Empty:   "No " + k.OneWord + " fits.",
	}
	if q := req.value("q"); q != "" {
		l.Empty = "No " + k.OneWord + " begins with " + q + "."
	} else if req.r.URL.RawQuery == "" {
		l.Empty, l.First = "There is no "+k.OneWord+" yet.", l.Head.Actions[0]
	}
	labels := map[string]string{
		"name": keyText(k.OneWord), "statuses": "State", "created_at": "Created", "updated_at": "Changed",
		"expires_at": "Paid until", "addresses": "Addresses", "role": "Role", "name_int": "Name",
	}
	if req.isStaff() {
		labels["sponsor"] = "Registrar"
	}
	for _, name := range listing.Columns(k.Kind) {
		l.Columns = append(l.Columns, column{Name: name, Label: labels[name]})
		if labels[name] != "" && listing.IsSortable(name) {
			l.Sortable = append(l.Sortable, name)
		}
	}
	l.Columns = append(l.Columns, k.furtherColumns()...)
	order, err := req.listOrder(l.Sortable)
	if err != nil {
		return nil, err
	}
	if err := k.setRows(req, l, order); err != nil {
		return nil, err
	}
	return l, req.view(func(tx *store.ReadTx) error {
		if req.isStaff() {
			l.Filters = append(l.Filters, field{Name: "registrar", Label: "Registrar", Kind: fieldSelect, Options: req.sponsorOptions(tx, "Any")})
		}
		if k.Kind == registry.KindDomain {
			k.describeDomains(req, tx, l)
		}
		if order.column != "" {
			l.Head.Subtitle = "Sorted by “" + labels[order.column] + "”."
		}
		return nil
	})
}

// setRows gives the list its rows and their count.
func (k recordKind) setRows(req *request, l *list, order listOrder) error {
	switch {
	case order.column == "" || req.r.URL.Path != k.Path:
		l.IsByName = order.column != "" // a download is sorted once, not for each batch
		l.Each = func(after string, yield func(row) bool) error {
			return req.view(func(tx *store.ReadTx) error { return k.eachRow(req, tx, after, yield) })
		}
		l.Count = func() (int, bool, error) { return k.count(req) }
		if k.isNamed() && req.r.URL.Path == k.Path {
			return k.sortIfShort(req, l)
		}
	default:
		total := 0
		l.Each = func(after string, yield func(row) bool) (err error) {
			if total, err = k.eachSorted(req, order, after, yield); total < maxSortedRows {
				l.downloadSort = req.value("sort")
			}
			return err
		}
		l.Count = func() (int, bool, error) { return total, true, nil }
	}
	return nil
}

// describeDomains adds the filters and bulk actions that only the list of domains has.
func (k recordKind) describeDomains(req *request, tx *store.ReadTx, l *list) {
	tlds := []option{{Label: "Any"}}
	for _, tld := range tx.TLDs() {
		if req.seesTLD(tld.Name) {
			tlds = append(tlds, option{Value: string(tld.Name)})
		}
	}
	l.Filters = append(slices.Insert(l.Filters, 1, field{Name: "contains", Label: "Contains"}),
		field{Name: "status", Label: "State", Kind: fieldSelect, Options: req.stateOptions()},
		field{Name: "tld", Label: "TLD", Kind: fieldSelect, Options: tlds},
		field{Name: "expires_before", Label: "Expires before", Kind: fieldDay},
		field{Name: "ns", Label: "Name server"},
	)
	for _, name := range []string{"contact", "created_since", "changed_since", "verification"} {
		if req.value(name) != "" {
			l.Filters = append(l.Filters, field{Name: name, Label: keyText(name)})
		}
	}
	if (!req.isStaff() || req.value("registrar") != "") && req.value("sort") == "" {
		l.Filters = append(l.Filters, field{Name: "order", Label: "Order", Kind: fieldSelect, Options: []option{{"", "As they came"}, {"name", "By name"}}})
	}
	if filter, part, err := k.selection(req, req.value); err == nil && filter.IsCreationOrder(tx, part) {
		l.Head.Subtitle = "In the order in which they were registered."
	}
	if req.value("status") == lockedWithoutCase {
		l.Head.Subtitle = "Names with a lock or hold that staff set by hand, not through a case or a registry lock."
	}
	req.offerBulkActions(l)
}

func (req *request) stateOptions() []option {
	options := []option{
		{"", "Any"}, {activeNames, "Active"}, {expiredNames, "Expired"}, {"inactive", "No name servers"},
		{"addPeriod", "New"}, {"autoRenewPeriod", "Just renewed automatically"},
		{"pendingCreate", "Waits for review"}, {"pendingTransfer", "Transfer requested"}, {"pendingDelete", "Deleted"}, {"redemptionPeriod", "Can be restored"},
		{"pendingRestore", "Being restored"}, {"serverHold", "Taken out of the DNS by the registry"}, {"clientHold", "Taken out of the DNS by its registrar"},
		{"serverTransferProhibited", "Registry bars transfer"}, {"clientTransferProhibited", "Registrar bars transfer"},
	}
	if req.isStaff() {
		options = append(options, option{lockedWithoutCase, "Locked without a case"})
	}
	if chosen := req.value("status"); !slices.ContainsFunc(options, func(o option) bool { return o.Value == chosen }) {
		options = append(options, option{Value: chosen})
	}
	return options
}

// selection turns a list's parameters into a filter and the part of the objects to read. Both are
// confined to what the viewer may see.
func (k recordKind) selection(req *request, parameter func(name string) string) (*listing.Filter, *listing.Part, error) {
	filter, err := listing.NewFilter(k.Kind)
	if err != nil {
		return nil, nil, err
	}
	typed := strings.TrimSuffix(parameter("q"), "*")
	part := &listing.Part{Prefix: listing.IDPrefix(typed), TLDs: req.TLDs, CreationOrder: parameter("order") == "", MaxRead: maxScannedRows}
	if k.Kind == registry.KindDomain {
		part.Prefix = listing.LooseNamePrefix(typed)
	} else if k.isNamed() {
		part.Prefix = listing.NamePrefix(typed)
	}
	for _, p := range listing.Parameters(k.Kind) {
		value := parameter(p.Name)
		switch {
		case p.Name == "registrar" && value == "":
			value = string(req.Registrar)
		case p.Name == "registrar" && !req.seesRegistrar(registry.RegistrarID(value)):
			return nil, nil, notFound("There is no such registrar")
		case p.Name == "tld" && value != "" && !req.seesTLD(storedName(value)):
			return nil, nil, notFound("There is no such TLD")
		case p.Name == "expires_before", p.Name == "created_since", p.Name == "changed_since":
			value, _ = req.typedZone.inUTC(value)
		case p.Name == "status" && value == activeNames:
			value = ""
			part.Keeps = func(d *registry.Domain) bool {
				return d.Phase == registry.PhaseNone && d.Shown().IsDelegated() && !namestate.IsExpired(d)
			}
		case p.Name == "status" && value == expiredNames:
			value = ""
			part.Keeps = namestate.IsExpired
		case p.Name == "status" && value == lockedWithoutCase && req.isStaff():
			value = ""
			part.Keeps = func(d *registry.Domain) bool { return len(serverLocks(k.Kind, d.OwnStatuses())) > 0 }
		}
		if err := filter.Set(p.Name, value); err != nil {
			return nil, nil, err
		}
	}
	return filter, part, nil
}

func (k recordKind) eachRow(req *request, tx *store.ReadTx, after string, yield func(row) bool) error {
	filter, part, err := k.selection(req, req.value)
	if err != nil {
		return err
	}
	part.After = after
	stoppedAt, err := filter.EachIn(req.ctx, tx, part, func(found *listing.Row) bool { return yield(k.rowOf(req, tx, found)) })
	switch {
	case err != nil || stoppedAt == "":
		return err
	case filter.IsCreationOrder(tx, part):
		return &scanStop{Cursor: stoppedAt, Message: "Read as many names as one search may."}
	default:
		return &scanStop{Cursor: stoppedAt, Message: fmt.Sprintf("Read as many %ss as one search may, as far as %s.", k.OneWord, stoppedAt)}
	}
}

func (k recordKind) rowOf(req *request, tx *store.ReadTx, found *listing.Row) row {
	isVisible, names := req.r.URL.Path == k.Path, listing.Columns(k.Kind)
	r := row{Cursor: found.Place, Key: found.Cells[0], Cells: make([]cell, len(names))}
	for i, value := range found.Cells[:len(names)] {
		r.Cells[i].Text = value
		if isVisible { // a download keeps the raw values
			r.Cells[i] = k.cellOf(req.zone, tx, found, names[i], value)
		}
	}
	switch {
	case k.Kind == registry.KindContact:
		r.Cells = append(r.Cells, req.contactCells(tx, registry.ContactID(r.Key))...)
	case k.Kind == registry.KindDomain && isVisible:
		r.Cells = append(r.Cells, make([]cell, len(k.furtherColumns()))...)
	case k.Kind == registry.KindDomain:
		d, zone := found.Domain, req.typedZone
		r.Cells = append(r.Cells,
			cell{Text: idn.DisplayValid(r.Key)}, domainState(zone, tx, d, tx.Now()), cell{Text: zone.format(d.Shown().ExpiresAt, time.RFC3339)})
	}
	return r
}

// furtherColumns returns the columns that the console has after those of the command line. With
// them, a download has all that the screen shows.
func (k recordKind) furtherColumns() []column {
	switch k.Kind {
	case registry.KindDomain:
		return []column{{Name: "written_name"}, {Name: "state"}, {Name: "local_expiry"}}
	case registry.KindContact:
		return contactColumns()
	default:
		return nil
	}
}

// cellOf turns a raw value of the column called name, as the command line lists it, into a cell for
// people to read.
func (k recordKind) cellOf(tz timeZone, tx *store.ReadTx, found *listing.Row, name, value string) cell {
	switch name {
	case "name":
		return objectCell(k.Kind, value)
	case "sponsor":
		return cell{Text: sponsorName(tx, registry.RegistrarID(value)), Value: value}
	case "statuses":
		if found.Domain != nil {
			return domainState(tz, tx, found.Domain, tx.Now())
		}
		statuses := strings.Fields(value)
		use := "Not in use"
		if slices.Contains(statuses, "linked") {
			use = "In use"
		}
		return cell{Text: strings.TrimSuffix(use+". "+locksText(statuses), ". "+noLocks)}
	case "created_at", "updated_at", "expires_at":
		if at, err := timetext.Parse(value); err == nil {
			return cell{Text: tz.day(at), Class: "nw"}
		}
		return cell{Text: "–", Class: "soft"}
	case "addresses":
		return cell{Text: value, Class: "m"}
	default:
		return cell{Text: value}
	}
}

// objectCell returns a cell that links to an object's page. It shows an internationalised name in
// both its Unicode and its ASCII form, since different names can look alike.
func objectCell(kind registry.ObjectKind, key string) cell {
	c := cell{Text: key, Value: key, URL: objectAddress(kind, key), Class: "m"}
	if kind == registry.KindDomain || kind == registry.KindHost {
		c.Text = listing.WithWrittenNames(key)
	}
	return c
}

// maxGlancedRows limits how many rows are read for a list that is only one section of a page.
const maxGlancedRows = 2000

// preview returns rows with the name, registrar and state of up to limit objects that match the
// filter parameter name=value. more reports whether there may be further matches.
func (k recordKind) preview(req *request, tx *store.ReadTx, name, value string, limit int) (rows []row, more bool, err error) {
	filter, part, err := k.selection(req, url.Values{name: {value}}.Get)
	if err != nil {
		return nil, false, err
	}
	part.MaxRead = maxGlancedRows
	stoppedAt, err := filter.EachIn(req.ctx, tx, part, func(found *listing.Row) bool {
		if more = len(rows) == limit; !more {
			rows = append(rows, row{
				Cells: []cell{
					objectCell(k.Kind, found.Cells[0]), k.cellOf(req.zone, tx, found, "sponsor", found.Cells[1]), k.cellOf(req.zone, tx, found, "statuses", found.Cells[2]),
				},
			})
		}
		return !more
	})
	return rows, more || stoppedAt != "", err
}

func previewColumns() []column {
	return []column{{Name: "name", Label: "Name"}, {Name: "sponsor", Label: "Registrar"}, {Name: "state", Label: "State"}}
}

// previewRow returns a row like those of recordKind.preview, for an object that has been read
// already.
func (r *record) previewRow(tz timeZone, tx *store.ReadTx) row {
	state := cell{Text: locksText(r.Statuses)}
	if r.End != nil {
		state = cell{Text: "Gone since " + tz.day(r.End.At), Class: "soft"}
	} else if r.Domain != nil {
		state = domainState(tz, tx, r.Domain, tx.Now())
	}
	return row{Cells: []cell{objectCell(r.Kind, r.Key), {Text: sponsorName(tx, r.Sponsor)}, state}}
}

// sponsorOptions returns the registrars in the order of their names, after an option for none.
func (req *request) sponsorOptions(tx *store.ReadTx, none string) []option {
	var options []option
	bearers := map[string]int{}
	for _, r := range tx.Registrars() {
		options = append(options, option{string(r.ID), cmp.Or(r.Name, string(r.ID))})
		bearers[r.Name]++
	}
	for i, o := range options {
		if bearers[o.Label] > 1 {
			options[i].Label += " (" + o.Value + ")"
		}
	}
	listing.SortAsWritten(req.alphabetIn(tx), options, func(o option) string { return o.Label })
	return slices.Insert(options, 0, option{Label: none})
}

// withRegistrarChoice turns the field with a name, if there is one, into a choice among the registrars.
func (req *request) withRegistrarChoice(fields []field, name, none string) ([]field, error) {
	return fields, req.view(func(tx *store.ReadTx) error {
		if at := slices.IndexFunc(fields, func(f field) bool { return f.Name == name }); at >= 0 {
			fields[at].Kind, fields[at].Options = fieldSelect, req.sponsorOptions(tx, none)
		}
		return nil
	})
}
