package console_test

import (
	"bytes"
	"image"
	"image/png"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"testing"
)

func TestStoryLogoAndCountries(t *testing.T) {
	t.Parallel()
	s, dir := newSite(t, 1), t.TempDir()
	var logo bytes.Buffer
	must(t, png.Encode(&logo, image.NewGray(image.Rect(0, 0, 60, 20))))
	must(t, os.WriteFile(filepath.Join(dir, "logo.png"), logo.Bytes(), 0o600))
	settings := "logo = 'logo.png'\n[seller]\nname = 'Registry'\ncountry = 'NL'\nregistration_number = '1'\n[tax]\ncategory = 'O'\n"
	must(t, os.WriteFile(filepath.Join(dir, "settings.toml"), []byte(settings), 0o600))
	tech := s.as(t, "tech-a")
	tech.send(http.MethodGet, "/logo/1", "", nil).is(http.StatusNotFound)
	s.run(t, "billing", "settings", "-f", filepath.Join(dir, "settings.toml"))
	address := regexp.MustCompile(`<img src="(/logo/\d+)"`).FindStringSubmatch(tech.get("/contacts").Body)
	if address == nil {
		t.Fatal("the menu has no logo")
	}
	if got := tech.send(http.MethodGet, address[1], "", nil); got.Body != logo.String() || got.Header.Get("Content-Type") != "image/png" {
		t.Errorf("the logo is %s with %d bytes", got.Header.Get("Content-Type"), len(got.Body))
	}

	// A contact that no name uses has nothing public, so staff see its country only on its page, on record.
	tech.order("contact/create", "name", "abroad-1", "person", "Jo", "city", "Suva", "cc", "FJ", "email", "jo@mail.invalid").submit("Create")
	tech.get("/contacts?q=abroad").has("FJ")
	s.as(t, "auditor").get("/contacts?q=abroad").has("abroad-1", "not public").lacks("FJ")
}
