package mail

import (
	"time"

	"cadastre/fsm/billing"
	"cadastre/fsm/core"
	"cadastre/fsm/house"
	"cadastre/query/invoice"
	"cadastre/registry"
	"cadastre/store"
)

// Payment is what a direct customer is asked to pay for, and how. Operators' templates rely on its fields.
type Payment struct {
	// Link leads to the payment provider. It and the account may be empty.
	Payee, IBAN, BIC, Link string
	// Covered is the part of the price that earlier payments and credit cover, "" if there is none.
	Covered string
	// Owed is what is asked beyond the price, because the bank took back an earlier payment. In the mail
	// about a choice, it is what the customer's order still lacks.
	Owed string
	// IsMistake is set while the request has a debt because staff had assigned a wrong payment to it.
	IsMistake bool
	Names     []BilledName
	// Unordered are the names that are due too, but that the order which is asked for lacks.
	Unordered []BilledName
	// AwaitsChoice is set if the customer's credit would pay for a name, and waits for their choice.
	AwaitsChoice bool
}

// BilledName is one name of a Payment.
type BilledName struct {
	Name, Price string
	Years       uint32
	// State is new, expires, expired, deleted or owed, and Until when that state ends.
	State string
	Until time.Time
	// IsBarred is set while a status forbids what is asked for.
	IsBarred bool
	// Order is the reference of another order for one of Payment.Unordered, or "".
	Order string
}

// directKinds returns the kinds of notice for direct customers, who buy from the house registrar,
// and the kinds that tell staff about their names and invoices.
func directKinds() []kind {
	return []kind{
		{name: registry.NoticePayment, isAlone: true, daily: maxDailyToOthers, isCostly: true, describe: describePayment},
		{name: registry.NoticeCredit, isAlone: true, daily: maxDailyToOthers, isCostly: true, describe: describeCredit},
		{name: registry.NoticeChoice, isAlone: true, daily: maxDailyToOthers, isCostly: true, describe: describeChoice},
		{name: registry.NoticeReceipt, isAlone: true, daily: maxDailyToOthers, isCostly: true, describe: describeReceipt},
		{name: "held_names", isAlone: true, find: findHeldNames, describe: describeHeldNames},
		{name: "fonts", find: findUnprintable, describe: describeUnprintable},
	}
}

// whyWithheld returns the code of the reason why the notice's recipient must not learn of the request, 0 if there is none.
func whyWithheld(tx *store.ReadTx, n *registry.Notice, p *registry.PaymentRequest) uint32 {
	kind, _ := n.Recipient.Parts()
	switch c, found := tx.AddresseeOf(n); {
	case kind != registry.ToContact || !found:
		return 0
	case c.ROID != p.Customer || !house.IsOfItsContact(tx, p):
		return registry.MailOtherPerson
	case core.HasWrongEmail(tx, c):
		return registry.MailWrongAddress
	default:
		return 0
	}
}

func (s *Sender) aboutRequest(tx *store.ReadTx, n *registry.Notice, p *registry.PaymentRequest) Item {
	item := Item{Name: string(p.Items[0].Name), Reference: p.Reference, IsDirect: true, language: p.Language, withheld: whyWithheld(tx, n, p)}
	if tld, found := tx.TLDOf(p.Items[0].Name); found {
		item.tldLanguage = tld.Policy.MailLanguage
		if tld.Policy.PortalEnabled && p.Contact != "" {
			item.Link = s.sitePage("payments", p.Reference)
		}
	}
	return item
}

func describePayment(s *Sender, tx *store.ReadTx, n *registry.Notice) (Item, bool) {
	p, found := tx.PaymentRequest(n.Subject)
	if !found {
		return Item{}, false
	}
	b := invoice.BillOf(tx, p)
	if b.IsKeptForChoice { // the customer gets the mail about the choice
		return Item{}, false
	}
	item, isDue := s.withBill(tx, p, s.aboutRequest(tx, n, p))
	order := invoice.UnpaidOrderBeside(tx, p, b)
	if order == nil {
		return item, isDue
	}

	// A reminder asks for the customer's order, and only mentions the other names.
	due := item.Payment.Names
	item, isDue = s.withBill(tx, order, s.aboutRequest(tx, n, p))
	for _, name := range due {
		d, _ := tx.Domain(registry.DomainName(name.Name)) // it is on the bill
		for _, other := range house.RequestsOfName(tx, d) {
			if other.Reference != p.Reference {
				name.Order = other.Reference
			}
		}
		if name.Order != order.Reference {
			item.Payment.Unordered = append(item.Payment.Unordered, name)
		}
	}
	return item, isDue
}

// describeChoice lists the names of the recipient that await a choice, in the currency that is the notice's subject.
func describeChoice(s *Sender, tx *store.ReadTx, n *registry.Notice) (item Item, isDue bool) {
	c, found := tx.AddresseeOf(n)
	if !found {
		return item, false
	}
	tx.EachPaymentRequest(store.OpenRequestsOfCustomer(tx.CustomerOf(c.ID)), func(p *registry.PaymentRequest) bool {
		if p.Customer != c.ROID || p.Currency != n.Subject || !p.EndsAt.IsZero() || !house.IsKeptForChoice(p) {
			return true
		}
		if !isDue {
			item = s.aboutRequest(tx, n, p)
			item.Amount = house.CreditForChoice(tx, p).FormatWithCurrency(p.Currency)
			isDue = true
		}
		if order := invoice.UnpaidOrderBeside(tx, p, invoice.BillOf(tx, p)); order != nil {
			item.Reference = order.Reference
			item.Payment.Owed = invoice.BillOf(tx, order).Due.FormatWithCurrency(p.Currency)
		}
		for _, w := range house.ChoiceWaitsOf(tx, p) {
			name := BilledName{Name: string(w.Name), State: "expired", Until: w.Until}
			if w.IsFinal {
				name.State = "deleted"
			} else if d, _ := tx.Domain(w.Name); d.ExpiresAt.After(tx.Now()) { // a name that waits exists
				name.State = "expires"
			}
			item.Payment.Names = append(item.Payment.Names, name)
			item.IsOver = item.IsOver || w.IsLastCall
		}
		return len(item.Payment.Names) < house.MaxRequestItems
	})
	return item, len(item.Payment.Names) > 0
}

// withBill adds to item what the payment request asks for at present, and reports whether anything
// is due.
func (s *Sender) withBill(tx *store.ReadTx, p *registry.PaymentRequest, item Item) (Item, bool) {
	b := invoice.BillOf(tx, p)
	item.Reference, item.Amount, item.Until, item.Text = p.Reference, b.Due.FormatWithCurrency(p.Currency), b.PayBy, b.Note
	item.Payment = (Payment{Payee: b.Payee, IBAN: b.IBAN, BIC: b.BIC, Link: b.Link, IsMistake: b.IsMistake})
	item.Payment.AwaitsChoice = b.AwaitsChoice
	if b.Due.Less(b.Price) {
		item.Payment.Covered = b.Price.Minus(b.Due).FormatWithCurrency(p.Currency)
	} else if b.Due.Greater(b.Price) {
		item.Payment.Owed = b.Due.Minus(b.Price).FormatWithCurrency(p.Currency)
	}
	for _, sold := range b.Items {
		name := BilledName{Name: string(sold.Name), Price: registry.FormatMoney(sold.GrossMinor, p.Currency), Years: sold.Years, State: "new", Until: b.PayBy}
		if d, found := tx.Domain(sold.Name); b.IsDebt {
			name.State = "owed"
			item.IsOver = !b.IsMistake
		} else if found {
			name.IsBarred = house.RenewalBar(d) != ""
			name.State, name.Until = "expires", house.LastDayOf(tx, p, d)
			switch {
			case d.Phase != registry.PhaseNone:
				name.State = "deleted"
				item.IsOver = true
			case !d.ExpiryGraceEndsAt.IsZero():
				name.State = "expired"
				item.IsOver = true
			}
		}
		item.Payment.Names = append(item.Payment.Names, name)
	}
	d := b.Document(tx, p)
	item.attach = func() ([]Attachment, error) { return s.filesOf(d) }
	return item, b.Due.IsPositive()
}

func describeCredit(s *Sender, tx *store.ReadTx, n *registry.Notice) (Item, bool) {
	p, found := tx.PaymentRequest(n.Subject)
	if !found {
		return Item{}, false
	}
	item := s.aboutRequest(tx, n, p)
	isForRequest := func(payment *store.BankPayment) bool { return payment.Request == p.Reference }
	if waiting := billing.WaitingSurpluses(tx, isForRequest); len(waiting) > 0 {
		item.Amount = waiting[len(waiting)-1].Rest().FormatWithCurrency(p.Currency)
		item.State = "waiting"
		return item, true
	}
	spare := house.SpareCredit(tx, p)
	item.Amount, item.IsOver = spare.FormatWithCurrency(p.Currency), p.Contact == "" && len(tx.CustomerLinks(p.CustomerNumber, 1)) == 0
	for _, sold := range p.Items {
		if sold.State == registry.ItemVoid || sold.Refusal != 0 {
			item.Lines = append(item.Lines, string(sold.Name))
		}
	}
	return item, spare.IsPositive()
}

func describeReceipt(s *Sender, tx *store.ReadTx, n *registry.Notice) (Item, bool) {
	i, found := tx.Invoice(n.Subject)
	if !found || i.Direct == nil {
		return Item{}, false
	}
	p, found := tx.PaymentRequest(i.Direct.Request)
	if !found {
		return Item{}, false
	}
	item := s.aboutRequest(tx, n, p)
	if item.Link != "" {
		item.Link = s.sitePage("payments")
	}
	item.Name, item.Amount, item.IsOver = i.Number, i.Gross().Abs().FormatWithCurrency(i.Currency), i.Corrects != ""
	for _, sold := range i.Direct.Items {
		if d, found := tx.Domain(sold.Name); found {
			item.Payment.Names = append(item.Payment.Names, BilledName{
				Name: string(d.Name), Price: registry.FormatMoney(sold.GrossMinor, i.Currency), Years: sold.Years, State: "expires", Until: d.ExpiresAt,
			})
		}
	}
	item.attach = func() ([]Attachment, error) {
		var d *invoice.InvoiceDocument
		if err := s.Store.View(func(tx *store.ReadTx) (err error) { d, err = invoice.DocumentOf(tx, i); return err }); err != nil {
			return nil, err
		}
		return s.filesOf(d)
	}
	return item, true
}
