package e2e

import (
	"regexp"
	"strings"
	"testing"

	"cadastre/test/devtest"
)

// readingVerbs returns those of the session of TestStoryReleasedOutput whose text for people is kept in
// testdata/text-output.txt: each line of it is there still. New lines are free; `make
// keep-released` adds them. Who changes a line on purpose removes the old one from the file.
func readingVerbs() []string {
	return []string{
		"domain status", "premium list", "reserved list", "tld tables", "tld list", "tld show", "launch applications", "registrar list",
		"registrar ledger", "show", "maintenance list", "maintenance show", "disclosure list", "host users", "operator revoked",
	}
}

// textOutput runs a command and returns the lines that it prints for people, behind the verb,
// without what changes.
func textOutput(t *testing.T, binary, cluster, verb string, args []string) (lines []string) {
	t.Helper()
	r := devtest.Run(t, binary, withCluster(args, cluster)...)
	if r.Code != 0 {
		t.Errorf("%q: exit status %d: %s", args, r.Code, r.Stderr)
	}
	// Times, ports and identifiers: words with a digit, or with 16 random characters, which have none once in 28 times.
	changing := regexp.MustCompile(`[^\s'"]*([0-9]|[A-Z]{16})[^\s'"]*`)
	for line := range strings.Lines(r.Stdout) {
		if words := strings.Fields(changing.ReplaceAllString(line, "#")); len(words) > 0 {
			lines = append(lines, verb+": "+strings.Join(words, " "))
		}
	}
	return lines
}
