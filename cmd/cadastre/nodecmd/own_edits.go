package nodecmd

import (
	"context"
	"fmt"
	"maps"
	"net/netip"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"cadastre/cmd/cadastre/cli"
	"cadastre/internal/tomlfile"
	"cadastre/node"
)

// ownEdits take what was edited on a node by hand to the machine that replaces it. They stay out of
// the record of setup, so they count as edits there too.
type ownEdits struct {
	// Settings are in TOML.
	Settings string            `json:"settings"`
	Removed  []string          `json:"removed,omitempty"`
	Files    map[string][]byte `json:"files,omitempty"`
	// Hosts are the names that the node's certificate needs with the edits.
	Hosts []string `json:"hosts,omitempty"`
}

// addEdits gives a node's file the edits with which the node comes back. A later file for a node that has
// not joined yet takes them over from the file that it replaces.
func (w *workstation) addEdits(f *nodeFile) (err error) {
	at := slices.IndexFunc(w.voters, func(v *formerVoter) bool { return v.id == f.Node })
	if at >= 0 {
		f.Edits, err = w.voters[at].ownEdits()
	} else if f.Token != "" && !f.IsRecovery {
		f.Edits = w.editsInEarlierFile(f)
	}
	if f.Edits != nil {
		f.Hosts = slices.Compact(slices.Sorted(slices.Values(slices.Concat(f.Hosts, f.Edits.Hosts))))
	}
	return err
}

func (v *formerVoter) ownEdits() (edits *ownEdits, err error) {
	if len(v.edits)+len(v.ownFiles) == 0 {
		return nil, nil
	}
	edits = &ownEdits{Files: v.ownFiles, Hosts: v.hosts}
	for _, key := range v.edits.Keys() {
		if v.edits[key] == nil {
			edits.Removed = append(edits.Removed, key)
		}
	}
	edits.Settings, err = applyEdits(nil, v.edits).TOML()
	return edits, err
}

func (w *workstation) editsInEarlierFile(f *nodeFile) *ownEdits {
	earlier, err := readNodeFile(w.app, f.Node+nodeFileSuffix)
	if err != nil || earlier.ClusterID != f.ClusterID || earlier.Edits == nil {
		return nil
	}
	w.app.Printf("%s%s keeps the edits that the restore has given it.\n", f.Node, nodeFileSuffix)
	return earlier.Edits
}

// warnIfUnfit says what keeps a restored node from starting on this machine.
func (s *setup) warnIfUnfit(cfg *node.Config) {
	for _, problem := range node.CheckSettings(cfg).Errors {
		s.app.Printf("Warning: the node does not start until you correct this in %s: %s.\n", s.path(setupConfigFile), cli.Printable(problem))
	}
}

// applyEdits returns a copy of the settings with the edits, where nil removes a key.
func applyEdits(settings, edits tomlfile.Settings) tomlfile.Settings {
	edited := settings.With(edits)
	maps.DeleteFunc(edited, func(_ string, value any) bool { return value == nil })
	return edited
}

// withEdits adds the edits in the node's file to the settings, apart from addresses that this machine lacks.
func (s *setup) withEdits(ctx context.Context, settings tomlfile.Settings) (tomlfile.Settings, error) {
	if s.file.Edits == nil {
		return settings, nil
	}
	edits, err := tomlfile.ParseSettings(s.file.Edits.Settings)
	if err != nil {
		return nil, err
	}
	isGone := func(address netip.Addr) bool { return !canListenAt(ctx, address.String()) }
	for _, key := range edits.Keys() {
		if key == "dns.advertise" { // a router may have these
			continue
		}
		kept, dropped := withoutAddresses(key, edits[key], isGone)
		if dropped != "" {
			s.app.Printf("Warning: the edit %s does not come back, since this machine lacks that address.\n", cli.Printable(dropped))
		}
		edits[key] = kept
		if kept == nil {
			delete(edits, key)
		}
	}
	for _, key := range s.file.Edits.Removed {
		edits[key] = nil
	}
	return applyEdits(settings, edits), nil
}

func (s *setup) writeOwnFiles(context.Context) error {
	if s.file.Edits == nil {
		return nil
	}
	for name, content := range s.file.Edits.Files {
		if err := os.MkdirAll(filepath.Dir(s.path(name)), 0o755); err != nil {
			return err
		}
		if err := replaceFile(s.path(name), content, 0o600, s.chown); err != nil {
			return err
		}
	}
	return nil
}

// withoutAddresses takes out of a setting the machine's own addresses that are gone. It returns what is
// left, which may be nil, and describes what it has dropped.
func withoutAddresses(key string, value any, isGone func(netip.Addr) bool) (kept any, dropped string) {
	list, isList := value.([]any)
	if !isList {
		list = []any{value}
	}
	hasGoneAddress := func(item any) bool {
		text, _ := item.(string)
		address, err := netip.ParseAddr(text)
		if err != nil {
			withPort, _ := netip.ParseAddrPort(text) // anything else is no global address
			address = withPort.Addr()
		}
		return address.IsGlobalUnicast() && isGone(address)
	}
	isAddress := strings.HasSuffix(key, "listen") || key == "dns.advertise"
	if isAddress && slices.ContainsFunc(list, hasGoneAddress) {
		return nil, settingText(key, value)
	}
	if key != "dns.secondary" || !isList {
		return value, ""
	}
	list = slices.Clone(list)
	var sources []string
	for i, item := range list {
		secondary, _ := item.(map[string]any)
		if hasGoneAddress(secondary["source"]) {
			sources = append(sources, fmt.Sprintf("source = '%v' of the secondary %v", secondary["source"], secondary["name"]))
			secondary = maps.Clone(secondary)
			delete(secondary, "source")
			list[i] = secondary
		}
	}
	return list, strings.Join(sources, " and ")
}
