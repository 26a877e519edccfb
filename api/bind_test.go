package api

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/netip"
	"net/url"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"

	"cadastre/query/listing"
	"cadastre/registry"
)

type sampleInput struct {
	Name  registry.DomainName `path:"name"`
	All   bool                `query:"all"`
	Kinds []string            `query:"kind" enum:"a,b"`
	paging
	Amount  amount          `json:"amount"`
	Note    *string         `json:"note,omitempty" max:"3"`
	Servers []NameServer    `json:"servers,omitempty" max:"1"`
	Years   uint32          `json:"years,omitempty" max:"10"`
	Others  []DomainContact `json:"others,omitempty"`
}

func bindSample(query, body string) (*sampleInput, error) {
	r, in := &http.Request{URL: &url.URL{RawQuery: query}}, &sampleInput{}
	r.SetPathValue("name", "Bücher.example")
	object, err := parseObject([]byte(body))
	if err != nil {
		return nil, err
	}
	return in, bindRequest(r, object, reflect.ValueOf(in).Elem())
}

func TestInputIsRead(t *testing.T) {
	got, err := bindSample("all=true&kind=b&kind=a&limit=7&after=", `{"amount": "-1.5", "note": "", "others": [], "servers": [{"name": "ns.example", "addresses": ["::1"]}]}`)
	want := &sampleInput{
		Name: "xn--bcher-kva.example", All: true, Kinds: []string{"b", "a"}, paging: paging{Limit: 7}, Amount: amount{"-1.5"},
		Note: new(""), Others: []DomainContact{},
		Servers: []NameServer{{Name: "ns.example", Addresses: []netip.Addr{netip.IPv6Loopback()}}},
	}
	if err != nil || !reflect.DeepEqual(got, want) {
		t.Errorf("%+v, %v\nwant %+v", got, err, want)
	}
}

func TestBadInputNamesItsField(t *testing.T) {
	const good = `{"amount": "1"}`
	for _, test := range []struct{ query, body, field string }{
		{"", `{}`, "amount"},
		{"", `{"amount": 1}`, "amount"},
		{"", `{"amount": "1.0001"}`, "amount"},
		{"", `{"amount": "1", "amount": "2"}`, "amount"},
		{"", `{"Amount": "1"}`, "Amount"},
		{"", `{"amount": "1", "name": "x.example"}`, "name"},
		{"", `{"amount": "1", "note": null}`, "note"},
		{"", `{"amount": "1", "note": "four"}`, "note"},
		{"", `{"amount": "1", "note": "a\nb"}`, "note"},
		{"", `{"amount": "1", "years": 11}`, "years"},
		{"", `{"amount": "1", "years": -1}`, "years"},
		{"", `{"amount": "1", "years": "1"}`, "years"},
		{"", `{"amount": "1", "servers": [{}, {}]}`, "servers"},
		{"", `{"amount": "1", "servers": [{"name": "a b"}]}`, "servers[0].name"},
		{"", `{"amount": "1", "servers": [{"name": "a.example", "addresses": [""]}]}`, "servers[0].addresses[0]"},
		{"", `{"amount": "1", "others": [{"role": "boss", "id": "abc"}]}`, "others[0].role"},
		{"", `[]`, ""},
		{"", good + good, ""},
		{"", "{\"amount\": \"\xff\"}", ""},
		{"", strings.Repeat("[", 20) + strings.Repeat("]", 20), ""},
		{"al=true", good, "al"},
		{"all=yes", good, "all"},
		{"all=true&all=false", good, "all"},
		{"kind=", good, "kind[0]"},
		{"limit=1001", good, "limit"},
	} {
		_, err := bindSample(test.query, test.body)
		if err == nil || problemOf(err).Status != http.StatusBadRequest || problemOf(err).Field != test.field {
			t.Errorf("?%s %s: %v; want status 400 for %q", test.query, test.body, err, test.field)
		}
	}
}

func FuzzBind(f *testing.F) {
	f.Add("all=true&limit=1", `{"amount": "1", "servers": [{"name": "a.example", "addresses": ["::1"]}], "years": 1}`)
	f.Fuzz(func(t *testing.T, query, body string) {
		if _, err := bindSample(query, body); err != nil && problemOf(err).Status != http.StatusBadRequest {
			t.Errorf("%v is not answered with status 400", err)
		}
	})
}

func TestSchemaAllowsLineBreaksWhereTheyAreRead(t *testing.T) {
	for _, hasLines := range []bool{false, true} {
		schema := textSchema(reflect.TypeFor[string](), rules{hasLines: hasLines}, true)
		pattern := regexp.MustCompile(fmt.Sprint(schema["pattern"]))
		if pattern.MatchString("one\r\n\ttwo") != hasLines || pattern.MatchString("one\x00") || !pattern.MatchString("one") {
			t.Errorf("with lines %t, the pattern is %s", hasLines, pattern)
		}
	}
}

func TestRoutesFitTheirTypes(t *testing.T) {
	if _, err := OpenAPI(); err != nil {
		t.Error(err)
	}
	New(Config{}) // panics if two patterns conflict
	ids := map[string]bool{}
	for _, r := range routes() {
		if ids[r.id] {
			t.Errorf("two routes have the id %s", r.id)
		}
		ids[r.id] = true
		wildcards := converted(membersIn(r.input, inPath), func(m member) string { return "{" + m.name + "}" })
		if inPattern := regexp.MustCompile(`\{\w+\}`).FindAllString(r.path, -1); !slices.Equal(wildcards, inPattern) {
			t.Errorf("%s reads %v from %s", r.id, wildcards, r.path)
		}
		if hasBody := len(membersIn(r.input, inBody)) > 0; hasBody && (r.method == http.MethodGet || r.method == http.MethodDelete) {
			t.Errorf("%s takes a body with %s", r.id, r.method)
		}
		if (r.output == reflect.TypeFor[File]()) != (r.contentType != "") {
			t.Errorf("%s: a file, and only a file, needs its content type", r.id)
		}
		for _, m := range membersOf(r.input) {
			var example any = parameter{m.Tag.Get("example")}
			if m.Type.Kind() == reflect.Slice && m.place == inBody {
				_ = json.Unmarshal([]byte(m.Tag.Get("example")), &example) // bind reports what is left
			}
			if err := bind(example, reflect.New(m.Type).Elem(), m.rules(), m.name); err != nil && m.Tag.Get("example") != "" {
				t.Errorf("%s refuses its own example: %v", r.id, err)
			}
		}
	}
}

// TestInputsOfferWhatTheRegistryHas keeps lists in tags from falling behind.
func TestInputsOfferWhatTheRegistryHas(t *testing.T) {
	for kind, input := range map[registry.ObjectKind]any{registry.KindDomain: domainFilter{}, registry.KindHost: registrarFilter{}, registry.KindContact: listContactsInput{}} {
		for _, p := range listing.Parameters(kind) {
			if !slices.ContainsFunc(membersOf(reflect.TypeOf(input)), func(m member) bool { return m.name == p.Name }) {
				t.Errorf("the list of %ss lacks the filter %s", kind, p.Name)
			}
		}
	}
	for _, m := range membersOf(reflect.TypeFor[reportCheckInput]()) {
		want := map[string][]string{"fields": texts(registry.CheckedFields()), "method": registry.CheckMethods()}[m.name]
		if !slices.Equal(m.rules().enum, want) {
			t.Errorf("%s takes %v, want %v", m.name, m.rules().enum, want)
		}
	}
}

func TestOneCallerCannotUseUpTheNode(t *testing.T) {
	status := func(_ func(), err error) int {
		if err == nil {
			return http.StatusOK
		}
		return problemOf(err).Status
	}
	l := newLimits(1000)
	var leave func()
	for i := range maxRequestsOfParty {
		leave, _ = l.enter(&registry.Person{Registrar: "a", Name: fmt.Sprint(i)})
	}
	colleague, other := &registry.Person{Registrar: "a", Name: "x"}, &registry.Person{Registrar: "b", Name: "x"}
	if got := [2]int{status(l.enter(colleague)), status(l.enter(other))}; got != [2]int{http.StatusTooManyRequests, http.StatusOK} {
		t.Errorf("a colleague and another registrar get %v", got)
	}
	if leave(); status(l.enter(colleague)) != http.StatusOK {
		t.Error("a request that has ended keeps its place")
	}
	for i := range maxRequests {
		_, _ = l.enter(&registry.Person{Registrar: registry.RegistrarID(fmt.Sprint("r", i)), Name: "x"})
	}
	if got := [2]int{status(l.enter(other)), status(l.enter(&registry.Person{Name: "ann"}))}; got[0] == http.StatusOK || got[1] != http.StatusOK {
		t.Errorf("at a node that registrars have filled, a registrar and a member of staff get %v", got)
	}
	l = newLimits(1)
	admitted := 0
	for range 2 * burstSeconds {
		if status(l.enter(other)) == http.StatusOK {
			admitted++
		}
	}
	if admitted < burstSeconds || admitted == 2*burstSeconds {
		t.Errorf("%d requests at once are admitted at a rate of one a second, want about %d", admitted, burstSeconds)
	}
}
