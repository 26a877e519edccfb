package portal

import (
	"crypto/hmac"
	"encoding/base32"
	"errors"
	"net/url"
	"slices"
	"strconv"

	"cadastre/epp/eppxml"
	"cadastre/epp/orders"
	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/registry/idn"
	"cadastre/registry/policy"
	"cadastre/store"
)

func holderRoutes() []route {
	return []route{
		{Path: "/names/{name}/code", Access: holder, Show: showCode, Submit: makeCode, Answer: answerCode, Result: showMadeCode},
		{Path: "/names/{name}/transfer", Access: holder, Show: showTransfer, Submit: rejectTransfer, Answer: leadsTo("/names/{name}?done=rejected")},
		{Path: "/names/{name}/handover", Access: holder, Show: showHandover, Submit: handOver, Answer: answerHandover},
		{Path: "/names/{name}/delete", Access: holder, Show: showDeletion, Submit: deleteName, Answer: leadsTo("/names?done=deleted")},
		{Path: "/accept", Access: public, Limit: limitLinks, Show: showOffer, Submit: acceptName, Answer: answerAccepted, Result: showAccepted},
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
		if alert := v.transferAlert(v.mailboxIn(tx), v.domain); alert != nil { // no code can be made now, and ending one does not stop the transfer
			alert[0].Text = append(alert[0].Text, v.text("code.too_late"))
			p.Sections = append(alert, p.Sections[1:]...)
		}
		return nil
	})
}

func showTransfer(v *visit) (*page, error) {
	p := v.namePage("transfer.title", section{Text: v.texts("transfer.none")})
	return p, v.view(func(tx *store.ReadTx) error {
		if alert := v.transferAlert(v.mailboxIn(tx), v.domain); alert != nil {
			p.Sections = alert
		}
		return nil
	})
}

// rejectTransfer rejects the transfer of the name, or that of the variant which would take it along.
func rejectTransfer(v *visit) error {
	name := v.domain.Name
	err := v.view(func(tx *store.ReadTx) error {
		if asked, isPending := core.PendingTransferOf(tx, v.domain); isPending {
			name = asked.Name
		}
		return nil
	})
	if err != nil {
		return err
	}
	err = v.order(orders.Transfer(registry.KindDomain, string(name), eppxml.TransferReject, 0, nil))
	if errors.Is(err, registry.CodeNotPendingTransfer) {
		return v.invalid("", "transfer.none")
	}
	return err
}

func showHandover(v *visit) (*page, error) {
	email := v.emailField("handover.email_hint")
	email.Complete = "off"
	s := section{Text: v.texts("handover.about"), Form: &form{Button: v.text("handover.send"), IsHarmful: true, Fields: []field{email}}}
	err := v.view(func(tx *store.ReadTx) error {
		if v.isOwnAddress(tx) {
			s.Form.Fields = append(s.Form.Fields, field{Name: "shared", Type: "checkbox", Value: "yes", Label: v.text("handover.shared")})
		}
		v.tellOfVariants(tx, &s, v.domain.Name)
		if alert := v.offerAlert(v.mailboxIn(tx), v.domain); alert != nil {
			s = alert[0]
		}
		return nil
	})
	return v.namePage("handover.title", s), err
}

// isOwnAddress reports whether the form's e-mail address is the visitor's. That is a slip unless another holder,
// such as their company, shares the mailbox.
func (v *visit) isOwnAddress(tx *store.ReadTx) bool {
	address, err := v.parseAddress("email")
	return err == nil && tx.AddressKeyOf(address) == v.session.Address()
}

func handOver(v *visit) error {
	if id := v.value("withdraw"); id != "" {
		return v.withdraw(id)
	}
	address, err := v.parseAddress("email")
	if err != nil {
		return err
	}
	err = v.view(func(tx *store.ReadTx) error {
		if v.isOwnAddress(tx) && v.value("shared") == "" {
			return v.invalid("email", "handover.own")
		}
		return nil
	})
	if err != nil {
		return err
	}
	return v.request(registry.RequestHandover, &fsmpb.PortalRequest{Name: string(v.domain.Name), Address: address})
}

func answerHandover(v *visit, _ *fsmpb.Result) (*page, error) {
	if v.value("withdraw") != "" {
		return seeOther(v.namePath() + "?done=withdrawn"), nil
	}
	return seeOther(v.namePath("handover")), nil
}

func showOffer(v *visit) (*page, error) {
	offer, tld, err := v.linkedRequest(registry.RequestHandover)
	if err != nil {
		return nil, err
	}
	p := &page{Title: v.text("accept.title", "name", idn.Display(string(offer.Name))), Sections: []section{{
		Text: []string{v.text("accept.about", "email", offer.Address), v.text("apply.privacy")},
		Form: v.linkForm("accept.send", slices.Concat(v.holderFields(tld), v.termsFields(tld), []field{hidden("name", string(offer.Name))})...),
	}}}
	isLoggedInAsRecipient := false
	err = v.view(func(tx *store.ReadTx) error {
		v.tellOfVariants(tx, &p.Sections[0], offer.Name)
		isLoggedInAsRecipient = v.session != nil && v.session.Address() == tx.AddressKeyOf(offer.Address)
		return nil
	})
	if err != nil || !isLoggedInAsRecipient {
		return p, err
	}
	query := url.Values{"id": {v.value("id")}, "code": {v.value("code")}}
	return p, v.proposeHolder(p, holderForm{query: query, choiceText: "accept.for", giver: offer.Contact})
}

func acceptName(v *visit) error {
	offer, tld, err := v.linkedRequest(registry.RequestHandover)
	if err != nil {
		return err
	}
	holder, err := v.parseHolder(tld)
	if err != nil {
		return err
	}
	v.r.Form.Set("name", string(offer.Name)) // the offer is gone when answerAccepted needs its name
	return v.spendRequestLink(holder)
}

func answerAccepted(v *visit, result *fsmpb.Result) (*page, error) {
	if isPending(result) {
		return v.result(), nil
	}
	return v.result("name", v.value("name")), nil
}

func showAccepted(v *visit) (*page, error) {
	if !v.receipt.Has("name") {
		return v.message("accept.waits", "done.pending"), nil
	}
	return v.message("accept.done", "accept.done_text", "name", idn.Display(v.receipt.Get("name"))), nil
}

func showDeletion(v *visit) (*page, error) {
	p := v.namePage("delete.title", section{Warning: v.text("delete.warning"), Form: &form{Button: v.text("delete.title"), IsHarmful: true, Fields: []field{
		{Name: "again", Label: v.text("delete.again", "name", idn.Display(string(v.domain.Name))), IsRequired: true},
	}}})
	return p, v.view(func(tx *store.ReadTx) error {
		if names := dependentsOf(tx, v.domain); len(names) > 0 {
			s := section{Urgent: v.text("delete.dependents")}
			for _, name := range names[:min(len(names), maxDependentsShown)] {
				s.Items = append(s.Items, item{Title: idn.Display(string(name))})
			}
			if len(names) > maxDependentsShown {
				s.Items = append(s.Items, item{Title: v.text("site.more")})
			}
			p.Sections = slices.Insert(p.Sections, 0, s)
		}
		return nil
	})
}

// maxDependentsShown keeps the button of a deletion within reach. maxServersRead is more name servers than lie in
// any name but a hoster's.
const maxDependentsShown, maxServersRead = 20, 100

// dependentsOf returns the other names that use a name server in the domain. It stops above maxDependentsShown.
func dependentsOf(tx *store.ReadTx, d *registry.Domain) (names []registry.DomainName) {
	servers := tx.SubordinateHosts(d.Name, maxServersRead)
	for _, h := range d.HostAttributes {
		if h.Name == d.Name || h.Name.IsBelow(d.Name) {
			servers = append(servers, h.Name)
		}
	}
	for _, server := range servers {
		tx.EachUser(registry.ObjectLink{Kind: registry.KindHost, ID: string(server)}, func(user registry.DomainName) bool {
			if user != d.Name && !slices.Contains(names, user) {
				names = append(names, user)
			}
			return len(names) <= maxDependentsShown
		})
	}
	slices.Sort(names)
	return names
}

func deleteName(v *visit) error {
	if name, err := v.parseName("again"); err != nil || name != v.domain.Name {
		return v.invalid("again", "delete.differs")
	}
	err := v.order(&eppxml.DomainDelete{Name: string(v.domain.Name)})
	if errors.Is(err, registry.CodeAssociationForbids) {
		return v.invalid("", "delete.has_servers")
	}
	return err
}

// usualCodeChars is the length of a transfer code unless the TLD asks for more. It gives 130 bits.
const usualCodeChars = 26

// codeFrom returns the transfer code that a seed gives under the route's TLD. The registry keeps only
// the hash of a code, so the page that shows it makes it anew from the seed in its receipt.
func (v *visit) codeFrom(seed string) (code string) {
	length := max(usualCodeChars, int(v.tld.Policy.AuthInfoCharacters))
	for len(code) < length {
		code += base32.StdEncoding.EncodeToString(derive([]byte(seed), code))[:usualCodeChars]
	}
	return code[:length]
}

func makeCode(v *visit) error {
	code := &eppxml.AuthInfo{}
	if v.value("end") == "" {
		code.Password = v.codeFrom(v.secret("code"))
	}
	return v.order(&eppxml.DomainUpdate{Name: string(v.domain.Name), Chg: &eppxml.DomainChg{AuthInfo: code}})
}

func answerCode(v *visit, result *fsmpb.Result) (*page, error) {
	switch {
	case v.value("end") == "":
		return v.result("seed", v.secret("code"), "pending", strconv.FormatBool(isPending(result))), nil
	case isPending(result):
		return answerSaved(v, result)
	default:
		return seeOther(v.namePath() + "?done=code_ended"), nil
	}
}

// showMadeCode shows a code as long as it works or waits for review.
func showMadeCode(v *visit) (*page, error) {
	s := section{Warning: v.transferWarning(), Text: v.texts("code.made"), Code: v.codeFrom(v.receipt.Get("seed"))}
	var alert []section
	err := v.view(func(tx *store.ReadTx) error {
		alert = v.transferAlert(v.mailboxIn(tx), v.domain)
		switch stored := v.domain.AuthInfo; {
		case stored.IsSet(tx.ValidityTime()) && hmac.Equal(stored.Hash, orders.HashCode(stored.Salt, s.Code)):
		case v.receipt.Get("pending") == "true" && v.domain.Pending != nil:
			s.Warning = v.text("done.pending")
		default:
			s = section{Warning: v.text("code.void"), Links: []link{{Text: v.text("code.title"), URL: v.namePath("code")}}}
		}
		return nil
	})
	return v.namePage("code.title", append(alert, s)...), err
}
