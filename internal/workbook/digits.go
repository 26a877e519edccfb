package workbook

import (
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// This file applies the number formats that add zeros or signs to whole numbers, as 00000 and
// 000\-0000 do. They hold a part of a postal code or a telephone number. Excelize does not choose
// among the sections of a format by their conditions (ECMA-376 part 1, section 18.8.31).

var (
	// formatToken matches the smallest parts of a format.
	formatToken = regexp.MustCompile(`(?s)"[^"]*"|\[[^\]]*\]|[\\_*].|.`)
	// formatCondition matches one such as [<=99999].
	formatCondition = regexp.MustCompile(`^\[([<>=]{1,2}) *(-?[\d.]+)\]$`)
)

// digitFormat has the sections of a format that are for numbers.
type digitFormat []section

type section struct {
	// comparison is made of <, > and =. With "", the section is for every number that is left.
	comparison string
	limit      float64
	places     []place
	// isOther is set if the section is more than a template of digits, such as one for amounts.
	isOther bool
}

// place is a literal text, or stands for a digit.
type place struct {
	isDigit bool
	// text is what a place for a digit shows when the number has none left.
	text string
}

// parseDigitFormat returns nil if no section is a template of digits.
func parseDigitFormat(code string) digitFormat {
	format := digitFormat{{}}
	isLastForText := false
	for _, token := range formatToken.FindAllString(code, -1) {
		if token == ";" {
			format = append(format, section{})
			continue
		}
		isLastForText = isLastForText || token == "@"
		format[len(format)-1].add(token)
	}
	if isLastForText {
		format = format[:len(format)-1]
	}
	format = format[:min(len(format), 3)]
	if !slices.ContainsFunc(format, section.isTemplate) {
		return nil
	}
	usual := [][]string{{""}, {">=", ""}, {">", "<", ""}}[len(format)-1]
	for i := range format {
		if format[i].comparison == "" {
			format[i].comparison = usual[i]
		}
	}
	return format
}

func (s *section) add(token string) {
	condition := formatCondition.FindStringSubmatch(token)
	switch {
	case condition != nil:
		limit, err := strconv.ParseFloat(condition[2], 64)
		s.comparison = condition[1]
		s.limit = limit
		s.isOther = s.isOther || err != nil
	case token == "0":
		s.places = append(s.places, place{isDigit: true, text: "0"})
	case token == "#":
		s.places = append(s.places, place{isDigit: true})
	case token[0] == '"':
		s.places = append(s.places, place{text: strings.Trim(token, `"`)})
	case token[0] == '\\':
		s.places = append(s.places, place{text: token[1:]})
	case strings.Contains(" ()+/-", token):
		s.places = append(s.places, place{text: token})
	case !strings.Contains("[_*", token[:1]): // colours, locales and padding show nothing of the value
		s.isOther = true
	}
}

func (s section) isTemplate() bool {
	return !s.isOther && slices.ContainsFunc(s.places, place.takesDigit)
}

func (p place) takesDigit() bool { return p.isDigit }

func (s section) isFor(number float64) bool {
	relation := "="
	if number < s.limit {
		relation = "<"
	} else if number > s.limit {
		relation = ">"
	}
	return s.comparison == "" || strings.Contains(s.comparison, relation)
}

// show returns a number as its cell shows it, if its section is a template of digits.
func (f digitFormat) show(number float64) (shown string, isTemplate bool) {
	at := slices.IndexFunc(f, func(s section) bool { return s.isFor(number) })
	if number < 0 || at < 0 || !f[at].isTemplate() {
		return "", false
	}
	places := f[at].places
	first := slices.IndexFunc(places, place.takesDigit)
	digits := strconv.FormatInt(int64(number+0.5), 10)
	for i, p := range slices.Backward(places) {
		switch {
		case !p.isDigit || digits == "":
			shown = p.text + shown
		case i == first:
			shown = digits + shown
		default:
			shown = digits[len(digits)-1:] + shown
			digits = digits[:len(digits)-1]
		}
	}
	return shown, true
}
