package console

import (
	"cmp"
	"math"
	"slices"
	"strings"
	"time"

	"cadastre/cluster/calls"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

// record is a domain, host, contact or organisation as of one of its versions.
type record struct {
	*store.Version
	*registry.Provenance
	Statuses registry.Statuses
	// Domain is nil for the other kinds.
	Domain *registry.Domain
	// End is the version in which the object was deleted or renamed, if no other change came after
	// the record's version.
	End *store.Version
}

// recordKind holds the differences between the pages of the object kinds.
type recordKind struct {
	Kind                 registry.ObjectKind
	Path, Title, OneWord string
}

var recordKinds = []recordKind{
	{registry.KindDomain, "/domains", "Domains", "name"},
	{registry.KindHost, "/hosts", "Hosts", "host"},
	{registry.KindContact, "/contacts", "Contacts", "contact"},
	{registry.KindOrg, "/orgs", "Organisations", "organisation"},
}

// isNamed reports whether objects of the kind have domain names, and so may lie in a TLD.
func (k recordKind) isNamed() bool {
	return k.Kind == registry.KindDomain || k.Kind == registry.KindHost
}

// readers returns the access rule for reading objects of the kind. It admits staff, and a
// registrar's people who manage its names.
func (k recordKind) readers() access {
	return access{Staff: registry.ViewerRole, Scoped: k.isNamed(), Registrar: []registry.PersonRole{registry.TechnicalRole}}
}

// keyOf normalises a typed name or id to the form in which keys are compared.
func (k recordKind) keyOf(text string) (key string, isValid bool) {
	if k.isNamed() {
		name, err := registry.ParseTypedName(text)
		return string(name), err == nil
	}
	id, err := registry.ParseContactID(text)
	return id.Key(), err == nil
}

func recordRoutes() []route {
	domains := recordKinds[0]
	all := []route{
		{Path: "/search", Access: domains.readers(), List: searchAll},
		{Path: "/domains/{name}/extract", Access: domains.readers(), Page: domains.extract},
		{Path: "/domains/{name}/case", Access: access{Staff: registry.SupportRole, Scoped: true}, Change: domains.changing(lockForCase)},
		{Path: "/contacts/{name}/disclose", Access: calls.AccessToSend(&fsmpb.ContactDisclose{}), Change: discloseContact},
	}
	for _, k := range recordKinds {
		deciders := access{Staff: registry.SupportRole, Scoped: k.isNamed()}
		all = append(all,
			route{Path: k.Path, Access: k.readers(), List: k.list},
			route{Path: k.Path + "/{name}", Access: k.readers(), Page: k.page},
			route{Path: k.Path + "/{name}/locks", Access: deciders, Change: k.changing(chooseLocks)},
			route{Path: k.Path + "/{name}/status", Access: deciders, Change: k.changing(changeStatus)},
			route{Path: k.Path + "/{name}/note", Access: deciders, Change: k.changing(writeNote)},
		)
	}
	return slices.Concat(all, decisionRoutes(domains), bulkRoutes(), caseRoutes(), approvalRoutes(), auditRoutes())
}

// objectAddress returns the URL path of an object's page, or "" if objects of its kind have no
// page.
func objectAddress(kind registry.ObjectKind, key string) string {
	switch kind {
	case registry.KindDomain, registry.KindHost, registry.KindContact, registry.KindOrg, registry.KindRegistrar, registry.KindTLD, registry.KindCase:
		return pathTo(kind.String()+"s", key)
	default:
		return ""
	}
}

func (r *record) address() string { return objectAddress(r.Kind, r.Key) }

// newRecord decodes a version. It returns nil if v is nil, is a deletion, or is not that of a
// domain, host, contact or organisation.
func newRecord(v *store.Version) *record {
	if v == nil || v.Deleted {
		return nil
	}
	switch v.Kind {
	case registry.KindDomain:
		d := v.Domain()
		return &record{Version: v, Provenance: &d.Provenance, Statuses: d.Statuses, Domain: d}
	case registry.KindHost:
		h := v.Host()
		return &record{Version: v, Provenance: &h.Provenance, Statuses: h.Statuses}
	case registry.KindContact:
		c := v.Contact()
		return &record{Version: v, Provenance: &c.Provenance, Statuses: c.Statuses}
	case registry.KindOrg:
		o := v.Org()
		return &record{Version: v, Provenance: &o.Provenance, Statuses: o.Statuses}
	default:
		return nil
	}
}

// seesRecord reports whether the viewer may see an object, and is the only place that decides this.
// A registrar's people see the registrar's own objects. Staff whose roles are limited to some TLDs
// see only the domains and hosts in those TLDs.
func (w *viewer) seesRecord(r *record) bool {
	switch {
	case r == nil || !w.seesRegistrar(r.Sponsor):
		return false
	case r.Domain != nil:
		return w.seesTLD(r.Domain.TLD)
	case r.Kind == registry.KindHost:
		return w.seesTLD(r.Host().Superordinate.Parent())
	default:
		return len(w.TLDs) == 0
	}
}

// seesEverything reports whether the viewer is of the staff, with roles for all TLDs.
func (w *viewer) seesEverything() bool { return w.isStaff() && len(w.TLDs) == 0 }

// findRecord returns the object that has the key now or, if at is not zero, had it at that time. If
// there is no such object, it returns the last object that had the key earlier, with End set.
// Objects that the viewer may not see are skipped, and the result is nil if none is left.
func (w *viewer) findRecord(tx *store.ReadTx, kind registry.ObjectKind, key string, at time.Time) (last *record) {
	for _, roid := range slices.Backward(tx.ROIDsOf(kind, key)) {
		var r *record
		var end *store.Version
		tx.VersionsBack(roid, math.MaxUint64, 0, func(v *store.Version) bool {
			switch {
			case !at.IsZero() && v.At.After(at):
			case v.Deleted || !strings.EqualFold(v.Key, key):
				end = v
			default:
				r = newRecord(v)
			}
			return r == nil
		})
		if !w.seesRecord(r) {
			continue
		}
		r.End = end
		if end == nil {
			return r
		}
		last = cmp.Or(last, r)
	}
	return last
}

// presentRecord returns the object that has the key now, or nil if there is none that the viewer
// may see.
func (w *viewer) presentRecord(tx *store.ReadTx, kind registry.ObjectKind, key string) *record {
	if r := w.findRecord(tx, kind, strings.ToLower(key), time.Time{}); r != nil && r.End == nil {
		return r
	}
	return nil
}

// changing turns describe, which builds a form for one object, into a route's Change function. That
// function looks up the object that the URL path names, and passes it to describe.
func (k recordKind) changing(describe func(*request, *record) *change) func(*request) (*change, error) {
	return func(req *request) (*change, error) {
		var r *record
		key, _ := k.keyOf(req.path("name"))
		err := req.view(func(tx *store.ReadTx) error {
			if r = req.presentRecord(tx, k.Kind, key); r == nil {
				return notFound("There is no such " + k.OneWord)
			}
			return nil
		})
		if err != nil {
			return nil, err
		}
		c := describe(req, r)
		c.Back = r.address()
		c.Subject = r.ROID
		c.Head.Crumbs = []link{{Text: k.Title, URL: k.Path}, {Text: r.Key, URL: c.Back}}
		return c, nil
	}
}

// endOfDay reads a form field that holds a time or a date. A date stands for the last instant of
// that day. An empty field gives the zero time.
func (req *request) endOfDay(name string) (time.Time, error) {
	if _, last, isLocal := req.typedZone.span(req.value(name)); isLocal && !strings.Contains(req.value(name), ":") {
		return last, nil
	}
	return req.dayFilter(name, time.Time{})
}

// asOfField returns the field for the day as of which a page is shown. If it cannot be read, the field
// says so, and the page shows the present.
func (req *request) asOfField(label string) field {
	fields := req.filled([]field{{Name: "at", Label: label, Kind: fieldTime}})
	if _, err := req.readFields(fields); err != nil {
		req.markWrong(err, fields)
		req.entries["at"] = ""
	}
	return fields[0]
}

// allowedLink returns a link to the address, or only its text if the viewer may not open the
// address. The text of an action then says which role it needs.
func (req *request) allowedLink(text, address string) link {
	if req.may(address) {
		return link{Text: text, URL: address}
	}
	if role := req.lackedRole(address); role != "" {
		text += " (needs " + role + ")"
	}
	return link{Text: text}
}
