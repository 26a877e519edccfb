package registryfile

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"maps"
	"net/netip"
	"path/filepath"
	"slices"
	"strings"

	"cadastre/backup/storage"
	"cadastre/internal/textfile"
	"cadastre/internal/tomlfile"
)

// Storage returns where the nodes send their backups, with the login.
func (f *File) Storage() (storage.Config, error) {
	backup := &f.Shared.Backup
	to := storage.Config{Destination: backup.Destination, HostKey: backup.HostKey}
	if backup.LoginFile == "" {
		return to, nil
	}
	if filepath.IsAbs(backup.LoginFile) {
		return to, errors.New(`key "backup.login_file": name a file beside this one, since the recovery file needs it too`)
	}
	login, err := io.ReadAll(textfile.Reader(bytes.NewReader(f.Attachments[filepath.Clean(backup.LoginFile)])))
	if err == nil {
		to.Login = string(login)
		err = to.Check()
	}
	if err != nil {
		return to, fmt.Errorf(`key "backup.login_file": %w`, err)
	}
	return to, nil
}

// ReadForRestore reads and checks only the nodes and their settings. The TLDs and the billing
// settings of a restored registry are in its data, so the result has neither.
func ReadForRestore(path string) (*File, error) {
	text, err := textfile.ReadFile(path)
	if err != nil {
		return nil, err
	}
	d := tomlfile.NewDraft(path, text)
	f := &File{Text: text, settings: d.Settings, Dir: filepath.Dir(path), Attachments: map[string][]byte{}}
	if d.Settings != nil {
		f.readTop(d)
		f.readNodes(d)
		d.Check("node", nodeStandIns(), func(s tomlfile.Settings) error { return f.readShared(s, ForSetup) })
	}
	if mistakes := d.Mistakes(); len(mistakes) > 0 {
		return nil, fmt.Errorf("a restore refuses the settings: %s", joinMistakes(path, mistakes))
	}
	return f, nil
}

func joinMistakes(path string, mistakes []string) string {
	return strings.ReplaceAll(strings.Join(mistakes, "; "), path, filepath.Base(path))
}

// Check checks a file as Read does, but prints nothing.
func Check(path string) error {
	text, err := textfile.ReadFile(path)
	if err != nil {
		return err
	}
	_, mistakes := parse(path, text, ForSetup)
	if len(mistakes) == 0 {
		return nil
	}
	return fmt.Errorf("\"cadastre setup -f\" would refuse the settings: %s", joinMistakes(path, mistakes))
}

// NodeIn returns the node with this id from the settings of a registry.toml. isListed is false if
// the node has no valid address there.
func NodeIn(file tomlfile.Settings, id string) (n Node, isListed bool) {
	n.ID = id
	texts, _ := file["nodes."+id].([]any)
	for _, text := range texts {
		if address, err := netip.ParseAddr(fmt.Sprint(text)); err == nil {
			n.Addresses = append(n.Addresses, address)
		}
	}
	return n, len(n.Addresses) > 0
}

// AddressesIn returns the addresses of all nodes in the settings of a registry.toml.
func AddressesIn(file tomlfile.Settings) (addresses []netip.Addr) {
	for _, id := range file.Table("nodes").Keys() {
		n, _ := NodeIn(file, id)
		addresses = append(addresses, n.Addresses...)
	}
	return addresses
}

// SettingsFor is like NodeSettings, but works on the settings of a registry.toml that has not been
// checked yet. Its list of gossip seeds is empty.
func SettingsFor(file tomlfile.Settings, n Node) tomlfile.Settings {
	return (&File{settings: file}).NodeSettings(n)
}

// SetNodes replaces the nodes in the settings of a registry.toml.
func SetNodes(file tomlfile.Settings, nodes []Node) {
	before := maps.Clone(file)
	takeNodes(file)
	for _, n := range nodes {
		key := "nodes." + n.ID
		if listed, isListed := NodeIn(before, n.ID); isListed && slices.Equal(listed.Addresses, n.Addresses) {
			file[key] = before[key] // as the operator has spelt them
			continue
		}
		texts := []any{}
		for _, address := range n.Addresses {
			texts = append(texts, address.String())
		}
		file[key] = texts
	}
}

// MoveNodes gives the nodes other addresses, which are written as for "cadastre init --nodes".
func MoveNodes(file tomlfile.Settings, text string) error {
	names := takeNodes(file).Keys()
	for i, addresses := range addressesByNode(text) {
		for number := 1; len(names) <= i; number++ {
			if name := fmt.Sprint("n", number); !slices.Contains(names, name) {
				names = append(names, name)
			}
		}
		var list []any
		for _, address := range addresses {
			if _, err := netip.ParseAddr(address); err != nil {
				return fmt.Errorf("%q is no IP address", address)
			}
			list = append(list, address)
		}
		file["nodes."+names[i]] = list
	}
	return nil
}

// takeNodes removes the nodes from the settings, and returns them.
func takeNodes(file tomlfile.Settings) tomlfile.Settings {
	listed := file.Table("nodes")
	maps.DeleteFunc(file, func(key string, _ any) bool { return strings.HasPrefix(key, "nodes.") })
	return listed
}
