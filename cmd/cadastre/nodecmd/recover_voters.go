package nodecmd

import (
	"fmt"
	"maps"
	"net/netip"
	"path/filepath"
	"slices"
	"strings"

	"cadastre/backup/offsite"
	"cadastre/cmd/cadastre/cli"
	"cadastre/cmd/cadastre/registryfile"
	"cadastre/internal/tomlfile"
	"cadastre/node"
)

// formerVoter is a voter of the registry that is being restored.
type formerVoter struct {
	id string
	// ran and files are what it last ran with, and applied is what setup had asked of it.
	ran     tomlfile.Settings
	files   map[string][]byte
	applied *offsite.Applied

	// It comes back with edits, where nil stands for a key that was removed, and with ownFiles.
	edits    tomlfile.Settings
	ownFiles map[string][]byte
	// hosts are the names that its certificate needs.
	hosts []string
	// leftOut says what does not come back, and why. With a mistake, that is every edit.
	leftOut []string
	mistake error
}

func formerVoters(found *offsite.Found) (voters []*formerVoter, err error) {
	for _, sender := range found.Senders {
		voter := &formerVoter{id: sender.Node, applied: sender.Applied, files: map[string][]byte{}}
		voter.ran, err = tomlfile.ParseSettings(sender.TOML)
		if err != nil {
			return nil, fmt.Errorf("the settings of node %s: %w; add --exclude-node %[1]s", sender.Node, err)
		}
		for name, content := range sender.Files {
			isIssuedAnew := name == voter.ran["tls.cert"] || name == voter.ran["tls.ca"]
			isPlainName := name == filepath.Clean(name) && filepath.IsLocal(attachmentName(name))
			if isPlainName && !isIssuedAnew {
				voter.files[name] = content
			}
		}
		if len(voter.ran) > 0 {
			voters = append(voters, voter)
		}
	}
	return voters, nil
}

// editedSettings returns where the voter differs from what setup had asked of it.
func (v *formerVoter) editedSettings() tomlfile.Settings {
	edited := tomlfile.Settings{}
	for _, d := range findDifferences(nil, formatSettings(v.ran), v.applied.Settings, false) {
		edited[d.name] = v.ran[d.name]
	}
	return edited
}

// isDecidedAnew reports whether a restore sets a key for the new machine. No node decides where the backups go.
func isDecidedAnew(key string) bool {
	if strings.HasPrefix(key, "keys.pkcs11.") {
		return false
	}
	storageKeys := []string{"backup.destination", "backup.destination_removed", "backup.login_file", "backup.host_key", "backup.recipient"}
	return isFixed(key) || slices.Contains(storageKeys, key)
}

// planEdits decides with which of its edits a voter comes back.
func (r *recoveredFile) planEdits(v *formerVoter) {
	n, comesBack := registryfile.NodeIn(r.settings, v.id)
	isGone := func(address netip.Addr) bool {
		return r.hasMoved(v.id) && !slices.Contains(n.Addresses, address)
	}
	v.edits = tomlfile.Settings{}
	v.ownFiles = map[string][]byte{}
	edited := v.editedSettings()
	for _, key := range edited.Keys() {
		text := settingText(key, edited[key])
		switch {
		case !comesBack:
			v.leaveOut(text, "the node is not restored")
		case isDecidedAnew(key):
			v.leaveOut(text, "a restore decides this")
		case r.overrides("node." + key):
			v.leaveOut(text, registryFileName+" here changes this")
		default:
			v.keepEdit(key, edited[key], isGone)
		}
	}
	if comesBack {
		r.noteOlderFile(v)
		r.keepEditedFiles(v)
		r.checkEdits(v, n)
	}
}

// noteOlderFile lists what a voter had from an older file than the last that was applied to another.
func (r *recoveredFile) noteOlderFile(v *formerVoter) {
	own, ownErr := tomlfile.ParseSettings(v.applied.Registry)
	last, lastErr := tomlfile.ParseSettings(lastApplied(r.voters).Registry)
	if v.applied.Registry == "" || ownErr != nil || lastErr != nil {
		return
	}
	for _, key := range own.With(last).Keys() {
		inner, isOfNodes := strings.CutPrefix(key, "node.")
		_, isEdited := v.edits[inner]
		if (isOfNodes || key == "epp_host") && !isEdited && settingText(key, own[key]) != settingText(key, last[key]) {
			v.leaveOut(settingText(inner, own[key]), "a newer "+registryFileName+" was applied to another node")
		}
	}
}

func (v *formerVoter) leaveOut(what, why string) { v.leftOut = append(v.leftOut, what+", since "+why) }

// keepEdit keeps a value with the files that it names.
func (v *formerVoter) keepEdit(key string, value any, isGone func(netip.Addr) bool) {
	kept, dropped := withoutAddresses(key, value, isGone)
	if dropped != "" {
		v.leaveOut(dropped, "it has an address of the old machine")
		if kept == nil {
			return
		}
	}
	kept, names := withAttachmentNames(key, kept, v.files)
	v.edits[key] = kept
	for _, name := range names {
		v.ownFiles[attachmentName(name)] = v.files[name]
	}
}

// keepEditedFiles keeps the voter's own versions of the attachments, and what it has added to their directories.
func (r *recoveredFile) keepEditedFiles(v *formerVoter) {
	login, _ := v.ran["backup.login_file"].(string)
	var names []string
	for key := range r.settings.Table("node") {
		_, named := withAttachmentNames(key, v.ran[key], v.files)
		if !r.overrides("node." + key) {
			names = append(names, named...)
		}
	}
	slices.Sort(names)
	for _, name := range slices.Compact(names) {
		target := r.placeOf(name)
		shared, isAttachment := r.attachments[target]
		hash := contentHash(v.files[name])
		isEdited := hash != v.applied.Files[name] && (!isAttachment || hash != contentHash(shared))
		if !isEdited || name == filepath.Clean(login) {
			continue
		}
		if isAttachment && r.overridesFile(target) {
			v.leaveOut("the file "+target, "this directory has another")
			delete(v.ownFiles, target)
			continue
		}
		v.ownFiles[target] = v.files[name]
	}
}

// checkEdits leaves out all edits of a voter that would not start with them.
func (r *recoveredFile) checkEdits(v *formerVoter, n registryfile.Node) {
	wanted, err := settingsOfSetup(r.settings, n, SetupDataDir)
	if err == nil {
		_, err = node.ConfigOf(wanted)
	}
	if err != nil {
		return // reading the registry's file reports it
	}
	cfg, err := node.ConfigOf(applyEdits(wanted, v.edits))
	if err == nil {
		v.hosts = cfg.WebHosts()
		if cfg.EPP.Host != "" {
			v.hosts = append(v.hosts, cfg.EPP.Host)
		}
		return
	}
	v.mistake = err
	for _, key := range v.edits.Keys() {
		v.leaveOut(settingText(key, v.edits[key]), "the edits do not work together with this release and file ("+cli.OneLine(err)+")")
	}
	clear(v.edits)
}

// settingsOfSetup returns the configuration that setup gives a node whose data is in dataDir.
func settingsOfSetup(file tomlfile.Settings, n registryfile.Node, dataDir string) (tomlfile.Settings, error) {
	s := &setup{node: n.ID, address: n.Addresses[0], dir: SetupConfigDir, data: dataDir, backupDir: filepath.Join(dataDir, "backups")}
	usual, err := tomlfile.ParseSettings(s.usualConfig(nil))
	return usual.With(registryfile.SettingsFor(file, n)), err
}

func (r *recoveredFile) printVoters(a *cli.App) {
	voters := slices.SortedFunc(slices.Values(r.voters), func(a, b *formerVoter) int { return strings.Compare(a.id, b.id) })
	for _, v := range voters {
		if len(v.edits)+len(v.ownFiles) > 0 {
			a.Printf("Node %s comes back with its own edits:\n", v.id)
		}
		for _, key := range v.edits.Keys() {
			a.Printf("  %s\n", cli.Printable(settingText(key, v.edits[key])))
		}
		for _, name := range slices.Sorted(maps.Keys(v.ownFiles)) {
			a.Printf("  the file %s\n", cli.Printable(name))
		}
		for _, warning := range r.oldAddressWarnings(v.edits) {
			a.Printf("  Warning: %s\n", cli.Printable(warning))
		}
		if len(v.leftOut) > 0 {
			a.Printf("Warning: these settings of node %s do not come back:\n", v.id)
		}
		for _, line := range v.leftOut {
			a.Printf("  %s\n", cli.Printable(line))
		}
	}
}
