package console_test

import "testing"

func TestStorySecretCaseIsKeptFromTheRegistrar(t *testing.T) {
	t.Parallel()
	s := newSite(t, 1)
	s.delegate(t, "sealed.example")
	s.run(t, "case", "open", "SEALED-9", "--type", "court", "--name", "sealed.example", "--secret", "--reason", "covert order")
	s.run(t, "case", "act", "SEALED-9", "lock", "--reason", "covert order")
	s.run(t, "domain", "set", "sealed.example", "--ns", "ns1.police.invalid", "--case-id", "SEALED-9", "--reason", "covert order")
	s.run(t, "domain", "status", "sealed.example", "--add", "serverHold", "--case-type", "custom", "--case-id", "SEALED-9", "--reason", "covert order")
	for _, address := range []string{"/domains/sealed.example", "/audit?object=sealed.example", "/audit.csv?object=sealed.example"} {
		s.as(t, "support").get(address).has("covert order")
		s.as(t, "manager-a").get(address).is(200).lacks("covert order", "SEALED-9")
	}
}

func TestStoryCaseIsOpenedAsItWasTyped(t *testing.T) {
	t.Parallel()
	const id = "RB 2027/RFC 12"
	s := newSite(t, 1)
	clerk := s.as(t, "support")
	form := clerk.get("/cases/-/open")
	form.submit(showChanges, "id", id, "names", "meadow.example").has("Choose the type of the new case")
	form.submit(showChanges, "id", id, "names", "meadow.example", "type", "court", "secret", "true").
		has("Type none Court order", "Registrars none Are not told").submit("Open the case", "reason", "order").has("Case "+id+" is open.", "Court order, secret")
	s.run(t, "case", "close", id, "--reason", "ended", "--yes")
	form.submit(showChanges, "id", id, "names", "meadow.example").has("The case “" + id + "” is closed")

	const reason = "Want it off, see docs/brief.md --urgent (RFC 12)"
	s.askSecondFor(t, "'hold'")
	clerk.get("/domains/meadow.example").follow("Take out").submit("Take", "reason", reason)
	s.as(t, "operator").get("/approvals/1/approve").has("proposed it: "+reason).submit("Approve", "reason", "seen").lacks("no longer be decided")
	s.as(t, "auditor").get("/cluster").has("You need the keeper role for “Add a node”")
	s.as(t, "auditor").get("/registrars/registrar-a").has("You need the finance role for “Billing details”")
}

func TestStoryNamesAndMeasuresLeaveACase(t *testing.T) {
	t.Parallel()
	s := newSite(t, 1)
	s.run(t, "case", "open", "C1", "--type", "abuse", "--name", "meadow.example,secret-b.test", "--reason", "report")
	s.run(t, "case", "act", "C1", "lock", "--reason", "report")
	s.run(t, "case", "act", "C1", "hold", "--reason", "report", "--yes")
	c := s.as(t, "support")
	c.get("/cases/C1").follow("Undo an action").submit("Show what", "measure", "hold").has("cadastre case release C1 hold").
		submit("Put the names back into the DNS", "reason", "cleaned").has("2 names. Locked.")
	c.get("/cases/C1/release").submit("Show what", "names", "other.example").has("other.example is not in the case")
	c.get("/domains/meadow.example").follow("Release from the case").has("Free of the case").submit("Release 1 name", "reason", "innocent").has("1 name. Locked.")
	c.get("/domains/meadow.example").has("No locks")
	c.get("/audit").has("Released from a case or its action")
	c.get("/domains/secret-b.test").has("Cannot be changed")
}

// TestStoryStaffRestoreAndRenew starts from a year of 10.00 that ends on 16 March 2028.
func TestStoryStaffRestoreAndRenew(t *testing.T) {
	t.Parallel()
	s := newSite(t, 1)
	s.run(t, "clock", "advance", "10d")
	s.run(t, "domain", "delete", "meadow.example", "--reason", "error")
	c := s.as(t, "support")
	c.get("/domains/meadow.example").follow("Restore it").has("Restored; paid until 16 Mar 2028").submit("Restore meadow", "reason", "appeal").
		has("Restored by staff").follow("Renew for its registrar").submit("Show what", "years", "2").has("16 Mar 2030", "20.00", "--years 2").
		submit("Renew meadow", "reason", "panel").has("Renewed by staff", "16 Mar 2030")
	c.get("/domains/meadow.example/restore").has("the name is not being deleted")
	s.as(t, "manager-a").get("/domains/meadow.example/renew").is(403)
}
