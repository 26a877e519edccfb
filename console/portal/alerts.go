package portal

import (
	"slices"

	"cadastre/query/mailbox"
	"cadastre/registry"
	"cadastre/registry/money"
)

// An alert is a section about something that could cost the visitor a name, with the one button that helps. It
// is Urgent if doing nothing loses the name, and otherwise has a Warning. The name's page begins with all its
// alerts, the list of names shows the first, and a page about the same matter shows that one.

// alerts returns the alerts of a name, the most pressing first.
func (v *visit) alerts(m mailbox.View, d *registry.Domain) []section {
	transfer, payment := v.transferAlert(m, d), v.paymentAlert(m, d)
	if transfer != nil && payment != nil && payment[0].Urgent == "" {
		payment = nil // a name that is leaving needs no renewal here
	}
	return slices.Concat(transfer, payment, v.offerAlert(m, d), v.verificationAlert(m, d), v.serverAlert(m, d))
}

func (v *visit) transferAlert(m mailbox.View, d *registry.Domain) []section {
	t, requester := m.Transfer(d)
	if t == nil {
		return nil
	}
	if !m.Rights(d).IsHolder {
		return []section{{Urgent: v.text("transfer.ahead", "date", v.locale().Time(t.ActAt)), Text: v.texts("transfer.ask_registrar")}}
	}
	s := section{
		Urgent: v.text("transfer.open", "registrar", requester, "date", v.locale().Time(t.ActAt)),
		Text:   append(v.texts("transfer.about"), v.variantsText(m.Variants(d))...),
		Form:   &form{Action: pathTo("names", string(d.Name), "transfer"), Button: v.text("transfer.reject")},
	}
	return []section{s}
}

// paymentAlert is about a name that has expired, is deleted and can be restored, or has an unpaid request.
func (v *visit) paymentAlert(m mailbox.View, d *registry.Domain) []section {
	own := m.Payments()
	s := section{}
	s.Urgent, _ = v.states(m.States(d))
	p, b := m.RequestToPay(d)
	switch {
	case p != nil && own.UnpaidOrderBeside(p, b) != nil:
		s.Warning = v.text("renew.not_ordered")
		s.Links = []link{{Text: v.text("renew.choose"), URL: pathTo("payments", p.Reference), IsMain: true}}
	case p != nil && b.AwaitsChoice && p.EndsAt.IsZero():
		s.Urgent = v.text("payments.choose") // the name's state might say that it is too late
		if d.Phase != registry.PhaseNone {
			s.Urgent = v.text("renew.deleted") + " " + s.Urgent
		}
		s.Links = []link{{Text: v.text("renew.choose"), URL: pathTo("payments", p.Reference), IsMain: true}}
	case p != nil && b.Due.IsPositive():
		amount := v.price(b.Due, p.Currency)
		due := v.text("name.unpaid", "amount", amount, "date", v.date(b.PayBy))
		if s.Urgent == "" {
			s.Warning = due
		} else if len(b.Items) > 1 {
			s.Text = []string{due}
		}
		button := v.text("payments.pay", "amount", amount)
		if d.Phase != registry.PhaseNone && len(b.Items) == 1 {
			button = v.text("renew.restore_for", "price", amount)
		}
		s.Links = []link{{Text: button, URL: pathTo("payments", p.Reference), IsMain: true}}
	case s.Urgent == "":
		return nil
	case p != nil:
		s.Text = v.texts("payments.paid")
	case own.MayRenew(d):
		button := v.text("renew.title")
		if item, err := own.Renewal(d, 0); err == nil && item.Operation == registry.OperationRestore {
			button = v.text("renew.restore_for", "price", v.price(money.Of(item.GrossMinor), m.Policy(d.Name).Currency))
		}
		s.Links = []link{{Text: button, URL: pathTo("names", string(d.Name), "renew"), IsMain: true}}
	case m.Rights(d).IsHolder:
		s.Text = v.texts("name.ask_us")
		if v.deskEmail != "" {
			s.Links = []link{{Text: v.text("site.write"), URL: "mailto:" + v.deskEmail, IsMain: true}}
		}
	default:
		s.Text = v.texts("name.ask_renewal")
	}
	return []section{s}
}

func (v *visit) offerAlert(m mailbox.View, d *registry.Domain) []section {
	offer := m.Offer(d)
	if offer == nil {
		return nil
	}
	return []section{{
		Warning: v.text("handover.open", "email", offer.Address, "date", v.date(offer.EndsAt)),
		Text:    v.variantsText(m.Variants(d)),
		Form:    &form{Action: pathTo("names", string(d.Name), "handover"), Button: v.text("handover.withdraw"), Fields: []field{hidden("withdraw", offer.ID)}},
	}}
}

func (v *visit) verificationAlert(m mailbox.View, d *registry.Domain) []section {
	isAwaited, canConfirm := m.Verification(d)
	if !isAwaited {
		return nil
	}
	s := section{Warning: v.text("name.verify")}
	if canConfirm {
		s.Form = &form{Action: pathTo("data", string(d.Registrant), "confirm"), Button: v.text("data.confirm")}
	}
	return []section{s}
}

func (v *visit) serverAlert(m mailbox.View, d *registry.Domain) []section {
	server := m.OrphanServer(d)
	if server == "" {
		return nil
	}
	s := section{Warning: v.text("servers.orphan", "name", string(server))}
	if m.Rights(d).ChangesServers {
		s.Links = []link{{Text: v.text("servers.title"), URL: pathTo("names", string(d.Name), "servers"), IsMain: true}}
	}
	return []section{s}
}
