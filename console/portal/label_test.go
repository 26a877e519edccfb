package portal

import (
	"net/http"
	"testing"
	"time"
)

func TestNamesSayWhoseTheyAre(t *testing.T) {
	w := newWorld(t)
	w.shareMailbox()
	w.pass(time.Minute)
	w.Must(`nic contact_update {"id": "ann-2", "voice": {"number": "+41.311234567"}}`,
		`nic domain_update {"name": "bert.example", "add_contacts": [{"role": "tech", "id": "piet"}]}`)
	ann := w.as("ann")
	ann.get("/names").is(http.StatusOK, "of-ann3.example Holder: Ann Lund, Bern", "of-piet.example Holder: Piet Smit, Bern").lacks("ann lund", "Mx")
	ann.get("/names/of-piet.example").is(http.StatusOK, "Holder Piet Smit, Bern")
	ann.get("/names/bert.example").is(http.StatusOK).lacks("Mx")
	for _, form := range []string{"change", "erasure", "copy"} {
		ann.get("/data/ann-3/"+form).is(http.StatusOK, "Ann Lund, Bern")
	}
	w.as("bert").get("/names").is(http.StatusOK).lacks("Holder:")
}

func TestOnePersonAtTwoRegistrars(t *testing.T) {
	w := newWorld(t)
	for registrar, id := range map[string]string{"reg-a": "away", "nic": "here"} {
		w.Must(registrar+` contact_create {"id": "`+id+`", "email": "eva@mail.test",
			"postal": [{"type": "int", "name": "Eva", "city": "Bern", "country_code": "CH"}]}`,
			registrar+` domain_create {"name": "`+id+`.example", "registrant": "`+id+`"}`)
	}
	eva := w.as("eva")
	eva.get("/names").is(http.StatusOK).lacks("Holder:")
	eva.get("/data").is(http.StatusOK, "Your data Eva, Bern Full name", "Eva, Bern (at ")
}
