package core

import (
	"fmt"
	"strings"

	"cadastre/registry"
	"cadastre/store"
)

// A proposal stores the version of the object that it is about, and is void once the object has
// another version. Versions are stored, so their form must not change.

// NoObject is the version of an object that does not exist.
const NoObject = "none"

// baseVersion returns the version of the object that a command is about, or "" for a command that
// never waits for approval.
func baseVersion(tx *store.ReadTx, command Command) string {
	if tx.FeatureLevel() < registry.LevelProposalLife {
		return versionAtLevel5(tx, command)
	}
	if version := command.row.Second.Version; version != nil {
		return version(tx, command)
	}
	return ""
}

// versionOfSubject returns a version that changes with every change of the object that a command is
// about.
func versionOfSubject(tx *store.ReadTx, command Command) string {
	return LastVersionOf(tx, roidOfTarget(tx, command))
}

// Whole adapts version to SecondPerson.Version, for a command about something that exists only once
// in the registry.
func Whole(version func(*store.ReadTx) string) func(*store.ReadTx, Command) string {
	return func(tx *store.ReadTx, _ Command) string { return version(tx) }
}

func LastVersionOf(tx *store.ReadTx, roid registry.ROID) string {
	if roid == "" {
		return NoObject
	}
	version := string(roid)
	tx.HistoryBack(roid, func(v *store.Version) bool {
		version = fmt.Sprintf("%s %d.%d", roid, v.Index, v.InEntry)
		return false
	})
	return version
}

// identityOfTLD returns a string that distinguishes a TLD from a later TLD of the same name.
func identityOfTLD(tx *store.ReadTx, name registry.DomainName) string {
	if tld, found := tx.TLD(name); found {
		return string(tld.ROID) + "/"
	}
	return NoObject
}

// currencyOfPrices is part of the version for a command whose amounts are in the currency of its TLD.
func currencyOfPrices(tx *store.ReadTx, command Command) string {
	if command.GetPremiumLoad() == nil || tx.FeatureLevel() < registry.LevelPricesKeepCurrency {
		return ""
	}
	if tld, found := tx.TLD(registry.DomainName(command.Target())); found {
		return " in " + tld.Policy.Currency
	}
	return ""
}

// VersionOfKeys returns a version that changes when a zone gets or loses a key. It ignores the
// states of the keys, which change by themselves.
func VersionOfKeys(tx *store.ReadTx, tld registry.DomainName) string {
	parts := []string{identityOfTLD(tx, tld)}
	for _, key := range tx.ZoneKeys(tld) {
		parts = append(parts, key.ID)
	}
	return strings.Join(parts, " ")
}

// versionOfCall names the version of the node or the keys that a call is about, "" for other calls.
func versionOfCall(tx *store.ReadTx, p *registry.Proposal) string {
	switch {
	case p.TLD != "":
		return VersionOfKeys(tx, p.TLD)
	case p.NodeID == "":
		return ""
	}
	node, found := tx.Node(p.NodeID)
	if !found {
		return NoObject
	}
	return fmt.Sprintf("node/%s %d", node.ID, node.JoinedAt.UnixMilli())
}

// versionToKeep returns the version that a new proposal stores for the object of its command.
func versionToKeep(tx *store.ReadTx, command Command) string {
	if level := tx.FeatureLevel(); level >= registry.LevelProposalLife && level < registry.LevelBindings {
		return baseVersion(tx, command) + identitiesAtLevel6(tx, command)
	}
	return baseVersion(tx, command) + currencyOfPrices(tx, command)
}

// isKeptVersion reports whether the object of a proposal still has the stored version, in the form
// of the current feature level or of level 6.
func (rules *Rules) isKeptVersion(tx *store.ReadTx, p *registry.Proposal) bool {
	command := rules.Proposed(p)
	return p.Seen == versionToKeep(tx, command) ||
		(tx.FeatureLevel() >= registry.LevelBindings && p.Seen == baseVersion(tx, command)+identitiesAtLevel6(tx, command))
}
