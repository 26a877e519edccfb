package pdf

import (
	"fmt"
	"math"
	"slices"
	"strings"
	"unicode"

	"github.com/go-text/typesetting/di"
	"github.com/go-text/typesetting/font/opentype"
	"github.com/go-text/typesetting/shaping"
	"golang.org/x/image/math/fixed"
	"golang.org/x/text/unicode/bidi"
)

// The PDF library sets one glyph for each character, from left to right. That is right for Latin,
// Greek, Cyrillic, Armenian and Georgian, which stay text that can be searched. A line with any other
// script is shaped here, and drawn as outlines.

const (
	fontFamily  = "DejaVu"
	mmPerPoint  = 25.4 / 72
	shapingSize = 1000 // an em, large enough that rounding does not show
)

// isSimple reports whether the PDF library can set the text by itself, without shaping.
func (s *sheet) isSimple(text string) bool {
	return !strings.ContainsFunc(text, func(r rune) bool {
		isAlphabet := unicode.In(r, unicode.Latin, unicode.Greek, unicode.Cyrillic, unicode.Armenian, unicode.Georgian, unicode.Common)
		return r > unicode.MaxASCII && (r > math.MaxUint16 || !isAlphabet || !s.fonts.isBuiltIn(r))
	})
}

func (s *sheet) setStyle(st style) {
	weight := ""
	if st.isBold {
		weight = "B"
	}
	s.SetFont(fontFamily, weight, st.size)
	s.SetTextColor(st.grey, st.grey, st.grey)
	s.SetFillColor(st.grey, st.grey, st.grey)
}

// withKnownCharacters collapses the white space in text, and replaces each character that no font
// has with its code point. It adds such characters to s.missing.
func (s *sheet) withKnownCharacters(text string) string {
	var known []rune
	for _, r := range strings.Join(strings.Fields(text), " ") {
		if r <= unicode.MaxASCII || unicode.In(r, unicode.Cf, unicode.Variation_Selector) || s.fonts.find(r) != nil {
			known = append(known, r)
		} else {
			known = append(known, []rune(fmt.Sprintf("[%U]", r))...)
			s.missing = append(s.missing, r)
		}
	}
	return string(known)
}

// wrap breaks a text into lines, at spaces where it can.
func (s *sheet) wrap(text string, width float64, st style) (lines []string) {
	for known := []rune(s.withKnownCharacters(text)); len(known) > 0; {
		end := len(known)
		for whole := s.width(string(known), st); end > 1 && whole > width+0.01; whole = s.width(string(known[:end]), st) {
			end = max(1, min(end-1, int(float64(end)*width/whole)+1))
			for end > 1 && unicode.IsMark(known[end]) {
				end--
			}
		}
		for space := end; end < len(known) && space > 0; space-- {
			if known[space] == ' ' {
				end = space
				break
			}
		}
		lines = append(lines, string(known[:end]))
		known = []rune(strings.TrimLeft(string(known[end:]), " "))
	}
	return lines
}

func (s *sheet) width(line string, st style) float64 {
	if s.isSimple(line) {
		s.setStyle(st)
		return s.GetStringWidth(line)
	}
	var advance fixed.Int26_6
	for _, run := range s.shape(line) {
		advance += run.Advance
	}
	return millimetres(advance, st)
}

func millimetres(length fixed.Int26_6, st style) float64 {
	return float64(length) / 64 / shapingSize * st.size * mmPerPoint
}

// shape returns the runs of a line from left to right.
func (s *sheet) shape(line string) (runs []shaping.Output) {
	in := shaping.Input{Text: []rune(line), Size: fixed.I(shapingSize), Direction: directionOf(line)}
	in.RunEnd = len(in.Text)
	s.fonts.previous = nil
	for _, run := range s.fonts.segmenter.Split(in, s.fonts) {
		runs = append(runs, s.fonts.shaper.Shape(run))
	}
	// reverse each stretch of runs that goes against the line's direction
	for from := 0; from < len(runs); from++ {
		to := from
		for to < len(runs) && (runs[to].Direction.Progression() != in.Direction.Progression() || (to > from && isNumberWithin(&in, &runs[to]))) {
			to++
		}
		slices.Reverse(runs[from:to])
		from = to
	}
	if in.Direction == di.DirectionRTL {
		slices.Reverse(runs)
	}
	return runs
}

// isNumberWithin reports whether a run of a left-to-right line has no letters, so that it belongs to
// the right-to-left text before it.
func isNumberWithin(in *shaping.Input, run *shaping.Output) bool {
	text := in.Text[run.Runes.Offset:][:run.Runes.Count]
	return in.Direction == di.DirectionLTR && !slices.ContainsFunc(text, unicode.IsLetter) && slices.ContainsFunc(text, unicode.IsDigit)
}

// directionOf returns the direction of the line's first letter. An isolate mark (FSI) counts as a
// right-to-left letter, because only right-to-left text isolates its values.
func directionOf(line string) di.Direction {
	for _, r := range line {
		switch properties, _ := bidi.LookupRune(r); properties.Class() {
		case bidi.R, bidi.AL, bidi.FSI:
			return di.DirectionRTL
		case bidi.L:
			return di.DirectionLTR
		}
	}
	return di.DirectionLTR
}

// draw draws a line of text that begins at x, on the baseline y.
func (s *sheet) draw(x, y float64, line string, st style) {
	s.setStyle(st)
	if s.isSimple(line) {
		s.Text(x, y, line)
		return
	}
	for _, run := range s.shape(line) {
		scale := st.size * mmPerPoint / float64(run.Face.Upem())
		for _, g := range run.Glyphs {
			if outline, found := run.Face.GlyphDataOutline(g.GlyphID); found && len(outline.Segments) > 0 {
				s.fill(outline.Segments, x+millimetres(g.XOffset, st), y-millimetres(g.YOffset, st), scale)
			}
			x += millimetres(g.Advance, st)
		}
	}
}

// fill draws the outline of a glyph whose origin is at x and y.
func (s *sheet) fill(segments []opentype.Segment, x, y, scale float64) {
	var atX, atY float64
	for _, segment := range segments {
		var px, py [3]float64
		for n, p := range segment.ArgsSlice() {
			px[n] = x + scale*float64(p.X)
			py[n] = y - scale*float64(p.Y)
		}
		switch segment.Op {
		case opentype.SegmentOpMoveTo:
			s.MoveTo(px[0], py[0])
		case opentype.SegmentOpLineTo:
			s.LineTo(px[0], py[0])
		case opentype.SegmentOpQuadTo: // PDF has only cubic curves
			s.CurveBezierCubicTo((atX+2*px[0])/3, (atY+2*py[0])/3, (px[1]+2*px[0])/3, (py[1]+2*py[0])/3, px[1], py[1])
		case opentype.SegmentOpCubeTo:
			s.CurveBezierCubicTo(px[0], py[0], px[1], py[1], px[2], py[2])
		}
		atX, atY = s.GetXY()
	}
	s.DrawPath("F")
}
