package console_test

import (
	"strings"
	"testing"
)

const asksAboutDS = "brings a new name server or address to the signed name"

func (s *site) registerSigned(t *testing.T, name string) {
	t.Helper()
	s.epp(t, "registrar-a", "create", "domain", name, "--registrant", "holder-a", "--ns", "ns1.hoster.invalid", "--ds", "4711 13 2 "+strings.Repeat("ab", 32))
}

func TestFormsAskAboutTheDSRecordsOfANameThatLosesItsServers(t *testing.T) {
	s := sample(t)
	for name, form := range map[string]struct {
		person, path, choice, button string
		entries                      []string
	}{
		"ds-staff.example": {"operator", "/domains/ds-staff.example/set", "former-ds", "Change ds-staff", []string{"ns", "ns.new.invalid"}},
		"ds-plan.example":  {"operator", "/domains/set", "ds", "Change 1 name", []string{"names", "ds-plan.example", "ns", "ns.new.invalid"}},
		"ds-one.example":   {"tech-a", "/do/domain/update?name=ds-one.example", "former-ds", "Change ds-one", []string{"ns", "ns.new.invalid"}},
		"ds-many.example": {"tech-a", "/do/domain/change", "former-ds", "Change ds-many",
			[]string{"name", "ds-many.example", "addns", "ns.new.invalid", "removens", "ns1.hoster.invalid"}},
	} {
		s.registerSigned(t, name)
		asked := s.as(t, form.person).get(form.path).submit("Show", form.entries...).has(asksAboutDS + " " + name).lacks(form.button)
		asked.submit("Show", form.choice, "keep").has(form.button).lacks(asksAboutDS)
		asked.submit("Show", form.choice, "remove").submit(form.button, "reason", "a new provider")
		if info := s.epp(t, "registrar-a", "info", "domain", name); strings.Contains(info, "4711 13 2") || !strings.Contains(info, "ns.new.invalid") {
			t.Errorf("%s:\n%s", form.path, info)
		}
	}
}

func TestFormOfAHostAsksAboutTheDSRecordsOfItsName(t *testing.T) {
	s := sample(t)
	s.registerSigned(t, "ds-host.example")
	s.epp(t, "registrar-a", "create", "host", "ns.ds-host.example", "--ip", "185.12.5.1")
	const path = "/do/host/update?name=ns.ds-host.example"
	s.as(t, "tech-a").get(path).submit("Show", "addresses", "185.99.7.1").lacks(asksAboutDS)
	s.epp(t, "registrar-a", "update", "domain", "ds-host.example", "--add-ns", "ns.ds-host.example")
	s.as(t, "tech-a").get(path).submit("Show", "new", "ns.provider.invalid", "addresses", "").has(asksAboutDS + " ds-host.example")
	asked := s.as(t, "tech-a").get(path).submit("Show", "addresses", "185.99.7.1").has(asksAboutDS + " ds-host.example")
	asked.submit("Show", "former-ds", "keep").lacks(asksAboutDS).submit("Change ns.ds-host")
	if info := s.epp(t, "registrar-a", "info", "host", "ns.ds-host.example"); !strings.Contains(info, "185.99.7.1") {
		t.Errorf("the host is:\n%s", info)
	}
}

func TestStoryQuestionAboutDSRecordsInTheBrowser(t *testing.T) {
	s := sample(t)
	s.registerSigned(t, "ds-shown.example")
	for person, path := range map[string]string{
		"support": "/domains/ds-shown.example/set?", "tech-a": "/do/domain/update?name=ds-shown.example&", "operator": "/domains/set?names=ds-shown.example&",
	} {
		b := s.browser(t, person)
		b.open(path + "ns=ns.new.invalid&preview=1")
		b.has(asksAboutDS)
		b.shoot("ds-choice-" + person)
	}
}
