package fsm

import "cadastre/fsm/fsmpb"

// senders are those who may send a command. What is admitted by no row is refused; which objects a registrar may touch is
// decided by each command from the sponsor.
type senders uint16

const (
	// fromCluster: the nodes themselves and the leader's own loops.
	fromCluster senders = 1 << iota
	// fromOperatorCall: an operator, through a call that is for this command.
	fromOperatorCall
	// viaExecute: operators' tools send the command as it is.
	viaExecute
	// fromRegistrar: an active registrar, by its software or by those of its people who look after its names.
	fromRegistrar
	// fromSuspended: a suspended one too, because nothing changes but its own queue or count of failures.
	fromSuspended

	// fromPerson: one of a registrar's people.
	fromPerson
	// fromOffline: whoever restores or recovers the cluster from a data directory.
	fromOffline

	fromOperator = fromOperatorCall | viaExecute

	// What an operator sends is for the staff of one role: keepers, unless the row names another.
	forSupport senders = 1 << 8
	forPolicy  senders = 1 << 9
	// forAnyStaff: what is sent says itself which role it takes.
	forAnyStaff senders = 1 << 10
)

// commandRow is what the program knows of a command.
type commandRow struct {
	// since is the feature level from which on the command exists; 4 is the first release.
	since uint32
	from  senders
	// body is nil where the program does not know the command.
	body body
}

// body is what a command says, with what the program does about it.
type body interface {
	// check finds what is wrong with its shape: all that can be said without the state.
	check(*checker)
	// apply does what it says.
	apply(*applier) (*fsmpb.Result, error)
}

type bodyOf[C any] struct {
	says    C
	checker func(*checker, C)
	applier func(*applier, C) (*fsmpb.Result, error)
}

func (b *bodyOf[C]) check(k *checker) {
	if b.checker != nil {
		b.checker(k, b.says)
	}
}

func (b *bodyOf[C]) apply(r *applier) (*fsmpb.Result, error) { return b.applier(r, b.says) }

// row is a line of the table for a command that says c. A nil check has nothing to look at.
func row[C any](since uint32, from senders, c C, check func(*checker, C), apply func(*applier, C) (*fsmpb.Result, error)) commandRow {
	return commandRow{since: since, from: from, body: &bodyOf[C]{says: c, checker: check, applier: apply}}
}

// rowOf is the table of all commands: from which feature level on each exists, who may send it, the check of its shape, and
// what applies it.
func rowOf(command *fsmpb.Command) commandRow {
	switch c := command.GetBody().(type) {
	// The cluster.
	case *fsmpb.Command_ClusterInit:
		return row(4, fromCluster, c.ClusterInit, (*checker).clusterInit, (*applier).clusterInit)
	case *fsmpb.Command_NodeJoin:
		return row(4, fromCluster, c.NodeJoin, (*checker).nodeJoin, (*applier).nodeJoin)
	case *fsmpb.Command_NodeUpdate:
		return row(4, fromCluster, c.NodeUpdate, (*checker).nodeUpdate, (*applier).nodeUpdate)
	case *fsmpb.Command_NodeRemove:
		return row(4, fromOperatorCall|fromOffline, c.NodeRemove, nil, (*applier).nodeRemove)
	case *fsmpb.Command_NodeRole:
		return row(4, fromOperatorCall|fromOffline, c.NodeRole, (*checker).nodeRole, (*applier).nodeRole)
	case *fsmpb.Command_JoinTokenCreate:
		return row(4, fromOperatorCall|fromOffline, c.JoinTokenCreate, (*checker).joinTokenCreate, (*applier).joinTokenCreate)
	case *fsmpb.Command_FeatureLevelRaise:
		return row(4, fromOperatorCall|fromOffline, c.FeatureLevelRaise, nil, (*applier).featureLevelRaise)
	case *fsmpb.Command_LeaderTransfer:
		return row(5, fromOperatorCall, c.LeaderTransfer, nil, (*applier).nodeDeed)
	case *fsmpb.Command_NodeCertificate:
		return row(5, fromOperatorCall, c.NodeCertificate, nil, (*applier).nodeDeed)
	case *fsmpb.Command_TrustPut:
		return row(4, fromOperatorCall|fromOffline, c.TrustPut, (*checker).trustPut, (*applier).trustPut)
	case *fsmpb.Command_OperatorRevoke:
		return row(4, fromOperatorCall, c.OperatorRevoke, (*checker).operatorRevoke, (*applier).operatorRevoke)
	case *fsmpb.Command_PersonSet:
		return row(5, fromOperator|fromPerson, c.PersonSet, (*checker).personSet, (*applier).personSet)
	case *fsmpb.Command_PersonRemove:
		return row(5, fromOperator|fromPerson, c.PersonRemove, (*checker).personRemove, (*applier).personRemove)
	case *fsmpb.Command_SessionOpen:
		return row(5, fromCluster, c.SessionOpen, (*checker).sessionOpen, (*applier).sessionOpen)
	case *fsmpb.Command_SessionUse:
		return row(5, fromCluster, c.SessionUse, (*checker).sessionUse, (*applier).sessionUse)
	case *fsmpb.Command_LoginRefuse:
		return row(5, fromCluster, c.LoginRefuse, (*checker).loginRefuse, (*applier).loginRefuse)
	case *fsmpb.Command_LoginEnd:
		return row(5, fromOperator|forAnyStaff|fromPerson|fromSuspended, c.LoginEnd, (*checker).loginEnd, (*applier).loginEnd)
	case *fsmpb.Command_PasskeyAdd:
		return row(5, fromOperatorCall|forAnyStaff|fromPerson|fromSuspended, c.PasskeyAdd, (*checker).passkeyAdd, (*applier).passkeyAdd)
	case *fsmpb.Command_ApprovalRules:
		return row(5, fromOperator, c.ApprovalRules, (*checker).approvalRules, (*applier).approvalRules)
	case *fsmpb.Command_ApprovalDecide:
		return row(5, fromOperatorCall|forAnyStaff, c.ApprovalDecide, nil, (*applier).approvalDecide)
	case *fsmpb.Command_CallPropose:
		return row(5, fromOperatorCall, c.CallPropose, (*checker).callPropose, (*applier).callPropose)
	case *fsmpb.Command_CallEnd:
		return row(6, fromOperatorCall|forAnyStaff, c.CallEnd, (*checker).callEnd, (*applier).callEnd)
	case *fsmpb.Command_Freeze:
		return row(5, fromOperator, c.Freeze, (*checker).freeze, (*applier).freeze)
	case *fsmpb.Command_Tick:
		return row(4, fromCluster, c.Tick, (*checker).tick, (*applier).tick)
	case *fsmpb.Command_ReportSent:
		return row(5, fromOperatorCall, c.ReportSent, (*checker).reportSent, (*applier).reportSent)
	case *fsmpb.Command_ClockSet:
		return row(4, fromOperator, c.ClockSet, (*checker).clockSet, (*applier).clockSet)

	// Registrars and what they may know.
	case *fsmpb.Command_RegistrarCreate:
		return row(4, fromOperator|forPolicy, c.RegistrarCreate, (*checker).registrarCreate, (*applier).registrarCreate)
	case *fsmpb.Command_RegistrarUpdate:
		return row(4, fromOperator|forPolicy|fromPerson, c.RegistrarUpdate, (*checker).registrarUpdate, (*applier).registrarUpdate)
	case *fsmpb.Command_RegistrarMove:
		return row(5, fromOperator|forPolicy, c.RegistrarMove, (*checker).registrarMove, (*applier).registrarMove)
	case *fsmpb.Command_RegistrarPassword:
		return row(4, fromRegistrar, c.RegistrarPassword, (*checker).registrarPassword, (*applier).registrarPassword)
	case *fsmpb.Command_AuthInfoFailure:
		return row(4, fromRegistrar|fromSuspended, c.AuthInfoFailure, (*checker).authInfoFailure, (*applier).authInfoFailure)
	case *fsmpb.Command_PollAck:
		return row(4, fromRegistrar|fromSuspended, c.PollAck, nil, (*applier).pollAck)
	case *fsmpb.Command_DisclosureGrant:
		return row(4, fromOperator, c.DisclosureGrant, (*checker).disclosureGrant, (*applier).disclosureGrant)
	case *fsmpb.Command_DisclosureRevoke:
		return row(4, fromOperator, c.DisclosureRevoke, (*checker).disclosureRevoke, (*applier).disclosureRevoke)
	case *fsmpb.Command_DisclosureRecord:
		return row(4, fromCluster, c.DisclosureRecord, (*checker).disclosureRecord, (*applier).disclosureRecord)
	case *fsmpb.Command_MaintenanceCreate:
		return row(4, fromOperator, c.MaintenanceCreate, (*checker).maintenanceCreate, (*applier).maintenanceCreate)
	case *fsmpb.Command_MaintenanceUpdate:
		return row(4, fromOperator, c.MaintenanceUpdate, (*checker).maintenanceUpdate, (*applier).maintenanceUpdate)
	case *fsmpb.Command_MaintenanceCancel:
		return row(4, fromOperator, c.MaintenanceCancel, (*checker).maintenanceCancel, (*applier).maintenanceCancel)

	// TLDs, their lists, launches and zones.
	case *fsmpb.Command_TldPut:
		return row(4, fromOperator|forPolicy, c.TldPut, (*checker).tldPut, (*applier).tldPut)
	case *fsmpb.Command_TldRemove:
		return row(5, fromOperator|forPolicy, c.TldRemove, checkTLD, (*applier).tldRemove)
	case *fsmpb.Command_EscrowSend:
		return row(5, fromOperator, c.EscrowSend, (*checker).escrowSend, (*applier).escrowSend)
	case *fsmpb.Command_EscrowStep:
		return row(5, fromCluster, c.EscrowStep, (*checker).escrowStep, (*applier).escrowStep)
	case *fsmpb.Command_PremiumLoad:
		return row(4, fromOperator|forPolicy, c.PremiumLoad, (*checker).premiumLoad, (*applier).premiumLoad)
	case *fsmpb.Command_PremiumRemove:
		return row(4, fromOperator|forPolicy, c.PremiumRemove, checkLabels, (*applier).premiumRemove)
	case *fsmpb.Command_ReservedLoad:
		return row(4, fromOperator|forPolicy, c.ReservedLoad, checkLabels, (*applier).reservedLoad)
	case *fsmpb.Command_ReservedRemove:
		return row(4, fromOperator|forPolicy, c.ReservedRemove, checkLabels, (*applier).reservedRemove)
	case *fsmpb.Command_AllocationTokenCreate:
		return row(4, fromOperator|forPolicy, c.AllocationTokenCreate, (*checker).allocationTokenCreate, (*applier).allocationTokenCreate)
	case *fsmpb.Command_AllocationTokenRevoke:
		return row(4, fromOperator|forPolicy, c.AllocationTokenRevoke, (*checker).allocationTokenRevoke, (*applier).allocationTokenRevoke)
	case *fsmpb.Command_LaunchApplicationCreate:
		return row(4, fromRegistrar, c.LaunchApplicationCreate, (*checker).launchApplicationCreate, (*applier).launchApplicationCreate)
	case *fsmpb.Command_LaunchApplicationUpdate:
		return row(4, fromRegistrar, c.LaunchApplicationUpdate, (*checker).launchApplicationUpdate, (*applier).launchApplicationUpdate)
	case *fsmpb.Command_LaunchApplicationDelete:
		return row(4, fromRegistrar, c.LaunchApplicationDelete, (*checker).launchApplicationDelete, (*applier).launchApplicationDelete)
	case *fsmpb.Command_LaunchApplicationDecide:
		return row(4, fromOperator|forPolicy, c.LaunchApplicationDecide, (*checker).launchApplicationDecide, (*applier).launchApplicationDecide)
	case *fsmpb.Command_ZonePublish:
		return row(4, fromCluster, c.ZonePublish, (*checker).zonePublish, (*applier).zonePublish)
	case *fsmpb.Command_ZoneHold:
		return row(4, fromCluster, c.ZoneHold, (*checker).zoneHold, (*applier).zoneHold)
	case *fsmpb.Command_ZoneRelease:
		return row(4, fromOperator, c.ZoneRelease, (*checker).zoneRelease, (*applier).zoneRelease)
	case *fsmpb.Command_ZoneSerialRaise:
		return row(5, fromOperator|fromOffline, c.ZoneSerialRaise, (*checker).zoneSerialRaise, (*applier).zoneSerialRaise)
	case *fsmpb.Command_ZoneKeyAdd:
		return row(4, fromCluster|fromOperatorCall, c.ZoneKeyAdd, (*checker).zoneKeyAdd, (*applier).zoneKeyAdd)
	case *fsmpb.Command_ZoneKeyImport:
		return row(5, fromOperatorCall, c.ZoneKeyImport, (*checker).zoneKeyImport, (*applier).zoneKeyImport)
	case *fsmpb.Command_ZoneKeyStep:
		return row(4, fromCluster, c.ZoneKeyStep, (*checker).zoneKeyStep, (*applier).zoneKeyStep)
	case *fsmpb.Command_ZoneKeyDsSeen:
		return row(4, fromCluster|fromOperator, c.ZoneKeyDsSeen, (*checker).zoneKeyDSSeen, (*applier).zoneKeyDSSeen)
	case *fsmpb.Command_ZoneKeyRetire:
		return row(4, fromOperator, c.ZoneKeyRetire, (*checker).zoneKeyRetire, (*applier).zoneKeyRetire)
	case *fsmpb.Command_ZoneDsGone:
		return row(4, fromOperator, c.ZoneDsGone, checkTLD, (*applier).zoneDSGone)
	case *fsmpb.Command_ZoneDsMissing:
		return row(5, fromCluster, c.ZoneDsMissing, (*checker).zoneDSMissing, (*applier).zoneDSMissing)

	// Domains.
	case *fsmpb.Command_DomainCreate:
		return row(4, fromRegistrar, c.DomainCreate, (*checker).domainCreate, (*applier).domainCreate)
	case *fsmpb.Command_DomainUpdate:
		return row(4, fromRegistrar, c.DomainUpdate, (*checker).domainUpdate, (*applier).domainUpdate)
	case *fsmpb.Command_DomainDelete:
		return row(4, fromRegistrar, c.DomainDelete, nil, (*applier).domainDelete)
	case *fsmpb.Command_DomainRenew:
		return row(4, fromRegistrar, c.DomainRenew, (*checker).domainRenew, (*applier).domainRenew)
	case *fsmpb.Command_DomainRestoreRequest:
		return row(4, fromRegistrar, c.DomainRestoreRequest, (*checker).domainRestoreRequest, (*applier).domainRestoreRequest)
	case *fsmpb.Command_DomainRestoreReport:
		return row(4, fromRegistrar, c.DomainRestoreReport, (*checker).domainRestoreReport, (*applier).domainRestoreReport)
	case *fsmpb.Command_DomainTransferRequest:
		return row(4, fromRegistrar, c.DomainTransferRequest, (*checker).domainTransferRequest, (*applier).domainTransferRequest)
	case *fsmpb.Command_DomainTransferApprove:
		return row(4, fromRegistrar, c.DomainTransferApprove, checkName, (*applier).domainTransferApprove)
	case *fsmpb.Command_DomainTransferReject:
		return row(4, fromRegistrar, c.DomainTransferReject, checkName, (*applier).domainTransferReject)
	case *fsmpb.Command_DomainTransferCancel:
		return row(4, fromRegistrar, c.DomainTransferCancel, checkName, (*applier).domainTransferCancel)
	case *fsmpb.Command_DomainServerUpdate:
		return row(4, fromOperator|forSupport, c.DomainServerUpdate, (*checker).domainServerUpdate, (*applier).domainServerUpdate)
	case *fsmpb.Command_DomainServerTransfer:
		return row(5, fromOperator|forSupport, c.DomainServerTransfer, (*checker).domainServerTransfer, (*applier).domainServerTransfer)
	case *fsmpb.Command_DomainServerDelete:
		return row(5, fromOperator|forSupport, c.DomainServerDelete, (*checker).domainServerDelete, (*applier).domainServerDelete)
	case *fsmpb.Command_DomainServerSet:
		return row(5, fromOperator|forSupport, c.DomainServerSet, (*checker).domainServerSet, (*applier).domainServerSet)
	case *fsmpb.Command_DomainServerRestore:
		return row(6, fromOperator|forSupport, c.DomainServerRestore, (*checker).domainServerRestore, (*applier).domainServerRestore)
	case *fsmpb.Command_DomainServerRenew:
		return row(6, fromOperator|forSupport, c.DomainServerRenew, (*checker).domainServerRenew, (*applier).domainServerRenew)
	case *fsmpb.Command_CaseRelease:
		return row(6, fromOperator|forSupport, c.CaseRelease, (*checker).caseRelease, (*applier).caseRelease)
	case *fsmpb.Command_CaseOpen:
		return row(5, fromOperator|forSupport, c.CaseOpen, (*checker).caseOpen, (*applier).caseOpen)
	case *fsmpb.Command_CaseAct:
		return row(5, fromOperator|forSupport, c.CaseAct, (*checker).caseAct, (*applier).caseAct)
	case *fsmpb.Command_CaseClose:
		return row(5, fromOperator|forSupport, c.CaseClose, (*checker).caseClose, (*applier).caseClose)
	case *fsmpb.Command_DomainLock:
		return row(5, fromOperator|forSupport, c.DomainLock, (*checker).domainLock, (*applier).domainLock)
	case *fsmpb.Command_DomainUnlock:
		return row(5, fromOperator|forSupport|fromPerson, c.DomainUnlock, (*checker).domainUnlock, (*applier).domainUnlock)
	case *fsmpb.Command_ContactVerify:
		return row(5, fromOperator|forSupport, c.ContactVerify, (*checker).contactVerify, (*applier).contactVerify)
	case *fsmpb.Command_ContactDisclose:
		return row(5, fromOperator|forSupport, c.ContactDisclose, (*checker).contactDisclose, (*applier).contactDisclose)
	case *fsmpb.Command_NoteAdd:
		return row(5, fromOperator|forSupport, c.NoteAdd, (*checker).noteAdd, (*applier).noteAdd)
	case *fsmpb.Command_DomainImport:
		return row(4, fromOperatorCall, c.DomainImport, (*checker).domainImport, (*applier).domainImport)
	case *fsmpb.Command_ObjectImport:
		return row(5, fromOperatorCall, c.ObjectImport, (*checker).objectImport, (*applier).objectImport)
	case *fsmpb.Command_KeyrelayCreate:
		return row(4, fromRegistrar, c.KeyrelayCreate, (*checker).keyrelayCreate, (*applier).keyrelayCreate)

	// Hosts.
	case *fsmpb.Command_HostCreate:
		return row(4, fromRegistrar, c.HostCreate, (*checker).hostCreate, (*applier).hostCreate)
	case *fsmpb.Command_HostUpdate:
		return row(4, fromRegistrar, c.HostUpdate, (*checker).hostUpdate, (*applier).hostUpdate)
	case *fsmpb.Command_HostDelete:
		return row(4, fromRegistrar, c.HostDelete, nil, (*applier).hostDelete)
	case *fsmpb.Command_HostServerUpdate:
		return row(4, fromOperator|forSupport, c.HostServerUpdate, (*checker).hostServerUpdate, (*applier).hostServerUpdate)
	case *fsmpb.Command_HostReturn:
		return row(4, fromOperator, c.HostReturn, checkName, (*applier).hostReturn)
	case *fsmpb.Command_HostImport:
		return row(4, fromOperatorCall, c.HostImport, (*checker).hostImport, (*applier).hostImport)

	// Contacts and organisations.
	case *fsmpb.Command_ContactCreate:
		return row(4, fromRegistrar, c.ContactCreate, (*checker).contactCreate, (*applier).contactCreate)
	case *fsmpb.Command_ContactUpdate:
		return row(4, fromRegistrar, c.ContactUpdate, (*checker).contactUpdate, (*applier).contactUpdate)
	case *fsmpb.Command_ContactDelete:
		return row(4, fromRegistrar, c.ContactDelete, nil, (*applier).contactDelete)
	case *fsmpb.Command_ContactTransferRequest:
		return row(4, fromRegistrar, c.ContactTransferRequest, (*checker).contactTransferRequest, (*applier).contactTransferRequest)
	case *fsmpb.Command_ContactTransferApprove:
		return row(4, fromRegistrar, c.ContactTransferApprove, checkContactID, (*applier).contactTransferApprove)
	case *fsmpb.Command_ContactTransferReject:
		return row(4, fromRegistrar, c.ContactTransferReject, checkContactID, (*applier).contactTransferReject)
	case *fsmpb.Command_ContactTransferCancel:
		return row(4, fromRegistrar, c.ContactTransferCancel, checkContactID, (*applier).contactTransferCancel)
	case *fsmpb.Command_ContactServerUpdate:
		return row(4, fromOperator|forSupport, c.ContactServerUpdate, (*checker).contactServerUpdate, (*applier).contactServerUpdate)
	case *fsmpb.Command_OrgCreate:
		return row(4, fromRegistrar, c.OrgCreate, (*checker).orgCreate, (*applier).orgCreate)
	case *fsmpb.Command_OrgUpdate:
		return row(4, fromRegistrar, c.OrgUpdate, (*checker).orgUpdate, (*applier).orgUpdate)
	case *fsmpb.Command_OrgDelete:
		return row(4, fromRegistrar, c.OrgDelete, (*checker).orgDelete, (*applier).orgDelete)
	case *fsmpb.Command_OrgServerUpdate:
		return row(4, fromOperator|forSupport, c.OrgServerUpdate, (*checker).orgServerUpdate, (*applier).orgServerUpdate)
	}
	return commandRow{}
}
