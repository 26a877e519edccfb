package devcmd

import (
	"os"
	"path/filepath"
	"testing"
)

func TestLastLogLine(t *testing.T) {
	const started = "level=INFO msg=\"node started\"\n"
	for _, test := range []struct{ log, want string }{
		{"", ""},
		{started + "one\ntwo\n", "two"},
		{started + "one\ncadastre: the disk is gone\n", "cadastre: the disk is gone"},
		{started + "cadastre: the disk is gone\nanother part went on for a moment\n", "cadastre: the disk is gone"},
		{"cadastre: the last time\n" + started + "now\n", "now"},
	} {
		path := filepath.Join(t.TempDir(), "log")
		if err := os.WriteFile(path, []byte(test.log), 0o600); err != nil {
			t.Fatal(err)
		}
		if got := LastLogLine(path); got != test.want {
			t.Errorf("of %q: %q, want %q", test.log, got, test.want)
		}
	}
}
