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
	own  *font.Face
	// files lists the font files in dirs. It is nil until a character is missing from the built-in
	// font.
	files []*fontFile
	// found caches, for each character that was asked for, the first font that has it, or nil if no
	// font does.
	found map[rune]*font.Face
	// previous is the last font from a file that was used in the line being shaped.
	previous  *font.Face
	segmenter shaping.Segmenter
	shaper    shaping.HarfbuzzShaper
}

// fontFile is a file with one or more fonts, which is read only as far as it is needed. characters
// and faces each have an entry for every font in the file.
type fontFile struct {
	path       string
	characters []font.Cmap
	faces      []*font.Face
}

func hasOutline(face *font.Face, r rune) bool {
	glyph, found := face.NominalGlyph(r)
	if found {
		_, found = face.GlyphDataOutline(glyph)
	}
	return found
}

func (f *fonts) builtIn() *font.Face {
	if f.own == nil {
		face, err := font.ParseTTF(bytes.NewReader(dejavusans.TTF))
		if err != nil {
			panic("the built-in font cannot be read: " + err.Error())
		}
		f.own, f.found = face, map[rune]*font.Face{}
	}
	return f.own
}

func (f *fonts) isBuiltIn(r rune) bool { return hasOutline(f.builtIn(), r) }

// ResolveFace returns the font for a character; the shaper calls it. A line keeps its font for as
// long as it can, because a combining mark must come from the same font as its letter.
func (f *fonts) ResolveFace(r rune) *font.Face {
	if f.isBuiltIn(r) {
		return f.builtIn()
	}
	if f.previous == nil || !hasOutline(f.previous, r) {
		f.previous = f.find(r)
	}
	return cmp.Or(f.previous, f.builtIn())
}

// find returns the first font that has the character, nil if there is none.
func (f *fonts) find(r rune) *font.Face {
	if f.isBuiltIn(r) {
		return f.builtIn()
	}
	face, isKnown := f.found[r]
	for i := 0; !isKnown && face == nil && i < len(f.fontFiles()); i++ {
		face = f.files[i].faceWith(r)
	}
	f.found[r] = face
	return face
}

// faceWith returns the font in the file that has the character. A file that cannot be read has none.
func (file *fontFile) faceWith(r rune) *font.Face {
	if file.characters == nil {
		file.characters = []font.Cmap{}
		file.read(func(_ int, loader *opentype.Loader) {
			raw, _ := loader.RawTable(opentype.MustNewTag("cmap"))
			table, _, _ := tables.ParseCmap(raw)
			characters, _, _ := font.ProcessCmap(table, tables.FPNone) // nil if it is damaged
			file.characters = append(file.characters, characters)
			file.faces = append(file.faces, nil)
		})
	}
	for i, characters := range file.characters {
		if characters == nil {
			continue
		}
		if _, found := characters.Lookup(r); !found {
			continue
		}
		if file.faces[i] == nil {
			file.load(i)
		}
		if face := file.faces[i]; face != nil && hasOutline(face, r) {
			return face
		}
	}
	return nil
}

func (file *fontFile) load(index int) {
	file.read(func(i int, loader *opentype.Loader) {
		if i != index {
			return
		}
		if loaded, err := font.NewFont(loader); err == nil {
			file.faces[i] = font.NewFace(loaded)
		}
	})
}

func (file *fontFile) read(fn func(index int, loader *opentype.Loader)) {
	content, err := os.Open(file.path)
	if err != nil {
		return
	}
	defer func() { _ = content.Close() }()
	loaders, _ := opentype.NewLoaders(content)
	for i, loader := range loaders {
		fn(i, loader)
	}
}

// fontFiles lists the files of the directories, upright fonts of normal weight without serifs first.
func (f *fonts) fontFiles() []*fontFile {
	if f.files != nil {
		return f.files
	}
	f.files = []*fontFile{}
	for _, dir := range f.dirs {
		// most machines lack some of the directories
		_ = filepath.WalkDir(dir, func(path string, _ fs.DirEntry, _ error) error {
			if slices.Contains([]string{".ttf", ".otf", ".ttc"}, strings.ToLower(filepath.Ext(path))) {
				if info, err := os.Stat(path); err == nil && info.Mode().IsRegular() && info.Size() <= maxFontBytes {
					f.files = append(f.files, &fontFile{path: path})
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
	slices.SortStableFunc(f.files, func(a, b *fontFile) int { return cmp.Compare(oddness(a.path), oddness(b.path)) })
	return f.files
}
