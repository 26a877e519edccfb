package console_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"golang.org/x/net/html"
)

// changeRows returns the text of each row of the first table of a preview or a proposal.
func changeRows(p *page) (rows []string) {
	for _, body := range elements(p.root, "tbody")[:1] {
		for _, row := range elements(body, "tr") {
			rows = append(rows, strings.Join(strings.Fields(textOf(row)), " "))
		}
	}
	return rows
}

func TestStorySecondPersonSeesTheAuthorsRows(t *testing.T) {
	t.Parallel()
	s := newSite(t, 1)
	s.run(t, "premium", "load", "--tld", "example", "-f", fileWith(t, "premium.csv", "gold,tier-1,1500.00,1500.00,80.00\nlead,tier-1,30,30,80\n"))
	s.run(t, "reserved", "load", "--tld", "example", "-f", fileWith(t, "reserved.txt", "police\n"))
	s.run(t, "case", "open", "D-1", "--type", "court", "--name", "secret-b.test", "--reason", "order")
	s.run(t, "case", "act", "D-1", "hold", "--yes", "--reason", "order")
	s.delegate(t, "new-1.example", "new-2.example")
	s.addPerson(t, "second", "--role", "support,policy,finance,keeper")
	s.askSecondFor(t, "'hold', 'unlock', 'names', 'tld', 'lists', 'money', 'people'")
	author, second := s.as(t, "operator"), s.as(t, "second")
	for i, c := range []struct {
		// form is the address of a preview. object is a page that tells of the proposal.
		form, object string
		// waiting is a part of the rows before the decision, and decided a part of those after it.
		waiting, decided string
	}{
		{"/tlds/example/premium/load?lines=gold,tier-1,15,15,80", "/tlds/example/premium",
			"gold, changed tier-1: 1,500.00, renewal 1,500.00, restore 80.00 tier-1: 15.00,", "gold tier-1: 15.00, renewal 15.00, restore 80.00"},
		{"/tlds/example/premium/remove?key=lead", "/tlds/example", "lead tier-1: 30.00, renewal 30.00, restore 80.00 Usual: 10.00", "lead Off the list"},
		{"/tlds/example/reserved/load?lines=police&class=blocked", "/tlds/example/reserved", "police, changed Reserved Blocked", "police Blocked"},
		{"/tlds/example/change?part=Prices&renew_price=12", "/tlds/example/change", "Renew price 10.00 12.00", "Renew price 10.00 12.00"},
		{"/registrars/registrar-a/deposit?amount=1200&reference=R-7", "/registrars/registrar-a", "Payment none +1,200.00 EUR", "Reference R-7"},
		{"/registrars/registrar-a/credit?amount=700", "/registrars/registrar-a/ledger", "The credit limit 1,000,000.00 700.00", "The credit limit 700.00"},
		{"/registrars/registrar-a/book?kind=fee&amount=25&text=Membership", "/registrars/registrar-a", "Fee none 25.00 EUR: Membership", "Fee 25.00 EUR"},
		{"/people/set?person=auditor&role=finance", "/people/show?person=auditor", "Roles viewer finance", "Roles finance"},
		{"/erasures/retention?history=7y", "/erasures", "7 years", "Former personal data 7 years"},
		{"/cases/D-1/extend?names=meadow.example", "/cases/D-1", "meadow.example", "meadow.example In the case"},
		{"/domains/new-1.example/delete?", "/domains/new-1.example", "nobody can restore it", "Registration Deleted"},
		{"/approvals/rules/change?lapse_days=3", "/approvals/rules", "Time to decide 7 days 3 days", "Time to decide 3 days"},
	} {
		number := fmt.Sprint(i + 1)
		preview := author.get(c.form + "&preview=1&reason=agreed").is(200)
		want := changeRows(preview)
		preview.press(confirmButton(preview))
		proposal := second.get("/approvals/" + number).is(200).has(c.waiting)
		approval := proposal.follow("Approve")
		if !slices.Equal(changeRows(proposal), want) || !slices.Equal(changeRows(approval), want) {
			t.Errorf("%s: the author saw %q, the second person %q and %q", c.form, want, changeRows(proposal), changeRows(approval))
		}
		second.get(c.object).has("Proposal " + number + " waits for a second person")
		second.get("/tlds/test").lacks("waits for a second person")
		s.as(t, "manager-a").get("/registrars/registrar-a").lacks("Proposal")
		approval.submit("Approve", "reason", "seen").has("Approved by second", c.decided).lacks("Roid")
		second.get(c.object).lacks("waits for a second person")
	}

	author.get("/domains/delete?names=new-2.example&preview=1").has("The deletion of new-2.example is final").submit("Delete 1 name", "reason", "abuse")
	second.get("/approvals/13").has("new-2.example", "active", "deleted for good", "The deletion of new-2.example is final")
}

func TestStorySecondPersonSeesWhichAccountChanges(t *testing.T) {
	t.Parallel()
	s := newSite(t, 1)
	settings := func(iban string) string {
		return fileWith(t, "settings.toml", "[seller]\nname = 'Registry'\ncountry = 'NL'\nregistration_number = '1'\n[tax]\ncategory = 'O'\n"+
			"[[bank_account]]\ncurrency = 'EUR'\niban = '"+iban+"'\n")
	}
	s.run(t, "billing", "settings", "-f", settings("NL91ABNA0417164300"))
	s.run(t, "billing", "details", "registrar-a", "--country", "BE", "--name", "Old Name")
	s.askSecondFor(t, "'money'")
	for _, line := range [][]string{{"settings", "-f", settings("DE89370400440532013000")}, {"details", "registrar-a", "--name", "New Name"}} {
		_, err := s.Run(t.Context(), slices.Concat([]string{"billing"}, line, []string{"--dev", s.Dir()})...)
		holdsAll(t, fmt.Sprint(err), "second person")
	}
	for number, want := range map[string]string{
		"1": "Bank accounts 1 Currency: EUR; IBAN: NL91ABNA0417164300 Currency: EUR; IBAN: DE89370400440532013000", "2": "Billing details: Name Old Name New Name",
	} {
		if rows := changeRows(s.as(t, "finance").get("/approvals/" + number)); !slices.Equal(rows, []string{want}) {
			t.Errorf("proposal %s has the rows %q, want only %q", number, rows, want)
		}
	}
}

func confirmButton(p *page) *html.Node {
	buttons := elements(p.root, "button")
	at := slices.IndexFunc(buttons, func(n *html.Node) bool { return attribute(n, "name") == "_do" })
	if at < 0 {
		p.client.t.Fatalf("%s offers nothing to confirm: %s", p.URL, p.Text)
	}
	return buttons[at]
}

func TestStoryOutdatedPolicyIsProposedAgain(t *testing.T) {
	t.Parallel()
	s := newSite(t, 1)
	s.askSecondFor(t, "'tld'")
	author, second := s.as(t, "policy"), s.as(t, "operator")
	author.get("/tlds/example/change?part=Prices&create_price=14&preview=1").submit("Change 1", "reason", "costs")
	author.get("/tlds/example/change?part=Life+of+a+name&redemption_days=40&preview=1").
		has("Proposal 1 waits for a second person: Set the policy of example, by policy. After another change").submit("Change 1", "reason", "complaints")
	second.get("/approvals/1/approve").submit("Approve", "reason", "seen")
	outdated := author.get("/approvals/2").has("The record has changed since", "30 days 40 days").lacks("Create price")
	outdated.follow("Propose again").has("30 days 40 days").lacks("Create price").submit("Change 1 setting").has("proposal 3 waits")
	second.get("/approvals/3/approve").submit("Approve", "reason", "seen")
	second.get("/tlds/example").has("A year costs 14.00", "40 days")
}

func TestStoryApprovalRulesAreSetInTheConsole(t *testing.T) {
	t.Parallel()
	s := newSite(t, 1)
	s.as(t, "auditor").get("/approvals").follow("Rules").has("One person can make any change", "Taking a name out of the DNS One person").
		lacks("/approvals/rules/change")
	s.as(t, "support").get("/approvals/rules/change").is(403)
	form := s.as(t, "keeper").get("/approvals/rules").follow("Change the rules")
	form.submit(showChanges).has("These are the rules that are in force")
	form.submit(showChanges, "money", "much").is(422)
	form.submit(showChanges, "rule", "people").has("Fewer than two people are known to have the role keeper", "neither add a colleague")
	form.submit(showChanges, "rule", "hold", "rule", "money", "money", "2500").has("One administrator alone can switch these rules off").
		submit("Change the rules", "reason", "the board").has("2 kinds of change wait", "Large amount From 2,500.00")
	holdsAll(t, s.run(t, "approval", "rules"), "second_person = ['hold', 'money']", "money = '2500.00'", "lapse_days = 7")
}

func TestStoryPreviewsWarnOfWhatCannotBeTakenBack(t *testing.T) {
	t.Parallel()
	s := newSite(t, 1)
	manager, support := s.as(t, "manager-a"), s.as(t, "support")
	const lastManager = "manager-a is the last manager of"
	manager.get("/people/remove?person=manager-a&of=registrar-a").has(lastManager)
	manager.get("/people").follow("Invite a colleague").submit(showChanges, "name", "manager-a", "role", "billing").has(lastManager)
	demotion := manager.get("/people/set?person=manager-a&of=registrar-a")
	demotion.submit(showChanges, "role", "billing").has(lastManager).lacks("no way to log in")

	invitation := manager.get("/people").follow("Invite a colleague")
	invitation.submit(showChanges, "name", "nina").is(422).has("nina is new here")
	invitation.submit(showChanges, "name", "billing-a").has("Roles billing unchanged", "ends the earlier passkeys").submit("Invite billing-a")
	manager.get("/people/show?person=billing-a&of=registrar-a").has("as billing.").follow("Send an invitation").submit(showChanges).has("Roles billing unchanged")
	invitation.submit(showChanges, "name", "nina", "role", "manager").submit("Invite nina")
	manager.get("/people/set?person=nina&of=registrar-a").submit(showChanges).lacks("no way to log in")
	manager.get("/people/set").submit(showChanges, "name", "otto", "role", "billing").has("otto will have no way to log in")
	demotion.submit(showChanges, "role", "billing").lacks(lastManager).submit("Give manager-a").is(200).has("as billing.")

	s.run(t, "clock", "advance", "10d")
	s.delegate(t, "new.example")
	const final = "The deletion of new.example is final"
	support.get("/domains/new.example/delete?preview=1").has(final)
	support.get("/domains/meadow.example/delete?preview=1").lacks("is final")
	support.get("/domains/meadow.example/delete?preview=1&now=true").has("The deletion of meadow.example is final")
	support.get("/domains/delete").submit(showChanges, "names", "meadow.example\nnew.example").has(final)
	s.as(t, "tech-a").get("/do/domain/delete").submit(showChanges, "name", "meadow.example\nnew.example").has(final)
	holdsAll(t, s.run(t, "domain", "delete", "--names", fileWith(t, "names", "meadow.example\nnew.example\n"), "--dry-run", "--reason", "abuse"), final)
}
