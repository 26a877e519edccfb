package fsm_test

// listAttempts are about what operators keep: lists of labels, hosts of purged domains and
// announcements of maintenance.
func listAttempts() []attempt {
	return []attempt{
		{"premium_load", "a TLD", rightOperator, `{"tld": "example", "names": [{"label": "silver", "class": "b", "create_price_minor": 7000, "renew_price_minor": 3000, "restore_price_minor": 4000}]}`},
		{"premium_remove", "a TLD", rightOperator, `{"tld": "example", "labels": ["gold"]}`},
		{"idn_table_load", "a table", rightOperator, tableParts("own", 0)[0]},
		{"idn_table_remove", "a table", rightOperator, `{"tag": "known"}`},
		{"reserved_load", "a TLD", rightOperator, `{"tld": "example", "labels": ["city"]}`},
		{"reserved_remove", "a TLD", rightOperator, `{"tld": "example", "labels": ["town"]}`},
		{"escrow_send", "a TLD", rightOperator, `{"tld": "kept", "day_ms": 949363200000}`},
		{"ds_follow", "a domain", rightSystem, `{"name": "user.example", "digest": "USERDIGEST", "node": "n1", "remove_all": true}`},
		{"ds_rollback", "a domain", rightSystem, `{"name": "user.example", "digest": "USERDIGEST"}`},
		{"servers_follow", "a domain", rightSystem, `{"name": "user.example", "digest": "USERDIGEST", "servers": [{"name": "ns1.new.test"}, {"name": "ns2.new.test"}]}`},
		{"delegation_report", "a domain", rightSystem, `{"name": "user.example", "nodes": ["n1"]}`},
		{"mail_step", "a notice", rightSystem, `{"step": "QUEUE", "notices": [{"recipient": "staff:known", "kind": "approval", "key": "1"}]}`},
		{"mail_confirm", "an unknown link", rightSystem, `{"id": "c-linked", "secret": "unknown"}`},
		{"portal_link", "a contact", rightSystem, `{"contact": "c-linked", "language": "en"}`},
		{"portal_login", "an unknown link", rightSystem, `{"contact": "c-linked", "secret": "unknown", "session": "` + noSession + `"}`},
		{"portal_logout", "an unknown session", rightSystem, `{"session": "` + noSession + `"}`},
		{"portal_verify", "an unknown session", rightSystem, `{"contact": "c-linked", "session": "` + noSession + `"}`},
		{"portal_request", "an unknown session", rightSystem, `{"id": "K7M2QX9ABC", "kind": "erasure", "language": "en", "contact": "c-linked", "session": "` + noSession + `"}`},
		{"portal_confirm", "an unknown link", rightSystem, `{"id": "K7M2QX9ABC", "secret": "unknown"}`},
		{"portal_withdraw", "an unknown request", rightSystem, `{"id": "K7M2QX9ABC", "session": "` + noSession + `"}`},
		{"portal_renew", "no session", rightSystem, `{"request": {"names": ["none.example"]}, "language": "en", "session": "` + noSession + `"}`},
		{"portal_cancel", "no session", rightSystem, `{"payment_request": "RF112762441082704374", "session": "` + noSession + `"}`},
		{"applications_dismiss", "an unknown request", rightOperator, `{"ids": ["K7M2QX9ABC"]}`},
		{"portal_decide", "an unknown request", rightOperator, `{"id": "K7M2QX9ABC", "decision": "APPROVE"}`},
		{"mail_decide", "all notices", rightOperator, `{}`},
		{"registrar_test_pass", "a missing registrar", rightSystem, `{"id": "reg-none", "operation": "login"}`},
		{"mail_set", "another member of staff", rightOperator, `{"recipient": "staff:known", "address": "known@nic.example"}`},
		{"escrow_step", "a deposit", rightSystem, `{"tld": "kept", "to": "file:///in/", "day_ms": 949363200000, "node": "n1", "kind": "CLAIM"}`},
		{"disclosure_grant", "a requester", rightOperator, `{"id": "G2", "requester": "police", "certificate_sha256": "AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAE=", "purpose": "case 1", "expires_at_ms": 951782400000}`},
		{"disclosure_revoke", "a grant", rightOperator, `{"id": "GKNOWN"}`},
		{"disclosure_revoke", "a missing grant", rightOperator, `{"id": "GNONE"}`},
		{"disclosure_record", "a grant", rightSystem, `{"grant_id": "GKNOWN", "kind": 1, "key": "plain.example", "node": "n1", "address": "192.0.2.1"}`},
		{"disclosure_record", "a missing grant", rightSystem, `{"grant_id": "GNONE", "kind": 1, "key": "plain.example", "node": "n1", "address": "192.0.2.1"}`},
		{"host_return", "a host at home", rightOperator, `{"name": "ns1.parent.example"}`},
		{"host_return", "a missing host", rightOperator, `{"name": "ns9.parent.example"}`},
		{"maintenance_create", "the registry", rightOperator, `{"roid": "MFRESH", ` + maintenanceItem + `}`},
		{"maintenance_update", "an announcement", rightOperator, `{"id": "MKNOWN-REG", "revision": 1, ` + maintenanceItem + `}`},
		{"maintenance_cancel", "an announcement", rightOperator, `{"id": "MKNOWN-REG"}`},
		{"maintenance_cancel", "a missing announcement", rightOperator, `{"id": "MNONE-REG"}`},
	}
}

const maintenanceItem = `"item": {"systems": [{"name": "EPP", "impact": "full"}], "environment": "production", "start_ms": 951782400000, "end_ms": 951789600000}`

// noSession is a registry.SessionKey in base64.
const noSession = "AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA"
