package unicode15

import (
	"strconv"
	"strings"
	"unicode/utf8"
)

// Quote returns the text as strconv.Quote does in a toolchain with this version of Unicode, on
// which it depends what is shown and what is escaped.
func Quote(s string) string {
	var b strings.Builder
	for _, r := range strconv.Quote(s) {
		if r < utf8.RuneSelf || Of(r).IsPrintable {
			b.WriteRune(r)
			continue
		}
		escaped := strconv.QuoteToASCII(string(r))
		b.WriteString(escaped[1 : len(escaped)-1])
	}
	return b.String()
}
