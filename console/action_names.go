package console

import (
	"cmp"
	"strings"

	"cadastre/fsm"
	"cadastre/query/history"
	"cadastre/registry"
	"cadastre/store"
)

// actionNames maps commands to their display names: by the full name, or by the part after the kind
// of object.
type actionNames map[string]string

func newActionNames() actionNames {
	return actionNames{
		"domain_create": "Registered", "create": "Created", "update": "Changed", "delete": "Deleted", "renew": "Renewed", "import": "Imported", "remove": "Removed",
		"restore_request": "Restore requested", "restore_report": "Restored", "transfer_request": "Transfer requested", "transfer_approve": "Transfer approved",
		"transfer_reject": "Transfer refused", "transfer_cancel": "Transfer cancelled", "server_update": "Locks changed", "server_set": "Changed by staff",
		"server_transfer": "Given to another registrar", "server_delete": "Deleted by staff", "lock": "Put under registry lock", "unlock": "Registry lock lifted",
		"server_restore": "Restored by staff", "server_renew": "Renewed by staff", "case_release": "Released from a case or its action",
		"case_open": "Added to a case", "case_act": "Case action taken", "case_close": "Case closed", "note_add": "Note written",
		"abuse_report_add": "Abuse report recorded", "abuse_report_decide": "Abuse report decided", "abuse_report_erase": "Abuse report erased",
		"contact_disclose": "Personal data seen", "contact_verify": "Identity checked", "tick": "Changed automatically", "tld_put": "Policy set",
		"contact_erase": "Personal data erased", "erasure_repeat": "Erasure repeated after a restore", "retention_set": "Retention periods set",
		"billing_book": "Money booked", "billing_settings": "Billing settings changed", "billing_close": "Month closed", "billing_resume": "Invoices resumed after a restore",
		"billing_import": "Bank statement imported", "billing_decide": "Bank payment assigned or dismissed",
		"person_set": "Person changed", "person_remove": "Person removed", "approval_rules": "Rules for approvals set",
		"node_join": "Node joined", "node_update": "Node's address changed", "node_remove": "Node removed", "join_token_create": "Join token created",
		"leader_transfer": "Leadership handed over", "node_certificate": "Node's certificate renewed",
		"api_token_create": "API token created", "api_token_revoke": "API token revoked", "api_tokens_resume": "API tokens resumed",
		"login_end": "Login ended", "passkey_add": "Passkey added", "passkey_remove": "Passkey removed", "object_import": "Imported",
		"registrar_password": "Password changed", "registrar_test_pass": "Step of the technical test passed", "registrar_move": "Moved with its registrar's names", "feature_level_raise": "Feature level raised",
		"allocation_token_create": "Allocation token created", "allocation_token_revoke": "Allocation token revoked", "reserved_load": "Names reserved", "reserved_remove": "Reserved names released",
		"premium_load": "Premium prices set", "premium_remove": "Premium prices removed", "launch_application_create": "Applied for", "launch_application_update": "Application changed",
		"launch_application_delete": "Application withdrawn", "launch_application_decide": "Application decided", "approval_decide": "Proposal decided", "call_propose": "Proposal made",
		"call_end":           "Outcome of a proposal recorded",
		"maintenance_create": "Maintenance announced", "maintenance_update": "Maintenance changed", "maintenance_cancel": "Maintenance cancelled",
		"disclosure_grant": "Access to personal data granted", "disclosure_revoke": "Access to personal data revoked", "disclosure_record": "Personal data seen",
		"ds_follow": "DS records changed as its zone asked", "ds_rollback": "Automatic change of DS records undone", "servers_follow": "Name servers changed as its zone asked",
		"delegation_report": "Name servers tested",
		"portal_link":       "Login link asked for", "portal_login": "Registrant logged in", "portal_logout": "Registrant logged out", "portal_verify": "E-mail address confirmed",
		"portal_request": "Request made on the site", "portal_confirm": "Confirmed by mail", "portal_withdraw": "Request withdrawn", "portal_decide": "Request from the site decided",
		"mail_step": "Mail sent or queued", "mail_set": "Mail settings changed", "mail_decide": "Mail retried or dropped", "mail_confirm": "E-mail address confirmed",
		"contact_verification_request": "Verification requested or withdrawn", "data_request_add": "Request for data recorded", "data_request_answer": "Request for data answered",
		"escrow_send": "Deposit ordered", "escrow_step": "Deposit under way", "report_sent": "Report sent to ICANN", "freeze": "Registrars' changes frozen or unfrozen",
		"cluster_init": "Cluster created", "clock_set": "Clock set", "trust_put": "Trusted CAs changed", "operator_revoke": "Certificate revoked", "node_role": "Node's role changed",
		"host_return": "Name given back", "keyrelay_create": "Keys relayed", "auth_info_failure": "Wrong transfer code given", "poll_ack": "Message acknowledged",
		"tmch_authority": "Clearinghouse's CA set", "tmch_load": "Trademark list loaded", "lordn_step": "Clearinghouse told", "lordn_decide": "Rejected reports decided",
		"webhook_set": "Webhook set", "webhook_remove": "Webhook removed", "webhook_test": "Webhook tested", "webhook_progress": "Webhooks delivered",
		"outbox_hold": "Webhooks and mail stopped or resumed", "outbox_lease": "Sending node chosen",
		"session_open": "Logged in", "session_use": "Login used", "login_refuse": "Login refused",
		"zone_publish": "Zone published", "zone_hold": "Zone publication paused", "zone_release": "Zone publication resumed", "zone_serial_raise": "Serial raised",
		"zone_key_add": "Key created", "zone_key_import": "Key imported", "zone_key_retire": "Key retired", "zone_key_step": "Key rollover advanced",
		"zone_keys_adopt": "Keys taken from the disk by a restore", "numbers_raise": "Numbers raised by a restore",
		"periods_resume":   "Hold of periods ended or moved",
		"zone_key_ds_seen": "DS record seen at the parent", "zone_ds_gone": "DS record gone from the parent", "zone_ds_missing": "DS record missing at the parent",
	}
}

func (names actionNames) of(verb string, kind registry.ObjectKind) string {
	if known := cmp.Or(names[verb], names[strings.TrimPrefix(verb, kind.String()+"_")]); known != "" {
		return known
	}
	return keyText(verb)
}

// ofCase words a step of a case itself. One command both opens and extends it.
func (names actionNames) ofCase(tx *store.ReadTx, roid registry.ROID, step *store.Version) string {
	switch verb := fsm.CauseVerb(&step.Cause); {
	case verb != "case_open":
		return cmp.Or(caseAction(tx, step, roid), names.of(verb, step.Kind))
	case history.Before(tx, roid, step.Index, step.InEntry) == nil:
		return "Case opened"
	default:
		return "Case extended"
	}
}
