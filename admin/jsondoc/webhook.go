package jsondoc

import (
	"slices"

	"cadastre/cluster/clusterpb"
	"cadastre/query/events"
	"cadastre/registry"
)

// Webhook is a webhook with the state of its deliveries.
type Webhook struct {
	Name         string            `json:"name"`
	Registrar    string            `json:"registrar,omitempty" doc:"The owner; absent for a webhook of the staff."`
	URL          string            `json:"url"`
	Types        []string          `json:"types" doc:"Empty for all. A registrar's webhook gets payments only if it names them."`
	State        string            `json:"state" enum:"active,failing,off"`
	Cursor       string            `json:"cursor" doc:"All events up to here have been delivered."`
	CreatedAt    string            `json:"created_at"`
	CreatedBy    string            `json:"created_by"`
	Failures     uint32            `json:"failures" doc:"Failed attempts at the next event."`
	Problem      string            `json:"problem,omitempty"`
	FailingSince string            `json:"failing_since,omitempty"`
	RetryAt      string            `json:"retry_at,omitempty"`
	TestWaits    bool              `json:"test_waits,omitempty" doc:"A test event was ordered and has not been sent yet."`
	Secret       string            `json:"secret,omitempty" doc:"Shown only when it is new."`
	Deliveries   []WebhookDelivery `json:"deliveries,omitempty" doc:"The latest attempts, the newest first. Lists leave them out."`
}

// WebhookDelivery is a row of a delivery log.
type WebhookDelivery struct {
	At           string `json:"at"`
	EventID      string `json:"event_id"`
	EventType    string `json:"event_type"`
	Delivered    bool   `json:"delivered"`
	Status       uint32 `json:"status,omitempty" doc:"Of the HTTP answer, if one came."`
	Problem      string `json:"problem,omitempty"`
	Milliseconds uint32 `json:"milliseconds"`
}

// WebhookOf converts a webhook.
func WebhookOf(w *clusterpb.Webhook) *Webhook {
	doc := &Webhook{
		Name: w.GetName(), Registrar: w.GetRegistrar(), URL: w.GetUrl(), Types: append([]string{}, w.GetTypes()...), State: w.GetState(), Cursor: w.GetCursor(),
		CreatedAt: Time(w.GetCreatedAtMs()), CreatedBy: w.GetCreatedBy(), Failures: w.GetFailures(), Problem: registry.WebhookProblem(w.GetProblem()).String(),
		FailingSince: Time(w.GetFailingSinceMs()), TestWaits: w.GetTestWaits(),
	}
	if doc.State != "off" {
		doc.RetryAt = Time(w.GetRetryAtMs())
	}
	for _, a := range w.GetLog() {
		doc.Deliveries = append(doc.Deliveries, WebhookDelivery{
			At: Time(a.GetAtMs()), EventID: a.GetEventId(), EventType: a.GetEventType(), Delivered: a.GetProblem() == 0,
			Status: a.GetStatus(), Problem: registry.WebhookProblem(a.GetProblem()).String(), Milliseconds: a.GetMilliseconds(),
		})
	}
	return doc
}

// LastTest returns the delivery attempt for the most recently ordered test event. It returns nil if
// that attempt is still to come, or is no longer in the delivery log.
func (w *Webhook) LastTest() *WebhookDelivery {
	at := slices.IndexFunc(w.Deliveries, func(d WebhookDelivery) bool { return d.EventType == events.TestType })
	if at < 0 || w.TestWaits {
		return nil
	}
	return &w.Deliveries[at]
}
