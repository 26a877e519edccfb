package fsm

import (
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"

	"cadastre/fsm/fsmpb"
)

// senders are those who may send a command. What is admitted by no row is refused; which objects a registrar may touch is
// decided by each command from the sponsor.
type senders uint16

const (
	// fromCluster: the nodes themselves and the leader's own loops.
	fromCluster senders = 1 << iota
	// fromOperatorCall: an operator, through a call that is for this command.
	fromOperatorCall
	// viaExecute: the tools of operators and of registrars' people send the command as it is.
	viaExecute
	// fromRegistrar: an active registrar, by its software or by those of its people who look after
	// its names.
	fromRegistrar
	// fromSuspended: a suspended one too, because nothing changes but its own queue or count of
	// failures.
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
	forFinance  senders = 1 << 13
)

// commandRow is the row of a command in the table of commands. It is zero for an unknown one.
type commandRow struct {
	// since is the feature level from which on the command exists; 4 is the first release.
	since uint32
	from  senders
	// check finds what is wrong with the shape of a body: all that can be said without the state.
	check func(*checker, proto.Message)
	// apply does what a body says.
	apply func(*applier, proto.Message) (*fsmpb.Result, error)
	// body is that of the command for which the row was looked up.
	body proto.Message
}

// row is a line of the table for a command whose body is a C. A nil check has nothing to look at.
func row[C proto.Message](since uint32, from senders, check func(*checker, C), apply func(*applier, C) (*fsmpb.Result, error)) commandRow {
	typed := func(body proto.Message) C {
		c, is := body.(C)
		if !is {
			panic("the table of commands has a row under the name of another command")
		}
		return c
	}
	return commandRow{
		since: since,
		from:  from,
		check: func(k *checker, body proto.Message) {
			if c := typed(body); check != nil {
				check(k, c)
			}
		},
		apply: func(r *applier, body proto.Message) (*fsmpb.Result, error) { return apply(r, typed(body)) },
	}
}

// commandTable has a row for each field of the body of fsmpb.Command.
type commandTable map[protoreflect.Name]commandRow

func (t commandTable) rowOf(command *fsmpb.Command) commandRow {
	message := command.ProtoReflect()
	field := message.WhichOneof(message.Descriptor().Oneofs().Get(0)) // a command has this one only
	if field == nil {
		return commandRow{}
	}
	known := t[field.Name()]
	known.body = message.Get(field).Message().Interface()
	return known
}

// allCommands lists all commands: from which feature level on each exists, who may send it, the
// check of its shape, and what applies it. The rules reach it through applier.commands, because Go
// allows no cycle between a variable and the functions that it names.
var allCommands commandTable = map[protoreflect.Name]commandRow{
	// The cluster.
	"cluster_init":        row(4, fromCluster, (*checker).clusterInit, (*applier).clusterInit),
	"node_join":           row(4, fromCluster, (*checker).nodeJoin, (*applier).nodeJoin),
	"node_update":         row(4, fromCluster, (*checker).nodeUpdate, (*applier).nodeUpdate),
	"node_remove":         row(4, fromOperatorCall|fromOffline, nil, (*applier).nodeRemove),
	"node_role":           row(4, fromOperatorCall|fromOffline, (*checker).nodeRole, (*applier).nodeRole),
	"join_token_create":   row(4, fromOperatorCall|fromOffline, (*checker).joinTokenCreate, (*applier).joinTokenCreate),
	"feature_level_raise": row(4, fromOperatorCall|fromOffline, nil, (*applier).featureLevelRaise),
	"numbers_raise":       row(6, fromOffline, (*checker).numbersRaise, (*applier).numbersRaise),
	"periods_resume":      row(7, fromOperator, (*checker).periodsResume, (*applier).periodsResume),
	"leader_transfer":     row(5, fromOperatorCall, nil, (*applier).nodeDeed),
	"node_certificate":    row(5, fromOperatorCall, nil, (*applier).nodeDeed),
	"trust_put":           row(4, fromOperatorCall|fromOffline, (*checker).trustPut, (*applier).trustPut),
	"operator_revoke":     row(4, fromOperatorCall, (*checker).operatorRevoke, (*applier).operatorRevoke),
	"person_set":          row(5, fromOperator|fromPerson, (*checker).personSet, (*applier).personSet),
	"person_remove":       row(5, fromOperator|fromPerson, (*checker).personRemove, (*applier).personRemove),
	"session_open":        row(5, fromCluster, (*checker).sessionOpen, (*applier).sessionOpen),
	"session_use":         row(5, fromCluster, (*checker).sessionUse, (*applier).sessionUse),
	"login_refuse":        row(5, fromCluster, (*checker).loginRefuse, (*applier).loginRefuse),
	"login_end":           row(5, fromOperator|forAnyStaff|fromPerson|fromSuspended, (*checker).loginEnd, (*applier).loginEnd),
	"passkey_add":         row(5, fromOperatorCall|forAnyStaff|fromPerson|fromSuspended, (*checker).passkeyAdd, (*applier).passkeyAdd),
	"api_token_create":    row(6, fromOperator|forAnyStaff|fromPerson, (*checker).apiTokenCreate, (*applier).apiTokenCreate),
	"api_token_revoke":    row(6, fromOperator|forAnyStaff|fromPerson|fromSuspended, (*checker).apiTokenRevoke, (*applier).apiTokenRevoke),
	"api_tokens_resume":   row(6, fromOperator, nil, (*applier).apiTokensResume),
	"approval_rules":      row(5, fromOperator, (*checker).approvalRules, (*applier).approvalRules),
	"approval_decide":     row(5, fromOperatorCall|forAnyStaff, nil, (*applier).approvalDecide),
	"call_propose":        row(5, fromOperatorCall, (*checker).callPropose, (*applier).callPropose),
	"call_end":            row(6, fromOperatorCall|forAnyStaff, (*checker).callEnd, (*applier).callEnd),
	"freeze":              row(5, fromOperator, (*checker).freeze, (*applier).freeze),
	"tick":                row(4, fromCluster, (*checker).tick, (*applier).tick),
	"report_sent":         row(5, fromOperatorCall|fromCluster, (*checker).reportSent, (*applier).reportSent),
	"clock_set":           row(4, fromOperator, (*checker).clockSet, (*applier).clockSet),

	// Registrars and what they may know.
	"registrar_create":   row(4, fromOperator|forPolicy, (*checker).registrarCreate, (*applier).registrarCreate),
	"registrar_update":   row(4, fromOperator|forPolicy|fromPerson, (*checker).registrarUpdate, (*applier).registrarUpdate),
	"registrar_move":     row(5, fromOperator|forPolicy, (*checker).registrarMove, (*applier).registrarMove),
	"registrar_password": row(4, fromRegistrar, (*checker).registrarPassword, (*applier).registrarPassword),
	"auth_info_failure":  row(4, fromRegistrar|fromSuspended, (*checker).authInfoFailure, (*applier).authInfoFailure),
	"poll_ack":           row(4, fromRegistrar|fromSuspended|viaExecute, nil, (*applier).pollAck),
	"disclosure_grant":   row(4, fromOperator, (*checker).disclosureGrant, (*applier).disclosureGrant),
	"disclosure_revoke":  row(4, fromOperator, (*checker).disclosureRevoke, (*applier).disclosureRevoke),
	"disclosure_record":  row(4, fromCluster, (*checker).disclosureRecord, (*applier).disclosureRecord),
	"maintenance_create": row(4, fromOperator, (*checker).maintenanceCreate, (*applier).maintenanceCreate),
	"maintenance_update": row(4, fromOperator, (*checker).maintenanceUpdate, (*applier).maintenanceUpdate),
	"maintenance_cancel": row(4, fromOperator, (*checker).maintenanceCancel, (*applier).maintenanceCancel),

	// Onboarding.
	"registrar_test_pass": row(6, fromCluster, (*checker).registrarTestPass, (*applier).registrarTestPass),

	// Bookkeeping.
	"billing_book":     row(6, fromOperator|forFinance, (*checker).billingBook, (*applier).billingBook),
	"billing_settings": row(6, fromOperator|forFinance, (*checker).billingSettings, (*applier).billingSettings),
	"billing_close":    row(6, fromOperator|forFinance, (*checker).billingClose, (*applier).billingClose),
	"billing_resume":   row(6, fromOperator|forFinance, (*checker).billingResume, (*applier).billingResume),
	"billing_import":   row(6, fromOperator|forFinance, (*checker).billingImport, (*applier).billingImport),
	"billing_decide":   row(6, fromOperator|forFinance, (*checker).billingDecide, (*applier).billingDecide),

	// TLDs, their lists, launches and zones.
	"tld_put":                   row(4, fromOperator|forPolicy, (*checker).tldPut, (*applier).tldPut),
	"tld_remove":                row(5, fromOperator|forPolicy, checkTLD, (*applier).tldRemove),
	"escrow_send":               row(5, fromOperator, (*checker).escrowSend, (*applier).escrowSend),
	"escrow_step":               row(5, fromCluster, (*checker).escrowStep, (*applier).escrowStep),
	"premium_load":              row(4, fromOperator|forPolicy, (*checker).premiumLoad, (*applier).premiumLoad),
	"premium_remove":            row(4, fromOperator|forPolicy, (*checker).premiumRemove, (*applier).premiumRemove),
	"reserved_load":             row(4, fromOperator|forPolicy, (*checker).reservedLoad, (*applier).reservedLoad),
	"reserved_remove":           row(4, fromOperator|forPolicy, (*checker).reservedRemove, (*applier).reservedRemove),
	"allocation_token_create":   row(4, fromOperator|forPolicy, (*checker).allocationTokenCreate, (*applier).allocationTokenCreate),
	"allocation_token_revoke":   row(4, fromOperator|forPolicy, (*checker).allocationTokenRevoke, (*applier).allocationTokenRevoke),
	"launch_application_create": row(4, fromRegistrar, (*checker).launchApplicationCreate, (*applier).launchApplicationCreate),
	"launch_application_update": row(4, fromRegistrar, (*checker).launchApplicationUpdate, (*applier).launchApplicationUpdate),
	"launch_application_delete": row(4, fromRegistrar, (*checker).launchApplicationDelete, (*applier).launchApplicationDelete),
	"launch_application_decide": row(4, fromOperator|forPolicy, (*checker).launchApplicationDecide, (*applier).launchApplicationDecide),
	"zone_publish":              row(4, fromCluster, (*checker).zonePublish, (*applier).zonePublish),
	"zone_hold":                 row(4, fromCluster, (*checker).zoneHold, (*applier).zoneHold),
	"zone_release":              row(4, fromOperator, (*checker).zoneRelease, (*applier).zoneRelease),
	"zone_serial_raise":         row(5, fromOperator|fromOffline, (*checker).zoneSerialRaise, (*applier).zoneSerialRaise),
	"zone_key_add":              row(4, fromCluster|fromOperatorCall, (*checker).zoneKeyAdd, (*applier).zoneKeyAdd),
	"zone_key_import":           row(5, fromOperatorCall, (*checker).zoneKeyImport, (*applier).zoneKeyImport),
	"zone_keys_adopt":           row(6, fromOffline, (*checker).zoneKeysAdopt, (*applier).zoneKeysAdopt),
	"zone_key_step":             row(4, fromCluster, (*checker).zoneKeyStep, (*applier).zoneKeyStep),
	"zone_key_ds_seen":          row(4, fromCluster|fromOperator, (*checker).zoneKeyDSSeen, (*applier).zoneKeyDSSeen),
	"zone_key_retire":           row(4, fromOperator, (*checker).zoneKeyRetire, (*applier).zoneKeyRetire),
	"zone_ds_gone":              row(4, fromOperator, checkTLD, (*applier).zoneDSGone),
	"zone_ds_missing":           row(5, fromCluster, (*checker).zoneDSMissing, (*applier).zoneDSMissing),

	// Domains.
	"domain_create":           row(4, fromRegistrar, (*checker).domainCreate, (*applier).domainCreate),
	"domain_update":           row(4, fromRegistrar, (*checker).domainUpdate, (*applier).domainUpdate),
	"domain_delete":           row(4, fromRegistrar, nil, (*applier).domainDelete),
	"domain_renew":            row(4, fromRegistrar, (*checker).domainRenew, (*applier).domainRenew),
	"domain_restore_request":  row(4, fromRegistrar, (*checker).domainRestoreRequest, (*applier).domainRestoreRequest),
	"domain_restore_report":   row(4, fromRegistrar, (*checker).domainRestoreReport, (*applier).domainRestoreReport),
	"domain_transfer_request": row(4, fromRegistrar, (*checker).domainTransferRequest, (*applier).domainTransferRequest),
	"domain_transfer_approve": row(4, fromRegistrar, checkName, (*applier).domainTransferApprove),
	"domain_transfer_reject":  row(4, fromRegistrar, checkName, (*applier).domainTransferReject),
	"domain_transfer_cancel":  row(4, fromRegistrar, checkName, (*applier).domainTransferCancel),
	"domain_server_update":    row(4, fromOperator|forSupport, (*checker).domainServerUpdate, (*applier).domainServerUpdate),
	"domain_server_transfer":  row(5, fromOperator|forSupport, (*checker).domainServerTransfer, (*applier).domainServerTransfer),
	"domain_server_delete":    row(5, fromOperator|forSupport, (*checker).domainServerDelete, (*applier).domainServerDelete),
	"domain_server_set":       row(5, fromOperator|forSupport, (*checker).domainServerSet, (*applier).domainServerSet),
	"domain_server_restore":   row(6, fromOperator|forSupport, (*checker).domainServerRestore, (*applier).domainServerRestore),
	"domain_server_renew":     row(6, fromOperator|forSupport, (*checker).domainServerRenew, (*applier).domainServerRenew),
	"case_release":            row(6, fromOperator|forSupport, (*checker).caseRelease, (*applier).caseRelease),
	"case_open":               row(5, fromOperator|forSupport, (*checker).caseOpen, (*applier).caseOpen),
	"case_act":                row(5, fromOperator|forSupport, (*checker).caseAct, (*applier).caseAct),
	"case_close":              row(5, fromOperator|forSupport, (*checker).caseClose, (*applier).caseClose),
	"abuse_report_add":        row(6, fromCluster|fromOperator|forSupport, (*checker).abuseReportAdd, (*applier).abuseReportAdd),
	"abuse_report_decide":     row(6, fromOperator|forSupport, (*checker).abuseReportDecide, (*applier).abuseReportDecide),
	"abuse_report_erase":      row(6, fromOperator|forSupport, (*checker).abuseReportErase, (*applier).abuseReportErase),
	"domain_lock":             row(5, fromOperator|forSupport, (*checker).domainLock, (*applier).domainLock),
	"domain_unlock":           row(5, fromOperator|forSupport|fromPerson, (*checker).domainUnlock, (*applier).domainUnlock),
	"contact_verify":          row(5, fromOperator|forSupport, (*checker).contactVerify, (*applier).contactVerify),
	"contact_disclose":        row(5, fromOperator|forSupport, (*checker).contactDisclose, (*applier).contactDisclose),
	"note_add":                row(5, fromOperator|forSupport, (*checker).noteAdd, (*applier).noteAdd),
	"domain_import":           row(4, fromOperatorCall, (*checker).domainImport, (*applier).domainImport),
	"object_import":           row(5, fromOperatorCall, (*checker).objectImport, (*applier).objectImport),
	"ds_follow":               row(6, fromCluster, (*checker).dsFollow, (*applier).dsFollow),
	"ds_rollback":             row(6, fromCluster, (*checker).dsRollback, (*applier).dsRollback),
	"servers_follow":          row(6, fromCluster, (*checker).serversFollow, (*applier).serversFollow),
	"delegation_report":       row(6, fromCluster, (*checker).delegationReport, (*applier).delegationReport),
	"keyrelay_create":         row(4, fromRegistrar, (*checker).keyrelayCreate, (*applier).keyrelayCreate),

	// The Trademark Clearinghouse.
	"tmch_authority": row(6, fromOperator, (*checker).tmchAuthority, (*applier).tmchAuthority),
	"tmch_load":      row(6, fromOperator|fromCluster, (*checker).tmchLoad, (*applier).tmchLoad),
	"lordn_step":     row(6, fromCluster, (*checker).lordnStep, (*applier).lordnStep),
	"lordn_decide":   row(6, fromOperator, (*checker).lordnDecide, (*applier).lordnDecide),

	// Webhooks, and what they share with mail.
	"outbox_lease":     row(6, fromCluster, (*checker).outboxLease, (*applier).outboxLease),
	"outbox_hold":      row(6, fromOperator, nil, (*applier).outboxHold),
	"webhook_set":      row(6, fromOperatorCall|fromPerson, (*checker).webhookSet, (*applier).webhookSet),
	"webhook_remove":   row(6, fromOperator|fromPerson|fromSuspended, (*checker).webhookName, (*applier).webhookRemove),
	"webhook_test":     row(6, fromOperator|fromPerson|fromSuspended, (*checker).webhookName, (*applier).webhookTest),
	"webhook_progress": row(6, fromCluster, (*checker).webhookProgress, (*applier).webhookProgress),

	// Checks of contacts, and requests for their data.
	"contact_verification_request": row(6, fromOperator|forSupport, (*checker).contactVerificationRequest, (*applier).contactVerificationRequest),
	"data_request_add":             row(6, fromOperator|forSupport, (*checker).dataRequestAdd, (*applier).dataRequestAdd),
	"data_request_answer":          row(6, fromOperator|forSupport, (*checker).dataRequestAnswer, (*applier).dataRequestAnswer),

	// Mail.
	"mail_step":    row(6, fromCluster, (*checker).mailStep, (*applier).mailStep),
	"mail_confirm": row(6, fromCluster, (*checker).mailConfirm, (*applier).mailConfirm),
	"mail_decide":  row(6, fromOperator|forSupport, (*checker).mailDecide, (*applier).mailDecide),
	"mail_set":     row(6, fromOperator|forAnyStaff|fromPerson, (*checker).mailSet, (*applier).mailSet),

	// The site for registrants.
	"portal_link":     row(6, fromCluster, (*checker).portalLink, (*applier).portalLink),
	"portal_login":    row(6, fromCluster, (*checker).portalLogin, (*applier).portalLogin),
	"portal_logout":   row(6, fromCluster, (*checker).portalLogout, (*applier).portalLogout),
	"portal_verify":   row(6, fromCluster, (*checker).portalVerify, (*applier).portalVerify),
	"portal_request":  row(6, fromCluster, (*checker).portalRequest, (*applier).portalRequest),
	"portal_confirm":  row(6, fromCluster, (*checker).portalConfirm, (*applier).portalConfirm),
	"portal_withdraw": row(6, fromCluster, (*checker).portalWithdraw, (*applier).portalWithdraw),
	"portal_decide":   row(6, fromOperator|forSupport, (*checker).portalDecide, (*applier).portalDecide),

	// Hosts.
	"host_create":        row(4, fromRegistrar, (*checker).hostCreate, (*applier).hostCreate),
	"host_update":        row(4, fromRegistrar, (*checker).hostUpdate, (*applier).hostUpdate),
	"host_delete":        row(4, fromRegistrar, nil, (*applier).hostDelete),
	"host_server_update": row(4, fromOperator|forSupport, (*checker).hostServerUpdate, (*applier).hostServerUpdate),
	"host_return":        row(4, fromOperator, checkName, (*applier).hostReturn),
	"host_import":        row(4, fromOperatorCall, (*checker).hostImport, (*applier).hostImport),

	// Contacts and organisations.
	"contact_create":           row(4, fromRegistrar, (*checker).contactCreate, (*applier).contactCreate),
	"contact_update":           row(4, fromRegistrar, (*checker).contactUpdate, (*applier).contactUpdate),
	"contact_delete":           row(4, fromRegistrar, nil, (*applier).contactDelete),
	"contact_transfer_request": row(4, fromRegistrar, (*checker).contactTransferRequest, (*applier).contactTransferRequest),
	"contact_transfer_approve": row(4, fromRegistrar, checkContactID, (*applier).contactTransferApprove),
	"contact_transfer_reject":  row(4, fromRegistrar, checkContactID, (*applier).contactTransferReject),
	"contact_transfer_cancel":  row(4, fromRegistrar, checkContactID, (*applier).contactTransferCancel),
	"contact_server_update":    row(4, fromOperator|forSupport, (*checker).contactServerUpdate, (*applier).contactServerUpdate),
	"contact_erase":            row(6, fromOperator|forSupport, (*checker).contactErase, (*applier).contactErase),
	"erasure_repeat":           row(6, fromOffline, (*checker).erasureRepeat, (*applier).erasureRepeat),
	"retention_set":            row(6, fromOperator|forPolicy, (*checker).retentionSet, (*applier).retentionSet),
	"org_create":               row(4, fromRegistrar, (*checker).orgCreate, (*applier).orgCreate),
	"org_update":               row(4, fromRegistrar, (*checker).orgUpdate, (*applier).orgUpdate),
	"org_delete":               row(4, fromRegistrar, (*checker).orgDelete, (*applier).orgDelete),
	"org_server_update":        row(4, fromOperator|forSupport, (*checker).orgServerUpdate, (*applier).orgServerUpdate),
}
