package check

import (
	"fmt"

	"cadastre/registry"
)

// ownedObject names something that belongs to a registrar or, without one, to the staff.
func ownedObject(kind, name string, owner registry.RegistrarID) string {
	if owner == "" {
		return fmt.Sprintf("%s %s of the staff", kind, name)
	}
	return fmt.Sprintf("%s %s of %s", kind, name, owner)
}

// webhooks checks the owners, cursors and delivery logs of the webhooks.
func (o *objectCheck) webhooks() {
	applied, _ := o.tx.Applied()
	for _, w := range o.tx.Webhooks() {
		object := ownedObject("webhook", w.Name, w.Registrar)
		if w.Registrar != "" {
			o.requireRegistrar(object, w.Registrar)
		}
		if w.After.Compare(registry.EventPlace{Index: applied + 1}) > 0 {
			o.found(Problem{
				Kind:    WrongCursor,
				Object:  object,
				Message: fmt.Sprintf("its cursor is at entry %d, but the log ends at %d, so it would skip events", w.After.Index, applied),
				Fix:     "Give it the cursor of the last event that its receiver has: cadastre webhook set NAME --after CURSOR",
			})
		}
	}
	o.tx.EachWebhookWithLog(func(owner registry.RegistrarID, name string) bool {
		if _, found := o.tx.Webhook(owner, name); !found {
			o.problem(MissingReference, ownedObject("webhook", name, owner), "it has a delivery log, but does not exist")
		}
		return o.next()
	})
}

// apiTokens checks that the person behind each API token of a registrar exists. Staff can have a
// token without a person record.
func (o *objectCheck) apiTokens() {
	o.tx.EachLogins(func(l *registry.Logins) {
		if !o.next() || l.Registrar == "" || len(l.APITokens) == 0 {
			return
		}
		if _, found := o.tx.Person(l.Registrar, l.Name); !found {
			o.problem(MissingReference, "registrar "+string(l.Registrar), "it has %d API tokens of a person who does not exist", len(l.APITokens))
		}
	})
}

// mail checks that notices and settings have their recipients. The notices of a member of staff who
// was removed stay until they are old.
func (o *objectCheck) mail() {
	var ofEvents []*registry.Notice
	o.tx.WalkNotices(func(n *registry.Notice) bool {
		switch kind, id := n.Recipient.Parts(); kind {
		case registry.ToContact:
			if n.Event == nil {
				o.requireContact("a notice of the kind "+n.Kind, "recipient", registry.ContactID(id))
			} else {
				ofEvents = append(ofEvents, n)
			}
		case registry.ToAddress:
			if _, found := o.tx.AddressBehind(n.Recipient); !found {
				o.problem(MissingReference, "a notice of the kind "+n.Kind, "no contact or application has its address")
			}
		case registry.ToRequest:
			if _, found := o.tx.PortalRequest(id); !found {
				o.problem(MissingReference, "a notice of the kind "+n.Kind, "its request %s does not exist", id)
			}
		case registry.ToRegistrar:
			o.requireRegistrar("a notice of the kind "+n.Kind, registry.RegistrarID(id))
		}
		if len(ofEvents) == maxHeldNotices {
			o.addressees(ofEvents)
			ofEvents = nil
		}
		return o.next()
	})
	o.addressees(ofEvents)
	for _, settings := range o.tx.AllMailSettings() {
		if kind, id := settings.Recipient.Parts(); kind == registry.ToRegistrar {
			o.requireRegistrar("mail settings", registry.RegistrarID(id))
		} else if _, found := o.tx.Person("", id); !found {
			o.problem(MissingReference, "mail settings", "they are for a member of staff who does not exist")
		}
	}
}

// maxHeldNotices bounds the notices whose addressees are looked up together, to some twenty megabytes.
const maxHeldNotices = 1 << 15

// addressees checks that the history has the recipients of notices about events.
func (o *objectCheck) addressees(notices []*registry.Notice) {
	for _, n := range o.tx.WithoutAddressee(notices) {
		o.problem(MissingReference, "a notice of the kind "+n.Kind, "the history lacks its recipient %s", n.Event.Contact)
	}
}
