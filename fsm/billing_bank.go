package fsm

import (
	"fmt"
	"slices"
	"time"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

const (
	// MaxBankPayments bounds one import, which is applied as a whole: a payment from each registrar of
	// a large registry, twice over.
	MaxBankPayments = 4000
	// BankPaymentIDBytes is the length of a payment's id.
	BankPaymentIDBytes = 16
	// MaxBankTextBytes bounds a payer's name and a payment's text, as SEPA does.
	MaxBankTextBytes = maxReferenceBytes
	// MaxQuotedReferences bounds the creditor references that are taken from one payment.
	MaxQuotedReferences = 8
	// creditorReferenceBytes is the most that ISO 11649 allows.
	creditorReferenceBytes = 25
	// maxWaitingPayments bounds the queue, and so the names of payers that the state holds.
	maxWaitingPayments = 10_000
)

// PlanImport returns what an import does with each payment of a valid command. Those that were
// imported before are returned as they are stored; the others have no number yet.
func PlanImport(tx *store.ReadTx, c *fsmpb.BillingImport) ([]store.BankPayment, error) {
	im := newBankImport(tx)
	plan, waiting := make([]store.BankPayment, len(c.GetPayments())), 0
	for i, given := range c.GetPayments() {
		if !im.currencies[given.GetCurrency()] {
			return nil, refuse(registry.CodeParameterPolicy, "currency", given.GetCurrency(), "the statement is in a currency in which no registrar has an account; nothing was booked")
		}
		day, _ := time.Parse(time.DateOnly, given.GetDay()) // the command is valid
		p := &plan[i]
		*p = store.BankPayment{
			ID: given.GetId(), Day: day, Currency: given.GetCurrency(), AmountMinor: given.GetAmountMinor(),
			Reference: given.GetReference(), Payer: given.GetPayer(), Text: given.GetText(),
		}
		if _, isCounted := im.lookalikes[lookOf(p)]; !isCounted {
			im.lookalikes[lookOf(p)] = tx.CountLookalikes(p)
		}
		number, _ := tx.ImportedAs(p)
		if stored, found := tx.BankPayment(number); found {
			*p = *stored
			im.lookalikes[lookOf(p)]--
		}
	}
	for i := range plan {
		if p := &plan[i]; p.Number == 0 {
			p.State = store.BankBooked
			if p.Registrar, p.Doubt = im.match(p, c.GetPayments()[i]); p.Doubt != "" {
				p.State = store.BankWaiting
				waiting++
			}
		}
	}
	if waiting > 0 && waiting+tx.CountWaitingPayments() > maxWaitingPayments {
		return nil, refuse(registry.CodeParameterPolicy, "payments", fmt.Sprint(waiting),
			"more than %d payments would wait for a person; nothing was booked: assign or dismiss some first, see: cadastre billing payments", maxWaitingPayments)
	}
	return plan, nil
}

// look is what a payment has in common with itself in any other file.
type look struct {
	currency    string
	day         int64
	amountMinor int64
}

func lookOf(p *store.BankPayment) look { return look{p.Currency, p.Day.Unix(), p.AmountMinor} }

// bankImport matches the payments of one file.
type bankImport struct {
	tx          *store.ReadTx
	byReference map[string]*registry.Registrar
	currencies  map[string]bool
	// lookalikes counts the earlier payments that no payment of this file accounts for. A new payment
	// may be one of them under another id, as when a day comes once as camt.053 and once as CSV.
	lookalikes map[look]int
	references map[string]bool
}

func newBankImport(tx *store.ReadTx) *bankImport {
	im := &bankImport{tx: tx, byReference: map[string]*registry.Registrar{}, currencies: map[string]bool{}, lookalikes: map[look]int{}, references: map[string]bool{}}
	for _, registrar := range tx.Registrars() {
		im.byReference[registry.PaymentReference(registrar.ID)] = registrar
		for _, account := range registrar.Accounts() {
			im.currencies[account.Currency] = true
		}
	}
	return im
}

// match returns the registrar that a new payment names, and why it must wait, if it must.
func (im *bankImport) match(p *store.BankPayment, given *fsmpb.BankPayment) (id registry.RegistrarID, doubt store.BankDoubt) {
	var named []*registry.Registrar
	for _, reference := range given.GetCreditorReferences() {
		if registrar := im.byReference[reference]; registrar != nil && !slices.Contains(named, registrar) {
			named = append(named, registrar)
		}
	}
	if len(named) == 1 {
		id = named[0].ID
	}
	_, isBooked := im.tx.BookedReference(p.Reference)
	// All payments of the look wait, since nothing tells which of them is the earlier one.
	isDoubled := isBooked || im.references[p.Reference] || im.lookalikes[lookOf(p)] > 0
	im.references[p.Reference] = true
	switch {
	case given.GetIsReversal() && im.lookalikes[lookOf(p)] == 0: // it may have the reference of what it reverses
		return id, store.DoubtReversal
	case isDoubled:
		return id, store.DoubtDuplicate
	case p.AmountMinor < 0:
		return id, store.DoubtDebit
	case given.GetIsBatch():
		return "", store.DoubtBatch
	case len(named) == 0:
		return "", store.DoubtNoReference
	case len(named) > 1:
		return "", store.DoubtSeveral
	case !named[0].HasAccount(p.Currency):
		return id, store.DoubtCurrency
	default:
		return id, ""
	}
}

// billingImport books the payments of a bank statement that match, and queues the others.
func (r *applier) billingImport(c *fsmpb.BillingImport) (*fsmpb.Result, error) {
	plan, err := PlanImport(&r.tx.ReadTx, c)
	if err != nil {
		return nil, err
	}
	// After a restore, a number that staff have seen must not name another payment.
	result, last := ok(), max(r.tx.LastBankPayment(), r.tx.NumberFloor().Floor)
	for _, p := range plan {
		switch {
		case p.Number != 0:
			result.PaymentsKnown++
			continue
		case p.State == store.BankWaiting:
			result.PaymentsWaiting++
		default:
			result.PaymentsBooked++
			if err := r.bookBankPayment(&p, p.Registrar); err != nil {
				return nil, err
			}
		}
		last++
		p.Number = last
		r.tx.PutBankPayment(p)
	}
	return result, nil
}

func (r *applier) bookBankPayment(p *store.BankPayment, id registry.RegistrarID) (err error) {
	registrar, found := r.tx.Registrar(id)
	if !found {
		return refuse(registry.CodeObjectDoesNotExist, "registrar", string(id), "there is no such registrar; see: cadastre registrar list")
	}
	reference := p.Reference
	if _, isTaken := r.tx.BookedReference(reference); isTaken { // a person has said that this is another payment
		reference = ""
	}
	p.State, p.Registrar = store.BankBooked, id
	p.Row, err = r.bookPayment(registrar, p.Currency, p.AmountMinor, reference, "", p.Day)
	return err
}

// billingDecide assigns a payment that waits or was dismissed, or dismisses one that waits.
func (r *applier) billingDecide(c *fsmpb.BillingDecide) (*fsmpb.Result, error) {
	value := fmt.Sprint(c.GetNumber())
	p, found := r.tx.BankPayment(c.GetNumber())
	switch {
	case !found:
		return nil, refuse(registry.CodeObjectDoesNotExist, "payment", value, "there is no such payment; see: cadastre billing payments")
	case p.AmountMinor != c.GetAmountMinor():
		return nil, refuse(registry.CodeConflict, "amount", registry.FormatAmount(c.GetAmountMinor(), p.Currency), "payment %s is of %s", value,
			registry.FormatMoney(p.AmountMinor, p.Currency))
	case p.State == store.BankBooked:
		return nil, refuse(registry.CodeObjectExists, "payment", value, "it is already booked to %s; to undo that, run: cadastre billing reverse %[1]s %d", p.Registrar, p.Row)
	case c.GetDismiss() && p.State == store.BankDismissed:
		return nil, refuse(registry.CodeObjectExists, "payment", value, "it is already dismissed")
	case c.GetDismiss():
		p.State = store.BankDismissed
	default:
		if err := r.bookBankPayment(p, registry.RegistrarID(c.GetRegistrar())); err != nil {
			return nil, err
		}
	}
	r.tx.PutBankPayment(*p)
	result := ok()
	if registrar, found := r.tx.Registrar(p.Registrar); found && p.Row != 0 {
		result.LedgerRow, result.Account = p.Row, r.accountState(registrar, p.Currency)
	}
	return result, nil
}

// importedMinor is the most that an import can book by itself.
func importedMinor(c *fsmpb.BillingImport) (sum int64) {
	for _, p := range c.GetPayments() {
		if p.GetAmountMinor() > 0 && len(p.GetCreditorReferences()) > 0 {
			sum += p.GetAmountMinor()
		}
	}
	return sum
}

// forgetPayers takes names and texts out of a proposed import that has been decided.
func forgetPayers(p *registry.Proposal) {
	if p.IsOpen() || p.Method != "" || p.Group != registry.ApproveMoney {
		return
	}
	command := proposedCommand(p)
	if command.GetBillingImport() == nil {
		return
	}
	for _, payment := range command.GetBillingImport().GetPayments() {
		payment.Payer, payment.Text = "", ""
	}
	p.Command = marshal(command)
}

func (k *checker) billingImport(c *fsmpb.BillingImport) {
	k.count("payments", len(c.GetPayments()), MaxBankPayments)
	seen := map[string]bool{}
	for _, p := range c.GetPayments() {
		_, err := time.Parse(time.DateOnly, p.GetDay())
		minor := p.GetAmountMinor()
		k.require(err == nil && p.GetDay() >= "1971", "day", p.GetDay(), "want the day on which the bank booked it, such as 2027-03-31")
		k.require(len(p.GetId()) == BankPaymentIDBytes && !seen[string(p.GetId())], "id", "", "each payment has an id of its own, of %d bytes", BankPaymentIDBytes)
		k.require(minor != 0 && minor >= -maxBookedMinor && minor <= maxBookedMinor, "amount", registry.FormatAmount(minor, p.GetCurrency()),
			"an amount is not zero, and at most %s", registry.FormatAmount(maxBookedMinor, p.GetCurrency()))
		k.require(len(p.GetCurrency()) == 3 && isLine(p.GetCurrency()), "currency", p.GetCurrency(), "want a code of three letters, such as EUR")
		k.require(p.GetReference() != "", "reference", "", "each payment has a reference")
		k.reference(p.GetReference())
		k.count("creditor_references", len(p.GetCreditorReferences()), MaxQuotedReferences)
		for _, quoted := range p.GetCreditorReferences() {
			k.require(len(quoted) <= creditorReferenceBytes && registry.Mod97(quoted) == 1, "creditor_references", "", "want references by ISO 11649, without spaces")
		}
		for _, text := range []string{p.GetPayer(), p.GetText()} {
			k.require(text == "" || isLine(text) && len(text) <= MaxBankTextBytes, "text", "", "a payer and a text are each one line of at most %d bytes", MaxBankTextBytes)
		}
		seen[string(p.GetId())] = true
	}
}

func (k *checker) billingDecide(c *fsmpb.BillingDecide) {
	k.require(c.GetDismiss() == (c.GetRegistrar() == ""), "registrar", c.GetRegistrar(), "either name a registrar or dismiss the payment")
	k.optionalLine("registrar", c.GetRegistrar())
	k.require(c.GetAmountMinor() != 0 && c.GetAmountMinor() >= -maxBookedMinor, "amount", "", "give the amount of the payment")
}
