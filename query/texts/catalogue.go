// Package texts is the catalogue of what the public reads: the site with its lookup page, refusals
// by a rule, the states of names, and invoices.
//
// Start with catalogue.go.
package texts

import (
	"bytes"
	"cmp"
	"embed"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path"
	"regexp"
	"slices"
	"strings"

	"golang.org/x/text/language"

	"cadastre/internal/smallfile"
	"cadastre/internal/tomlfile"
	"cadastre/registry"
)

//go:embed files
var builtIn embed.FS

// English is the language that has every text.
const English = "en"

// countryTable is the table of the catalogue in which an operator gives their own names for
// countries, by country code.
const countryTable = "country"

// Catalogue has the texts by language and key. A key is a table's name, a dot, and a key in it.
type Catalogue map[string]map[string]string

// BuiltIn returns the files LANGUAGE/NAME.toml that the program has.
func BuiltIn() fs.FS {
	files, _ := fs.Sub(builtIn, "files") // the name is valid
	return files
}

// Load reads the built-in texts and then, unless dir is empty, the texts in dir, which override
// them.
func Load(dir string) (Catalogue, error) {
	c := Catalogue{}
	if err := c.read(BuiltIn(), nil); err != nil || dir == "" {
		return c, err
	}
	if err := c.read(os.DirFS(dir), maps.Clone(c[English])); err != nil {
		return nil, fmt.Errorf("text_dir %s: %w", dir, err)
	}
	return c, nil
}

// Has reports whether there is a text with the key.
func (c Catalogue) Has(key string) bool { return c[English][key] != "" }

// Missing returns the keys of the texts that readers of the language get in English.
func (c Catalogue) Missing(tag string) []string {
	return slices.DeleteFunc(slices.Sorted(maps.Keys(c[English])), func(key string) bool { return Locale{Catalogue: c, Language: tag}.find(key) != "" })
}

// read adds the texts of the TOML files in files. Unless originals is nil, each text must have a
// key that is in originals, and the same placeholders as the text there.
func (c Catalogue) read(files fs.FS, originals map[string]string) error {
	return fs.WalkDir(files, ".", func(name string, entry fs.DirEntry, err error) error {
		switch isHidden := name != "." && strings.HasPrefix(path.Base(name), "."); {
		case err == nil && isHidden && entry.IsDir():
			return fs.SkipDir
		case err != nil || entry.IsDir() || isHidden || path.Ext(name) != ".toml":
			return err
		case !registry.IsLanguage(path.Dir(name)):
			return fmt.Errorf("%s is in no language's directory: name it LANGUAGE/NAME.toml, such as pt-br/site.toml", name)
		}
		return c.readFile(files, name, originals)
	})
}

func (c Catalogue) readFile(files fs.FS, file string, originals map[string]string) error {
	content, err := smallfile.ReadIn(files, file)
	if err != nil {
		return err
	}
	var tables map[string]map[string]string
	if err := tomlfile.Decode(bytes.NewReader(content), file, &tables); err != nil {
		return err
	}
	tag := path.Dir(file)
	if c[tag] == nil {
		c[tag] = map[string]string{}
	}
	for table, texts := range tables {
		for name, text := range texts {
			key := table + "." + name
			if isCountry := table == countryTable && registry.IsContactCountry(name); originals != nil && !isCountry {
				if err := checkText(key, text, originals); err != nil {
					return fmt.Errorf("%s: %w", file, err)
				}
			}
			c[tag][key] = text
		}
	}
	return nil
}

func checkText(key, text string, originals map[string]string) error {
	switch original, isKnown := originals[englishKey(key)]; {
	case !isKnown:
		return fmt.Errorf("the catalogue has no text %s; see the files that cadastre portal texts writes", key)
	case text == "" || !slices.Equal(placeholders(text), placeholders(original)):
		return fmt.Errorf("%s must not be empty, and needs the same placeholders as %q", key, original)
	}
	return nil
}

func placeholders(text string) []string {
	return slices.Compact(slices.Sorted(slices.Values(regexp.MustCompile(`\{\w+\}`).FindAllString(text, -1))))
}

// maxAcceptBytes limits how much of a browser's Accept-Language header is read.
const maxAcceptBytes = 256

// Choose returns the first language that the catalogue has, trying first the languages in chosen
// and then those of accepted, an Accept-Language header. It returns "" if the catalogue has none of
// them.
func (c Catalogue) Choose(accepted string, chosen ...string) string {
	// a bad header gives no tags
	tags, _, _ := language.ParseAcceptLanguage(accepted[:min(len(accepted), maxAcceptBytes)])
	for _, tag := range tags {
		chosen = append(chosen, strings.ToLower(tag.String()))
	}
	for _, tag := range chosen {
		general, _, _ := strings.Cut(tag, "-")
		for _, candidate := range []string{tag, general} {
			if c[candidate] != nil {
				return candidate
			}
		}
		if near := c.nearest(language.Make(tag)); near != "" {
			return near
		}
	}
	return ""
}

// nearest returns the catalogue's variety of a language, such as pt-br for pt or nb for no, and ""
// if it has none in the reader's script. It considers only varieties of the wanted language,
// because the matcher alone would also answer with English, ahead of the reader's next choice.
func (c Catalogue) nearest(wanted language.Tag) string {
	base := func(tag language.Tag) string {
		found, _, _ := language.Macro.Make(tag.String()).Raw()
		return cmp.Or(map[string]string{"nb": "no"}[found.String()], found.String()) // the CLDR keeps Bokmål apart from its macrolanguage
	}
	var names []string
	var tags []language.Tag
	for _, name := range slices.Sorted(maps.Keys(c)) {
		if tag := language.Make(name); base(tag) == base(wanted) {
			names = append(names, name)
			tags = append(tags, tag)
		}
	}
	if len(tags) == 0 {
		return ""
	}
	if _, at, confidence := language.NewMatcher(tags).Match(wanted); confidence >= language.High {
		return names[at]
	}
	return ""
}
