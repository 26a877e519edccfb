package console_test

import "testing"

// TestPreviewKnowsOfACasesHold: the column "Before" is read from the name.
func TestPreviewKnowsOfACasesHold(t *testing.T) {
	s := sample(t)
	s.delegate(t, "held-twice.example")
	c := s.as(t, "support")
	const hold = "/domains/held-twice.example/status?add=serverHold"
	c.get(hold).has("Taken out of the DNS No Yes")
	s.run(t, "case", "open", "AB-twice", "--type", "abuse", "--name", "held-twice.example", "--reason", "report")
	s.run(t, "case", "act", "AB-twice", "hold", "--yes", "--reason", "confirmed")
	c.get(hold).has("Yes, by a case or the registry lock", "it stays out when the case closes").lacks("stop working")
	s.run(t, "case", "close", "AB-twice", "--reason", "done")
}

// TestStoryAccountSeesWhatIsComing: a name that another registrar takes before it expires is no coming
// renewal, and removing the last network must be asked for.
func TestStoryAccountSeesWhatIsComing(t *testing.T) {
	t.Parallel()
	s := newSite(t, 1)
	const code = "Xk3!p9Qz-Lm27vB#r8Tw"
	s.run(t, "epp", "create", "domain", "leaving.example")
	s.run(t, "clock", "advance", "70d")
	s.run(t, "epp", "update", "domain", "leaving.example", "--auth", code)
	const renewals = "/registrars/registrar-a/renewals?before=2030-01-01"
	s.as(t, "manager-a").get(renewals).has("leaving.example")
	s.as(t, "manager-b").order("domain/transfer", "name", "leaving.example").submit("Request", "code", code).has("Asked for")
	s.as(t, "manager-a").get(renewals).lacks("leaving.example")

	s.run(t, "registrar", "set", "registrar-a", "--source", "127.0.0.0/8")
	const networks = "/registrars/registrar-a/access/networks?preview=1&networks="
	s.as(t, "manager-a").get(networks).has("Give a network").lacks("Change the networks")
	s.as(t, "manager-a").get(networks + "anywhere").has("--anywhere").submit("Change the networks").has("The networks are changed")
}
