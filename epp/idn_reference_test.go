package epp

import (
	"fmt"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"cadastre/admin/idnfile"
	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
)

const (
	checkName  = `<check><domain:check><domain:name>%s.example</domain:name></domain:check></check>`
	createName = `<create><domain:create><domain:name>%s.example</domain:name><domain:authInfo><domain:pw/></domain:authInfo></domain:create></create>`
)

func referenceFile(t testing.TB, name string) string {
	t.Helper()
	text, err := os.ReadFile(filepath.Join("..", "..", "shared", "reference", "vectors", "idn", name))
	if err != nil {
		t.Skip("SKIPPED: this checkout lacks ICANN's IDN tables and labels (../shared/reference/vectors/idn)")
	}
	return string(text)
}

// offerTable makes the file the only table of .example.
func (h *harness) offerTable(t testing.TB, tag, file string) {
	t.Helper()
	table, err := idnfile.Compile(strings.NewReader(file), tag, "")
	if err != nil {
		t.Fatal(err)
	}
	for _, part := range core.IDNTableParts(tag, table.Data) {
		h.registry.operator(t, &fsmpb.Command{Body: &fsmpb.Command_IdnTableLoad{IdnTableLoad: part}})
	}
	p := testPolicy("example")
	p.CreatePriceMinor, p.RegistrantRequired, p.IdnTables, p.IdnVariantsForRegistrar = 0, false, []string{tag}, true
	h.registry.operator(t, &fsmpb.Command{Body: &fsmpb.Command_TldPut{TldPut: &fsmpb.TLDPut{Name: "example", Roid: "T1", Policy: p}}})
}

// TestReferenceLabels registers the labels of ICANN's registry tests, each followed by its variants.
func TestReferenceLabels(t *testing.T) {
	// The labels were made for a later edition than the tables of May 2022.
	differences := map[string]string{
		"xn----39tsikfb1fvg2a": "und-Jpan has no rule yet against a hyphen beside Japanese characters",
		"xn--i2e1aybd8kzgb":    "und-Khmr has no rule yet that a subscript RO comes last in its syllable",
	}
	entry := regexp.MustCompile(`(?m)^( {4,})- (?:label: )?"?([a-z0-9-]+)"?\s*$(?:\s+variantTLDAllocatability: (.*))?`)
	count := 0
	for _, tag := range strings.Fields("de is und-Arab und-Cyrl und-Deva und-Jpan und-Khmr und-Latn zh") {
		h := newHarness(t, Limits{}, io.Discard)
		h.offerTable(t, tag+"-ref", referenceFile(t, tag+".xml"))
		s := &script{t: t, h: h, clients: map[string]*client{}, frames: &frameCollector{}}
		ask := func(who, command, label string) string {
			c := s.client(who, who)
			c.send([]byte(commandFrame(fmt.Sprintf(command, label), 1)))
			return string(c.read())
		}
		for _, found := range entry.FindAllStringSubmatch(referenceFile(t, tag+".yaml"), -1) {
			count++
			isVariant, label, want := len(found[1]) > 4, found[2], strings.Contains(found[3], `"`+tag+`"`)
			isOpenToOthers := isVariant && strings.Contains(ask("b+", checkName, label), `avail="1"`)
			checked, created := ask("a+", checkName, label), ask("a+", createName, label)
			got := strings.Contains(created, `code="1000"`)
			if differs := got != want || isOpenToOthers; differs != (differences[label] != "") || got != strings.Contains(checked, `avail="1"`) {
				t.Errorf("%s: %s should be allocatable: %t; it is open to others: %t\n%s", tag, label, want, isOpenToOthers, created)
			}
		}
	}
	if count != 226 {
		t.Errorf("%d labels were read", count)
	}
}

// BenchmarkCheckByTable measures a whole EPP check on loopback. The plain table has the same ideographs
// as ICANN's Chinese one, without rules and variants.
func BenchmarkCheckByTable(b *testing.B) {
	const chinese, plain = "xn--h7k9t3h90nw6efpbn05dy4x", "U+3400..U+4DB5\nU+4E00..U+9FA5"
	for _, test := range [][3]string{{"ascii", plain, "name-to-check"}, {"plain", plain, chinese}, {"chinese", referenceFile(b, "zh.xml"), chinese}} {
		b.Run(test[0], func(b *testing.B) {
			h := newHarness(b, Limits{}, io.Discard)
			h.offerTable(b, test[0], test[1])
			c, frame := h.login(b, registrarA, passwordA), []byte(commandFrame(fmt.Sprintf(checkName, test[2]), 1))
			check := func() {
				c.send(frame)
				if answer := string(c.read()); !strings.Contains(answer, `avail="1"`) {
					b.Fatal(answer)
				}
			}
			check() // the first one compiles the table
			for b.Loop() {
				check()
			}
		})
	}
}
