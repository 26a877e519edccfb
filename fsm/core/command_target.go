package core

import (
	"google.golang.org/protobuf/proto"

	"cadastre/registry"
	"cadastre/store"
)

// Target says what a command is about.
type Target struct {
	// kind is set if the name is that of an object with a history.
	kind registry.ObjectKind
	name func(body proto.Message) string
}

// About is the target of a command about one object.
func About[C proto.Message](kind registry.ObjectKind, name func(C) string) Target {
	return Target{kind: kind, name: func(body proto.Message) string { return name(bodyAs[C](body)) }}
}

// Named returns a target that is only a name for lists and the audit log. No permission depends on
// it.
func Named[C proto.Message](name func(C) string) Target { return About(0, name) }

func NoTarget() Target { return Target{name: func(proto.Message) string { return "" }} }

// Target returns the name or id of what a command is about, "" for nothing.
func (command Command) Target() string {
	if command.row.Target.name == nil {
		return ""
	}
	return command.row.Target.name(command.body)
}

// storedTarget is Command.Target for the audit log and for results.
func storedTarget(tx *store.ReadTx, command Command) string {
	if tx.FeatureLevel() < registry.LevelStatedSubjects {
		return targetAtLevel6(command)
	}
	return command.Target()
}

// roidOfTarget returns the ROID of the object that a command is about, or "" if there is none.
func roidOfTarget(tx *store.ReadTx, command Command) registry.ROID {
	name := command.Target()
	switch command.row.Target.kind {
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

// tldOf returns the single TLD that a command affects. isAboutOne is false if there is no such TLD:
// a command that belongs to no TLD counts as affecting all of them.
func tldOf(tx *store.ReadTx, command Command) (tld registry.DomainName, isAboutOne bool) {
	switch row := command.row; {
	case row.tld != nil:
		tld = row.tld(tx, command)
	case row.Target.kind == registry.KindTLD:
		tld = registry.DomainName(command.Target())
	case row.Target.kind == registry.KindDomain, row.Target.kind == registry.KindHost:
		tld = tldAbove(tx, command.Target())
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

func tldField[C interface{ GetTld() string }](_ *store.ReadTx, command Command) registry.DomainName {
	return registry.DomainName(bodyOf[C](command).GetTld())
}
