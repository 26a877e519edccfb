package invoice

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"cadastre/fsm/house"
	"cadastre/registry"
	"cadastre/registry/idn"
	"cadastre/store"
)

// maxListedInStatus bounds the requests whose held names the status has, and the customers that one warning names.
const maxListedInStatus = 100

// UnpaidName is an unpaid name that is neither deleted nor given up, because the books may lack its payment.
type UnpaidName struct {
	Name    string `json:"name"`
	Request string `json:"payment_request"`
	LastDay string `json:"last_day" doc:"The last day on which the bank had to have the money."`
	Until   string `json:"until" doc:"The day on which it stops waiting."`
	Payment uint64 `json:"payment,omitempty" doc:"A waiting payment that quotes the name or a reference of its holder."`
	ToDo    string `json:"to_do" doc:"What staff have to do, in a sentence."`
}

// HeldNamesOf returns those of a request.
func HeldNamesOf(tx *store.ReadTx, p *registry.PaymentRequest) (held []UnpaidName) {
	day := func(at time.Time) string { return tx.Calendar().Day(at).Format(time.DateOnly) }
	for _, w := range house.WaitsOf(tx, p) {
		h := UnpaidName{Name: string(w.Name), Request: p.Reference, LastDay: day(w.LastDay), Until: day(w.Until), Payment: w.Payment}
		switch {
		case w.Refusal != 0:
			h.ToDo = "It is paid, but the rules refuse the order (" + w.Refusal.Error() + "). Remove the cause."
		case w.Payment != 0:
			h.ToDo = fmt.Sprintf("Assign or dismiss payment %d.", w.Payment)
		default:
			h.ToDo = "Import the bank statements up to a day after " + h.LastDay + "."
		}
		held = append(held, h)
	}
	return held
}

// HeldNames returns those of the first requests, the most urgent first.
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
	return fmt.Sprintf("%s is past its deadline, and is kept until %s. %s", idn.Display(h.Name), h.Until, h.ToDo)
}

// IsStranded reports whether a request shows the money of a customer who has no contact and no waiting
// application. Nobody can spend that, and nobody is told of it.
func IsStranded(tx *store.ReadTx, p *registry.PaymentRequest) bool {
	return p.ShowsAccount && !p.Has(registry.ItemOpen) && tx.MoneyOf(p).Total().IsPositive() && len(tx.CustomerLinks(p.CustomerNumber, 1)) == 0
}

// customerWarnings names what waits for staff among the direct customers.
func customerWarnings(tx *store.ReadTx) (all []string) {
	held := HeldNames(tx)
	for _, h := range held[:min(len(held), maxLostSalesShown)] {
		all = append(all, h.Sentence())
	}
	if len(held) > maxLostSalesShown {
		all = append(all, "More names are kept like these; see: cadastre billing requests --show held")
	}
	var numbers []string
	for _, p := range tx.PaymentRequestsIf(store.RequestsWithMoney, maxListedInStatus, func(p *registry.PaymentRequest) bool { return IsStranded(tx, p) }) {
		numbers = append(numbers, fmt.Sprint(p.CustomerNumber))
	}
	if len(numbers) > 0 {
		all = append(all, "These customers have money and no contact: "+strings.Join(numbers, ", ")+
			". Pay it back, or join each with the customer who she is; see: cadastre billing customer NUMBER")
	}
	return all
}
