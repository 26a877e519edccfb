package portal

import (
	"errors"
	"slices"

	"cadastre/epp/eppxml"
	"cadastre/epp/orders"
	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	"cadastre/fsm/house"
	"cadastre/registry"
	"cadastre/registry/idn"
	"cadastre/registry/policy"
	"cadastre/store"
)

func holderRoutes() []route {
	return []route{
		{Path: "/names/{name}/code", Access: holder, Show: showCode, Submit: makeCode},
		{Path: "/names/{name}/transfer", Access: holder, Show: showTransfer, Submit: rejectTransfer},
		{Path: "/names/{name}/handover", Access: holder, Show: showHandover, Submit: handOver},
		{Path: "/names/{name}/delete", Access: holder, Show: showDeletion, Submit: deleteName},
		{Path: "/accept", Access: public, Limit: limitLinks, Show: showOffer, Submit: acceptName},
	}
}

func (v *visit) transferWarning() string {
	if v.domain.Statuses.Has(registry.StatusClientTransferProhibited, registry.StatusServerTransferProhibited) {
		return v.text("code.locked")
	}
	return ""
}

func showCode(v *visit) (*page, error) {
	p := v.namePage("code.title", section{Warning: v.transferWarning(), Text: v.texts("code.about"), Form: &form{Button: v.text("code.make")}})
	return p, v.view(func(tx *store.ReadTx) error {
		v.tellOfVariants(tx, &p.Sections[0], v.domain.Name)
		opens := func(c *registry.Contact) bool {
			return c.AuthInfo.IsSet(tx.ValidityTime()) && policy.CheckContactCode(tx, v.domain) == nil
		}
		if v.domain.AuthInfo.IsSet(tx.ValidityTime()) || slices.ContainsFunc(tx.ContactsWithCode(v.domain), opens) {
			p.Sections = append(p.Sections, section{Text: v.texts("code.open"), Form: &form{Button: v.text("code.end"), Fields: []field{hidden("end", "yes")}}})
		}
		return nil
	})
}

// makeCode shows the code in its answer, since the registry keeps only its hash.
func makeCode(v *visit) (*page, error) {
	if v.value("end") != "" {
		end := &eppxml.DomainUpdate{Name: string(v.domain.Name), Chg: &eppxml.DomainChg{AuthInfo: &eppxml.AuthInfo{}}}
		return seeOther(v.namePath() + "?done=code_ended"), v.order(end)
	}
	code, body := orders.NewTransferCode(registry.KindDomain, string(v.domain.Name), []*registry.TLD{v.tld})
	err := v.order(body)
	shown := section{Warning: v.transferWarning(), Text: v.texts("code.made"), Code: code}
	if v.isPending {
		shown.Warning = v.text("done.pending")
	}
	return v.namePage("code.title", shown), err
}

func showTransfer(v *visit) (*page, error) {
	s := section{Text: v.texts("transfer.none")}
	err := v.view(func(tx *store.ReadTx) error {
		if asked, isPending := core.PendingTransferOf(tx, v.domain); isPending {
			t := asked.Transfer
			s.Text = []string{v.text("transfer.open", "registrar", registrarFacts(tx, t.Requester)[0], "date", v.date(t.ActAt)), v.text("transfer.about")}
			s.Form = &form{Button: v.text("transfer.reject")}
			v.tellOfVariants(tx, &s, v.domain.Name)
		}
		return nil
	})
	return v.namePage("transfer.title", s), err
}

// rejectTransfer rejects the transfer of the name, or that of the variant which would take it along.
func rejectTransfer(v *visit) (*page, error) {
	name := v.domain.Name
	err := v.view(func(tx *store.ReadTx) error {
		if asked, isPending := core.PendingTransferOf(tx, v.domain); isPending {
			name = asked.Name
		}
		return nil
	})
	if err != nil {
		return nil, err
	}
	err = v.order(orders.Transfer(registry.KindDomain, string(name), eppxml.TransferReject, 0, nil))
	if errors.Is(err, registry.CodeNotPendingTransfer) {
		return nil, v.invalid("", "transfer.none")
	}
	return seeOther(v.namePath() + "?done=rejected"), err
}

func showHandover(v *visit) (*page, error) {
	email := v.emailField("handover.email_hint")
	email.Complete = "off"
	s := section{Text: v.texts("handover.about"), Form: &form{Button: v.text("handover.send"), IsHarmful: true, Fields: []field{email}}}
	err := v.view(func(tx *store.ReadTx) error {
		if offer := tx.HandoverOf(v.domain.Name); offer != nil && house.IsHandoverValid(tx, offer) {
			s = section{
				Text: []string{v.text("handover.open", "email", offer.Address, "date", v.date(offer.EndsAt))},
				Form: &form{Button: v.text("handover.withdraw"), Fields: []field{hidden("withdraw", offer.ID)}},
			}
		}
		v.tellOfVariants(tx, &s, v.domain.Name)
		return nil
	})
	return v.namePage("handover.title", s), err
}

func handOver(v *visit) (*page, error) {
	if id := v.value("withdraw"); id != "" {
		return seeOther(v.namePath() + "?done=withdrawn"), v.withdraw(id)
	}
	address, err := v.parseAddress("email")
	if err != nil {
		return nil, err
	}
	return seeOther(v.namePath("handover")), v.request(registry.RequestHandover, &fsmpb.PortalRequest{Name: string(v.domain.Name), Address: address})
}

func showOffer(v *visit) (*page, error) {
	offer, tld, err := v.linkedRequest(registry.RequestHandover)
	if err != nil {
		return nil, err
	}
	p := &page{Title: v.text("accept.title", "name", idn.Display(string(offer.Name))), Sections: []section{{
		Text: []string{v.text("accept.about", "email", offer.Address), v.text("apply.privacy")},
		Form: v.linkForm("accept.send", append(v.holderFields(tld), v.termsFields(tld)...)...),
	}}}
	return p, v.view(func(tx *store.ReadTx) error {
		v.tellOfVariants(tx, &p.Sections[0], offer.Name)
		return nil
	})
}

func acceptName(v *visit) (*page, error) {
	offer, tld, err := v.linkedRequest(registry.RequestHandover)
	if err != nil {
		return nil, err
	}
	holder, err := v.parseHolder(tld)
	if err != nil {
		return nil, err
	}
	result, err := v.spendRequestLink(holder)
	if registry.Code(result.GetCode()) == registry.CodeOKPending {
		return v.message("accept.waits", "done.pending"), err
	}
	return v.message("accept.done", "accept.done_text", "name", idn.Display(string(offer.Name))), err
}

func showDeletion(v *visit) (*page, error) {
	return v.namePage("delete.title", section{Warning: v.text("delete.warning"), Form: &form{Button: v.text("delete.title"), IsHarmful: true, Fields: []field{
		{Name: "again", Label: v.text("delete.again", "name", idn.Display(string(v.domain.Name))), IsRequired: true},
	}}}), nil
}

func deleteName(v *visit) (*page, error) {
	if name, err := v.parseName("again"); err != nil || name != v.domain.Name {
		return nil, v.invalid("again", "delete.differs")
	}
	err := v.order(&eppxml.DomainDelete{Name: string(v.domain.Name)})
	if errors.Is(err, registry.CodeAssociationForbids) {
		return nil, v.invalid("", "delete.has_servers")
	}
	return seeOther("/names?done=deleted"), err
}
