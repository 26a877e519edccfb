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
)

// ownEdits take what was edited on a node by hand to the machine that replaces it. They stay out of
// the record of setup, so they count as edits there too.
type ownEdits struct {
	// Settings are in TOML.
	Settings string            `json:"settings"`
	Removed  []string          `json:"removed,omitempty"`
	Files    map[string][]byte `json:"files,omitempty"`
}

// addEdits gives a node's file the edits with which the node comes back.
func (w *workstation) addEdits(f *nodeFile) (err error) {
	at := slices.IndexFunc(w.voters, func(v *formerVoter) bool { return v.id == f.Node })
	if at < 0 {
		return nil
	}
	voter := w.voters[at]
	f.Hosts = slices.Compact(slices.Sorted(slices.Values(slices.Concat(f.Hosts, voter.hosts))))
	f.Edits = &ownEdits{Files: voter.ownFiles}
	for _, key := range voter.edits.Keys() {
		if voter.edits[key] == nil {
			f.Edits.Removed = append(f.Edits.Removed, key)
		}
	}
	f.Edits.Settings, err = applyEdits(nil, voter.edits).TOML()
	return err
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
