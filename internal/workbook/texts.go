package workbook

import (
	"context"
	"encoding/xml"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"unicode/utf16"
)

// run is a part of a text that has one font.
type run struct {
	text string
	// hasFont is false for a run that has the font of its cell.
	hasFont, isStruck bool
}

// richText is the text of a cell.
type richText []run

// shortestLength returns a length in bytes that the text has at least.
func (t richText) shortestLength() int {
	length := 0
	for _, part := range t {
		if strings.Contains(part.text, "_x") {
			part.text = escapedCharacters.ReplaceAllString(part.text, "")
		}
		length += len(part.text)
	}
	return length
}

// unstruck returns the text without what is struck out, and whether that is more than spaces.
func (t richText) unstruck(isCellStruck bool) (rest string, hasStruck bool) {
	for _, part := range t {
		isStruck := part.isStruck || (isCellStruck && !part.hasFont)
		if isStruck && strings.TrimSpace(part.text) != "" {
			hasStruck = true
		} else {
			rest += part.text
		}
	}
	return unescape(rest), hasStruck
}

func (t richText) hasFonts() bool {
	return slices.ContainsFunc(t, func(part run) bool { return part.hasFont })
}

// hasHalves reports whether the text has a character as two escapes, which Excelize drops.
func (t richText) hasHalves() bool {
	return slices.ContainsFunc(t, func(part run) bool { return strings.Contains(part.text, "_x") && escapedHalf.MatchString(part.text) })
}

// whole returns the text with what is struck out.
func (t richText) whole() string {
	var text strings.Builder
	for _, part := range t {
		text.WriteString(part.text)
	}
	return unescape(text.String())
}

var (
	// escapedCharacters matches some that XML cannot hold (ECMA-376 part 1, section 22.9.2.19), in UTF-16.
	escapedCharacters = regexp.MustCompile(`(_x[0-9A-Fa-f]{4}_)+`)
	// escapedHalf matches a surrogate.
	escapedHalf = regexp.MustCompile(`_x[Dd][89A-Fa-f][0-9A-Fa-f]{2}_`)
)

// unescape gives utf8.RuneError for half a character.
func unescape(text string) string {
	return escapedCharacters.ReplaceAllStringFunc(text, func(escapes string) string {
		var units []uint16
		for digits := range strings.FieldsFuncSeq(escapes, func(c rune) bool { return c == '_' || c == 'x' }) {
			unit, _ := strconv.ParseUint(digits, 16, 16) // the pattern allows no error
			units = append(units, uint16(unit))
		}
		return string(utf16.Decode(units))
	})
}

// textReader takes the tokens of one text, whether a cell has it or refers to it.
type textReader struct {
	text                 richText
	isInText, isPhonetic bool
}

func (r *textReader) take(token xml.Token) {
	switch token := token.(type) {
	case xml.StartElement:
		r.isInText = token.Name.Local == "t" && !r.isPhonetic
		switch token.Name.Local {
		case "r":
			r.text = append(r.text, run{})
		case "rPr":
			r.lastRun().hasFont = true
		case "strike":
			r.lastRun().isStruck = isOn(attribute(token, "val"))
		case "rPh":
			r.isPhonetic = true
		}
	case xml.CharData:
		if r.isInText {
			r.lastRun().text += string(token)
		}
	case xml.EndElement:
		r.isInText = false
		r.isPhonetic = r.isPhonetic && token.Name.Local != "rPh"
	}
}

func (r *textReader) lastRun() *run {
	if len(r.text) == 0 {
		r.text = append(r.text, run{})
	}
	return &r.text[len(r.text)-1]
}

// isOn reads the value of a font's property, which is on unless it says otherwise.
func isOn(value string) bool { return value != "0" && value != "false" }

// sharedTexts describes those that cells refer to by number.
type sharedTexts struct {
	lengths []int32
	// special has the few that have fonts of their own, or a character as two escapes.
	special map[int]richText
}

func (p parts) readTexts(ctx context.Context) (*sharedTexts, error) {
	texts := &sharedTexts{special: map[int]richText{}}
	if p.find(textsPath) == nil {
		return texts, nil
	}
	var current textReader
	err := p.eachToken(ctx, textsPath, partLimit{maxTextsBytes, maxTextsElements}, func(token xml.Token) error {
		current.take(token)
		end, isEnd := token.(xml.EndElement)
		if !isEnd || end.Name.Local != "si" {
			return nil
		}
		if current.text.hasFonts() || current.text.hasHalves() {
			texts.special[len(texts.lengths)] = current.text
		}
		texts.lengths = append(texts.lengths, int32(current.text.shortestLength()))
		current = textReader{}
		return nil
	})
	return texts, err
}
