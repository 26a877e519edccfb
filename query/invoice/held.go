package invoice

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"cadastre/fsm/billing"
	"cadastre/fsm/fsmpb"
	"cadastre/fsm/house"
	"cadastre/registry"
	"cadastre/registry/idn"
	"cadastre/store"
)

// maxListedInStatus limits the number of payment requests whose held names are in the billing
// status, and the number of customers or names in one warning.
const maxListedInStatus = 100

// UnpaidName is a held name: it is past its deadline for payment, but is neither deleted nor given
// up, because the books may lack its payment. If IsPaid is set, it waits because the rules refuse
// the paid order. If AwaitsChoice is set, its holder's credit would pay for it.
type UnpaidName struct {
	Name    string `json:"name"`
	Request string `json:"payment_request"`
	LastDay string `json:"last_day" doc:"The last day on which the bank had to have the money."`
	Until   string `json:"until" doc:"The day on which it stops waiting. In redemption, the books keep it beyond that day."`
	Payment uint64 `json:"payment,omitempty" doc:"A waiting payment that quotes the name or a reference of its holder."`
	ToDo    string `json:"to_do" doc:"What staff have to do, in a sentence."`

	InRedemption bool `json:"in_redemption,omitempty" doc:"It waits until staff have done that, or release it."`
	IsPaid       bool `json:"paid,omitempty" doc:"The money is there, but the rules refuse the order."`
	AwaitsChoice bool `json:"awaits_choice,omitempty" doc:"The holder's credit would pay for it, but nobody has said that the credit is for this name."`
}

// HeldNamesOf returns the held names of a payment request, each with what staff have to do about
// it.
func HeldNamesOf(tx *store.ReadTx, p *registry.PaymentRequest) (held []UnpaidName) {
	day := func(at time.Time) string { return tx.Calendar().Day(at).Format(time.DateOnly) }
	for _, w := range house.WaitsOf(tx, p) {
		h := UnpaidName{Name: string(w.Name), Request: p.Reference, LastDay: day(w.LastDay), Until: day(w.Until), Payment: w.Payment}
		h.InRedemption = w.IsFinal
		h.IsPaid = w.Refusal != 0
		h.AwaitsChoice = w.HasCredit && !h.IsPaid
		switch {
		case w.Refusal != 0 && w.Bar != "":
			h.ToDo = "It is paid, but the rules refuse the order while it has " + string(w.Bar) + ". Lift that status, or the lock that sets it."
		case w.Refusal != 0:
			h.ToDo = "It is paid, but the rules refuse the order (" + w.Refusal.Error() + "). Remove the cause."
		case w.Payment != 0:
			h.ToDo = fmt.Sprintf("Assign or dismiss payment %d.", w.Payment)
		case w.HasCredit:
			h.ToDo = "The holder's credit would pay for it. Ask the holder whether to keep it, and then order or release it."
		default:
			h.ToDo = "Import " + statementsText(w.Missing) + " up to a day after " + h.LastDay + "."
		}
		held = append(held, h)
	}
	return held
}

func statementsText(missing billing.MissingStatement) string {
	text := "the bank statements"
	if missing.Account != "" {
		text += " of " + missing.Account
	}
	if !missing.After.IsZero() {
		text += " from " + missing.After.UTC().Format(time.DateOnly) + ", where they break off,"
	}
	return text
}

// HeldNames returns the held names of the first payment requests that have any, the most urgent
// first. It reads no further request once it has maxListedInStatus names.
func HeldNames(tx *store.ReadTx) []UnpaidName {
	held := []UnpaidName{}
	tx.EachPaymentRequest(store.HeldRequests, func(p *registry.PaymentRequest) bool {
		held = append(held, HeldNamesOf(tx, p)...)
		return len(held) < maxListedInStatus
	})
	slices.SortStableFunc(held, func(a, b UnpaidName) int { return cmp.Compare(a.Until, b.Until) })
	return held
}

// Sentence says what waits, until when, and what to do.
func (h UnpaidName) Sentence() string {
	if h.InRedemption && h.IsPaid {
		return idn.Display(h.Name) + " is out of the DNS, and stays in redemption. " + h.ToDo
	}
	if h.IsPaid {
		return idn.Display(h.Name) + " is not renewed yet, and is kept at least until " + h.Until + ". " + h.ToDo
	}
	if h.InRedemption && h.AwaitsChoice {
		return idn.Display(h.Name) + " is out of the DNS, and stays in redemption at least until " + h.Until + ". " + h.ToDo
	}
	if h.InRedemption {
		return idn.Display(h.Name) + " stays in redemption until the books are complete, or you release it. " + h.ToDo
	}
	return fmt.Sprintf("%s is past its deadline, and is kept until %s. %s", idn.Display(h.Name), h.Until, h.ToDo)
}

// heldNoticeDays is how many days before a name stops waiting for the books the bookkeepers are
// told of the name. With this value, a weekly import of the bank statements causes hardly any mail.
const heldNoticeDays = 6

// IsUrgent reports whether it is time to tell staff of a held name whose wait they should end by
// the given day (YYYY-MM-DD).
func IsUrgent(tx *store.ReadTx, until string) bool {
	return until <= tx.Calendar().Day(tx.Now()).AddDate(0, 0, heldNoticeDays).Format(time.DateOnly)
}

// MailedBookkeepers returns the members of staff who are mailed about names that wait.
func MailedBookkeepers(tx *store.ReadTx) (recipients []registry.Recipient) {
	for _, settings := range tx.AllMailSettings() {
		kind, name := settings.Recipient.Parts()
		if kind != registry.ToStaff || settings.Address == "" {
			continue
		}
		if person, found := tx.Person("", name); found && person.Has(registry.FinanceRole) && len(person.TLDs) == 0 {
			recipients = append(recipients, settings.Recipient)
		}
	}
	return recipients
}

// NeglectedNames counts the held names that operators must know of, by what the names wait for.
// These are the names that are overdue in redemption and, while no bookkeeper gets mail, all urgent
// names. It looks only at the first maxListedInStatus requests with held names.
func NeglectedNames(tx *store.ReadTx) map[string]int {
	counts := map[string]int{}
	held := tx.PaymentRequests(store.HeldRequests, maxListedInStatus)
	isUntold := len(held) > 0 && len(MailedBookkeepers(tx)) == 0
	for _, p := range held {
		for _, w := range house.WaitsOf(tx, p) {
			isUrgent := IsUrgent(tx, tx.Calendar().Day(w.ActBy).Format(time.DateOnly))
			switch {
			case !w.IsOverdue && (!isUntold || !isUrgent):
			case w.Refusal != 0:
				counts["a paid order that is refused"]++
			case w.HasCredit && w.Payment == 0: // the holder can end this wait, and it ends by itself
			case w.NeedsStatement:
				counts["a statement of "+cmp.Or(w.Missing.Account, "the main account in "+p.Currency)]++
			default:
				counts["a decision on a payment"]++
			}
		}
	}
	return counts
}

// Release returns the command that ends the wait of the given names for the books, or for their holders' choice.
func Release(typed []string) (*fsmpb.Command, error) {
	release := &fsmpb.BillingRelease{}
	for _, text := range typed {
		name, err := registry.ParseTypedName(text)
		if err != nil {
			return nil, err
		}
		release.Names = append(release.Names, string(name))
	}
	return &fsmpb.Command{Body: &fsmpb.Command_BillingRelease{BillingRelease: release}}, nil
}

// IsStranded reports whether a request shows the money of a customer who has no contact and no
// waiting application. Nobody can spend such money, and nobody is told of it.
func IsStranded(tx *store.ReadTx, p *registry.PaymentRequest) bool {
	return p.ShowsAccount && !p.Has(registry.ItemOpen) && tx.MoneyOf(p).Total().IsPositive() && len(tx.CustomerLinks(p.CustomerNumber, 1)) == 0
}

// NoHolderAdvice says what staff can do about a name that has no holder to ask.
const NoHolderAdvice = "Give each a holder, renew it as a gift, or delete it."

// noHolderWarnings returns a warning that lists the first names that are due and have no holder, or
// nil if there are none.
func noHolderWarnings(tx *store.ReadTx) []string {
	var names []string
	for _, d := range house.NamesWithoutHolder(tx, maxListedInStatus+1) {
		names = append(names, idn.Display(string(d.Name)))
	}
	if len(names) == 0 {
		return nil
	}
	if len(names) > maxListedInStatus {
		names[maxListedInStatus] = "and more"
	}
	return []string{"These names are due, and have no holder to ask for payment: " + strings.Join(names, ", ") + ". " + NoHolderAdvice}
}

// customerWarnings returns the warnings about direct customers that staff have to act on: held
// names, waiting surpluses, stranded money and names without a holder.
func customerWarnings(tx *store.ReadTx) (all []string) {
	held := HeldNames(tx)
	for _, h := range held[:min(len(held), maxLostSalesShown)] {
		all = append(all, h.Sentence())
	}
	if len(held) > maxLostSalesShown {
		all = append(all, "More names are kept like these; see: cadastre billing requests --show held")
	}
	all = append(all, surplusWarnings(tx)...)
	var numbers []string
	for _, p := range tx.PaymentRequestsIf(store.RequestsWithMoney, maxListedInStatus, func(p *registry.PaymentRequest) bool { return IsStranded(tx, p) }) {
		numbers = append(numbers, fmt.Sprint(p.CustomerNumber))
	}
	if len(numbers) > 0 {
		all = append(all, "These customers have money and no contact: "+strings.Join(numbers, ", ")+
			". Pay it back, or join each with the right customer; see: cadastre billing customer NUMBER")
	}
	return append(all, noHolderWarnings(tx)...)
}
