package console_test

import (
	"encoding/pem"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"cadastre/cluster"
	"cadastre/cluster/clusterpb"
	"cadastre/cluster/identity"
	"cadastre/registry"
)

// adminAs returns the admin service of the first node, for a member of staff.
func (s *site) adminAs(t testing.TB, person string) clusterpb.AdminClient {
	t.Helper()
	creds, err := identity.LoadCredentials(s.filesOf(person), slog.New(slog.DiscardHandler))
	must(t, err)
	conn, err := cluster.Dial(creds, "", s.info.Nodes[0].Admin)
	must(t, err)
	t.Cleanup(func() { _ = conn.Close() })
	return clusterpb.NewAdminClient(conn)
}

func errorOf[T any](_ T, err error) error { return clusterpb.ErrorFromStatus(err) }

func TestStoryEveryCallIsApprovedInTheConsole(t *testing.T) {
	t.Parallel()
	s := newSite(t, 3)
	s.askSecondFor(t, "'nodes', 'keys'")
	ctx, author, second := t.Context(), s.adminAs(t, "keeper"), s.loggedIn(t, "operator")
	authority, err := os.ReadFile(s.info.CA)
	must(t, err)
	block, _ := pem.Decode(authority)
	calls := []error{
		errorOf(author.RevokeOperator(ctx, &clusterpb.RevokeOperatorRequest{Name: "finance"})),
		errorOf(author.PutTrust(ctx, &clusterpb.PutTrustRequest{Authorities: [][]byte{block.Bytes}})),
		errorOf(author.RotateGossip(ctx, &clusterpb.RotateGossipRequest{})),
		errorOf(author.RaiseLevel(ctx, &clusterpb.RaiseLevelRequest{})),
		errorOf(author.KeyRoll(ctx, &clusterpb.KeyRollRequest{Tld: "example", Role: uint32(registry.KeyCSK)})),
		errorOf(author.SetRole(ctx, &clusterpb.SetRoleRequest{NodeId: "n3", Role: uint32(registry.RoleReplica)})),
		errorOf(author.Remove(ctx, &clusterpb.RemoveRequest{NodeId: "n3"})),
	}
	for i, err := range calls {
		if !errors.Is(err, registry.CodeSecondPerson) {
			t.Fatalf("call %d does not wait: %v", i+1, err)
		}
		second.get(fmt.Sprint("/approvals/", i+1)).follow("Approve").submit("Approve", "reason", "agreed").is(200).has("Approved by operator")
		second.get(fmt.Sprint("/approvals/", i+1, "/approve")).is(409)
	}
	if err := errorOf(s.adminAs(t, "finance").ListPeople(ctx, &clusterpb.ListPeopleRequest{})); !errors.Is(err, registry.CodeAuthentication) {
		t.Errorf("the revoked certificate: %v", err)
	}
	if members := s.run(t, "cluster", "members"); strings.Contains(members, "n3") {
		t.Errorf("the removed node is a member: %s", members)
	}

	if err := errorOf(author.RaiseLevel(ctx, &clusterpb.RaiseLevelRequest{Level: 99})); !errors.Is(err, registry.CodeSecondPerson) {
		t.Fatal(err)
	}
	second.get("/approvals/8/approve").submit("Approve", "reason", "agreed").has("supports it")
	second.get("/approvals").has("Failed when operator approved it")
	second.get("/approvals/8").has("Approve").follow("Refuse").submit("Refuse", "reason", "no such level").has("Refused by operator")
}

func TestStoryUrgentHoldIsSettledBySomebodyElse(t *testing.T) {
	t.Parallel()
	s := newSite(t, 1)
	s.askSecondFor(t, "'hold'")
	s.run(t, "domain", "status", "meadow.example", "--add", "serverHold", "--reason", "phishing", "--urgent")
	s.as(t, "operator").get("/approvals/1/refuse").is(409).has("Somebody else has to decide")
	second := s.as(t, "support")
	second.get("/approvals/1/refuse").submit("Refuse", "reason", "unfounded").has("refused by support; it is to be undone")
	second.get("/cluster").has("1 change was made at once")
	s.run(t, "domain", "status", "meadow.example", "--remove", "serverHold", "--reason", "unfounded")
	eventually(t, "the proposal has ended", func() bool { return strings.Contains(second.get("/approvals/1").Text, "Refused by support") })
}

func TestStorySecondPersonSeesThatATransferCodeIsSet(t *testing.T) {
	t.Parallel()
	const code = "Qw7!xVb2#Lk9$Zp4-Tn6"
	s := newSite(t, 1)
	s.delegate(t, "second.example")
	s.run(t, "registrar", "set", "registrar-a", "--change-limit", "1")
	s.epp(t, "registrar-a", "update", "domain", "meadow.example", "--auth", code)
	s.epp(t, "registrar-a", "update", "domain", "second.example", "--auth", code)
	s.as(t, "support").get("/approvals/1").has("Transfer code", "Set; the value is not shown").lacks(code, "Salt", "Hash")
	holdsAll(t, s.run(t, "approval", "list"), "auth info: (set, not shown)")
	holdsAll(t, s.run(t, "domain", "list", "--status", "pendingUpdate"), "second.example")
}

func TestStoryStaffOfOneTLDRunIt(t *testing.T) {
	t.Parallel()
	s := newSite(t, 1)
	for _, tld := range []string{"example", "test"} {
		file := filepath.Join(t.TempDir(), "policy.toml")
		must(t, os.WriteFile(file, []byte(strings.Replace(s.run(t, "tld", "show", tld), "needed_for = []", "needed_for = ['create']", 1)), 0o600))
		s.run(t, "tld", "apply", "-f", file, "--yes")
		s.epp(t, "registrar-a", "create", "domain", "asked."+tld, "--registrant", "holder-a")
	}
	s.run(t, "case", "open", "WIDE", "--type", "court", "--name", "meadow.example,secret-b.test", "--reason", "elsewhere")
	c, admin := s.as(t, "scoped"), s.adminAs(t, "scoped")
	proposals, err := admin.ListProposals(t.Context(), &clusterpb.ListProposalsRequest{Paged: true})
	if err != nil || len(proposals.GetProposals()) != 1 {
		t.Errorf("proposals: %v, %v", proposals, err)
	}
	c.get("/approvals").has("1 proposal waits for you", "asked.example").lacks("asked.test")
	c.get("/approvals/2").is(404)
	c.get("/domains/asked.example").follow("Decide").follow("Approve").submit("Approve", "reason", "papers seen").has("Approved by scoped")
	c.get("/domains/meadow.example").lacks("WIDE").follow("Write a note").submit("Keep the note", "text", "called the holder").has("called the holder")
	c.get("/cases").follow("Open a case").submit("Show what", "id", "OWN", "type", "abuse", "names", "meadow.example").
		submit("Open the case", "reason", "report").has("OWN").lacks("WIDE")
	c.get("/cases/-/open").submit("Show what", "id", "MORE", "type", "abuse", "names", "secret-b.test").has("Your roles are not for .test")
	c.get("/cases/WIDE").is(404)
	c.get("/search?q=WIDE").is(200).lacks("No measures")
	cases, err := admin.ListCases(t.Context(), &clusterpb.ListCasesRequest{})
	if err != nil || len(cases.GetCases()) != 1 || cases.GetCases()[0].GetId() != "OWN" {
		t.Errorf("cases: %v, %v", cases, err)
	}
	if err := errorOf(admin.CaseNames(t.Context(), &clusterpb.CaseNamesRequest{Id: "WIDE"})); !errors.Is(err, registry.CodeObjectDoesNotExist) {
		t.Errorf("the names of another's case: %v", err)
	}
}

func TestStoryProposalSaysThatItsLabelIsBlocked(t *testing.T) {
	t.Parallel()
	s := newSite(t, 1)
	file := filepath.Join(t.TempDir(), "input")
	must(t, os.WriteFile(file, []byte(strings.Replace(s.run(t, "tld", "show", "example"), "needed_for = []", "needed_for = ['create']", 1)), 0o600))
	s.run(t, "tld", "apply", "-f", file, "--yes")
	s.epp(t, "registrar-a", "create", "domain", "best-casino.example", "--registrant", "holder-a")
	support := s.as(t, "support")
	support.get("/approvals/1").lacks("cannot be approved")
	must(t, os.WriteFile(file, []byte("*casino*\n"), 0o600))
	s.run(t, "reserved", "load", "-f", file, "--tld", "example", "--class", "blocked", "--reason", "order of the regulator")
	const obstacle = "cannot be approved now: the label is blocked"
	holdsAll(t, s.run(t, "approval", "show", "1"), obstacle)
	holdsAll(t, s.run(t, "approval", "show", "1", "--json"), `"obstacle"`)
	support.get("/approvals/1/approve").is(409).has(obstacle)
	support.get("/approvals/1").has(obstacle).follow("Refuse").submit("Refuse", "reason", "blocked").has("Refused by support")
}
