package portal

import (
	"net/http"
	"testing"
)

func TestOfferEndsWithItsHolder(t *testing.T) {
	for change, status := range map[string]int{
		`nic contact_update {"id": "holder", "postal": [{"type": "int", "name": "Somebody Else"}]}`: http.StatusNotFound,
		`nic domain_update {"name": "shop.example", "registrant": "tech"}`:                          http.StatusNotFound,
		`nic contact_update {"id": "holder", "voice": {"number": "+41.310000000"}}`:                 http.StatusOK,
		`nic domain_update {"name": "shop.example", "add_statuses": ["clientHold"]}`:                http.StatusOK,
	} {
		t.Run(change, func(t *testing.T) {
			w := newWorld(t)
			w.as("holder").post(shop+"/handover", "email", "next@mail.test").leadsTo(shop + "/handover")
			link := w.link("next@mail.test", "/accept")
			w.Must(change)
			w.client().post(link, person()...).is(status)
		})
	}
}
