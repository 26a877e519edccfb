package privacy

import (
	"google.golang.org/protobuf/reflect/protoreflect"

	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

// commands returns the commands about the disclosure and erasure of personal data.
func commands(site SiteRequests) map[protoreflect.Name]core.Row {
	return map[protoreflect.Name]core.Row{
		"disclosure_grant": {
			Title: "Access to personal data granted", Since: 4, From: core.FromOperator,
			Target:  core.Named((*fsmpb.DisclosureGrant).GetId),
			Second:  core.Never(core.ChangesNoObject),
			Handler: core.Handle(checkDisclosureGrant, disclosureGrant),
		},
		"disclosure_revoke": {
			Title: "Access to personal data revoked", Since: 4, From: core.FromOperator,
			Target:  core.Named((*fsmpb.DisclosureRevoke).GetId),
			Second:  core.Never(core.ChangesNoObject),
			Handler: core.Handle(checkDisclosureRevoke, disclosureRevoke),
		},
		"disclosure_record": {
			Title: "Personal data seen", Since: 4, From: core.FromCluster, Relay: core.OwnNode((*fsmpb.DisclosureRecord).GetNode),
			Target:  core.Named((*fsmpb.DisclosureRecord).GetGrantId),
			Handler: core.Handle(checkDisclosureRecord, disclosureRecord),
		},
		"contact_disclose": {
			Title: "Personal data seen", Since: 5, From: core.FromOperator | core.ForSupport,
			Target:  core.About(registry.KindContact, (*fsmpb.ContactDisclose).GetId),
			Second:  core.Never(core.ChangesNoObject),
			Handler: core.Handle(checkContactDisclose, contactDisclose),
		},
		"data_request_add": {
			Title: "Request for data recorded", Since: 6, From: core.FromOperator | core.ForSupport,
			Target:  core.Named((*fsmpb.DataRequestAdd).GetId),
			Second:  core.Never(core.ChangesNoObject),
			Handler: core.Handle(checkDataRequestAdd, dataRequestAdd),
		},
		"data_request_answer": {
			Title: "Request for data answered", Since: 6, From: core.FromOperator | core.ForSupport,
			Target:  core.Named((*fsmpb.DataRequestAnswer).GetId),
			Second:  core.Never(core.ChangesNoObject),
			Handler: core.Handle(checkDataRequestAnswer, dataRequestAnswer),
		},
		"contact_erase": {
			Title: "Personal data erased", Since: 6, From: core.FromOperator | core.ForSupport,
			Target: core.About(registry.KindContact, (*fsmpb.ContactErase).GetId),
			Second: core.SecondPerson{
				Request: "Erase the personal data of", Groups: core.Always(registry.ApproveNames), Later: effectsOfErasure, Version: versionOfErasure,
			},
			Handler: core.Handle(checkContactErase, core.Using(site, contactErase)),
		},
		"text_erase": {
			Title: "Note or reason erased", Since: 7, From: core.FromOperator | core.ForSupport,
			Target:  core.Named((*fsmpb.TextErase).GetSubject),
			Second:  core.SecondPerson{Request: "Erase a note or reason about", Groups: core.Always(registry.ApproveNames), Version: versionOfText},
			Handler: core.Handle(checkTextErase, textErase),
		},
		"erasure_repeat": {
			Title: "Erasure repeated after a restore", Since: 6, From: core.FromOffline,
			Target:  core.NoTarget(),
			Handler: core.Handle(checkErasureRepeat, core.Using(site, erasureRepeat)),
		},
		"retention_set": {
			Title: "Retention periods set", Since: 6, From: core.FromOperator | core.ForPolicy,
			Target: core.NoTarget(),
			// A short period erases data too, so the approval rule for erasures also applies.
			Second: core.SecondPerson{
				Request: "Set the retention periods", Groups: core.Always(registry.ApproveTLD, registry.ApproveNames),
				Version: core.Whole(versionOfRetention),
			},
			Handler: core.Handle(checkRetentionSet, retentionSet),
		},
	}
}

func versionOfErasure(tx *store.ReadTx, command core.Command) string {
	// If no contact is found, that counts as a version too.
	roid, _ := namedContact(tx, command.GetContactErase())
	return core.LastVersionOf(tx, roid)
}
