package textfile_test

import (
	"io"
	"strings"
	"testing"

	"cadastre/internal/textfile"
)

func TestNamedEncodings(t *testing.T) {
	for _, tt := range []struct{ name, saved, want string }{
		{"windows-1250", "Plze\xf2\r\n", "Plzeň\n"},
		{"WIN1250", "\x8akoda", "Škoda"},
		{"latin-1", "K\xf6ln", "Köln"},
		{"cp1250", "SP\xd3\xa3KA\n\xa3\xf3d\x9f", "SPÓŁKA\nŁódź"},
		{"ISO_8859-2", "\xa9koda", "Škoda"},
		{"latin1", "\x80 \xfc", "€ ü"},
		{"cp850", "K\x94ln", "Köln"},
		{"koi8-r", "\xd2\xc6", "рф"},
		{"Shift_JIS", "\x93\xfa\x96\x7b", "日本"},
		{"windows-1250", "\ufeffŠkoda", "Škoda"},
		{"UTF-8", "Škoda", "Škoda"},
		{"windows-1250", "Škoda", "the text is in UTF-8, and would be garbled if it were read as windows-1250: name no encoding for it"},
		{"latin1", strings.Repeat("plain\n", 20000) + "Köln", "the text is in UTF-8, and would be garbled if it were read as latin1: name no encoding for it"},
		{"latin1", "M\xfcnchen\nKöln\nZ\xfcrich\n", "line 2 is in UTF-8, and would be garbled if it were read as latin1: save the whole file in one encoding"},
		{"koi8-r", "Тула\n\xd2\xc6", "line 1 is in UTF-8, and would be garbled if it were read as koi8-r: save the whole file in one encoding"},
		{"windows-1253", "a\n\xaa", "line 2 is not text in windows-1253: save the file as UTF-8, or give its encoding, as in --encoding windows-1252"},
		{"ascii", "K\xf6ln", "line 1 is not text in UTF-8 or UTF-16: save the file as UTF-8, or give its encoding, as in --encoding windows-1252"},
		{"", "a\n\x8akoda", "line 2 is not text in UTF-8 or UTF-16: save the file as UTF-8, or give its encoding, as in --encoding windows-1252"},
		{"", "PK\x03\x04\x14\x00", "the file is a spreadsheet or a ZIP archive: save the sheet as CSV in UTF-8, or unpack the archive"},
		{"latin1", "\x1f\x8b\x08\x00", "the file is compressed with gzip: unpack it first"},
		{"ansi", "", `the encoding "ansi" is not known; examples are utf-8, windows-1250, iso-8859-2, koi8-r, cp850 and shift_jis`},
	} {
		var got []byte
		text, err := textfile.NamedReader(strings.NewReader(tt.saved), tt.name)
		if err == nil {
			got, err = io.ReadAll(text)
		}
		if err != nil {
			got = []byte(err.Error())
		}
		if string(got) != tt.want {
			t.Errorf("%.40q in %s: %.200q, want %q", tt.saved, tt.name, got, tt.want)
		}
	}
}
