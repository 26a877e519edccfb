package fsm

import (
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

// registrarCommands are the commands about registrars and what they are told.
var registrarCommands = map[protoreflect.Name]commandRow{
	"registrar_create": {
		title: "Created", since: 4, from: fromOperator | forPolicy, roles: rolesForAdmission,
		subject: about(registry.KindRegistrar, (*fsmpb.RegistrarCreate).GetId),
		second:  secondPerson{request: "Admit the registrar", groups: groupsOfAdmission, version: versionOfSubject},
		rules:   rulesOf((*checker).registrarCreate, (*applier).registrarCreate),
	},
	"registrar_update": {
		title: "Changed", since: 4, from: fromOperator | forPolicy | fromPerson, roles: rolesForUpdate, person: maySetOwnAccount, traits: IsEdit,
		subject: about(registry.KindRegistrar, (*fsmpb.RegistrarUpdate).GetId),
		second:  secondPerson{request: "Change the account of", groups: groupsOfRegistrarUpdate, version: versionOfAccount},
		rules:   rulesOf((*checker).registrarUpdate, (*applier).registrarUpdate),
	},
	"registrar_move": {
		title: "Moved with its registrar's names", since: 5, from: fromOperator | forPolicy, traits: MayChangeSponsor,
		subject: about(registry.KindRegistrar, (*fsmpb.RegistrarMove).GetId), tld: tldField[*fsmpb.RegistrarMove],
		second: secondPerson{request: "Move the names of", groups: groupsOfMove, version: versionOfSubject},
		rules:  rulesOf((*checker).registrarMove, (*applier).registrarMove),
	},
	"registrar_password": {
		title: "Password changed", since: 4, from: fromRegistrar, person: noPerson, traits: isNoHouseOrder,
		subject: noSubject(),
		rules:   rulesOf((*checker).registrarPassword, (*applier).registrarPassword),
	},
	"poll_ack": {
		title: "Message acknowledged", since: 4, from: fromRegistrar | fromSuspended | viaExecute,
		subject: noSubject(),
		rules:   rulesOf(nil, (*applier).pollAck),
	},
	"maintenance_create": {
		title: "Maintenance announced", since: 4, from: fromOperator,
		subject: named((*fsmpb.MaintenanceCreate).GetRoid),
		event:   clusterEvent{text: "Maintenance was announced", of: withoutSubject},
		second:  never(changesNoObject),
		rules:   rulesOf((*checker).maintenanceCreate, (*applier).maintenanceCreate),
	},
	"maintenance_update": {
		title: "Maintenance changed", since: 4, from: fromOperator,
		subject: named((*fsmpb.MaintenanceUpdate).GetId),
		second:  never(changesNoObject),
		rules:   rulesOf((*checker).maintenanceUpdate, (*applier).maintenanceUpdate),
	},
	"maintenance_cancel": {
		title: "Maintenance cancelled", since: 4, from: fromOperator,
		subject: named((*fsmpb.MaintenanceCancel).GetId),
		second:  never(changesNoObject),
		rules:   rulesOf((*checker).maintenanceCancel, (*applier).maintenanceCancel),
	},
	"registrar_test_pass": {
		title: "Step of the technical test passed", since: 6, from: fromCluster, relay: anyNode(),
		subject: about(registry.KindRegistrar, (*fsmpb.RegistrarTestPass).GetId),
		rules:   rulesOf((*checker).registrarTestPass, (*applier).registrarTestPass),
	},
}

// rolesForAdmission adds the role finance for a registrar that begins with money or credit.
func rolesForAdmission(command *fsmpb.Command) []registry.PersonRole {
	if c := command.GetRegistrarCreate(); c.GetOpeningDepositMinor() != 0 || c.GetCreditLimitMinor() != 0 || c.GetHouse() {
		return []registry.PersonRole{registry.PolicyRole, registry.FinanceRole}
	}
	return []registry.PersonRole{registry.PolicyRole}
}

// rolesForUpdate returns the roles that an update requires: those for a registrar's money differ
// from those for the rest.
func rolesForUpdate(command *fsmpb.Command) []registry.PersonRole {
	var roles []registry.PersonRole
	money, rest := false, false
	command.GetRegistrarUpdate().ProtoReflect().Range(func(field protoreflect.FieldDescriptor, _ protoreflect.Value) bool {
		switch field.Name() {
		case "id":
		case "deposit_minor", "credit_limit_minor", "low_balance_minor", "add_currencies", "account_currency", "billing",
			"deposit_reference", "deposit_booked_on", "deposit_differs_from_row":
			money = true
		case "house": // its credit has no limit
			money, rest = true, true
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

// groupsOfAccess are the rules for a command that lets its sender act as a registrar: as the house
// registrar's staff, or with a certificate that needs no CA.
func groupsOfAccess(givesAccess bool) []registry.ApprovalGroup {
	return groupsIf(givesAccess, registry.ApprovePeople, registry.ApproveNames)
}

func groupsOfAdmission(command *fsmpb.Command, rules *registry.ApprovalRules) []registry.ApprovalGroup {
	c := command.GetRegistrarCreate()
	isMoney := c.GetHouse() || reachesThreshold(rules, c.GetOpeningDepositMinor(), c.GetCreditLimitMinor()) // the house's credit has no limit
	return append(groupsOfAccess(len(c.GetOwnCertificates()) > 0), groupsIf(isMoney, registry.ApproveMoney)...)
}

func groupsOfRegistrarUpdate(command *fsmpb.Command, rules *registry.ApprovalRules) []registry.ApprovalGroup {
	c := command.GetRegistrarUpdate()
	isMoney := c.GetHouse() || c.GetBilling() != nil || reachesThreshold(rules, c.GetDepositMinor(), c.GetCreditLimitMinor())
	return append(groupsOfAccess(c.GetHouse() || len(c.GetAddOwnCertificates()) > 0), groupsIf(isMoney, registry.ApproveMoney)...)
}

func groupsOfMove(command *fsmpb.Command, _ *registry.ApprovalRules) []registry.ApprovalGroup {
	return groupsIf(!command.GetRegistrarMove().GetCheck(), registry.ApproveNames)
}

func versionOfAccount(tx *store.ReadTx, command *fsmpb.Command) string {
	roid := roidOfSubject(tx, command)
	if roid != "" && isPureDeposit(command.GetRegistrarUpdate()) {
		return string(roid)
	}
	return lastVersionOf(tx, roid)
}

// isPureDeposit reports whether the update only books money. That depends on who the registrar is,
// and on nothing else about it.
func isPureDeposit(c *fsmpb.RegistrarUpdate) bool {
	return c.GetDepositMinor() != 0 && proto.Equal(c, &fsmpb.RegistrarUpdate{
		Id: c.GetId(), DepositMinor: c.DepositMinor, DepositBookedOn: c.GetDepositBookedOn(), DepositDiffersFromRow: c.GetDepositDiffersFromRow(),
		DepositReference: c.GetDepositReference(), AccountCurrency: c.GetAccountCurrency(),
	})
}
