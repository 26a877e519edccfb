package tomlfile

import (
	"errors"
	"fmt"
	"reflect"
	"strings"
	"testing"

	"github.com/pelletier/go-toml/v2"
)

func TestADocumentHasALimit(t *testing.T) {
	var document struct{}
	longest := strings.Repeat("#", maxBytes)
	if err := Decode(strings.NewReader(longest), "settings.toml", &document); err != nil {
		t.Errorf("at the limit: %v", err)
	}
	err := Decode(strings.NewReader(longest+"#"), "settings.toml", &document)
	if err == nil || !strings.Contains(err.Error(), "more than 1048576 bytes") {
		t.Errorf("beyond the limit: %v", err)
	}
}

func TestAKeyHasALimit(t *testing.T) {
	const room = maxKeyBytes - len("ab.cd.")
	for name, around := range map[string][2]string{
		"dotted":          {"x = 1\nab.cd.", " = 1"},
		"in a table":      {"[ab.cd]\n", " = 1"},
		"of a table":      {"[other]\n[ab.cd.", "]"},
		"in a list":       {"[[ab]]\ncd = [{ ", " = 1 }]"},
		"in inline table": {"x = 1\nab = { y = 1, cd = { ", " = 1 } }"},
	} {
		var tables map[string]any
		longest := around[0] + strings.Repeat("k", room) + around[1]
		if err := Decode(strings.NewReader(longest), "settings.toml", &tables); err != nil {
			t.Errorf("%s, at the limit: %v", name, err)
		}
		tooLong := around[0] + strings.Repeat("k", room+1) + around[1]
		const want = "settings.toml: line 2 has a key of more than 1024 bytes"
		if err := Decode(strings.NewReader(tooLong), "settings.toml", &tables); err == nil || !strings.HasPrefix(err.Error(), want) {
			t.Errorf("%s, beyond the limit: %v", name, err)
		}
		if mistakes := NewDraft("settings.toml", tooLong).Mistakes(); len(mistakes) != 1 || !strings.HasPrefix(mistakes[0], want) {
			t.Errorf("%s, beyond the limit in a draft: %q", name, mistakes)
		}
	}
}

// repeatLines numbers a format's copies from 1 on.
func repeatLines(format string, count int) string {
	var text strings.Builder
	for n := range count {
		fmt.Fprintf(&text, format, n+1)
	}
	return text.String()
}

func TestDifferentKeysHaveALimit(t *testing.T) {
	var tables map[string]any
	for name, text := range map[string]string{
		"at the limit": repeatLines("k%d = 1\n", maxKeys),
		"a long list":  repeatLines("[[list]]\nk = %d\n", 2*maxKeys),
	} {
		if err := Decode(strings.NewReader(text), "a.toml", &tables); err != nil {
			t.Errorf("%s: %v", name, err)
		}
	}
	tooMany := repeatLines("k%d = 1\n", maxKeys+1)
	want := fmt.Sprintf(`a.toml: with "k%d" in line %[1]d, the file has more than`, maxKeys+1)
	if err := Decode(strings.NewReader(tooMany), "a.toml", &tables); err == nil || !strings.HasPrefix(err.Error(), want) {
		t.Errorf("beyond the limit: %v", err)
	}
	if mistakes := NewDraft("a.toml", tooMany).Mistakes(); len(mistakes) != 1 || !strings.HasPrefix(mistakes[0], want) {
		t.Errorf("beyond the limit in a draft: %q", mistakes)
	}
	if err := DecodeManyKeys(strings.NewReader(tooMany), "a.toml", &tables); err != nil {
		t.Errorf("without the limit: %v", err)
	}
}

type samplePart struct {
	Days   int `toml:"days,omitempty"`
	Hidden struct{ Inner int }
}

// SampleExtra is exported, because the library fills no other embedded pointer.
type SampleExtra struct{ Extra int }

// sample has each kind of field that the library tells apart.
type sample struct {
	Hidden struct{ Outer int }
	samplePart
	*SampleExtra
	Part     *samplePart           `toml:"part"`
	Parts    []samplePart          `toml:"parts"`
	ByName   map[string]samplePart `toml:"by_name"`
	Free     any                   `toml:"free"`
	Left     int                   `toml:"-"`
	Untagged int
	private  int //nolint:unused // a document must not reach it
}

// FuzzUnknownKeys: checkKeys refuses the key that the library would refuse first.
func FuzzUnknownKeys(f *testing.F) {
	for _, text := range []string{
		"days = 1\nextra = 1\nUNTAGGED = 1\nhidden.outer = 1\nfree.a.b = [{ c = 1 }]\n[part]\nhidden.inner = 1\n[[parts]]\n[parts.hidden]\n[by_name.a]\ndays = 1",
		"left = 1", "'-' = 1", "private = 1", "samplePart.days = 1", "hidden.inner = 1", "'part.days' = 1", "'' = 1",
		"[part]\nday = 1", "[part]\n[other.days]", "[[parts]]\n[[parts]]\nday = 1\nweek = 1", "[by_name.a]\nday = 1",
		"parts = [\n{ days = 1 },\n{ hidden = { outer = 1 } },\n]",
	} {
		f.Add(text)
	}
	f.Fuzz(func(t *testing.T, text string) {
		err := toml.NewDecoder(strings.NewReader(text)).DisallowUnknownFields().Decode(&sample{})
		strict, isStrict := errors.AsType[*toml.StrictMissingError](err)
		if (err != nil && !isStrict) || len(text) > maxKeyBytes {
			return
		}
		want := 0
		if isStrict {
			want, _ = strict.Errors[0].Position()
		}
		got := 0
		if err := checkKeys([]byte(text), reflect.TypeFor[sample](), maxKeys); err != nil {
			got, _, _ = describe(err)
		}
		if got != want {
			t.Errorf("the first unknown key of %q is in line %d, want %d", text, got, want)
		}
	})
}

func TestALargeDraftIsReadAgainOnlyAFewTimes(t *testing.T) {
	const attempts = maxRereadBytes / maxBytes
	fill := func(text string) string { return text + strings.Repeat("#", maxBytes-len(text)) }
	if mistakes := NewDraft("a.toml", fill(repeatLines("k%d = red\n", maxMistakes))).Mistakes(); len(mistakes) != attempts {
		t.Errorf("values that cannot be read: %q", mistakes)
	}
	d := NewDraft("a.toml", fill("[part]\n"+repeatLines("k%d = 1\n", maxMistakes)))
	checks := 0
	d.Check("part", nil, func(settings Settings) error {
		checks++
		return settings.Decode(&sample{})
	})
	if mistakes := d.Mistakes(); checks != 1+attempts || len(mistakes) != checks || mistakes[1] != `a.toml:2: unknown key "k1"` {
		t.Errorf("%d checks of unknown keys find %q", checks, mistakes)
	}
}
