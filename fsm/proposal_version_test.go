package fsm

import (
	"slices"
	"testing"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

// TestEveryCommandThatCanWaitHasAVersion demands a version of each command of operators, unless it
// is named here as one that no rule holds.
func TestEveryCommandThatCanWaitHasAVersion(t *testing.T) {
	neverHeld := []string{
		// These are sent by calls, which wait as a whole or not at all.
		"node_remove", "node_role", "join_token_create", "feature_level_raise", "leader_transfer", "node_certificate", "trust_put", "operator_revoke", "report_sent",
		// Imports skip or refuse what would need a second person.
		"domain_import", "host_import", "object_import",
		// These change no domain, host, contact or organisation, and no rule names them.
		"api_token_revoke", "api_tokens_resume",
		"login_end", "passkey_add", "approval_decide", "call_propose", "call_end", "freeze", "periods_resume", "clock_set", "disclosure_grant", "disclosure_revoke", "note_add",
		"maintenance_create", "maintenance_update", "maintenance_cancel", "escrow_send", "allocation_token_create", "allocation_token_revoke",
		"abuse_report_add", "abuse_report_decide", "abuse_report_erase", "data_request_add", "data_request_answer", "outbox_hold", "webhook_set", "webhook_remove", "webhook_test",
		"tmch_load", "lordn_decide",
		"mail_set", "mail_decide",
		// Like any registration, this comes under manual review.
		"portal_decide",
	}
	st, err := store.Open(t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = st.Close() }()
	rules := &registry.ApprovalRules{Groups: registry.ApprovalGroups()}
	err = st.Update(func(tx *store.Tx) error {
		tx.SetFeatureLevel(registry.MaxFeatureLevel)
		bodies := (&fsmpb.Command{}).ProtoReflect().Descriptor().Oneofs().ByName("body").Fields()
		for i := range bodies.Len() {
			command := &fsmpb.Command{}
			command.ProtoReflect().Set(bodies.Get(i), command.ProtoReflect().NewField(bodies.Get(i)))
			switch isListed := slices.Contains(neverHeld, Verb(command)); {
			case allCommands.rowOf(command).from&fromOperatorCall == 0:
			case isListed && len(approvalGroups(command, rules)) > 0:
				t.Errorf("%s is listed as never held, and a rule names it", Verb(command))
			case !isListed && baseVersion(&tx.ReadTx, command) == "":
				t.Errorf("%s has no version: give it one in versionOf, or say here why it never waits", Verb(command))
			}
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
}
