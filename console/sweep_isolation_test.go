package console_test

import (
	"net/http"
	"net/url"
	"slices"
	"strings"
	"testing"

	"cadastre/console"
)

// prober tries every route with identifiers that are not its person's. An answer may repeat what
// was typed, and no other secret.
type prober struct {
	*client
	person           string
	secrets, guesses []string
	// previews are the changes that it was offered.
	previews []*page
}

func checkIsolation(t *testing.T, s *site) {
	objects := []string{"registrar-b", "secret-b.test", "ns1.secret-b.test", "holder-b", "reseller-b", "test"}
	guesses := slices.Concat(objects, []string{"manager-b", "CASE-B", "10.9.8.7", "secret", "Bert", "ns1.hoster.invalid", "shop.test", "1", "2027-03", "SECRET-B.TEST."})
	secrets := []string{"secret-b", "holder-b", "reseller-b", "manager-b", "bert hidden", "bert@", "turku", "10.9.8.7", "case-b", "kept-in-test"}
	state := func() (changes string) {
		for i, kind := range []string{"registrar", "domain", "host", "contact", "org", "tld"} { // an object of another kind may have the same name
			changes += s.run(t, "audit", "--kind", kind, "--object", objects[i])
		}
		return changes
	}
	before := state()
	probers := []*prober{
		{client: s.as(t, "manager-a"), person: "manager-a", guesses: guesses, secrets: append([]string{"registrar-b"}, secrets...)},
		{client: s.as(t, "scoped"), person: "scoped", guesses: guesses, secrets: append([]string{"shop.test", "nic.test"}, secrets...)},
	}
	for _, p := range probers {
		for _, v := range crawl(t, s.as(t, p.person), p.person) {
			p.check(v.page, "")
		}
		for _, r := range console.Routes() {
			if !r.IsPublic && !strings.HasPrefix(r.Path, "/test/") { // those take no identifier, and start processes
				p.probe(r)
			}
		}
	}
	for _, p := range probers { // last, because they make objects of their own with the names of secrets
		for _, preview := range p.previews {
			for _, button := range elements(preview.root, "button") {
				if attribute(button, "name") == "_do" {
					preview.press(button, "reason", "a try")
				}
			}
		}
	}
	if after := state(); after != before {
		t.Errorf("what is another's has changed from\n%s\nto\n%s", before, after)
	}
}

func (p *prober) check(answer *page, typed string) *page {
	body := strings.ToLower(answer.Body + answer.Header.Get("Content-Disposition"))
	for _, secret := range p.secrets {
		if at := strings.Index(body, secret); at >= 0 && !strings.Contains(strings.ToLower(typed), secret) {
			p.t.Errorf("%s learns %q at %s: %s", p.person, secret, answer.URL.RequestURI(), body[max(0, at-60):min(len(body), at+60)])
			break
		}
	}
	if typed != "" && strings.Contains(body, `name="_do"`) && strings.Contains(answer.Text, typed) {
		p.previews = append(p.previews, answer)
	}
	return answer
}

func (p *prober) probe(r console.Route) {
	own := strings.NewReplacer("{registrar}", "registrar-a", "{tld}", "example", "{month}", "2027-03", "{verb}", "reject").Replace(r.Path)
	try := func(path string, query url.Values, typed string) *page {
		if r.IsList {
			p.check(p.get(path+".csv?"+query.Encode()), typed)
			p.check(p.get(path+".json?"+query.Encode()), typed)
		}
		if r.HasPost {
			return p.check(p.post(path, query), typed)
		}
		return p.check(p.get(path+"?"+query.Encode()), typed)
	}
	for _, guess := range p.guesses {
		if wildcard.MatchString(r.Path) {
			answer := try(fillPath(r.Path, guess), nil, guess)
			isSecret := slices.ContainsFunc(p.secrets, func(secret string) bool { return strings.Contains(guess, secret) })
			if isSecret && answer.Status == http.StatusOK {
				p.t.Errorf("%s opens %s: %s", p.person, answer.URL.Path, answer.Text)
			}
		}
		if own != r.Path && wildcard.MatchString(own) {
			try(fillPath(own, guess), nil, guess)
		}
	}
	own = fillPath(own, "meadow.example")
	first := p.get(own)
	if first.Status == http.StatusForbidden {
		return
	}
	for _, name := range parametersOf(first) {
		for _, guess := range p.guesses {
			try(own, url.Values{name: {guess}}, guess)
		}
	}
	try(own, url.Values{"person": {"manager-b"}, "of": {"registrar-b"}, "registrar": {"registrar-a", "registrar-b"}, "tld": {"example", "test"}}, "manager-b registrar-b")
}

// parametersOf returns the names of a page's fields, and those that pages take without showing a
// field.
func parametersOf(p *page) []string {
	names := []string{"q", "name", "key", "registrar", "tld", "after"}
	for n := range p.root.Descendants() {
		if name := attribute(n, "name"); name != "" && name[0] != '_' && n.Data != "meta" && !slices.Contains(names, name) {
			names = append(names, name)
		}
	}
	return names
}
