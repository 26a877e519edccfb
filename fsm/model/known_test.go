package model_test

import (
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"

	"cadastre/fsm/core"
	"cadastre/registry"
)

// TestModelKnowsEveryRegistrarCommandOfTheGenerator keeps the two lists of commands together.
func TestModelKnowsEveryRegistrarCommandOfTheGenerator(t *testing.T) {
	everything := varieties()[5]
	everything.launch = true
	p := newPair(t, 3, everything)
	seen := map[string]bool{}
	for range 2000 {
		p.actor = "reg-a"
		c := p.command()
		seen[core.Verb(c)] = true
		if code := p.model.Apply(c); code == registry.CodeInternal {
			t.Fatalf("the model does not know %s", core.Verb(c))
		}
	}
	want := []string{
		"allocation_token_create", "allocation_token_revoke", "auth_info_failure",
		"contact_create", "contact_delete", "contact_server_update", "contact_transfer_approve", "contact_transfer_cancel", "contact_transfer_reject", "contact_transfer_request", "contact_update",
		"domain_create", "domain_delete", "domain_renew", "domain_restore_report", "domain_restore_request", "domain_server_update", "domain_transfer_approve", "domain_transfer_cancel",
		"domain_transfer_reject", "domain_transfer_request", "domain_update", "host_create", "host_delete", "host_return", "host_server_update", "host_update", "keyrelay_create",
		"launch_application_create", "launch_application_decide", "launch_application_delete", "launch_application_update",
		"org_create", "org_delete", "org_server_update", "org_update", "poll_ack", "premium_load", "premium_remove", "registrar_update", "reserved_load", "reserved_remove",
	}
	var got []string
	for verb := range seen {
		got = append(got, verb)
	}
	slices.Sort(got)
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
}
