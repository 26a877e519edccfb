package core

import (
	"slices"

	"google.golang.org/protobuf/reflect/protoreflect"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
)

// contactCommands are the commands about contacts and organisations.
var contactCommands = map[protoreflect.Name]Row{
	"contact_verify": {
		Title: "Identity checked", Since: 5, From: FromOperator | ForSupport,
		Target: About(registry.KindContact, (*fsmpb.ContactVerify).GetId), within: checkStaysWithin,
		Second:  SecondPerson{Request: "Record a check of", Later: (*Context).effectsOfCheck, isHoldInForce: (*Context).isCheckOpen, Version: versionOfSubject},
		Handler: Handle((*Checker).contactVerify, (*Context).contactVerify),
	},
	"contact_verification_request": {
		Title: "Verification requested or withdrawn", Since: 6, From: FromOperator | ForSupport,
		Target: About(registry.KindContact, (*fsmpb.ContactVerificationRequest).GetId), within: checkStaysWithin,
		Second: SecondPerson{
			Request: "Request or withdraw the verification of", Later: (*Context).effectsOfCheck,
			isHoldInForce: (*Context).isCheckOpen, Version: versionOfSubject,
		},
		Handler: Handle((*Checker).contactVerificationRequest, (*Context).contactVerificationRequest),
	},
	"contact_create": {
		Title: "Created", Since: 4, From: fromRegistrar, Traits: isNeededInEveryTLD,
		Target:  About(registry.KindContact, (*fsmpb.ContactCreate).GetId),
		Handler: handlePayable((*Checker).contactCreate, (*Context).contactCreate),
	},
	"contact_update": {
		Title: "Changed", Since: 4, From: fromRegistrar, Traits: IsEdit,
		Target:  About(registry.KindContact, (*fsmpb.ContactUpdate).GetId),
		Handler: Handle((*Checker).contactUpdate, (*Context).contactUpdate),
	},
	"contact_delete": {
		Title: "Deleted", Since: 4, From: fromRegistrar,
		Target:  About(registry.KindContact, (*fsmpb.ContactDelete).GetId),
		Handler: Handle(nil, (*Context).contactDelete),
	},
	"contact_transfer_request": {
		Title: "Transfer requested", Since: 4, From: fromRegistrar, Traits: MayChangeSponsor,
		Target:  About(registry.KindContact, (*fsmpb.ContactTransferRequest).GetId),
		Handler: Handle((*Checker).contactTransferRequest, (*Context).contactTransferRequest),
	},
	"contact_transfer_approve": {
		Title: "Transfer approved", Since: 4, From: fromRegistrar | answersTransfer, Traits: MayChangeSponsor,
		Target:  About(registry.KindContact, (*fsmpb.ContactTransferApprove).GetId),
		Handler: Handle(CheckContactID, (*Context).contactTransferApprove),
	},
	"contact_transfer_reject": {
		Title: "Transfer refused", Since: 4, From: fromRegistrar | answersTransfer, Traits: MayChangeSponsor,
		Target:  About(registry.KindContact, (*fsmpb.ContactTransferReject).GetId),
		Handler: Handle(CheckContactID, (*Context).contactTransferReject),
	},
	"contact_transfer_cancel": {
		Title: "Transfer cancelled", Since: 4, From: fromRegistrar, Traits: MayChangeSponsor,
		Target:  About(registry.KindContact, (*fsmpb.ContactTransferCancel).GetId),
		Handler: Handle(CheckContactID, (*Context).contactTransferCancel),
	},
	"contact_server_update": {
		Title: "Locks changed", Since: 4, From: FromOperator | ForSupport, Traits: TellsReason | IsEdit | SetsServerStatuses,
		Target:  About(registry.KindContact, (*fsmpb.ContactServerUpdate).GetId),
		Second:  SecondPerson{Request: "Change the locks of", Groups: groupsOfStatuses[*fsmpb.ContactServerUpdate], Version: versionOfSubject},
		Handler: Handle((*Checker).contactServerUpdate, (*Context).contactServerUpdate),
	},
	"org_create": {
		Title: "Created", Since: 4, From: fromRegistrar,
		Target:  About(registry.KindOrg, (*fsmpb.OrgCreate).GetId),
		Handler: Handle((*Checker).orgCreate, (*Context).orgCreate),
	},
	"org_update": {
		Title: "Changed", Since: 4, From: fromRegistrar, Traits: IsEdit,
		Target:  About(registry.KindOrg, (*fsmpb.OrgUpdate).GetId),
		Handler: Handle((*Checker).orgUpdate, (*Context).orgUpdate),
	},
	"org_delete": {
		Title: "Deleted", Since: 4, From: fromRegistrar,
		Target:  About(registry.KindOrg, (*fsmpb.OrgDelete).GetId),
		Handler: Handle((*Checker).orgDelete, (*Context).orgDelete),
	},
	"org_server_update": {
		Title: "Locks changed", Since: 4, From: FromOperator | ForSupport, Traits: TellsReason | IsEdit | SetsServerStatuses,
		Target:  About(registry.KindOrg, (*fsmpb.OrgServerUpdate).GetId),
		Second:  SecondPerson{Request: "Change the locks of", Groups: groupsOfStatuses[*fsmpb.OrgServerUpdate], Version: versionOfSubject},
		Handler: Handle((*Checker).orgServerUpdate, (*Context).orgServerUpdate),
	},
}

func (r *Context) isCheckOpen(p *registry.Proposal, command Command) bool {
	contact, found := r.tx.Contact(registry.ContactID(command.Target()))
	return found && Concerns(p, contact.ROID) && slices.ContainsFunc(contact.Checks, registry.ContactCheck.IsOpen)
}
