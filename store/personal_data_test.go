package store

import (
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"
	"testing"
)

const classesFile = "testdata/personal_data.txt"

// The classes. classesFile explains them.
const (
	classPersonal = "personal"
	classText     = "text"
	classKept     = "kept"
	classNeither  = "neither"
)

// classes has the class of each "list field" and of each "table name".
type classes map[string]string

func readClasses(t *testing.T) classes {
	t.Helper()
	content, err := os.ReadFile(classesFile)
	if err != nil {
		t.Fatal(err)
	}
	all := classes{}
	for line := range strings.Lines(string(content)) {
		entry, reason, _ := strings.Cut(line, "#")
		words := strings.Fields(entry)
		switch {
		case len(words) == 0:
			continue
		case len(words) < 3 || !slices.Contains([]string{classPersonal, classText, classKept, classNeither}, words[1]):
			t.Fatalf("%s: want a list, a class and fields, but the line is: %s", classesFile, line)
		case (words[1] == classPersonal || words[1] == classKept) && strings.TrimSpace(reason) == "":
			t.Errorf("%s: say behind a # how this data is erased, or why it stays: %s", classesFile, line)
		}
		for _, field := range words[2:] {
			name := words[0] + " " + field
			if all[name] != "" {
				t.Errorf("%s has %s twice", classesFile, name)
			}
			all[name] = words[1]
		}
	}
	return all
}

// hasPersonalPart reports whether a list or any of its parts has a personal field.
func (c classes) hasPersonalPart(s *schema, list string) bool {
	return slices.ContainsFunc(s.lists[list], func(f storedField) bool {
		return c[list+" "+f.path] == classPersonal || c.hasPersonalPart(s, f.list)
	})
}

// textsOf returns the classes of the free texts of a list and of its parts, by their paths.
func (c classes) textsOf(s *schema, list string) map[string]string {
	texts := map[string]string{}
	for _, field := range s.lists[list] {
		if class := c[list+" "+field.path]; class == classText || class == classKept {
			texts[field.path] = class
		}
		for path, class := range c.textsOf(s, field.list) {
			texts[field.path+"."+path] = class
		}
	}
	return texts
}

func TestEveryStoredFieldIsClassified(t *testing.T) {
	s, unused := readSchema(t), readClasses(t)
	all, missing := maps.Clone(unused), []string(nil)
	require := func(list string, names []string) {
		names = slices.DeleteFunc(names, func(name string) bool {
			delete(unused, list+" "+name)
			return all[list+" "+name] != ""
		})
		if len(names) > 0 {
			missing = append(missing, fmt.Sprintf("%s CLASS %s", list, strings.Join(names, " ")))
		}
	}
	require("table", slices.Sorted(maps.Keys(s.tables)))
	for _, list := range slices.Sorted(maps.Keys(s.lists)) {
		var names []string
		for _, field := range s.lists[list] {
			// A part is classified in its own list, but each place that holds personal data says how it goes.
			if field.list == "" || all.hasPersonalPart(s, field.list) {
				names = append(names, field.path)
			}
		}
		if strings.HasPrefix(list, "policy") && all[list+" *"] == classNeither {
			names = []string{"*"}
		}
		require(list, names)
	}
	if len(missing) > 0 {
		t.Errorf("add these to store/%s, with personal, text, kept or neither for CLASS; its head explains them:\n%s", classesFile, strings.Join(missing, "\n"))
	}
	for _, name := range slices.Sorted(maps.Keys(unused)) {
		t.Errorf("remove %s from store/%s: nothing of that name needs a class", name, classesFile)
	}
}
