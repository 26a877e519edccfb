package core

import (
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/registry/money"
	"cadastre/store"
)

// registrarCommands are the commands about registrars and what they are told.
var registrarCommands = map[protoreflect.Name]Row{
	"registrar_create": {
		Title: "Created", Since: 4, From: FromOperator | ForPolicy, roles: rolesForAdmission,
		Target:  About(registry.KindRegistrar, (*fsmpb.RegistrarCreate).GetId),
		Second:  SecondPerson{Request: "Admit the registrar", Groups: groupsOfAdmission, Version: versionOfSubject},
		Handler: Handle((*Checker).registrarCreate, (*Context).registrarCreate),
	},
	"registrar_update": {
		Title: "Changed", Since: 4, From: FromOperator | ForPolicy | FromPerson, roles: rolesForUpdate, Person: maySetOwnAccount, Traits: IsEdit,
		Target:  About(registry.KindRegistrar, (*fsmpb.RegistrarUpdate).GetId),
		Second:  SecondPerson{Request: "Change the account of", Groups: groupsOfRegistrarUpdate, Version: versionOfAccount},
		Handler: Handle((*Checker).registrarUpdate, (*Context).registrarUpdate),
	},
	"registrar_move": {
		Title: "Moved with its registrar's names", Since: 5, From: FromOperator | ForPolicy, Traits: MayChangeSponsor,
		Target: About(registry.KindRegistrar, (*fsmpb.RegistrarMove).GetId), tld: tldField[*fsmpb.RegistrarMove],
		Second:  SecondPerson{Request: "Move the names of", Groups: groupsOfMove, Version: versionOfSubject},
		Handler: Handle((*Checker).registrarMove, (*Context).registrarMove),
	},
	"registrar_password": {
		Title: "Password changed", Since: 4, From: fromRegistrar, Person: noPerson, Traits: isNoHouseOrder,
		Target:  NoTarget(),
		Handler: Handle((*Checker).registrarPassword, (*Context).registrarPassword),
	},
	"poll_ack": {
		Title: "Message acknowledged", Since: 4, From: fromRegistrar | FromSuspended | viaExecute,
		Target:  NoTarget(),
		Handler: Handle(nil, (*Context).pollAck),
	},
	"maintenance_create": {
		Title: "Maintenance announced", Since: 4, From: FromOperator,
		Target:  Named((*fsmpb.MaintenanceCreate).GetRoid),
		Event:   ClusterEvent{Text: "Maintenance was announced", of: withoutSubject},
		Second:  Never(ChangesNoObject),
		Handler: Handle((*Checker).maintenanceCreate, (*Context).maintenanceCreate),
	},
	"maintenance_update": {
		Title: "Maintenance changed", Since: 4, From: FromOperator,
		Target:  Named((*fsmpb.MaintenanceUpdate).GetId),
		Second:  Never(ChangesNoObject),
		Handler: Handle((*Checker).maintenanceUpdate, (*Context).maintenanceUpdate),
	},
	"maintenance_cancel": {
		Title: "Maintenance cancelled", Since: 4, From: FromOperator,
		Target:  Named((*fsmpb.MaintenanceCancel).GetId),
		Second:  Never(ChangesNoObject),
		Handler: Handle((*Checker).maintenanceCancel, (*Context).maintenanceCancel),
	},
	"registrar_test_pass": {
		Title: "Step of the technical test passed", Since: 6, From: FromCluster, Relay: AnyNode(),
		Target:  About(registry.KindRegistrar, (*fsmpb.RegistrarTestPass).GetId),
		Handler: Handle((*Checker).registrarTestPass, (*Context).registrarTestPass),
	},
}

// rolesForAdmission adds the role finance for a registrar that begins with money or credit.
func rolesForAdmission(command Command) []registry.PersonRole {
	if c := command.GetRegistrarCreate(); c.GetOpeningDepositMinor() != 0 || c.GetCreditLimitMinor() != 0 || c.GetHouse() {
		return []registry.PersonRole{registry.PolicyRole, registry.FinanceRole}
	}
	return []registry.PersonRole{registry.PolicyRole}
}

// rolesForUpdate returns the roles that an update requires: those for a registrar's money differ
// from those for the rest.
func rolesForUpdate(command Command) []registry.PersonRole {
	var roles []registry.PersonRole
	money := false
	rest := false
	command.GetRegistrarUpdate().ProtoReflect().Range(func(field protoreflect.FieldDescriptor, _ protoreflect.Value) bool {
		switch field.Name() {
		case "id":
		case "deposit_minor", "credit_limit_minor", "low_balance_minor", "add_currencies", "account_currency", "billing",
			"deposit_reference", "deposit_booked_on", "deposit_differs_from_row":
			money = true
		case "house": // the house registrar's credit has no limit
			money = true
			rest = true
		default:
			rest = true
		}
		return true
	})
	if rest || !money {
		roles = append(roles, registry.PolicyRole)
	}
	if money {
		roles = append(roles, registry.FinanceRole)
	}
	return roles
}

// groupsOfAccess returns the approval groups for a command that can let its sender act as a
// registrar: as staff for the house registrar, or with a certificate that needs no CA.
func groupsOfAccess(givesAccess bool) []registry.ApprovalGroup {
	return GroupsIf(givesAccess, registry.ApprovePeople, registry.ApproveNames)
}

func groupsOfAdmission(command Command, rules *registry.ApprovalRules) []registry.ApprovalGroup {
	c := command.GetRegistrarCreate()
	isMoney := c.GetHouse() || ReachesThreshold(rules, money.Of(c.GetOpeningDepositMinor()), money.Of(c.GetCreditLimitMinor())) // the house's credit has no limit
	return append(groupsOfAccess(len(c.GetOwnCertificates()) > 0), GroupsIf(isMoney, registry.ApproveMoney)...)
}

func groupsOfRegistrarUpdate(command Command, rules *registry.ApprovalRules) []registry.ApprovalGroup {
	c := command.GetRegistrarUpdate()
	isMoney := c.GetHouse() || c.GetBilling() != nil || ReachesThreshold(rules, money.Of(c.GetDepositMinor()), money.Of(c.GetCreditLimitMinor()))
	return append(groupsOfAccess(c.GetHouse() || len(c.GetAddOwnCertificates()) > 0), GroupsIf(isMoney, registry.ApproveMoney)...)
}

func groupsOfMove(command Command, _ *registry.ApprovalRules) []registry.ApprovalGroup {
	return GroupsIf(!command.GetRegistrarMove().GetCheck(), registry.ApproveNames)
}

func versionOfAccount(tx *store.ReadTx, command Command) string {
	roid := roidOfTarget(tx, command)
	if roid != "" && isPureDeposit(command.GetRegistrarUpdate()) {
		return string(roid)
	}
	return LastVersionOf(tx, roid)
}

// isPureDeposit reports whether the update only books money. Such an update depends only on the
// identity of the registrar, and not on its other data.
func isPureDeposit(c *fsmpb.RegistrarUpdate) bool {
	return c.GetDepositMinor() != 0 && proto.Equal(c, &fsmpb.RegistrarUpdate{
		Id: c.GetId(), DepositMinor: c.DepositMinor, DepositBookedOn: c.GetDepositBookedOn(), DepositDiffersFromRow: c.GetDepositDiffersFromRow(),
		DepositReference: c.GetDepositReference(), AccountCurrency: c.GetAccountCurrency(),
	})
}
