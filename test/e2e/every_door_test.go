package e2e

import (
	"net/http"
	"strings"
	"testing"

	"cadastre/cmd/cadastre/devcmd"
	"cadastre/internal/devcluster"
	"cadastre/test/clitest"
	"cadastre/test/devtest"
)

// TestStoryAfterATransferEveryDoorShowsTheSame: the gaining registrar learns of the contacts that stay
// with the losing one what EPP tells it, their ids, by whatever service it asks; the losing one,
// and everybody else, nothing.
func TestStoryAfterATransferEveryDoorShowsTheSame(t *testing.T) {
	t.Parallel()
	c := devtest.Start(t, program(t), "--nodes", "1")
	info, node := c.Info(), c.Node("n1")
	policy := c.MustCLI("tld", "show", "example")
	c.MustCLI("tld", "apply", "-f", clitest.TempFile(t, "stay.toml", strings.Replace(policy, "contacts_at_transfer = 'copy'", "contacts_at_transfer = 'stay'", 1)), "--yes")
	const secret = "Aa1!Aa1!Bb2?Bb2?Cc3:"
	c.MustCLI("epp", "-r", "registrar-a", "create", "contact", "jane-roe", "--name", "Jane Roe", "--street", "Secret Lane 7", "--city", "Bern", "--cc", "CH", "--email", "jane@host.invalid")
	c.MustCLI("epp", "-r", "registrar-a", "create", "domain", "moved.example", "--registrant", "jane-roe", "--auth", secret)
	handle := strings.TrimSpace(between(c.MustCLI("epp", "-r", "registrar-a", "info", "contact", "jane-roe", "--xml"), "<contact:roid>", "</contact:roid>"))
	c.MustCLI("epp", "-r", "registrar-b", "transfer", "request", "domain", "moved.example", "--auth", secret, "--period", "1y")
	c.MustCLI("epp", "-r", "registrar-a", "transfer", "approve", "domain", "moved.example")

	if r := c.CLI("epp", "-r", "registrar-b", "info", "contact", "jane-roe"); !strings.Contains(r.Stdout+r.Stderr, "2201") {
		t.Errorf("EPP tells the gaining registrar of the contact: %+v", r)
	}
	if got := c.MustCLI("epp", "-r", "registrar-b", "info", "domain", "moved.example"); !strings.Contains(got, "jane-roe") {
		t.Errorf("EPP does not tell the gaining registrar whose name it is: %s", got)
	}
	for _, who := range []struct {
		title       string
		cert        devcluster.Files
		seesHandle  bool
		statusAlone int // of the contact by itself
	}{
		{"the public", devcluster.Files{}, false, http.StatusNotFound},
		{"the losing registrar", info.Registrars[0].Files, false, http.StatusOK},
		{"the gaining registrar", info.Registrars[1].Files, true, http.StatusOK},
	} {
		for _, path := range []string{"domain/moved.example", "entity/" + handle, "entity/jane-roe", "entities?fn=jane*", "entities?handle=jane*", "domains?name=moved*"} {
			status, body, err := askRDAP(t.Context(), info, node, path, who.cert)
			if err != nil {
				t.Fatal(err)
			}
			isOwn := who.title == "the losing registrar" && strings.HasPrefix(path, "entit")
			if seen := strings.Contains(body, "Jane Roe") || strings.Contains(body, "Secret Lane") || strings.Contains(body, "jane@host.invalid"); seen != isOwn {
				t.Errorf("%s sees the person at %s: %t, want %t: %s", who.title, path, seen, isOwn, body)
			}
			if path == "domain/moved.example" && strings.Contains(body, handle) != who.seesHandle {
				t.Errorf("%s sees the handle: %t, want %t: %s", who.title, !who.seesHandle, who.seesHandle, body)
			}
			if strings.HasPrefix(path, "entity/") && status != who.statusAlone {
				t.Errorf("%s is answered %d to %s, want %d", who.title, status, path, who.statusAlone)
			}
		}
	}
	for _, line := range []string{"moved.example", "contact jane-roe", "contact " + handle} {
		answer, err := devcmd.QueryWHOIS(t.Context(), node.WHOIS, line)
		if err != nil || strings.Contains(answer, "Jane Roe") || strings.Contains(answer, "Registry Contact ID") {
			t.Errorf("port 43 answers %q with %v %s", line, err, answer)
		}
	}
}

// between returns what stands between two texts.
func between(text, begin, end string) string {
	_, text, _ = strings.Cut(text, begin)
	text, _, _ = strings.Cut(text, end)
	return text
}
