package invoice

import (
	"fmt"
	"slices"
	"strings"

	"cadastre/fsm/billing"
	"cadastre/fsm/house"
	"cadastre/registry"
	"cadastre/store"
)

// maxChoicesInText bounds the names that the text of a choice lists, so that it stays a line.
const maxChoicesInText = 3

// SurplusChoices returns the first requests that the waiting surplus of a payment may be for, each with what it
// asks of that money. It returns nil for any other payment.
func SurplusChoices(tx *store.ReadTx, p *store.BankPayment) (choices []PaymentShare) {
	if p.State != store.BankWaiting || p.Doubt != store.DoubtSurplus {
		return nil
	}
	others := house.RequestsForSurplus(tx, p)
	for _, other := range others[:min(len(others), billing.MaxQuotedReferences-1)] { // one more share is for credit
		request, _ := tx.PaymentRequest(other.Reference) // it has just been read
		share := PaymentShare{To: other.Reference, Amount: other.Due.Format(p.Currency), Customer: request.CustomerNumber}
		if other.Name != "" {
			share.To = string(other.Name)
		}
		for _, item := range request.Items {
			if item.State == registry.ItemOpen && (other.Name == "" || other.Name == item.Name) {
				share.Names = append(share.Names, string(item.Name))
				share.Restores = share.Restores || item.Operation == registry.OperationRestore
			}
		}
		choices = append(choices, share)
	}
	return choices
}

// HasWaitingSurplus reports whether staff have to say what the surplus of a customer's payment is for.
func (p *BankPayment) HasWaitingSurplus() bool {
	return p.State == string(store.BankWaiting) && p.Doubt == string(store.DoubtSurplus)
}

// ChoiceText says what one of the Choices of a payment asks for.
func (s *PaymentShare) ChoiceText() string {
	names := strings.Join(s.Names[:min(len(s.Names), maxChoicesInText)], ", ")
	if more := len(s.Names) - maxChoicesInText; more > 0 {
		names += fmt.Sprintf(" and %d more", more)
	}
	if s.Restores {
		return s.Amount + " to restore " + names
	}
	return s.Amount + " for " + names
}

func (p *BankPayment) outcomeOfSurplus() string {
	text := "waits: a surplus of " + p.Unbooked().Format(p.Currency) + " beyond " + p.Request
	if p.ReturnedBy != 0 {
		text += fmt.Sprintf("; payment %d returns it, so keep it as credit before you assign that", p.ReturnedBy)
	}
	return text
}

// SurplusAdvice returns the lines that tell staff how to decide on a waiting surplus at the command line.
func (p *BankPayment) SurplusAdvice() (lines []string) {
	if !p.HasWaitingSurplus() {
		return nil
	}
	if p.ReturnedBy != 0 {
		return []string{fmt.Sprintf("The bank has returned payment %d. Run: cadastre billing assign %[1]d %s, and then assign payment %d.",
			p.Number, p.Request, p.ReturnedBy)}
	}
	lines = append(lines, fmt.Sprintf("Payment %d has a surplus of %s. Ask the customer what it is for, and give the shares to: cadastre billing divide %[1]d",
		p.Number, p.Unbooked().FormatWithCurrency(p.Currency)))
	for _, share := range p.Choices {
		if p.Covers(&share) {
			lines = append(lines, fmt.Sprintf("  %s=%s  pays %s", share.To, share.Amount, share.ChoiceText()))
		} else {
			lines = append(lines, fmt.Sprintf("  %s asks for more: %s", share.To, share.ChoiceText()))
		}
	}
	return append(lines, fmt.Sprintf("  %s=%s  keeps that amount as credit, which goes to the oldest request; give only the rest beside other shares",
		p.Request, p.Unbooked().Format(p.Currency)))
}

// Covers reports whether the surplus of a payment is enough for one of its Choices.
func (p *BankPayment) Covers(choice *PaymentShare) bool {
	return !p.Unbooked().Less(writtenAmount(choice.Amount, p.Currency))
}

// ReturnOfSurplus returns the number of the waiting debit that takes back a payment whose surplus waits, or 0.
func ReturnOfSurplus(tx *store.ReadTx, p *store.BankPayment) (number uint64) {
	if p.State != store.BankWaiting || p.Doubt != store.DoubtSurplus {
		return 0
	}
	tx.BankPaymentsAfter(0, true, func(debit *store.BankPayment) bool {
		if debit.Customer == p.Customer && billing.IsReturnOf(debit, p) {
			number = debit.Number
		}
		return number == 0
	})
	return number
}

// surplusWarnings says how many surpluses wait, if any do.
func surplusWarnings(tx *store.ReadTx) []string {
	waiting := billing.WaitingSurpluses(tx, func(*store.BankPayment) bool { return true })
	if len(waiting) == 0 {
		return nil
	}
	return []string{fmt.Sprintf("Payments whose surplus waits for your choice of names or credit: %d; see: cadastre billing payments", len(waiting))}
}

// SurplusShares returns the shares, as Division takes them, that pay the chosen requests and keep the rest of the
// surplus as credit.
func (p *BankPayment) SurplusShares(chosen []string) (shares []string, err error) {
	rest := p.Unbooked()
	for _, reference := range chosen {
		at := slices.IndexFunc(p.Choices, func(share PaymentShare) bool { return share.To == reference })
		if at < 0 {
			return nil, refuse(registry.CodeConflict, "requests", reference, "this request no longer asks for money; choose again")
		}
		shares = append(shares, reference+"="+p.Choices[at].Amount)
		rest = rest.Minus(writtenAmount(p.Choices[at].Amount, p.Currency))
	}
	if rest.IsNegative() {
		return nil, refuse(registry.CodeParameterRange, "requests", "",
			"these requests ask for "+rest.Neg().FormatWithCurrency(p.Currency)+" more than the surplus; choose fewer")
	}
	if rest.IsPositive() {
		shares = append(shares, p.Request+"="+rest.Format(p.Currency))
	}
	return shares, nil
}
