package mail

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"cadastre/fsm/house"
	"cadastre/registry"
	"cadastre/store"
)

const billedDirectly = `, "direct_enabled": true, "direct_renew_price_minor": 1210, "direct_restore_price_minor": 5000, "portal_enabled": true,
	"direct_payment_link": "https://pay.invalid/?ref={reference}&sum={amount}"`

func (w *world) billCustomers() {
	w.sender.Portal = "https://my.nic.example/"
	w.must(`operator "registrar_update": {"id": "reg-a", "house": true}`)
	w.must(`operator "billing_settings": {"seller": {"name": "Registry Zürich", "country": "NL", "tax_number": "NL000099998B57", "registration_number": "1"},
		"tax": {"category": "S", "rate": 2100}, "number_prefix": "INV-", "bank_accounts": [{"currency": "EUR", "iban": "NL91ABNA0417164300", "bic": "ABNANL2A"}]}`)
}

func TestReminderDoesNotDenyThatADirectCustomerPays(t *testing.T) {
	w := newWorld(t, allOccasions)
	w.must(`operator "registrar_update": {"id": "reg-a", "house": true}`)
	w.holder("jane", "Jane", "jane@mail.test", "shop.example")
	w.holderAtBravo("other", "other@mail.test")
	for _, m := range append(w.mails(340*day, 2), w.mails(27*day, 2)...) {
		if denies := strings.Contains(m.Body, "never ask you for a payment"); denies != (m.To[0] == "other@mail.test") {
			t.Errorf("%s is told:\n%s", m.To, m.Body)
		}
	}
}

func TestMailToADirectCustomer(t *testing.T) {
	w := newWorld(t, billedDirectly)
	w.billCustomers()
	w.holder("jane", "Jane", "jane@mail.test", "one.example", "two.example")
	request := w.mails(340*day, 1)[0]
	reference := regexp.MustCompile(`RF\d+`).FindString(request.Body)
	has(t, request, "Payment for 2 domain names", "Please pay 24.20 EUR by 2028-03-01", "NL91ABNA0417164300", "https://pay.invalid/?ref="+reference+"&sum=24.20")
	const payment = `operator "billing_book": {"registrar": %q, "kind": "payment", "amount_minor": %d}`
	w.must(payment, reference, 2000)
	has(t, w.mails(0, 1)[0], "Please pay 4.20 EUR", "taken off 20.00 EUR")
	has(t, w.mails(27*day, 1)[0], "Overdue", "will be deleted on 2028-03-11", reference)
	w.must(payment, reference, 500)
	mails := w.mails(0, 2)
	has(t, mails[0], "0.80 EUR is left", "It is your credit")
	has(t, mails[1], "Invoice INV-000001, paid", "two.example is registered until 2029-03-01")

	for _, program := range []string{"pdftoppm", "zbarimg"} {
		if _, err := exec.LookPath(program); err != nil {
			t.Skip("SKIPPED: reading the QR code needs poppler-utils and zbar-tools")
		}
	}
	dir := t.ArtifactDir()
	for name, content := range map[string][]byte{"request.pdf": request.Attachments[reference+".pdf"], "invoice.pdf": mails[1].Attachments["INV-000001.pdf"]} {
		if err := os.WriteFile(filepath.Join(dir, name), content, 0o600); err != nil || len(content) == 0 {
			t.Fatalf("%s is not attached, or: %v", name, err)
		}
	}
	read := exec.CommandContext(t.Context(), "sh", "-c", "pdftoppm -r 150 -png -singlefile request.pdf page && zbarimg --nodbus -q --raw -1 -Sbinary page.png")
	read.Dir = dir
	want := "BCD\n002\n1\nSCT\nABNANL2A\nRegistry Zürich\nNL91ABNA0417164300\nEUR24.20\n\n" + reference
	if code, err := read.Output(); err != nil || string(code) != want {
		t.Errorf("the QR code reads %q, want %q: %v", code, want, err)
	}
}

// The name has a rare Chinese character, which only fonts for scholars have.
func TestBookkeeperHearsOfMissingLetters(t *testing.T) {
	w := newWorld(t, billedDirectly)
	w.billCustomers()
	w.must(`operator "person_set": {"name": "fiona", "roles": [%d]}`, registry.FinanceRole)
	w.must(`fiona "mail_set": {"recipient": "staff:fiona", "address": "fiona@nic.example"}`)
	w.holder("jane", "Jane \U0002A6A5", "jane@mail.test", "one.example")
	reference := regexp.MustCompile(`RF\d+`).FindString(w.mails(340*day, 1)[0].Body)
	has(t, w.mails(0, 1)[0], "fiona@nic.example", "letters missing", reference)
	w.mails(time.Hour, 0)
}

func TestLoginLinkWaitsForOnePaymentRequestAtMost(t *testing.T) {
	w := newWorld(t, billedDirectly)
	w.billCustomers()
	w.holders(4)
	w.afterMail = func() {
		w.afterMail, w.Now = nil, w.Now.Add(time.Second)
		w.must(`system "portal_link": {"contact": "bulk3", "language": "en"}`)
	}
	if got := placeOf(w.mails(340*day, 5), "/enter?"); got != 1 {
		t.Errorf("the link has place %d", got)
	}
}

func TestDirectCustomerIsWarnedDespiteAStatus(t *testing.T) {
	w := newWorld(t, billedDirectly)
	w.billCustomers()
	w.holder("jane", "Jane", "jane@mail.test", "one.example")
	w.must(`reg-a "domain_update": {"name": "one.example", "add_statuses": ["clientRenewProhibited"]}`)
	has(t, w.mails(340*day, 1)[0], "It expires on 2028-03-01", "contact us before you pay")
	has(t, w.mails(40*day, 1)[0], "Overdue: payment for one.example", "contact us before you pay")
	for range 13 { // it waits for a bank statement, a day at a time
		w.pass(day)
	}
	has(t, w.mails(2*day, 1)[0], "Deleted: payment for one.example")
}

func TestDirectCustomerIsAskedForAReturnedPayment(t *testing.T) {
	w := newWorld(t, billedDirectly)
	w.billCustomers()
	w.holder("jane", "Jane", "jane@mail.test", "one.example")
	reference := regexp.MustCompile(`RF\d+`).FindString(w.mails(340*day, 1)[0].Body)
	row := w.must(`operator "billing_book": {"registrar": %q, "kind": "payment", "amount_minor": 1210}`, reference).GetLedgerRow()
	w.mails(0, 1)
	w.must(`operator "billing_book": {"registrar": %q, "kind": "reversal", "undoes": %d, "text": "Returned", "booked_on": %q}`,
		reference, row, w.Now.Format(time.DateOnly))
	has(t, w.mails(0, 1)[0], "Please pay 12.10 EUR", "The bank has taken back")
}

func TestDirectCustomerIsToldOfAClerksMistake(t *testing.T) {
	w := newWorld(t, billedDirectly)
	w.billCustomers()
	w.holder("jane", "Jane", "jane@mail.test", "one.example")
	w.mails(340*day, 1)
	w.must(`operator "billing_import": {"payments": [{"id": "AAAAAAAAAAAAAAAAAAAAAA==", "day": %q, "currency": "EUR", "amount_minor": 1210,
		"reference": "B1"}]}`, w.Now.Format(time.DateOnly))
	const decision = `operator "reason": "test", "billing_decide": {"number": 1, "amount_minor": 1210, %s}`
	w.must(decision, `"registrar": "one.example"`)
	w.mails(0, 1)
	w.must(decision, `"take_back": true`)
	sent := w.mails(0, 1)[0]
	has(t, sent, "Payment for one.example", "by mistake", "we cancel its invoice", "please pay 12.10 EUR")
	if strings.Contains(sent.Body, "bank has") {
		t.Errorf("the bank is blamed:\n%s", sent.Body)
	}
}

func TestDirectMailDoesNotGoToTheNextPerson(t *testing.T) {
	w := newWorld(t, billedDirectly)
	w.billCustomers()
	w.holder("jane", "Jane", "jane@mail.test", "one.example")
	reference := regexp.MustCompile(`RF\d+`).FindString(w.mails(340*day, 1)[0].Body)
	w.must(`operator "billing_book": {"registrar": %q, "kind": "payment", "amount_minor": 2000}`, reference)
	w.pass(time.Second)
	w.must(`reg-a "contact_update": {"id": "jane", "email": "next@mail.test", "postal": [{"type": "loc", "name": "Next Holder"}]}`)
	w.mails(0, 0)
	w.wantNotices("contact:jane", "credit failed 6, payment sent 0, receipt failed 6")
}

func TestDirectCustomersWrongAddressSeesNothing(t *testing.T) {
	w := newWorld(t, billedDirectly)
	w.billCustomers()
	w.holder("jane", "Jane", "stranger@mail.test", "one.example")
	wantOnSite := func(want bool) {
		w.View(func(tx *store.ReadTx) {
			c, _ := tx.Contact("jane")
			d, _ := tx.Domain("one.example")
			if isServed, rights := house.PortalServes(tx, c), house.RightsOn(tx, d, tx.AddressKey(c)); isServed != want || (rights.Contact != "") != want {
				t.Errorf("%s is served: %t, with %+v", c.Email, isServed, rights)
			}
		})
	}
	w.must(`operator "reason": "wrong", "contact_verify": {"id": "jane", "check": {"fields": ["email"], "failed": true, "method": "other"}}`)
	w.must(`operator "billing_request": {"names": ["one.example"]}`)
	w.mails(0, 0)
	w.wantNotices("contact:jane", "payment failed 5")
	wantOnSite(false)
	w.must(`reg-a "contact_update": {"id": "jane", "email": "jane@mail.test"}`)
	has(t, w.mails(0, 1)[0], "jane@mail.test", "Please pay 12.10 EUR")
	wantOnSite(true)
}

func TestBookkeeperIsToldWhichNamesWait(t *testing.T) {
	w := newWorld(t, billedDirectly)
	w.billCustomers()
	w.holder("jane", "Jane", "jane@mail.test", "one.example")
	for name, role := range map[string]registry.PersonRole{"books": registry.FinanceRole, "desk": registry.SupportRole} {
		w.must(`operator "person_set": {"name": %q, "roles": [%d]}`, name, role)
		w.must(`%s "mail_set": {"recipient": "staff:%[1]s", "address": "%[1]s@nic.example"}`, name)
	}
	w.mails(340*day, 1)
	w.mails(36*day, 1) // its last day, 2028-03-11, is over
	for range 7 {
		w.mails(day, 0)
	}
	has(t, w.mails(day, 1)[0], "books@nic.example", "one.example", "2028-03-11", "2028-03-25")
	w.mails(day, 0)
}

func TestPaymentRequestNamesOneAccount(t *testing.T) {
	for name, accounts := range map[string]string{"without an IBAN": ``, "with one": `{"currency": "EUR", "iban": "NL91ABNA0417164300"}`} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t, billedDirectly+`, "portal_payment": "Pay at the counter."`)
			w.must(`operator "registrar_update": {"id": "reg-a", "house": true}`)
			w.must(`operator "billing_settings": {"seller": {"name": "R", "country": "NL", "tax_number": "NL000099998B57", "registration_number": "1"},
			"tax": {"category": "S", "rate": 2100}, "bank_accounts": [%s]}`, accounts)
			w.holder("jane", "Jane", "jane@mail.test", "one.example")
			if body := w.mails(340*day, 1)[0].Body; strings.Contains(body, "Pay at the counter.") == strings.Contains(body, "NL91ABNA0417164300") {
				t.Errorf("with the accounts [%s]:\n%s", accounts, body)
			}
		})
	}
}

func TestReminderAsksOnlyForTheOrder(t *testing.T) {
	w := newWorld(t, billedDirectly)
	w.billCustomers()
	w.holder("jane", "Jane", "jane@mail.test", "one.example", "two.example")
	has(t, w.mails(340*day, 1)[0], "A name that you no longer want needs no payment", "To choose the names that you want to keep, log in at")
	w.must(`operator "billing_request": {"names": ["two.example"], "left_out": ["one.example"]}`)
	order := regexp.MustCompile(`RF\d+`).FindString(w.mails(0, 1)[0].Body)
	reminder := w.mails(27*day, 1)[0]
	has(t, reminder, "Please pay 12.10 EUR", "Reference: "+order, "not in this order", "one.example")
	if strings.Contains(reminder.Body, "24.20") {
		t.Errorf("the reminder asks for both names:\n%s", reminder.Body)
	}
}

func TestHolderIsAskedToChoose(t *testing.T) {
	w := newWorld(t, billedDirectly)
	w.billCustomers()
	w.holder("jane", "Jane", "jane@mail.test", "one.example", "two.example")
	reference := regexp.MustCompile(`RF\d+`).FindString(w.mails(340*day, 1)[0].Body)
	w.must(`operator "billing_book": {"registrar": %q, "kind": "payment", "amount_minor": 1210}`, reference)
	has(t, w.mails(0, 1)[0], "Please pay 12.10 EUR", "We renew nothing until you pay the request, or choose")
	w.mails(27*day, 1)
	question := w.mails(10*day, 1)[0]
	has(t, question, "Please tell us which domain names to keep", "a credit of 12.10 EUR", "one.example", "two.example",
		"We keep it for you until 2028-09-", "https://my.nic.example/payments/"+reference)
}

func TestReminderNamesEachOrder(t *testing.T) {
	w := newWorld(t, billedDirectly)
	w.billCustomers()
	w.holder("jane", "Jane", "jane@mail.test", "one.example", "two.example")
	w.mails(340*day, 1)
	var orders []string
	for _, name := range []string{"one.example", "two.example"} {
		w.must(`operator "billing_request": {"names": [%q]}`, name)
		orders = append(orders, regexp.MustCompile(`RF\d+`).FindString(w.mails(0, 1)[0].Body))
	}
	has(t, w.mails(27*day, 1)[0], "Reference: "+orders[0], "also pay your order "+orders[1])
}

func TestHolderWhoHasChosenIsAskedForTheRest(t *testing.T) {
	w := newWorld(t, billedDirectly)
	w.billCustomers()
	w.holder("jane", "Jane", "jane@mail.test", "one.example", "two.example", "three.example")
	reference := regexp.MustCompile(`RF\d+`).FindString(w.mails(340*day, 1)[0].Body)
	w.must(`operator "billing_book": {"registrar": %q, "kind": "payment", "amount_minor": 1210}`, reference)
	w.mails(0, 1)
	w.must(`operator "billing_request": {"names": ["one.example", "two.example"]}`)
	order := regexp.MustCompile(`RF\d+`).FindString(w.mails(0, 1)[0].Body)
	w.mails(27*day, 1)
	has(t, w.mails(10*day, 1)[0], "Your order still lacks 12.10 EUR", order)
}
