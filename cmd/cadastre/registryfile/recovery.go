package registryfile

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"maps"
	"net"
	"net/netip"
	"path/filepath"
	"slices"
	"strings"

	"cadastre/backup/offsite"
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

// machineKeys describe one machine, beside those of ownSettings.
var machineKeys = []string{"site", "memory_mb", "dns.listen", "dns.nsid", "gossip.listen"}

// isOfMachine reports whether a node's setting must not be handed on to other machines. No node
// decides where the backups of others go.
func isOfMachine(key string, value any) bool {
	table, _, _ := strings.Cut(key, ".")
	if ownSettings()[key] != nil || slices.Contains(machineKeys, key) || table == "leader" || table == "backup" {
		return true
	}
	addresses, isList := value.([]any)
	if !isList {
		addresses = []any{value}
	}
	return strings.HasSuffix(key, "listen") && slices.ContainsFunc(addresses, func(text any) bool {
		address, err := netip.ParseAddrPort(fmt.Sprint(text))
		return err == nil && address.Addr().IsGlobalUnicast()
	})
}

// AdoptNodeSettings changes [node] in the settings of a registry's file, so that new nodes get what a
// node last ran with. usual is what they get without being told.
func AdoptNodeSettings(file, ran, usual tomlfile.Settings) {
	given := file.Table("node")
	for key := range given {
		if ran[key] == nil && !isOfMachine(key, nil) {
			delete(file, "node."+key)
		}
	}
	implied := usual.With((&File{settings: file}).withServices(file.Table("node")))
	for key, value := range ran {
		if !isOfMachine(key, value) && (implied[key] == nil || tomlfile.Format(value) != tomlfile.Format(implied[key])) {
			file["node."+key] = value
		}
	}
}

// AdoptMembers makes the voters of a cluster the nodes in the settings of a registry's file.
func AdoptMembers(file tomlfile.Settings, members []offsite.Member) {
	listed := takeNodes(file)
	for _, m := range members {
		if !m.IsVoter {
			continue
		}
		host, _, _ := net.SplitHostPort(m.Address) // a wrong one is reported when the file is read
		addresses, _ := listed[m.ID].([]any)
		if len(addresses) == 0 || addresses[0] != host {
			addresses = []any{host}
		}
		file["nodes."+m.ID] = addresses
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
