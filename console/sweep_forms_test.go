package console_test

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"net/http"
	"slices"
	"strings"
	"testing"

	"golang.org/x/net/html"

	"cadastre/console"
)

// attemptsAtForm is how often the sweep fills in a form in each round.
const attemptsAtForm = 6

// typedValues are what the sweep types into fields of these names on a furnished site. The first
// value is right in most forms, and the others are right in some or in none.
func typedValues() map[string][]string {
	names := []string{
		"plain.example", "fresh.example", "ns1.unused.invalid", "unused", "meadow.example", "secret-b.test", "www.meadow.example", "My Shop",
		"plain.example\nmeadow.example\nfresh.example",
	}
	amounts := []string{"5.00", "0", "-3", "99999999999"}
	days := []string{"2027-03-15", "2027-05-01", "1999-01-01", "2099-01-01"}
	hosts := []string{"ns1.other.invalid ns2.other.invalid", "ns1 ns2", "ns1.nowhere.example", "ns1.hoster.invalid"}
	countries := []string{"BE", "UK", "ch"}
	return map[string][]string{
		"name": names, "names": names, "about": names, "id": {"NEW-1", "D2027-0113", "registrar-a", "with space"},
		"registrant": {"holder-a", "holder-b", "nobody"}, "registrar": {"registrar-a", "nobody"}, "to": {"registrar-b", "registrar-a", "nobody"},
		"ns": hosts, "addns": hosts, "servers": hosts, "old": {"ns1.hoster.invalid"}, "new": {"ns3.other.invalid", "ns1", "ns1.secret-b.test"},
		"amount": amounts, "price": amounts, "limit": amounts, "years": {"1", "10", "11"}, "days": {"30", "0"},
		"booked-on": days, "received": days, "review": days, "start": {"2027-05-01", "2020-01-01"}, "end": {"2027-05-02", "2019-01-01"},
		"cc": countries, "country": countries, "currency": {"EUR", "XXX", "USD"},
		"email": {"eva@mail.invalid", "eva", "evä@mail.invalid"}, "voice": {"+32.91234567", "12"},
		"url": {"https://hooks.invalid/a", "http://hooks.invalid/", "https://user:word@hooks.invalid/"}, "networks": {"127.0.0.0/8", "nowhere"},
		"addresses": {"10.1.2.3", "0.0.0.0"}, "contact": {"admin:holder-a", "admin:holder-b"}, "reference": {"R-2", "R-1"},
	}
}

// entriesFor returns values for the fields above a preview. The later the attempt, the more of them
// are picked carelessly. The name differs in each, since forms take names of different kinds.
func entriesFor(p *page, random *rand.Rand, attempt int) (pairs []string) {
	known := typedValues()
	for n := range p.root.Descendants() {
		name, kind := attribute(n, "name"), attribute(n, "type")
		if name == "" || kind == "hidden" || kind == "file" || !isInChange(n) {
			continue
		}
		isEmpty, isRequired := attribute(n, "value") == "" && n.FirstChild == nil, hasAttribute(n, "aria-required")
		isCareless := random.IntN(2*attemptsAtForm) < attempt
		switch values := known[name]; {
		case n.Data == "select" && isCareless:
			if options := elements(n, "option"); len(options) > 0 {
				pairs = append(pairs, name, attribute(options[random.IntN(len(options))], "value"))
			}
		case kind == "checkbox" && random.IntN(3) == 0:
			pairs = append(pairs, name, attribute(n, "value"))
		case n.Data != "input" && n.Data != "textarea", kind == "checkbox", kind == "radio":
		case name == "name" && isEmpty && !isCareless:
			pairs = append(pairs, name, values[attempt%len(values)])
		case len(values) > 0 && isCareless:
			pairs = append(pairs, name, values[random.IntN(len(values))]+strings.Repeat(" ", random.IntN(2)))
		case len(values) > 0 && isEmpty && (isRequired || name == "names" || random.IntN(2) == 0):
			pairs = append(pairs, name, values[0])
		case isEmpty && isRequired:
			pairs = append(pairs, name, "Some words")
		case isCareless && random.IntN(4) == 0:
			pairs = append(pairs, name, []string{"7", "Other words ", hostile}[random.IntN(3)])
		}
	}
	return pairs
}

func isInChange(n *html.Node) bool {
	for around := range n.Ancestors() {
		if around.Data == "form" {
			return attribute(around, "id") == "change"
		}
	}
	return false
}

// buttonNamed returns the first button of a change's form with that name, or nil.
func (p *page) buttonNamed(name string) *html.Node {
	for _, n := range elements(p.root, "button") {
		if attribute(n, "name") == name && isInChange(n) && attribute(n, "type") == "" && !hasAttribute(n, "form") {
			return n
		}
	}
	return nil
}

// previewWith fills in the form and returns its preview, with the values that it has typed.
func (p *page) previewWith(random *rand.Rand, attempt int) (*page, []string) {
	button := p.buttonNamed("")
	if button == nil {
		return p, nil
	}
	entries := entriesFor(p, random, attempt)
	return p.press(button, entries...), entries
}

// confirmation presses the button of a preview, with the required fields below it filled in.
func (p *page) confirmation(turn int) *page {
	late := []string{"reason", "A sweep"}
	for _, n := range elements(p.root, "input") {
		if name := attribute(n, "name"); isInChange(n) && hasAttribute(n, "aria-required") && attribute(n, "value") == "" && name != "reason" {
			late = append(late, name, fmt.Sprint("late-", turn))
		}
	}
	return p.press(p.buttonNamed("_do"), late...)
}

// TestStoryEveryFormKeepsItsPromise fills in every form with right and wrong values. Whatever a
// preview then offers has been tried, and its confirmation carries it out after an unrelated change.
func TestStoryEveryFormKeepsItsPromise(t *testing.T) {
	t.Parallel()
	const seed = 1
	s := furnished(t)
	s.epp(t, "registrar-a", "create", "domain", "plain.example", "--registrant", "holder-a", "--ns", "ns1.hoster.invalid")
	s.epp(t, "registrar-a", "create", "host", "ns1.unused.invalid")
	s.epp(t, "registrar-a", "create", "contact", "unused", "--name", "Una Used", "--city", "Ghent", "--cc", "BE", "--email", "una@mail.invalid")
	forms := formsOf(t, s)
	random := rand.New(rand.NewPCG(seed, 0))
	bystander := s.as(t, "manager-b")
	offered := map[string]bool{}
	turn := 0
	// The first round changes nothing, and what takes something away comes last, so that most forms
	// find their objects.
	for _, round := range []string{"look", "add", "take away"} {
		for _, form := range forms {
			opened := form.client.get(form.URL.RequestURI())
			for attempt := range attemptsAtForm {
				preview, entries := opened.previewWith(random, attempt)
				if preview.buttonNamed("_do") == nil {
					continue
				}
				offered[form.route] = true
				if round == "look" || strings.Contains(preview.Body, `class="form harmful"`) != (round == "take away") || isLeftUnconfirmed(form) {
					break
				}
				turn++
				bystander.get(fmt.Sprintf("/do/host/create?preview=1&name=ns%d.bystander.invalid", turn)).submit("Create").has("Created")
				done := preview.confirmation(turn)
				isRefused := done.Status >= http.StatusBadRequest || strings.Contains(done.Body, `<td class="st stop">`)
				if isRefused && done.URL.Path == preview.URL.Path {
					t.Errorf("%s at %s with %q: the preview has a button, and its confirmation gives %d: %.400s",
						form.person, form.URL.RequestURI(), entries, done.Status, done.Text)
				}
				opened = form.client.get(form.URL.RequestURI())
			}
		}
	}
	var never []string
	for _, r := range console.Routes() {
		if r.IsChange && !offered[r.Path] {
			never = append(never, r.Path)
		}
	}
	t.Logf("%d confirmations of %d forms. No preview of these had a button: %s", turn, len(offered), never)
	if len(never) > len(offered)/2 {
		t.Errorf("only %d forms have come to a button; give typedValues what these need: %s", len(offered), never)
	}
}

// formsOf returns a view of each form for staff, and one for a registrar's manager.
func formsOf(t *testing.T, s *site) (forms []view) {
	first := map[string]view{}
	isChange := map[string]bool{}
	for _, r := range console.Routes() {
		isChange[r.Path] = r.IsChange
	}
	for _, v := range everyPage(t, s) {
		key := v.route + " " + v.person
		if _, found := first[key]; !found && isChange[v.route] && !strings.Contains(v.URL.RequestURI(), "-b") {
			first[key] = v
		}
	}
	manager := s.as(t, "manager-a")
	for _, order := range []string{"domain/update?name=plain.example", "domain/give?name=plain.example", "domain/code?name=plain.example",
		"host/update?name=ns1.unused.invalid", "contact/update?name=unused", "contact/verify?name=unused", "contact/code?name=unused"} {
		p := manager.get("/do/" + order)
		first[p.URL.Path+" manager-a"] = view{"manager-a", p.URL.Path, p}
	}
	for _, key := range slices.Sorted(maps.Keys(first)) {
		forms = append(forms, first[key])
	}
	// Orders come before staff lock the names or suspend the registrar.
	slices.SortStableFunc(forms, func(a, b view) int { return strings.Compare(a.person, b.person) })
	return forms
}

// isLeftUnconfirmed reports whether the sweep only looks at the previews of a form.
func isLeftUnconfirmed(form view) bool {
	_, isUntried := formsWithoutTrial()[form.route]
	connectsOut := form.route == "/outbox/resume" || strings.HasSuffix(form.route, "{webhook}/test")
	needsCode := strings.HasPrefix(form.route, "/do/") && strings.HasSuffix(form.route, "/transfer")
	return isUntried || connectsOut || needsCode
}
