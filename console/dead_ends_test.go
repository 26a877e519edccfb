package console_test

import (
	"fmt"
	"strings"
	"testing"
)

// TestStoryClerkMeetsNoDeadEnd follows a clerk who has only the role support.
func TestStoryClerkMeetsNoDeadEnd(t *testing.T) {
	t.Parallel()
	s := houseSite(t)
	s.run(t, "import", "csv", "--domains", fileWith(t, "domains.csv", "name,sponsor,created_at,expires_at\n"+
		"old-1.example,registrar-a,2019-08-26,2027-08-26\nold-2.example,registrar-a,2019-08-26,2027-04-01\nown.example,nic,2019-08-26,2027-08-26\n"))
	for _, test := range []struct {
		name  string
		check func(*testing.T, *site, *client)
	}{
		{"ticked names", checkTickedNames}, {"undo of a plan", checkUndoOfPlan}, {"registry lock", checkUndoOfRegistryLock}, {"history", checkHistory},
		{"case", checkCasePage}, {"erasure", checkErasureOfTechnicalContact}, {"copy", checkCopyAsFile}, {"roles", checkLackedRoles}, {"browser", checkTickAll},
	} {
		t.Run(test.name, func(t *testing.T) { test.check(t, s, s.as(t, "support")) })
	}
}

func checkTickedNames(t *testing.T, s *site, clerk *client) {
	list := clerk.get("/domains")
	for button, path := range map[string]string{"Change": "/do/domain/update", "Renew": "/do/domain/renew", "Delete": "/do/domain/delete"} {
		if got := list.submit(button, "key", "own.example").is(200).URL.Path; got != path {
			t.Errorf("%s of a direct customer's name leads to %s", button, got)
		}
	}
	list.submit("Lock", "key", "old-1.example", "key", "secret-b.test").follow("Change").submit("Show what", "ns", "ns.new.invalid").has("Change 2 names")
	list.submit("Put under registry lock", "key", "old-1.example").has("Registry lock: in force")
	renewal := list.submit("Renew", "key", "old-1.example", "key", "own.example").has("Paid until: 26 Aug 2028", "10.00 EUR", "renewed by an order")
	renewal.follow("Order the renewal of 1 name").is(200).has("own.example")
	renewal.submit("Renew 1 name", "reason", "asked").has("Renewed 1 of 2 names")
	list.submit("Take out of the DNS", "key", "meadow.example").has("web sites and mail stop").submit("Take 1 name out of the DNS", "reason", "phishing").
		follow("Undo this plan").has("Taken out of the DNS Not taken out of the DNS").lacks("serverHold")
	list.submit("Put back into the DNS", "key", "meadow.example").submit("Put 1 name back", "reason", "clean").has("Put 1 of 1 name back into the DNS")
	clerk.get("/audit?object=meadow.example").has("Taken out of the DNS", "Put back into the DNS")
	list.submit("Transfer", "key", "old-1.example").is(200).has("New registrar").lacks("Fill in")
	clerk.get("/domains?q=old-").submit("Open a case", "filter", "q=old-").submit("Show what", "id", "all-old", "type", "abuse").
		has("old-1.example", "old-2.example")

	var many []string
	for i := range 501 {
		many = append(many, fmt.Sprintf("none-%d.example", i))
	}
	all := clerk.get("/domains/lock").submit("Show what", "names", strings.Join(append(many, "old-1.example"), "\n")).has("1 is not shown here").
		submit("Download all rows").Body
	if got := strings.Count(all, ".example,"); got != 502 {
		t.Errorf("the download has %d of 502 names", got)
	}
	s.as(t, "tech-a").get("/domains").submit("Renew", "key", "old-1.example").has("old-1.example").lacks("no such")
}

func checkUndoOfPlan(t *testing.T, s *site, clerk *client) {
	result := clerk.get("/domains").submit("Delete", "key", "old-1.example", "key", "old-2.example").submit("Delete 2 names", "reason", "wrong list")
	result.follow("Show plan").has("Registration: active → deleted, can be restored")
	wantMatch(t, s.run(t, "registrar", "move", "registrar-a", "--to", "registrar-b", "--dry-run"), `^In redemption: old-1.example, old-2.example.\n\d+ domains`)
	undo := clerk.get("/audit").lacks("Nobody can").follow("Undo it").submit("Undo the changes of 2 names", "reason", "mistake").
		has("The changes of 2 names are undone.")
	wantMatch(t, s.run(t, "registrar", "move", "registrar-a", "--to", "registrar-b", "--dry-run"), `^Expired, or expiring within 30 days: old-2.example.\n`)
	clerk.get("/domains/old-2.example").has("Restored, to undo an earlier change.", "Part of plan").lacks("lapsed")
	undo.follow("Undo this plan").submit("Undo the changes of 2 names", "reason", "it was right")
	clerk.get("/domains/old-2.example").has("Deleted, to undo an earlier change.").lacks("Expired and was")
}

func checkUndoOfRegistryLock(t *testing.T, s *site, clerk *client) {
	s.delegate(t, "valued.example")
	s.run(t, "domain", "status", "valued.example", "--add", "serverUpdateProhibited,serverDeleteProhibited,serverTransferProhibited", "--reason", "by hand")
	clerk.get("/domains/valued.example").follow("Put under registry lock").submit("Put", "reason", "wrong name").has("Put under registry lock.").
		follow("Undo it").submit("Lift the registry lock permanently", "reason", "mistake").has("is lifted permanently")
	s.run(t, "clock", "advance", "3h")
	clerk.get("/domains/valued.example").has("Registry lock lifted permanently.").lacks("in force again", "Details changed")
}

func checkHistory(t *testing.T, s *site, clerk *client) {
	for _, address := range []string{"/domains/own.example?at=2026-06-01", "/domains/own.example/extract?at=2026-06-01"} {
		clerk.get(address).has("begins with its import on 16 Mar 2027", "since 26 Aug 2019")
	}
	clerk.get("/audit?object=own.example&until=2026-06-01").has("begins with its import on 16 Mar 2027")
	clerk.get("/domains/never-imported.example?at=2026-06-01").has("The history of .example begins on 16 Mar 2027")
	s.as(t, "manager-b").get("/domains/own.example?at=2026-06-01").lacks("import", "2019")

	s.run(t, "contact", "request-verification", "holder-b", "--reason", "a complaint")
	clerk.get("/contacts/holder-b").has("Verification requested.", "+ Check of the e-mail: requested").lacks("or withdrawn", "requested at")
	clerk.get("/audit?object=holder-b").has("Verification requested").lacks("or withdrawn")

	s.run(t, "import", "csv", "--domains", fileWith(t, "domains.csv", "name,sponsor,created_at,expires_at\nsold.example,registrar-a,2019-08-26,2027-08-26\n"))
	s.epp(t, "registrar-a", "update", "domain", "sold.example", "--auth", "a-code-of-more-than-Twenty-5-characters")
	s.epp(t, "registrar-b", "transfer", "request", "domain", "sold.example", "--auth", "a-code-of-more-than-Twenty-5-characters")
	s.epp(t, "registrar-a", "transfer", "approve", "domain", "sold.example")
	clerk.get("/domains/sold.example").has("Transfer approved.", "paid 10.00 EUR", "reserved 10.00 EUR").lacks("got back")
}

func checkCasePage(t *testing.T, s *site, clerk *client) {
	s.run(t, "abuse", "add", "meadow.example", "--category", "phishing", "--details", "It imitates a bank.")
	clerk.get("/abuse").follow("Open a case").submit("Open the case").follow("The case").
		follow("Write a note").submit("Keep the note", "text", "the host has answered").has("the host has answered").
		follow("Abuse report ").has("It imitates a bank.")
}

func checkErasureOfTechnicalContact(t *testing.T, s *site, clerk *client) {
	for registrar, id := range map[string]string{"registrar-a": "roe", "registrar-b": "roe-too"} {
		s.epp(t, registrar, "create", "contact", id, "--name", "Jo Roe", "--city", "Ghent", "--cc", "BE", "--email", "jo@mail.invalid")
	}
	s.epp(t, "registrar-a", "create", "domain", "roe-shop.example", "--registrant", "roe")
	s.epp(t, "registrar-a", "update", "domain", "roe-shop.example", "--add-contact", "tech:roe", "--add-contact", "admin:roe")
	s.run(t, "domain", "set", "roe-shop.example", "--admin", "holder-a", "--reason", "she has left")
	form := clerk.get("/contacts/roe").follow("Erase personal data").lacks("ROID", "--former")
	form.submit("Show what").has("roe-shop.example uses the contact as registrant and technical contact.").follow("Replace it in roe-shop").
		submit("Show what", "registrant", "holder-a", "tech", "holder-a").has("Technical contact roe holder-a").submit("Change roe-shop", "reason", "asked").
		has("+ Technical contact: holder-a")
	preview := form.submit("Show what").has("The contact roe-too of", "is not erased")
	var double string
	for _, box := range elements(preview.root, "input") {
		if attribute(box, "name") == "take" {
			double = attribute(box, "value")
		}
	}
	preview.submit("Show what", "take", double).lacks("is not erased").submit("Erase for good", "reason", "request 1").has("The erasure has begun")
	clerk.get("/contacts/roe-too").has("Gone since")

	s.run(t, "domain", "status", "roe-shop.example", "--add", "serverHold", "--reason", "the holder is ill")
	choice := clerk.get("/erasures/text").submit("Show what", "name", "roe-shop.example")
	choice.submit("Show what", "which", attribute(choice.find("option", "Reason by"), "value")).has("the holder is ill")
}

func checkCopyAsFile(t *testing.T, _ *site, clerk *client) {
	page := clerk.get("/contacts/holder-a/export").submit("Put on record").has("the registry of .example, .test held", "Jane Doe").
		has("registrar Registrar registrar-a").
		lacks("false", "T09:41", "-EXAMPLE")
	file := page.follow("Save it as a file").submit("Put on record")
	if got := file.Header.Get("Content-Disposition"); got != "attachment; filename=personal-data-holder-a.html" || !strings.Contains(file.Body, "Jane Doe") {
		t.Errorf("the file is %q: %s", got, file.Body)
	}
}

func checkLackedRoles(t *testing.T, s *site, clerk *client) {
	s.as(t, "auditor").get("/domains/meadow.example").has("You need the support role for “Change locks”")
	s.as(t, "scoped").get("/plans").has("You need the support role for all TLDs for “Undo changes”.")
	clerk.get("/domains/meadow.example").lacks("You need")
	s.as(t, "tech-a").get("/domains/meadow.example").lacks("You need") // no role makes a registrar staff
}

func checkTickAll(t *testing.T, s *site, _ *client) {
	b := s.browser(t, "support")
	b.open("/domains?contains=o")
	const tickAll = `document.querySelector("[data-tick-all]").click(); document.querySelectorAll("[name=%s]:checked").length`
	if ticked, all := evaluate[int](b, fmt.Sprintf(tickAll, "key")), evaluate[int](b, `document.querySelectorAll("[name=key]").length`); ticked != all || all < 2 {
		t.Errorf("%d of %d names are ticked", ticked, all)
	}
	b.shoot("ticked-names")
	b.click("Lock")
	b.shoot("ticked-preview")
	for _, button := range []string{"Nothing is ticked", "Lock 4 names"} {
		evaluate[int](b, fmt.Sprintf(tickAll, "_tick"))
		b.has(button)
	}
	b.enter("Why", "an order")
	b.has("Undo this plan", "old-2.example The object is being deleted already")
	b.shoot("ticked-result")
	b.click("Undo this plan")
	b.shoot("plan-undo")
	for name, address := range map[string]string{
		"timeline": "/domains/old-2.example", "replace": "/domains/meadow.example/set",
		"erasure": "/erasures/new?contact=holder-a&preview=1", "plan": "/plans/1/objects",
	} {
		b.open(address)
		b.shoot(name)
	}
	b.open("/contacts/holder-a/export")
	b.click("Put on record")
	b.shoot("copy")
	b.open("/billing")
	b.shoot("lacked-role")
}
