package idn

import "cadastre/registry/idn/unicode15"

// isRightToLeft reports whether the label makes a name one to which the Bidi rule applies (RFC 5893
// section 1.4).
func isRightToLeft(u string) bool {
	if unicode15.IsASCII(u) { // a fast path: every create asks this about its TLD
		return false
	}
	for _, r := range u {
		switch unicode15.Of(r).Bidi {
		case unicode15.BidiR, unicode15.BidiAL, unicode15.BidiAN:
			return true
		}
	}
	return false
}

// keepsBidiRule reports whether the label satisfies the Bidi rule, so that it can be read in only
// one way (RFC 5893 section 2). Its first character gives its direction, which decides what it may
// contain and how it may end.
func keepsBidiRule(label string) bool {
	rightToLeft := false
	isEnd := false
	seenEN := false
	seenAN := false
	for i, r := range label {
		class := unicode15.Of(r).Bidi
		if i == 0 {
			rightToLeft = class == unicode15.BidiR || class == unicode15.BidiAL
			if !rightToLeft && class != unicode15.BidiL {
				return false // rule 1
			}
		}
		switch class {
		case unicode15.BidiL:
			if rightToLeft {
				return false // rule 2
			}
			isEnd = true
		case unicode15.BidiR, unicode15.BidiAL, unicode15.BidiAN:
			if !rightToLeft {
				return false // rule 5
			}
			isEnd = true
		case unicode15.BidiEN:
			isEnd = true
		case unicode15.BidiNSM: // a mark does not change whether the label may end here
		case unicode15.BidiNeutral:
			isEnd = false
		default:
			return false
		}
		seenEN = seenEN || class == unicode15.BidiEN
		seenAN = seenAN || class == unicode15.BidiAN
	}
	return (isEnd || label == "") && !(rightToLeft && seenEN && seenAN) // rules 3, 4 and 6
}
