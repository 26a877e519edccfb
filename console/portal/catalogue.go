package portal

import (
	"bytes"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path"
	"regexp"
	"slices"
	"strings"

	"golang.org/x/text/language"

	"cadastre/internal/tomlfile"
	"cadastre/registry"
)

// fallbackLanguage has every text.
const fallbackLanguage = "en"

// catalogue has the texts by language and key. A key is a table's name, a dot, and a key in it.
type catalogue map[string]map[string]string

// BuiltInTexts returns the files LANGUAGE/NAME.toml that the program has.
func BuiltInTexts() fs.FS {
	files, _ := fs.Sub(builtIn, "texts") // the name is valid
	return files
}

// loadCatalogue reads the built-in texts, and over them those of the directory, if one is named.
func loadCatalogue(dir, usualLanguage string) (catalogue, error) {
	c := catalogue{}
	if err := c.read(BuiltInTexts(), nil); err != nil {
		return nil, err
	}
	if dir != "" {
		if err := c.read(os.DirFS(dir), maps.Clone(c[fallbackLanguage])); err != nil {
			return nil, fmt.Errorf("portal.text_dir %s: %w", dir, err)
		}
	}
	if usualLanguage != "" && c[usualLanguage] == nil {
		return nil, fmt.Errorf("portal.language: there are no texts in %q; add them in portal.text_dir", usualLanguage)
	}
	return c, nil
}

// read adds files. Unless originals is nil, each text must be one of them, with the same placeholders.
func (c catalogue) read(files fs.FS, originals map[string]string) error {
	return fs.WalkDir(files, ".", func(name string, entry fs.DirEntry, err error) error {
		switch isHidden := name != "." && strings.HasPrefix(path.Base(name), "."); {
		case err == nil && isHidden && entry.IsDir():
			return fs.SkipDir
		case err != nil || entry.IsDir() || isHidden || path.Ext(name) != ".toml":
			return err
		case !registry.IsLanguage(path.Dir(name)):
			return fmt.Errorf("%s is in no language's directory: name it LANGUAGE/NAME.toml, such as pt-br/site.toml", name)
		}
		content, err := fs.ReadFile(files, name)
		if err != nil {
			return err
		}
		var tables map[string]map[string]string
		if err := tomlfile.Decode(bytes.NewReader(content), name, &tables); err != nil {
			return err
		}
		return c.add(name, tables, originals)
	})
}

func (c catalogue) add(file string, tables map[string]map[string]string, originals map[string]string) error {
	tag := path.Dir(file)
	if c[tag] == nil {
		c[tag] = map[string]string{}
	}
	for table, texts := range tables {
		for name, text := range texts {
			key := table + "." + name
			switch original, isKnown := originals[key]; {
			case originals == nil:
			case !isKnown:
				return fmt.Errorf("%s: the site has no text %s; see the files that cadastre portal texts writes", file, key)
			case text == "" || !slices.Equal(placeholders(text), placeholders(original)):
				return fmt.Errorf("%s: %s must not be empty, and needs the same placeholders as %q", file, key, original)
			}
			c[tag][key] = text
		}
	}
	return nil
}

func placeholders(text string) []string {
	return slices.Compact(slices.Sorted(slices.Values(regexp.MustCompile(`\{\w+\}`).FindAllString(text, -1))))
}

// text returns a text with its placeholders filled from pairs of name and value. "de" stands in for
// "de-ch", and English for both.
func (c catalogue) text(tag, key string, pairs ...string) string {
	general, _, _ := strings.Cut(tag, "-")
	for _, candidate := range []string{tag, general, fallbackLanguage} {
		if text, found := c[candidate][key]; found {
			pairs = slices.Clone(pairs)
			for i := 0; i < len(pairs); i += 2 {
				pairs[i] = "{" + pairs[i] + "}"
			}
			return strings.NewReplacer(pairs...).Replace(text)
		}
	}
	return key
}

// maxAcceptBytes bounds the header with a browser's languages.
const maxAcceptBytes = 256

// choose returns the first language that the catalogue has of those chosen, and then of a header
// Accept-Language. It returns "" if there is none.
func (c catalogue) choose(accepted string, chosen ...string) string {
	tags, _, _ := language.ParseAcceptLanguage(accepted[:min(len(accepted), maxAcceptBytes)]) // a bad header names none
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
	}
	return ""
}
