// Package events derives a feed of events from the history that the state keeps anyway, so the feed
// adds no cost to a change. Every node with the same state gives the same events, with the same
// ids. Events hold only names and ids, and nothing that an erasure changes.
//
// Start with feed.go.
package events

import (
	"slices"
	"strings"
	"time"

	"cadastre/registry"
)

// Event is something that happened. Its JSON is the same in the API, in webhooks and on the command
// line.
type Event struct {
	ID   string `json:"id" doc:"The same on every node and with every delivery, and never that of another event."`
	Type string `json:"type" example:"domain.created"`
	// Timestamp has the name that the Standard Webhooks specification gives it.
	Timestamp string    `json:"timestamp,omitempty" doc:"Registry time. It is absent for a change of a zone that was published before feature level 6."`
	Cursor    string    `json:"cursor,omitempty" doc:"Give it as after to go on behind this event."`
	Data      EventData `json:"data"`

	// Place is the place after the event.
	Place registry.EventPlace `json:"-"`
	// IsImport is set if the event was caused by an import, or by the removal of a following TLD.
	// Such events are in the feed, but are not sent to webhooks.
	IsImport bool `json:"-"`
}

// EventData says what an event is about. Each type has some of the members.
type EventData struct {
	Name       string   `json:"name,omitempty" doc:"The name of the domain, host, TLD or webhook, or the owner name in a zone."`
	ID         string   `json:"id,omitempty" doc:"The id of a contact, organisation, registrar, case, application or maintenance, or the number of a proposal, of an invoice or of a row of the ledger."`
	ROID       string   `json:"roid,omitempty"`
	TLD        string   `json:"tld,omitempty"`
	Registrar  string   `json:"registrar,omitempty" doc:"The sponsor after the event, or the owner of the account."`
	From       string   `json:"from,omitempty" doc:"The losing registrar of a transfer."`
	To         string   `json:"to,omitempty" doc:"The gaining registrar of a transfer."`
	By         string   `json:"by,omitempty" enum:"registrar,staff,registry" doc:"Who caused it."`
	FormerName string   `json:"former_name,omitempty" doc:"The name that a renamed host had."`
	ExpiresAt  string   `json:"expires_at,omitempty"`
	FreeAt     string   `json:"free_at,omitempty" doc:"When a name that is held for an auction becomes free, unless a winner gets a token."`
	Statuses   []string `json:"statuses,omitempty" doc:"The statuses that are set on a domain; derived ones such as ok and inactive are not listed."`
	Changed    []string `json:"changed,omitempty" doc:"What differs from the domain's previous version."`
	Purged     bool     `json:"purged,omitempty" doc:"The domain is gone, and not just in its redemption period."`
	Command    string   `json:"command,omitempty" doc:"The command that was proposed."`
	Amount     string   `json:"amount,omitempty" doc:"A payment, negative if it was taken back, or the total of an invoice, negative for a credit note."`
	Currency   string   `json:"currency,omitempty"`
	Serial     *uint32  `json:"serial,omitempty" doc:"The serial of the zone that brought the change."`
	Records    []string `json:"records,omitempty" doc:"The records of the name after the change, without signatures."`
	Before     []string `json:"before,omitempty" doc:"The records of the name before the change."`
}

// Types returns the types of the feed's events.
func Types() []string {
	return strings.Fields(`
		domain.created domain.updated domain.renewed domain.expired domain.deleted domain.restore_requested domain.restored domain.purged
		domain.transfer_requested domain.transfer_rejected domain.transfer_cancelled domain.transferred domain.imported
		host.created host.updated host.deleted host.transferred host.imported
		contact.created contact.updated contact.deleted contact.erased
		contact.transfer_requested contact.transfer_rejected contact.transfer_cancelled contact.transferred contact.imported
		org.created org.updated org.deleted org.transferred org.imported
		application.created application.updated application.deleted auction.opened
		registrar.created registrar.updated registrar.imported payment.booked invoice.issued
		tld.created tld.updated tld.deleted tld.imported maintenance.created maintenance.updated
		case.opened case.updated case.closed approval.requested approval.decided approval.lapsed periods.held periods.resumed`)
}

// ZoneTypes returns the types of the changes of a zone.
func ZoneTypes() []string { return []string{"zone.added", "zone.changed", "zone.removed"} }

// CheckTypes refuses a filter that names none of the known types.
func CheckTypes(filter, known []string) error {
	for _, pattern := range filter {
		if !slices.ContainsFunc(known, func(t string) bool { return matches([]string{pattern}, t) }) {
			return &registry.Error{
				Code: registry.CodeParameterSyntax, Field: "type", Value: pattern,
				Reason: "there is no such type of event here; give one such as " + known[0] + ", or all of a kind, such as " + kindOf(known[0]) + ".*",
			}
		}
	}
	return nil
}

func kindOf(eventType string) string {
	kind, _, _ := strings.Cut(eventType, ".")
	return kind
}

// matches reports whether a filter lets a type pass. An empty one lets all pass.
func matches(filter []string, eventType string) bool {
	return len(filter) == 0 || slices.ContainsFunc(filter, func(pattern string) bool {
		kind, isAll := strings.CutSuffix(pattern, ".*")
		return pattern == eventType || (isAll && kind == kindOf(eventType))
	})
}

func timeText(t time.Time) string {
	if t.IsZero() {
		return ""
	}
	return t.UTC().Format("2006-01-02T15:04:05.000Z")
}
