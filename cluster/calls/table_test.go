package calls

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/reflect/protoregistry"

	"cadastre/cluster/clusterpb"
	"cadastre/registry"
	"cadastre/store"
)

// emptyRequests returns a request for each method of the Admin service.
func emptyRequests(t *testing.T) map[string]protoreflect.Message {
	t.Helper()
	service := clusterpb.File_cluster_clusterpb_cluster_proto.Services().ByName("Admin")
	requests := map[string]protoreflect.Message{}
	for i := range service.Methods().Len() {
		method := service.Methods().Get(i)
		input, err := protoregistry.GlobalTypes.FindMessageByName(method.Input().FullName())
		if err != nil {
			t.Fatal(err)
		}
		requests[fmt.Sprintf("/%s/%s", service.FullName(), method.Name())] = input.New()
	}
	return requests
}

// inEmptyState runs fn on a state without any TLD or registrar.
func inEmptyState(t *testing.T, fn func(tx *store.ReadTx)) {
	t.Helper()
	state, err := store.Open(store.InMemory)
	if err != nil {
		t.Fatal(err)
	}
	defer state.Close()
	err = state.View(func(tx *store.ReadTx) error {
		fn(tx)
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
}

func technician() *registry.Person {
	return &registry.Person{Name: "tom", Registrar: "registrar-a", Roles: []registry.PersonRole{registry.TechnicalRole}}
}

func staffOfOneTLD() *registry.Person {
	return &registry.Person{Name: "sue", Roles: []registry.PersonRole{registry.SupportRole}, TLDs: []registry.DomainName{"example"}}
}

// openQuestions says what a row has to add or correct.
func openQuestions(tx *store.ReadTx, row Row, request protoreflect.Message) (open []string) {
	ask := func(isOpen bool, what string) {
		if isOpen {
			open = append(open, what)
		}
	}
	ask(!slices.Contains(registry.StaffRoles(), row.staff), "add staff: the role that staff need, which is viewer for a call that only reads")
	ask(len(row.registrar) > 0 && row.within.registrar == nil && !row.WrapsCall,
		`it admits a registrar's people: add within.registrar, such as ownRegistrar(...) or byHandler("why that is safe")`)
	ask(row.scoped && row.within.tlds == nil, `it admits staff of some TLDs: add within.tlds, such as inOwnTLD(...) or byHandler("why that is safe")`)
	ask(len(row.registrar) == 0 && row.within.registrar != nil, "it has within.registrar: add registrar, the roles of the people whom it admits")
	ask(!row.scoped && row.within.tlds != nil, "it has within.tlds: add scoped")
	for _, caller := range []*registry.Person{technician(), staffOfOneTLD()} {
		ask(errors.Is(row.RequireWithin(tx, caller, request.New().Interface()), registry.CodeInternal), "within reads the request of another call")
	}
	if s := row.second; s.group != 0 || s.title != "" || s.subject != nil {
		ask(s.group == 0, "add second.group: the rule under which it waits")
		ask(s.title == "", "add second.title: what the second person is asked to approve")
		ask(s.subject == nil, "add second.subject, such as aboutNode(...) or aboutCluster")
		ask(row.InParts, "a call that can be proposed changes something: remove InParts")
	}
	return open
}

func TestEveryCallHasACompleteRow(t *testing.T) {
	requests := emptyRequests(t)
	inEmptyState(t, func(tx *store.ReadTx) {
		for method, request := range requests {
			row, found := rows[method]
			if !found {
				t.Errorf("%s has no row, so nobody may call it: add one to cluster/calls/table.go with the role that it needs", method)
				continue
			}
			for _, question := range openQuestions(tx, row, request) {
				t.Errorf("the row of %s in cluster/calls/table.go: %s", method, question)
			}
		}
	})
	for method := range rows {
		if requests[method] == nil {
			t.Errorf("%s is no call of the Admin service: remove its row", method)
		}
	}
}

func TestIncompleteRowsAreFound(t *testing.T) {
	inEmptyState(t, func(tx *store.ReadTx) {
		for want, row := range map[string]Row{
			"add staff":            {},
			"add within.registrar": {staff: viewer, registrar: Technicians()},
			"add within.tlds":      {staff: viewer, scoped: true},
			"another call":         {staff: viewer, scoped: true, within: within{tlds: inOwnTLD((*clusterpb.KeyListRequest).GetTld)}},
			"add second.title":     {staff: keeper, second: second{group: registry.ApproveNodes, subject: aboutCluster}},
			"add second.subject":   {staff: keeper, second: second{group: registry.ApproveNodes, title: "Do it"}},
		} {
			if open := openQuestions(tx, row, (&clusterpb.GetTLDRequest{}).ProtoReflect()); len(open) != 1 || !strings.Contains(open[0], want) {
				t.Errorf("got %q, want one question with %q", open, want)
			}
		}
	})
}

func TestWhatIsForgottenIsRefused(t *testing.T) {
	unknown := Of("/cadastre.cluster.v1.Admin/Nothing")
	for _, caller := range []*registry.Person{technician(), staffOfOneTLD(), {Name: "kim", Roles: registry.StaffRoles()}} {
		if unknown.Access().Judge(caller) == Admitted {
			t.Errorf("%s may make a call that has no row", caller.Name)
		}
	}
	withoutLimits := Row{staff: viewer, scoped: true, registrar: Technicians()}
	inEmptyState(t, func(tx *store.ReadTx) {
		for _, caller := range []*registry.Person{technician(), staffOfOneTLD()} {
			if err := withoutLimits.RequireWithin(tx, caller, &clusterpb.GetTLDRequest{}); !errors.Is(err, registry.CodeAuthorization) {
				t.Errorf("%s, by a row without within: %v", caller.Name, err)
			}
		}
	})
}

func TestTitlesOfProposedCalls(t *testing.T) {
	cases := map[string]struct {
		request any
		want    string
	}{
		clusterpb.Admin_Remove_FullMethodName:         {&clusterpb.RemoveRequest{NodeId: "n2"}, "Remove the node n2"},
		clusterpb.Admin_SetRole_FullMethodName:        {&clusterpb.SetRoleRequest{NodeId: "n2"}, "Change the role of node n2"},
		clusterpb.Admin_RevokeOperator_FullMethodName: {&clusterpb.RevokeOperatorRequest{Name: "ann"}, "Revoke certificates of ann"},
		clusterpb.Admin_PutTrust_FullMethodName:       {&clusterpb.PutTrustRequest{}, "Change the trusted CAs"},
		clusterpb.Admin_RotateGossip_FullMethodName:   {&clusterpb.RotateGossipRequest{Reason: "it has leaked"}, "Replace the gossip key"},
		clusterpb.Admin_RaiseLevel_FullMethodName:     {&clusterpb.RaiseLevelRequest{Level: 7}, "Raise the feature level"},
		clusterpb.Admin_KeyGenerate_FullMethodName:    {&clusterpb.KeyGenerateRequest{Tld: "example"}, "Create a standby key for example"},
		clusterpb.Admin_KeyRoll_FullMethodName:        {&clusterpb.KeyRollRequest{Tld: "example"}, "Roll a key of example"},
	}
	for method, row := range All() {
		c := cases[method]
		if got := row.Title(c.request); got != c.want {
			t.Errorf("%s has the title %q, want %q; a new call that can be proposed needs a case here", method, got, c.want)
		}
	}
	roll := Of(clusterpb.Admin_KeyRoll_FullMethodName)
	if roll.Group(&clusterpb.KeyRollRequest{}) != registry.ApproveKeys || roll.Group(&clusterpb.KeyRollRequest{DryRun: true}) != 0 {
		t.Error("a rollover has to wait under the rule keys, and its dry run must not wait")
	}
}
