package nodecmd

import (
	"maps"
	"net/netip"
	"path/filepath"
	"slices"
	"strings"

	"cadastre/backup/offsite"
	"cadastre/cmd/cadastre/registryfile"
	"cadastre/internal/tomlfile"
)

// inferRecords stands in for the records that copies of 0.6.0 lack, as do those of nodes to which no file
// was applied since. Whatever such a voter has beyond the registry's file counts as its edit. If no voter has
// a record, that file may be years old, so it first gets the settings on which all voters agree.
func (r *recoveredFile) inferRecords(hasNone bool) error {
	unrecorded := slices.DeleteFunc(slices.Clone(r.voters), func(v *formerVoter) bool { return v.applied != nil })
	infer := func() error {
		for _, voter := range unrecorded {
			if err := voter.inferRecord(r.settings); err != nil {
				return err
			}
		}
		return nil
	}
	if err := infer(); err != nil || !hasNone || len(r.voters) == 0 {
		return err
	}
	r.takeAgreedSettings()
	return infer()
}

func (v *formerVoter) inferRecord(file tomlfile.Settings) error {
	n, isListed := registryfile.NodeIn(file, v.id)
	if !isListed {
		n = registryfile.Node{ID: v.id, Addresses: []netip.Addr{netip.IPv4Unspecified()}}
	}
	stateDir, _ := v.ran["data_dir"].(string)
	wanted, err := settingsOfSetup(file, n, filepath.Dir(stateDir))
	if err != nil {
		return err
	}
	if v.ran["epp.host"] == nil { // the setup of 0.6.0 did not derive it
		delete(wanted, "epp.host")
	}
	v.inferNAT(wanted, n.Addresses[0])
	for key := range wanted.With(v.ran) {
		if isDecidedAnew(key) {
			wanted[key] = v.ran[key]
		}
	}
	v.applied = &offsite.Applied{Settings: formatSettings(applyEdits(nil, wanted))}
	return nil
}

// inferNAT changes the settings as setup did on a machine behind NAT, whose gossip listens at its
// private address.
func (v *formerVoter) inferNAT(wanted tomlfile.Settings, public netip.Addr) {
	private := addressesIn(v.ran["gossip.listen"])
	if len(private) == 0 || private[0].IsUnspecified() || v.ran["dns.advertise"] == nil {
		return
	}
	listenBehindNAT(wanted, func(address netip.Addr) netip.Addr {
		if address == public {
			return private[0]
		}
		return address
	})
}

// takeAgreedSettings puts the edits that all voters share into [node], and notes the keys in which they differ.
func (r *recoveredFile) takeAgreedSettings() {
	newest := r.voters[0]
	edited := tomlfile.Settings{}
	for _, voter := range r.voters {
		maps.Copy(edited, voter.editedSettings())
	}
	var differing []string
	for _, key := range edited.Keys() {
		value := newest.ran[key]
		differs := func(v *formerVoter) bool { return settingText(key, v.ran[key]) != settingText(key, value) }
		switch {
		case slices.ContainsFunc(r.voters, differs):
			differing = append(differing, key)
		case value == nil:
			delete(r.settings, "node."+key)
		case !describesOneMachine(key, value):
			r.settings["node."+key] = value
		}
	}
	for key, value := range r.settings.Table("node") {
		_, names := withAttachmentNames(key, value, newest.files)
		for _, name := range names {
			r.attachments[attachmentName(name)] = newest.files[name]
		}
	}
	r.notes = append(r.notes, "the copies do not say which file was applied, so [node] gets the settings on which the voters agree")
	if len(differing) > 0 {
		r.notes = append(r.notes, "the voters differ in "+strings.Join(differing, ", "))
	}
}

// describesOneMachine reports whether a setting must not go to further machines, even if the only voter had it.
func describesOneMachine(key string, value any) bool {
	_, addresses := withoutAddresses(key, value, func(netip.Addr) bool { return true })
	keys := []string{"site", "memory_mb", "dns.nsid", "dns.listen", "dns.advertise", "gossip.listen"}
	return addresses != "" || slices.Contains(keys, key) || strings.HasPrefix(key, "leader.")
}
