package console_test

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"net/http"
	"regexp"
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
		"from": {"2027-09-01", "1999-01-01"}, "until": {"2027-10-01", "2027-08-01"}, "class": {"gold", "No Class"},
		"create_price": amounts, "renew_price": amounts, "restore_price": amounts,
	}
}

// entriesFor returns values for the fields above a preview. The later the attempt, the more of them
// are picked carelessly. The name differs in each, since forms take names of different kinds.
func entriesFor(p *page, known map[string][]string, random *rand.Rand, attempt int) (pairs []string) {
	for n := range p.root.Descendants() {
		name, kind := attribute(n, "name"), attribute(n, "type")
		if name == "" || kind == "hidden" || kind == "file" || !isInChange(n) {
			continue
		}
		isEmpty, isRequired := attribute(n, "value") == "" && n.FirstChild == nil, hasAttribute(n, "aria-required")
		isCareless := random.IntN(2*attemptsAtForm) < attempt
		switch values := known[name]; {
		case n.Data == "select" && (isCareless || isRequired && attempt%2 == 0):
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
		case len(values) > 0 && isEmpty && (isRequired || name == "names" || name == "request" || random.IntN(2) == 0):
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
func (p *page) previewWith(known map[string][]string, random *rand.Rand, attempt int) (*page, []string) {
	button := p.buttonNamed("")
	if button == nil {
		return p, nil
	}
	entries := entriesFor(p, known, random, attempt)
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
// preview then offers, its confirmation carries out, also after an unrelated change.
func TestStoryEveryFormKeepsItsPromise(t *testing.T) {
	t.Parallel()
	s := furnished(t)
	s.epp(t, "registrar-a", "create", "domain", "plain.example", "--registrant", "holder-a", "--ns", "ns1.hoster.invalid")
	s.epp(t, "registrar-a", "create", "host", "ns1.unused.invalid")
	s.epp(t, "registrar-a", "create", "contact", "unused", "--name", "Una Used", "--city", "Ghent", "--cc", "BE", "--email", "una@mail.invalid")
	sweep(t, s, formsOf(t, s), typedValues())
}

// TestStoryFormsOfTheDeskKeepTheirPromise does the same for the forms that need direct customers.
func TestStoryFormsOfTheDeskKeepTheirPromise(t *testing.T) {
	t.Parallel()
	s := newSite(t, 1)
	s.run(t, "registrar", "create", "house", "--house", "--tld", "example")
	s.billCustomers(t)
	var references []string
	for _, id := range []string{"baker", "florist", "garage"} {
		s.run(t, "house", "create", "contact", id, "--name", id, "--city", "Bern", "--cc", "CH", "--email", id+"@mail.test")
		s.run(t, "house", "create", "domain", id+".example", "--registrant", id)
		references = append(references, regexp.MustCompile(`RF\d{18}`).FindString(s.run(t, "billing", "request", id+".example")))
	}
	table := "date,amount,currency,text\n2027-03-10,9.00,EUR,one\n2027-03-10,30.00,EUR,two\n2027-03-10,7.00,EUR,three\n"
	s.run(t, "billing", "import", fileWith(t, "bank.csv", table), "--opening", "0", "--closing", "46.00")
	known := typedValues()
	known["name"] = []string{"fresh.example", "baker.example", "florist.example", "second.example", "meadow.example", "www.baker.example"}
	known["names"], known["registrant"] = known["name"][1:], []string{"baker", "holder-a", "nobody"}
	known["request"] = append(references, "garage.example", "nobody.example")
	known["from"], known["into"] = []string{"3", "1", "9"}, []string{"2", "1"}
	known["shares"] = []string{references[0] + " = 2.00", references[1] + " = 500", "nobody.example = 1"}
	var forms []view
	operator := s.as(t, "operator")
	for _, address := range []string{
		"/billing/requests/pay", "/billing/requests/repay", "/billing/requests/waive", "/billing/divide?key=3", "/billing/assign?key=1",
		"/billing/assign?key=2", "/billing/unassign?key=2", "/billing/dismiss?key=3", "/billing/requests/cancel", "/billing/requests/new",
		"/do/domain/new?person=Eva&city=Bern&cc=CH&email=eva@mail.test", "/do/domain/create", "/do/domain/renew", "/do/contact/update?name=baker",
		"/do/domain/give?name=garage.example&person=Eva&city=Bern&cc=CH&email=eva@mail.test", "/billing/customer/join", "/do/domain/delete",
		"/domains/transfer?names=meadow.example&to=house",
	} {
		p := operator.get(address)
		forms = append(forms, view{"operator", p.URL.Path, p})
	}
	sweep(t, s, forms, known)
}

// sweep fills in each form several times, and confirms what its previews offer.
func sweep(t *testing.T, s *site, forms []view, known map[string][]string) {
	const seed = 1
	random := rand.New(rand.NewPCG(seed, 0))
	bystander := s.as(t, "manager-b")
	offered := map[string]bool{}
	turn := 0
	// What takes something away comes last, so that most forms find their objects.
	for _, isHarmful := range []bool{false, true} {
		for _, form := range forms {
			opened := form.client.get(form.URL.RequestURI())
			for attempt := range attemptsAtForm {
				preview, entries := opened.previewWith(known, random, attempt)
				isOffered := preview.buttonNamed("_do") != nil
				offered[form.route] = offered[form.route] || isOffered
				if !isOffered {
					continue
				}
				if strings.Contains(preview.Body, `class="form harmful"`) != isHarmful || isLeftUnconfirmed(form) {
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
	never := slices.DeleteFunc(slices.Sorted(maps.Keys(offered)), func(route string) bool { return offered[route] })
	t.Logf("%d confirmations. Of %d forms, these never had a button: %s", turn, len(offered), never)
	if len(never) > len(offered)/2 {
		t.Error("most forms were refused every time: give them values that are right")
	}
}

// formsOf returns a view of each form for staff, and one for a registrar's manager.
func formsOf(t *testing.T, s *site) (forms []view) {
	first := map[string]view{}
	isChange := map[string]bool{}
	for _, r := range console.Routes() {
		isChange[r.Path] = r.IsChange
	}
	for _, v := range crawlAll(t, s) {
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
