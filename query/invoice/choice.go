package invoice

import (
	"cmp"
	"slices"
	"time"

	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	"cadastre/fsm/house"
	"cadastre/registry"
	"cadastre/registry/money"
	"cadastre/store"
)

// maxNamesSearched bounds the names and the requests of one contact among which due names are looked for.
const maxNamesSearched = 5000

// NameChoice has the due names of one contact that fit into one order, so that the customer can tick those to keep.
type NameChoice struct {
	Contact  registry.ContactID
	Currency string
	Names    []DueName
	// Credit is the customer's money that waits for this choice. It is zero if none waits.
	Credit money.Amount
	// KeptUntil is until when the Credit keeps all the names that it covers.
	KeptUntil time.Time
}

// DueName is a name of a NameChoice, with what it costs to keep it for the shortest period.
type DueName struct {
	registry.PaymentItem
	// IsAsked is set if the registry has made a request for the name. Otherwise the name is due soon.
	IsAsked bool
	// Order is the reference of the customer's order for the name, or "".
	Order string
	// IsCovered is set if the name awaits a choice, so that the Credit would pay for it alone.
	IsCovered bool
	// wasOrdered is set if the name has an order, or if its standing request was ordered as it is.
	wasOrdered bool
}

// ChoicesOf returns the due names of a contact of the house registrar, the earliest expiry first. There is one choice for
// each currency, and a further one whenever an order would have too many names.
func ChoicesOf(tx *store.ReadTx, c *registry.Contact) (choices []*NameChoice) {
	last := map[string]*NameChoice{} // by currency
	for _, d := range findDueNames(tx, c) {
		name, isPayable := describeDueName(tx, d)
		if !isPayable {
			continue
		}
		tld, _ := tx.TLD(d.TLD) // a name has its TLD
		currency := tld.Policy.Currency
		if last[currency] == nil || len(last[currency].Names) == house.MaxRequestItems {
			last[currency] = &NameChoice{Contact: c.ID, Currency: currency}
			choices = append(choices, last[currency])
		}
		choice := last[currency]
		choice.Names = append(choice.Names, name)
		if name.IsCovered && choice.Credit.IsZero() {
			p := house.OpenRequestOf(tx, d) // that of the name that expires first
			choice.Credit = house.CreditForChoice(tx, p)
			for _, w := range house.ChoiceWaitsOf(tx, p) {
				choice.KeptUntil = core.Earlier(cmp.Or(choice.KeptUntil, w.Until), w.Until)
			}
		}
	}
	return choices
}

// ChoiceOf returns the choice that has an open name of a request, or nil.
func ChoiceOf(tx *store.ReadTx, p *registry.PaymentRequest) *NameChoice {
	c, found := tx.Contact(p.Contact)
	if !found || !house.IsOfItsContact(tx, p) || !p.Has(registry.ItemOpen) {
		return nil
	}
	isOfRequest := func(name DueName) bool {
		return slices.ContainsFunc(p.Items, func(item registry.PaymentItem) bool {
			return item.State == registry.ItemOpen && item.ROID == name.ROID
		})
	}
	for _, choice := range ChoicesOf(tx, c) {
		if choice.Currency == p.Currency && slices.ContainsFunc(choice.Names, isOfRequest) {
			return choice
		}
	}
	return nil
}

// findDueNames returns the names that a contact holds, and that have a standing request or expire soon.
func findDueNames(tx *store.ReadTx, c *registry.Contact) (due []*registry.Domain) {
	isAsked := map[registry.DomainName]bool{}
	names := tx.ContactUsers(c.ID, maxNamesSearched)
	for _, p := range tx.PaymentRequests(store.RequestsOf(c.ROID), maxNamesSearched) {
		for _, item := range p.Items {
			if p.EndsAt.IsZero() && item.State == registry.ItemOpen {
				isAsked[item.Name] = true
				names = append(names, item.Name)
			}
		}
	}
	slices.Sort(names)
	for _, name := range slices.Compact(names) {
		d, found := tx.Domain(name)
		if !found || d.Registrant.Key() != c.ID.Key() {
			continue
		}
		if isAsked[name] || (d.Phase == registry.PhaseNone && house.IsDueSoon(tx, d)) {
			due = append(due, d)
		}
	}
	slices.SortStableFunc(due, func(a, b *registry.Domain) int { return a.ExpiresAt.Compare(b.ExpiresAt) })
	return due
}

func describeDueName(tx *store.ReadTx, d *registry.Domain) (name DueName, isPayable bool) {
	item, err := house.OwnRenewalItem(tx, d, 0)
	if err != nil {
		return name, false
	}
	open := house.RequestsOfName(tx, d)
	name.PaymentItem = house.WithAskedPrice(item, open)
	for _, p := range open {
		asked := p.Items[slices.IndexFunc(p.Items, func(i registry.PaymentItem) bool { return i.Name == d.Name })]
		if p.EndsAt.IsZero() {
			name.IsAsked = true
			name.IsCovered = !asked.ChoiceAwaitedAt.IsZero()
		} else {
			name.Order = p.Reference
		}
		name.wasOrdered = name.wasOrdered || name.Order != "" || asked.Want == registry.WantOrdered
	}
	return name, true
}

// IsWorthOffering reports whether the choice does anything that paying one request does not.
func (c *NameChoice) IsWorthOffering() bool {
	only := c.Names[0]
	return len(c.Names) > 1 || only.IsCovered || (!only.IsAsked && only.Order == "")
}

// Ticked returns the names that are ticked when the choice is opened. They are those of the earlier choice. Without one,
// they are the names that are not deleted. But nothing is proposed while money waits, since that would be a guess.
//
// For example, 12.10 wait for one.example or two.example, and the customer orders the renewal of three.example.
// That order is no choice. A tick at three.example would spend the 12.10, so nothing is ticked.
func (c *NameChoice) Ticked() (names []string) {
	hasChosen := slices.ContainsFunc(c.Names, func(name DueName) bool { return name.wasOrdered && (name.IsCovered || c.Credit.IsZero()) })
	for _, name := range c.Names {
		isProposed := !hasChosen && c.Credit.IsZero() && name.Operation == registry.OperationRenew
		if (hasChosen && name.wasOrdered) || isProposed {
			names = append(names, string(name.Name))
		}
	}
	return names
}

// Offered returns all names of the choice.
func (c *NameChoice) Offered() (names []string) {
	for _, name := range c.Names {
		names = append(names, string(name.Name))
	}
	return names
}

// OrderOfChoice returns the order for the ticked ones among the offered names, which replaces the earlier choice.
func OrderOfChoice(tx *store.ReadTx, offered, ticked []string) *fsmpb.BillingRequest {
	order := &fsmpb.BillingRequest{Names: ticked}
	if tx.FeatureLevel() >= registry.LevelHolderChooses {
		order.LeftOut = slices.DeleteFunc(slices.Clone(offered), func(name string) bool { return slices.Contains(ticked, name) })
	}
	return order
}

// UnpaidOrderBeside returns the customer's first unpaid order for any name of a request that the registry has made, or nil.
// The customer is asked to pay that order, and not the request.
func UnpaidOrderBeside(tx *store.ReadTx, p *registry.PaymentRequest, b *Bill) *registry.PaymentRequest {
	if !b.Due.IsPositive() || b.IsDebt {
		return nil
	}
	isPaid := func(order *registry.PaymentRequest) bool { return house.StandingOf(tx, order).Due.IsZero() }
	return cmp.Or(slices.DeleteFunc(house.OrdersBeside(tx, p, b.Items), isPaid)...)
}
