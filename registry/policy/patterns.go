package policy

import (
	"fmt"
	"strings"

	"cadastre/registry"
	"cadastre/registry/idn/unicode15"
)

// MaxPatterns bounds the patterns of a TLD, in its policy and its list together. They are part of
// the TLD's record, which history keeps in each version.
const MaxPatterns = 2000

// maxLabelLength is the DNS's limit on a label (RFC 1035 section 2.3.4).
const maxLabelLength = 63

// CheckReservedLabel refuses a text that is neither a label nor a pattern.
func CheckReservedLabel(text string) error {
	if !registry.IsLabelPattern(text) {
		return CheckLabel(text)
	}
	if len(text) > maxLabelLength || strings.Trim(text, "abcdefghijklmnopqrstuvwxyz0123456789-?*") != "" || strings.Contains(text, "**") {
		return &registry.Error{Code: registry.CodeParameterSyntax, Field: "label", Value: text, Reason: "a pattern has at most 63 lower-case ASCII letters, " +
			"digits, hyphens and wildcards: ? for one character and a single * for any number; it is no regular expression"}
	}
	return nil
}

// CheckPatterns refuses a TLD with a malformed pattern in its policy, or with too many patterns.
func CheckPatterns(tld *registry.TLD) error {
	count := len(tld.ReservedPatterns)
	for _, text := range tld.Policy.ReservedLabels {
		if !registry.IsLabelPattern(text) {
			continue
		}
		if err := CheckReservedLabel(text); err != nil {
			return err
		}
		count++
	}
	if count <= MaxPatterns {
		return nil
	}
	return &registry.Error{Code: registry.CodeParameterPolicy, Field: "patterns", Reason: fmt.Sprintf(
		"there would be %d patterns, and a TLD has at most %d in its policy and its list together; whole labels have no limit", count, MaxPatterns)}
}

// patternSet finds the patterns that match a label without trying all of them. Each pattern is
// filed under an anchor, a few consecutive characters that every match contains.
type patternSet struct {
	byAnchor map[string][]registry.ReservedLabel
	// hasAnchors reports for each length whether any anchor has it.
	hasAnchors [maxAnchorLength + 1]bool
}

// maxAnchorLength is the longest anchor. Sequences of that many characters are rare enough that a
// label is tried against few patterns that it does not match.
const maxAnchorLength = 4

// add files the pattern under its longest anchor, and among anchors of that length under the least
// used. A pattern that has only wildcards gets the empty anchor.
func (s *patternSet) add(pattern registry.ReservedLabel) {
	anchor := ""
	for literal := range strings.FieldsFuncSeq(pattern.Label, func(c rune) bool { return c == '*' || c == '?' }) {
		length := min(len(literal), maxAnchorLength)
		for i := 0; i+length <= len(literal); i++ {
			other := literal[i : i+length]
			if length > len(anchor) || (length == len(anchor) && len(s.byAnchor[other]) < len(s.byAnchor[anchor])) {
				anchor = other
			}
		}
	}
	if s.byAnchor == nil {
		s.byAnchor = map[string][]registry.ReservedLabel{}
	}
	s.byAnchor[anchor] = append(s.byAnchor[anchor], pattern)
	s.hasAnchors[len(anchor)] = true
}

// classOf returns the strictest class of the patterns that match an ASCII label. A pattern matches
// no other pattern.
func (s *patternSet) classOf(label string) registry.ReservedClass {
	class := registry.NotReserved
	if s.byAnchor == nil || !unicode15.IsASCII(label) || registry.IsLabelPattern(label) {
		return class
	}
	for length, isUsed := range s.hasAnchors {
		for i := 0; isUsed && i+length <= len(label) && (length > 0 || i == 0); i++ {
			for _, pattern := range s.byAnchor[label[i:i+length]] {
				if pattern.Class > class && matchesPattern(pattern.Label, label) {
					class = pattern.Class
				}
			}
		}
	}
	return class
}

// matchesPattern reports whether the whole label matches the pattern. It backtracks only to the
// latest *, so the work is at most the product of the two lengths.
func matchesPattern(pattern, label string) bool {
	p := 0
	l := 0
	afterStar := -1
	starEnd := 0
	for l < len(label) {
		switch {
		case p < len(pattern) && pattern[p] == '*':
			p++
			afterStar = p
			starEnd = l
		case p < len(pattern) && (pattern[p] == '?' || pattern[p] == label[l]):
			p = p + 1
			l = l + 1
		case afterStar >= 0:
			starEnd++
			p = afterStar
			l = starEnd
		default:
			return false
		}
	}
	return strings.Trim(pattern[p:], "*") == ""
}
