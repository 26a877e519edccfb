package console_test

import (
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

const directBilling = `number_prefix = "INV-"
seller = {name = "Example Registry", city = "Arnhem", country = "NL", tax_number = "NL000099998B57", registration_number = "12345678"}
tax = {category = "S", rate = "21"}
bank_account = [{currency = "EUR", iban = "NL91ABNA0417164300", bic = "ABNANL2A"}]
`

// camtPayment takes the day, the amount and the reference.
const camtPayment = `<?xml version="1.0" encoding="UTF-8"?>
<Document xmlns="urn:iso:std:iso:20022:tech:xsd:camt.053.001.02"><BkToCstmrStmt>
<GrpHdr><MsgId>M%[1]s</MsgId><CreDtTm>%[1]sT20:00:00</CreDtTm></GrpHdr>
<Stmt><Id>S%[1]s</Id><CreDtTm>%[1]sT20:00:00</CreDtTm><Acct><Id><IBAN>NL91ABNA0417164300</IBAN></Id><Ccy>EUR</Ccy></Acct>
<Bal><Tp><CdOrPrtry><Cd>OPBD</Cd></CdOrPrtry></Tp><Amt Ccy="EUR">0.00</Amt><CdtDbtInd>CRDT</CdtDbtInd><Dt><Dt>%[1]s</Dt></Dt></Bal>
<Bal><Tp><CdOrPrtry><Cd>CLBD</Cd></CdOrPrtry></Tp><Amt Ccy="EUR">%[2]s</Amt><CdtDbtInd>CRDT</CdtDbtInd><Dt><Dt>%[1]s</Dt></Dt></Bal>
<Ntry><Amt Ccy="EUR">%[2]s</Amt><CdtDbtInd>CRDT</CdtDbtInd><Sts>BOOK</Sts><BookgDt><Dt>%[1]s</Dt></BookgDt><AcctSvcrRef>B%[1]s</AcctSvcrRef><BkTxCd/>
<NtryDtls><TxDtls><RmtInf><Strd><CdtrRefInf><Ref>%[3]s</Ref></CdtrRefInf></Strd></RmtInf></TxDtls></NtryDtls></Ntry>
</Stmt></BkToCstmrStmt></Document>`

func fileWith(t testing.TB, name, content string) string {
	file := filepath.Join(t.TempDir(), name)
	must(t, os.WriteFile(file, []byte(content), 0o600))
	return file
}

func (s *site) billCustomers(t testing.TB) {
	s.run(t, "billing", "settings", "-f", fileWith(t, "billing.toml", directBilling))
	policy := regexp.MustCompile(`(?m)^expiry_(notices|grace_days) =.*\n`).ReplaceAllString(s.run(t, "tld", "show", "example"), "")
	policy = withTable("expiry_notices = [30, 7]\nexpiry_grace_days = 20\n"+policy, "direct",
		"enabled = true\ncreate_price = '24.20'\nrenew_price = '12.10'\nrestore_price = '60.50'\npayment_link = 'https://pay.invalid/{reference}'")
	s.run(t, "tld", "apply", "-f", fileWith(t, "example.toml", policy), "--yes")
}

// transfers pays with the reference on the page, and has staff import the statement.
func (p *portalStory) transfers(day, amount string) (reference string) {
	reference = regexp.MustCompile(`RF\d{18}`).FindString(evaluate[string](p.browser, "document.body.innerText"))
	wantMatch(p.t, p.run(p.t, "billing", "import", fileWith(p.t, "statement.xml", fmt.Sprintf(camtPayment, day, amount, reference))), "booked to "+reference)
	return reference
}

// TestStoryDirectCustomer follows a name from its application to its loss. Staff only import statements.
func TestStoryDirectCustomer(t *testing.T) {
	t.Parallel()
	const customer = "juerg@mail.test"
	p := newPortalStory(t)
	p.billCustomers(t)
	p.openPortal(t, "enabled = true\napplications = true\nyearly_reminder = true\n"+
		"terms_version = 'v1'\nterms_url = 'https://nic.invalid/terms'\nprivacy_url = 'https://nic.invalid/privacy'")
	p.open("/?q=bakery")
	p.has("1 year for 24.20 EUR")
	p.click("Apply")
	p.fillPerson("Jürg Müller")
	p.sees("apply-terms", "I accept the terms, version v1")
	evaluate[bool](p.browser, "document.querySelector('label.check').click(); true")
	p.enter("email", customer)
	p.open(p.mail(customer, "Somebody has applied"))
	p.click("Confirm the application")
	p.sees("pay-application", "To pay: 24.20 EUR", "NL91ABNA0417164300", "Scan this code", "Pay by card")
	p.selectsByOneClick("24.20", "NL91ABNA0417164300", regexp.MustCompile(`RF\d{18}`).FindString(p.text()))
	p.mail(customer, "Reference: RF")
	p.staffFindTheApplicant(t, customer)
	p.logIn(customer)
	p.sees("applications", "Your applications bakery.example To pay: 24.20 EUR")
	p.click("Pay 24.20 EUR")
	p.has("Withdraw the application")
	first := p.transfers("2027-03-16", "24.20")
	p.mail(customer, "is now registered to you")
	p.mail(customer, "invoice INV-000001 for 24.20 EUR, which is paid")

	p.run(t, "clock", "advance", "337d")
	p.mail(customer, "Please pay 12.10 EUR by 2028-03-16")
	p.click("Log out")
	p.logIn(customer)
	p.ordersAreCancelled(t)
	p.click("bakery.example")
	p.click("Renew")
	p.sees("renew", "To pay: 12.10 EUR")
	p.click("Continue to payment")
	p.sees("pay-renewal", "bakery.example · Renewal, 16 March 2028 to 16 March 2029: 12.10 EUR")
	p.transfers("2028-02-16", "12.10")
	p.mail(customer, "bakery.example is registered until 2029-03-16")
	p.click("Payments")
	p.sees("payments", "Invoice INV-000001", "Invoice INV-000002", "Registration, 16 March 2027 to 16 March 2028")
	p.getsOnlyOwnInvoices(t, first)

	for _, step := range [][2]string{{"365d", "It expires on 2029-03-16"}, {"23d", "It expires on 2029-03-16"}, {"7d", "will be deleted on 2029-04-05"}} {
		p.run(t, "clock", "advance", step[0])
		p.mail(customer, step[1])
	}
	p.mail(customer, "We ask this once a year")
	p.open("/names")
	p.sees("names-expired", "unless it is renewed by 5 April 2029, 09:41 UTC")
	p.click("bakery.example")
	p.sees("name-expired", "it is deleted and stops working Pay 12.10 EUR")
	p.staffSeeTheCustomer(t)
	p.as(t, "support").get("/domains/bakery.example").has("Is deleted and leaves the DNS")
	p.run(t, "clock", "advance", "21d")
	p.as(t, "support").get("/domains/bakery.example").has("Expired; was due to be renewed by 5 Apr 2029").lacks("Is deleted and leaves the DNS")
	wantMatch(t, p.run(t, "billing", "status"), "bakery.example is past its deadline, and is kept until 2029-04-19")
	p.run(t, "clock", "advance", "13d")
	p.mail(customer, "The price includes its restore")
	p.open("/names/bakery.example")
	p.sees("name-deleted")
	p.click("Restore for 72.60 EUR")
	p.sees("pay-restore", "Restore: 60.50 EUR", "To pay: 72.60 EUR")
	p.run(t, "clock", "advance", "40d")
	p.run(t, "billing", "release", "bakery.example", "--reason", "no statement will come")
	p.run(t, "clock", "advance", "10d")
	p.open("/?q=bakery")
	p.has("bakery.example Available")
	p.moneyComesAndGoesByHand(t, first)
	p.run(t, "check")
}

// ordersAreCancelled has first the customer and then a clerk cancel an order for a name that is due.
func (p *portalStory) ordersAreCancelled(t *testing.T) {
	order := func() string {
		return regexp.MustCompile(`RF\d{18}`).FindString(p.run(t, "billing", "request", "bakery.example", "--years", "3"))
	}
	reference := order()
	p.open("/payments")
	p.sees("payments-ordered", "To pay: 36.30 EUR", "Your order "+reference+" takes the place of this request")
	p.open("/payments/" + reference)
	p.sees("pay-order", "To pay: 36.30 EUR")
	p.click("Cancel this order")
	p.has("No longer valid")

	reference = order()
	clerk := &portalStory{browser: p.site.browser(t, "support"), axe: p.axe}
	clerk.open("/billing/requests")
	clerk.sees("staff-orders", reference)
	clerk.click("Cancel")
	clerk.sees("staff-cancel", "Renew bakery.example", "36.30 EUR due")
	p.as(t, "support").get("/billing/customer?number=1").follow("Cancel the order").submit("Cancel the order")
	wantMatch(t, p.run(t, "billing", "requests", reference), "void: cancelled")
	p.open("/names")
}

// selectsByOneClick clicks once on each value of a transfer, and compares what a copy would take.
func (p *portalStory) selectsByOneClick(values ...string) {
	for i, want := range values {
		at := evaluate[[]float64](p.browser, fmt.Sprintf(`(r => [r.x + 5, r.y + 5])(document.querySelectorAll(".transfer code")[%d].getBoundingClientRect())`, i))
		for _, kind := range []string{"mousePressed", "mouseReleased"} {
			p.call("Input.dispatchMouseEvent", params{"type": kind, "x": at[0], "y": at[1], "button": "left", "clickCount": 1})
		}
		if got := evaluate[string](p.browser, "getSelection().toString()"); got != want {
			p.t.Errorf("a click selects %q, want %q", got, want)
		}
	}
	evaluate[bool](p.browser, "getSelection().empty(); true")
}

func (p *portalStory) getsOnlyOwnInvoices(t *testing.T, reference string) {
	c, file := p.visitor(t), "/payments/"+reference+"/pdf?invoice=INV-00000"
	c.get(file + "1").has("E-mail address")
	for _, cookie := range p.call("Network.getCookies", params{})["cookies"].([]any) {
		if one := cookie.(params); one["name"] == "__Host-registrant" {
			c.header.Set("Cookie", "__Host-registrant="+one["value"].(string))
		}
	}
	if body := c.get(file + "1").Body; !strings.HasPrefix(body, "%PDF") {
		t.Errorf("the invoice begins with %.40q", body)
	}
	c.get(file + "2").is(http.StatusNotFound)
}

func (p *portalStory) staffFindTheApplicant(t *testing.T, address string) {
	clerk, auditor := p.as(t, "support"), p.as(t, "auditor")
	for _, page := range []string{"/customers?q=muller", "/customers?q=" + address, "/search?q=muller", "/search?q=" + address} {
		clerk.get(page).has("Jürg Müller")
		auditor.get(page).lacks("Müller", "Customer 1")
	}
	clerk.get("/customers?q=bakery.example").has("Jürg Müller")
	clerk.get("/do/domain/new?name=again.example").submit(showChanges, "registrant", "müller").has("Customer 1", "can be picked once that is paid")
}

func (p *portalStory) staffSeeTheCustomer(t *testing.T) {
	wantMatch(t, p.run(t, "billing", "requests", "--show", "overdue"), `\bw\w{10}\b`)
	clerk := &portalStory{browser: p.site.browser(t, "support"), axe: p.axe}
	clerk.click("1 direct renewal is unpaid after expiry")
	clerk.sees("staff-requests", "Renew bakery.example")
	clerk.click("Jürg Müller, Zürich")
	clerk.sees("staff-customer", "Expired; can be renewed until 5 Apr 2029", "due by 5 Apr 2029", "B2028-02-16", "INV-000002", "Receipt")
	p.as(t, "auditor").get("/registrars/nic/invoices/INV-000002.pdf").is(http.StatusForbidden)
	p.as(t, "support").get("/registrars/nic/invoices/INV-000002.pdf").is(http.StatusOK)
	p.run(t, "billing", "invoices", "--out", t.TempDir())
	wantMatch(t, p.run(t, "disclosure", "log"), `support.*INV-000002`)
}

func (p *portalStory) moneyComesAndGoesByHand(t *testing.T, reference string) {
	p.run(t, "billing", "pay", strings.ToLower(reference), "--amount", "5", "--reference", "CASH-1")
	p.run(t, "billing", "repay", reference, "--amount", "2")
	p.as(t, "operator").get("/billing/requests?show=credit").follow("Record").submit(showChanges).has("Record a repayment of 3.00 EUR")
	wantMatch(t, p.run(t, "billing", "requests", reference), `(?s)done .* 3.00 .*CASH-1.*-2.00.*INV-000001`)
}
