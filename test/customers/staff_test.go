package customers

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"
)

const graceDays = 30

func (s *story) policy(isBilled bool) string {
	price := func(cents amount) string { return s.currency.format(s.currency.worth(cents)) }
	return fmt.Sprintf(`name = "example"
roid_suffix = "EXAMPLE"
auto_renew = false
currency = %[1]q
create_price = %[2]q
renew_price = %[2]q
transfer_price = %[2]q
restore_price = %[3]q
min_period_years = 1
max_period_years = 10
redemption_days = 30
pending_delete_days = 5
transfer_pending_days = 5
restore_report_days = 7
contacts_at_transfer = "stay"
max_name_servers = 13
max_contacts = 12
allow_private_addresses = true
apex_ttl_seconds = 86400
delegation_ttl_seconds = 3600
min_name_servers = 0
expiry_notices = [45, 14, 3]
expiry_grace_days = %[4]d
portal = {enabled = true, applications = true}
direct = {enabled = %[5]t, create_price = %[6]q, renew_price = %[7]q, restore_price = %[8]q}
soa = {mname = "a.nic.example", rname = "hostmaster.nic.example", refresh_seconds = 1800, retry_seconds = 900, expire_seconds = 1209600, minimum_seconds = 3600}
apex_servers = [{name = "a.nic.example", addresses = ["192.0.2.1"]}]
`, s.currency.code, price(1000), price(4000), graceDays, isBilled, s.currency.format(s.prices["create"]), s.currency.format(s.prices["renew"]), s.currency.format(s.prices["restore"]))
}

func (s *story) applyPrices() {
	for operation, price := range s.prices {
		s.offered[operation] = append(s.offered[operation], price)
	}
	s.MustCLI("tld", "apply", "--yes", "-f", s.file(s.policy(true)))
}

func (s *story) changePrices() {
	for _, operation := range sortedKeys(s.prices) {
		s.prices[operation] += s.currency.worth(pick[amount](s, 110, 45, 200, -60))
	}
	s.applyPrices()
	s.note("price changes", s.prices)
}

type taxRate struct {
	from     time.Time
	permille amount
}

func (s *story) applySettings() {
	settings := fmt.Sprintf(`number_prefix = "INV-"
time_zone = %q
seller = {name = "Example Registry", street = ["Quay 1"], postal_code = "6811 AA", city = "Arnhem", country = "NL", tax_number = "NL000099998B57", registration_number = "1"}
tax = {category = "S", rate = "21"}
bank_account = [{currency = %q, iban = %q}, {currency = %[2]q, iban = %[4]q}]
`, s.zone, s.currency.code, s.bank.main.iban, s.bank.old.iban)
	for _, rate := range s.rates[1:] {
		settings += fmt.Sprintf("[[tax_change]]\nfrom = %q\ncategory = \"S\"\nrate = \"%d.%d\"\n", rate.from.Format(time.DateOnly), rate.permille/10, rate.permille%10)
	}
	s.MustCLI("billing", "settings", "-f", s.file(settings))
}

func (s *story) changeTax() {
	if !s.rates[len(s.rates)-1].from.After(s.now) {
		s.rates = append(s.rates, taxRate{s.today().Add(s.days(5, 40)), pick[amount](s, 190, 230, 81, 255)})
		s.applySettings()
		s.note("tax changes")
	}
}

// atDesk returns somebody who has a contact. The last three people come by the site first.
func (s *story) atDesk() *person {
	p := pick(s, s.people[:len(s.people)-3]...)
	if len(p.contacts) == 0 {
		id := strings.ToLower(strings.ReplaceAll(p.name, " ", "-"))
		s.must("POST /contacts", object{"id": id, "email": p.email, "postal": []object{{"name": p.name, "street": []string{p.street}, "city": "Arnhem", "country": "NL"}}})
		s.contacts[id], p.contacts = p, []string{id}
	}
	return p
}

func (s *story) giveNames() {
	p := s.atDesk()
	for range pick(s, 1, 1, 1, 2, 3) {
		text := s.newName()
		s.gifts += decode[struct{ Charged amount }](s.node, s.must("POST /domains", object{"name": text, "registrant": p.contacts[0]})).Charged
		expires := s.adopt(text, p).ExpiresAt.Time
		s.names[text] = &name{holder: p, firstYear: expires.Year(), expires: expires}
		s.note("gifts", p, text)
	}
}

func (s *story) orderAtDesk() {
	p := s.atDesk()
	s.noteOrder(p, referenceIn(s.MustCLI("billing", "request", s.newName(), "--registrant", p.contacts[0])), "orders at the desk")
}

// repay gives a customer all her money back.
func (s *story) repay(r *request) {
	s.payOut(r.Reference, r.repayable())
	s.ownerOf(r.Reference).lostMoneyOn = s.today()
}

func (s *story) payOut(reference string, money amount) {
	e := &entry{kind: "payout", person: s.ownerOf(reference), amount: -money, text: "Repayment " + reference}
	s.must("POST /payment-requests/"+reference+"/repayments", object{"amount": s.currency.format(money), "currency": s.currency.code, "reference": fmt.Sprint("out-", len(s.bank.entries))})
	s.addEntry(e)
}

func (s *story) repaySomebody() {
	s.advance(time.Second) // a tick spends what has just come by card
	withCredit := slices.DeleteFunc(list[*request](s.node, "/payment-requests", "show=credit&"), func(r *request) bool { return r.repayable() <= 0 })
	if len(withCredit) > 0 {
		s.repay(pick(s, withCredit...))
	}
}

// issueCreditNote credits a recent invoice in whole or in part, and pays that back.
func (s *story) issueCreditNote() {
	numbers := slices.DeleteFunc(sortedKeys(s.documents), func(n string) bool { return s.documents[n].Request == "" || s.documents[n].Type != "invoice" })
	if len(numbers) == 0 {
		return
	}
	d := s.documents[pick(s, numbers[max(0, len(numbers)-10):]...)]
	body := object{"kind": "credit", "invoice": d.Number, "reason": "Goodwill"}
	if s.chance(40) {
		body["amount"] = s.currency.format(d.Net / 3)
	}
	buyer := s.ownerOf(d.Request)
	before := s.customer(buyer)
	if !s.call("POST /registrars/house/bookings", body).isOK() { // it has one already
		return
	}
	for _, m := range buyer.mistakes {
		if d.Number > m.lastDocument {
			m.settled += before.owes() - s.customer(buyer).owes()
		}
	}
	s.note("credit notes", buyer, d.Number)
	s.advance(time.Second)
	if r := s.request(d.Request); r.repayable() > 0 {
		s.repay(r)
	}
}

func (s *story) saveBackup() {
	s.backup = filepath.Join(s.t.TempDir(), "registry.backup")
	s.soldInBackup = map[string][]item{}
	for _, d := range list[document](s.node, "/invoices", "") {
		if d.Request != "" {
			s.soldInBackup[d.Request] = s.request(d.Request).itemsThatAre("done")
		}
	}
	s.MustCLI("backup", "--out", s.backup)
	s.backedUpAt, s.bank.beforeBackup = s.now, len(s.bank.statements)
	s.note("backups")
}

// loseAndRestore loses all that happened since the backup, and follows the manual.
func (s *story) loseAndRestore() {
	s.audit()
	invoices := s.t.TempDir()
	s.MustCLI("billing", "invoices", "--out", invoices)
	s.restore(s.backup)
	s.noteLostSales(list[document](s.node, "/invoices", ""))
	s.require(os.Remove(s.backup))
	s.backup = ""
	s.note("restores from a backup")
	s.MustCLI("periods", "resume", "--in-hours", fmt.Sprint(int(s.now.Sub(s.backedUpAt).Hours())+72), "--reason", "the manual clock is that of the backup")
	s.MustCLI("clock", "set", s.now.Add(time.Minute).Format(time.RFC3339))
	s.now = s.now.Add(time.Minute)
	s.MustCLI("api", "token", "resume")
	s.MustCLI("outbox", "resume")
	issued := sortedKeys(s.documents)
	s.MustCLI("billing", "resume", "--last", issued[len(issued)-1], "--from", invoices)
	for _, statement := range s.bank.statements[s.bank.beforeBackup:] {
		s.upload(statement)
	}
	for _, e := range s.bank.entries {
		if e.isLost && e.kind == "card" {
			s.reportCard(e)
		}
	}
	s.readPayments()
	s.decide()
	s.advance(time.Second)
	s.MustCLI("periods", "resume", "--reason", "all payments are booked again")
	s.advance(s.now.Sub(s.backedUpAt)) // the periods stood still for so long, and what credit bought at a deadline is bought again
	s.forgetLostTime()
	s.readMailOfCustomers()
	s.runErrands()
	s.keepBooks()
}
