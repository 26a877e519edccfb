package core

import (
	"google.golang.org/protobuf/reflect/protoreflect"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

// importCommands are the commands about imports.
var importCommands = map[protoreflect.Name]Row{
	"domain_import": {
		Title: "Imported", Since: 4, From: FromOperatorCall, Traits: IsImport,
		Target: Named((*fsmpb.DomainImport).GetRegistrar), tld: tldOfImport,
		Second:  Never("an import skips or refuses what would need a second person"),
		Handler: Handle((*Checker).domainImport, (*Context).domainImport),
	},
	"object_import": {
		Title: "Imported", Since: 5, From: FromOperatorCall, Traits: IsImport,
		Target:  NoTarget(),
		Second:  Never("an import skips or refuses what would need a second person"),
		Handler: Handle((*Checker).objectImport, (*Context).objectImport),
	},
	"import_follow": {
		Title: "Set to follow another registry", Since: registry.LevelFollowing, From: FromOperator,
		Target:  About(registry.KindTLD, (*fsmpb.ImportFollow).GetTld),
		Event:   ClusterEvent{Text: "The TLD @ began to follow another registry"},
		Second:  Never("the TLD is empty, and nothing of it is live before import_finish"),
		Handler: Handle(CheckTLD, (*Context).importFollow),
	},
	"import_run": {
		Title: "Import begun or ended", Since: registry.LevelFollowing, From: FromOperator, Traits: IsImport,
		Target:  About(registry.KindTLD, (*fsmpb.ImportRun).GetTld),
		Second:  Never(ChangesNoObject),
		Handler: Handle((*Checker).importRun, (*Context).importRun),
	},
	"import_finish": {
		Title: "Made live", Since: registry.LevelFollowing, From: FromOperator,
		Target:  About(registry.KindTLD, (*fsmpb.ImportFinish).GetTld),
		Event:   ClusterEvent{Text: "The TLD @ stopped following another registry and is live"},
		Second:  SecondPerson{Request: "Go live with the TLD", Groups: Always(registry.ApproveTLD), Version: versionOfSubject},
		Handler: Handle(CheckTLD, (*Context).importFinish),
	},
	"host_import": {
		Title: "Imported", Since: 4, From: FromOperatorCall, Traits: IsImport,
		Target: Named((*fsmpb.HostImport).GetRegistrar), tld: tldOfImport,
		Second:  Never("an import skips or refuses what would need a second person"),
		Handler: Handle((*Checker).hostImport, (*Context).hostImport),
	},
}

// tldOfImport returns no TLD, since an import can reach any TLD. Below
// registry.LevelStatedSubjects, it treats the command's target, a registrar's id, as a domain name.
func tldOfImport(tx *store.ReadTx, command Command) registry.DomainName {
	if tx.FeatureLevel() >= registry.LevelStatedSubjects {
		return ""
	}
	return tldAbove(tx, command.Target())
}
