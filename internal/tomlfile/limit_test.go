package tomlfile

import (
	"strings"
	"testing"
)

func TestADocumentHasALimit(t *testing.T) {
	var document struct{}
	longest := strings.Repeat("#", maxBytes)
	if err := Decode(strings.NewReader(longest), "settings.toml", &document); err != nil {
		t.Errorf("at the limit: %v", err)
	}
	err := Decode(strings.NewReader(longest+"#"), "settings.toml", &document)
	if err == nil || !strings.Contains(err.Error(), "more than 1048576 bytes") {
		t.Errorf("beyond the limit: %v", err)
	}
}

func TestAKeyHasALimit(t *testing.T) {
	const room = maxKeyBytes - len("ab.cd.")
	for name, around := range map[string][2]string{
		"dotted":          {"x = 1\nab.cd.", " = 1"},
		"in a table":      {"[ab.cd]\n", " = 1"},
		"of a table":      {"[other]\n[ab.cd.", "]"},
		"in a list":       {"[[ab]]\ncd = [{ ", " = 1 }]"},
		"in inline table": {"x = 1\nab = { y = 1, cd = { ", " = 1 } }"},
	} {
		var tables map[string]any
		longest := around[0] + strings.Repeat("k", room) + around[1]
		if err := Decode(strings.NewReader(longest), "settings.toml", &tables); err != nil {
			t.Errorf("%s, at the limit: %v", name, err)
		}
		tooLong := around[0] + strings.Repeat("k", room+1) + around[1]
		const want = "settings.toml: line 2 has a key of more than 1024 bytes"
		if err := Decode(strings.NewReader(tooLong), "settings.toml", &tables); err == nil || !strings.HasPrefix(err.Error(), want) {
			t.Errorf("%s, beyond the limit: %v", name, err)
		}
		if mistakes := NewDraft("settings.toml", tooLong).Mistakes(); len(mistakes) != 1 || !strings.HasPrefix(mistakes[0], want) {
			t.Errorf("%s, beyond the limit in a draft: %q", name, mistakes)
		}
	}
}
