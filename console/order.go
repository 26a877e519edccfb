package console

import (
	"io"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"cadastre/epp/eppxml"
	"cadastre/query/listing"
	"cadastre/registry"
	"cadastre/registry/money"
	"cadastre/store"
)

// maxOrderNames is the largest number of names in one form: they are sent one after the other well
// within changeTimeout, even with the leader on another continent.
const maxOrderNames = 1000

// order is something that a registrar's people, or staff for the house registrar, have done to one
// object or to many. Each becomes an EPP command.
type order struct {
	kind registry.ObjectKind
	// verb ends the address. action and done stand before the name, or the number of names.
	verb, title, subtitle, action, done string
	// line is the start of the equivalent command line, after "cadastre epp".
	line string
	// fee is the command whose price is shown and agreed to, "" for one that costs nothing.
	fee eppxml.FeeCommandName
	// isForeign admits objects that are not the registrar's; isEdit begins with one object as it
	// is.
	isForeign, isEdit, isDangerous bool
	// isSingle takes one typed name, where other orders for domains take many.
	isSingle bool
	// fields returns the form's fields other than the names. The item is that of an edit, and else
	// empty.
	fields func(*ordering, *orderItem) []field
	// find returns the names, where they are not typed.
	find func(*ordering) ([]listing.NamedDomain, error)
	// compose gives the item its command and its row, or a problem. Its error is about the form.
	compose func(*ordering, *orderItem) error
}

// ordering is an order that somebody is filling in.
type ordering struct {
	*request
	*order
	registrar *registry.Registrar
	// own are the fields beside the names.
	own []field
	// tx is open while fields, find and compose run.
	tx    *store.ReadTx
	years uint32
	// newHosts are name servers elsewhere that are created first.
	newHosts []string
	// newContact is a registrant who is created first.
	newContact *orderItem
	notes      []string
	// listNotes are about the file of names.
	listNotes []string
	// next is the page to go to afterwards, if not the object's.
	next string
}

// orderItem is one object of an order.
type orderItem struct {
	name   string
	listed listing.NamedDomain
	// What the state has, if it is the registrar's own.
	roid     registry.ROID
	statuses registry.Statuses
	domain   *registry.Domain
	host     *registry.Host
	contact  *registry.Contact
	// transfer is a pending one, whoever's it is.
	transfer *registry.Transfer
	tld      *registry.TLD

	// isBilled is set if staff order something for which a direct customer would have to pay.
	isBilled   bool
	price      money.Amount
	priceClass string
	changes    []difference
	problem    string
	body       eppxml.Body
	extensions [][]byte
	// flags do the same on the command line, unless it has none for that.
	flags     []string
	hasNoLine bool
	secret    string
}

// stateRow is about an object as a whole. Alone, it shows the object's name.
const stateRow = "State"

func (i *orderItem) shows(what, before, after string) {
	if before != after {
		i.changes = append(i.changes, difference{Subject: what, Before: before, After: after})
	}
}

// unless foretells the refusal that a status will bring.
func (i *orderItem) unless(statuses ...registry.Status) {
	for _, status := range statuses {
		if i.statuses.Has(status) {
			i.problem = statusText(string(status)) + ": the status " + string(status) + " forbids it"
		}
	}
}

func allOrders() []order {
	return slices.Concat([]order{customerOrder(), newHolderOrder()}, domainOrders(),
		domainUpdateOrders(), hostOrders(), contactOrders(), []order{verifyOrder()}, transferOrders())
}

func (o *order) address() string { return pathTo("do", o.kind.String(), o.verb) }

func orderRoutes() []route {
	all := []route{{Path: "/do", Access: forOrders(), Page: orderIndex}, {Path: "/do/domain/unlock", Access: forTechnicians(0), Change: orderUnlock}}
	for _, o := range allOrders() {
		all = append(all, route{Path: o.address(), Access: forOrders(), Change: ofRegistrar(func(req *request, r *registry.Registrar) (*change, error) {
			within := *r
			within.TLDs = slices.DeleteFunc(slices.Clone(r.TLDs), func(tld registry.DomainName) bool { return !req.seesTLD(tld) })
			return (&ordering{request: req, order: &o, registrar: &within}).describe()
		})})
	}
	return all
}

// everydayOrders are the verbs for domains that the index puts first.
var everydayOrders = []string{"new", "renew", "update", "restore", "transfer", "code"}

func orderIndex(req *request) error {
	r, err := req.pathRegistrar()
	if err != nil {
		return err
	}
	groups := map[string][]link{}
	for _, o := range allOrders() {
		group := o.kind.String()
		if o.kind == registry.KindDomain && slices.Contains(everydayOrders, o.verb) {
			group = "everyday"
		}
		groups[group] = append(groups[group], link{Text: o.title, URL: o.address()})
	}
	groups["domain"] = append(groups["domain"], req.allowed([]link{{Text: "Lift a registry lock", URL: "/do/domain/unlock"}})...)
	h := head{Title: "Orders", Subtitle: "Register and look after your names by hand. You see what changes, and what it costs, before anything is done."}
	if req.isStaff() {
		h.Subtitle = "You act for " + r.Name + ", the registry's own registrar. You see what changes, and what it costs, before anything is done."
	}
	return req.render("order_index.html", h, groups)
}

func orderHead(title, subtitle string) head {
	return head{Title: title, Subtitle: subtitle, Crumbs: []link{{Text: "Orders", URL: "/do"}}}
}

func (o *ordering) within(fn func() error) error {
	return o.view(func(tx *store.ReadTx) error {
		o.tx = tx
		return fn()
	})
}

// entry is value for a field that only some forms have: an address cannot slip in what the form
// does not show.
func (o *ordering) entry(name string) string {
	if !slices.ContainsFunc(o.own, func(f field) bool { return f.Name == name }) {
		return ""
	}
	return o.value(name)
}

func (o *ordering) takesMany() bool { return o.kind == registry.KindDomain && !o.isEdit && !o.isSingle }

func (o *ordering) describe() (*change, error) {
	names := slices.Concat(o.values("name"), o.values("key")) // lists send what was ticked
	o.r.PostForm.Del("name")
	o.r.Form.Set("name", strings.Join(names, "\n"))
	c := &change{Head: orderHead(o.title, o.subtitle), Fields: o.nameFields(), Back: pathTo(o.kind.String() + "s"), Plan: o.plan}
	if o.isCorrection() {
		c.Head = orderHead(correctionTitle, correctionSubtitle)
	}
	switch {
	case o.isEdit && o.value("name") == "":
		return nil, o.render("order_which.html", c.Head, field{Name: "name", Label: "Which " + o.kind.String() + "?", Mono: true})
	case o.address() == "/do/domain/update" && len(names) > 1:
		return nil, o.redirect(addressWith("/do/domain/change", url.Values{"name": names}))
	case o.isSingle && o.value("name") != "" && o.r.Method == http.MethodGet:
		c.Head.Subtitle = o.offerText()
	}
	return c, o.within(func() error {
		one := &orderItem{name: o.value("name")}
		o.load(one)
		if one.roid != "" {
			c.Back = pathTo(o.kind.String()+"s", one.name)
		}
		if o.isEdit {
			if one.roid == "" {
				return notFound(o.noSuchObject())
			}
			if one.contact != nil && o.fields != nil && !o.currentLook(o.tx, one.contact).Opens(one.contact) {
				return forbidden("This form shows personal data. Open them on the contact's page first, which is put on record")
			}
			c.Subject = one.roid
			c.Head.Crumbs = append(c.Head.Crumbs, link{Text: one.name, URL: c.Back})
		} else {
			one = &orderItem{}
		}
		if o.fields != nil {
			o.own = o.fields(o, one)
		}
		o.own = append(o.own, o.saleFields()...)
		c.Fields = append(c.Fields, o.own...)
		return nil
	})
}

func (o *ordering) noSuchObject() string {
	if o.isStaff() {
		return "The house registrar has no such " + o.kind.String()
	}
	return "You have no such " + o.kind.String()
}

func (o *ordering) nameFields() []field {
	switch {
	case o.find != nil:
		return nil
	case o.isEdit:
		return []field{{Name: "name", Kind: fieldHidden}}
	case o.isSingle:
		return []field{{Name: "name", Label: "Domain name", Required: true, Mono: true}}
	case o.kind == registry.KindContact:
		return []field{{Name: "name", Label: "Contact id", Required: true, Mono: true}}
	case o.kind == registry.KindHost:
		return []field{{Name: "name", Label: "Host name", Required: true, Mono: true}}
	default:
		return []field{
			{Name: "name", Label: "Names", Hint: "One per line.", Kind: fieldLines},
			{Name: "file", Label: "Or a file", Hint: "Names, or CSV with a column “name”; up to " + formatCount(maxOrderNames) + ".", Kind: fieldFile},
			encodingField(),
		}
	}
}

// load finds the item's object. Another registrar's looks like none, and so does one outside the
// TLDs to which the viewer's roles are limited.
func (o *ordering) load(i *orderItem) {
	if o.kind == registry.KindContact {
		if c, found := o.tx.Contact(registry.ContactID(i.name)); found && len(o.TLDs) == 0 {
			i.transfer = c.Transfer
			if c.Sponsor == o.registrar.ID {
				i.contact = c
				i.roid = c.ROID
				i.statuses = c.Statuses
			}
		}
		return
	}
	name, err := registry.ParseTypedName(i.name)
	if err != nil {
		i.problem = "This is not a valid name"
		return
	}
	i.name = string(name)
	if i.tld, _ = o.tx.TLDOf(name); len(o.TLDs) > 0 && (i.tld == nil || !o.seesTLD(i.tld.Name)) {
		return
	}
	if o.kind == registry.KindHost {
		if h, found := o.tx.Host(name); found && h.Sponsor == o.registrar.ID {
			i.host = h
			i.roid = h.ROID
			i.statuses = h.Statuses
		}
	} else if d, found := o.tx.Domain(name); found {
		i.transfer = d.Transfer
		if d.Sponsor == o.registrar.ID {
			i.domain = d
			i.roid = d.ROID
			i.statuses = d.Statuses
		}
	}
}

func (o *ordering) parseNames() ([]listing.NamedDomain, error) {
	input := o.value("name")
	file := o.file("file")
	in := io.Reader(strings.NewReader(input))
	from := "The list"
	switch {
	case o.find != nil:
		return o.find(o)
	case !o.takesMany():
		return []listing.NamedDomain{{Name: registry.DomainName(input)}}, nil
	case input == "" && len(file) == 0:
		return nil, invalid("name", "Type names, or choose a file that is not empty")
	case input != "" && len(file) > 0:
		return nil, invalid("name", "Give either names or a file")
	case input == "":
		text, err := o.uploadedText(file)
		if err != nil {
			return nil, err
		}
		in = text
		from = "The file"
	}
	read := listing.ReadNames
	if o.fee == eppxml.FeeTransfer {
		read = listing.ReadTransfers
	}
	names, notes, err := read(in, from, maxOrderNames)
	if err != nil {
		return nil, invalid("name", err.Error())
	}
	o.listNotes = notes
	return names, nil
}
