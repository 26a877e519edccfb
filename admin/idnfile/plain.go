package idnfile

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"cadastre/registry/idn"
)

// compilePlain reads a list with a code point or a range on each line.
func compilePlain(text []byte) (*idn.Ruleset, error) {
	rules := &idn.Ruleset{}
	number := 0
	for line := range strings.Lines(strings.NewReplacer("\r\n", "\n", "\r", "\n").Replace(string(text))) {
		number++
		line, comment, _ := strings.Cut(line, "#")
		if key, value, _ := strings.Cut(comment, ":"); strings.EqualFold(strings.TrimSpace(key), "version") {
			rules.Version = strings.Join(strings.Fields(value), " ")
		}
		if words := strings.Fields(line); len(words) > 0 {
			if err := addPlainLine(rules, words); err != nil {
				return nil, fmt.Errorf("line %d, %.60q: %w", number, strings.Join(words, " "), err)
			}
		}
	}
	return rules, nil
}

func addPlainLine(rules *idn.Ruleset, words []string) error {
	count := slices.IndexFunc(append(words, ""), func(word string) bool { return !strings.HasPrefix(word, "U+") })
	codes := strings.Join(words[:count], " ")
	description := strings.Join(words[count:], " ")
	switch {
	case count == 0:
		return errors.New("want a code point such as U+00E1, or a comment that begins with #")
	case strings.ContainsAny(codes+description, ";|>") || strings.Contains(description, "U+"):
		return errors.New("the plain form has no variants: write the table as XML (RFC 7940), or put a # before a comment")
	case continuesRange(description):
		return errors.New("write a range without spaces, such as U+0061..U+007A, or put a # before a comment")
	case count > 1:
		return errors.New("the plain form has one code point or range on each line: write sequences and variants as XML (RFC 7940)")
	}
	codes = strings.NewReplacer("U+", "", "..", "-").Replace(codes)
	first, last, isRange := strings.Cut(codes, "-")
	if !isRange {
		last = first
	}
	return addRange(rules, first, last)
}

// continuesRange reports whether the text after a code point looks like the end of a range.
func continuesRange(description string) bool {
	rest := strings.TrimLeft(description, ".-–… ")
	word, _, _ := strings.Cut(rest, " ")
	return strings.HasPrefix(description, "..") || (rest != description && len(word) >= 2 && strings.Trim(word, "0123456789ABCDEFabcdef") == "")
}
