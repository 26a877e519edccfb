package shellword

import (
	"os/exec"
	"testing"
)

func TestShellTakesWordsAsTheyAre(t *testing.T) {
	for _, word := range []string{"", "a b", "it's", "$HOME", "`echo a`", "a;b", "*", "~", `"\`, "a#b c", "é"} {
		out, err := exec.CommandContext(t.Context(), "sh", "-c", "printf '[%s]' "+Quote(word)).Output()
		if err != nil || string(out) != "["+word+"]" {
			t.Errorf("%q arrives as %s: %v", word, out, err)
		}
	}
}
