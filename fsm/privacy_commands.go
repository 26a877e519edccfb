package fsm

import (
	"google.golang.org/protobuf/reflect/protoreflect"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

// privacyCommands are the commands about the disclosure and erasure of personal data.
var privacyCommands = map[protoreflect.Name]commandRow{
	"disclosure_grant": {
		title: "Access to personal data granted", since: 4, from: fromOperator,
		subject: named((*fsmpb.DisclosureGrant).GetId),
		second:  never(changesNoObject),
		rules:   rulesOf((*checker).disclosureGrant, (*applier).disclosureGrant),
	},
	"disclosure_revoke": {
		title: "Access to personal data revoked", since: 4, from: fromOperator,
		subject: named((*fsmpb.DisclosureRevoke).GetId),
		second:  never(changesNoObject),
		rules:   rulesOf((*checker).disclosureRevoke, (*applier).disclosureRevoke),
	},
	"disclosure_record": {
		title: "Personal data seen", since: 4, from: fromCluster, relay: ownNode((*fsmpb.DisclosureRecord).GetNode),
		subject: named((*fsmpb.DisclosureRecord).GetGrantId),
		rules:   rulesOf((*checker).disclosureRecord, (*applier).disclosureRecord),
	},
	"contact_disclose": {
		title: "Personal data seen", since: 5, from: fromOperator | forSupport,
		subject: about(registry.KindContact, (*fsmpb.ContactDisclose).GetId),
		second:  never(changesNoObject),
		rules:   rulesOf((*checker).contactDisclose, (*applier).contactDisclose),
	},
	"data_request_add": {
		title: "Request for data recorded", since: 6, from: fromOperator | forSupport,
		subject: named((*fsmpb.DataRequestAdd).GetId),
		second:  never(changesNoObject),
		rules:   rulesOf((*checker).dataRequestAdd, (*applier).dataRequestAdd),
	},
	"data_request_answer": {
		title: "Request for data answered", since: 6, from: fromOperator | forSupport,
		subject: named((*fsmpb.DataRequestAnswer).GetId),
		second:  never(changesNoObject),
		rules:   rulesOf((*checker).dataRequestAnswer, (*applier).dataRequestAnswer),
	},
	"contact_erase": {
		title: "Personal data erased", since: 6, from: fromOperator | forSupport,
		subject: about(registry.KindContact, (*fsmpb.ContactErase).GetId),
		second: secondPerson{
			request: "Erase the personal data of", groups: always(registry.ApproveNames), later: (*applier).effectsOfErasure, version: versionOfErasure,
		},
		rules: rulesOf((*checker).contactErase, (*applier).contactErase),
	},
	"text_erase": {
		title: "Note or reason erased", since: 7, from: fromOperator | forSupport,
		subject: named((*fsmpb.TextErase).GetSubject),
		second:  secondPerson{request: "Erase a note or reason about", groups: always(registry.ApproveNames), version: versionOfText},
		rules:   rulesOf((*checker).textErase, (*applier).textErase),
	},
	"erasure_repeat": {
		title: "Erasure repeated after a restore", since: 6, from: fromOffline,
		subject: noSubject(),
		rules:   rulesOf((*checker).erasureRepeat, (*applier).erasureRepeat),
	},
	"retention_set": {
		title: "Retention periods set", since: 6, from: fromOperator | forPolicy,
		subject: noSubject(),
		// A short period erases as well.
		second: secondPerson{
			request: "Set the retention periods", groups: always(registry.ApproveTLD, registry.ApproveNames),
			version: whole(versionOfRetention),
		},
		rules: rulesOf((*checker).retentionSet, (*applier).retentionSet),
	},
}

func versionOfErasure(tx *store.ReadTx, command *fsmpb.Command) string {
	roid, _ := contactToErase(tx, command.GetContactErase()) // none is a version too
	return lastVersionOf(tx, roid)
}
