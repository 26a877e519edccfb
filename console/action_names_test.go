package console

import (
	"testing"

	"google.golang.org/protobuf/proto"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
)

func TestActionNames(t *testing.T) {
	for _, tt := range []struct {
		verb string
		kind registry.ObjectKind
		want string
	}{
		{"domain_delete", registry.KindDomain, "Deleted"},
		{"domain_delete", registry.KindHost, "Domain: Deleted"},
		{"registrar_move", registry.KindDomain, "Moved with its registrar's names"},
		{"node_join", 0, "Node joined"},
		{"not_known", 0, "Not known"},
	} {
		if got := actionName(tt.verb, tt.kind); got != tt.want {
			t.Errorf("%s on %v is called %q, want %q", tt.verb, tt.kind, got, tt.want)
		}
	}
}

func TestProposalTitles(t *testing.T) {
	for _, tt := range []struct {
		verb string
		body proto.Message
		want string
	}{
		{"billing_book", &fsmpb.BillingBook{Registrar: "acme"}, "Book money for acme"},
		{"contact_erase", &fsmpb.ContactErase{Id: "cust-1"}, "Erase the personal data of cust-1"},
		{"retention_set", &fsmpb.RetentionSet{UnusedContacts: "1y"}, "Set the retention periods"},
		{"host_server_update", &fsmpb.HostServerUpdate{Name: "ns.a.example"}, "Change the locks of ns.a.example"},
	} {
		if got := proposalTitle("", tt.verb, tt.body); got != tt.want {
			t.Errorf("%s is proposed as %q, want %q", tt.verb, got, tt.want)
		}
	}
}

func TestItemsOfPlansHaveNoVerbsForNames(t *testing.T) {
	for want, item := range map[string]*fsmpb.PlanItem{
		actionName("note_add", 0): {Name: "note_add"},
		"Registrar house":         {Kind: uint32(registry.KindRegistrar), Name: "house"},
		"a.example":               {Kind: uint32(registry.KindDomain), Name: "a.example"},
	} {
		if got := itemName(item); got != want || got == "note_add" {
			t.Errorf("%v is named %q, want %q", item, got, want)
		}
	}
}
