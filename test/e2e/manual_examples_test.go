package e2e

import (
	"os"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// A manualExample is a block of commands, and the output that they must print, if any.
type manualExample struct{ file, text, commands, shown string }

func examplesIn(file, text string) (examples []manualExample) {
	for _, m := range regexp.MustCompile("(?ms)^```sh\n(.*?)^```\n(?:\n```text output\n(.*?)^```\n)?").FindAllStringSubmatch(text, -1) {
		examples = append(examples, manualExample{file: file, text: m[0], commands: m[1], shown: m[2]})
	}
	return examples
}

func textOf(t *testing.T, file string) string {
	t.Helper()
	text, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

// pageOf returns the file of a page of a group.
func pageOf(group, name string) string { return path.Join(manualDir, group, name+".md") }

// examplesOfGroup returns the commands that make the cluster, and then the examples of the group's
// pages with the steps of its file in testdata. A heading there says "At the end", or it says
// "Before" or "Output of" and quotes a part of one example.
func examplesOfGroup(t *testing.T, group string) []manualExample {
	t.Helper()
	var shown []manualExample
	for _, name := range manualGroups()[group] {
		found := examplesIn(pageOf(group, name), textOf(t, pageOf(group, name)))
		if len(found) == 0 {
			t.Fatalf("%s has no commands to run", pageOf(group, name))
		}
		shown = append(shown, found...)
	}
	file, before := path.Join(stepsDir, group+".md"), make([][]manualExample, len(shown)+1)
	for _, section := range strings.Split(textOf(t, file), "\n## ")[1:] {
		heading, body, _ := strings.Cut(section, "\n")
		switch kind, quoted, _ := strings.Cut(strings.TrimSuffix(heading, "`"), " `"); kind {
		case "At the end":
			before[len(shown)] = examplesIn(file, body)
		case "Before":
			at := exampleWith(t, shown, quoted)
			before[at] = append(before[at], examplesIn(file, body)...)
		case "Output of":
			_, output, _ := strings.Cut(body, "```text output\n")
			shown[exampleWith(t, shown, quoted)].shown, _, _ = strings.Cut(output, "```")
		default:
			t.Fatalf("%s has the unknown heading %q", file, heading)
		}
	}
	cluster := path.Join(stepsDir, "cluster.md")
	all := examplesIn(cluster, textOf(t, cluster))
	for i, example := range shown {
		all = append(append(all, before[i]...), example)
	}
	return append(all, before[len(shown)]...)
}

// exampleWith returns the index of the only example whose commands have the text.
func exampleWith(t *testing.T, examples []manualExample, text string) int {
	t.Helper()
	hasText := func(e manualExample) bool { return strings.Contains(e.commands, text) }
	at := slices.IndexFunc(examples, hasText)
	if at < 0 || slices.ContainsFunc(examples[at+1:], hasText) {
		t.Fatalf("%s needs exactly one example with %q", stepsDir, text)
	}
	return at
}

// TestStepsFitTheManual reports at once if an edit of a page has taken a step's example away.
func TestStepsFitTheManual(t *testing.T) {
	for group := range manualGroups() {
		examplesOfGroup(t, group)
	}
}
