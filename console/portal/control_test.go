package portal

import (
	"errors"
	"fmt"
	"net/http"
	"testing"
	"time"

	"cadastre/registry"
	"cadastre/store"
)

const (
	far      = "/names/far.example"
	someCode = `{"salt": "c2FsdC1vbmU=", "hash": "BwcHBwcHBwcHBwcHBwcHBwcHBwcHBwcHBwcHBwcHBwc="}`
)

func copyContacts(p *registry.TLDPolicy) { p.ContactsAtTransfer = registry.ContactsCopied }

// transferFar moves far.example from reg-a to the house registrar, and runs the commands while that is pending.
func (w *world) transferFar(meanwhile ...string) {
	w.t.Helper()
	w.Must(`reg-a domain_update {"name": "far.example", "auth_info": `+someCode+`}`,
		`nic domain_transfer_request {"name": "far.example", "auth_proof": `+someCode+`}`)
	w.Must(append(meanwhile, `reg-a domain_transfer_approve {"name": "far.example"}`)...)
}

func confirmEmail(id registry.ContactID) string {
	return fmt.Sprintf(`staff contact_verify {"id": %q, "check": {"fields": ["email"], "method": "document"}}`, id)
}

func TestFormerRegistrarDoesNotChooseTheHolder(t *testing.T) {
	w := newWorld(t)
	w.setPolicy(copyContacts)
	w.transferFar(`reg-a contact_update {"id": "holder-far", "email": "desk@mail.test"}`)
	copied, desk := w.domain("far.example").Registrant, w.as("desk")
	desk.get(far).is(http.StatusOK, "our staff have to confirm")
	desk.post("/data/" + string(copied) + "/confirm").leadsTo("/data?done=confirmed")
	w.Must(fmt.Sprintf(`staff contact_verify {"id": %q, "check": {"fields": ["name"], "method": "document"}}`, copied))
	desk.post(far + "/code").is(http.StatusNotFound)
	desk.get("/data/" + string(copied) + "/change").is(http.StatusNotFound)
	if err := w.Try(fmt.Sprintf(`nic/contact:%s domain_delete {"name": "far.example"}`, copied)); !errors.Is(err, registry.CodeAuthorization) {
		t.Errorf("the state machine answers %v", err)
	}

	w.Must(fmt.Sprintf(`nic/staff:clerk contact_update {"id": %q, "email": "jane@mail.test"}`, copied))
	w.as("jane").post(far + "/code").is(http.StatusOK)
}

func TestFormerRegistrarCannotPickAContactOfTheHouse(t *testing.T) {
	w := newWorld(t)
	w.setPolicy(copyContacts)
	w.transferFar(`reg-a contact_update {"id": "holder-far", "email": "bert@mail.test", "postal": [{"type": "int", "name": "Mx <b>bert</b>"}]}`)
	w.as("bert").post(far + "/code").is(http.StatusNotFound)
}

func TestConfirmingTheHolderLeavesTheFormerHostmasterOut(t *testing.T) {
	w := newWorld(t)
	w.setPolicy(copyContacts)
	w.contact("reg-a", "hostmaster", "hostmaster@mail.test")
	w.Must(`reg-a domain_update {"name": "far.example", "add_contacts": [{"role": "tech", "id": "hostmaster"}]}`)
	w.transferFar()
	w.Must(confirmEmail(w.domain("far.example").Registrant))
	w.as("holder").get(far + "/code").is(http.StatusOK)
	w.as("hostmaster").get(far + "/servers").is(http.StatusNotFound)
}

func TestTransferredContactNeedsConfirmation(t *testing.T) {
	w := newWorld(t)
	w.transferFar()
	w.Must(`reg-a contact_update {"id": "holder-far", "email": "desk@mail.test", "additional_email": {"address": "jane@mail.test", "primary": true}}`,
		`reg-a contact_update {"id": "holder-far", "auth_info": `+someCode+`}`,
		`nic contact_transfer_request {"id": "holder-far", "auth_proof": `+someCode+`}`, `reg-a contact_transfer_approve {"id": "holder-far"}`)
	w.as("jane").get(far + "/code").is(http.StatusNotFound)
	w.Must(`nic contact_update {"id": "holder-far", "additional_email": {}}`) // which leaves another address of reg-a's choice
	desk := w.as("desk")
	desk.get(far + "/code").is(http.StatusNotFound)
	w.Must(confirmEmail("holder-far"))
	desk.get(far + "/code").is(http.StatusOK)
}

func TestEndedOfferStaysEnded(t *testing.T) {
	for _, changes := range [][2]string{
		{`nic contact_update {"id": "holder", "email": "other@mail.test"}`, `nic contact_update {"id": "holder", "email": "holder@mail.test"}`},
		{
			`nic contact_update {"id": "holder", "postal": [{"type": "int", "name": "Else"}]}`,
			`nic contact_update {"id": "holder", "postal": [{"type": "int", "name": "Mx <b>holder</b>"}]}`,
		},
		{`staff domain_server_set {"name": "shop.example", "registrant": "bert"}`, `nic domain_update {"name": "shop.example", "registrant": "holder"}`},
		{`staff domain_server_transfer {"name": "shop.example", "to": "reg-a"}`, `staff domain_server_transfer {"name": "shop.example", "to": "nic"}`},
	} {
		t.Run(changes[0], func(t *testing.T) {
			w := newWorld(t)
			w.as("holder").post(shop+"/handover", "email", "next@mail.test").leadsTo(shop + "/handover")
			link := w.link("next@mail.test", "/accept")
			w.Must(changes[0])
			w.Must(changes[1])
			w.client().post(link, person()...).is(http.StatusNotFound)
		})
	}
}

func TestHolderEndsTheCode(t *testing.T) {
	w := newWorld(t)
	holder := w.as("holder")
	holder.get(shop + "/code").is(http.StatusOK).lacks("End the code")
	holder.post(shop + "/code").is(http.StatusOK)
	holder.get(shop+"/code").is(http.StatusOK, "End the code")
	holder.post(shop+"/code", "end", "yes").leadsTo(shop + "?done=code_ended")
	if len(w.domain("shop.example").AuthInfo.Hash) > 0 {
		t.Error("the name still has a code")
	}
	w.mail("holder@mail.test", "The transfer code was ended.")
}

func TestContactsCodeIsShownOnlyWhereItOpensTheName(t *testing.T) {
	w := newWorld(t)
	d := w.domain("shop.example")
	const code = `{"salt": "c2FsdC1vbmU=", "hash": "BwcHBwcHBwcHBwcHBwcHBwcHBwcHBwcHBwcHBwcHBwc="}`
	w.Must(fmt.Sprintf(`%s contact_update {"id": %q, "auth_info": %s}`, d.Sponsor, d.Registrant, code))
	holder := w.as("holder")
	holder.get(shop+"/code").is(http.StatusOK, "End the code")
	w.setPolicy(func(p *registry.TLDPolicy) { p.TransferCodes = registry.OwnCodeOnly })
	holder.get(shop + "/code").is(http.StatusOK).lacks("End the code")
}

func TestHolderRejectsATransfer(t *testing.T) {
	w := newWorld(t)
	const request = `reg-a domain_transfer_request {"name": "shop.example", "auth_proof": ` + someCode + `}`
	w.Must(`nic domain_update {"name": "shop.example", "auth_info": `+someCode+`}`, request)
	if err := w.Try(`nic/contact:admin domain_transfer_reject {"name": "shop.example"}`); !errors.Is(err, registry.CodeAuthorization) {
		t.Errorf("the administrative contact gets %v", err)
	}
	holder := w.as("holder")
	for _, path := range []string{"/names", shop, shop + "/code"} {
		holder.get(path).is(http.StatusOK, "unless you reject the transfer", "Reject the transfer").lacks("Make a code")
	}
	w.as("tech").get(shop).is(http.StatusOK, "unless the transfer is rejected").lacks("Reject the transfer")
	w.mail("holder@mail.test", "A transfer of shop.example was requested", "To reject it: "+siteURL+shop)
	holder.post(shop+"/code", "end", "yes")
	w.mail("holder@mail.test", "The transfer code was ended", "still under way")
	holder.get(shop+"/transfer").is(http.StatusOK, "reg-a has asked to take over this name")
	holder.post(shop + "/transfer").leadsTo(shop + "?done=rejected")
	holder.post(shop+"/transfer").is(http.StatusUnprocessableEntity, "No transfer of this name is under way.")
	w.mail("holder@mail.test", "A transfer to another registrar was rejected")
	if err := w.Try(request); !errors.Is(err, registry.CodeInvalidAuthInfo) {
		t.Errorf("the same code again gets %v", err)
	}
	w.pass(6 * 24 * time.Hour)
	w.View(func(tx *store.ReadTx) {
		if d, _ := tx.Domain("shop.example"); d.Sponsor != "nic" || d.Transfer.Status != registry.TransferClientRejected {
			t.Errorf("the name is %s's after a transfer that is %s", d.Sponsor, d.Transfer.Status)
		}
	})
}

func TestNewHolderTakesTheRolesThatANameLacks(t *testing.T) {
	w := newWorld(t)
	w.Must(`nic domain_create {"name": "bare.example", "registrant": "holder"}`)
	w.setPolicy(func(p *registry.TLDPolicy) { p.RequiredContacts = []string{"registrant", "admin"} })
	w.as("holder").post("/names/bare.example/handover", "email", "next@mail.test")
	w.client().post(w.link("next@mail.test", "/accept"), person()...).is(http.StatusOK, "bare.example is yours")
	w.as("next").get("/names/bare.example").is(http.StatusOK, "Holder, Administrative contact")
}

func TestSiteSaysHowToReachTheDesk(t *testing.T) {
	w := newWorld(t)
	w.Must(`staff registrar_update {"id": "nic", "email": "desk@nic.test"}`)
	w.client().get("/login").is(http.StatusOK, "desk@nic.test")
}
