package console

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"cadastre/cluster/calls"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/registry/policy"
)

// schedule describes a list of a policy whose entries have dates: announced prices, promotions or
// launch phases. It has one form that adds or changes an entry, and one that removes it.
type schedule[E any] struct {
	// path leads from the TLD to the forms, and page to the page with the list.
	path, page string
	// add, change and remove are the titles of the forms and the labels of their buttons.
	add, change, remove string
	subtitle            string
	// done is the message after an entry was added or changed.
	done    string
	entries func(*registry.TLDPolicy) *[]E
	// blank returns what the form for a new entry starts with.
	blank  func(*registry.TLD) E
	fields func(*request, *registry.TLD, *E) ([]field, error)
	// read changes the entry as the form says. others are the remaining entries.
	read func(req *request, tld *registry.TLD, entry *E, others []E) error
	// begins orders the entries.
	begins func(*E) time.Time
	// isFixed, if set, reports whether an entry can no longer be changed or removed here.
	isFixed func(entry *E, now time.Time) bool
	// advise, if set, adds notes and warnings about the policy next to the plan.
	advise func(req *request, p *plan, next *registry.TLD, entry *E) error
}

func scheduleRoutes() []route {
	reads := staffOfTLD(registry.ViewerRole)
	return slices.Concat([]route{
		{Path: "/tlds/{tld}/" + pricesPage, Access: reads, Page: showTLDPrices},
		{Path: "/tlds/{tld}/" + phasesPage, Access: reads, Page: showLaunchPhases},
	}, announcedPrices().routes(), announcedClassPrices().routes(), announcedRetailPrices().routes(), promotions().routes(), launchPhases().routes())
}

func (s schedule[E]) routes() []route {
	writes := calls.AccessToSend(&fsmpb.TLDPut{})
	return []route{
		{Path: "/tlds/{tld}/" + s.path + "/set", Access: writes, Change: s.setEntry},
		{Path: "/tlds/{tld}/" + s.path + "/remove", Access: writes, Change: s.removeEntry},
	}
}

// addLink returns the link to the form for a new entry, if the viewer may use it.
func (s schedule[E]) addLink(req *request, tld *registry.TLD) []link {
	return req.allowed([]link{{Text: s.add, URL: tldPath(tld, s.path, "set")}})
}

// actions returns the two cells of an entry's row that lead to its forms. A link names the entry by
// a digest, so that it never leads to another one after the list has changed.
func (s schedule[E]) actions(req *request, tld *registry.TLD, entry *E) []cell {
	if !req.may(tldPath(tld, s.path, "set")) || (s.isFixed != nil && s.isFixed(entry, req.now)) {
		return []cell{{}, {}}
	}
	return []cell{
		{Text: "Change", URL: withQuery(tldPath(tld, s.path, "set"), "entry", digest(*entry))},
		{Text: "Remove", URL: withQuery(tldPath(tld, s.path, "remove"), "entry", digest(*entry))},
	}
}

// withActions adds the columns for the cells of schedule.actions, if a row has any.
func withActions(t table) []table {
	if len(t.Rows) == 0 {
		return nil
	}
	if slices.ContainsFunc(t.Rows, func(r row) bool { return r.Cells[len(r.Cells)-1].URL != "" }) {
		t.Columns = append(t.Columns, column{Label: "Change"}, column{Label: "Remove"})
	} else {
		t.Columns = append(t.Columns, column{}, column{})
	}
	return []table{t}
}

// split returns the entry that the request names, or nil if there is none, and a copy of the others.
func (s schedule[E]) split(req *request, tld *registry.TLD) (entry *E, others []E) {
	for _, e := range *s.entries(&tld.Policy) {
		if entry == nil && digest(e) == req.value("entry") && (s.isFixed == nil || !s.isFixed(&e, req.now)) {
			entry = &e
		} else {
			others = append(others, e)
		}
	}
	return entry, others
}

func (s schedule[E]) form(tld *registry.TLD, title string) *change {
	return &change{
		Head: head{Title: title, Crumbs: tldCrumbs(tld)}, Back: tldPath(tld, s.page), Subject: tld.ROID,
		Plan: func() (*plan, error) {
			return &plan{Notes: []string{"Nothing: that entry has changed, is gone, or is in force by now. Go back, and choose one from the list."}}, nil
		},
	}
}

func (s schedule[E]) setEntry(req *request) (*change, error) {
	tld, err := req.viewTLD(nil)
	if err != nil {
		return nil, err
	}
	old, others := s.split(req, tld)
	title := s.change
	if req.value("entry") == "" {
		old, title = new(s.blank(tld)), s.add
	}
	c := s.form(tld, title)
	if old == nil {
		return c, nil
	}
	c.Head.Subtitle = s.subtitle + " Times are " + req.typedZone.name() + "."
	c.Plan = func() (*plan, error) {
		entry := *old
		if err := s.read(req, tld, &entry, others); err != nil {
			return nil, err
		}
		entries := slices.Clone(*s.entries(&tld.Policy))
		if at := slices.IndexFunc(entries, func(e E) bool { return digest(e) == req.value("entry") }); at >= 0 && s.begins(old).Equal(s.begins(&entry)) {
			entries[at] = entry
			return s.plan(req, tld, entries, &entry, title)
		}
		at := len(others)
		for at > 0 && s.begins(&others[at-1]).After(s.begins(&entry)) {
			at--
		}
		return s.plan(req, tld, slices.Insert(slices.Clone(others), at, entry), &entry, title)
	}
	c.Fields, err = s.fields(req, tld, old)
	return c, err
}

func (s schedule[E]) removeEntry(req *request) (*change, error) {
	tld, err := req.viewTLD(nil)
	if err != nil {
		return nil, err
	}
	c := s.form(tld, s.remove)
	if old, others := s.split(req, tld); old != nil {
		c.Plan = func() (*plan, error) { return s.plan(req, tld, others, nil, s.remove) }
	}
	return c, nil
}

// plan returns the plan that gives the policy these entries. entry is the new or changed one, if any.
func (s schedule[E]) plan(req *request, tld *registry.TLD, entries []E, entry *E, button string) (*plan, error) {
	next := *tld
	*s.entries(&next.Policy) = entries
	p, err := req.planPolicy(tld, &next)
	if err != nil || p.Button == "" {
		return p, err
	}
	p.Button, p.Done = button, s.done
	if entry == nil {
		p.Done = "The entry is removed."
	}
	for _, known := range policy.Warnings(tld) { // the TLD's page has those, and they are not about this change
		p.Warnings = slices.DeleteFunc(p.Warnings, func(warning string) bool { return strings.Contains(warning, known) })
	}
	if s.advise == nil {
		return p, nil
	}
	return p, s.advise(req, p, &next, entry)
}

func (req *request) timeField(name, label, hint string, at time.Time) field {
	return field{Name: name, Label: label, Kind: fieldTime, Hint: hint, Value: req.typedZone.inField(at)}
}

// readTime reads a timeField. A time that was left as the form shows it keeps its seconds.
func (req *request) readTime(name string, into *time.Time) error {
	at, err := req.typedZone.parse(name, req.value(name))
	if !at.Equal(into.Truncate(time.Minute)) {
		*into = at.UTC().Truncate(time.Millisecond)
	}
	return err
}

func priceField(name, label, hint string, tld *registry.TLD, minor int64) field {
	currency := tld.Policy.Currency
	return field{
		Name: name, Label: label + " in " + currency, Kind: fieldAmount, Currency: currency, Hint: hint,
		Value: registry.FormatAmount(minor, currency), Required: true,
	}
}

func (req *request) readPrice(name string, tld *registry.TLD, minor *int64) error {
	if *minor = req.amount(name, tld.Policy.Currency).Minor(); *minor < 0 {
		return invalid(name, "A price cannot be negative")
	}
	return nil
}

// periodState says where a period stands. A zero time is no bound.
func periodState(from, until, now time.Time) cell {
	switch {
	case now.Before(from):
		return cell{Text: "To come", Class: "st wait nw"}
	case until.IsZero() || now.Before(until):
		return cell{Text: "Running", Class: "st"}
	default:
		return cell{Text: "Ended", Class: "soft"}
	}
}

func (req *request) boundCell(at time.Time, without string) cell {
	c := req.zone.minuteCell(at)
	c.Text = cmp.Or(c.Text, without)
	return c
}

// renderTLDSections renders a tab of a TLD that is made of sections.
func (req *request) renderTLDSections(tld *registry.TLD, h head, sections []recordSection) error {
	h.Crumbs = tldCrumbs(tld)
	return req.render("tld_sections.html", h, struct {
		Tabs     []link
		Sections []recordSection
	}{req.tldTabs(tld), sections})
}
