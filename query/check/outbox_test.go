package check_test

import (
	"strings"
	"testing"

	"cadastre/registry"
	"cadastre/store"
)

func TestDamageOfWebhooksTokensAndMailIsFound(t *testing.T) {
	w := newSoundWorld(t)
	hook := func(tx *store.Tx, owner registry.RegistrarID, name string, after uint64) *registry.Webhook {
		h := &registry.Webhook{Registrar: owner, Name: name}
		h.After.Index = after
		tx.PutWebhook(h)
		return h
	}
	notice := func(to registry.Recipient, kind string) *registry.Notice {
		return &registry.Notice{Recipient: to, Kind: kind, State: registry.NoticeWaiting, QueuedAt: w.Now, At: w.Now}
	}
	attempts, tokens := []registry.WebhookAttempt{{Number: 1}}, []registry.APIToken{{SHA256: make([]byte, 32)}}
	w.do("operator", "person_set", `{"name": "tech", "registrar": "reg-a", "roles": [%d]}`, registry.TechnicalRole)
	w.write(func(tx *store.Tx) {
		tx.LogWebhookAttempts(hook(tx, "", "sound", w.Index()+1), attempts)
		tx.LogWebhookAttempts(hook(tx, "reg-a", "sound", 1), attempts)
		tx.PutLogins(&registry.Logins{Registrar: "reg-a", Name: "tech", APITokens: tokens})
		tx.PutLogins(&registry.Logins{Name: "unlisted", APITokens: tokens})
		for _, to := range []registry.Recipient{"contact:ada-private", "registrar:reg-a", "staff:removed"} {
			tx.PutNotice(notice(to, "sound"))
		}
		tx.PutMailSettings(registry.MailSettings{Recipient: "registrar:reg-a", Language: "de"})
	})
	w.expect()
	w.write(func(tx *store.Tx) {
		hook(tx, "reg-z", "orphan", 1)
		hook(tx, "", "ahead", w.Index()+10)
		tx.LogWebhookAttempts(&registry.Webhook{Registrar: "reg-b", Name: "sound"}, attempts)
		tx.PutLogins(&registry.Logins{Registrar: "reg-b", Name: "tech", APITokens: tokens})
		tx.PutNotice(notice("contact:gone", "expiry"))
		tx.PutNotice(notice("registrar:reg-z", "digest"))
		tx.PutMailSettings(registry.MailSettings{Recipient: "staff:removed", Language: "de"})
	})
	w.expect("missing-reference: webhook orphan of reg-z", "wrong-cursor: webhook ahead of the staff", "missing-reference: webhook sound of reg-b",
		"missing-reference: registrar reg-b", "missing-reference: a notice of the kind expiry", "missing-reference: a notice of the kind digest",
		"missing-reference: mail settings")
	for _, p := range w.problems() {
		if p.Object == "webhook ahead of the staff" && !strings.Contains(p.Fix, "cadastre webhook set") {
			t.Errorf("the advice for a webhook's cursor is %q", p.Fix)
		}
	}
}

func TestWrongCountOfNoticesIsFound(t *testing.T) {
	w := newSoundWorld(t)
	w.write(func(tx *store.Tx) {
		n := registry.Notice{Recipient: "registrar:reg-a", Kind: "digest", State: registry.NoticeFailed, QueuedAt: w.Now, At: w.Now}
		tx.PutNotice(&n)
		n.Key = "unknown"
		tx.DeleteNotice(&n)
	})
	for _, p := range w.problems() {
		if p.Object == "count of failed notices" && p.Message == "it is 0, but there are 1" {
			return
		}
	}
	t.Errorf("got %v", w.problems())
}

// A notice about an event needs its contact only as of that event.
func TestNoticeWithoutAddresseeIsFound(t *testing.T) {
	w := newSoundWorld(t)
	w.do("reg-a", "contact_create", contactJSON, "leaves")
	var roid registry.ROID
	w.View(func(tx *store.ReadTx) {
		c, _ := tx.Contact("leaves")
		roid = c.ROID
	})
	w.do("reg-a", "contact_delete", `{"id": "leaves"}`)
	deletion := w.Index()
	w.write(func(tx *store.Tx) {
		for kind, event := range map[string]registry.NoticeEvent{
			"sound":   {Contact: roid, Place: registry.LogPlace{Index: deletion}},
			"late":    {Contact: roid, Place: registry.LogPlace{Index: deletion + 1}},
			"later":   {Contact: roid, Place: registry.LogPlace{Index: deletion + 2}},
			"unknown": {Contact: roid + "X", Place: registry.LogPlace{Index: deletion}},
		} {
			tx.PutNotice(&registry.Notice{Recipient: "contact:leaves", Kind: kind, State: registry.NoticeWaiting, QueuedAt: w.Now, At: w.Now, Event: &event})
		}
	})
	const prefix = "missing-reference: a notice of the kind "
	w.expect(prefix+"late", prefix+"later", prefix+"unknown")
}
