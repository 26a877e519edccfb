package fsm

import (
	"google.golang.org/protobuf/reflect/protoreflect"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

// importCommands are the commands about imports.
var importCommands = map[protoreflect.Name]commandRow{
	"domain_import": {
		title: "Imported", since: 4, from: fromOperatorCall, traits: IsImport,
		subject: named((*fsmpb.DomainImport).GetRegistrar), tld: tldOfImport,
		second: never("an import skips or refuses what would need a second person"),
		rules:  rulesOf((*checker).domainImport, (*applier).domainImport),
	},
	"object_import": {
		title: "Imported", since: 5, from: fromOperatorCall, traits: IsImport,
		subject: noSubject(),
		second:  never("an import skips or refuses what would need a second person"),
		rules:   rulesOf((*checker).objectImport, (*applier).objectImport),
	},
	"host_import": {
		title: "Imported", since: 4, from: fromOperatorCall, traits: IsImport,
		subject: named((*fsmpb.HostImport).GetRegistrar), tld: tldOfImport,
		second: never("an import skips or refuses what would need a second person"),
		rules:  rulesOf((*checker).hostImport, (*applier).hostImport),
	},
}

// tldOfImport is none, since an import can reach any TLD. Older levels took the registrar's id for a name.
func tldOfImport(tx *store.ReadTx, command *fsmpb.Command) registry.DomainName {
	if tx.FeatureLevel() >= registry.LevelStatedSubjects {
		return ""
	}
	return tldAbove(tx, commandSubject(command))
}
