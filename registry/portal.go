package registry

import (
	"cmp"
	"crypto/sha256"
	"slices"
	"strings"
	"time"
)

// Times of the site, by the leader's clock.
const (
	// LoginLinkLife leaves time for mail that is greylisted.
	LoginLinkLife = time.Hour
	// PortalSessionLife is how long a login lasts, whether or not it is used.
	PortalSessionLife = 2 * time.Hour
	// ConfirmationTime is how long an applicant has to follow the link.
	ConfirmationTime = 2 * 24 * time.Hour
	// HandoverTime is how long a new holder has to accept a name.
	HandoverTime = 7 * 24 * time.Hour
	// PaymentTime is how long an application waits for staff.
	PaymentTime = 60 * 24 * time.Hour
	// RequestMemory is how long a request is kept once it is decided or has lapsed.
	RequestMemory = 30 * 24 * time.Hour
)

// SessionKey is what the state keeps of a session on the site: the key of the address that has
// logged in, and the hash of the cookie's secret.
type SessionKey [len(AddressKey{}) + sha256.Size]byte

// NewSessionKey returns the key of a session.
func NewSessionKey(address AddressKey, secret string) SessionKey {
	sum := sha256.Sum256([]byte(secret))
	return SessionKey(slices.Concat(address[:], sum[:]))
}

// Address returns whose session it is.
func (k SessionKey) Address() AddressKey { return AddressKey(k[:len(AddressKey{})]) }

// ToRequest is the kind of recipient for the address in a PortalRequest.
const ToRequest = "request"

// The kinds of notices of the site.
const (
	NoticeLogin    = "login"
	NoticeChanged  = "changed"
	NoticeApply    = "apply"
	NoticeApplied  = "applied"
	NoticeHandover = "handover"
	NoticeDecided  = "decided"
	NoticeOutcome  = "outcome"
	// NoticeReceived and NoticeGiven tell the new and the former holder that a name has changed hands.
	NoticeReceived = "received"
	NoticeGiven    = "given"
)

// RequestKind is what somebody asks for on the site. The values are stored.
type RequestKind string

// The kinds.
const (
	// RequestApplication asks for a free name.
	RequestApplication RequestKind = "application"
	// RequestHandover offers a name to a new holder.
	RequestHandover RequestKind = "handover"
	// RequestErasure asks for a contact's data to be erased.
	RequestErasure RequestKind = "erasure"
)

// RequestState is how far a request has come. The values are stored.
type RequestState string

// The states.
const (
	// RequestUnconfirmed waits for the link in its mail to be followed.
	RequestUnconfirmed RequestState = "unconfirmed"
	// RequestWaiting waits for staff.
	RequestWaiting  RequestState = "waiting"
	RequestApproved RequestState = "approved"
	RequestRefused  RequestState = "refused"
	RequestLapsed   RequestState = "lapsed"
	// RequestRefundDue was approved, but its registration did not pass review. It waits for staff to pay the money back.
	RequestRefundDue RequestState = "refund_due"
)

// RequestStates lists the states in the order in which staff see them.
func RequestStates() []RequestState {
	return append(RequestStatesForStaff(), RequestUnconfirmed, RequestApproved, RequestRefused, RequestLapsed)
}

// RequestStatesForStaff lists the states in which a request waits for staff.
func RequestStatesForStaff() []RequestState { return []RequestState{RequestWaiting, RequestRefundDue} }

// RequestIDLetters are the characters of a request's id, which people copy into a bank transfer.
// None of them can be mistaken for another.
const RequestIDLetters = "23456789ABCDEFGHJKMNPQRSTUVWXYZ"

// RequestIDLength is the length of a request's id. It makes it unlikely that an id ever comes
// twice, even after a restore.
const RequestIDLength = 10

// IsRequestID reports whether the text has the form of a request's id.
func IsRequestID(text string) bool {
	return len(text) == RequestIDLength && strings.Trim(text, RequestIDLetters) == ""
}

// Holder is the data of somebody who applies for a name.
type Holder struct {
	Postal   PostalInfo
	Voice    Phone
	Kind     ContactKind
	Identity IdentityNumber
	// Terms is nil if the TLD had none.
	Terms *AcceptedTerms
}

// PortalRequest is what somebody has asked for on the site. It has no history, so deleting it
// removes its personal data. Its times are those of the leader's clock.
type PortalRequest struct {
	ID    string
	Kind  RequestKind
	State RequestState
	// Queue names the group of open requests that share one limit on their number. It is empty for
	// a handover, and below LevelRequestQueues.
	Queue string
	// Name is empty for an erasure.
	Name DomainName
	// Address and Language are the e-mail address and the language of the mail about the request.
	Address, Language string
	// Years and the price are those of an application, as the applicant was told.
	Years      uint32
	PriceMinor int64
	Currency   string
	// Payment is the reference of the PaymentRequest that a confirmed application gets, if its TLD bills direct customers.
	Payment string
	// Holder is set until an application is decided.
	Holder *Holder
	// Contact is the contact to erase, the registrant who offers a name, or the contact that an
	// approval gave the name to.
	Contact ContactID
	// ContactROID is the ROID of the contact to erase, from LevelErasureOfROID on.
	ContactROID ROID
	// Bindings are the objects that it names. Below LevelBindings, a handover has Basis instead, a
	// digest of the name and its registrant.
	Bindings  []Binding
	Basis     []byte
	CreatedAt time.Time
	// EndsAt is when it lapses or is deleted. It is zero while an erasure, a review or a refund waits.
	EndsAt    time.Time
	DecidedBy string
	// Reason is why it was refused.
	Reason string
}

// Recipient returns the recipient of the request's mail.
func (r *PortalRequest) Recipient() Recipient { return Recipient(ToRequest + ":" + r.ID) }

// AsksToErase reports whether it is an open request for the erasure of the contact with this id and ROID.
func (r *PortalRequest) AsksToErase(id ContactID, roid ROID) bool {
	return r.Kind == RequestErasure && r.IsOpen() && r.Contact.Key() == id.Key() && (r.ContactROID == "" || r.ContactROID == roid)
}

// IsOpen reports whether the request is still to be confirmed or decided.
func (r *PortalRequest) IsOpen() bool {
	return r.State == RequestUnconfirmed || r.State == RequestWaiting
}

// WaitsForStaff reports whether staff have to act on the request.
func (r *PortalRequest) WaitsForStaff() bool {
	return slices.Contains(RequestStatesForStaff(), r.State)
}

// WaitsForPayment reports whether it is an application that its payment will approve, so that staff need not be told.
func (r *PortalRequest) WaitsForPayment() bool { return r.State == RequestWaiting && r.Payment != "" }

// Outcome is how an offer, or an order that waited for review, has ended. The values are stored.
type Outcome string

// The outcomes.
const (
	OutcomeApproved Outcome = "approved"
	OutcomeRefused  Outcome = "refused"
	OutcomeLapsed   Outcome = "lapsed"
	// OutcomeVoid means that a change of the name or a contact has made it impossible.
	OutcomeVoid Outcome = "void"
)

// SiteChange is what a registrant is told of a change that was made on the site.
type SiteChange struct {
	// Place distinguishes the change from other changes.
	Place string
	// Parts are some of servers, addresses, dnssec, contacts, details, code, offer, holder, transfer and deleted.
	Parts []string
	// IsPending is set if it waits for manual review.
	IsPending bool
	By        ContactID
	// Outcome is set in a notice of the kind NoticeOutcome.
	Outcome Outcome
}

// NoticeKey returns the change as the key of its notice.
func (c *SiteChange) NoticeKey() string {
	state := cmp.Or(string(c.Outcome), "done")
	if c.IsPending {
		state = "pending"
	}
	return strings.Join([]string{c.Place, strings.Join(c.Parts, ","), state, string(c.By)}, "/")
}

// ParseSiteChange is the inverse of NoticeKey.
func ParseSiteChange(key string) (SiteChange, bool) {
	parts := strings.SplitN(key, "/", 4)
	if len(parts) < 4 {
		return SiteChange{}, false
	}
	change := SiteChange{Place: parts[0], Parts: strings.Split(parts[1], ","), IsPending: parts[2] == "pending", By: ContactID(parts[3])}
	if !change.IsPending && parts[2] != "done" {
		change.Outcome = Outcome(parts[2])
	}
	return change, true
}
