package visible

import (
	"slices"

	"cadastre/registry"
)

// Webhook returns a registrar's webhook or, with an empty owner, one of the staff's.
func (v *View) Webhook(owner registry.RegistrarID, name string) (*registry.Webhook, bool) {
	if !v.seesAccount(owner) {
		return nil, false
	}
	return v.tx.Webhook(owner, name)
}

// WebhookFilter selects webhooks. The zero value selects those of the staff.
type WebhookFilter struct {
	Owner registry.RegistrarID
	// WithRegistrars adds those of all registrars to those of the staff.
	WithRegistrars bool
}

// Webhooks returns the webhooks that the viewer sees: staff of all TLDs see all, and a registrar's
// people that registrar's. It fails only if the owner does not exist.
func (v *View) Webhooks(f WebhookFilter) ([]*registry.Webhook, error) {
	if _, found := v.tx.Registrar(f.Owner); !found && f.Owner != "" {
		return nil, errNotFound("registrar", string(f.Owner), "there is no such registrar")
	}
	hooks := v.tx.WebhooksOf(f.Owner)
	if f.Owner == "" && f.WithRegistrars {
		hooks = v.tx.Webhooks()
	}
	return slices.DeleteFunc(hooks, func(w *registry.Webhook) bool { return !v.seesAccount(w.Registrar) }), nil
}

// Deliveries returns the log of a webhook, the latest attempt first.
func (v *View) Deliveries(w *registry.Webhook) []registry.WebhookAttempt {
	if !v.seesAccount(w.Registrar) {
		return nil
	}
	log := v.tx.WebhookLog(w)
	slices.Reverse(log)
	return log
}
