package epp

import (
	"crypto/sha256"
	"fmt"
	"io"
	"math/rand/v2"
	"regexp"
	"slices"
	"strings"
	"testing"

	"cadastre/epp/eppxml"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/registry/idn"
)

// TestCheckAndCreateAgree draws policies, lists and names. A name can be created exactly if a check
// with the same token calls it available, and the two give the same reason.
func TestCheckAndCreateAgree(t *testing.T) {
	const token = "opens-reserved-labels"
	refusals := map[string]string{
		"":                             `code="1000"`,
		"In use":                       `code="2302"`,
		"Variant of a registered name": `(?s)code="2302".*variant`,
		"Reserved name":                `(?s)code="2306".*reserved`,
		"Blocked name":                 `(?s)code="2306".*blocked`,
		"Label too short for this TLD": `(?s)code="2306".*at least`,
		"Label too long for this TLD":  `(?s)code="2306".*at most`,
		"Label of digits only":         `(?s)code="2306".*only of digits`,
	}
	random := rand.New(rand.NewPCG(35, 2))
	draw := func(most int, parts ...string) (text string) {
		for range 1 + random.IntN(most) {
			text += parts[random.IntN(len(parts))]
		}
		return text
	}
	entry := func() string { return strings.ReplaceAll(draw(3, "a", "s", "1", "?", "*a", "s*"), "**", "*") }
	h := newHarness(t, Limits{}, io.Discard)
	s := &script{t: t, h: h, clients: map[string]*client{}, frames: &frameCollector{}}
	sum := sha256.Sum256([]byte(token))
	h.registry.operator(t, &fsmpb.Command{Body: &fsmpb.Command_AllocationTokenCreate{AllocationTokenCreate: &fsmpb.AllocationTokenCreate{
		TokenSha256: sum[:], Tld: "example", UnlocksReserved: true, Unlimited: true,
	}}})
	seen, reasonOf := map[string]int{}, regexp.MustCompile(`<domain:reason>(.*)</domain:reason>|$`)
	for range 25 {
		p := testPolicy("example")
		p.CreatePriceMinor, p.RegistrantRequired, p.IdnTables, p.ReservedLabels = 0, false, []string{"und-Latn"}, []string{entry()}
		p.MinLabelLength, p.MaxLabelLength, p.RefuseDigitsOnly = uint32(random.IntN(4)), uint32(random.IntN(2)*4), random.IntN(2) == 0
		listed := []string{entry()}
		h.registry.operator(t, &fsmpb.Command{Body: &fsmpb.Command_TldPut{TldPut: &fsmpb.TLDPut{Name: "example", Roid: "T1", Policy: p}}})
		h.registry.operator(t, &fsmpb.Command{Body: &fsmpb.Command_ReservedLoad{ReservedLoad: &fsmpb.ReservedLoad{Tld: "example", Labels: listed, Class: uint32(random.IntN(3))}}})
		for range 16 {
			name, err := idn.ASCII(draw(4, "a", "s", "ss", "ß", "1", "12") + ".example")
			if err != nil {
				t.Fatal(err)
			}
			extension := ""
			if random.IntN(3) == 0 {
				extension = "<extension><allocationToken:allocationToken>" + token + "</allocationToken:allocationToken></extension>"
			}
			ask := func(command string) string {
				c := s.client("a+", "a+")
				c.send([]byte(commandFrame(fmt.Sprintf(command, name)+extension, 1)))
				return string(c.read())
			}
			checked := ask(`<check><domain:check><domain:name>%s</domain:name></domain:check></check>`)
			created := ask(`<create><domain:create><domain:name>%s</domain:name><domain:authInfo><domain:pw/></domain:authInfo></domain:create></create>`)
			reason := reasonOf.FindStringSubmatch(checked)[1]
			want, isKnown := refusals[reason]
			if seen[reason]++; !isKnown || strings.Contains(checked, `avail="1"`) != (reason == "") || !regexp.MustCompile(want).MatchString(created) {
				t.Fatalf("%s under %v and %v:\n%s\n%s", name, p, listed, checked, created)
			}
		}
		h.registry.operator(t, &fsmpb.Command{Body: &fsmpb.Command_ReservedRemove{ReservedRemove: &fsmpb.ReservedRemove{Tld: "example", Labels: listed}}})
	}
	if len(seen) != len(refusals) {
		t.Errorf("not every outcome occurred: %v", seen)
	}
}

// TestGreetingOffersTheRegistrantExtensionWhereItIsUsed: ICANN's tests refuse a greeting with it.
func TestGreetingOffersTheRegistrantExtensionWhereItIsUsed(t *testing.T) {
	h := newHarness(t, Limits{}, io.Discard)
	for _, test := range []struct {
		change    func(*fsmpb.TLDPolicy)
		isOffered bool
	}{
		{func(p *fsmpb.TLDPolicy) { p.OfferRegistrantExtension = true }, true},
		{func(p *fsmpb.TLDPolicy) { p.RegistrantCountries = []string{"CH"} }, false},
		{func(p *fsmpb.TLDPolicy) { p.RegistrantKinds = []string{string(registry.ContactPerson)} }, true},
		{func(p *fsmpb.TLDPolicy) { p.RequireRegistrantId = true }, true},
		{func(*fsmpb.TLDPolicy) {}, false},
	} {
		p := testPolicy("example")
		test.change(p)
		h.registry.operator(t, &fsmpb.Command{Body: &fsmpb.Command_TldPut{TldPut: &fsmpb.TLDPut{Name: "example", Roid: "T1", Policy: p}}})
		greeting, err := eppxml.ParseGreeting(h.server.greeting())
		if err != nil || slices.Contains(greeting.ExtURIs, eppxml.NSRegistrant) != test.isOffered {
			t.Errorf("under %v the greeting is %+v, %v", p, greeting, err)
		}
	}
}
