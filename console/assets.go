package console

import (
	"crypto/sha256"
	"embed"
	"encoding/hex"
	"io/fs"
	"net/http"
	"path"

	"cadastre/internal/webstyle"
)

//go:embed templates
var templateFiles embed.FS

//go:embed assets
var assetFiles embed.FS

// assets are the files that pages load. Their URLs contain version, a digest of all the files, so
// that browsers can cache them until any file changes.
type assets struct {
	version string
	files   map[string][]byte
}

func loadAssets() (*assets, error) {
	a := &assets{files: map[string][]byte{}}
	sum := sha256.New()
	for _, from := range []struct {
		files   fs.FS
		pattern string
	}{{webstyle.Files, "*"}, {assetFiles, "assets/base.css"}, {assetFiles, "assets/basic_parts.css"}, {assetFiles, "assets/*"}} {
		names, err := fs.Glob(from.files, from.pattern)
		if err != nil {
			return nil, err
		}
		for _, name := range names {
			content, err := fs.ReadFile(from.files, name)
			if err != nil {
				return nil, err
			}
			if name = path.Base(name); path.Ext(name) == ".css" && a.files[name] == nil {
				a.files["console.css"] = append(a.files["console.css"], content...)
			}
			a.files[name] = content
			sum.Write(content)
		}
	}
	a.version = hex.EncodeToString(sum.Sum(nil)[:6])
	return a, nil
}

func (a *assets) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	content, found := a.files[r.PathValue("file")]
	if !found {
		http.NotFound(w, r)
		return
	}
	types := map[string]string{
		".css": "text/css; charset=utf-8", ".js": "text/javascript; charset=utf-8",
		".svg": "image/svg+xml", ".woff2": "font/woff2", ".txt": "text/plain; charset=utf-8",
	}
	w.Header().Set("Content-Type", types[path.Ext(r.PathValue("file"))])
	// during an upgrade the page may have come from a node with another version
	if r.PathValue("version") == a.version {
		w.Header().Set("Cache-Control", "max-age=31536000, immutable")
	}
	_, _ = w.Write(content) // a browser that has left needs no answer
}
