package portal

import (
	"maps"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"cadastre/query/texts"
)

func TestLanguagesHaveAllTextsOfTheCode(t *testing.T) {
	c, err := loadCatalogue("", "")
	must(t, err)
	english := c[texts.English]
	if !slices.Equal(slices.Sorted(maps.Keys(c["de"])), slices.Sorted(maps.Keys(english))) {
		t.Error("de and en have different keys")
	}
	files, err := filepath.Glob("*.*")
	must(t, err)
	for _, file := range files {
		content, err := os.ReadFile(file)
		must(t, err)
		for _, match := range regexp.MustCompile(`"(([a-z]+)\.[a-z_]+)"`).FindAllStringSubmatch(string(content), -1) {
			isFile := slices.Contains([]string{".html", ".css"}, filepath.Ext(match[1]))
			if english[match[1]] == "" && !isFile && !strings.HasSuffix(file, "_test.go") {
				t.Errorf("%s uses %s, which the catalogue lacks", file, match[1])
			}
		}
	}
}

func TestOperatorsFiles(t *testing.T) {
	write := func(name, content string) (dir string) {
		dir = t.TempDir()
		must(t, os.MkdirAll(filepath.Dir(filepath.Join(dir, name)), 0o700))
		must(t, os.WriteFile(filepath.Join(dir, name), []byte(content), 0o600))
		return dir
	}
	c, err := loadCatalogue(write("fr/site.toml", "[apply]\ntitle = 'Demander {name}'"), "fr")
	must(t, err)
	french := texts.Locale{Catalogue: c, Language: "fr"}
	if got := french.Text("apply.title", "name", "{name}.example") + french.Text("site.save"); got != "Demander {name}.exampleSave" {
		t.Errorf("got %q", got)
	}
	if got := c.Choose("it, fr-CH;q=0.9, en;q=0.8", "", "xx"); got != "fr" {
		t.Errorf("got %q", got)
	}
	for want, look := range map[string]Look{
		"has no text apply.titel":               {TextDir: write("fr/site.toml", "[apply]\ntitel = 'a'")},
		"the same placeholders":                 {TextDir: write("fr/site.toml", "[apply]\ntitle = 'Demander {nom}'")},
		"no language's directory":               {TextDir: write("site.toml", "")},
		"fr/site.toml":                          {TextDir: write("fr/site.toml", "[apply")},
		`no texts in "fr"`:                      {Language: "fr"},
		`languages: there are no texts in "is"`: {Languages: []string{"is", "en"}},
		`languages: add "de"`:                   {Language: "de", Languages: []string{"en"}},
		"want a .png":                           {LogoFile: filepath.Join(write("logo.html", "a"), "logo.html")},
	} {
		if err := look.Check(); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("want %q, got %v", want, err)
		}
	}
}

func TestLanguageFollowsTheVisitor(t *testing.T) {
	w := newWorld(t)
	c := w.client()
	c.header.Set("Accept-Language", "de-CH, en;q=0.5")
	c.get("/?q=new").is(http.StatusOK, "Verfügbar 1 Jahr für 12,50 EUR")
	c.post("/login", "email", "bert@mail.test")
	w.mail("bert@mail.test", "Ihr Link zur Anmeldung", "lang=de")
	c.get("/?lang=en")
	c.get("/login").is(http.StatusOK, "Mail me a link")
}

func TestOnlyChosenLanguagesAreOffered(t *testing.T) {
	w := newWorld(t)
	offer := func(accepted string, languages ...string) *client {
		cfg := w.server.cfg
		cfg.Look = Look{Languages: languages}
		var err error
		w.server, err = New(cfg)
		must(t, err)
		c := w.client()
		c.header.Set("Accept-Language", accepted)
		return c
	}
	offer("de", "en").get("/login?lang=de").is(http.StatusOK, "Mail me a link").lacks("Deutsch", "English")
	offer("en", "de").get("/login?lang=en").is(http.StatusOK, "Anmelden").lacks("Mail me a link", "English")
	offer("fr", "de", "en").get("/login").is(http.StatusOK, "Anmelden", "Deutsch English")
	offer("en", "de", "en").get("/login").is(http.StatusOK, "Mail me a link")
	offer("fr").get("/login").is(http.StatusOK, "Mail me a link", "Deutsch English")
}
