package house

import (
	"strings"
	"time"
	"unicode/utf8"

	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	"cadastre/fsm/mail"
	"cadastre/fsm/privacy"
	"cadastre/registry"
	"cadastre/store"
)

// maxRefusalBytes bounds the reason for a refusal, which has to fit into one value of a mail.
const maxRefusalBytes = 1000

// portalRequest records an application, an offer of a name, or a request for erasure. An application and an offer
// also get a mail with the link that confirms them.
func portalRequest(ctx *core.Context, c *fsmpb.PortalRequest) (*fsmpb.Result, error) {
	if _, found := ctx.Tx().PortalRequest(c.GetId()); found {
		return nil, core.Refuse(registry.CodeObjectExists, "id", c.GetId(), "there is a request with this reference")
	}
	request := &registry.PortalRequest{
		ID:        c.GetId(),
		Kind:      registry.RequestKind(c.GetKind()),
		State:     registry.RequestUnconfirmed,
		Name:      registry.DomainName(c.GetName()),
		Address:   c.GetAddress(),
		Language:  c.GetLanguage(),
		CreatedAt: ctx.Tx().LeaderNow(),
	}
	var notice string
	var err error
	switch request.Kind {
	case registry.RequestApplication:
		notice = registry.NoticeApply
		err = completeApplication(ctx, request, c)
	case registry.RequestHandover:
		notice = registry.NoticeHandover
		err = completeHandover(ctx, request, c)
	default:
		err = completeErasure(ctx, request, c)
	}
	if err != nil {
		return nil, err
	}
	if isSentAgain(ctx, request) {
		return core.OK(), nil
	}
	if err := findRoomFor(ctx, request); err != nil {
		return nil, err
	}
	ctx.Tx().PutPortalRequest(nil, request)
	if notice != "" {
		tellOfRequest(ctx, request, notice)
	}
	return core.OK(), nil
}

// tellOfRequest queues a notice of the given kind to the address of a request.
func tellOfRequest(ctx *core.Context, request *registry.PortalRequest, kind string) {
	queuePrompt(ctx, &registry.Notice{Recipient: request.Recipient(), Kind: kind, Subject: string(request.Name)})
}

// completeErasure fills in a new request for erasure, which waits for staff. Such a request never lapses, since it
// must be answered.
func completeErasure(ctx *core.Context, request *registry.PortalRequest, c *fsmpb.PortalRequest) error {
	contact, err := contactOfSession(ctx, c.GetSession(), registry.ContactID(c.GetContact()))
	if err != nil {
		return err
	}
	if ErasureRequestOf(ctx.Read(), contact) != nil {
		return core.Refuse(registry.CodeObjectExists, "contact", c.GetContact(), "erasure has been asked for already")
	}
	request.State = registry.RequestWaiting
	request.Contact = contact.ID
	request.Address = contact.MailAddress()
	if ctx.Has(registry.LevelErasureOfROID) {
		request.ContactROID = contact.ROID
	}
	return nil
}

// ErasureRequestOf returns the contact's waiting request for erasure, or nil if there is none.
func ErasureRequestOf(tx *store.ReadTx, c *registry.Contact) *registry.PortalRequest {
	for _, request := range tx.PortalRequestsOf(tx.AddressKey(c)) {
		if request.AsksToErase(c.ID, c.ROID) {
			return request
		}
	}
	return nil
}

// RequestWithLink returns the request that a link can confirm, or nil if there is none.
func RequestWithLink(tx *store.ReadTx, id, secret string, now time.Time) *registry.PortalRequest {
	request, found := tx.PortalRequest(id)
	if !found || request.State != registry.RequestUnconfirmed || !now.Before(request.EndsAt) || !IsOnPortal(tx, request.Name) {
		return nil
	}
	kind := registry.NoticeApply
	if request.Kind == registry.RequestHandover {
		if !IsHandoverValid(tx, request) {
			return nil
		}
		kind = registry.NoticeHandover
	}
	if n, found := tx.Notice(request.Recipient(), kind, ""); !found || !mail.HasLink(n, secret, request.Address) {
		return nil
	}
	return request
}

// portalConfirm puts an application into the queue of staff, or gives a name to its new holder.
func portalConfirm(ctx *core.Context, c *fsmpb.PortalConfirm) (*fsmpb.Result, error) {
	old := RequestWithLink(ctx.Read(), c.GetId(), c.GetSecret(), ctx.Tx().LeaderNow())
	switch {
	case old == nil:
		return nil, mail.ErrNoLink()
	case old.Kind == registry.RequestHandover:
		return acceptHandover(ctx, old, c.GetHolder())
	}
	if err := requireRoomIn(ctx, old.Queue, registry.RequestWaiting); err != nil {
		return nil, err
	}
	if ctx.Tx().HasDomain(old.Name) { // nobody must be asked to pay for a name that is taken
		return nil, core.Refuse(registry.CodeObjectExists, "name", string(old.Name), "the name has been registered meanwhile")
	}
	next := *old
	next.State = registry.RequestWaiting
	next.EndsAt = ctx.Tx().LeaderNow().Add(registry.PaymentTime)
	hasRequest := false
	if earlier := repeatedApplication(ctx, old); earlier != nil {
		// The earlier application takes the new one's content, so that all their references stay with one application.
		ctx.Tx().DeletePortalRequest(old)
		old = earlier
		next.ID = earlier.ID
		next.CreatedAt = earlier.CreatedAt
		hasRequest = next.Years == earlier.Years && next.PriceMinor == earlier.PriceMinor && next.Currency == earlier.Currency
	}
	if hasRequest {
		next.Payment = old.Payment
	} else {
		requestForApplication(ctx, &next)
	}
	ctx.Tx().PutPortalRequest(old, &next)
	tellOfRequest(ctx, &next, registry.NoticeApplied)
	result := core.OK()
	if ctx.Has(registry.LevelOneOrder) {
		result.PaymentRequest = next.Payment
	}
	return result, nil
}

// portalWithdraw ends an application, or deletes a handover or a request for erasure, for whoever made it.
func portalWithdraw(ctx *core.Context, c *fsmpb.PortalWithdraw) (*fsmpb.Result, error) {
	request, found := ctx.Tx().PortalRequest(c.GetId())
	isWaitingApplication := found && request.Kind == registry.RequestApplication && request.State == registry.RequestWaiting
	if isWaitingApplication && ctx.Has(registry.LevelApplicantLogins) {
		if err := withdrawApplication(ctx, request, registry.SessionKey(c.GetSession())); err != nil {
			return nil, err
		}
		return core.OK(), nil
	}
	if !found || !request.IsOpen() || request.Kind == registry.RequestApplication {
		return nil, core.Refuse(registry.CodeObjectDoesNotExist, "id", c.GetId(), "there is no such request to withdraw")
	}
	contact, err := contactOfSession(ctx, c.GetSession(), request.Contact)
	if err != nil {
		return nil, err
	}
	if request.Kind == registry.RequestErasure && !request.AsksToErase(contact.ID, contact.ROID) {
		return nil, core.Refuse(registry.CodeAuthorization, "id", c.GetId(),
			"the request is that of an earlier contact with this id")
	}
	ctx.Tx().DeletePortalRequest(request)
	return core.OK(), nil
}

// portalDecide approves an application, or refuses or erases any request.
func portalDecide(ctx *core.Context, c *fsmpb.PortalDecide) (*fsmpb.Result, error) {
	request, found := ctx.Tx().PortalRequest(c.GetId())
	switch {
	case !found:
		return nil, core.Refuse(registry.CodeObjectDoesNotExist, "id", c.GetId(),
			"there is no such request; see: cadastre portal list --all")
	case c.GetDecision() == fsmpb.PortalDecide_ERASE:
		privacy.EraseRequest(ctx, request)
		return core.OK(), nil
	case !request.WaitsForStaff():
		return nil, core.Refuse(registry.CodeStatusProhibits, "id", c.GetId(),
			"the request is %s, and does not wait for staff", request.State)
	case c.GetDecision() == fsmpb.PortalDecide_REFUSE:
		endPortalRequest(ctx, request, registry.RequestRefused, request.Contact)
		return core.OK(), nil
	case request.State == registry.RequestRefundDue:
		return nil, core.Refuse(registry.CodeStatusProhibits, "id", c.GetId(),
			"the registration has not passed its review: pay the money back, and then refuse the request")
	case request.Kind == registry.RequestErasure:
		return nil, core.Refuse(registry.CodeParameterPolicy, "id", c.GetId(),
			"erasing the contact answers this request; see: cadastre contact erase --help")
	}
	contact, result, err := registerApplied(ctx, request, registry.Agent{Staff: ctx.Actor().GetId()}, nil)
	if err != nil {
		return nil, err
	}
	endPortalRequest(ctx, request, registry.RequestApproved, contact)
	return result, nil
}

// endPortalRequest gives a request its final state, and mails the decision. It keeps only the data that this mail
// and the list of requests need.
func endPortalRequest(ctx *core.Context, old *registry.PortalRequest, state registry.RequestState, contact registry.ContactID) {
	next := *old
	next.State = state
	next.Contact = contact
	next.Holder = nil
	next.EndsAt = ctx.Tx().LeaderNow().Add(registry.RequestMemory)
	if state != registry.RequestLapsed {
		next.DecidedBy = ctx.Actor().GetId()
	}
	if state == registry.RequestRefused {
		next.Reason = ctx.Reason()
	}
	if isUnderReview(ctx, &next) {
		next.EndsAt = time.Time{}
	}
	ctx.Tx().PutPortalRequest(old, &next)
	tellOfRequest(ctx, &next, registry.NoticeDecided)
	if p, found := ctx.Tx().PaymentRequest(next.Payment); found {
		checkSoon(ctx, p)
	}
}

func checkRequestID(k *core.Checker, id string) {
	k.Require(registry.IsRequestID(id), "id", id,
		"a request's reference has %d capital letters and digits; see: cadastre portal list", registry.RequestIDLength)
}

func checkPortalRequest(k *core.Checker, c *fsmpb.PortalRequest) {
	checkRequestID(k, c.GetId())
	checkLanguage(k, c.GetLanguage())
	kind := registry.RequestKind(c.GetKind())
	if kind != registry.RequestApplication {
		checkSessionKey(k, c.GetSession())
	}
	if kind == registry.RequestErasure {
		k.ContactID("contact", c.GetContact())
		k.Require(c.GetName() == "", "name", "", "a request for erasure is about no name")
		return
	}
	isKnown := kind == registry.RequestApplication || kind == registry.RequestHandover
	k.Require(isKnown, "kind", "", "a request is an application, a handover or an erasure")
	k.Name("name", c.GetName())
	address, err := registry.ParseMailAddress(c.GetAddress())
	k.Require(err == nil && address == c.GetAddress(), "email", "", "want one e-mail address, such as info@nic.example")
	if kind == registry.RequestApplication {
		checkHolder(k, c.GetHolder())
	}
}

// checkHolder checks the data of a holder as the schema of EPP would. The creation of the contact checks the rest.
func checkHolder(k *core.Checker, h *fsmpb.PortalHolder) {
	p := h.GetPostal()
	isOdd := func(r rune) bool { return registry.IsDeceptive(r) || r == 0xFFFE || r == 0xFFFF }
	parts := []string{p.GetName(), p.GetOrganization(), p.GetCity(), p.GetStateProvince(), p.GetPostalCode()}
	for _, text := range append(parts, p.GetStreet()...) {
		isLine := !strings.ContainsFunc(text, isOdd) && utf8.RuneCountInString(text) <= core.MaxTextChars
		k.Require(isLine, "postalInfo", "", "each part of an address is one line of at most %d characters", core.MaxTextChars)
	}
	k.Require(utf8.RuneCountInString(p.GetPostalCode()) <= core.MaxPostalCodeChars, "pc", "",
		"a postal code has at most %d characters", core.MaxPostalCodeChars)
	isCountry := registry.IsContactCountry(p.GetCountryCode()) && k.KnowsCountry(p.GetCountryCode())
	k.Require(isCountry, "cc", "", "want the code of a country, such as DE")
}

func checkPortalConfirm(k *core.Checker, c *fsmpb.PortalConfirm) {
	checkRequestID(k, c.GetId())
	mail.CheckLinkSecret(k, c.GetSecret())
	if c.GetHolder() != nil {
		checkHolder(k, c.GetHolder())
	}
}

func checkPortalWithdraw(k *core.Checker, c *fsmpb.PortalWithdraw) {
	checkRequestID(k, c.GetId())
	checkSessionKey(k, c.GetSession())
}

func checkPortalDecide(k *core.Checker, c *fsmpb.PortalDecide) {
	checkRequestID(k, c.GetId())
	isKnown := c.GetDecision() >= fsmpb.PortalDecide_APPROVE && c.GetDecision() <= fsmpb.PortalDecide_ERASE
	k.Require(isKnown, "decision", "", "approve, refuse or erase the request")
	if c.GetDecision() == fsmpb.PortalDecide_REFUSE {
		k.Require(isMailableReason(k.Reason), "reason", "", "say in one line why the request is refused; it is mailed to who asked")
	}
}

// isMailableReason reports whether the reason for a refusal is one line that fits into a mail.
func isMailableReason(reason string) bool {
	return core.IsLine(reason) && len(reason) <= maxRefusalBytes
}

// applicationsDismiss refuses the applications that wait for staff, and deletes the unconfirmed applications. It
// sends no mail to an unconfirmed address, which may be a stranger's.
func applicationsDismiss(ctx *core.Context, c *fsmpb.ApplicationsDismiss) (*fsmpb.Result, error) {
	return core.DismissEach(c.GetIds(), func(id string) string {
		request, found := ctx.Tx().PortalRequest(id)
		switch {
		case !found || request.Kind != registry.RequestApplication:
			return "there is no such application"
		case request.State == registry.RequestUnconfirmed:
			ctx.Tx().DeletePortalRequest(request)
		case request.State == registry.RequestWaiting:
			endPortalRequest(ctx, request, registry.RequestRefused, request.Contact)
		default:
			return "the application does not wait any more"
		}
		return ""
	}), nil
}

func checkApplicationsDismiss(k *core.Checker, c *fsmpb.ApplicationsDismiss) {
	k.Dismissed(c.GetIds())
	k.Require(isMailableReason(k.Reason), "reason", "",
		"say in one line why the applications are dismissed; it is mailed to those who have confirmed theirs")
}
