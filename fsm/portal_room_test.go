package fsm_test

import (
	"encoding/base64"
	"fmt"
	"testing"
	"time"

	"cadastre/registry"
	"cadastre/store"
)

// fillQueue stores open requests as if others had made them now.
func (w *world) fillQueue(queue string, kind registry.RequestKind, state registry.RequestState, count int) {
	w.bulk(count, func(tx *store.Tx, n int) {
		id := fmt.Sprintf("%c%c%08d", kind[0], state[0], n)
		tx.PutPortalRequest(nil, &registry.PortalRequest{ID: id, Kind: kind, State: state, Queue: queue, Address: id + "@flood.test", CreatedAt: w.now})
	})
}

func TestApplicationsLeaveRoomForCustomers(t *testing.T) {
	const jane, buyer, oldest, late = "jane@example.net", "buyer@example.net", "AAAAAAAAAA", "NNNNNNNNNN"
	w := siteWorld(t)
	for registrar, id := range map[string]string{"nic": "jane", "reg-a": "jane-far"} {
		w.must(fmt.Sprintf(`%s contact_create {"id": %q, "email": %q, "postal": [{"type": "int", "name": "Jane", "city": "Bern", "country_code": "CH"}]}`, registrar, id, jane))
	}
	w.must(`nic domain_create {"name": "shop.example", "registrant": "jane"}`)
	key := registry.NewSessionKey(registry.AddressKeyOf(jane), "cookie")
	w.bulk(1, func(tx *store.Tx, _ int) {
		tx.PutPortalSession(store.PortalSession{Key: key, EndsAt: w.now.Add(time.Hour)})
	})
	byJane := func(id, members string) string {
		return fmt.Sprintf(`system portal_request {"id": %q, "language": "en", "session": %q, %s}`, id, base64.StdEncoding.EncodeToString(key[:]), members)
	}

	for _, letter := range "ABCDE" {
		w.must(applicationLine(oldest[1:]+string(letter), buyer))
	}
	w.wantAnswer(applicationLine(late, buyer), "open for this address")
	w.now = w.now.Add(time.Minute)
	w.fillQueue("application", registry.RequestApplication, registry.RequestUnconfirmed, 4995)
	w.fillQueue("application", registry.RequestApplication, registry.RequestWaiting, 5000)
	w.fillQueue("erasure reg-a", registry.RequestErasure, registry.RequestWaiting, 1000)
	w.wantAnswer(applicationLine(late, "late@example.net"), "5000 requests are unconfirmed")

	w.must(byJane("HHHHHHHHHH", `"kind": "handover", "name": "shop.example", "address": "`+buyer+`"`))
	w.wantAnswer(byJane("EEEEEEEEEE", `"kind": "erasure", "contact": "jane-far"`), "1000 requests are waiting")
	w.must(byJane("EEEEEEEEEE", `"kind": "erasure", "contact": "jane"`))

	w.now = w.now.Add(time.Hour)
	w.must(applicationLine(late, "late@example.net"))
	w.view(func(tx *store.ReadTx) {
		if _, isKept := tx.PortalRequest(oldest); isKept || tx.CountPortalRequests(registry.RequestUnconfirmed, 6000) != 5000+1 {
			t.Error("want the offer and 5000 applications, without the oldest")
		}
	})
	w.must(fmt.Sprintf(`system mail_step {"step": "BEGIN", "notices": [{"recipient": "request:%s", "kind": "apply", "queued_at_ms": %d,
		"link_sha256": %q}]}`, late, w.now.UnixMilli(), base64.StdEncoding.EncodeToString(registry.LinkHash("secret", "late@example.net"))))
	w.wantAnswer(fmt.Sprintf(`system portal_confirm {"id": %q, "secret": "secret"}`, late), "5000 requests are waiting")
}
