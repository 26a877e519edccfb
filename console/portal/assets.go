package portal

import (
	"crypto/sha256"
	"embed"
	"encoding/hex"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"net/http"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"cadastre/internal/smallfile"
	"cadastre/internal/webstyle"
)

//go:embed page.html portal.css
var builtIn embed.FS

const styleFile = "style.css"

// maxLogoBytes limits the size of the logo, so that the first page loads quickly on a phone.
const maxLogoBytes = 512 << 10

var imageTypes = map[string]string{".png": "image/png", ".jpg": "image/jpeg", ".jpeg": "image/jpeg", ".webp": "image/webp", ".svg": "image/svg+xml"}

// assets are the static files that pages load. Their URLs contain version, a digest of all the
// files, so that browsers can cache them until one of them changes.
type assets struct {
	version string
	// logo is the name of the logo's file, or "" if there is no logo.
	logo  string
	files map[string][]byte
}

func loadAssets(logoFile string) (*assets, error) {
	a := &assets{files: map[string][]byte{}}
	var errs []error
	read := func(files fs.FS, name string) []byte {
		content, err := fs.ReadFile(files, name)
		errs = append(errs, err)
		return content
	}
	a.files[styleFile] = slices.Concat(read(webstyle.Files, "tokens.css"), read(builtIn, "portal.css"))
	for _, name := range []string{"plex-sans.woff2", "plex-mono.woff2", "OFL.txt"} {
		a.files[name] = read(webstyle.Files, name)
	}
	if logoFile != "" {
		a.logo = "logo" + strings.ToLower(filepath.Ext(logoFile))
		content, err := smallfile.Read(logoFile)
		if err != nil {
			return nil, fmt.Errorf("portal.logo: %w", err)
		}
		if imageTypes[path.Ext(a.logo)] == "" || len(content) > maxLogoBytes {
			return nil, fmt.Errorf("portal.logo %s: want a .png, .jpg, .webp or .svg file of at most %d KiB", logoFile, maxLogoBytes>>10)
		}
		a.files[a.logo] = content
	}
	sum := sha256.New()
	for _, name := range slices.Sorted(maps.Keys(a.files)) {
		sum.Write(a.files[name])
	}
	a.version = hex.EncodeToString(sum.Sum(nil)[:6])
	return a, errors.Join(errs...)
}

// url returns the URL path of a file, or "" if name is empty.
func (a *assets) url(name string) string {
	if name == "" {
		return ""
	}
	return "/assets/" + a.version + "/" + name
}

func (a *assets) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	if _, found := a.files[r.PathValue("file")]; !found {
		http.NotFound(w, r)
		return
	}
	if r.PathValue("version") == a.version {
		w.Header().Set("Cache-Control", "max-age=31536000, immutable")
	}
	a.serve(w, r.PathValue("file"))
}

func (a *assets) serve(w http.ResponseWriter, name string) {
	types := map[string]string{".css": "text/css; charset=utf-8", ".woff2": "font/woff2", ".txt": "text/plain; charset=utf-8"}
	maps.Copy(types, imageTypes)
	w.Header().Set("Content-Type", types[path.Ext(name)])
	w.Header().Set("Content-Security-Policy", "default-src 'none'; style-src 'unsafe-inline'; sandbox") // for a logo in SVG
	_, _ = w.Write(a.files[name])                                                                       // a browser that has left needs no answer
}
