package migration

import (
	"slices"

	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	"cadastre/query/followed"
	"cadastre/registry"
	"cadastre/registry/policy"
)

// This file finds what to delete from a following TLD. The objects that the TLD holds are sorted
// together with the records of the source. An object for which the source has no record is deleted.
// An object whose record cannot be read stays as it is. A damaged row could be about any object, so
// no object of its kind is deleted for being absent.

// fewRemovals is the number of names that a run may always delete. Beyond that, it asks before it
// deletes more than one name in removalShare.
const fewRemovals, removalShare = 10, 10

// usualRemovals returns how many names a run may delete without asking. It is the limit that
// applies to publishing the zone, but lower for a TLD so small that this limit would let it be
// emptied.
func (f *mirror) usualRemovals() uint64 {
	return min(policy.MaxRemoved(f.tld, f.names), max(fewRemovals, f.names/removalShare))
}

// hasUsableKey reports whether the record's name or id can be that of an object here.
func (m *importer) hasUsableKey(r *record) bool {
	if r.kind() != registry.KindDomain && r.kind() != registry.KindHost {
		return r.GetKey() != ""
	}
	name, err := registry.ParseDomainName(r.GetKey())
	return err == nil && name.Parent() != "" && (r.kind() == registry.KindHost || m.TLDs[name.Parent()] != nil)
}

// isUncertain reports whether the source may have objects of the kind, or users of them, that were not read.
func (m *importer) isUncertain(kind registry.ObjectKind) bool {
	return m.damaged[kind] || m.damaged[registry.KindDomain]
}

// listStored adds a record with roleHeld for each object that the TLD holds and that the source
// therefore ought to have. For a differential deposit, these are the names that the passing of time
// would have changed in this registry.
func (m *importer) listStored(f *mirror) error {
	at := m.place("."+string(f.tld.Name), 0)
	isWhole := !m.isDifferential()
	for _, held := range []struct {
		list     followed.List
		kind     registry.ObjectKind
		isWanted bool
	}{
		{followed.Domains, registry.KindDomain, isWhole},
		{followed.Hosts, registry.KindHost, isWhole},
		{followed.Contacts, registry.KindContact, isWhole && m.complete[registry.KindContact]},
		{followed.Reserved, kindReserved, isWhole && m.complete[kindReserved]},
		{followed.Patterns, kindReserved, !isWhole && m.hasPatterns},
		{followed.Due, registry.KindDomain, !isWhole},
		{followed.Overdue, registry.KindDomain, !isWhole},
	} {
		if !held.isWanted {
			continue
		}
		if isWhole && m.isUncertain(held.kind) {
			m.note(nil, "no %s is deleted, because it is not certain what the damaged rows are about", kindName(held.kind))
			continue
		}
		err := m.eachPage(f, followed.Request{List: held.list}, func(keys []string) {
			for _, key := range keys {
				r := at.sibling(held.kind, key, roleHeld)
				m.keep(m.byName.add(r.group(), r))
			}
		})
		if err != nil {
			return err
		}
	}
	return nil
}

// resolveAbsent deals with the records of an object that the source does not have.
func (m *importer) resolveAbsent(records []*record) {
	at := slices.IndexFunc(records, func(r *record) bool {
		return r.role == roleHeld || (r.role == roleDeletion && m.isDifferential() && m.rank(r) > 0)
	})
	if at < 0 {
		return
	}
	r := records[at].sibling(records[at].kind(), records[at].GetKey(), roleDeletion)
	r.IsRemoved = true
	switch {
	case r.kind() == registry.KindRegistrar:
		m.note(r, "the old registry has deleted it; here it stays, with its account")
	case r.kind() == kindReserved && m.mirror.isPattern[r.GetKey()]:
	case r.kind() == registry.KindHost: // a domain may yet have it as an attribute
		r.role = roleHeld
		m.keep(m.named.add(r.group(), r))
	case r.kind() != registry.KindDomain:
		m.keep(m.absent.add(r.group(), r))
	default:
		if records[at].role == roleHeld && m.isDifferential() {
			r.IsRemoved = false
			r.IsUnchanged = true
		} else {
			m.mirrorOf(r).removals++
			m.keep(m.domains.add(r.GetKey(), r.sibling(r.kind(), r.GetKey(), roleHeld))) // for parentCheck
		}
		m.keep(m.absentDomains.add(r.GetKey(), r))
	}
}

// withoutStored removes from a host's records the one with roleHeld, which says that the TLD has
// the host. If no other record is left, it queues the host's deletion.
func (m *importer) withoutStored(records []*record) []*record {
	last := len(records) - 1
	if last < 0 || records[last].role != roleHeld {
		return records
	}
	r := records[last]
	if last == 0 {
		if !m.complete[registry.KindHost] || (m.isLimitedToZone() && !m.delegations.isUsed[r.GetKey()]) {
			r.Untold = uint32(core.FactAddresses)
		}
		m.keep(m.absent.add(r.group(), r))
	}
	return records[:last]
}

// sendAbsent deletes the domains first, and then what they used.
func (m *importer) sendAbsent() error {
	for _, p := range []*pile{&m.absentDomains, &m.absent} {
		out := &outbox{importer: m}
		if err := m.eachGroup(p, out.addAbsent, nil); err != nil {
			return err
		}
		if err := out.flush(); err != nil {
			return err
		}
	}
	return nil
}

// addAbsent queues the object that the source lacks for sending, given all its records.
func (o *outbox) addAbsent(records []*record) error {
	at := slices.IndexFunc(records, func(r *record) bool { return r.role != roleMissing })
	if at < 0 {
		return nil
	}
	r := records[at]
	if o.DryRun {
		isInUse := slices.ContainsFunc(records, func(r *record) bool { return r.role == roleMissing })
		r.DryRun = &fsmpb.ImportDryRun{IsInUse: isInUse}
	}
	return o.add(r)
}
