package fsm

import (
	"google.golang.org/protobuf/reflect/protoreflect"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
)

// domainCommands are the commands about domains.
var domainCommands = map[protoreflect.Name]commandRow{
	"auth_info_failure": {
		title: "Wrong transfer code given", since: 4, from: fromRegistrar | fromSuspended, traits: isNeverAudited | isNeededInEveryTLD,
		subject: named((*fsmpb.AuthInfoFailure).GetRoid),
		rules:   rulesOf((*checker).authInfoFailure, (*applier).authInfoFailure),
	},
	"domain_create": {
		title: "Registered", since: 4, from: fromRegistrar,
		subject: about(registry.KindDomain, (*fsmpb.DomainCreate).GetName),
		second:  reviewed("Register"),
		rules:   rulesOf((*checker).domainCreate, (*applier).domainCreate),
	},
	"domain_update": {
		title: "Changed", since: 4, from: fromRegistrar, traits: IsEdit,
		subject: about(registry.KindDomain, (*fsmpb.DomainUpdate).GetName),
		site:    siteOrder{may: contactMayUpdateDomain, changes: changesOfDomainUpdate},
		second:  reviewed("Change"),
		rules:   rulesOf((*checker).domainUpdate, (*applier).domainUpdate),
	},
	"domain_delete": {
		title: "Deleted", since: 4, from: fromRegistrar,
		subject: about(registry.KindDomain, (*fsmpb.DomainDelete).GetName),
		site:    siteOrder{may: contactMayDeleteDomain, changes: changesOfDomainDelete},
		rules:   rulesOf(nil, (*applier).domainDelete),
	},
	"domain_renew": {
		title: "Renewed", since: 4, from: fromRegistrar,
		subject: about(registry.KindDomain, (*fsmpb.DomainRenew).GetName),
		rules:   rulesOf((*checker).domainRenew, (*applier).domainRenew),
	},
	"domain_restore_request": {
		title: "Restore requested", since: 4, from: fromRegistrar,
		subject: about(registry.KindDomain, (*fsmpb.DomainRestoreRequest).GetName),
		rules:   rulesOf((*checker).domainRestoreRequest, (*applier).domainRestoreRequest),
	},
	"domain_restore_report": {
		title: "Restored", since: 4, from: fromRegistrar,
		subject: about(registry.KindDomain, (*fsmpb.DomainRestoreReport).GetName),
		rules:   rulesOf((*checker).domainRestoreReport, (*applier).domainRestoreReport),
	},
	"domain_transfer_request": {
		title: "Transfer requested", since: 4, from: fromRegistrar, traits: MayChangeSponsor,
		subject: about(registry.KindDomain, (*fsmpb.DomainTransferRequest).GetName),
		second:  reviewed("Transfer"),
		rules:   rulesOf((*checker).domainTransferRequest, (*applier).domainTransferRequest),
	},
	"domain_transfer_approve": {
		title: "Transfer approved", since: 4, from: fromRegistrar, traits: MayChangeSponsor,
		subject: about(registry.KindDomain, (*fsmpb.DomainTransferApprove).GetName),
		rules:   rulesOf(checkName, (*applier).domainTransferApprove),
	},
	"domain_transfer_reject": {
		title: "Transfer refused", since: 4, from: fromRegistrar, traits: MayChangeSponsor,
		subject: about(registry.KindDomain, (*fsmpb.DomainTransferReject).GetName),
		site:    siteOrder{may: contactMayRejectTransfer, changes: changesOfTransferReject},
		rules:   rulesOf(checkName, (*applier).domainTransferReject),
	},
	"domain_transfer_cancel": {
		title: "Transfer cancelled", since: 4, from: fromRegistrar, traits: MayChangeSponsor,
		subject: about(registry.KindDomain, (*fsmpb.DomainTransferCancel).GetName),
		rules:   rulesOf(checkName, (*applier).domainTransferCancel),
	},
	"domain_server_update": {
		title: "Locks changed", since: 4, from: fromOperator | forSupport, traits: TellsReason | IsEdit | SetsServerStatuses,
		subject: about(registry.KindDomain, (*fsmpb.DomainServerUpdate).GetName),
		second: secondPerson{
			request: "Change the locks of", groups: groupsOfStatuses[*fsmpb.DomainServerUpdate],
			holds: (*applier).isServerHoldInForce, version: versionOfSubject,
		},
		rules: rulesOf((*checker).domainServerUpdate, (*applier).domainServerUpdate),
	},
	"domain_server_transfer": {
		title: "Given to another registrar", since: 5, from: fromOperator | forSupport, traits: TellsReason | MayChangeSponsor,
		subject: about(registry.KindDomain, (*fsmpb.DomainServerTransfer).GetName),
		second:  secondPerson{request: "Transfer", groups: always(registry.ApproveNames), version: versionOfSubject},
		rules:   rulesOf((*checker).domainServerTransfer, (*applier).domainServerTransfer),
	},
	"domain_server_delete": {
		title: "Deleted by staff", since: 5, from: fromOperator | forSupport, traits: TellsReason,
		subject: about(registry.KindDomain, (*fsmpb.DomainServerDelete).GetName),
		second:  secondPerson{request: "Delete", groups: always(registry.ApproveNames), version: versionOfSubject},
		rules:   rulesOf((*checker).domainServerDelete, (*applier).domainServerDelete),
	},
	"domain_server_set": {
		title: "Changed by staff", since: 5, from: fromOperator | forSupport, roles: rolesForServerSet, traits: TellsReason | IsEdit,
		subject: about(registry.KindDomain, (*fsmpb.DomainServerSet).GetName),
		second:  secondPerson{request: "Change", groups: always(registry.ApproveNames), version: versionOfSubject},
		rules:   rulesOf((*checker).domainServerSet, (*applier).domainServerSet),
	},
	"domain_server_restore": {
		title: "Restored by staff", since: 6, from: fromOperator | forSupport, traits: TellsReason,
		subject: about(registry.KindDomain, (*fsmpb.DomainServerRestore).GetName),
		second:  secondPerson{request: "Restore", groups: always(registry.ApproveNames), version: versionOfSubject},
		rules:   rulesOf((*checker).domainServerRestore, (*applier).domainServerRestore),
	},
	"domain_server_renew": {
		title: "Renewed by staff", since: 6, from: fromOperator | forSupport, traits: TellsReason,
		subject: about(registry.KindDomain, (*fsmpb.DomainServerRenew).GetName),
		second:  secondPerson{request: "Renew", groups: always(registry.ApproveNames), version: versionOfSubject},
		rules:   rulesOf((*checker).domainServerRenew, (*applier).domainServerRenew),
	},
	"domain_lock": {
		title: "Put under registry lock", since: 5, from: fromOperator | forSupport,
		subject: about(registry.KindDomain, (*fsmpb.DomainLock).GetName),
		second:  secondPerson{request: "Put a registry lock on", version: versionOfSubject},
		rules:   rulesOf((*checker).domainLock, (*applier).domainLock),
	},
	"domain_unlock": {
		title: "Registry lock lifted", since: 5, from: fromOperator | forSupport | fromPerson, person: keeperOfNames,
		subject: about(registry.KindDomain, (*fsmpb.DomainUnlock).GetName),
		second:  secondPerson{request: "Lift the registry lock of", groups: always(registry.ApproveUnlock), version: versionOfSubject},
		rules:   rulesOf((*checker).domainUnlock, (*applier).domainUnlock),
	},
	"keyrelay_create": {
		title: "Keys relayed", since: 4, from: fromRegistrar,
		subject: named((*fsmpb.KeyrelayCreate).GetName),
		rules:   rulesOf((*checker).keyrelayCreate, (*applier).keyrelayCreate),
	},
}

// rolesForServerSet adds the role policy for a change of the price class.
func rolesForServerSet(command *fsmpb.Command) []registry.PersonRole {
	if command.GetDomainServerSet().PriceClass != nil {
		return []registry.PersonRole{registry.SupportRole, registry.PolicyRole}
	}
	return []registry.PersonRole{registry.SupportRole}
}

func (r *applier) isServerHoldInForce(p *registry.Proposal, command *fsmpb.Command) bool {
	d, found := r.tx.Domain(registry.DomainName(CommandSubject(command)))
	return found && Concerns(p, d.ROID) && d.OwnStatuses().Has(registry.StatusServerHold)
}
