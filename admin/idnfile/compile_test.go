package idnfile_test

import (
	"fmt"
	"math/rand/v2"
	"regexp"
	"strings"
	"testing"
	"time"

	"cadastre/admin/idnfile"
	"cadastre/registry/idn"
)

const letters = `<range first-cp="0061" last-cp="007A"/>`

// lgr returns a file in which cp='é' stands for cp="00E9".
func lgr(data, rules string) string {
	file := `<lgr xmlns="urn:ietf:params:xml:ns:lgr-1.0"><meta><version>2</version><language>x-test</language></meta><data>` + data + `</data><rules>` + rules + `</rules></lgr>`
	return regexp.MustCompile(`'[^']*'`).ReplaceAllStringFunc(file, func(quoted string) string {
		return `"` + strings.Trim(fmt.Sprintf("%04X", []rune(strings.Trim(quoted, "'"))), "[]") + `"`
	})
}

func setOf(t testing.TB, file string, others ...*idn.Table) *idn.Set {
	t.Helper()
	table, err := idnfile.Compile(strings.NewReader(file), "x-test", "")
	if err != nil {
		t.Fatalf("%v in %s", err, file)
	}
	set, err := idn.NewSet(append(others, table.Table))
	if err != nil {
		t.Fatal(err)
	}
	return set
}

// only returns rules that allow the labels which the operators match as a whole.
func only(operators string) string {
	return `<rule name="whole"><start/>` + operators + `<end/></rule><action disp="invalid" not-match="whole"/>`
}

type labelCase struct{ name, file, allowed, refused string }

func labelCases() []labelCase {
	const (
		ab, bc = `<class>0061 0062</class>`, `<class>0062-0063</class>`
		afterA = `<rule name="r"><look-behind><char cp='a'/></look-behind><anchor/></rule>`
		mixed  = letters + `<char cp='ж' tag="x y"/><char cp="0301"/><char cp="0621"/><char cp="0627"/><char cp="0628" tag="y"/><char cp="0673"/>`
	)
	class := func(operator, allowed, refused string) labelCase {
		return labelCase{operator, lgr(mixed, only(operator)), allowed, refused}
	}
	return []labelCase{
		{"plain", "\uFEFF# Version: 1\r\nU+00E1  # á\r\n\r\nU+0061..U+0063\nU+00FD-U+00FE\nU+00F0 LATIN SMALL LETTER ETH", "ábc þýð", "ád é"},
		{"repertoire", lgr(letters+`<char cp='é'/>`, ""), "aéz", "è a1"},
		{"sequence", lgr(letters+`<char cp='l·l'/>`, ""), "al·la", "a·l l· l·l·l"},
		{"shorter entry", lgr(letters+`<char cp='éb' when="r"/><char cp='é'/>`, afterA), "aéb céb", "è"},
		{"when", lgr(letters+`<char cp='é' when="r"/>`, afterA), "aé baéaé", "é aébé aéé"},
		{"not-when", lgr(letters+`<range first-cp='è' last-cp='é' not-when="r"/>`, afterA), "é bèa", "aé éaè"},
		{"look-ahead", lgr(letters+`<char cp='éé' when="r"/>`, `<rule name="r"><anchor/><look-ahead><any/><end/></look-ahead></rule>`), "ééa", "éé ééab"},
		{"context without anchor", lgr(letters+`<char cp='é' when="r"/>`, `<rule name="r"><char cp='xy'/></rule>`), "éaxy xyé", "éx"},
		{"order of actions", lgr(letters, `<rule name="r"><char cp='a'/></rule><action disp="activated" match="r"/><action disp="blocked"/>`), "bab", "b"},
		{"out of repertoire", lgr(letters+`<char cp='é'><var cp='é' type="out"/></char>`, `<action disp="invalid" any-variant="out"/>`), "a", "aé"},
		{"references", lgr(letters, `<class name="c">0061</class><rule name="r"><class by-ref="c"/><any/></rule>`+only(`<rule by-ref="r" count="2"/>`)), "axay", "ax axby"},
		class(`<any count="63"/>`, strings.Repeat("a", 63), strings.Repeat("a", 62)+" "+strings.Repeat("a", 64)),
		class(`<union>`+ab+bc+`</union>`, "a b c", "d"),
		class(`<intersection>`+ab+bc+`</intersection>`, "b", "a c"),
		class(`<difference>`+ab+bc+`</difference>`, "a", "b c"),
		class(`<symmetric-difference>`+ab+bc+`</symmetric-difference>`, "a c", "b d"),
		class(`<complement>`+bc+`</complement>`, "a d ж", "b c"),
		class(`<class from-tag="y"/>`, "ж \u0628", "a \u0627"),
		class(`<class property="gc:Mn"/>`, "\u0301", "a"),
		class(`<class property="sc:Cyrl"/>`, "ж", "a"),
		class(`<class property="ccc:230"/>`, "\u0301", "a"),
		class(`<class property="bc:AL"/>`, "\u0627", "ж"),
		class(`<class property="jt:D"/>`, "\u0628", "\u0627 a"),
		class(`<class property="jt:R"/>`, "\u0627", "\u0621 \u0628"),
		class(`<class property="Dep:Y"/>`, "\u0673", "a"),
	}
}

func TestLabels(t *testing.T) {
	for _, test := range labelCases() {
		set := setOf(t, test.file)
		for want, labels := range map[bool]string{true: test.allowed, false: test.refused} {
			for label := range strings.FieldsSeq(labels) {
				if _, got := set.Deduce(label); got != want {
					t.Errorf("%s: %q is allowed: %t", test.name, label, got)
				}
			}
		}
	}
}

func TestRulesMatchLikeRegularExpressions(t *testing.T) {
	random := rand.New(rand.NewPCG(7940, 1))
	var draw func(depth int) (operator, pattern string)
	draw = func(depth int) (string, string) {
		counts := [][2]string{{"1", ""}, {"1", ""}, {"2", "{2}"}, {"0:2", "{0,2}"}, {"2:3", "{2,3}"}, {"0+", "*"}, {"2+", "{2,}"}}
		count := counts[random.IntN(len(counts)-depth/2*2)]
		if depth == 0 {
			leaf := [][2]string{{"any", "."}, {`char cp='a'`, "a"}, {`char cp='ba'`, "(ba)"}}[random.IntN(3)]
			return fmt.Sprintf(`<%s count=%q/>`, leaf[0], count[0]), leaf[1] + count[1]
		}
		first, firstPattern := draw(depth - 1)
		second, secondPattern := draw(0)
		kind := [][2]string{{"rule", ""}, {"choice", "|"}}[random.IntN(2)]
		return fmt.Sprintf(`<%s count=%q>%s%s</%[1]s>`, kind[0], count[0], first, second), "(" + firstPattern + kind[1] + secondPattern + ")" + count[1]
	}
	for range 200 {
		operator, pattern := draw(random.IntN(3))
		table, err := idnfile.Compile(strings.NewReader(lgr(letters, only(operator))), "", "")
		if err != nil {
			if !strings.Contains(err.Error(), "counts within counts") {
				t.Fatal(err)
			}
			continue
		}
		expression := regexp.MustCompile("^" + pattern + "$")
		for n := 2; n < 128; n++ {
			label := strings.NewReplacer("0", "a", "1", "b").Replace(fmt.Sprintf("%b", n)[1:])
			if err := table.Check(label); (err == nil) != expression.MatchString(label) {
				t.Fatalf("%s against %s: %v", label, pattern, err)
			}
		}
	}
}

func TestVariants(t *testing.T) {
	const (
		typed = letters + `<char cp='á'><var cp='à' type="t"/><var cp='â' type="u"/></char><char cp='à'><var cp='á' type="blocked"/></char><char cp='â'/>` +
			`<char cp='é'><var cp='é' type="t"/></char>`
		otherwise = `<action disp="blocked"/>`
		atEnd     = `<rule name="r"><anchor/><look-ahead><end/></look-ahead></rule>`
	)
	for _, test := range []struct{ name, data, rules, original, allocatable, blocked, unrelated string }{
		{"default actions", typed, "", "áà", "àà âà", "áá àá", "áa"},
		{"any", typed, `<action disp="blocked" any-variant="u"/>`, "áá", "àá àà", "àâ", ""},
		{"all", typed, `<action disp="allocatable" all-variants="t"/>` + otherwise, "ááx", "àáx ààx", "àâx", ""},
		{"only", typed, `<action disp="allocatable" only-variants="t"/>` + otherwise, "ááé", "ààé", "àáé àâé", ""},
		{"rule on the variant", typed, `<rule name="r"><char cp='àâ'/></rule><action disp="invalid" match="r"/>`, "áá", "âà", "àâ", ""},
		{"sequence", letters + `<char cp='ß'><var cp='ss'/></char>`, "", "ßs", "sss", "sß", "ss"},
		{"context", `<char cp='σ'><var cp='ς' when="r"/></char><char cp='ς'/>`, atEnd, "σσ", "σς", "ςσ", ""},
		{"null", letters + `<char cp='é'><var cp=""/></char><char cp=""><var cp='é' type="invalid"/></char>`, "", "aéb", "ab", "abé", "b"},
		{"switched off", letters + `<char cp='é'><var cp='e' when="r"/></char>`, `<rule name="r"><start/><end/></rule>`, "é", "", "", "e"},
		{"overlap", letters + `<char cp='é'/><char cp='áé'><var cp='xx'/></char><char cp='éú'><var cp='yy'/></char><char cp='á'/><char cp='ú'/>`, "", "áéú", "xxú áyy", "", "xxyy"},
		{"3 to the 63rd", typed, "", strings.Repeat("á", 63), strings.Repeat("àâá", 21), "", ""},
	} {
		set := setOf(t, lgr(test.data, test.rules))
		for want, labels := range map[[2]bool]string{{true, true}: test.allocatable, {true, false}: test.blocked, {}: test.unrelated} {
			for label := range strings.FieldsSeq(labels) {
				got := [2]bool{set.Key(label) == set.Key(test.original), set.Allocates(test.original, label, "x-test")}
				if got != want || (want[0] && !set.MayHaveVariants(set.Key(label))) {
					t.Errorf("%s: %s is a variant, and allocatable: %v", test.name, label, got)
				}
			}
		}
	}
}

func TestVariantsJoinThoseOfABuiltinTable(t *testing.T) {
	german, _ := idn.Builtin("de")
	set := setOf(t, lgr(letters+`<char cp='β'><var cp='ß' type="blocked"/></char>`, ""), german)
	if set.Key("maβe") != "masse" || !set.Allocates("maße", "masse", "de") || set.Allocates("maße", "maβe", "de") || set.MayHaveVariants("mär") {
		t.Errorf("the key is %s, or a disposition is wrong", set.Key("maβe"))
	}
}

func TestWorkForALabelIsBounded(t *testing.T) {
	rule := `<rule name="r"><choice>` + strings.Repeat(`<class>0061</class>`, 1000) + `</choice></rule>`
	if err := setOf(t, lgr(`<char cp='a' when="r"/>`, rule)).BrokenRule(strings.Repeat("a", 63)); !strings.Contains(fmt.Sprint(err), "steps") {
		t.Errorf("got %v", err)
	}
}

func TestRefusals(t *testing.T) {
	var chain strings.Builder
	for i := range 20 {
		fmt.Fprintf(&chain, `<rule name="r%d"><rule by-ref="r%d"/></rule>`, i+1, i)
	}
	for _, test := range [][2]string{
		{"", "no code points"},
		{"U+0061\n00E1", `line 2, "00E1": want a code point`},
		{"U+00DF|U+0073", "has no variants"},
		{"U+00E1 U+0061", "one code point or range"},
		{"U+0061 .. 007A", "range without spaces"},
		{"U+0061 -007A", "range without spaces"},
		{"U+0041", "U+0041 is not allowed"},
		{"U+0061\nU+0061", "U+0061 twice"},
		{"U+0062..U+0061", "ends before"},
		{strings.Repeat("#", 17<<20), "at most 16 MiB"},
		{strings.Repeat("U+4E00..U+9FA5\n", 1000), "at most 100000 code points"},
		{"<lgr/>", "namespace"},
		{"<lgr", "not well-formed"},
		{`<!DOCTYPE lgr [<!ENTITY a "b">]>` + lgr(letters, ""), "document type"},
		{lgr(`<glyph/>`, ""), "<glyph>: RFC 7940 has no such element"},
		{lgr(`<char cp='a' unless="r"/>`, ""), "no attribute unless"},
		{lgr(`<char/>`, ""), "cp is missing"},
		{lgr(`0061`, ""), "no place for the text"},
		{lgr(`<char cp='a' when="r"/>`, ""), `"r" is not defined`},
		{lgr(`<char cp='a' when="r" not-when="r"/>`, ""), "exclude each other"},
		{lgr(`<char cp='l'><var cp='1'/></char>`, ""), "ASCII labels"},
		{lgr(`<char cp='ö'><var cp='o'/><var cp='oe'/></char>`, ""), "ASCII labels"},
		{lgr(`<char cp='áéá'><var cp='éáé'/></char>`, ""), "without end"},
		{lgr(letters, `<action disp="review"/>`), `"review" is unknown`},
		{lgr(letters, `<rule name="r"><rule by-ref="r"/></rule>`), "not defined"},
		{lgr(letters, `<rule name="r"/><rule name="r"/>`), "no other has"},
		{lgr(letters, `<rule name="r"><look-ahead/></rule>`), "one <anchor>"},
		{lgr(letters, `<rule name="r"><anchor/></rule><action disp="invalid" match="r"/>`), "for when and not-when"},
		{lgr(letters, only(`<class property="InSC:Virama"/>`)), "not supported"},
		{lgr(letters, only(`<union/>`)), "two or more"},
		{lgr(letters, only(`<any count="3:2"/>`)), "count"},
		{lgr(letters, only(strings.Repeat("<rule>", 10_000))), "more than 16 deep"},
		{lgr(letters, `<rule name="r0"/>`+chain.String()), "more than 16 deep"},
		{lgr(letters, only(strings.Repeat("<any/>", 5000))), "at most 4096 elements"},
		{lgr(letters, only(`<rule count="0+"><rule count="0+"><any count="0+"/></rule></rule>`)), "counts within counts"},
	} {
		began := time.Now()
		_, err := idnfile.Compile(strings.NewReader(test[0]), "x", "")
		if took := time.Since(began); !strings.Contains(fmt.Sprint(err), test[1]) || took > 20*time.Second {
			t.Errorf("want %q, got %v after %v", test[1], err, took)
		}
	}
}

// FuzzCompile takes its input both as a file and as a compiled table, which any operator can send.
func FuzzCompile(f *testing.F) {
	for _, test := range append(labelCases(), labelCase{file: lgr(letters+`<char cp='ß'><var cp='ss' type="t"/></char>`, ""), allowed: "aß"}) {
		table, err := idnfile.Compile(strings.NewReader(test.file), "x", "")
		if err != nil {
			f.Fatal(err)
		}
		f.Add(test.file, strings.Fields(test.allowed)[0], "ass")
		f.Add(table.Data, strings.Fields(test.allowed)[0], "ass")
	}
	f.Fuzz(func(t *testing.T, data, label, variant string) {
		if compiled, err := idnfile.Compile(strings.NewReader(data), "x", ""); err == nil {
			data = compiled.Data
		}
		table, err := idn.ParseRuleset(data)
		if err != nil {
			return
		}
		set, err := idn.NewSet([]*idn.Table{table})
		if err != nil || set.Key("plain-ascii-1") != "plain-ascii-1" {
			t.Fatalf("an accepted table cannot be used, or changes the key of an ASCII label: %v", err)
		}
		if set.Allocates(label, variant) && variant != "" && set.Key(label) != set.Key(variant) {
			t.Errorf("%q and its variant %q have different keys", label, variant)
		}
	})
}

// In ICANN's Myanmar table the letter WA is a variant of "o", and the digit zero one of "0". They are
// variants of each other only in labels that have nothing else.
func TestVariantsInAContextJoinNoASCIILabels(t *testing.T) {
	set := setOf(t, lgr(`<char cp='0'><var cp='၀'/></char><char cp='o'><var cp='ဝ'/></char><char cp='က'/>
		<char cp='ဝ'><var cp='o'/><var cp='၀' when="circles"/></char><char cp='၀'><var cp='0'/><var cp='ဝ' when="circles"/></char>`,
		`<rule name="circles"><start/><class count="1+">101D 1040</class><end/></rule>`))
	if set.Key("ကဝ") != set.Key("ကo") || set.Key("က၀") != set.Key("က0") || set.Key("ကဝ") == set.Key("က၀") {
		t.Errorf("the keys are %q and %q", set.Key("ကဝ"), set.Key("က၀"))
	}
	for label, isOffered := range map[string]bool{"ကဝ": true, "က၀": true, "ဝဝ": false, "ဝ၀": false} {
		if _, found := set.Deduce(label); found != isOffered {
			t.Errorf("%s is offered: %t, want %t", label, found, isOffered)
		}
	}
}
