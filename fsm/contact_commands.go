package fsm

import (
	"slices"

	"google.golang.org/protobuf/reflect/protoreflect"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
)

// contactCommands are the commands about contacts and organisations.
var contactCommands = map[protoreflect.Name]commandRow{
	"contact_verify": {
		title: "Identity checked", since: 5, from: fromOperator | forSupport,
		subject: about(registry.KindContact, (*fsmpb.ContactVerify).GetId), within: checkStaysWithin,
		second: secondPerson{request: "Record a check of", later: (*applier).effectsOfCheck, holds: (*applier).isCheckOpen, version: versionOfSubject},
		rules:  rulesOf((*checker).contactVerify, (*applier).contactVerify),
	},
	"contact_verification_request": {
		title: "Verification requested or withdrawn", since: 6, from: fromOperator | forSupport,
		subject: about(registry.KindContact, (*fsmpb.ContactVerificationRequest).GetId), within: checkStaysWithin,
		second: secondPerson{
			request: "Request or withdraw the verification of", later: (*applier).effectsOfCheck,
			holds: (*applier).isCheckOpen, version: versionOfSubject,
		},
		rules: rulesOf((*checker).contactVerificationRequest, (*applier).contactVerificationRequest),
	},
	"contact_create": {
		title: "Created", since: 4, from: fromRegistrar, traits: isNeededInEveryTLD,
		subject: about(registry.KindContact, (*fsmpb.ContactCreate).GetId),
		site:    siteOrder{may: contactMayCreateContact},
		rules:   rulesOf((*checker).contactCreate, (*applier).contactCreate),
	},
	"contact_update": {
		title: "Changed", since: 4, from: fromRegistrar, traits: IsEdit,
		subject: about(registry.KindContact, (*fsmpb.ContactUpdate).GetId),
		site:    siteOrder{may: contactMayUpdateContact, changes: changesOfContactUpdate},
		rules:   rulesOf((*checker).contactUpdate, (*applier).contactUpdate),
	},
	"contact_delete": {
		title: "Deleted", since: 4, from: fromRegistrar,
		subject: about(registry.KindContact, (*fsmpb.ContactDelete).GetId),
		rules:   rulesOf(nil, (*applier).contactDelete),
	},
	"contact_transfer_request": {
		title: "Transfer requested", since: 4, from: fromRegistrar, traits: MayChangeSponsor,
		subject: about(registry.KindContact, (*fsmpb.ContactTransferRequest).GetId),
		rules:   rulesOf((*checker).contactTransferRequest, (*applier).contactTransferRequest),
	},
	"contact_transfer_approve": {
		title: "Transfer approved", since: 4, from: fromRegistrar, traits: MayChangeSponsor,
		subject: about(registry.KindContact, (*fsmpb.ContactTransferApprove).GetId),
		rules:   rulesOf(checkContactID, (*applier).contactTransferApprove),
	},
	"contact_transfer_reject": {
		title: "Transfer refused", since: 4, from: fromRegistrar, traits: MayChangeSponsor,
		subject: about(registry.KindContact, (*fsmpb.ContactTransferReject).GetId),
		rules:   rulesOf(checkContactID, (*applier).contactTransferReject),
	},
	"contact_transfer_cancel": {
		title: "Transfer cancelled", since: 4, from: fromRegistrar, traits: MayChangeSponsor,
		subject: about(registry.KindContact, (*fsmpb.ContactTransferCancel).GetId),
		rules:   rulesOf(checkContactID, (*applier).contactTransferCancel),
	},
	"contact_server_update": {
		title: "Locks changed", since: 4, from: fromOperator | forSupport, traits: TellsReason | IsEdit | SetsServerStatuses,
		subject: about(registry.KindContact, (*fsmpb.ContactServerUpdate).GetId),
		second:  secondPerson{request: "Change the locks of", groups: groupsOfStatuses[*fsmpb.ContactServerUpdate], version: versionOfSubject},
		rules:   rulesOf((*checker).contactServerUpdate, (*applier).contactServerUpdate),
	},
	"org_create": {
		title: "Created", since: 4, from: fromRegistrar,
		subject: about(registry.KindOrg, (*fsmpb.OrgCreate).GetId),
		rules:   rulesOf((*checker).orgCreate, (*applier).orgCreate),
	},
	"org_update": {
		title: "Changed", since: 4, from: fromRegistrar, traits: IsEdit,
		subject: about(registry.KindOrg, (*fsmpb.OrgUpdate).GetId),
		rules:   rulesOf((*checker).orgUpdate, (*applier).orgUpdate),
	},
	"org_delete": {
		title: "Deleted", since: 4, from: fromRegistrar,
		subject: about(registry.KindOrg, (*fsmpb.OrgDelete).GetId),
		rules:   rulesOf((*checker).orgDelete, (*applier).orgDelete),
	},
	"org_server_update": {
		title: "Locks changed", since: 4, from: fromOperator | forSupport, traits: TellsReason | IsEdit | SetsServerStatuses,
		subject: about(registry.KindOrg, (*fsmpb.OrgServerUpdate).GetId),
		second:  secondPerson{request: "Change the locks of", groups: groupsOfStatuses[*fsmpb.OrgServerUpdate], version: versionOfSubject},
		rules:   rulesOf((*checker).orgServerUpdate, (*applier).orgServerUpdate),
	},
}

func (r *applier) isCheckOpen(p *registry.Proposal, command *fsmpb.Command) bool {
	contact, found := r.tx.Contact(registry.ContactID(CommandSubject(command)))
	return found && Concerns(p, contact.ROID) && slices.ContainsFunc(contact.Checks, registry.ContactCheck.IsOpen)
}
