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
