package textfile_test

import (
	"io"
	"strings"
	"testing"

	"cadastre/internal/textfile"
)

func TestPartDoesNotPassForTheWhole(t *testing.T) {
	if text, err := io.ReadAll(textfile.Reader(textfile.Limit(strings.NewReader("a\nb\n"), 4))); err != nil || string(text) != "a\nb\n" {
		t.Errorf("at the limit: %q, %v", text, err)
	}
	if text, err := io.ReadAll(textfile.Reader(textfile.Limit(strings.NewReader("a\nb\n"), 2))); err == nil || !strings.Contains(err.Error(), "more than 2 bytes") {
		t.Errorf("beyond the limit: %q, %v", text, err)
	}
}
