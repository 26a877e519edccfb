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
	"import_follow": {
		title: "Set to follow another registry", since: registry.LevelFollowing, from: fromOperator,
		subject: about(registry.KindTLD, (*fsmpb.ImportFollow).GetTld),
		event:   clusterEvent{text: "The TLD @ began to follow another registry"},
		second:  never("the TLD is empty, and nothing of it is live before import_finish"),
		rules:   rulesOf(checkTLD, (*applier).importFollow),
	},
	"import_run": {
		title: "Import begun or ended", since: registry.LevelFollowing, from: fromOperator, traits: IsImport,
		subject: about(registry.KindTLD, (*fsmpb.ImportRun).GetTld),
		second:  never(changesNoObject),
		rules:   rulesOf((*checker).importRun, (*applier).importRun),
	},
	"import_finish": {
		title: "Made live", since: registry.LevelFollowing, from: fromOperator,
		subject: about(registry.KindTLD, (*fsmpb.ImportFinish).GetTld),
		event:   clusterEvent{text: "The TLD @ stopped following another registry and is live"},
		second:  secondPerson{request: "Go live with the TLD", groups: always(registry.ApproveTLD), version: versionOfSubject},
		rules:   rulesOf(checkTLD, (*applier).importFinish),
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
	return tldAbove(tx, CommandSubject(command))
}
