package cli

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"cadastre/internal/tomlfile"
)

const (
	// contextVariable and ContextsVariable name the context to use and the file that has it.
	contextVariable  = "CADASTRE_CONTEXT"
	ContextsVariable = "CADASTRE_CONTEXTS"
	ContextHelp      = "name of a connection in " + ContextsFileName + " (see \"cadastre --help\") (environment: CADASTRE_CONTEXT)"
	ContextsFileName = "contexts.toml"
	// systemContexts is for all users of a machine; a user's own file comes first.
	systemContexts = "/etc/cadastre/" + ContextsFileName
)

// connContexts is a file of connections by name.
type connContexts struct {
	Default  string                 `toml:"default"`
	Contexts map[string]ConnContext `toml:"context"`
}

// ConnContext holds the addresses of one cluster: its admin port, and its EPP port for those with a
// registrar's certificate.
type ConnContext struct {
	Addr []string `toml:"addr"`
	CA   string   `toml:"ca"`
	Cert string   `toml:"cert"`
	Key  string   `toml:"key"`
	EPP  struct {
		Addr         string `toml:"addr"`
		CA           string `toml:"ca"`
		Cert         string `toml:"cert"`
		Key          string `toml:"key"`
		ID           string `toml:"id"`
		PasswordFile string `toml:"password_file"`
	} `toml:"epp"`
}

// ConnSetting ties one connection flag to its fallbacks. Value points to the flag's value, Variable
// names its environment variable, and Context reads it from a stored context.
type ConnSetting struct {
	Value    *string
	Variable string
	Context  func(*ConnContext) string
}

// CompleteConnection fills in the settings that no flag has set: first from environment variables,
// then from a stored context.
func CompleteConnection(context string, settings []ConnSetting) error {
	missing := false
	for _, s := range settings {
		*s.Value = cmp.Or(*s.Value, os.Getenv(s.Variable))
		missing = missing || *s.Value == ""
	}
	if context == "" && !missing {
		return nil
	}
	found, err := readContext(cmp.Or(context, os.Getenv(contextVariable)))
	if err != nil || found == nil {
		return err
	}
	for _, s := range settings {
		*s.Value = cmp.Or(*s.Value, s.Context(found))
	}
	return nil
}

// readContext returns the context with the given name, or the default context if name is empty. It
// returns nil if there is no default context.
func readContext(name string) (*ConnContext, error) {
	path, file, err := openContexts()
	if errors.Is(err, fs.ErrNotExist) && name == "" && os.Getenv(ContextsVariable) == "" {
		return nil, nil
	}
	if err != nil {
		return nil, fmt.Errorf("look for the context %q: %w", name, err)
	}
	defer func() { _ = file.Close() }() // it was only read
	var contexts connContexts
	if err := tomlfile.Decode(file, path, &contexts); err != nil {
		return nil, err
	}
	if name = cmp.Or(name, contexts.Default); name == "" {
		return nil, nil
	}
	found, ok := contexts.Contexts[name]
	if !ok {
		return nil, fmt.Errorf("%s has no context %q: it has %s", path, name, cmp.Or(strings.Join(slices.Sorted(maps.Keys(contexts.Contexts)), ", "), "none"))
	}
	for _, file := range []*string{&found.CA, &found.Cert, &found.Key, &found.EPP.CA, &found.EPP.Cert, &found.EPP.Key, &found.EPP.PasswordFile} {
		if *file != "" && !filepath.IsAbs(*file) {
			*file = filepath.Join(filepath.Dir(path), *file)
		}
	}
	return &found, nil
}

// openContexts opens the file that a variable names, or else the user's own, or else the machine's.
func openContexts() (path string, file *os.File, err error) {
	candidates := []string{systemContexts}
	if dir, err := os.UserConfigDir(); err == nil {
		candidates = []string{filepath.Join(dir, "cadastre", ContextsFileName), systemContexts}
	}
	if named := os.Getenv(ContextsVariable); named != "" {
		candidates = []string{named}
	}
	for _, path = range candidates {
		if file, err = os.Open(path); err == nil || !errors.Is(err, fs.ErrNotExist) {
			return path, file, err
		}
	}
	return path, nil, err
}

// addressList splits the value of a flag or a variable into node addresses, at commas and spaces.
func addressList(s string) []string {
	return slices.DeleteFunc(strings.FieldsFunc(s, func(r rune) bool { return r == ',' || r == ' ' }), func(s string) bool { return s == "" })
}
