package console

import (
	"cmp"
	"crypto/rand"
	"errors"
	"fmt"
	"slices"
	"strings"

	"cadastre/epp/eppxml"
	"cadastre/epp/orders"
	"cadastre/fsm/core"
	"cadastre/fsm/house"
	"cadastre/query/person"
	"cadastre/query/visible"
	"cadastre/registry"
	"cadastre/registry/money"
)

const (
	customerOrderPath = "/do/domain/new"
	// newContactIDChars gives 50 random bits, and an id that can be read out on the phone.
	newContactIDChars = 10
	// maxSimilarCustomers keeps the preview short if an agency gives its own details to all its clients.
	maxSimilarCustomers = 3
)

// customerOrder registers one name in one form, and creates the registrant and the name servers
// that it needs.
func customerOrder() order {
	return order{
		kind: registry.KindDomain, verb: "new", title: "Register a name", subtitle: "Enter the name and its registrant. You see the price before anything is done.",
		action: "Register", done: "Registered", line: "create", fee: eppxml.FeeCreate,
		isForeign: true, isSingle: true, fields: customerFields, compose: composeForCustomer,
	}
}

// newCustomerFields returns the fields for a new registrant. They include the kind and the identity
// number only if one of the registrar's TLDs needs them.
func (o *ordering) newCustomerFields() []field {
	fields := contactFormFields(blankContact())
	fields[0].Label = "Registrant's name"
	if slices.ContainsFunc(o.tx.TLDs(), func(tld *registry.TLD) bool {
		return slices.Contains(o.registrar.TLDs, tld.Name) &&
			(tld.Policy.RequireRegistrantID || len(tld.Policy.RegistrantKinds) > 0 || tld.Policy.MaxDomainsPerRegistrant > 0)
	}) {
		fields = append(fields, identityFields(blankContact())...)
	}
	return fields
}

func customerFields(o *ordering, i *orderItem) []field {
	usual := registrationFields(o, i)
	years, servers, rest := usual[0], usual[2], usual[3:]
	rest[0].Hint = "Such as admin:jd1 tech:jd2. The registrant takes the roles that the TLD requires and that you leave out."
	fields := slices.Concat([]field{years, servers}, o.holderFields(), rest)
	if o.billsTypedName() { // a payment request cannot carry these
		return slices.DeleteFunc(fields, func(f field) bool {
			return slices.Contains(laterFields(), f.Name) && o.value(f.Name) == ""
		})
	}
	return fields
}

// billsTypedName reports whether the form is going to make a payment request, as far as that is known yet.
func (o *ordering) billsTypedName() bool {
	typed := &orderItem{name: o.value("name")}
	o.load(typed)
	isBilled := typed.tld == nil || core.BillsCustomers(o.tx, typed.tld)
	return isBilled && len(o.saleFields()) > 0 && o.value("payment") != giftChoice
}

func newContactIDField() field {
	return field{Name: "new_id", Kind: fieldHidden, Value: "c-" + strings.ToLower(rand.Text()[:newContactIDChars])}
}

func composeForCustomer(o *ordering, i *orderItem) error {
	isThin := i.tld.Policy.DataModel == registry.DataModelThin ||
		(slices.Contains(o.registrar.ThinTLDs, i.tld.Name) && i.tld.Policy.DataModel == registry.DataModelPerRegistrar)
	if isThin && (o.hasEntered(o.newCustomerFields()) || o.value("registrant") != "") {
		return invalid("person", "Leave the registrant empty: names in ."+string(i.tld.Name)+" have no contacts")
	}
	if !isThin {
		if err := o.enteredHolder(); err != nil {
			return err
		}
	}
	holder := o.holder.Value
	parts, err := o.parseParts("", i)
	if err != nil {
		return err
	}
	for _, role := range i.tld.Policy.RequiredContacts {
		if holder != "" && role != "registrant" && !slices.ContainsFunc(parts[orders.Contacts], func(c string) bool { return strings.HasPrefix(c, role+":") }) {
			parts[orders.Contacts] = append(parts[orders.Contacts], role+":"+holder)
		}
	}
	i.shows("Domain name", "", displayOrderName(i.name))
	o.composeCreate(i, holder, parts)
	o.showHolder(i)
	if o.newContact != nil {
		for _, row := range o.newContact.changes {
			i.shows(row.Subject, "", row.After)
		}
	}
	return nil
}

// noteSimilarCustomers names the customers who may be the new one of the form, under another
// spelling of the name. With the same name, the new contact becomes theirs by itself.
func (o *ordering) noteSimilarCustomers() error {
	v := o.visibleIn(o.tx)
	if !o.registrar.House || !v.SeesCustomers() {
		return nil
	}
	entered := o.enteredContact(blankContact())
	entered.Sponsor = o.registrar.ID
	for range house.EqualCustomers(o.tx, entered) {
		return nil
	}
	var numbers []uint64
	var all []visible.Who
	for _, c := range person.Housemates(o.tx, entered) {
		number := o.tx.CustomerOf(c.ID)
		if number != 0 && !slices.Contains(numbers, number) && len(numbers) < maxSimilarCustomers {
			numbers = append(numbers, number)
			all = append(all, v.WhoIsCustomer(number))
		}
	}
	labels, err := v.Names(all, "choice of a registrant")
	for n, label := range labels {
		o.note(fmt.Sprintf("Customer %d, “%s”, has the same e-mail address, and the same street or telephone. "+
			"If this is the same person, enter %[1]d as the returning customer. Otherwise they become a second customer.", numbers[n], label))
	}
	return err
}

// offerText says whether the name that the form opens with is available, and at what price.
func (o *ordering) offerText() string {
	i := &orderItem{name: o.value("name")}
	retail := money.Amount{}
	err := o.within(func() error {
		o.load(i)
		if i.problem == "" {
			o.checkOrderable(i)
			retail, i.isBilled = o.visibleIn(o.tx).RetailRegistration(registry.DomainName(i.name), 0)
		}
		return nil
	})
	if err == nil && i.problem == "" {
		err = o.quote([]*orderItem{i})
	}
	switch {
	case err != nil:
		return o.explain(err)
	case i.problem != "":
		return displayOrderName(i.name) + " is not available: " + strings.TrimSuffix(i.problem, ".") + "."
	case i.isBilled:
		return displayOrderName(i.name) + " is available, for " + formatMoney(retail, i.tld.Policy.Currency) + " with tax."
	default:
		return displayOrderName(i.name) + " is available, for " + formatMoney(i.price, i.tld.Policy.Currency) + "."
	}
}

// sendWithContact creates the new registrant first, and deletes it again if the name is refused.
func (o *ordering) sendWithContact(send func() (*outcome, error)) (*outcome, error) {
	contact := o.newContact
	if _, err := o.exchange(o.requestID(2), contact.body, contact.extensions...); err != nil {
		return nil, err
	}
	done, err := send()
	if err == nil || errors.Is(err, registry.CodeOutcomeUnknown) {
		return done, err
	}
	if _, left := o.exchange(nil, &eppxml.ContactDelete{ID: contact.name}); left != nil {
		refusal := cmp.Or(strings.TrimSuffix(o.explain(err), "."), "Not done")
		return nil, conflicting(refusal + ". The contact " + contact.name + " was created: enter it as a returning customer")
	}
	return nil, err
}
