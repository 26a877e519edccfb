package portal

import (
	"net/http"
	"testing"

	"cadastre/registry"
)

func TestHandoverTakesTheVariantsAlong(t *testing.T) {
	w := newWorld(t)
	w.setPolicy(func(p *registry.TLDPolicy) { p.IDNTables, p.IDNVariantsForRegistrar = []string{"de"}, true })
	w.Must(`nic domain_create {"name": "strasse.example", "registrant": "holder"}`,
		`nic domain_create {"name": "xn--strae-oqa.example", "registrant": "holder", "contacts": [{"role": "tech", "id": "tech"}]}`)
	const handover, note = "/names/strasse.example/handover", "go along with it: straße.example"
	holder := w.as("holder")
	holder.get(handover).is(http.StatusOK, note)
	holder.post(handover, "email", "next@mail.test").leadsTo(handover)
	link := w.link("next@mail.test", "/accept")
	w.client().get(link).is(http.StatusOK, note)
	w.client().post(link, person()...).is(http.StatusOK, "strasse.example is yours")
	if d := w.domain("xn--strae-oqa.example"); d.Registrant != w.domain("strasse.example").Registrant || len(d.Contacts) > 0 {
		t.Errorf("the variant has the registrant %s and the contacts %v", d.Registrant, d.Contacts)
	}
	w.requireConsistent()
}

func TestHolderRejectsATransferAtAVariant(t *testing.T) {
	w := newWorld(t)
	w.setPolicy(func(p *registry.TLDPolicy) { p.IDNTables, p.IDNVariantsForRegistrar = []string{"de"}, true })
	w.Must(`nic domain_create {"name": "strasse.example", "registrant": "holder"}`,
		`nic domain_create {"name": "xn--strae-oqa.example", "registrant": "holder"}`,
		`nic domain_update {"name": "xn--strae-oqa.example", "auth_info": `+someCode+`}`,
		`reg-a domain_transfer_request {"name": "xn--strae-oqa.example", "auth_proof": `+someCode+`}`)
	const variant = "/names/strasse.example"
	holder := w.as("holder")
	holder.get(variant).is(http.StatusOK, "Reject the transfer")
	holder.get(variant+"/transfer").is(http.StatusOK, "reg-a has asked to take over this name", "straße.example")
	holder.post(variant + "/transfer").leadsTo(variant + "?done=rejected")
	if status := w.domain("xn--strae-oqa.example").Transfer.Status; status != registry.TransferClientRejected {
		t.Errorf("the transfer is %s", status)
	}
	holder.get(variant+"/transfer").is(http.StatusOK, "No transfer of this name is under way.")
	w.requireConsistent()
}
