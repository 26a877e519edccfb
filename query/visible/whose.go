package visible

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"cadastre/fsm/core"
	"cadastre/fsm/house"
	"cadastre/fsm/privacy"
	"cadastre/query/history"
	"cadastre/query/invoice"
	"cadastre/query/mailbox"
	"cadastre/registry"
	"cadastre/store"
)

// Staff see the name and town of the person on whom they are about to act. Each look is recorded
// before the data is returned.

const (
	// maxNamesShown bounds the different names of one customer or contact that are shown.
	maxNamesShown = 5
	// maxRequestsRead limits the payment requests that are read to find a customer's name or money.
	maxRequestsRead = 50
)

// ActsOnCustomers reports whether the viewer's roles allow reading what names a customer or a payer.
func (v *View) ActsOnCustomers() bool {
	return v.seesAllTLDs() && (v.person.Has(registry.SupportRole) || v.person.Has(registry.FinanceRole))
}

// seesNames reports whether the viewer may act on customers, and the cluster can record the
// viewer's looks.
func (v *View) seesNames() bool { return v.ActsOnCustomers() && !v.viewer.HasNoLeader }

func (v *View) recordLook(kind registry.ObjectKind, key, purpose string) error {
	reader := v.Reader()
	reader.Purpose = purpose
	return reader.Record(v.viewer.ctx, kind, key, registry.ViaStatus)
}

// namesOf returns the different names and towns of contacts, or of versions of one.
func (v *View) namesOf(contacts []*registry.Contact, purpose string) (string, error) {
	var names []string
	isRecorded := map[registry.ROID]bool{}
	for _, c := range contacts {
		label := mailbox.LabelOf(mailbox.PostalOf(c))
		if label == "" || slices.Contains(names, label) {
			continue
		}
		if len(names) == maxNamesShown {
			names = append(names, "and more")
			break
		}
		if !isRecorded[c.ROID] {
			if err := v.recordLook(registry.KindContact, history.KeyOfLook(v.tx, c.ID, c.ROID), purpose); err != nil {
				return "", err
			}
		}
		isRecorded[c.ROID] = true
		names = append(names, label)
	}
	return strings.Join(names, "; "), nil
}

// WhoIsErased returns the names and towns in the versions that an erasure takes, the newest first.
// It returns "" if the viewer may not see them.
func (v *View) WhoIsErased(p *privacy.PlannedErasure) (string, error) {
	if !v.seesNames() || p.Extent == privacy.ErasesNone {
		return "", nil
	}
	versions := slices.Clone(p.Own)
	if len(versions) == 0 { // no version is marked as the person's, so show all
		all, _ := privacy.LatestVersions(v.tx, p.ROID)
		for _, version := range slices.Backward(all) {
			versions = append(versions, version.Contact)
		}
	}
	slices.Reverse(versions)
	return v.namesOf(versions, "preview of an erasure")
}

// MoneyOfErased returns a warning about the money of the customers to whom the contact of the
// erasure belongs or belonged. It returns "" if they have no money.
func (v *View) MoneyOfErased(p *privacy.PlannedErasure) string {
	if p.Extent == privacy.ErasesNone {
		return ""
	}
	var numbers []uint64
	if p.IsDeleted {
		numbers = append(numbers, v.tx.CustomerOf(p.ID))
	}
	for _, request := range v.tx.PaymentRequests(store.RequestsOf(p.ROID), maxRequestsRead) {
		if !p.Stays || v.tx.HasLostItsContact(request) {
			numbers = append(numbers, request.CustomerNumber)
		}
	}
	slices.Sort(numbers)
	var sentences []string
	for _, number := range slices.Compact(numbers) {
		if has := v.MoneyOfCustomer(number); has != "" {
			sentences = append(sentences, fmt.Sprintf("Customer %d has %s, which an erasure does not settle.", number, has))
		}
	}
	return strings.Join(sentences, " ")
}

// MoneyOfCustomer puts a customer's accounts into words, such as "4.90 EUR of credit". It returns "" if they are empty.
// Given several customers, it adds up their accounts as a join does.
func (v *View) MoneyOfCustomer(numbers ...uint64) string {
	if !v.seesAllTLDs() {
		return ""
	}
	var currencies, parts, debts []string
	sums := map[string]store.CustomerMoney{}
	for _, number := range numbers {
		for _, p := range v.tx.PaymentRequests(store.RequestsWithMoneyOf(number), maxRequestsRead) {
			if !slices.Contains(currencies, p.Currency) {
				currencies = append(currencies, p.Currency)
			}
			has, sum := v.tx.MoneyOf(p), sums[p.Currency]
			sums[p.Currency] = store.CustomerMoney{Credit: sum.Credit.Plus(has.Credit), Refund: sum.Refund.Plus(has.Refund)}
		}
		for _, p := range v.tx.PaymentRequests(store.OwnDebtsOf(number), maxRequestsRead) {
			debts = append(debts, "a debt of "+registry.FormatMoney(p.DebtMinor, p.Currency))
		}
	}
	for _, currency := range currencies {
		has := sums[currency]
		if has.Credit.IsPositive() {
			parts = append(parts, has.Credit.FormatWithCurrency(currency)+" of credit")
		}
		if has.Credit.IsNegative() {
			parts = append(parts, "a debt of "+has.Credit.Neg().FormatWithCurrency(currency))
		}
		if has.Refund.IsPositive() {
			parts = append(parts, has.Refund.FormatWithCurrency(currency)+" to be paid back")
		}
	}
	return strings.Join(append(parts, debts...), " and ")
}

// WhoIs returns the label of a customer, "" if the viewer may not see it or none is stored.
func (v *View) WhoIs(c *invoice.Customer, purpose string) (string, error) {
	if !v.seesNames() {
		return "", nil
	}
	if who := mailbox.CustomerWithNumber(v.tx, c.Number); who != nil {
		return v.namesOf([]*registry.Contact{who.Main}, purpose)
	}
	for _, p := range v.tx.PaymentRequests(store.RequestsOfCustomer(c.Number), maxRequestsRead) {
		if a, found := v.tx.PortalRequest(p.Application); found && a.Holder != nil {
			if err := v.recordLook(registry.KindDomain, string(a.Name), history.PurposeOfRequest(a.ID)); err != nil {
				return "", err
			}
			return mailbox.LabelOf(a.Holder.Postal), nil
		}
		if former := v.contactWhenAsked(p); former != nil {
			return v.namesOf([]*registry.Contact{former}, purpose)
		}
	}
	return "", nil
}

// contactWhenAsked returns the contact of a payment request as it was when the request was made,
// since it may describe somebody else by now. An applicant's contact is created after their
// request; for it, the first version is returned. The result is nil if there is no contact.
func (v *View) contactWhenAsked(p *registry.PaymentRequest) (then *registry.Contact) {
	if p.Customer == "" {
		return nil
	}
	versions := 0
	v.tx.History(p.Customer, func(version *store.Version) bool {
		if version.Deleted || (then != nil && !version.At.Before(p.CreatedAt)) {
			return false
		}
		then = version.Contact()
		versions++
		return versions < core.MaxLaterVersions
	})
	return then
}

// CustomerToJoin describes a customer by their label and money, for the preview of joining
// two customers.
func (v *View) CustomerToJoin(number uint64) (string, error) {
	c, err := v.Customer(number, "")
	if err != nil {
		return "", err
	}
	who, err := v.WhoIs(c, "preview of a join")
	if err != nil {
		return "", err
	}
	has := cmp.Or(v.MoneyOfCustomer(c.Number), "no money")
	return fmt.Sprintf("Customer %d: %s, with %s", c.Number, cmp.Or(who, "name not shown"), has), nil
}

// EqualCustomers finds up to limit customers that have the same person, organisation and confirmed
// address as an older customer. It maps the number of each to the number of the older one.
func (v *View) EqualCustomers(limit int) (map[uint64]uint64, error) {
	older := map[uint64]uint64{}
	if !v.seesAllTLDs() {
		return older, nil
	}
	// Comparing costs two scans, so it is spared the many who are alone at their address.
	type linked struct {
		store.CustomerLink
		address registry.AddressKey
	}
	var links []linked
	usersOf := map[registry.AddressKey]int{}
	v.tx.EachCustomerLink(func(link store.CustomerLink) bool {
		contact, _ := v.tx.Contact(link.Contact) // a link is removed with its contact, so the contact exists
		address := v.tx.AddressKey(contact)
		links = append(links, linked{link, address})
		usersOf[address]++
		return v.viewer.ctx.Err() == nil
	})
	v.tx.EachPortalRequestAddress(func(address registry.AddressKey) { usersOf[address]++ })
	isCompared := map[string]bool{} // a customer may have thousands of equal contacts
	for _, link := range links {
		if len(older) >= limit || v.viewer.ctx.Err() != nil {
			break
		}
		if usersOf[link.address] == 1 {
			continue
		}
		contact, _ := v.tx.Contact(link.Contact)
		key := fmt.Sprint(link.Customer, contact.MailAddress(), contact.HasUnconfirmedEmail, contact.Postal)
		if isCompared[key] {
			continue
		}
		isCompared[key] = true
		for equal := range house.EqualCustomers(v.tx, contact) {
			if equal < cmp.Or(older[link.Customer], link.Customer) {
				older[link.Customer] = equal
			}
		}
	}
	return older, v.viewer.ctx.Err()
}
