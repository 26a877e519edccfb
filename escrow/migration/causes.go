package migration

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
)

// maxCauses limits the number of causes in a causeList. The screen shows two such lists: the causes
// that need a decision, and the others.
const maxCauses = 200

// particulars matches what differs between findings of one cause: quoted values, and words with a
// digit or an inner dot, such as dates and names.
var particulars = regexp.MustCompile(`"(?:[^"\\]|\\.)*"|[^\s"]*(?:\d|\.\w)[^\s"]*`)

// untranslated matches the value in a finding that asks for a translation.
var untranslated = regexp.MustCompile(` is ("(?:[^"\\]|\\.)*"); want .* under \[values\.`)

// maxValuesOfCause limits how many different untranslated values the screen lists for one cause.
const maxValuesOfCause = 20

// causeOf returns the key that all findings with the same cause share. format is the format string
// from which the text was made, or "" if it is not known.
func causeOf(format, text string) string {
	if format != "" && format != "%s" {
		return format
	}
	return particulars.ReplaceAllString(text, "")
}

// causeList groups findings by cause, in the order of their first appearance.
type causeList struct {
	keys, examples []string
	counts         map[string]int
	values         map[string][]string
	unlisted       int
}

func (l *causeList) add(key, example string) {
	if l.counts == nil {
		l.counts = map[string]int{}
		l.values = map[string][]string{}
	}
	if l.counts[key] == 0 {
		if len(l.keys) == maxCauses {
			l.unlisted++
			return
		}
		l.keys = append(l.keys, key)
		l.examples = append(l.examples, example)
	}
	l.counts[key]++
	if match := untranslated.FindStringSubmatch(example); match != nil && len(l.values[key]) < maxValuesOfCause && !slices.Contains(l.values[key], match[1]) {
		l.values[key] = append(l.values[key], match[1])
	}
}

// countsText returns one line for each cause, with its count and an example. The most frequent
// cause comes first.
func (l *causeList) countsText() string {
	order := make([]int, len(l.keys))
	for i := range order {
		order[i] = i
	}
	slices.SortStableFunc(order, func(a, b int) int { return l.counts[l.keys[b]] - l.counts[l.keys[a]] })
	var b strings.Builder
	for _, i := range order {
		fmt.Fprintf(&b, "%9d %s\n", l.counts[l.keys[i]], l.examples[i])
	}
	if l.unlisted > 0 {
		fmt.Fprintf(&b, "%9d of other kinds\n", l.unlisted)
	}
	return b.String()
}

func (l *causeList) text() string {
	var b strings.Builder
	for i, key := range l.keys {
		fmt.Fprintf(&b, "  %s\n", l.examples[i])
		if more := l.counts[key] - 1; more > 0 {
			fmt.Fprintf(&b, "    and %d more with this cause\n", more)
		}
		if values := l.values[key]; len(values) > 1 {
			fmt.Fprintf(&b, "    the values include %s\n", strings.Join(values, ", "))
		}
	}
	if l.unlisted > 0 {
		fmt.Fprintf(&b, "  and %d with other causes\n", l.unlisted)
	}
	return b.String()
}
