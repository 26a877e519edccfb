package console

import (
	"cmp"
	"strings"
	"time"

	"cadastre/epp/eppxml"
	"cadastre/epp/orders"
	"cadastre/registry"
	"cadastre/registry/policy"
)

func transferOrders() (all []order) {
	for _, kind := range []registry.ObjectKind{registry.KindDomain, registry.KindContact} {
		code := field{Name: "code", Label: "Transfer code", Kind: fieldPassword, Late: true}
		in := order{
			kind: kind, verb: "transfer", title: "Ask for a transfer",
			subtitle: "You need the transfer code that the registrant got from the present registrar. You enter it in the next step.",
			action:   "Request", done: "Asked for", line: "transfer request", isForeign: true, compose: composeTransferRequest,
			fields: func(*ordering, *orderItem) []field { return []field{code} },
		}
		if kind == registry.KindDomain {
			in.fee = eppxml.FeeTransfer
			in.subtitle = in.subtitle + " For many names, write one per line: name, code."
			in.fields = func(*ordering, *orderItem) []field { return []field{yearsField(), code} }
		}
		all = append(all, in, order{
			kind: kind, verb: "code", title: "Make a transfer code", subtitle: "Whoever has it can ask for a transfer. It is shown only once.",
			action: "Make a code for", done: "Made a transfer code for", line: "update", isEdit: true, isDangerous: true, compose: composeTransferCode,
		})
		for _, texts := range [][3]string{
			{"Approve", "Approved", "It goes to the other registrar at once."}, {"Reject", "Rejected", "It stays with you; the other registrar is told."},
			{"Cancel", "Cancelled", "This withdraws a transfer that you asked for."},
		} {
			verb := strings.ToLower(texts[0])
			all = append(all, order{
				kind: kind, verb: verb, title: texts[0] + " a transfer", subtitle: texts[2],
				action: texts[0] + " the transfer of", done: texts[1] + " the transfer of", line: "transfer " + verb,
				isForeign: verb == "cancel", isDangerous: verb == "approve", compose: composeTransferAnswer,
			})
		}
	}
	return all
}

func (o *ordering) composeTransfer(i *orderItem, op eppxml.TransferOp, code *eppxml.AuthInfo) {
	i.body, o.next = orders.Transfer(o.kind, i.name, op, o.years, code), accountPath(o.registrar, "transfers")
	switch {
	case !o.may(o.next):
		o.next = "/do"
	case o.kind == registry.KindContact:
		o.next += "?of=contacts"
	}
}

func composeTransferRequest(o *ordering, i *orderItem) error {
	if i.roid != "" {
		i.problem = "It is yours already"
	}
	o.composeTransfer(i, eppxml.TransferRequest, &eppxml.AuthInfo{Password: cmp.Or(i.listed.AuthInfo, o.value("code"))})
	i.flags = []string{"--auth", "CODE"}
	i.shows("Registrar", "Another", string(o.registrar.ID)+", unless the other rejects it")
	if d, found := o.tx.Domain(registry.DomainName(i.name)); found && o.kind == registry.KindDomain && i.tld != nil {
		i.shows("Paid until", o.zone.day(d.ExpiresAt), o.zone.day(o.expiryAfterTransfer(i.tld, d)))
	}
	return nil
}

// expiryAfterTransfer returns until when a name is paid if it is transferred now. Every registrar
// can read the present expiry over EPP. The price check refuses a period that is not allowed.
func (o *ordering) expiryAfterTransfer(tld *registry.TLD, d *registry.Domain) time.Time {
	years, _ := policy.TransferPeriodYears(tld, o.years)
	var undoneYears uint32
	for _, g := range d.Graces {
		if g.Kind == registry.GraceAutoRenew && g.EndsAt.After(o.now) {
			undoneYears++
		}
	}
	return policy.CapTerm(o.now, d.ExpiresAt, policy.TransferExpiry(d.ExpiresAt, years, undoneYears))
}

func composeTransferAnswer(o *ordering, i *orderItem) error {
	t, op := i.transfer, eppxml.TransferOp(o.verb)
	if !t.IsPending() || (op == eppxml.TransferCancel && t.Requester != o.registrar.ID) {
		i.problem = "No such transfer waits"
		return nil
	}
	after := "It stays with " + string(t.Losing)
	if op == eppxml.TransferApprove {
		after = "It goes to " + string(t.Requester) + " at once"
	}
	o.composeTransfer(i, op, nil)
	i.shows("Transfer", string(t.Requester)+" asked for it on "+o.zone.minute(t.RequestedAt), after)
	return nil
}

func composeTransferCode(o *ordering, i *orderItem) error {
	tlds := o.tx.TLDs() // a contact belongs to no TLD, so its code must meet the rules of all TLDs
	if i.tld != nil {
		tlds = []*registry.TLD{i.tld}
	}
	i.secret, i.body = orders.NewTransferCode(o.kind, i.name, tlds)
	i.flags = []string{"--auth", "CODE"}
	i.shows("Transfer code", "Any earlier one", "A new one, valid until "+o.zone.day(policy.AuthInfoExpiry(o.now, tlds...)))
	return nil
}
