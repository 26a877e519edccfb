package console_test

import (
	"net/url"
	"os"
	"os/exec"
	"strings"
	"sync"
	"testing"

	"cadastre/internal/devcluster"
)

// atOnce returns the texts of the answers to more requests than a rate of one a second lets through
// or wait.
func atOnce(request func() *page) string {
	texts := make([]string, 24)
	var all sync.WaitGroup
	for i := range texts {
		all.Go(func() { texts[i] = request().Text })
	}
	all.Wait()
	return strings.Join(texts, "\n")
}

func TestStoryOrdersObeyRates(t *testing.T) {
	t.Parallel()
	s := newSite(t, 1)
	s.run(t, "registrar", "set", "registrar-a", "--query-rate", "1", "--transform-rate", "1")
	a, b := s.as(t, "tech-a"), s.as(t, "manager-b")
	holdsAll(t, atOnce(func() *page { return a.get("/do/domain/renew?preview=1&name=meadow.example") }),
		"Renew meadow.example for", "more than 1 query commands a second")
	holdsAll(t, atOnce(func() *page { return a.post("/registrars/registrar-a/messages/1", url.Values{}) }), "more than 1 transform commands a second")
	if texts := atOnce(func() *page { return b.get("/do/domain/renew?preview=1&name=secret-b.test").is(200) }); strings.Contains(texts, "a second") {
		t.Errorf("another registrar is refused: %s", texts)
	}
	a.get("/registrars/registrar-a/commands").has("commands a second", "tech-a")
	a.order("domain/renew", "name", "meadow.example").submit("Renew").has("Renewed meadow.example")
}

func TestStoryOrdersOnANodeWithoutEPP(t *testing.T) {
	t.Parallel()
	s := newSite(t, 1, "--replicas", "1")
	node := s.info.Nodes[1]
	config, err := os.ReadFile(node.Config)
	must(t, err)
	must(t, s.KillNode(t.Context(), node.ID))
	must(t, os.WriteFile(node.Config, []byte(strings.Replace(string(config), node.EPP, "", 1)), 0o600))
	binary, err := shared.binary()
	must(t, err)
	server := exec.CommandContext(t.Context(), binary, "server", "--config", node.Config) // dev would wait for its EPP
	must(t, server.Start())
	t.Cleanup(func() { _ = server.Wait() })
	eventually(t, "the node is back", func() bool {
		_, err := s.Run(t.Context(), "domain", "list", "--dev", s.Dir(), "--node", node.ID)
		return err == nil
	})
	if out, err := s.Run(t.Context(), "epp", "--dev", s.Dir(), "--node", node.ID, "poll"); err == nil {
		t.Fatalf("the node still speaks EPP: %s", out)
	}
	a := s.as(t, "tech-a")
	a.origin = s.origin(1, devcluster.PortConsoleCert)
	a.order("domain/create", "name", "quiet.example", "registrant", "holder-a").submit("Register").has("Registered quiet.example")
	holdsAll(t, s.epp(t, "registrar-a", "info", "domain", "quiet.example", "--node", s.info.Nodes[0].ID), "holder-a")
	a.order("contact/transfer", "name", "holder-b").submit("Request", "code", "a wrong guess").is(422)
	other := s.as(t, "tech-a")
	eventually(t, "the other node learns of the refusal", func() bool {
		return strings.Contains(other.get("/registrars/registrar-a/commands").Text, "tech-a "+node.ID)
	})
	a.get("/test").submit("Start one").has("It is 16 Mar 2027")
}

func TestStoryRegistryStopsPeopleAtEveryDoor(t *testing.T) {
	t.Parallel()
	s := newSite(t, 1)
	m, files := s.as(t, "manager-a"), s.filesOf("manager-a")
	deletion := m.order("domain/delete", "name", "meadow.example")
	s.run(t, "domain", "lock", "meadow.example", "--reason", "contract")
	deletion.submit("Delete").has("serverDeleteProhibited")
	for _, state := range []string{"suspended", "disabled", "active"} {
		s.run(t, "registrar", "set", "registrar-a", "--state", state)
		mayRead := state != "disabled"
		if p := m.get("/domains"); strings.Contains(p.Text, "meadow.example") != mayRead {
			t.Errorf("%s, in the console: %s", state, p.Text)
		}
		for _, line := range []string{"domain list", "registrar ledger registrar-a"} {
			out, err := s.Run(t.Context(), append(strings.Fields(line), "--addr", s.info.Nodes[0].Admin, "--ca", s.info.CA, "--cert", files.Certificate, "--key", files.Key)...)
			if strings.Contains(out, "meadow.example") != mayRead || (err != nil && !strings.Contains(err.Error(), "the registrar is disabled")) {
				t.Errorf("%s, %s: %s, %v", state, line, out, err)
			}
		}
	}
}
