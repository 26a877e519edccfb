package mail

import (
	"context"
	"errors"
	"net/url"
	"slices"
	"time"

	"cadastre/fsm/house"
	"cadastre/internal/pause"
	"cadastre/registry"
	"cadastre/store"
)

// promptInterval is how often the sender looks for prompt mail, such as a link that somebody on the
// site for registrants is waiting for.
const promptInterval = time.Second

// portalKinds returns the kinds of notice that belong to the site for registrants.
func portalKinds() []kind {
	return []kind{
		{name: registry.NoticeLogin, isAlone: true, isPrompt: true, daily: maxDailyToOthers, describe: describeLogin},
		{name: registry.NoticeDetails, describe: describeDetails},
		{name: registry.NoticeChanged, isUrgent: true, daily: maxDailyToOthers, causedBy: changingContact, describe: describeChange},
		{name: registry.NoticeOutcome, isAlone: true, isUrgent: true, daily: maxDailyToOthers, causedBy: changingContact, describe: describeOutcome},
		{name: registry.NoticeReceived, isUrgent: true, describe: describeNewHolder},
		{name: registry.NoticeGiven, isUrgent: true, describe: describeNewHolder},
		{name: registry.NoticeApply, isAlone: true, isPrompt: true, daily: 2 * maxDailyToContact, describe: describeRequest},
		{name: registry.NoticeHandover, isAlone: true, isPrompt: true, daily: 2 * maxDailyToContact, describe: describeRequest},
		{name: registry.NoticeApplied, isAlone: true, isPrompt: true, daily: maxDailyToOthers, describe: describeRequest},
		{name: registry.NoticeDecided, isAlone: true, isPrompt: true, daily: maxDailyToOthers, describe: describeRequest},
		{name: "request", daily: 2 * maxDailyToContact, causedBy: kindOfRequest, find: findWaitingRequests, describe: describeWaitingRequest},
	}
}

func (s *Sender) promptMailAt() (at time.Time) {
	_ = s.Store.View(func(tx *store.ReadTx) error { // the next round reports a failure
		at = tx.PromptMailAt()
		return nil
	})
	return at
}

// rest waits for the interval, or until prompt mail was queued after seen.
func (s *Sender) rest(ctx context.Context, seen time.Time) error {
	for left := s.Interval; left > 0; left -= promptInterval {
		if err := pause.For(ctx, min(left, promptInterval)); err != nil || s.promptMailAt().After(seen) {
			return err
		}
	}
	return nil
}

// withLink has the item's Link lead to a page of the site, with a new secret.
func (s *Sender) withLink(item Item, path string, query url.Values) Item {
	if s.Portal == "" {
		item.fault = errors.New("this node's configuration has no portal.base_url")
	}
	item.linkWithoutSecret = s.Portal + path + "?" + query.Encode() + "&code="
	return item
}

func describeLogin(s *Sender, _ *store.ReadTx, n *registry.Notice) (Item, bool) {
	_, id := n.Recipient.Parts()
	item := Item{Until: n.QueuedAt.Add(registry.LoginLinkLife), language: languageOfLogin(n)}
	return s.withLink(item, "enter", url.Values{"id": {id}, "lang": {item.language}}), s.now().Before(item.Until)
}

func changingContact(_ *store.ReadTx, n *registry.Notice) string {
	change, _ := registry.ParseSiteChange(n.Key) // describeChange drops a notice with another key
	return change.By.Key()
}

// kindOfRequest tells the applications of strangers from the requests of contacts.
func kindOfRequest(tx *store.ReadTx, n *registry.Notice) string {
	if r, found := tx.PortalRequest(n.Subject); found {
		return string(r.Kind)
	}
	return ""
}

// describeOutcome tells a contact of an offer or an order, or an applicant of a registration that has failed.
func describeOutcome(s *Sender, tx *store.ReadTx, n *registry.Notice) (Item, bool) {
	if kind, _ := n.Recipient.Parts(); kind == registry.ToRequest {
		return describeRequest(s, tx, n)
	}
	return describeChange(s, tx, n)
}

func describeRequest(s *Sender, tx *store.ReadTx, n *registry.Notice) (Item, bool) {
	_, id := n.Recipient.Parts()
	r, found := tx.PortalRequest(id)
	if !found {
		return Item{}, false
	}
	item := Item{Name: string(r.Name), Reference: r.ID, Until: r.EndsAt, Count: uint64(r.Years), language: r.Language}
	if r.Kind == registry.RequestApplication {
		item.Amount = registry.FormatMoney(r.PriceMinor, r.Currency)
	}
	switch n.Kind {
	case registry.NoticeApply:
		return s.withLink(item, "confirm", url.Values{"id": {r.ID}, "lang": {r.Language}}), r.State == registry.RequestUnconfirmed
	case registry.NoticeHandover:
		// The mail is in the giver's language, and the page follows the recipient's browser.
		return s.withLink(item, "accept", url.Values{"id": {r.ID}}), house.IsHandoverValid(tx, r)
	case registry.NoticeApplied:
		if tx.FeatureLevel() >= registry.LevelApplicantLogins {
			item.Link = s.sitePage("names")
		}
		if p, found := tx.PaymentRequest(r.Payment); found {
			return s.withBill(tx, p, item)
		}
		if tld, found := tx.TLDOf(r.Name); found {
			item.Text = tld.Policy.PortalPayment
		}
		return item, r.State == registry.RequestWaiting
	case registry.NoticeOutcome:
		item.State = string(registry.OutcomeRefused)
		return item, true
	default:
		d, found := tx.Domain(r.Name)
		item.State, item.Text, item.Link, item.IsOver = string(r.State), r.Reason, s.Portal, !found || !d.Statuses.Has(registry.StatusPendingCreate)
		if found && r.State == registry.RequestApproved {
			item.Link = s.sitePage("names", string(r.Name))
		}
		item.IsTaken = found && r.State == registry.RequestLapsed
		if r.Payment != "" && r.Reason != "" { // The request's state now tracks the refund.
			item.State = string(registry.RequestRefused)
		}
		return item, item.State != string(registry.RequestRefundDue)
	}
}

func decidesOnRequests(person *registry.Person) bool {
	return person.Has(registry.SupportRole) && len(person.TLDs) == 0
}

// findWaitingRequests returns the requests from the site that wait for staff. It reads at most
// house.MaxOpenRequests applications, and fewer requests for erasure for each registrar.
func findWaitingRequests(_ *Sender, tx *store.ReadTx) (found []occasion) {
	staff := slices.DeleteFunc(mailedStaff(tx), func(person *registry.Person) bool { return !decidesOnRequests(person) })
	if len(staff) == 0 {
		return nil
	}
	for _, state := range registry.RequestStatesForStaff() {
		tx.EachPortalRequest(state, func(r *registry.PortalRequest) bool {
			if r.WaitsForPayment() {
				return true
			}
			key := r.ID
			if state == registry.RequestRefundDue { // staff have had a mail about the application itself
				key += "/refund"
			}
			for _, person := range staff {
				found = append(found, occasion{registry.StaffRecipient(person.Name), key, r.ID})
			}
			return true
		})
	}
	return found
}

// describeWaitingRequest describes a request that waits for staff, without saying who made it.
func describeWaitingRequest(s *Sender, tx *store.ReadTx, n *registry.Notice) (Item, bool) {
	_, name := n.Recipient.Parts()
	r, found := tx.PortalRequest(n.Subject)
	person, isKnown := tx.Person("", name)
	if !found || !isKnown || !r.WaitsForStaff() || !decidesOnRequests(person) {
		return Item{}, false
	}
	return Item{Name: string(r.Name), Reference: r.ID, Date: r.CreatedAt, State: string(r.State)}, true
}
