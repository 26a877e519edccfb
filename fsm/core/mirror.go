package core

import (
	"cmp"
	"time"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/registry/policy"
	"cadastre/store"
)

// mirror is an importer for a following TLD, which is a copy of a TLD that another registry, the
// source, still runs. Unlike other imports it replaces and deletes objects, ignores the locks that
// the source has set, and takes dates as they are, even if they have passed.
type mirror struct {
	*importer
	tld *registry.TLD
	// asOf is the time that the source describes.
	asOf time.Time
	// isDryRun is set in a dry run, in which the import's earlier objects have not been written.
	isDryRun bool
	// isZoneFile is set if the source is a zone file alone.
	isZoneFile bool
	// trial is the transaction in which a check runs names forward in time (see rehearse). It is
	// created on first use.
	trial *store.Tx
}

// beginMirror makes the importer a mirror, if the objects are for a following TLD.
func (m *importer) beginMirror(source *fsmpb.FollowedSource) error {
	if source == nil {
		return nil
	}
	tld, err := MirrorTLD(m.tx, source.GetTld())
	if err != nil {
		return err
	}
	m.mirror = &mirror{importer: m, tld: tld, asOf: importedTime(source.GetAsOfMs()), isDryRun: m.writer == nil && source.GetRun() == 0}
	m.mirror.isZoneFile = source.GetIsZoneFile() && m.has(registry.LevelSourceLimits)
	if !m.mirror.isDryRun && (source.GetRun() != tld.Following.Run || tld.Following.RunAsOf.IsZero()) {
		return errOtherRun(tld)
	}
	if m.writer != nil {
		m.writer.isMirroring = true
	}
	return nil
}

// assumesLinks reports whether the hosts and contacts that a domain names are assumed to exist.
func (m *importer) assumesLinks() bool {
	return m.writer == nil && !m.isReadBack && (m.mirror == nil || m.mirror.isDryRun)
}

func (m *mirror) take(o *fsmpb.ImportedObject) (ImportOutcome, error) {
	switch kind := registry.ObjectKind(o.GetKind()); {
	case kind == registry.KindRegistrar:
		return m.registrar(o)
	case kind == registry.KindContact && o.GetIsRemoved():
		return m.removeContact(o), nil
	case kind == registry.KindContact:
		return m.takeContact(o)
	case kind == registry.KindHost && o.GetIsRemoved():
		return m.removeHost(o), nil
	case kind == registry.KindHost:
		return m.takeHost(o)
	case registry.DomainName(o.GetKey()).Parent() != m.tld.Name:
		return 0, Refuse(registry.CodeParameterPolicy, "name", o.GetKey(), "it is not directly below .%s, which this import is for", m.tld.Name)
	case kind == registry.KindReservedName:
		return m.takeReserved(o)
	default:
		return m.takeDomain(o)
	}
}

func (m *mirror) mirrored(o *fsmpb.ImportedObject) (store.Mirrored, bool) {
	return m.tx.Mirrored(m.tld.Name, registry.ObjectKind(o.GetKind()), o.GetKey())
}

// recordMirrored records which local object stands for the source's object o. If that record
// changes, the outcome ImportPresent becomes ImportCorrected.
func (m *mirror) recordMirrored(o *fsmpb.ImportedObject, as store.Mirrored, outcome ImportOutcome) ImportOutcome {
	if known, found := m.mirrored(o); found && known == as {
		return outcome
	}
	if m.writer != nil {
		m.writer.tx.PutMirrored(m.tld.Name, registry.ObjectKind(o.GetKind()), o.GetKey(), as)
	}
	if outcome == ImportPresent {
		return ImportCorrected
	}
	return outcome
}

func (m *mirror) forget(o *fsmpb.ImportedObject) ImportOutcome {
	if m.writer != nil {
		m.writer.tx.DeleteMirrored(m.tld.Name, registry.ObjectKind(o.GetKind()), o.GetKey())
	}
	return ImportRemoved
}

// isSuccessor reports whether the source has deleted the object have and has created o under the
// same name. roid is the ROID that o would get here.
func isSuccessor(o *fsmpb.ImportedObject, roid registry.ROID, have *registry.Provenance) bool {
	if o.GetRoid() != "" {
		return have.ROID != roid && string(have.ROID) != o.GetRoid()
	}
	return have.ROID != roid && importedTime(o.GetCreatedAtMs()).After(have.CreatedAt)
}

// mirrored is like corrected, but as soon as any fact differs, it copies all facts that the source
// provides, including details that no comparison looks at.
func mirrored[T any](facts []fact[T], have, told *T, untold ImportFacts) (next *T, changed ImportFacts) {
	next, changed = corrected(facts, have, told, untold)
	for _, f := range facts {
		if changed != 0 && f.name&untold == 0 {
			f.take(next, told)
		}
	}
	return next, changed
}

// takeReserved reserves or releases a name as the source says. It leaves alone a label that staff
// have reserved here.
func (m *mirror) takeReserved(o *fsmpb.ImportedObject) (ImportOutcome, error) {
	label := registry.DomainName(o.GetKey()).FirstLabel()
	class := registry.ReservedClass(o.GetReservedClass())
	_, isFollowed := m.mirrored(o)
	have := m.tx.ReservedClass(m.tld.Name, label)
	outcome := ImportCreated
	switch {
	case !isFollowed && (o.GetIsRemoved() || have != registry.NotReserved):
		return ImportPresent, nil
	case o.GetIsRemoved():
		if m.writer != nil && have != registry.NotReserved {
			if _, err := m.writer.reservedRemove(&fsmpb.ReservedRemove{Tld: string(m.tld.Name), Labels: []string{label}}); err != nil {
				return 0, err
			}
		}
		return m.forget(o), nil
	case have == class:
		outcome = ImportPresent
	case have == registry.NotReserved && registry.IsLabelPattern(label):
		tld, _ := m.tx.TLD(m.tld.Name) // with the patterns that this command has added
		next := *tld
		next.ReservedPatterns = append([]registry.ReservedLabel{{Label: label, Class: class}}, tld.ReservedPatterns...)
		if err := policy.CheckPatterns(&next); err != nil {
			return 0, err
		}
	}
	if m.writer != nil && have != class {
		_, err := m.writer.reservedLoad(&fsmpb.ReservedLoad{Tld: string(m.tld.Name), Labels: []string{label}, Class: uint32(class)})
		m.writer.refusal = cmp.Or(m.writer.refusal, err)
	}
	return m.recordMirrored(o, store.Mirrored{IsPattern: o.GetIsPattern()}, outcome), nil
}

// isOnlyName reports whether the object consists of a name without data: it is removed, unchanged
// or a reserved name. Only a mirror accepts such objects.
func isOnlyName(o *fsmpb.ImportedObject) bool {
	return o.GetIsRemoved() || o.GetIsUnchanged() || o.GetKind() == uint32(registry.KindReservedName)
}

func (k *Checker) importedName(o *fsmpb.ImportedObject) {
	class := o.GetReservedClass()
	switch o.GetKind() {
	case uint32(registry.KindDomain):
		k.Name("name", o.GetKey())
	case uint32(registry.KindReservedName):
		k.Err = cmp.Or(k.Err, policy.CheckReservedLabel(registry.DomainName(o.GetKey()).FirstLabel()))
		k.Require(o.GetIsRemoved() || class == uint32(registry.ClassReserved) || class == uint32(registry.ClassBlocked), "class", "", "a name is reserved or blocked")
	case uint32(registry.KindHost), uint32(registry.KindContact):
		k.Require(o.GetIsRemoved(), "kind", "", "only a domain can be sent as unchanged")
	default:
		k.Require(false, "kind", "", "contacts, hosts, domains and reserved names can be deleted")
	}
}
