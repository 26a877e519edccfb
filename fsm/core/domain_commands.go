package core

import (
	"google.golang.org/protobuf/reflect/protoreflect"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
)

// domainCommands are the commands about domains.
var domainCommands = map[protoreflect.Name]Row{
	"auth_info_failure": {
		Title: "Wrong transfer code given", Since: 4, From: fromRegistrar | FromSuspended, Traits: isNeverAudited | isNeededInEveryTLD,
		Target:  Named((*fsmpb.AuthInfoFailure).GetRoid),
		Handler: Handle((*Checker).authInfoFailure, (*Context).authInfoFailure),
	},
	"domain_create": {
		Title: "Registered", Since: 4, From: fromRegistrar,
		Target:  About(registry.KindDomain, (*fsmpb.DomainCreate).GetName),
		Second:  reviewed("Register"),
		Handler: handlePayable((*Checker).domainCreate, (*Context).domainCreate),
	},
	"domain_update": {
		Title: "Changed", Since: 4, From: fromRegistrar, Traits: IsEdit,
		Target:  About(registry.KindDomain, (*fsmpb.DomainUpdate).GetName),
		Second:  reviewed("Change"),
		Handler: Handle((*Checker).domainUpdate, (*Context).domainUpdate),
	},
	"domain_delete": {
		Title: "Deleted", Since: 4, From: fromRegistrar,
		Target:  About(registry.KindDomain, (*fsmpb.DomainDelete).GetName),
		Handler: Handle(nil, (*Context).domainDelete),
	},
	"domain_renew": {
		Title: "Renewed", Since: 4, From: fromRegistrar,
		Target:  About(registry.KindDomain, (*fsmpb.DomainRenew).GetName),
		Handler: handlePayable((*Checker).domainRenew, (*Context).domainRenew),
	},
	"domain_restore_request": {
		Title: "Restore requested", Since: 4, From: fromRegistrar,
		Target:  About(registry.KindDomain, (*fsmpb.DomainRestoreRequest).GetName),
		Handler: handlePayable((*Checker).domainRestoreRequest, (*Context).domainRestoreRequest),
	},
	"domain_restore_report": {
		Title: "Restored", Since: 4, From: fromRegistrar,
		Target:  About(registry.KindDomain, (*fsmpb.DomainRestoreReport).GetName),
		Handler: handlePayable((*Checker).domainRestoreReport, (*Context).domainRestoreReport),
	},
	"domain_transfer_request": {
		Title: "Transfer requested", Since: 4, From: fromRegistrar, Traits: MayChangeSponsor,
		Target:  About(registry.KindDomain, (*fsmpb.DomainTransferRequest).GetName),
		Second:  reviewed("Transfer"),
		Handler: Handle((*Checker).domainTransferRequest, (*Context).domainTransferRequest),
	},
	"domain_transfer_approve": {
		Title: "Transfer approved", Since: 4, From: fromRegistrar | answersTransfer, Traits: MayChangeSponsor,
		Target:  About(registry.KindDomain, (*fsmpb.DomainTransferApprove).GetName),
		Handler: Handle(checkName, (*Context).domainTransferApprove),
	},
	"domain_transfer_reject": {
		Title: "Transfer refused", Since: 4, From: fromRegistrar | answersTransfer, Traits: MayChangeSponsor,
		Target:  About(registry.KindDomain, (*fsmpb.DomainTransferReject).GetName),
		Handler: Handle(checkName, (*Context).domainTransferReject),
	},
	"domain_transfer_cancel": {
		Title: "Transfer cancelled", Since: 4, From: fromRegistrar, Traits: MayChangeSponsor,
		Target:  About(registry.KindDomain, (*fsmpb.DomainTransferCancel).GetName),
		Handler: Handle(checkName, (*Context).domainTransferCancel),
	},
	"domain_server_update": {
		Title: "Locks changed", Since: 4, From: FromOperator | ForSupport, Traits: TellsReason | IsEdit | SetsServerStatuses,
		Target: About(registry.KindDomain, (*fsmpb.DomainServerUpdate).GetName),
		Second: SecondPerson{
			Request: "Change the locks of", Groups: groupsOfStatuses[*fsmpb.DomainServerUpdate],
			isHoldInForce: (*Context).isServerHoldInForce, Version: versionOfSubject,
		},
		Handler: Handle((*Checker).domainServerUpdate, (*Context).domainServerUpdate),
	},
	"domain_server_transfer": {
		Title: "Transferred by staff", Since: 5, From: FromOperator | ForSupport, Traits: TellsReason | MayChangeSponsor,
		Target:  About(registry.KindDomain, (*fsmpb.DomainServerTransfer).GetName),
		Second:  SecondPerson{Request: "Transfer", Groups: Always(registry.ApproveNames), Version: versionOfSubject},
		Handler: Handle((*Checker).domainServerTransfer, (*Context).domainServerTransfer),
	},
	"domain_server_delete": {
		Title: "Deleted by staff", Since: 5, From: FromOperator | ForSupport, Traits: TellsReason,
		Target:  About(registry.KindDomain, (*fsmpb.DomainServerDelete).GetName),
		Second:  SecondPerson{Request: "Delete", Groups: Always(registry.ApproveNames), Version: versionOfSubject},
		Handler: Handle((*Checker).domainServerDelete, (*Context).domainServerDelete),
	},
	"domain_server_set": {
		Title: "Changed by staff", Since: 5, From: FromOperator | ForSupport, roles: rolesForServerSet, Traits: TellsReason | IsEdit,
		Target:  About(registry.KindDomain, (*fsmpb.DomainServerSet).GetName),
		Second:  SecondPerson{Request: "Change", Groups: Always(registry.ApproveNames), Version: versionOfSubject},
		Handler: Handle((*Checker).domainServerSet, (*Context).domainServerSet),
	},
	"domain_server_restore": {
		Title: "Restored by staff", Since: 6, From: FromOperator | ForSupport, Traits: TellsReason,
		Target:  About(registry.KindDomain, (*fsmpb.DomainServerRestore).GetName),
		Second:  SecondPerson{Request: "Restore", Groups: Always(registry.ApproveNames), Version: versionOfSubject},
		Handler: Handle((*Checker).domainServerRestore, (*Context).domainServerRestore),
	},
	"domain_server_renew": {
		Title: "Renewed by staff", Since: 6, From: FromOperator | ForSupport, Traits: TellsReason,
		Target:  About(registry.KindDomain, (*fsmpb.DomainServerRenew).GetName),
		Second:  SecondPerson{Request: "Renew", Groups: Always(registry.ApproveNames), Version: versionOfSubject},
		Handler: Handle((*Checker).domainServerRenew, (*Context).domainServerRenew),
	},
	"domain_lock": {
		Title: "Put under registry lock", Since: 5, From: FromOperator | ForSupport,
		Target:  About(registry.KindDomain, (*fsmpb.DomainLock).GetName),
		Second:  SecondPerson{Request: "Put a registry lock on", Version: versionOfSubject},
		Handler: Handle((*Checker).domainLock, (*Context).domainLock),
	},
	"domain_unlock": {
		Title: "Registry lock lifted", Since: 5, From: FromOperator | ForSupport | FromPerson, Person: keeperOfNames,
		Target:  About(registry.KindDomain, (*fsmpb.DomainUnlock).GetName),
		Second:  SecondPerson{Request: "Lift the registry lock of", Groups: Always(registry.ApproveUnlock), Version: versionOfSubject},
		Handler: Handle((*Checker).domainUnlock, (*Context).domainUnlock),
	},
	"keyrelay_create": {
		Title: "Keys relayed", Since: 4, From: fromRegistrar,
		Target:  Named((*fsmpb.KeyrelayCreate).GetName),
		Handler: Handle((*Checker).keyrelayCreate, (*Context).keyrelayCreate),
	},
}

// rolesForServerSet adds the role policy for a change of the price class.
func rolesForServerSet(command Command) []registry.PersonRole {
	if command.GetDomainServerSet().PriceClass != nil {
		return []registry.PersonRole{registry.SupportRole, registry.PolicyRole}
	}
	return []registry.PersonRole{registry.SupportRole}
}

func (r *Context) isServerHoldInForce(p *registry.Proposal, command Command) bool {
	d, found := r.tx.Domain(registry.DomainName(command.Target()))
	return found && Concerns(p, d.ROID) && d.OwnStatuses().Has(registry.StatusServerHold)
}
