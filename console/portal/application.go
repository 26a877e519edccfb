package portal

import (
	"crypto/hmac"
	"encoding/hex"
	"net/http"
	"net/url"
	"slices"
	"strconv"

	"cadastre/fsm/fsmpb"
	"cadastre/fsm/house"
	"cadastre/query/invoice"
	"cadastre/query/typed"
	"cadastre/registry"
	"cadastre/registry/idn"
	"cadastre/registry/money"
	"cadastre/registry/policy"
	"cadastre/store"
)

func applicationRoutes() []route {
	return []route{
		{Path: "/{$}", Access: public, Menu: "search.title", Show: showSearch},
		{Path: "/apply", Access: public, Limit: limitApplications, Show: showApplication, Submit: apply, Answer: answerApplied, Result: showApplied},
		{Path: "/confirm", Access: public, Limit: limitLinks, Show: showConfirmation, Submit: confirmApplication, Answer: answerConfirmed, Result: showConfirmed},
	}
}

func offeredTLDs(tx *store.ReadTx) []*registry.TLD {
	return slices.DeleteFunc(slices.Clone(tx.TLDs()), func(tld *registry.TLD) bool {
		_, isOffered := house.TakesApplications(tx, tld)
		return !isOffered
	})
}

// sells reports whether the public can apply for names of the TLD.
func (v *visit) sells(tld *registry.TLD) (isOffered bool, err error) {
	err = v.view(func(tx *store.ReadTx) error {
		_, isOffered = house.TakesApplications(tx, tld)
		return nil
	})
	return isOffered, err
}

// offer is a name that the public can apply for.
type offer struct {
	tld *registry.TLD
	// terms are the periods to choose from. The value of each option is a number of years, and its
	// label includes the price.
	terms []option
}

// offerOf returns the offer for a name. It returns nil if the name is taken, reserved, subject to a
// trademark claim or not allowed.
func (v *visit) offerOf(name registry.DomainName) (o *offer, err error) {
	err = v.view(func(tx *store.ReadTx) error {
		tld, found := tx.TLDOf(name)
		if !found {
			return nil
		}
		seller, isOffered := house.TakesApplications(tx, tld)
		if !isOffered {
			return nil
		}
		if _, taken := policy.CheckName(tx, &policy.NameRequest{TLD: tld, Name: name, Registrar: seller.ID, OnlyAsks: true}); taken == nil &&
			isOpenWithoutNotice(tx, tld, name) {
			o = &offer{tld: tld}
			for years := tld.Policy.MinPeriodYears; years <= tld.Policy.MaxPeriodYears; years++ {
				o.terms = append(o.terms, option{strconv.Itoa(int(years)), v.term(years, house.ApplicantPrice(tx, tld, seller.ID, name, years), tld.Policy.Currency)})
			}
		}
		return nil
	})
	return o, err
}

// isOpenWithoutNotice reports whether the name can be registered without naming a launch phase and
// without a trademark claims notice, which the site cannot show. A label that was only just put on
// the claims list counts too, because it needs a notice by the time that the payment arrives.
func isOpenWithoutNotice(tx *store.ReadTx, tld *registry.TLD, name registry.DomainName) bool {
	phase, err := policy.OpenPhase(tld, tx.Now())
	if err != nil || phase.NoticeRequired {
		return false
	}
	proof, err := policy.CheckTrademarks(tx, &policy.TrademarkRequest{TLD: tld, Phase: phase, Name: name, At: tx.Now()})
	return proof == nil && err == nil
}

func (v *visit) term(years uint32, amount money.Amount, currency string) string {
	return v.locale().Years("apply", int(years), "price", v.price(amount, currency))
}

func showSearch(v *visit) (*page, error) {
	if len(v.tlds) == 0 {
		return seeOther("/login"), nil
	}
	p := &page{Title: v.text("search.title"), Sections: []section{{Form: &form{IsQuery: true, Button: v.text("search.send"), Fields: []field{
		{Name: "q", Label: v.text("search.name"), Hint: v.text("search.hint", "endings", endingsOf(v.tlds)), Value: v.value("q"), IsName: true, IsRequired: true},
	}}}}}
	if v.value("q") == "" {
		return p, nil
	}
	if err := v.allow(limitSearches); err != nil {
		return nil, err
	}
	results, err := v.search()
	if err != nil {
		p.showFailure(v, v.failureOf(err))
	} else {
		p.Sections = append(p.Sections, section{Title: v.text("search.results"), Items: results})
	}
	return p, nil
}

// searchedNames returns the name that the visitor typed. If they typed a single label, it returns
// that label under each TLD that takes applications.
func (v *visit) searchedNames() (names []registry.DomainName, err error) {
	searched, err := v.nameIn("q", typed.HostIn(v.value("q")))
	if err != nil {
		return nil, err
	}
	isRegistrable := slices.ContainsFunc(v.tlds, func(tld *registry.TLD) bool { return tld.Name == searched.Parent() })
	if searched.FirstLabel() == "www" && searched.Labels() > 1 && !isRegistrable {
		searched = searched.Parent()
	}
	if searched.Labels() > 1 {
		return []registry.DomainName{searched}, nil
	}
	for _, tld := range v.tlds {
		names = append(names, searched+"."+tld.Name)
	}
	return names, nil
}

func (v *visit) search() (results []item, err error) {
	names, err := v.searchedNames()
	if err != nil {
		return nil, err
	}
	for _, name := range names {
		o, err := v.offerOf(name)
		if err != nil {
			return nil, err
		}
		result := item{Title: idn.Display(string(name))}
		if o != nil {
			result.Lines = []string{v.text("search.free"), o.terms[0].Label}
			result.Form = &form{Action: "/apply", IsQuery: true, Button: v.text("search.apply"), Fields: []field{hidden("name", string(name))}}
		} else if result, err = v.notOffered(name); err != nil {
			return nil, err
		}
		results = append(results, result)
	}
	return results, nil
}

// notOffered returns the search result for a name that cannot be applied for. The result for a
// registered name links to its public data.
func (v *visit) notOffered(name registry.DomainName) (result item, err error) {
	result = item{Title: idn.Display(string(name)), Lines: []string{v.text("search.taken"), v.text("search.hint", "endings", endingsOf(v.tlds))}}
	err = v.view(func(tx *store.ReadTx) error {
		tld, found := tx.TLDOf(name)
		if !found {
			return nil
		}
		if tx.HasDomain(name) {
			result.URL, result.Lines[1] = v.lookupURL(name), v.text("unavailable.registered")
		} else if house, isOffered := house.TakesApplications(tx, tld); isOffered {
			_, refusal := policy.CheckName(tx, &policy.NameRequest{TLD: tld, Name: name, Registrar: house.ID, OnlyAsks: true})
			result.Lines[1] = v.whyUnavailable(tld, name, refusal)
		}
		return nil
	})
	return result, err
}

func (v *visit) appliedName() (registry.DomainName, *offer, error) {
	name, err := v.parseName("name")
	if err != nil {
		return "", nil, err
	}
	o, err := v.offerOf(name)
	if err == nil && o == nil {
		err = v.invalid("", "error.taken")
	}
	return name, o, err
}

func (v *visit) termField(o *offer) field {
	return field{Name: "years", Label: v.text("apply.term"), Options: o.terms, IsRequired: true}
}

func showApplication(v *visit) (*page, error) {
	if v.r.Method != http.MethodPost { // the page reveals whether the name is free, so it counts as a search
		if err := v.allow(limitSearches); err != nil {
			return nil, err
		}
	}
	name, o, err := v.appliedName()
	if err != nil {
		return nil, err
	}
	fields := slices.Concat([]field{hidden("name", string(name)), v.termField(o)},
		v.holderFields(o.tld), []field{v.emailField("apply.email_hint")}, v.termsFields(o.tld))
	p := &page{
		Title:    v.text("apply.title", "name", idn.Display(string(name))),
		Back:     &link{Text: v.text("search.title"), URL: "/?" + url.Values{"q": {string(name)}}.Encode()},
		Sections: []section{{Text: v.texts("apply.about", "apply.privacy"), Form: &form{Button: v.text("apply.send"), Fields: fields}}},
	}
	return p, v.proposeHolder(p, holderForm{query: url.Values{"name": {string(name)}}, choiceText: "apply.for"})
}

func apply(v *visit) error {
	name, o, err := v.appliedName()
	if err != nil {
		return err
	}
	holder, errHolder := v.parseHolder(o.tld)
	address, errAddress := v.parseAddress("email")
	if err := allWrong(v.checkEntry(v.termField(o)), errHolder, errAddress); err != nil {
		return err
	}
	years, _ := strconv.Atoi(v.value("years")) // checkEntry has made sure that it is one of the options
	request := &fsmpb.PortalRequest{Name: string(name), Years: uint32(years), Holder: holder, Address: address}
	return v.request(registry.RequestApplication, request)
}

func answerApplied(v *visit, _ *fsmpb.Result) (*page, error) {
	address, err := v.parseAddress("email")
	return v.result("email", address), err
}

func showApplied(v *visit) (*page, error) {
	return v.message("apply.sent", "apply.sent_text", "email", v.receipt.Get("email")), nil
}

// linkedRequest returns the request that a mailed link refers to, and the TLD of its name. It fails
// if the link is not valid, or is for another kind of request.
func (v *visit) linkedRequest(kind registry.RequestKind) (r *registry.PortalRequest, tld *registry.TLD, err error) {
	err = v.view(func(tx *store.ReadTx) error {
		if r = house.RequestWithLink(tx, v.value("id"), v.value("code"), v.now); r == nil || r.Kind != kind {
			return v.deadLink()
		}
		tld, _ = tx.TLDOf(r.Name) // found, since the TLD of a request has the site
		return nil
	})
	return r, tld, err
}

func (v *visit) spendRequestLink(holder *fsmpb.PortalHolder) error {
	return v.propose(&fsmpb.Command{
		Body: &fsmpb.Command_PortalConfirm{PortalConfirm: &fsmpb.PortalConfirm{Id: v.value("id"), Secret: v.value("code"), Holder: holder}},
	})
}

func (v *visit) applicationFacts(r *registry.PortalRequest) []fact {
	return []fact{v.fact("search.name", idn.Display(string(r.Name))), v.fact("apply.term", v.term(r.Years, money.Of(r.PriceMinor), r.Currency))}
}

func showConfirmation(v *visit) (*page, error) {
	r, _, err := v.linkedRequest(registry.RequestApplication)
	if err != nil {
		return nil, err
	}
	return &page{Title: v.text("apply.confirm"), Sections: []section{{
		Facts: append(v.applicationFacts(r), v.personFacts(&r.Holder.Postal, r.Holder.Voice, r.Address)...), Form: v.linkForm("apply.confirm"),
	}}}, nil
}

func confirmApplication(v *visit) error {
	if _, _, err := v.linkedRequest(registry.RequestApplication); err != nil {
		return err
	}
	return v.spendRequestLink(nil)
}

// proofOf returns a value that stems from the link mailed for an application, and that nobody can tell
// from its reference. It returns "" once the state has forgotten the link.
func proofOf(tx *store.ReadTx, application *registry.PortalRequest) string {
	n, found := tx.Notice(application.Recipient(), registry.NoticeApply, "")
	if !found || len(n.Links) == 0 {
		return ""
	}
	return hex.EncodeToString(derive(n.Links[len(n.Links)-1], "confirmed"))
}

// answerConfirmed leads to the details for paying an application. If the same was applied for before,
// the payment request names the earlier application, which has taken the place of the link's.
func answerConfirmed(v *visit, result *fsmpb.Result) (*page, error) {
	id, proof := v.value("id"), ""
	err := v.view(func(tx *store.ReadTx) error {
		if payment, found := tx.PaymentRequest(result.GetPaymentRequest()); found {
			id = payment.Application
		}
		if application, found := tx.PortalRequest(id); found {
			proof = proofOf(tx, application)
		}
		return nil
	})
	return v.result("id", id, "proof", proof), err
}

// showConfirmed shows how the application stands now, so that a reload asks nobody to pay twice.
func showConfirmed(v *visit) (*page, error) {
	title, s := "apply.yours", section{Text: v.texts("apply.see_mail")}
	err := v.view(func(tx *store.ReadTx) error {
		proof := v.receipt.Get("proof")
		r, found := tx.PortalRequest(v.receipt.Get("id"))
		if !found || proof == "" || !hmac.Equal([]byte(proof), []byte(proofOf(tx, r))) {
			return nil
		}
		if r.State == registry.RequestWaiting {
			title = "apply.confirmed"
		}
		if payment, found := tx.PaymentRequest(r.Payment); found {
			bill := invoice.BillOf(tx, payment)
			s = v.billSection(payment, bill)
			if bill.Due.IsPositive() {
				s.Text = append(v.texts("apply.confirmed_text"), s.Text...)
			}
		} else if tld, found := tx.TLDOf(r.Name); found && r.State == registry.RequestWaiting {
			s.Text = v.texts("apply.confirmed_text")
			s.Facts = facts(append(v.applicationFacts(r), v.fact("apply.reference", r.ID), v.fact("apply.payment", tld.Policy.PortalPayment))...)
		}
		return nil
	})
	return &page{Title: v.text(title), Sections: []section{s}}, err
}
