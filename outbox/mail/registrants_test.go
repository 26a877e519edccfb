package mail

import (
	"crypto/sha256"
	"encoding/base64"
	"strings"
	"testing"

	"cadastre/registry"
	"cadastre/store"
)

// askForTransfer has reg-b ask for a name of reg-a.
func (w *world) askForTransfer(name string) {
	w.T.Helper()
	sum := sha256.Sum256([]byte("code"))
	salt, hash := base64.StdEncoding.EncodeToString(make([]byte, 16)), base64.StdEncoding.EncodeToString(sum[:])
	w.must(`reg-a "domain_update": {"name": %q, "auth_info": {"salt": %q, "hash": %q}}`, name, salt, hash)
	w.must(`reg-b "domain_transfer_request": {"name": %q, "auth_proof": {"salt": %q, "hash": %q}}`, name, salt, hash)
}

func (w *world) registrantOf(name registry.DomainName) (id registry.ContactID) {
	w.View(func(tx *store.ReadTx) {
		d, _ := tx.Domain(name)
		id = d.Registrant
	})
	return id
}

const copying = allOccasions + `, "contacts_at_transfer": 2`

func TestNoLaterChangeKeepsBackTheNewsOfATransfer(t *testing.T) {
	const replace = `reg-b "domain_update": {"name": "a.example", "registrant": "thief"}`
	for name, change := range map[string]func(*world){
		"registrant replaced": func(w *world) { w.must(replace) },
		"address of the copy changed": func(w *world) {
			w.must(`reg-b "contact_update": {"id": %q, "email": "thief@else.test"}`, w.registrantOf("a.example"))
		},
		"address changed": func(w *world) { w.must(`reg-a "contact_update": {"id": "one", "email": "thief@else.test"}`) },
		"name deleted":    func(w *world) { w.must(`reg-b "domain_delete": {"name": "a.example"}`) },
		"id given to another": func(w *world) {
			w.must(`reg-a "contact_delete": {"id": "one"}`)
			w.holder("one", "Thief", "thief@else.test")
		},
	} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t, copying)
			w.holder("one", "Jane", "jane@mail.test", "a.example")
			w.must(`reg-b "contact_create": {"id": "thief", "roid": "CT", "email": "thief@else.test", "postal": [{"type": "loc", "name": "T", "city": "B", "country_code": "CH"}]}`)
			w.askForTransfer("a.example")
			w.must(`reg-a "domain_transfer_approve": {"name": "a.example"}`)
			change(w)
			mails := w.mails(0, 2)
			has(t, mails[0], "To: Jane <jane@mail.test>", "A transfer of a.example was requested", "from Acme to Bravo; it has been decided or withdrawn since",
				"neither asked for this nor rejected it")
			has(t, mails[1], "To: Jane <jane@mail.test>", "a.example has a new registrar", "from Acme to Bravo")
		})
	}
}

func TestWarningOfATransferNamesTheVariants(t *testing.T) {
	w := newWorld(t, allOccasions+`, "idn_variants_for_registrar": true`)
	w.holder("one", "Jane", "jane@mail.test", "strasse.example", "xn--strae-oqa.example")
	w.askForTransfer("xn--strae-oqa.example")
	warning := w.mails(0, 1)[0]
	has(t, warning, "Transfers of 2 of your domain names were requested", "strasse.example", "straße.example")
	if strings.Count(warning.Body, "it goes ahead on") != 2 {
		t.Errorf("want both names as pending:\n%s", warning.Body)
	}
}

func TestTransferByStaffIsMailedToTheFormerHolder(t *testing.T) {
	w := newWorld(t, copying)
	w.holder("one", "Jane", "jane@mail.test", "a.example")
	w.must(`reg-b "contact_create": {"id": "buyer", "roid": "CT", "email": "buyer@else.test", "postal": [{"type": "loc", "name": "T", "city": "B", "country_code": "CH"}]}`)
	w.must(`operator "reason": "order", "domain_server_transfer": {"name": "a.example", "to": "reg-b", "registrant": "buyer"}`)
	has(t, w.mails(0, 1)[0], "jane@mail.test", "a.example has a new registrar")
}

func TestRepeatedRequestsDoNotPutOffTheWarning(t *testing.T) {
	w := newWorld(t, allOccasions)
	w.holder("one", "Jane", "jane@mail.test", "a.example")
	for range 2 {
		w.askForTransfer("a.example")
		w.must(`reg-b "domain_transfer_cancel": {"name": "a.example"}`)
		w.pass(w.sender.Interval / 2)
	}
	if err := w.sender.round(t.Context()); err != nil {
		t.Fatal(err)
	}
	w.wantNotices("contact:one", "transfer_requested sent 0")
}

func TestErasureRemovesTheNoticesOfAnAddress(t *testing.T) {
	w := newWorld(t, copying)
	w.holder("one", "Jane", "jane@mail.test", "a.example")
	w.holder("two", "John", "john@mail.test", "b.example")
	w.holder("three", "Joe", "joe@mail.test")
	for _, name := range []string{"a.example", "b.example"} {
		w.askForTransfer(name)
		w.must(`reg-b "domain_transfer_cancel": {"name": %q}`, name)
	}
	w.must(`reg-a "domain_update": {"name": "a.example", "registrant": "three"}`)
	w.must(`reg-a "contact_delete": {"id": "one"}`)
	w.must(`reg-a "contact_update": {"id": "two", "email": "new@mail.test"}`)
	w.askForTransfer("b.example")
	w.wantNotices("contact:one", "transfer_requested waiting 0")
	w.must(`operator "mail_decide": {"recipient": "contact:one"}`)
	w.must(`operator "reason": "asked", "contact_erase": {"id": "one"}`)
	w.must(`operator "reason": "asked", "contact_erase": {"id": "two", "former": true}`)
	has(t, w.mails(0, 1)[0], "new@mail.test", "b.example")
	w.wantNotices("contact:one", "")
	w.wantNotices("contact:two", "transfer_requested sent 0")
}

func TestMailAboutExpirySaysHowToReachTheRegistrar(t *testing.T) {
	w := newWorld(t, allOccasions)
	w.holder("one", "Jane", "jane@mail.test", "a.example")
	w.holder("parked", "Acme", "parking@acme.test")
	w.mails(334*day, 0)
	if body := w.mails(2*day, 1)[0].Body; !strings.Contains(body, "your registrar is Acme\n\nIf you") {
		t.Errorf("the registrar has published no addresses, and the mail is:\n%s", body)
	}
	w.must(`operator "registrar_update": {"id": "reg-a", "email": "help@acme.test", "url": "https://acme.test/"}`)
	w.pass(31 * day)
	w.must(`reg-a "domain_update": {"name": "a.example", "registrant": "parked"}`)
	has(t, w.mails(0, 1)[0], "jane@mail.test", "a.example has expired", "UTC\n    https://acme.test/\n    help@acme.test\n")
}
