package clustercmd

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"cadastre/cmd/cadastre/cli"
	"cadastre/internal/durable"
	"cadastre/internal/tempdir"
	"cadastre/query/export"
)

// saveExport creates dir with the files that write produces. It works in a temporary directory, and
// renames that to dir only once the export is complete.
func saveExport(a *cli.App, dir string, isForSheets bool, write func(export.Output) error) (manifest *export.Manifest, err error) {
	dir = filepath.Clean(dir)
	if _, err := os.Lstat(dir); err == nil {
		return nil, fmt.Errorf("%s exists already: give --out the name of a new directory", dir)
	} else if !errors.Is(err, fs.ErrNotExist) {
		return nil, err
	}
	temp, remove, err := tempdir.Make(filepath.Dir(dir), ".cadastre-export-")
	if err != nil {
		return nil, fmt.Errorf("create %s: %w", dir, err)
	}
	defer func() { err = errors.Join(err, remove()) }()
	files := &exportFiles{dir: filepath.Join(temp, "tables"), app: a}
	defer a.ClearStatus()
	if err := os.Mkdir(files.dir, 0o700); err != nil {
		return nil, err
	}
	if err = errors.Join(write(files.write), files.closeFile()); err == nil && isForSheets {
		err = keepForSpreadsheets(files.dir)
	}
	if err := errors.Join(err, durable.SyncDir(files.dir)); err != nil {
		return nil, err
	}
	data, err := os.ReadFile(filepath.Join(files.dir, export.ManifestFile))
	if err != nil {
		return nil, err
	}
	manifest = &export.Manifest{}
	if err := json.Unmarshal(data, manifest); err != nil {
		return nil, fmt.Errorf("read %s: %w", export.ManifestFile, err)
	}
	if err := os.Rename(files.dir, dir); err != nil {
		return nil, err
	}
	return manifest, durable.SyncDir(filepath.Dir(dir))
}

// exportFiles writes the files of an export, one after another.
type exportFiles struct {
	dir  string
	open *os.File
	app  *cli.App
}

func (f *exportFiles) write(name string, data []byte, rows uint64) (err error) {
	if !filepath.IsLocal(name) {
		return fmt.Errorf("the export has a file named %q, which lies outside its directory", name)
	}
	if path := filepath.Join(f.dir, name); f.open == nil || f.open.Name() != path {
		if err := f.closeFile(); err != nil {
			return err
		}
		if f.open, err = os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600); err != nil {
			return err
		}
	}
	f.app.ShowRows(name, rows)
	_, err = f.open.Write(data)
	return err
}

func (f *exportFiles) closeFile() error {
	file := f.open
	f.open = nil
	if file == nil {
		return nil
	}
	return errors.Join(file.Sync(), file.Close())
}
