package textfile_test

import (
	"errors"
	"io"
	"strings"
	"testing"
	"testing/iotest"

	"cadastre/internal/textfile"
)

func TestText(t *testing.T) {
	utf16 := func(s string, big bool) string {
		var b strings.Builder
		for _, r := range s {
			low, high := byte(r), byte(r>>8)
			if big {
				low, high = high, low
			}
			b.Write([]byte{low, high})
		}
		return b.String()
	}
	long := strings.Repeat("gold,tier-1,ü\r\n", 5000)
	for name, tt := range map[string]struct{ saved, want string }{
		"plain":                    {"a = 1\nü\n", "a = 1\nü\n"},
		"empty":                    {"", ""},
		"one letter":               {"a", "a"},
		"byte-order mark":          {"\xef\xbb\xbfa = 1\n", "a = 1\n"},
		"Windows":                  {"a\r\nb\r\n", "a\nb\n"},
		"old Macintosh":            {"a\rb\r\rc", "a\nb\n\nc"},
		"UTF-16, marked":           {"\xff\xfe" + utf16("aü\r\n", false), "aü\n"},
		"UTF-16, the other way":    {"\xfe\xff" + utf16("aü\r\n", true), "aü\n"},
		"UTF-16, not marked":       {utf16("name\n", false), "name\n"},
		"UTF-16 big, not marked":   {utf16("name\n", true), "name\n"},
		"longer than every buffer": {long, strings.ReplaceAll(long, "\r", "")},
	} {
		if got, err := textfile.Text([]byte(tt.saved)); err != nil || got != tt.want {
			t.Errorf("%s: %.40q, %v", name, got, err)
		}
		if got, err := io.ReadAll(textfile.Reader(iotest.OneByteReader(strings.NewReader(tt.saved)))); err != nil || string(got) != tt.want {
			t.Errorf("%s, octet by octet: %.40q, %v", name, got, err)
		}
	}
	for name, saved := range map[string]string{
		"Latin 1":      "one\ntwo\nM\xfcller\n",
		"zeros":        "one\ntwo\nx\x00y",
		"cut in two":   "one\r\ntwo\r\n\xc3",
		"half a pair":  "\xff\xfe" + utf16("one\ntwo\n", false) + "\x00\xd8a\x00",
		"damaged once": "one\ntwo\n\ufffd\n",
	} {
		_, err := textfile.Text([]byte(saved))
		if bad, is := errors.AsType[*textfile.EncodingError](err); !is || bad.Line != 3 {
			t.Errorf("%s: %v, want line 3", name, err)
		}
	}
}
