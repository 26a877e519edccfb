package store

import "cadastre/registry"

const (
	tableWebhook    table = 0x3d // registrar (empty for staff), name → webhook
	tableWebhookLog table = 0x3e // the same key as in tableWebhook → the webhook's latest attempts
)

func webhookKey(t table, owner registry.RegistrarID, name string) key {
	return t.key().str(string(owner)).tail(name)
}

// Webhook returns a webhook of a registrar or, if owner is empty, of the staff.
func (tx *ReadTx) Webhook(owner registry.RegistrarID, name string) (*registry.Webhook, bool) {
	return getRow(tx, webhookKey(tableWebhook, owner, name), decodeWebhook)
}

// Webhooks returns all webhooks, ordered by owner and name.
func (tx *ReadTx) Webhooks() []*registry.Webhook {
	return allRows(tx, tableWebhook.key(), decodeWebhook)
}

// WebhooksOf returns the webhooks of a registrar or, if owner is empty, of the staff.
func (tx *ReadTx) WebhooksOf(owner registry.RegistrarID) []*registry.Webhook {
	return allRows(tx, tableWebhook.key().str(string(owner)), decodeWebhook)
}

// PutWebhook writes a webhook.
func (tx *Tx) PutWebhook(w *registry.Webhook) {
	tx.set(webhookKey(tableWebhook, w.Registrar, w.Name), writeRow(w, webhookFields))
}

// DeleteWebhook removes a webhook with its delivery log.
func (tx *Tx) DeleteWebhook(w *registry.Webhook) {
	tx.del(webhookKey(tableWebhook, w.Registrar, w.Name))
	tx.del(webhookKey(tableWebhookLog, w.Registrar, w.Name))
}

// WebhookLog returns the latest attempts, the oldest first.
func (tx *ReadTx) WebhookLog(w *registry.Webhook) []registry.WebhookAttempt {
	return valueOrZero(tx, webhookKey(tableWebhookLog, w.Registrar, w.Name), "delivery log", webhookLogFields)
}

// EachWebhookWithLog calls fn with the owner and name of each delivery log, until it returns false.
func (tx *ReadTx) EachWebhookWithLog(fn func(owner registry.RegistrarID, name string) bool) {
	tx.scan(tableWebhookLog.key(), nil, func(rest, _ []byte) bool {
		owner, name := cutKey("delivery log", rest)
		return fn(registry.RegistrarID(owner), name)
	})
}

// LogWebhookAttempts adds attempts to the delivery log, and forgets the oldest.
func (tx *Tx) LogWebhookAttempts(w *registry.Webhook, attempts []registry.WebhookAttempt) {
	log := append(tx.WebhookLog(w), attempts...)
	log = log[max(0, len(log)-registry.WebhookLogLength):]
	tx.set(webhookKey(tableWebhookLog, w.Registrar, w.Name), writeRow(&log, webhookLogFields))
}

func decodeWebhook(value []byte) *registry.Webhook {
	return readNew("webhook", value, webhookFields)
}

func webhookFields(f *fields, w *registry.Webhook) {
	text(f, 1, &w.Registrar)
	text(f, 2, &w.Name)
	text(f, 3, &w.URL)
	texts(f, 4, &w.Types)
	message(f, 5, &w.Revision, true, eventPlaceFields)
	f.time(6, &w.CreatedAt)
	text(f, 7, &w.CreatedBy)
	message(f, 8, &w.Secret, true, webhookSecretFields)
	message(f, 9, &w.OldSecret, len(w.OldSecret.Salt) > 0, webhookSecretFields)
	f.time(10, &w.OldSecretUntil)
	f.flag(11, &w.IsOff)
	number(f, 12, &w.TestAsked)
	message(f, 13, &w.After, true, eventPlaceFields)
	number(f, 14, &w.Attempts)
	number(f, 15, &w.Failures)
	number(f, 16, &w.Problem)
	f.time(17, &w.FailingSince)
	f.time(18, &w.RetryAt)
}

func eventPlaceFields(f *fields, p *registry.EventPlace) {
	number(f, 1, &p.Index)
	number(f, 2, &p.Count)
}

func webhookSecretFields(f *fields, s *registry.WebhookSecret) {
	f.bytes(1, &s.Salt)
	text(f, 2, &s.KeyID)
}

func webhookLogFields(f *fields, log *[]registry.WebhookAttempt) {
	messages(f, 1, log, func(f *fields, a *registry.WebhookAttempt) {
		number(f, 1, &a.Number)
		f.time(2, &a.At)
		text(f, 3, &a.EventID)
		text(f, 4, &a.EventType)
		number(f, 5, &a.Status)
		number(f, 6, &a.Problem)
		number(f, 7, &a.Milliseconds)
	})
}
