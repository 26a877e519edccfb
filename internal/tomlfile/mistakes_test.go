package tomlfile_test

import (
	"errors"
	"slices"
	"strings"
	"testing"

	"cadastre/internal/tomlfile"
)

// checkPart stops at the first mistake, as the checks of real documents do.
func checkPart(settings tomlfile.Settings) error {
	var part struct {
		Name  string `toml:"name"`
		Days  uint32 `toml:"days"`
		Inner struct {
			Price string `toml:"price"`
		} `toml:"inner"`
	}
	switch err := settings.Decode(&part); {
	case err != nil:
		return err
	case part.Name == "":
		return errors.New("the name is missing")
	case part.Days > 9:
		return errors.New("that is too long")
	}
	return nil
}

func mistakesIn(text string) []string {
	d := tomlfile.NewDraft("a.toml", text)
	if d.Settings != nil {
		d.Check("part", tomlfile.Settings{"name": "x"}, checkPart)
	}
	return d.Mistakes()
}

func TestDraftReportsEveryMistake(t *testing.T) {
	got := mistakesIn("list = [\n1,\n]\r\n[part]\ndays = 10\ncolour = red\n\n[part.inner]\nprice = 5\nday = 1\n")
	want := []string{"a.toml:4: the name is missing", "a.toml:5: that is too long", "a.toml:6: the value of colour", `a.toml:9: key "inner.price"`, `a.toml:10: unknown key "inner.day"`}
	if !slices.EqualFunc(got, want, strings.HasPrefix) {
		t.Errorf("%q, want %q", got, want)
	}
}

// FuzzDraft: a document without mistakes passes the check.
func FuzzDraft(f *testing.F) {
	f.Add("[part]\nname = 'x'\ninner = { price = '1' }\n")
	f.Add("a = b\n[[part]]\n\"days.x\" = [1,\n")
	f.Fuzz(func(t *testing.T, text string) {
		if len(mistakesIn(text)) > 0 {
			return
		}
		settings, err := tomlfile.ParseSettings(text)
		if err := errors.Join(err, checkPart(settings.Table("part"))); err != nil {
			t.Errorf("no mistake is reported, but: %v", err)
		}
	})
}
