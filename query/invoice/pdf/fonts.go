package pdf

import (
	"bytes"
	"cmp"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"codeberg.org/go-fonts/dejavu/dejavusans"
	"github.com/go-text/typesetting/font"
	"github.com/go-text/typesetting/font/opentype"
	"github.com/go-text/typesetting/font/opentype/tables"
	"github.com/go-text/typesetting/shaping"
)

// maxFontBytes is above the largest collections for Chinese, Japanese and Korean.
const maxFontBytes = 128 << 20

func systemFontDirs() []string {
	return []string{"/usr/local/share/fonts", "/usr/share/fonts", "/Library/Fonts", "/System/Library/Fonts"}
}

// fonts finds a font for each character: the built-in one, or else one from the directories.
type fonts struct {
	dirs []string
	// faces are those in use, the built-in one first. absent are the characters that no file has.
	faces  []*font.Face
	absent map[rune]bool
	// files is nil until a character has needed one.
	files     []string
	segmenter shaping.Segmenter
	shaper    shaping.HarfbuzzShaper
}

func hasOutline(face *font.Face, r rune) bool {
	glyph, found := face.NominalGlyph(r)
	if found {
		_, found = face.GlyphDataOutline(glyph)
	}
	return found
}

func (f *fonts) builtIn() *font.Face {
	if f.faces == nil {
		face, err := font.ParseTTF(bytes.NewReader(dejavusans.TTF))
		if err != nil {
			panic("the built-in font cannot be read: " + err.Error())
		}
		f.faces, f.absent = []*font.Face{face}, map[rune]bool{}
	}
	return f.faces[0]
}

func (f *fonts) isBuiltIn(r rune) bool { return hasOutline(f.builtIn(), r) }

// ResolveFace is how the shaper asks for the font of a character.
func (f *fonts) ResolveFace(r rune) *font.Face { return cmp.Or(f.find(r), f.builtIn()) }

// find returns a font that has the character, nil if there is none.
func (f *fonts) find(r rune) *font.Face {
	f.builtIn()
	has := func(face *font.Face) bool { return hasOutline(face, r) }
	if at := slices.IndexFunc(f.faces, has); at >= 0 {
		return f.faces[at]
	}
	if f.absent[r] {
		return nil
	}
	for _, file := range f.fontFiles() {
		if face := faceWith(file, r); face != nil {
			f.faces = append(f.faces, face)
			return face
		}
	}
	f.absent[r] = true
	return nil
}

// faceWith returns the font in a file that has the character. A file that cannot be read has none.
func faceWith(file string, r rune) *font.Face {
	content, err := os.Open(file)
	if err != nil {
		return nil
	}
	defer func() { _ = content.Close() }()
	loaders, _ := opentype.NewLoaders(content)
	for _, loader := range loaders {
		// Only the table of characters is read from the many files that are not needed.
		raw, _ := loader.RawTable(opentype.MustNewTag("cmap"))
		table, _, _ := tables.ParseCmap(raw)
		characters, _, err := font.ProcessCmap(table, tables.FPNone)
		if err != nil {
			continue
		}
		if _, found := characters.Lookup(r); !found {
			continue
		}
		if loaded, err := font.NewFont(loader); err == nil && hasOutline(font.NewFace(loaded), r) {
			return font.NewFace(loaded)
		}
	}
	return nil
}

// fontFiles lists the files of the directories, upright fonts of normal weight without serifs first.
func (f *fonts) fontFiles() []string {
	if f.files != nil {
		return f.files
	}
	f.files = []string{}
	for _, dir := range f.dirs {
		_ = filepath.WalkDir(dir, func(path string, _ fs.DirEntry, _ error) error { // most machines lack some of them
			if slices.Contains([]string{".ttf", ".otf", ".ttc"}, strings.ToLower(filepath.Ext(path))) {
				if info, err := os.Stat(path); err == nil && info.Mode().IsRegular() && info.Size() <= maxFontBytes {
					f.files = append(f.files, path)
				}
			}
			return nil
		})
	}
	oddness := func(path string) (n int) {
		for _, word := range []string{"bold", "italic", "oblique", "light", "thin", "black", "medium", "condensed", "serif", "mono"} {
			n += strings.Count(strings.ToLower(filepath.Base(path)), word)
		}
		return n
	}
	slices.SortStableFunc(f.files, func(a, b string) int { return cmp.Compare(oddness(a), oddness(b)) })
	return f.files
}
