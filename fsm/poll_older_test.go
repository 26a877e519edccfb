package fsm_test

import (
	"fmt"
	"testing"

	"cadastre/registry"
	"cadastre/store"
)

func TestAcknowledgeWithOlder(t *testing.T) {
	w := newWorld(t)
	w.must(`operator tld_put @tld.json`)
	w.must(`operator registrar_create {"id": "reg-a", "roid": "RA", "currency": "EUR", "tlds": ["example"], "opening_deposit_minor": 9000}`)
	w.must(`reg-a contact_create @contact.json`)
	w.must(`reg-a domain_create {"name": "one.example", "registrant": "c-one"}`)
	queue := func() (q registry.PollQueue) {
		w.view(func(tx *store.ReadTx) { q = tx.PollQueue("reg-a") })
		return q
	}
	for i := 0; i <= store.MaxAcknowledged+2 && queue().Count < store.MaxAcknowledged+2; i++ {
		w.must(fmt.Sprintf(`operator! domain_server_update {"name": "one.example", "%s_statuses": ["serverHold"]}`, []string{"add", "remove"}[i%2]))
	}
	all := queue().Count
	for _, step := range []struct {
		actor         string
		through, head uint64
		want          registry.Code
	}{
		{"operator", 2, 1, registry.CodeAuthorization},
		{"reg-a", all + 1, 1, registry.CodeObjectDoesNotExist},
		{"reg-a", store.MaxAcknowledged + 1, 1, registry.CodeParameterRange},
		{"reg-a", store.MaxAcknowledged, store.MaxAcknowledged + 1, registry.CodeOK},
		{"reg-a", 5, store.MaxAcknowledged + 1, registry.CodeObjectDoesNotExist},
		{"reg-a", all, 0, registry.CodeOK},
	} {
		result := w.apply(w.command(step.actor, "poll_ack", fmt.Sprintf(`{"sequence": %d, "with_older": true}`, step.through)))
		if registry.Code(result.GetCode()) != step.want || queue().Head != step.head {
			t.Errorf("%+v: %v, and the queue is %+v", step, result, queue())
		}
	}
	w.checkInvariants()
}
