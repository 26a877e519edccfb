package migration

import (
	"maps"
	"slices"

	"cadastre/registry"
)

// A differential deposit need not list the domains that use a host which it renames. So the host
// has to be renamed first, which takes those domains along, before another host takes over its old
// name.

// mayHideRenaming reports whether domains in this registry may have the host as a host attribute
// under another name. They cannot if the host is newer than the last import. Nor does it matter for
// deposits that Cadastre wrote, since those list the domains that use the host.
func (m *importer) mayHideRenaming(host *record) bool {
	tld := m.mirror.tld
	isRepeated := m.depositID == m.mirror.continues
	return tld.Policy.HostAttributes && !m.isOwnDeposit && !isRepeated && host.GetCreatedAtMs() <= tld.Following.AsOf.UnixMilli()
}

// refuseRenamings stops the import if the former name of a host cannot be known, or if hosts take each
// other's names, so that none can move first.
func (m *importer) refuseRenamings() error {
	if m.mirror == nil {
		return nil
	}
	if name := m.mirror.untracedHost; name != "" {
		m.obstruct("the host %s may have been renamed, which changes alone do not tell a TLD with host_attributes: "+
			"name the full deposit before them too, and all between them", name)
	}
	newNames := m.mirror.newNames
	reachedFrom := map[string]string{}
	for _, start := range slices.Sorted(maps.Keys(newNames)) {
		name := start
		for ; name != "" && reachedFrom[name] == ""; name = newNames[name] {
			reachedFrom[name] = start
		}
		if reachedFrom[name] == start {
			m.obstruct("the hosts %s and %s swap names, which changes alone cannot bring: name the full deposit before them too, and all between them",
				name, newNames[name])
		}
	}
	return nil
}

func (m *importer) takesVacatedName(r *record) bool {
	return m.mirror != nil && r.kind() == registry.KindHost && m.mirror.newNames[r.GetKey()] != ""
}

// sendHeirs sends the hosts that take over a name which another host vacates. Each is sent after
// the host that had its name.
func (m *importer) sendHeirs(out *outbox, heirs map[string]*record) error {
	for {
		free := slices.DeleteFunc(slices.Sorted(maps.Keys(heirs)), func(name string) bool { return heirs[m.mirror.newNames[name]] != nil })
		if len(free) == 0 {
			return nil
		}
		for _, name := range free {
			if err := out.add(heirs[name]); err != nil {
				return err
			}
			delete(heirs, name)
		}
		if err := out.flush(); err != nil {
			return err
		}
	}
}
