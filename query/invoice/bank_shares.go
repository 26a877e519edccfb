package invoice

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"cadastre/fsm/billing"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/registry/money"
	"cadastre/store"
)

// PaymentShare is the part of a bank payment that belongs to one payer.
type PaymentShare struct {
	To       string   `json:"to" doc:"The reference of a payment request, or the id of a registrar."`
	Amount   string   `json:"amount"`
	Row      uint64   `json:"row,omitempty" doc:"Its row in the ledger."`
	Names    []string `json:"names,omitempty" doc:"Those of the request."`
	Restores bool     `json:"restores,omitempty" doc:"It is set among open_requests if the request is for a deleted name."`
	Customer uint64   `json:"customer,omitempty" doc:"The number of the request's customer."`
	Balance  string   `json:"balance,omitempty" doc:"What the payer has now. Taking back more leaves a debt."`

	Debt  string      `json:"debt,omitempty" doc:"The debt that taking it back leaves a direct customer. What they have paid for other names does not lower it."`
	Debts []ShareDebt `json:"debts,omitempty" doc:"That debt, divided among the requests that have spent the money."`
}

func sharesOf(stored []store.BankShare, currency string) (shares []PaymentShare) {
	for _, s := range stored {
		shares = append(shares, PaymentShare{To: string(s.PaidFor), Amount: s.Amount.Format(currency), Row: s.Row})
	}
	return shares
}

func (s *PaymentShare) describe(request *registry.PaymentRequest) {
	s.Customer = request.CustomerNumber
	for _, item := range request.Items {
		s.Names = append(s.Names, string(item.Name))
	}
}

// Label names the payer, with the names of a request.
func (s *PaymentShare) Label() string {
	if len(s.Names) == 0 {
		return s.To
	}
	return s.To + " for " + strings.Join(s.Names, ", ")
}

// BookedShares returns the booked shares of a payment. Shares that are not reversed include their
// payer's balance.
func BookedShares(tx *store.ReadTx, p *store.BankPayment) []PaymentShare {
	shares := sharesOf(p.Bookings(), p.Currency)
	for n := range shares {
		share := &shares[n]
		balance := tx.AccountBalance(store.RegistrarAccount(registry.RegistrarID(share.To)), p.Currency)
		if request, found := tx.PaymentRequest(share.To); found {
			share.describe(request)
			share.foreseeDebts(tx, request)
			balance = tx.BalanceOf(request)
		}
		if _, isReversed := tx.ReversalOf(share.Row); !isReversed {
			share.Balance = balance.Format(p.Currency)
		}
	}
	return shares
}

// ProposedShares returns what the references of a payment ask for, if it is to be divided.
func ProposedShares(tx *store.ReadTx, p *store.BankPayment) (shares []PaymentShare) {
	if p.State == store.BankBooked || p.Doubt == store.DoubtSurplus || tx.FeatureLevel() < registry.LevelPaymentShares {
		return nil
	}
	isForSeveral := len(p.Shares) > 0
	for _, request := range billing.RequestsWithoutShare(tx, p) {
		share := PaymentShare{To: request.Reference, Amount: billing.LikelyShare(request).Format(p.Currency)}
		share.describe(request)
		shares = append(shares, share)
		isForSeveral = isForSeveral || share.Customer != shares[0].Customer
	}
	if !isForSeveral {
		return nil
	}
	return slices.DeleteFunc(shares, func(s PaymentShare) bool { return writtenAmount(s.Amount, p.Currency).IsZero() })
}

// writtenAmount reads an amount that this package has formatted.
func writtenAmount(text, currency string) money.Amount {
	minor, _ := registry.ParseAmount(text, currency)
	return money.Of(minor)
}

func (p *BankPayment) outcomeOfShares() string {
	var parts []string
	for _, share := range p.Shares {
		parts = append(parts, share.Amount+" to "+share.To)
	}
	booked := "booked " + strings.Join(parts, ", ")
	switch store.BankState(p.State) {
	case store.BankWaiting:
		return "waits: the rest of " + p.Rest + p.suggestionText() + "; " + booked
	case store.BankDismissed:
		return booked + "; the rest is dismissed"
	default:
		return booked
	}
}

// Unbooked returns the part of the payment that is booked to nobody.
func (p *BankPayment) Unbooked() money.Amount {
	rest := p.Value()
	for _, share := range p.Shares {
		rest = rest.Minus(writtenAmount(share.Amount, p.Currency))
	}
	return rest
}

// Division returns the command that books shares of the payment. Each is written as ID=AMOUNT.
func (p *BankPayment) Division(shares []string, differsFrom uint64) (*fsmpb.Command, error) {
	const form = "want a reference, domain name or registrar with its amount, such as bakery.example=24.20"
	if len(shares) == 0 {
		return nil, refuse(registry.CodeParameterSyntax, "shares", "", form)
	}
	decide := &fsmpb.BillingDecide{Number: p.Number, AmountMinor: p.Value().Minor(), DiffersFromRow: differsFrom}
	for _, text := range shares {
		payer, amount, found := strings.Cut(text, "=")
		if !found {
			return nil, refuse(registry.CodeParameterSyntax, "shares", text, form)
		}
		minor, err := registry.ParseAmount(strings.TrimSpace(amount), p.Currency)
		if err != nil {
			return nil, err
		}
		share := &fsmpb.PaymentShare{Payer: TypedPayer(strings.TrimSpace(payer)), AmountMinor: minor}
		decide.Shares = append(decide.Shares, share)
	}
	return &fsmpb.Command{Body: &fsmpb.Command_BillingDecide{BillingDecide: decide}}, nil
}

// TakingBack returns the command that takes back one payer's share, so that it waits again. If
// payer is "", it takes back the whole payment.
func (p *BankPayment) TakingBack(payer string) *fsmpb.Command {
	return &fsmpb.Command{Body: &fsmpb.Command_BillingDecide{BillingDecide: &fsmpb.BillingDecide{
		Number: p.Number, AmountMinor: p.Value().Minor(), Registrar: TypedPayer(payer), TakeBack: true,
	}}}
}

// DebtsWithout says in sentences who is in debt after TakingBack, and which credit notes cancel that.
func (p *BankPayment) DebtsWithout(payer string) []string {
	sentences, remedies := p.DebtsAndRemedies(payer)
	for _, r := range remedies {
		sentences = append(sentences, r.Sentence+": "+r.command())
	}
	return sentences
}

// DebtsAndRemedies is DebtsWithout with the credit notes as data, in place of command lines.
func (p *BankPayment) DebtsAndRemedies(payer string) (sentences []string, remedies []Remedy) {
	var owners []string
	left := map[string]money.Amount{}
	debts := map[string][]ShareDebt{}
	for _, share := range p.Shares {
		if share.Balance == "" || (payer != "" && share.To != TypedPayer(payer)) {
			continue
		}
		owner := "Registrar " + share.To
		if share.Customer != 0 {
			owner = fmt.Sprint("Customer ", share.Customer)
		}
		if !slices.Contains(owners, owner) {
			owners = append(owners, owner)
			if share.Debt == "" {
				left[owner] = writtenAmount(share.Balance, p.Currency)
			}
		}
		left[owner] = left[owner].Minus(writtenAmount(cmp.Or(share.Debt, share.Amount), p.Currency))
		debts[owner] = append(debts[owner], share.Debts...)
	}
	for _, owner := range owners {
		if left[owner].IsNegative() {
			debt := left[owner].Neg().FormatWithCurrency(p.Currency)
			sentences = append(sentences, owner+" keeps what the money has bought, and is left with a debt of "+debt+".")
			remedies = append(remedies, creditNotesFor(debts[owner], p.Currency)...)
		}
	}
	return sentences, remedies
}
