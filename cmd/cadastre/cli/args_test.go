package cli

import (
	"testing"
	"time"
)

func TestParseSpan(t *testing.T) {
	start := time.Date(2024, 2, 29, 12, 0, 0, 0, time.UTC)
	for text, want := range map[string]time.Time{
		"45d":    start.AddDate(0, 0, 45),
		"1y":     start.AddDate(1, 0, 0),
		"1d12h":  start.Add(36 * time.Hour),
		"90s":    start.Add(90 * time.Second),
		"1y1d1h": start.AddDate(1, 0, 1).Add(time.Hour),
	} {
		move, err := ParseSpan(text)
		if err != nil {
			t.Errorf("parseSpan(%q): %v", text, err)
			continue
		}
		if got := move(start); !got.Equal(want) {
			t.Errorf("parseSpan(%q) moves to %v, want %v", text, got, want)
		}
	}
	for _, text := range []string{"", "-1d", "1", "d", "1d1y", "1w", "soon"} {
		if _, err := ParseSpan(text); err == nil {
			t.Errorf("parseSpan(%q) is accepted", text)
		}
	}
}

func TestArgumentIsOneName(t *testing.T) {
	for text, want := range map[string]string{"https://a.example/shop": "a.example", "a.example/b.example": "", "https://a.example/x,b.example": ""} {
		if name, err := ParseName(text); name != want || (err == nil) != (want != "") {
			t.Errorf("%q is %q (%v), want %q", text, name, err, want)
		}
	}
}
