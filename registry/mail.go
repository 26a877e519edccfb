package registry

import (
	"crypto/sha256"
	"strings"
	"time"
)

// Recipient names whom mail is for, without the address: "contact:ID", "registrar:ID",
// "staff:NAME", "request:ID" or "address:KEY". The values are stored.
type Recipient string

// The kinds of recipients.
const (
	ToContact   = "contact"
	ToRegistrar = "registrar"
	ToStaff     = "staff"
)

// ContactRecipient returns the recipient for a contact.
func ContactRecipient(id ContactID) Recipient { return Recipient(ToContact + ":" + id.Key()) }

// RegistrarRecipient returns the recipient for a registrar.
func RegistrarRecipient(id RegistrarID) Recipient { return Recipient(ToRegistrar + ":" + id) }

// StaffRecipient returns the recipient for a member of staff.
func StaffRecipient(name string) Recipient { return Recipient(ToStaff + ":" + name) }

// Recipient returns who gets the mail about these logins: the member of staff, or the person's registrar.
func (l *Logins) Recipient() Recipient {
	if l.Registrar == "" {
		return StaffRecipient(l.Name)
	}
	return RegistrarRecipient(l.Registrar)
}

// maxRecipientBytes is above the longest id or name with its kind.
const maxRecipientBytes = 100

// ParseRecipient reads a recipient.
func ParseRecipient(text string) (Recipient, error) {
	kind, id := Recipient(text).Parts()
	_, isAddress := Recipient(text).Address()
	switch {
	case id == "" || len(text) > maxRecipientBytes || strings.ContainsFunc(id, IsDeceptive):
	case kind == ToContact:
		return ContactRecipient(ContactID(id)), nil
	case kind == ToRegistrar, kind == ToStaff, kind == ToRequest, isAddress:
		return Recipient(text), nil
	}
	return "", &Error{Code: CodeParameterSyntax, Field: "recipient", Value: text, Reason: "write contact:ID, registrar:ID or staff:NAME"}
}

// Parts returns the kind of the recipient, and its id or name.
func (r Recipient) Parts() (kind, id string) {
	kind, id, _ = strings.Cut(string(r), ":")
	return kind, id
}

// MailSettings say how a registrar or a member of staff gets mail.
type MailSettings struct {
	Recipient Recipient
	// Address is empty for a registrar that gets mail at Registrar.Email.
	Address string
	// Language is the language of the mail. If it is empty, the sending node's language is used.
	Language string
	// WantsDigest is set for a registrar that gets a daily list of its poll messages.
	WantsDigest bool
}

// MailAddress returns the address at which the contact gets mail (RFC 9873 section 3).
func (c *Contact) MailAddress() string {
	if c.AdditionalEmail.Primary && c.AdditionalEmail.Address != "" {
		return c.AdditionalEmail.Address
	}
	return c.Email
}

// The values of TLDPolicy.MailRegistrants.
const (
	MailOnExpiry       = "expiry"
	MailOnTransfer     = "transfer"
	MailOnVerification = "verification"
	MailWithLink       = "link"
)

// The kinds of notices that the state machine knows. A kind is also the name of its template.
const (
	NoticeExpiry            = "expiry"
	NoticeExpired           = "expired"
	NoticeTransferRequested = "transfer_requested"
	NoticeTransferred       = "transferred"
	NoticeVerification      = "verification"
	NoticeLowBalance        = "low_balance"
)

// NoticeState is how far a notice has come. The values are stored.
type NoticeState string

// The states.
const (
	NoticeWaiting NoticeState = "waiting"
	// NoticeSending means that a node is handing the mail to the relay, or stopped while it was
	// doing so.
	NoticeSending NoticeState = "sending"
	NoticeSent    NoticeState = "sent"
	NoticeFailed  NoticeState = "failed"
	// NoticeDropped means that its reason went away before it was sent, or that staff dropped it.
	NoticeDropped NoticeState = "dropped"
)

// Notice is one thing that somebody is told by mail. Several notices can share a mail. It holds
// neither the address nor the text. Its times are those of the leader's clock.
type Notice struct {
	Recipient Recipient
	Kind      string
	// Key distinguishes the notice from the recipient's other notices of the same kind.
	Key string
	// Subject is what it is about, such as a domain name.
	Subject  string
	State    NoticeState
	QueuedAt time.Time
	// At is when the next attempt is due or, once it is not open any more, when it ended.
	At       time.Time
	Attempts uint32
	// Code is the relay's last SMTP reply code, or one of the codes below; 0 if there was no reply.
	Code uint32
	// MessageID is the part of the mail's Message-ID before the @.
	MessageID string
	// Links holds the LinkHash of the links that its attempts carried and that are not used yet.
	Links [][]byte
	// Event is set if the notice is for a contact as it was at an event. Such a notice outlives the contact.
	Event *NoticeEvent
}

// NoticeEvent is what a notice keeps of the event that it tells of.
type NoticeEvent struct {
	// Contact and Place locate the recipient in the history: it is the contact's version from
	// before the command at Place.
	Contact ROID
	Place   LogPlace
	// Losing and Gaining are the registrars of a transfer, and Date is when it was made or is to be decided.
	Losing, Gaining RegistrarID
	Date            time.Time
}

// Codes of failures that no relay reported.
const (
	MailBadAddress   uint32 = 1
	MailNeedsUTF8    uint32 = 2
	MailTimedOut     uint32 = 3
	MailNotWritten   uint32 = 4
	MailWrongAddress uint32 = 5
	MailOtherPerson  uint32 = 6
)

// Times of notices.
const (
	// NoticeLifetime is how long a notice is tried, as RFC 5321 section 4.5.4.1 suggests.
	NoticeLifetime = 5 * 24 * time.Hour
	// NoticeMemory is how long a notice is kept after it has ended.
	NoticeMemory = 45 * 24 * time.Hour
	// LinkLife is how long the link in a mail can be used.
	LinkLife = 14 * 24 * time.Hour
)

// IsOpen reports whether the notice is still to be sent.
func (n *Notice) IsOpen() bool { return n.State == NoticeWaiting || n.State == NoticeSending }

// Problem says why the last attempt failed, "" if none did.
func (n *Notice) Problem() string {
	switch {
	case n.State == NoticeSent || n.State == NoticeSending || (n.Code == 0 && (n.Attempts == 0 || n.State == NoticeDropped)):
		return ""
	case n.Code == MailBadAddress:
		return "the address is not valid"
	case n.Code == MailNeedsUTF8:
		return "the address needs SMTPUTF8, which the relay does not offer"
	case n.Code == MailTimedOut:
		return "it could not be sent for five days"
	case n.Code == MailWrongAddress:
		return "staff found the address wrong; correct or confirm it, and retry"
	case n.Code == MailOtherPerson:
		return "the contact is another person by now; reach the former one in another way"
	case n.Code == MailNotWritten:
		return "its template or attachment failed; see the log of the sending node"
	case n.Code == 0:
		return "the relay did not answer"
	case n.State == NoticeFailed:
		return "the relay refused it"
	default:
		return "the relay asked to try later"
	}
}

// ReplyCode returns the relay's last reply code, 0 if there is none.
func (n *Notice) ReplyCode() uint32 {
	const firstReplyCode = 200
	if n.Code < firstReplyCode {
		return 0
	}
	return n.Code
}

// LinkHash returns what the state keeps of a link. The hash covers the address, so the link stops
// working when the address changes. The hash reveals nothing about the address to somebody without
// the link.
func LinkHash(secret, address string) []byte {
	sum := sha256.Sum256([]byte(secret + "\x00" + address))
	return sum[:]
}

// IsLanguage reports whether the text can name a directory of templates, such as "de" or "pt-br".
func IsLanguage(text string) bool {
	const maxLanguageBytes = 16
	return len(text) >= 2 && len(text) <= maxLanguageBytes && text[0] != '-' && strings.Trim(text, "abcdefghijklmnopqrstuvwxyz0123456789-") == ""
}
