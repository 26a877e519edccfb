package epp

import (
	"fmt"
	"math/big"
	"slices"
	"strconv"
	"strings"
	"testing"
)

// textRule is a simple type of the schemas: a built-in type and the facets that narrow it.
type textRule struct {
	base                   string
	enumerations, patterns []string
	bounds                 map[string]string // minLength, maxLength, length, minInclusive, maxInclusive
	members                []*textRule       // of a union
}

func (s *schemaSet) simpleType(n *schemaNode) *textRule {
	definition := n.kids[0]
	if definition.kind == "annotation" {
		definition = n.kids[1]
	}
	if definition.kind == "union" {
		union := &textRule{}
		for name := range strings.FieldsSeq(definition.attrs["memberTypes"]) {
			union.members = append(union.members, s.contentOfType(definition.document.resolve(name)).text)
		}
		return union
	}
	rule := *s.contentOfType(definition.document.resolve(definition.attrs["base"])).text
	bounds := map[string]string{}
	for kind, value := range rule.bounds {
		bounds[kind] = value
	}
	rule.bounds = bounds
	var enumerations []string
	for _, facet := range definition.kids {
		switch value := facet.attrs["value"]; facet.kind {
		case "enumeration":
			enumerations = append(enumerations, value)
		case "pattern":
			rule.patterns = append(slices.Clone(rule.patterns), value)
		case "annotation":
		default:
			rule.bounds[facet.kind] = value
		}
	}
	if enumerations != nil {
		rule.enumerations = enumerations
	}
	return &rule
}

// textSample is a value and the facet that it breaks, none if it is valid.
type textSample struct{ value, breaks string }

// samples returns values on both sides of every facet, a valid one first.
func (r *textRule) samples(t *testing.T) []textSample {
	t.Helper()
	switch {
	case len(r.members) > 0:
		return r.unionSamples(t)
	case len(r.enumerations) > 0:
		var out []textSample
		for _, value := range r.enumerations {
			out = append(out, textSample{value: value})
		}
		out = append(out, textSample{r.enumerations[0] + "x", "enumeration"}, textSample{strings.ToUpper(r.enumerations[0]) + "-", "enumeration"})
		if !slices.Contains(r.enumerations, "") {
			out = append(out, textSample{"", "enumeration"})
		}
		return out
	case len(r.patterns) > 0:
		known := patternSamples()[r.patterns[0]]
		if known == nil {
			t.Fatalf("no samples for the pattern %s", r.patterns[0])
		}
		return known
	}
	if low, high, is := r.numbers(); is {
		return r.numberSamples(low, high)
	}
	out := r.baseSamples(t)
	if len(r.bounds) == 0 {
		return out
	}
	if r.base == "base64Binary" {
		return append(out, textSample{"", "minLength"})
	}
	return r.lengthSamples(t)
}

func (r *textRule) unionSamples(t *testing.T) []textSample {
	var out []textSample
	valid := map[string]bool{}
	for _, member := range r.members {
		for _, sample := range member.samples(t) {
			valid[sample.value] = valid[sample.value] || sample.breaks == ""
			out = append(out, sample)
		}
	}
	out = slices.DeleteFunc(out, func(s textSample) bool { return s.breaks != "" && valid[s.value] })
	slices.SortStableFunc(out, func(a, b textSample) int { return strings.Compare(a.breaks, b.breaks) })
	return out
}

func (r *textRule) lengthSamples(t *testing.T) []textSample {
	length := func(facet string, otherwise int) int {
		value, given := r.bounds[facet]
		if !given {
			return otherwise
		}
		n, err := strconv.Atoi(value)
		if err != nil {
			t.Fatal(err)
		}
		return n
	}
	exact := length("length", -1)
	if exact >= 0 {
		return []textSample{{value: strings.Repeat("x", exact)}, {strings.Repeat("x", exact+1), "length"}}
	}
	var out []textSample
	low, high := length("minLength", 0), length("maxLength", -1)
	if high >= 0 {
		out = append(out, textSample{value: strings.Repeat("x", high)}, textSample{value: strings.Repeat("\u00e9", high)}, textSample{strings.Repeat("x", high+1), "maxLength"})
	}
	out = append(out, textSample{value: strings.Repeat("y", low)})
	if low > 0 {
		out = append(out, textSample{strings.Repeat("y", low-1), "minLength"})
	}
	return out
}

// numbers returns the bounds of a numeric type; an empty one is none.
func (r *textRule) numbers() (low, high string, is bool) {
	builtin := map[string][2]string{
		"int": {"-2147483648", "2147483647"}, "integer": {}, "decimal": {}, "nonNegativeInteger": {"0", ""}, "unsignedByte": {"0", "255"},
		"unsignedShort": {"0", "65535"}, "unsignedLong": {"0", "18446744073709551615"},
	}
	limits, is := builtin[r.base]
	low, high = limits[0], limits[1]
	if value := r.bounds["minInclusive"]; value != "" {
		low = value
	}
	if value := r.bounds["maxInclusive"]; value != "" {
		high = value
	}
	return low, high, is
}

func (r *textRule) numberSamples(low, high string) []textSample {
	beyond := func(limit string, by int64) string {
		n, _ := new(big.Int).SetString(limit, 10)
		return n.Add(n, big.NewInt(by)).String()
	}
	var out []textSample
	if high != "" {
		out = append(out, textSample{value: high}, textSample{beyond(high, 1), "maxInclusive"})
	}
	if low != "" {
		out = append(out, textSample{value: low}, textSample{beyond(low, -1), "minInclusive"})
	}
	if low == "" && high == "" {
		out = append(out, textSample{value: "-7"}, textSample{value: "12"})
	}
	out = append(out, textSample{"x", "type"}, textSample{"", "type"}, textSample{"1e1", "type"})
	if r.base == "decimal" {
		return out
	}
	return append(out, textSample{"1.0", "type"})
}

func (r *textRule) baseSamples(t *testing.T) []textSample {
	t.Helper()
	valid := map[string][]string{
		"string": {"a b", "", " <&> "}, "normalizedString": {"a b", "", "\u00fc"}, "token": {"a b", "", "\u00fc"}, "language": {"en", "fr-CA"}, "boolean": {"true", "false", "1", "0"},
		"dateTime": {"2026-01-15T00:00:00Z", "2026-01-15T00:00:00.25+01:00", "2026-01-15T00:00:00"}, "date": {"2026-01-15", "2024-02-29"}, "duration": {"P1M13D", "PT0S"},
		"anyURI": {"https://a.example/b?c#d", ""}, "hexBinary": {"0aBC", ""}, "base64Binary": {"AQ==", "AQAB"}, "NMTOKEN": {"name", "1"}, "ID": {"x1"},
	}[r.base]
	if valid == nil {
		t.Fatalf("no samples for the type %s", r.base)
	}
	broken := map[string][]string{
		"language": {"e1", "englishlong", ""}, "boolean": {"yes", "TRUE", ""}, "dateTime": {"2026-01-15", "2026-13-01T00:00:00Z", ""}, "date": {"2026-02-30", "15.1.2026", ""},
		"duration": {"P", "1D", ""}, "anyURI": {"%zz"}, "hexBinary": {"0", "xy"}, "base64Binary": {"AQ="}, "NMTOKEN": {"a b", ""}, "ID": {"1x", ""},
	}[r.base]
	var out []textSample
	for _, value := range valid {
		out = append(out, textSample{value: value})
	}
	for _, value := range broken {
		out = append(out, textSample{value, "type"})
	}
	return out
}

// patternSamples are values for every pattern of the schemas, with the lengths that stand beside it.
func patternSamples() map[string][]textSample {
	digits := "12345678901234"
	return map[string][]textSample{
		`(\+[0-9]{1,3}\.[0-9]{1,14})?`: {{value: "+1." + digits}, {value: "+123.4"}, {value: ""}, {"+1.", "pattern"}, {"1.2", "pattern"}, {"+1234.5", "pattern"}, {"+12." + digits, "maxLength"}},
		`(\w|_){1,80}-\w{1,8}`: {{value: "A-B"}, {value: strings.Repeat("A", 80) + "-12345678"}, {value: "\u00e9_-1"}, {"A", "pattern"}, {"-B", "pattern"}, {"A-", "pattern"},
			{strings.Repeat("A", 81) + "-B", "pattern"}, {"A-123456789", "pattern"}},
		`[A-Z]{3}`:                   {{value: "EUR"}, {"eur", "pattern"}, {"EURO", "pattern"}, {"", "pattern"}},
		`A|[A-Z][A-Z0-9\-]*[A-Z0-9]`: {{value: "DELEG"}, {value: "A"}, {value: "X-1"}, {"B", "pattern"}, {"ns", "pattern"}, {"A-", "pattern"}},
		`\d+-\d+`:                    {{value: "00052013734689731373468973-65535"}, {"1", "pattern"}, {"1-x", "pattern"}},
		`[a-zA-Z0-9]([a-zA-Z0-9\-]*[a-zA-Z0-9])?`: {{value: "a"}, {value: strings.Repeat("a", 63)}, {"-a", "pattern"}, {"a-", "pattern"}, {"", "minLength"}, {strings.Repeat("a", 64), "maxLength"}},
	}
}

func (s textSample) String() string { return fmt.Sprintf("%q (%s)", s.value, s.breaks) }
