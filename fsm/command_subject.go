package fsm

import (
	"cmp"

	"google.golang.org/protobuf/proto"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

// subject says what a command is about.
type subject struct {
	// kind is set if the name is that of an object with a history.
	kind registry.ObjectKind
	name func(body proto.Message) string
}

// about is the subject of a command about one object.
func about[C proto.Message](kind registry.ObjectKind, name func(C) string) subject {
	return subject{kind: kind, name: func(body proto.Message) string { return name(bodyAs[C](body)) }}
}

// named is a subject that lists and the audit log show, and from which no right follows.
func named[C proto.Message](name func(C) string) subject { return about(0, name) }

func noSubject() subject { return subject{name: func(proto.Message) string { return "" }} }

// CommandSubject returns the name or id of what a command is about, "" for nothing.
func CommandSubject(command *fsmpb.Command) string {
	row := rowOf(command)
	if row.subject.name == nil {
		return ""
	}
	return row.subject.name(row.body)
}

// storedSubject is CommandSubject for the audit log and for results. Older levels took the first field
// of any command for its subject.
func storedSubject(tx *store.ReadTx, command *fsmpb.Command) string {
	if tx.FeatureLevel() >= registry.LevelStatedSubjects {
		return CommandSubject(command)
	}
	return cmp.Or(CommandSubject(command), command.GetRegistrarPassword().GetPasswordHash(), command.GetRetentionSet().GetUnusedContacts())
}

// roidOfSubject returns the object that a command is about, "" if there is none.
func roidOfSubject(tx *store.ReadTx, command *fsmpb.Command) registry.ROID {
	switch name := CommandSubject(command); rowOf(command).subject.kind {
	case registry.KindDomain:
		if d, found := tx.Domain(registry.DomainName(name)); found {
			return d.ROID
		}
	case registry.KindHost:
		if h, found := tx.Host(registry.DomainName(name)); found {
			return h.ROID
		}
	case registry.KindContact:
		if c, found := tx.Contact(registry.ContactID(name)); found {
			return c.ROID
		}
	case registry.KindOrg:
		if o, found := tx.Org(registry.OrgID(name)); found {
			return o.ROID
		}
	case registry.KindRegistrar:
		if g, found := tx.Registrar(registry.RegistrarID(name)); found {
			return g.ROID
		}
	case registry.KindTLD:
		if t, found := tx.TLD(registry.DomainName(name)); found {
			return t.ROID
		}
	case registry.KindCase:
		return store.CaseROID(name)
	case registry.KindApplication:
		return registry.ROID(name)
	default:
	}
	return ""
}

// tldOf returns the one TLD that a command reaches, false if it reaches further: what belongs to no
// TLD belongs to all.
func tldOf(tx *store.ReadTx, command *fsmpb.Command) (tld registry.DomainName, isAboutOne bool) {
	switch row := rowOf(command); {
	case row.tld != nil:
		tld = row.tld(tx, command)
	case row.subject.kind == registry.KindTLD:
		tld = registry.DomainName(CommandSubject(command))
	case row.subject.kind == registry.KindDomain, row.subject.kind == registry.KindHost:
		tld = tldAbove(tx, CommandSubject(command))
	}
	return tld, tld != ""
}

// tldAbove returns the TLD of the registry in which the name lies, "" for none.
func tldAbove(tx *store.ReadTx, name string) registry.DomainName {
	if tld, found := tx.TLDOf(registry.DomainName(name)); found {
		return tld.Name
	}
	return ""
}

func tldField[C interface{ GetTld() string }](_ *store.ReadTx, command *fsmpb.Command) registry.DomainName {
	return registry.DomainName(bodyOf[C](command).GetTld())
}
