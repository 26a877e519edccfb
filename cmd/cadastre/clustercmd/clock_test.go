package clustercmd

import "testing"

func TestParseClockMode(t *testing.T) {
	for text, ok := range map[string]bool{
		"system": true, "manual": true, "2000-06-01T00:00:00Z": true, "2000-06-01": true, "yesterday": false,
	} {
		if _, err := ParseClockMode(text); (err == nil) != ok {
			t.Errorf("parseClockMode(%q): %v", text, err)
		}
	}
}
