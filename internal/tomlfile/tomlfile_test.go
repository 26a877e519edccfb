package tomlfile_test

import (
	"strings"
	"testing"

	"cadastre/internal/tomlfile"
)

// TestDecodeErrors proves that errors say where what is wrong, in words of the document.
func TestDecodeErrors(t *testing.T) {
	type part struct {
		Days  uint32 `toml:"days"`
		Price string `toml:"price"`
	}
	var document struct {
		Part  part   `toml:"part" comment:"a table of type part"`
		Parts []part `toml:"parts"`
	}
	for text, want := range map[string]string{
		"[part]\ndays = 'ten'\n":    `a.toml:2:8: key "part.days": the value is a whole number: write it in digits, without quotes`,
		"[part]\nprice = 10.00\n":   `a.toml:2:9: key "part.price": the value is a text: write it in quotes`,
		"part = 10\n":               `a.toml:1:8: key "part": cannot decode TOML integer into table`,
		"parts = 10\n":              `a.toml:1:9: key "parts": cannot decode TOML integer into array of tables`,
		"[part]\nday = 10\n":        `a.toml:2: unknown key "part.day"`,
		"parts = [{ day = 1 }]\n":   `a.toml:1: unknown key "parts.day"`,
		"[part]\ndays = 1\n[part\n": `a.toml:3:`,
	} {
		if err := tomlfile.Decode(strings.NewReader(text), "a.toml", &document); err == nil || !strings.HasPrefix(err.Error(), want) {
			t.Errorf("%q: %v, want %s", text, err, want)
		}
	}
}
