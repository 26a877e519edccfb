package console

import (
	"math"
	"net/netip"
	"slices"
	"strings"
	"time"

	"cadastre/query/history"
	"cadastre/query/search"
	"cadastre/query/visible"
	"cadastre/registry"
	"cadastre/registry/money"
	"cadastre/store"
)

const (
	// hitsPerKind is the number of objects of one kind that a search shows. The rest are in the
	// list for that kind.
	hitsPerKind = 10
	// maxLookedUp bounds the objects that a page looks up one by one.
	maxLookedUp = 100
)

const searchHint = "Type or paste a domain name or a part of one, a web address, a person's name, a company, a street or postal code, " +
	"an identity or telephone number, an e-mail or IP address, a customer's number, or any reference. End with * to get a list."

// finder collects the results of one search for text.
type finder struct {
	*request
	tx   *store.ReadTx
	text string
	hits []row
	// whole has the addresses of the records of which the text is the whole name or reference.
	whole []string
	// offers are the rows of free names, which come after all hits.
	offers []row
	// further holds links to lists with more results.
	further []link
	// note says what was not searched.
	note string
}

// searchAll handles the console's search box, which finds objects of all kinds. If the text is the
// whole domain name or reference of exactly one record, it redirects to that record's page, unless
// the text ends in a star to ask for a list.
func searchAll(req *request) (*list, error) {
	text, wantsList := strings.CutSuffix(req.value("q"), "*")
	text = search.Pasted(text)
	f := &finder{request: req, text: text}
	target := ""
	err := req.view(func(tx *store.ReadTx) error {
		f.tx = tx
		if text == "" {
			return nil
		}
		if req.value("next") != "" {
			return f.findParts()
		}
		mayOpen := !wantsList && req.r.URL.Path == "/search"
		f.findExactly()
		if len(f.whole) == 1 && mayOpen {
			target = f.whole[0]
			return nil
		}
		err := f.findParts()
		if err == nil {
			f.findApplicants()
			err = f.findBeginnings()
		}
		if f.hits = append(f.hits, f.offers...); len(f.hits) == 0 && mayOpen {
			target = f.nearest()
		}
		return err
	})
	if err != nil {
		return nil, err
	}
	if target != "" {
		return nil, req.redirect(target)
	}
	return &list{
		Head: head{Title: "Search", Subtitle: searchHint + f.note},
		Tabs: f.further, Columns: append(previewColumns(), column{Name: "kind", Label: "Kind"}), Each: eachOfRows(f.hits, ""), Empty: "Nothing was found.",
	}, nil
}

func (f *finder) add(kind registry.ObjectKind, r row) {
	if slices.ContainsFunc(f.hits, func(other row) bool { return other.Cells[0].URL == r.Cells[0].URL }) {
		return
	}
	if id := r.Cells[0].Value; kind == registry.KindContact && f.tx.HasContact(registry.ContactID(id)) {
		r.Cells[2] = usesCell(id, search.UsesOf(f.tx, registry.ContactID(id), f.Registrar))
	}
	f.hits = append(f.hits, row{Cells: append(r.Cells, cell{Text: kind.String(), Class: "soft"})})
}

func (f *finder) addRecord(r *record) {
	if f.seesRecord(r) {
		f.add(r.Kind, r.previewRow(f.zone, f.tx))
	}
}

func (f *finder) addOther(kind registry.ObjectKind, key, registrar, state string) {
	if f.may(objectAddress(kind, key)) {
		f.add(kind, row{Cells: []cell{objectCell(kind, key), {Text: registrar}, {Text: state}}})
	}
}

func (f *finder) findExactly() {
	findRecords := func(areNamed bool) {
		for _, k := range recordKinds {
			if key, isValid := k.keyOf(f.text); isValid && k.isNamed() == areNamed {
				f.addRecord(f.findRecord(f.tx, k.Kind, key, time.Time{}))
			}
		}
	}
	findRecords(true)
	f.findByROID(registry.ROID(f.text))
	f.findByROID(registry.ROID(strings.ToUpper(f.text)))
	f.findInBooks()
	f.findReferences()
	if isMoreThanAWord(f.text) {
		for _, hit := range f.hits {
			f.whole = append(f.whole, hit.Cells[0].URL)
		}
	}
	findRecords(false)
	if r, found := f.tx.Registrar(registry.RegistrarID(f.text)); found && f.seesRegistrar(r.ID) {
		f.addOther(registry.KindRegistrar, string(r.ID), r.Name, keyText(r.State.String()))
	}
	if addr, err := netip.ParseAddr(f.text); err == nil {
		f.tx.EachHostOfAddress(addr, "", f.adder(registry.KindHost))
		f.tx.EachDomainOfAddress(addr, "", f.adder(registry.KindDomain))
	}
}

// findByROID finds the object with a ROID, even if it has been deleted. For a deleted object, the
// result links to its last state, since another object may have its name by now.
func (f *finder) findByROID(roid registry.ROID) {
	last := history.Before(f.tx, roid, math.MaxUint64, 0)
	if last == nil || !last.Deleted {
		f.addRecord(newRecord(last))
		return
	}
	if r := newRecord(history.Before(f.tx, roid, last.Index, last.InEntry)); f.seesRecord(r) {
		r.End = last
		hit := r.previewRow(f.zone, f.tx)
		hit.Cells[0].URL = withQuery(r.address(), "at", last.At.Format(time.RFC3339Nano))
		f.add(r.Kind, hit)
	}
}

func (f *finder) adder(kind registry.ObjectKind) func(registry.DomainName) bool {
	left := maxLookedUp
	return func(name registry.DomainName) bool {
		f.addRecord(f.presentRecord(f.tx, kind, string(name)))
		left--
		return left > 0
	}
}

func (f *finder) findBeginnings() error {
	for _, k := range recordKinds[1:] { // findParts has the domains
		rows, more, err := k.preview(f.request, f.tx, "q", f.text, hitsPerKind)
		if err != nil {
			return err
		}
		for _, r := range rows {
			f.add(k.Kind, r)
		}
		if more {
			f.further = append(f.further, link{Text: "All " + k.OneWord + "s that begin so", URL: withQuery(k.Path, "q", f.text)})
		}
	}
	if !f.seesEverything() {
		return nil
	}
	matches := search.Matcher(f.text)
	for _, r := range f.tx.Registrars() {
		if matches(r.Name) || beginsAny(f.text, string(r.ID)) {
			f.addOther(registry.KindRegistrar, string(r.ID), r.Name, keyText(r.State.String()))
		}
	}
	limit := len(f.hits) + hitsPerKind
	for c := range f.visibleIn(f.tx).Cases(visible.CaseFilter{Prefix: f.text}) {
		f.addOther(registry.KindCase, c.ID, "", caseMeasures(f.zone, c))
		if len(f.hits) >= limit {
			break
		}
	}
	return nil
}

// findParts adds the free names, domains and contacts that package search finds. That package
// records each contact that staff find.
func (f *finder) findParts() error {
	q := &search.Query{Text: f.text, After: f.value("next"), Person: &f.Person}
	if f.isStaff() && !f.isReadOnly {
		q.Reader = f.visibleIn(f.tx).Reader()
	}
	found, err := q.Run(f.ctx, f.tx)
	if err != nil {
		return err
	}
	for _, offer := range found.Free {
		name := objectCell(registry.KindDomain, offer.Name)
		state := cell{Text: "Available: " + offerText(&offer), URL: f.registrationForm(offer.Name)}
		if price, isBilled := f.visibleIn(f.tx).RetailRegistration(registry.DomainName(offer.Name), offer.Years); isBilled {
			state.Text = "Available: " + formatMoney(price, offer.Currency) + " with tax for " + counted(offer.Years, "year", "years")
		}
		name.URL = ""
		f.offers = append(f.offers, row{Cells: []cell{name, {}, state, {Text: "free name", Class: "soft"}}})
	}
	for _, hit := range found.Domains {
		// reading the domain is far cheaper than reading its history
		if d, exists := f.tx.Domain(registry.DomainName(hit.Name)); exists {
			f.addRecord(&record{Version: &store.Version{Kind: registry.KindDomain, Key: hit.Name}, Provenance: &d.Provenance, Statuses: d.Statuses, Domain: d})
		}
	}
	for _, hit := range found.Contacts {
		f.add(registry.KindContact, row{Cells: []cell{f.contactCell(hit.ID, hit.Look), {Text: sponsorName(f.tx, registry.RegistrarID(hit.Sponsor))}, {}}})
	}
	for _, hit := range found.PastContacts {
		shown := cell{
			Text: hit.ID + ": " + hit.NameAndTown, URL: withQuery(erasuresPath+"/new", "contact", hit.ROID, "take", strings.Join(hit.Take, " ")),
		}
		f.hits = append(f.hits, row{Cells: []cell{shown, {}, {Text: hit.Summary()}, {Text: "history of a contact", Class: "soft"}}})
	}
	for _, reference := range found.SiteRequests {
		f.hits = append(f.hits,
			row{Cells: []cell{{Text: reference, URL: portalRequestsPath + "/" + reference + "/show"}, {}, {}, {Text: "request on the site", Class: "soft"}}})
	}
	all := withQuery("/domains", "contains", f.text)
	if found.IsCountPartial {
		f.further = append(f.further, link{Text: "Look through all names", URL: all})
	} else if found.DomainCount > len(found.Domains) {
		f.further = append(f.further, link{Text: "All " + formatCount(found.DomainCount) + " names that contain it", URL: all})
	}
	if found.NextContacts != "" {
		f.further = append(f.further, link{Text: "Further contacts", URL: withQuery("/search", "q", f.text, "next", found.NextContacts)})
	}
	if found.NextContacts != "" && len(found.Contacts) == 0 {
		f.note = " Not all contacts have been searched yet: follow “Further contacts”."
	}
	if !found.SearchedContacts {
		f.note = " People and companies were not searched: that needs the support role for all TLDs, and a cluster that can record it."
	}
	return nil
}

// findApplicants adds the customers who have applied on the site, and have no contact yet.
func (f *finder) findApplicants() {
	v := f.visibleIn(f.tx)
	if !v.SeesCustomers() {
		return
	}
	numbers := v.CustomersAsked("", search.Matcher(f.text))
	for _, number := range numbers[:min(len(numbers), hitsPerKind)] {
		f.hits = append(f.hits, row{Cells: []cell{customerCell(number), {}, {Text: "Has applied on the site, and is asked to pay"}, {Text: "direct customer", Class: "soft"}}})
	}
	if len(numbers) > hitsPerKind {
		f.further = append(f.further, link{Text: "All customers that fit", URL: withQuery(customersPath, "q", f.text)})
	}
}

// contactCell returns a cell that links to a contact. It includes the contact's name and town if
// look gives access to its personal data.
func (f *finder) contactCell(id string, look history.Look) cell {
	shown := objectCell(registry.KindContact, id)
	if c, found := f.tx.Contact(registry.ContactID(id)); found {
		shown.Text = strings.TrimSuffix(shown.Text+": "+history.NameAndTown(c, look), ": ")
	}
	return shown
}

// offerText returns "500.00 EUR for 1 year (premium: tier-1)".
func offerText(o *search.Offer) string {
	text := formatMoney(money.Of(o.PriceMinor), o.Currency) + " for " + counted(o.Years, "year", "years")
	if o.Class != "" {
		text += " (premium: " + o.Class + ")"
	}
	if o.Promotion != "" {
		text += " (promotion: " + o.Promotion + ")"
	}
	return text
}

// registrationForm returns the address at which the viewer can register the name, "" if there is none.
func (f *finder) registrationForm(name string) string {
	form := "/do/domain/create"
	if _, hasHouse := f.tx.HouseRegistrar(); f.isStaff() && !hasHouse {
		return ""
	} else if f.isStaff() {
		form = "/do/domain/new"
	}
	return f.allowedLink("", withQuery(form, "name", name)).URL
}

// nearest returns the most helpful page for a name that belongs to no object. That is the list of
// the domains which use it as a name server, or else the page of the domain that the name would be
// in. It returns "" if there is neither.
func (f *finder) nearest() string {
	name, err := registry.ParseTypedName(f.text)
	if err != nil {
		return ""
	}
	if served, more, err := recordKinds[0].preview(f.request, f.tx, "ns", string(name), 1); err == nil && (more || len(served) > 0) {
		return withQuery("/domains", "ns", string(name))
	}
	if tld, found := f.tx.TLDOf(name); found && name != tld.Name {
		return objectAddress(registry.KindDomain, string(name.AncestorWithLabels(tld.Name.Labels()+1)))
	}
	return ""
}

// findCustomers returns the customers that a filter means: by a number or a reference, a contact's
// id, a part of a domain name of theirs or, if the viewer may see that, by their name or address.
func (req *request) findCustomers(typed string) (found map[uint64]bool, err error) {
	const maxFound = 2000
	text := search.Pasted(typed)
	if text == "" {
		return nil, nil
	}
	err = req.view(func(tx *store.ReadTx) error {
		v := req.visibleIn(tx)
		var contacts []registry.ContactID
		if v.SeesCustomers() && req.house != "" {
			contacts, _ = search.Contacts(req.ctx, tx, req.house, text, "", maxFound)
		}
		number := customerNumberIn(v, text)
		names := []registry.DomainName{storedName(text)}
		if number == 0 && req.house != "" && !tx.HasDomain(names[0]) {
			names = search.Names(req.ctx, tx, req.house, text, maxFound)
		}
		found = v.CustomersOf(number, names, append(contacts, registry.ContactID(text)))
		for _, number := range v.CustomersAsked(storedName(text), search.Matcher(text)) {
			found[number] = true
		}
		return nil
	})
	return found, err
}
