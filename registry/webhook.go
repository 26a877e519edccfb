package registry

import (
	"cmp"
	"slices"
	"strings"
	"time"
)

// EventPlace is a place in the feed of events: after all entries of the log before Index, and after
// the first Count changes of that entry.
type EventPlace struct {
	Index uint64
	Count uint32
}

// Compare orders places as the log does.
func (p EventPlace) Compare(other EventPlace) int {
	return cmp.Or(cmp.Compare(p.Index, other.Index), cmp.Compare(p.Count, other.Count))
}

// Bounds of webhooks.
const (
	// MaxWebhooksPerOwner limits the webhooks of each registrar, and those of the staff as a whole.
	MaxWebhooksPerOwner = 20
	// MaxWebhooks keeps the sending node within its limit of open files.
	MaxWebhooks = 2000
	// WebhookLogLength is how many of its latest attempts a webhook keeps.
	WebhookLogLength = 50
	// WebhookSaltBytes is the size of the random value from which a secret is derived.
	WebhookSaltBytes = 32
	// OldSecretTime is how long requests are also signed with a secret that was replaced.
	OldSecretTime = 24 * time.Hour
)

// WebhooksJob names the lease of the node that sends webhooks.
const WebhooksJob = "webhooks"

// WebhookSecret is what the state keeps of a signing secret. The secret follows from the salt and
// from the key file of the nodes, if they have one.
type WebhookSecret struct {
	Salt []byte
	// KeyID identifies the key file's content; "" for none.
	KeyID string
}

// Webhook is an address to which events are sent.
type Webhook struct {
	// Registrar is the owner of the webhook, or "" for the staff. Name is unique among an owner's
	// webhooks.
	Registrar RegistrarID
	Name      string
	// URL may hold a password of the receiver, so it is never logged.
	URL string
	// Types are the types of the events that the webhook gets, such as "domain.created" or
	// "domain.*". If it is empty, the webhook gets all.
	Types []string
	// Revision is the place in the log of the last change of these settings. Progress that was made
	// under other settings does not count.
	Revision  EventPlace
	CreatedAt time.Time
	CreatedBy string

	Secret, OldSecret WebhookSecret
	// OldSecretUntil is by the leaders' time.
	OldSecretUntil time.Time

	// IsOff is set if a person or, with a Problem, the sending node has switched it off.
	IsOff bool
	// TestAsked is the index of the entry that ordered a test event, 0 once that was sent.
	TestAsked uint64
	WebhookProgress
}

// WebhookProgress is how far the sending node has come with a webhook. Its times are by that node's
// clock.
type WebhookProgress struct {
	// After is the place up to which all events have been delivered.
	After EventPlace
	// Attempts counts all requests, and so numbers the rows of the delivery log.
	Attempts uint64
	// Failures counts the failed attempts at the next event; Problem is that of the last one.
	Failures              uint32
	Problem               WebhookProblem
	FailingSince, RetryAt time.Time
}

// State returns "off", "failing" or "active".
func (w *Webhook) State() string {
	switch {
	case w.IsOff:
		return "off"
	case w.Failures > 0:
		return "failing"
	default:
		return "active"
	}
}

// NamesPayments reports whether Types explicitly asks for events of payments or invoices. A
// registrar's webhook gets those events only then, since not all of its people may see its money.
func (w *Webhook) NamesPayments() bool {
	return slices.ContainsFunc(w.Types, func(t string) bool { return strings.HasPrefix(t, "payment.") || strings.HasPrefix(t, "invoice.") })
}

// WebhookAttempt is a row of a delivery log.
type WebhookAttempt struct {
	Number             uint64
	At                 time.Time
	EventID, EventType string
	// Status is that of the HTTP answer, 0 if there was none.
	Status       uint32
	Problem      WebhookProblem
	Milliseconds uint32
}

// WebhookProblem says why a delivery failed; 0 if it did not. The numbers are stored.
type WebhookProblem uint8

// The problems.
const (
	WebhookStatus    WebhookProblem = 1
	WebhookGone      WebhookProblem = 2
	WebhookTimeout   WebhookProblem = 3
	WebhookNoAddress WebhookProblem = 4
	WebhookForbidden WebhookProblem = 5
	WebhookConnect   WebhookProblem = 6
	WebhookTLS       WebhookProblem = 7
	WebhookNoKey     WebhookProblem = 8
)

// String describes the problem to the owner of the webhook.
func (p WebhookProblem) String() string {
	switch p {
	case 0:
		return ""
	case WebhookStatus:
		return "the answer's status was not 2xx; redirects are not followed"
	case WebhookGone:
		return "the receiver answered 410 Gone"
	case WebhookTimeout:
		return "no answer came in time"
	case WebhookNoAddress:
		return "the host name could not be resolved"
	case WebhookForbidden:
		return "the host has only private, loopback or link-local addresses, which the registry does not allow"
	case WebhookConnect:
		return "the connection failed"
	case WebhookTLS:
		return "the receiver's certificate was not accepted"
	case WebhookNoKey:
		return "the sending node lacks the key file with which the secret was made; restore the file or replace the secret"
	default:
		return "unknown problem"
	}
}
