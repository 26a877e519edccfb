package idn

import (
	"slices"
	"strings"
	"unicode/utf8"
)

// The parameters of Punycode for domain names (RFC 3492 section 5).
const (
	punycodeBase, punycodeMin, punycodeMax  = 36, 1, 26
	punycodeSkew, punycodeDamp, initialBias = 38, 700, 72
	punycodeDigits                          = "abcdefghijklmnopqrstuvwxyz0123456789"
)

// adaptBias returns the bias after a code point was inserted (RFC 3492 section 6.1).
func adaptBias(delta, points int, isFirst bool) int {
	if isFirst {
		delta /= punycodeDamp
	} else {
		delta /= 2
	}
	k := 0
	for delta += delta / points; delta > (punycodeBase-punycodeMin)*punycodeMax/2; k += punycodeBase {
		delta /= punycodeBase - punycodeMin
	}
	return k + (punycodeBase-punycodeMin+1)*delta/(delta+punycodeSkew)
}

func threshold(k, bias int) int { return min(max(k-bias, punycodeMin), punycodeMax) }

// decodePunycode decodes what follows the prefix of an A-label (RFC 3492 section 6.2).
func decodePunycode(encoded string) (label string, valid bool) {
	basic := ""
	deltas := encoded
	if at := strings.LastIndexByte(encoded, '-'); at >= 0 {
		basic = encoded[:at]
		deltas = encoded[at+1:]
		if basic == "" {
			return "", false
		}
	}
	if deltas == "" { // a label that is all ASCII has no A-label
		return "", false
	}
	out := []rune(basic)
	n := utf8.RuneSelf
	bias := initialBias
	place := 0
	for deltas != "" {
		delta, used := decodeDelta(deltas, bias)
		if used == 0 {
			return "", false
		}
		deltas = deltas[used:]
		points := len(out) + 1
		bias = adaptBias(delta, points, len(out) == len(basic))
		place += delta
		n += place / points
		place %= points
		if n > utf8.MaxRune {
			return "", false
		}
		out = slices.Insert(out, place, rune(n))
		place++
	}
	return string(out), true
}

// decodeDelta reads a variable-length number from the start of digits. used is the number of digits
// read, or 0 if there is no valid number.
func decodeDelta(digits string, bias int) (delta, used int) {
	const maxDelta = (utf8.MaxRune + 1) * (maxLabelOctets + 1) // a larger delta leads to no code point
	weight := 1
	for k := punycodeBase; used < len(digits); k += punycodeBase {
		digit := strings.IndexByte(punycodeDigits, lowerASCII(digits[used]))
		used++
		if digit < 0 || weight > maxDelta {
			return 0, 0
		}
		if delta += digit * weight; delta > maxDelta {
			return 0, 0
		}
		t := threshold(k, bias)
		if digit < t {
			return delta, used
		}
		weight *= punycodeBase - t
	}
	return 0, 0
}

func lowerASCII(c byte) byte {
	if c >= 'A' && c <= 'Z' {
		c += 'a' - 'A'
	}
	return c
}

// encodePunycode returns what follows the prefix in the A-label of a label (RFC 3492 section 6.3).
func encodePunycode(label string) string {
	runes := []rune(label)
	var out []byte
	for _, r := range runes {
		if r < utf8.RuneSelf {
			out = append(out, byte(r))
		}
	}
	done := len(out)
	if done > 0 {
		out = append(out, '-')
	}
	basic := done
	n := rune(utf8.RuneSelf)
	bias := initialBias
	delta := 0
	for done < len(runes) {
		next := rune(utf8.MaxRune)
		for _, r := range runes {
			if r >= n {
				next = min(next, r)
			}
		}
		delta += int(next-n) * (done + 1)
		n = next
		for _, r := range runes {
			switch {
			case r < n:
				delta++
			case r == n:
				out = appendDelta(out, delta, bias)
				bias = adaptBias(delta, done+1, done == basic)
				delta = 0
				done++
			}
		}
		delta++
		n++
	}
	return string(out)
}

// appendDelta writes a number of variable length.
func appendDelta(out []byte, delta, bias int) []byte {
	for k := punycodeBase; ; k += punycodeBase {
		t := threshold(k, bias)
		if delta < t {
			return append(out, punycodeDigits[delta])
		}
		out = append(out, punycodeDigits[t+(delta-t)%(punycodeBase-t)])
		delta = (delta - t) / (punycodeBase - t)
	}
}
