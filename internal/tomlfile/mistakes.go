package tomlfile

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"unicode"

	"github.com/pelletier/go-toml/v2/unstable"
)

const (
	// maxMistakes bounds the work on a file that is not the expected one.
	maxMistakes = 50
	// maxRereadBytes bounds the work on a large file, which is read again for each attempt to get past
	// a mistake. The largest file gets four attempts, and one of ordinary size hundreds.
	maxRereadBytes = 4 * maxBytes
)

// A Draft is a document whose mistakes are all to be reported at once.
type Draft struct {
	// Settings has the settings of the document, without those whose lines could not be read. It is
	// nil if a mistake hides the rest of the document.
	Settings Settings

	name     string
	lines    map[string]int
	mistakes []mistake
	// unread has the keys of the lines that could not be read.
	unread []string
	// attemptsLeft is how often the document may still be read again.
	attemptsLeft int
}

type mistake struct {
	line    int
	problem string
}

// NewDraft parses a document. It goes on after a line of which only the value is wrong.
func NewDraft(name, text string) *Draft {
	d := &Draft{name: name, attemptsLeft: max(1, maxRereadBytes/max(1, len(text)))}
	lines := strings.Split(text, "\n")
	for ; len(d.mistakes) < maxMistakes && d.attemptsLeft > 0; d.attemptsLeft-- {
		text = strings.Join(lines, "\n")
		settings, err := ParseSettings(text)
		if err == nil {
			d.Settings, d.lines = settings, keyLines(text)
			break
		}
		line, _, problem := describe(err)
		if line < 1 || line > len(lines) {
			d.mistakes = append(d.mistakes, mistake{0, problem})
			break
		}
		key, _, _ := strings.Cut(lines[line-1], "=")
		lines[line-1] = key + "= 0"
		if _, err := ParseSettings(strings.Join(lines[:line], "\n")); err != nil {
			d.mistakes = append(d.mistakes, mistake{line, problem})
			break
		}
		d.mistakes = append(d.mistakes, mistake{line, fmt.Sprintf("the value of %s cannot be read (%s); a text needs quotes", strings.TrimSpace(key), problem)})
	}
	for _, key := range d.Settings.Keys() {
		if slices.ContainsFunc(d.mistakes, func(m mistake) bool { return m.line == d.Line(key) }) {
			d.unread = append(d.unread, key)
			delete(d.Settings, key)
		}
	}
	return d
}

// keyLines returns the line on which each key and table of a valid document first appears.
func keyLines(text string) map[string]int {
	lines := map[string]int{}
	table := ""
	var parser unstable.Parser
	line := 1
	counted := 0
	for parser.Reset([]byte(text)); parser.NextExpression(); {
		expression := parser.Expression()
		key := table
		if expression.Kind != unstable.KeyValue {
			key = ""
		}
		for parts := expression.Key(); parts.Next(); {
			offset := int(parts.Node().Raw.Offset)
			line = line + strings.Count(text[counted:offset], "\n")
			counted = offset
			key = strings.TrimPrefix(key+"."+string(parts.Node().Data), ".")
			lines[key] = cmp.Or(lines[key], line)
		}
		if expression.Kind != unstable.KeyValue {
			table = key
		}
	}
	return lines
}

// Line returns the line of a key, or else that of the nearest table around it, or else 0.
func (d *Draft) Line(key string) int {
	for d.lines[key] == 0 && key != "" {
		key = key[:max(0, strings.LastIndexByte(key, '.'))]
	}
	return d.lines[key]
}

// Has reports whether the document sets the key, whether or not its value can be read.
func (d *Draft) Has(key string) bool { return d.Settings[key] != nil || slices.Contains(d.unread, key) }

// Report records a mistake at the line of a key, unless that line could not be read.
func (d *Draft) Report(key, format string, args ...any) {
	if !slices.Contains(d.unread, key) {
		d.mistakes = append(d.mistakes, mistake{d.Line(key), fmt.Sprintf(format, args...)})
	}
}

// Mistakes returns a line of text for each mistake, in the order of the document.
func (d *Draft) Mistakes() (list []string) {
	slices.SortStableFunc(d.mistakes, func(a, b mistake) int { return a.line - b.line })
	for _, m := range d.mistakes {
		if m.line == 0 {
			list = append(list, fmt.Sprintf("%s: %s", d.name, m.problem))
		} else {
			list = append(list, fmt.Sprintf("%s:%d: %s", d.name, m.line, m.problem))
		}
	}
	return list
}

// Check reports every mistake in a table, although the function check returns only the first error.
// Check looks for the setting whose removal makes that error go away, reports the error at that
// setting's line, and checks the rest again. standIns has valid values for the settings that cannot
// simply be left out. An error whose setting is not found is reported at the table's line, and is the last.
func (d *Draft) Check(table string, standIns Settings, check func(Settings) error) {
	settings := d.Settings.Table(table)
	repaired := map[string]bool{}
	for _, key := range d.unread {
		if inner, found := strings.CutPrefix(key, table+"."); found {
			settings = repair(settings, standIns, inner)
			repaired[inner] = true
		}
	}
	for err := check(settings); err != nil && len(d.mistakes) < maxMistakes; {
		problem := err.Error()
		suspects := slices.DeleteFunc(settings.With(standIns).Keys(), func(key string) bool { return repaired[key] })
		sortByMentions(suspects, problem, settings)
		suspects = suspects[:min(len(suspects), d.attemptsLeft)]
		at := slices.IndexFunc(suspects, func(key string) bool {
			d.attemptsLeft--
			err = check(repair(settings, standIns, key))
			return err == nil || err.Error() != problem
		})
		if at < 0 {
			d.Report(table, "%s", problem)
			return
		}
		// An error that names a repaired setting follows from that repair.
		if !slices.ContainsFunc(wordsOf(problem, "._"), func(word string) bool { return repaired[word] && strings.ContainsAny(word, "._") }) {
			d.Report(table+"."+suspects[at], "%s", problem)
		}
		settings = repair(settings, standIns, suspects[at])
		repaired[suspects[at]] = true
	}
}

// repair returns a copy of settings in which key is removed, or has its value from standIns if
// there is one.
func repair(settings, standIns Settings, key string) Settings {
	repaired := settings.With(Settings{key: standIns[key]})
	if standIns[key] == nil {
		delete(repaired, key)
	}
	return repaired
}

// sortByMentions puts first the keys of the settings of which an error quotes most. The whole key
// counts most, and its value least.
func sortByMentions(keys []string, problem string, settings Settings) {
	const wholeKey, partOfKey = 100, 10
	quotedKeys := wordsOf(problem, "._")
	quotedWords := slices.Compact(slices.Sorted(slices.Values(wordsOf(problem, ""))))
	scores := make(map[string]int, len(keys))
	for _, key := range keys {
		if slices.Contains(quotedKeys, key) {
			scores[key] += wholeKey
		}
		keyWords := wordsOf(key, "")
		valueWords := wordsOf(fmt.Sprint(settings[key]), "")
		for _, word := range quotedWords {
			if slices.Contains(keyWords, word) {
				scores[key] += partOfKey
			} else if slices.Contains(valueWords, word) {
				scores[key]++
			}
		}
	}
	slices.SortStableFunc(keys, func(a, b string) int { return scores[b] - scores[a] })
}

// wordsOf returns the runs of letters, digits and the given marks.
func wordsOf(text, marks string) []string {
	return strings.FieldsFunc(text, func(r rune) bool {
		return !unicode.IsLetter(r) && !unicode.IsDigit(r) && !strings.ContainsRune(marks, r)
	})
}
