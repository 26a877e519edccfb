package console

import (
	"io"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"cadastre/epp/eppxml"
	"cadastre/fsm/core"
	"cadastre/query/listing"
	"cadastre/query/typed"
	"cadastre/registry"
	"cadastre/registry/idn"
	"cadastre/registry/money"
	"cadastre/store"
)

// maxOrderNames is the largest number of names in one form. That many can be sent one after the
// other well within changeTimeout, even with the leader on another continent.
const maxOrderNames = 1000

// order describes an action, such as a renewal, that a registrar's people, or staff for the house
// registrar, can order for one object or for many. It becomes an EPP command for each object.
type order struct {
	kind registry.ObjectKind
	// verb is the last segment of the URL. action and done are put before the object's name, or
	// before the number of names.
	verb, title, subtitle, action, done string
	// line is the start of the equivalent command line, after "cadastre epp".
	line string
	// fee is the command whose price is shown and agreed to, "" for one that costs nothing.
	fee eppxml.FeeCommandName
	// isForeign admits objects that are not the registrar's. isEdit means that the form is about
	// one existing object, and starts with its current values.
	isForeign, isEdit, isDangerous bool
	// isSingle takes one typed name, where other orders for domains take many.
	isSingle bool
	// fields returns the form's fields other than the names. If isEdit is set, it gets the item
	// that is edited, and otherwise an empty item.
	fields func(*ordering, *orderItem) []field
	// find, if set, returns the names, so that they are not typed.
	find func(*ordering) ([]listing.NamedDomain, error)
	// compose sets the item's EPP command and its preview rows, or its problem. It returns an error
	// only for a mistake in the form.
	compose func(*ordering, *orderItem) error
}

// ordering is the state of one request in which somebody fills in an order.
type ordering struct {
	*request
	*order
	registrar *registry.Registrar
	// own are the form's fields other than the names.
	own []field
	// tx is open while fields, find and compose run.
	tx    *store.ReadTx
	years uint32
	// newHosts are name servers outside the registry, whose host objects are created first.
	newHosts []string
	// holders are the returning customers who fit the form. holder has the id and the description of
	// whoever gets the name.
	holders holderChoice
	holder  option
	// newContact is a registrant who is created first.
	newContact *orderItem
	notes      []string
	// listNotes are remarks about the file of names.
	listNotes []string
	// needsCode is set once a trial has ended at a transfer code.
	needsCode bool
	// next is the page to go to afterwards, if not the object's.
	next string
}

// orderItem is one object of an order.
type orderItem struct {
	name   string
	listed listing.NamedDomain
	// These fields hold the object from the state, but only if it is the registrar's own.
	roid     registry.ROID
	statuses registry.Statuses
	domain   *registry.Domain
	host     *registry.Host
	contact  *registry.Contact
	// transfer is the object's transfer. It is set even if the object is another registrar's.
	transfer *registry.Transfer
	tld      *registry.TLD

	// isBilled is set if staff order something for which a direct customer would have to pay.
	isBilled bool
	// isFinal is set for a deletion that cannot be taken back.
	isFinal    bool
	price      money.Amount
	priceClass string
	changes    []difference
	problem    string
	body       eppxml.Body
	extensions [][]byte
	// report, if set, is sent as soon as the item is restored.
	report *eppxml.RGPReport
	// flags are the equivalent flags for the command line. hasNoLine is set if the command line
	// cannot do the same.
	flags     []string
	hasNoLine bool
	secret    string
	// identity is the item's part of plan.Identity.
	identity string
}

// note adds notes to the preview, each only once however many items have it.
func (o *ordering) note(texts ...string) {
	for _, text := range texts {
		if !slices.Contains(o.notes, text) {
			o.notes = append(o.notes, text)
		}
	}
}

// stateRow is the subject of a preview row about an object as a whole. If it is the only row, it
// shows the object's name instead.
const stateRow = "State"

// shows adds a preview row to the item if before and after differ.
func (i *orderItem) shows(what, before, after string) {
	if before != after {
		i.changes = append(i.changes, difference{Subject: what, Before: before, After: after})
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

// within calls fn with o.tx set to a read transaction.
func (o *ordering) within(fn func() error) error {
	return o.view(func(tx *store.ReadTx) error {
		o.tx = tx
		return fn()
	})
}

// entry is like value, but returns "" unless this order's form has the field. So a URL cannot slip
// in a value that the form does not show.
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
		sale := o.saleFields()
		if len(sale) > 0 && o.fee == eppxml.FeeRestore {
			c.Head.Subtitle = "A direct customer's name is back in the DNS once they have paid, or at once if you make it a gift."
		} else if o.isStaff() && o.fee == eppxml.FeeRestore {
			c.Head.Subtitle = "A restored name is back in the DNS at once."
		}
		o.own = append(o.own, sale...)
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
		return []field{{Name: "name", Label: "Domain name", Kind: fieldDomain, Required: true, Mono: true}}
	case o.kind == registry.KindContact:
		return []field{{Name: "name", Label: "Contact id", Required: true, Mono: true}}
	case o.kind == registry.KindHost:
		return []field{{Name: "name", Label: "Host name", Kind: fieldHost, Required: true, Mono: true}}
	default:
		hint := "With line ends, commas or spaces between them."
		if o.fee == eppxml.FeeTransfer {
			hint = "One on each line: name, code."
		}
		return []field{
			{Name: "name", Label: "Names", Hint: hint, Kind: fieldLines},
			{Name: "file", Label: "Or a file", Hint: "Names, or CSV with a column “name”; up to " + formatCount(maxOrderNames) + ".", Kind: fieldFile},
			encodingField(),
		}
	}
}

// load finds the item's object in the state. Another registrar's object is treated as missing, and
// so is an object outside the TLDs to which the viewer's roles are limited.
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
	name, err := typed.Name(i.name)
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
	for _, d := range names {
		if d.AuthInfo == "" {
			continue
		}
		code, _ := typed.Name(d.AuthInfo) // no domain has the empty name
		if _, isName := o.tx.Domain(code); isName {
			return nil, invalid("name", "What follows "+idn.Display(string(d.Name))+" is a registered name, and no code. Write one on each line: name, code")
		}
	}
	names, readings := registrableNames(core.TLDCurrencies(o.tx), names, input)
	o.listNotes = append(notes, readings...)
	return names, nil
}
