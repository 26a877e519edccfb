// Package typed reads values as people type and paste them. Each kind of value has one reader here,
// which the console, the site for registrants and the command line share. A reader takes every
// spelling that has only one meaning, and never chooses between two. EPP and the HTTP API keep
// their strict forms, and the state machine knows nothing of this package.
//
// Start with typed.go.
package typed

import (
	"errors"
	"fmt"
	"strings"
	"unicode"

	"golang.org/x/text/width"

	"cadastre/registry"
)

// Problem tells a caller that has texts of its own what is wrong with a value.
type Problem uint8

// The problems.
const (
	// Unreadable means that the text is no value of the kind.
	Unreadable Problem = iota
	// Ambiguous means that the text could be one of several values.
	Ambiguous
	// BadAddress means that a word in a list of name servers is a mistyped IP address.
	BadAddress
)

// Error is the refusal of every reader.
type Error struct {
	Problem Problem
	// Text is the part of the input that is wrong.
	Text string
	// Reason continues a sentence that begins with Text, and gives an example.
	Reason string
}

// IsAmbiguous reports whether a reader has refused a text because it could be one of several values.
func IsAmbiguous(err error) bool {
	wrong, isWrong := errors.AsType[*Error](err)
	return isWrong && wrong.Problem == Ambiguous
}

// maxQuotedChars is enough to recognise a value in a message.
const maxQuotedChars = 60

func (e *Error) Error() string {
	shown := []rune(strings.Join(strings.Fields(e.Text), " "))
	if len(shown) > maxQuotedChars {
		shown = append(shown[:maxQuotedChars], '…')
	}
	return fmt.Sprintf("%q %s", string(shown), e.Reason)
}

// Unwrap makes errors.Is see the code of all wrong spellings.
func (e *Error) Unwrap() error { return registry.CodeParameterSyntax }

func unreadable(text, reason string) error { return &Error{Text: text, Reason: reason} }

func ambiguous(text, one, other string) error {
	return &Error{Problem: Ambiguous, Text: text, Reason: "could mean " + one + " or " + other + ". Write the one that you mean"}
}

// rightToLeftOverride reverses the letters after it, so that a text shows something else without it.
const rightToLeftOverride = '\u202e'

// Trim removes the spaces and invisible marks that come along when a value is copied.
func Trim(text string) string {
	return strings.TrimFunc(text, func(r rune) bool {
		return unicode.IsSpace(r) || isDirectionMark(r) || r == '\u200b' || r == '\u2060' || r == '\ufeff'
	})
}

func isDirectionMark(r rune) bool {
	return r != rightToLeftOverride && unicode.Is(unicode.Bidi_Control, r)
}

// Text is Trim, and also removes the direction marks within the text, which nobody can see to
// remove them. Address books put them around telephone numbers.
func Text(text string) string {
	return Trim(strings.Map(func(r rune) rune {
		if isDirectionMark(r) {
			return -1
		}
		return r
	}, text))
}

// plain returns a number or a date with the digits, signs and single spaces of ASCII.
func plain(text string) string {
	return strings.Join(strings.Fields(strings.Map(func(r rune) rune {
		switch {
		case r >= '\u0660' && r <= '\u0669':
			return r - '\u0660' + '0'
		case r >= '\u06f0' && r <= '\u06f9':
			return r - '\u06f0' + '0'
		case r >= '\u2010' && r <= '\u2015', r == '\u2212':
			return '-'
		case r == '’':
			return '\''
		default:
			return r
		}
	}, width.Fold.String(Text(text)))), " ")
}

func isDigits(text string) bool { return text != "" && strings.Trim(text, "0123456789") == "" }
