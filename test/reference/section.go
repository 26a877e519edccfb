package reference

import (
	"fmt"
	"os"
	"strings"
)

// Section checks that a page has the text between its "begin name" and "end name" comments. With
// write, it puts the text there.
func Section(page, name, text string, write bool) error {
	data, err := os.ReadFile(page)
	if err != nil {
		return fmt.Errorf("read the manual: %w", err)
	}
	begin := "<!-- begin " + name + " -->\n"
	end := "<!-- end " + name + " -->"
	head, rest, opened := strings.Cut(string(data), begin)
	shown, tail, closed := strings.Cut(rest, end)
	switch {
	case !opened || !closed:
		return fmt.Errorf("%s has no section %q", page, name)
	case shown == text:
		return nil
	case write:
		if err := os.WriteFile(page, []byte(head+begin+text+end+tail), 0o644); err != nil {
			return fmt.Errorf("write the manual: %w", err)
		}
		return nil
	default:
		return fmt.Errorf("section %q of %s is out of date: run make reference", name, page)
	}
}
