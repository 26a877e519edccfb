package typed

import (
	_ "embed" // for the numbering plans
	"regexp"
	"slices"
	"strconv"
	"strings"

	"cadastre/registry"
)

// planTable has a line for each country. TestNumberingPlans writes it, and describes its columns.
//
//go:embed numbering_plans.txt
var planTable string

// numberingPlan says how the numbers of a country are dialled.
type numberingPlan struct {
	country, code string
	// abroad, trunk and number are regular expressions for the prefix of calls abroad, for that of
	// calls within the country, and for a number without either. rewrite, if any, replaces trunk.
	abroad, trunk, rewrite, number string
	lengths                        []string
	// needsTrunk is set if a number without the trunk prefix may lack its area code too.
	needsTrunk bool
}

// Phones reads telephone numbers, and keeps the numbering plans that it has prepared for that. The
// zero value is ready. It is not safe for concurrent use.
type Phones struct {
	plans    []numberingPlan
	patterns map[string]*regexp.Regexp
}

func (p *Phones) prepare() {
	if p.plans != nil {
		return
	}
	p.patterns = map[string]*regexp.Regexp{}
	for line := range strings.Lines(planTable) {
		if line[0] != '#' {
			c := strings.Split(strings.TrimSuffix(line, "\n"), "\t")
			p.plans = append(p.plans, numberingPlan{
				country: c[0], code: c[1], abroad: c[2], trunk: c[3], rewrite: c[4], needsTrunk: c[5] == "true", lengths: strings.Split(c[6], ","), number: c[7],
			})
		}
	}
}

// beginning returns an expression that matches at the beginning of a text.
func (p *Phones) beginning(pattern string) *regexp.Regexp {
	if p.patterns[pattern] == nil {
		p.patterns[pattern] = regexp.MustCompile("^(?:" + pattern + ")")
	}
	return p.patterns[pattern]
}

// Phone is Phones.Read for a single number.
func Phone(text, country string) (string, error) { return new(Phones).Read(text, country) }

// Read returns a telephone number in the form of EPP, such as +31.612345678. Without a plus, it is
// read as it is dialled in the country, which may be "" if it is not known.
func (p *Phones) Read(text, country string) (string, error) {
	const example = "Write one with the code of its country, such as +49 30 1234567"
	number, err := registry.ParsePhoneNumber(text)
	if doubt := registry.PhoneNumberDoubt(text); doubt != "" {
		return "", &Error{Problem: Ambiguous, Text: text, Reason: "may be misread: " + doubt + ". If it is right, write it in the form +49.301234567"}
	}
	if err == nil {
		return number, nil
	}
	switch readings := p.dialled(dialledDigits(text), country); {
	case len(readings) == 1:
		return readings[0], nil
	case len(readings) > 1:
		return "", ambiguous(text, readings[0], readings[1])
	case strings.Contains(plain(text), "+") && strings.Contains(plain(text), "(0"):
		const reason = "may be misread: leave out the 0 in the parentheses, or the parentheses if that 0 is dialled from abroad too"
		return "", &Error{Problem: Ambiguous, Text: text, Reason: reason}
	case country != "" && !strings.Contains(plain(text), "+"):
		return "", unreadable(text, "is no whole telephone number in "+country+". "+example)
	default:
		return "", unreadable(text, "is no telephone number. "+example)
	}
}

// ReadImported is Read for a number from a table, where a spreadsheet may have dropped the plus. It
// refuses digits that are also a whole foreign number, unless their groups show that they are not.
func (p *Phones) ReadImported(text, country string) (string, error) {
	number, err := p.Read(text, country)
	digits := dialledDigits(text)
	if err != nil || digits == "" {
		return number, err
	}
	firstGroup := digitGroup.FindString(plain(text))
	for _, foreign := range p.dialled("00"+digits, "") {
		if foreign != number && (firstGroup == digits || strings.HasPrefix(foreign, "+"+firstGroup+".")) {
			return "", ambiguous(text, number, foreign)
		}
	}
	return number, nil
}

var digitGroup = regexp.MustCompile(`\d+`)

// maxAreaDigits is the length of the longest prefixes before a slash: 00, a calling code and an area code.
const maxAreaDigits = 9

// dialledDigits returns the digits of a number without a plus, or "" if the text has anything else
// or may have a second number after a slash.
func dialledDigits(text string) string {
	written := strings.TrimPrefix(strings.TrimPrefix(strings.ToLower(plain(text)), "tel:"), "'")
	if strings.HasPrefix(written, "00") && !strings.HasPrefix(written, "0039") { // Italy's zero is dialled from abroad too
		written = strings.Replace(written, "(0)", "", 1)
	}
	withoutMarks := strings.NewReplacer(" ", "", ".", "", "-", "", "/", "", "(", "", ")", "").Replace
	area := withoutMarks(written[:max(0, strings.LastIndexByte(written, '/'))])
	if digits := withoutMarks(written); isDigits(digits) && (len(area) <= maxAreaDigits-3 || (strings.HasPrefix(area, "00") && len(area) <= maxAreaDigits)) {
		return digits
	}
	return ""
}

// dialled returns the numbers that the digits can stand for in a country. The first way of dialling
// that fits decides.
func (p *Phones) dialled(digits, country string) (readings []string) {
	p.prepare()
	var home numberingPlan
	if at := slices.IndexFunc(p.plans, func(plan numberingPlan) bool { return plan.country == country }); at >= 0 {
		home = p.plans[at]
	}
	add := func(code, number string) {
		if reading := "+" + code + "." + number; p.isAssigned(code, number) && !slices.Contains(readings, reading) {
			readings = append(readings, reading)
		}
	}
	addInternational := func(whole string) {
		for length := 1; length <= 3 && length < len(whole); length++ {
			add(whole[:length], whole[length:])
		}
	}
	if prefix := p.beginning(home.abroad).FindString(digits); prefix != "" {
		addInternational(digits[len(prefix):])
	}
	if whole, found := strings.CutPrefix(digits, "00"); found { // the prefix that the ITU recommends
		addInternational(whole)
		return readings
	}
	trunk := p.beginning(home.trunk)
	if groups := trunk.FindStringSubmatch(digits); len(readings) == 0 && len(groups) > 0 && groups[0] != "" {
		rewrite := home.rewrite
		if groups[len(groups)-1] == "" { // the rewrite is for a part of the expression that did not match
			rewrite = ""
		}
		add(home.code, trunk.ReplaceAllString(digits, rewrite))
	}
	if len(readings) == 0 && !home.needsTrunk {
		add(home.code, digits)
	}
	if number, found := strings.CutPrefix(digits, home.code); len(readings) == 0 && found { // only the plus is missing
		add(home.code, number)
	}
	return readings
}

// isAssigned reports whether a country with that calling code has numbers like this one.
func (p *Phones) isAssigned(code, number string) bool {
	const maxDigits = 15 // of E.164
	return len(code+number) <= maxDigits && slices.ContainsFunc(p.plans, func(plan numberingPlan) bool {
		return plan.code == code && slices.Contains(plan.lengths, strconv.Itoa(len(number))) && p.beginning("(?:"+plan.number+")$").MatchString(number)
	})
}
