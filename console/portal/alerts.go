package portal

import (
	"slices"

	"cadastre/fsm/core"
	"cadastre/fsm/house"
	"cadastre/query/invoice"
	"cadastre/registry"
	"cadastre/registry/money"
	"cadastre/store"
)

// An alert is a section about something that could cost the visitor a name, with the one button that helps. It
// is Urgent if doing nothing loses the name, and otherwise has a Warning. The name's page begins with all its
// alerts, the list of names shows the first, and a page about the same matter shows that one.

// alerts returns the alerts of a name, the most pressing first.
func (v *visit) alerts(tx *store.ReadTx, d *registry.Domain) []section {
	return slices.Concat(v.transferAlert(tx, d), v.paymentAlert(tx, d), v.offerAlert(tx, d), v.verificationAlert(tx, d), v.serverAlert(tx, d))
}

func (v *visit) isHolder(tx *store.ReadTx, d *registry.Domain) bool {
	return house.RightsOn(tx, d, v.session.Address()).IsHolder
}

func (v *visit) transferAlert(tx *store.ReadTx, d *registry.Domain) []section {
	asked, isPending := core.PendingTransferOf(tx, d)
	if !isPending {
		return nil
	}
	t := asked.Transfer
	if !v.isHolder(tx, d) {
		return []section{{Urgent: v.text("transfer.ahead", "date", v.locale().Time(t.ActAt)), Text: v.texts("transfer.ask_registrar")}}
	}
	s := section{
		Urgent: v.text("transfer.open", "registrar", registrarFacts(tx, t.Requester)[0], "date", v.locale().Time(t.ActAt)),
		Text:   v.texts("transfer.about"),
		Form:   &form{Action: pathTo("names", string(d.Name), "transfer"), Button: v.text("transfer.reject")},
	}
	v.tellOfVariants(tx, &s, d.Name)
	return []section{s}
}

// paymentAlert is about a name that has expired, is deleted and can be restored, or has an unpaid request.
func (v *visit) paymentAlert(tx *store.ReadTx, d *registry.Domain) []section {
	own := v.customerIn(tx)
	s := section{}
	s.Urgent, _ = v.states(tx, d)
	p, b := requestToPay(tx, own, d)
	switch {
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
			tld, _ := tx.TLD(d.TLD) // a name has its TLD
			button = v.text("renew.restore_for", "price", v.price(money.Of(item.GrossMinor), tld.Policy.Currency))
		}
		s.Links = []link{{Text: button, URL: pathTo("names", string(d.Name), "renew"), IsMain: true}}
	case v.isHolder(tx, d):
		s.Text = v.texts("name.ask_us")
		if v.deskEmail != "" {
			s.Links = []link{{Text: v.text("site.write"), URL: "mailto:" + v.deskEmail, IsMain: true}}
		}
	default:
		s.Text = v.texts("name.ask_renewal")
	}
	return []section{s}
}

// requestToPay returns the request by which the visitor keeps a name, with its bill, or nil if there is none.
func requestToPay(tx *store.ReadTx, own invoice.SiteCustomer, d *registry.Domain) (*registry.PaymentRequest, *invoice.Bill) {
	open := house.OpenRequestOf(tx, d)
	if open == nil || house.RenewalBar(d) != "" {
		return nil, nil
	}
	p, isOwn := own.Request(open.Reference)
	if !isOwn {
		return nil, nil
	}
	b := own.Bill(p)
	if order, found := own.Request(own.OrderInPlaceOf(p, b)); found {
		return order, own.Bill(order)
	}
	return p, b
}

func (v *visit) offerAlert(tx *store.ReadTx, d *registry.Domain) []section {
	offer := tx.HandoverOf(d.Name)
	if offer == nil || !house.IsHandoverValid(tx, offer) || !v.isHolder(tx, d) {
		return nil
	}
	s := section{
		Warning: v.text("handover.open", "email", offer.Address, "date", v.date(offer.EndsAt)),
		Form:    &form{Action: pathTo("names", string(d.Name), "handover"), Button: v.text("handover.withdraw"), Fields: []field{hidden("withdraw", offer.ID)}},
	}
	v.tellOfVariants(tx, &s, d.Name)
	return []section{s}
}

func (v *visit) verificationAlert(tx *store.ReadTx, d *registry.Domain) []section {
	if d.Verification == nil {
		return nil
	}
	c, found := tx.Contact(d.Registrant)
	if !found || tx.AddressKey(c) != v.session.Address() {
		return nil
	}
	s := section{Warning: v.text("name.verify")}
	if core.MayConfirmByLink(tx, c) {
		s.Form = &form{Action: pathTo("data", string(c.ID), "confirm"), Button: v.text("data.confirm")}
	}
	return []section{s}
}

// serverAlert is about a name server that lies in a deleted name, or has outlived its name.
func (v *visit) serverAlert(tx *store.ReadTx, d *registry.Domain) []section {
	for _, server := range serversOf(d) {
		tld, isInside := tx.TLDOf(server)
		if !isInside || d.Phase != registry.PhaseNone {
			continue
		}
		above := server.AncestorWithLabels(tld.Name.Labels() + 1)
		if parent, found := tx.Domain(above); above == tld.Policy.SacrificialDomain || (found && parent.Phase != registry.PhaseNone) {
			s := section{Warning: v.text("servers.orphan", "name", string(server))}
			if house.RightsOn(tx, d, v.session.Address()).ChangesServers {
				s.Links = []link{{Text: v.text("servers.title"), URL: pathTo("names", string(d.Name), "servers"), IsMain: true}}
			}
			return []section{s}
		}
	}
	return nil
}

func serversOf(d *registry.Domain) []registry.DomainName {
	servers := slices.Clone(d.NameServers)
	for _, h := range d.HostAttributes {
		servers = append(servers, h.Name)
	}
	return servers
}
