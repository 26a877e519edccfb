package pdf

import (
	"bytes"
	"os"
	"path/filepath"
	"testing"

	"codeberg.org/go-fonts/dejavu/dejavusansmono"
	"codeberg.org/go-fonts/dejavu/dejavuserif"
	"github.com/go-text/typesetting/font"
	"golang.org/x/image/font/gofont/goregular"
)

// Two files have the letter. Which one a document gets must not depend on what was printed before.
func TestFontOfACharacterDoesNotDependOnEarlierOnes(t *testing.T) {
	dir := t.TempDir()
	for name, content := range map[string][]byte{"a.ttf": dejavusansmono.TTF, "b.ttf": dejavuserif.TTF} {
		if err := os.WriteFile(filepath.Join(dir, name), content, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	small, err := font.ParseTTF(bytes.NewReader(goregular.TTF)) // the built-in font has all that both have
	if err != nil {
		t.Fatal(err)
	}
	probe := &fonts{dirs: []string{dir}, own: small}
	var inBoth, inSecond rune
	for r := rune(0x80); r < 0x1e000; r++ {
		first, second := probe.fontFiles()[0].faceWith(r) != nil, probe.fontFiles()[1].faceWith(r) != nil
		if !probe.isBuiltIn(r) && second && first {
			inBoth = r
		} else if !probe.isBuiltIn(r) && second {
			inSecond = r
		}
	}
	if inBoth == 0 || inSecond == 0 {
		t.Fatalf("the fonts do not suit the test: %U and %U", inBoth, inSecond)
	}
	f := &fonts{dirs: []string{dir}, own: small, found: map[rune]*font.Face{}}
	second := f.ResolveFace(inSecond)
	if f.ResolveFace(inBoth) != second {
		t.Error("a line has changed its font without need")
	}
	if f.previous = nil; f.ResolveFace(inBoth) != f.files[0].faces[0] || f.find(inBoth) == second {
		t.Error("the next line has the font of the one before it")
	}
}
