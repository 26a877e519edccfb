package staffcmd

import (
	"fmt"
	"strings"
	"testing"

	"cadastre/cmd/cadastre/cli"
)

func TestFilesOfCases(t *testing.T) {
	for text, want := range map[string]string{
		"ticket\tdomain\timitates\n17\tbad-one.example\tshop.example\n\tbad-two.example\tbank.example\n": "[bad-one.example bad-two.example] <nil>",
		"Domain\nb\xfccher.example\n": "[bücher.example] <nil>",
		"ticket,domain\n17,\n":        "[] -: line 2: the row has no name",
		"domain\n":                    "[] - has no names",
	} {
		var notes strings.Builder
		names, err := readCaseNames(&cli.App{Stdin: strings.NewReader(text), Stderr: &notes, Encoding: "windows-1252"}, "-")
		if got := fmt.Sprint(names, err); got != want || strings.Contains(text, "imitates") != strings.Contains(notes.String(), `"imitates"`) {
			t.Errorf("%q: %s with the notes %q, want %s", text, got, notes.String(), want)
		}
	}
}
