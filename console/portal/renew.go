package portal

import (
	"strconv"

	"cadastre/fsm/fsmpb"
	"cadastre/query/invoice"
	"cadastre/query/mailbox"
	"cadastre/registry"
	"cadastre/registry/idn"
	"cadastre/registry/money"
)

// renewalTerms returns the periods for which the domain in the URL path can be renewed. If the
// domain needs a restore instead, that is the only option.
func (v *visit) renewalTerms(own invoice.SiteCustomer) (terms []option) {
	currency := v.tld.Policy.Currency
	for years := v.tld.Policy.MinPeriodYears; years <= v.tld.Policy.MaxPeriodYears; years++ {
		item, err := own.Renewal(v.domain, years)
		if err != nil {
			break
		}
		if item.Operation == registry.OperationRestore {
			return []option{{"0", v.text("renew.restore_for", "price", v.price(money.Of(item.GrossMinor), currency))}}
		}
		terms = append(terms, option{strconv.Itoa(int(years)), v.term(years, money.Of(item.GrossMinor), currency)})
	}
	return terms
}

// itemLines says what an item is and costs, with a line of its own for a restore fee.
func (v *visit) itemLines(item registry.PaymentItem, currency string, hasName bool) (lines []string) {
	for _, part := range invoice.WithFeeApart(item) {
		line := invoice.ProductText(v.locale(), &part, v.date) + ": " + v.price(money.Of(part.GrossMinor), currency)
		if hasName {
			line = v.locale().Isolate(idn.Display(string(part.Name))) + " · " + line
		}
		lines = append(lines, line)
	}
	return lines
}

func renewalTitle(d *registry.Domain) string {
	if d.Phase != registry.PhaseNone {
		return "renew.restore"
	}
	return "renew.title"
}

func showRenewal(v *visit) (p *page, err error) {
	err = v.viewMailbox(func(m mailbox.View) error {
		own := m.Payments()
		terms := v.renewalTerms(own)
		if len(terms) == 0 {
			return registry.CodeStatusProhibits
		}
		s := section{Text: v.texts("renew.about"), Form: &form{Button: v.text("renew.send"), Fields: []field{v.termField(&offer{terms: terms})}}}
		if item, err := own.Renewal(v.domain, 0); err == nil && item.Operation == registry.OperationRestore {
			s.Facts = []fact{v.fact("payments.for", v.itemLines(item, v.tld.Policy.Currency, false)...)}
		}
		for _, open := range own.RequestsOfName(v.domain) {
			listed := v.listedRequest(m, open, own.Bill(open))
			listed.Links = nil // the form has the page's button
			s.Items = append(s.Items, listed)
		}
		p = v.namePage(renewalTitle(v.domain), s)
		return nil
	})
	return p, err
}

func renew(v *visit) error {
	years, err := strconv.ParseUint(v.value("years"), 10, 8)
	if err != nil {
		return v.invalid("years", "error.form")
	}
	return v.askForRequest(&fsmpb.BillingRequest{Names: []string{string(v.domain.Name)}, Years: uint32(years)})
}

func (v *visit) askForRequest(r *fsmpb.BillingRequest) error {
	return v.propose(&fsmpb.Command{
		Body: &fsmpb.Command_PortalRenew{PortalRenew: &fsmpb.PortalRenew{Request: r, Session: v.session[:], Language: v.language}},
	})
}

func answerRenewal(_ *visit, result *fsmpb.Result) (*page, error) {
	return seeOther(pathTo("payments", result.GetPaymentRequest())), nil
}
