package migration

import (
	"fmt"
	"slices"
	"time"

	"cadastre/fsm/core"
	"cadastre/fsm/house"
	"cadastre/registry"
	"cadastre/registry/policy"
)

// noticeForecastDays is how far ahead expiry notices are counted: a week, in which staff can still
// connect the questions of customers with the import.
const noticeForecastDays = 7

// Messages foretells what a live TLD sends about the new and the corrected names. The import
// itself sends nothing, but the names are then treated like all others. A corrected name may have
// had its messages already.
type Messages struct {
	// PaymentRequests go to direct customers at once. NamesToPay counts the names that have reached
	// their first notice, and so cause them.
	PaymentRequests int `json:"payment_requests"`
	NamesToPay      int `json:"names_to_pay"`
	// ExpiryNotices counts those of the next noticeForecastDays.
	ExpiryNotices int `json:"expiry_notices"`

	// namesOf counts the names to pay by holder and currency, since those share a request.
	namesOf map[[2]string]int
}

// foretellMessages counts the messages about a domain that the import creates or corrects.
func (m *importer) foretellMessages(r *record) {
	tld := m.TLDs[registry.DomainName(r.GetKey()).Parent()]
	days := tld.Policy.ExpiryNoticeDays
	isPending := slices.Contains(r.GetStatuses(), string(registry.StatusPendingCreate))
	if tld.IsFollowing() || len(days) == 0 || isPending || slices.ContainsFunc(r.GetPeriods(), isPhase) {
		return
	}
	messages := &m.summary.Messages
	expiry := time.UnixMilli(r.GetExpiresAtMs())
	for _, before := range days {
		at := expiry.Add(-time.Duration(before) * core.Day).Truncate(core.Day)
		if at.After(m.Now) && !at.After(policy.AddDays(m.Now, noticeForecastDays)) {
			messages.ExpiryNotices++
		}
	}
	sponsor := m.Registrars[registry.RegistrarID(r.GetSponsor())]
	holder := r.GetDomain().GetRegistrant()
	isBilled := tld.Policy.DirectEnabled && sponsor != nil && sponsor.House && holder != ""
	if isBilled && !expiry.After(policy.AddDays(m.Now, days[0])) {
		messages.addNameToPay(holder, tld.Policy.Currency)
	}
}

func (s *Messages) addNameToPay(holder, currency string) {
	if s.namesOf == nil {
		s.namesOf = map[[2]string]int{}
	}
	payer := [2]string{holder, currency}
	if s.namesOf[payer]%house.MaxRequestItems == 0 {
		s.PaymentRequests++
	}
	s.namesOf[payer]++
	s.NamesToPay++
}

func (s *Messages) text() string {
	if s.PaymentRequests+s.ExpiryNotices == 0 {
		return ""
	}
	return fmt.Sprintf("\nAfter the import, the registry sends up to these messages about the names that are new or corrected:\n"+
		"%9d payment requests to direct customers at once (names that are due: %d)\n"+
		"%9d expiry notices within %d days, to registrars and, where the policy says so, to holders\n",
		s.PaymentRequests, s.NamesToPay, s.ExpiryNotices, noticeForecastDays)
}
