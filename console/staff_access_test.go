package console_test

import (
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"cadastre/internal/devcluster"
	"cadastre/test/smtptest"
)

func mailedInvitation(t *testing.T, relay *smtptest.Server, address string) (link string) {
	eventually(t, "the invitation is mailed", func() bool {
		for _, m := range relay.Take() {
			if slices.Contains(m.To, address) && strings.Contains(m.Body, "You are invited") {
				link = httpsLink.FindString(m.Body)
			}
		}
		return link != ""
	})
	return link
}

// newDevice returns a browser that is not logged in, and can keep passkeys.
func (s *site) newDevice(t *testing.T) *browser {
	b := s.browser(t, "")
	b.call("WebAuthn.enable", params{})
	b.call("WebAuthn.addVirtualAuthenticator", params{"options": params{
		"protocol": "ctap2", "transport": "internal", "hasResidentKey": true,
		"hasUserVerification": true, "isUserVerified": true,
	}})
	return b
}

func (b *browser) acceptInvitation(link string) {
	b.open(link)
	b.has("ann, you are invited to work in the registry's console")
	b.click("Accept the invitation")
	b.enter("Name of the device", "Laptop")
	b.has("The passkey is added")
}

func (b *browser) isShutOut() {
	b.open("/me")
	b.click("Log in with a passkey")
	b.has("The passkey was not accepted")
}

// useToken creates a token for the person, and calls the API with it.
func (s *site) useToken(t *testing.T, person, label string) {
	created := s.run(t, "api", "token", "create", "--person", person, "--label", label)
	request, err := http.NewRequestWithContext(t.Context(), http.MethodGet, s.origin(0, devcluster.PortAPI)+"/v1/me", nil)
	must(t, err)
	request.Header.Set("Authorization", "Bearer "+regexp.MustCompile(`cadastre_[\w-]+`).FindString(created))
	response, err := s.newClient(t, devcluster.PortAPI).http.Do(request)
	must(t, err)
	must(t, response.Body.Close())
}

func TestStoryClerkFromInvitationToLeaving(t *testing.T) {
	t.Parallel()
	needPrograms(t, "chromium")
	relay := smtptest.Start(t)
	s := newSite(t, 1)
	s.sendMailTo(t, relay)
	s.addPerson(t, "petra", "--role", "support")
	admin := s.as(t, "operator")
	admin.get("/people").follow("Invite a colleague").
		submit(showChanges, "name", "Ann", "email", "ann@nic.test", "role", "support").
		submit("Invite ann", "reason", "new clerk").has("mailed to ann@nic.test", "open invitation")
	link := mailedInvitation(t, relay, "ann@nic.test")
	lost := s.newDevice(t)
	lost.acceptInvitation(link)
	s.newClient(t, devcluster.PortConsole).post(link, nil).is(http.StatusForbidden).has("was used before")

	rules := filepath.Join(t.TempDir(), "rules.toml")
	must(t, os.WriteFile(rules, []byte(`second_person = ["hold"]`), 0o600))
	s.run(t, "approval", "rules", "-f", rules)
	out, err := s.Run(t.Context(), "person", "invite", "ann", "--email", "lee@nic.test", "--dev", s.Dir())
	if !strings.Contains(fmt.Sprint(out, err), "approval approve 1") {
		t.Fatalf("the invitation does not wait: %s, %v", out, err)
	}
	if shown := s.run(t, "approval", "list"); !strings.Contains(shown, "invite ann at lee@nic.test") {
		t.Errorf("the approver is not shown the address:\n%s", shown)
	}
	petra := s.as(t, "petra")
	petra.get("/approvals/1").has("Invite ann at lee@nic.test").follow("Approve").submit("Approve", "reason", "known")
	b := s.newDevice(t)
	b.acceptInvitation(mailedInvitation(t, relay, "lee@nic.test"))
	lost.isShutOut()
	if shown := s.run(t, "mail", "show", "staff:ann"); !strings.Contains(shown, "lee@nic.test") {
		t.Errorf("her notices do not follow her:\n%s", shown)
	}
	_, err = s.Run(t.Context(), "person", "invite", "ann", "--email", "b@nic.test", "--role", "finance", "--dev", s.Dir())
	if !strings.Contains(fmt.Sprint(err), "on the staff already") {
		t.Errorf("a second Ann got %v", err)
	}
	admin.get("/people/show?person=ann").follow("Send an invitation").
		submit(showChanges, "email", "lee@nic.test").has("Mailed to lee@nic.test").lacks("--role")
	b.open("/login?next=/me")
	b.click("Log in with a passkey")
	b.has("Works for the registry as support")

	s.useToken(t, "petra", "nightly")
	admin.get("/people/shut-out?person=petra").has("A program uses the token “nightly” of petra")
	for _, name := range []string{"ann", "petra"} {
		admin.get("/people/show?person="+name).follow("Shut out").
			submit("Shut out "+name, "reason", "left").has(name + " is shut out")
	}
	b.isShutOut()
	petra.get("/me").has("Log in").lacks("Works for the registry")
	admin.get("/people/show?person=petra").has("Has no roles")
}
