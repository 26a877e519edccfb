package admin

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"testing"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/types/dynamicpb"

	"cadastre/cluster"
	"cadastre/cluster/calls"
	"cadastre/cluster/clusterpb"
	"cadastre/cluster/identity"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
	"cadastre/test/clustertest"
)

// listedRows is how many rows each table gets. With rows of 250 bytes that is more than a message.
const listedRows = 4400

// longName returns a name of some 250 bytes.
func longName(i int) registry.DomainName {
	label := strings.Repeat("x", 60)
	return registry.DomainName(fmt.Sprintf("n%05d%s.%s.%s.%s", i, label[:55], label, label, label))
}

// fillTables gives every table that a call lists more rows than fit a message.
func fillTables(t *testing.T, st *store.Store) {
	at := time.UnixMilli(1_000_000_000).UTC()
	large := &registry.TLD{Name: "example", ROID: "T-REG"}
	for i := range listedRows {
		large.Policy.ReservedLabels = append(large.Policy.ReservedLabels, string(longName(i)))
	}
	clustertest.Update(t, st, func(tx *store.Tx) {
		tx.SetFeatureLevel(registry.MaxFeatureLevel)
		tx.SetNow(at)
		tx.PutRegistrar(&registry.Registrar{ID: "reg-a", ROID: "R-REG", Currency: "EUR"})
		tx.PutHost(nil, &registry.Host{Provenance: registry.Provenance{ROID: "H-REG"}, Name: "ns.example.net"})
	})
	const rowsAtOnce = 100 // a scan passes all that its transaction has written to the table
	for first := 0; first < listedRows; first += rowsAtOnce {
		clustertest.Update(t, st, func(tx *store.Tx) { addRows(tx, at, first, first+rowsAtOnce) })
	}
	clustertest.Update(t, st, func(tx *store.Tx) { tx.PutTLD(large) })
}

func addRows(tx *store.Tx, at time.Time, first, end int) {
	text := strings.Repeat("r", 1000)
	for i := first; i < end; i++ {
		name, id := longName(i), fmt.Sprintf("id-%05d", i)
		sum := sha256.Sum256([]byte(id))
		tx.BeginCommand(uint32(i))
		tx.SetCause(store.Cause{ActorKind: 2, Actor: "alice", Reason: text[:300], At: at})
		tx.PutTLD(&registry.TLD{Name: name, ROID: registry.ROID("T" + id), Policy: registry.TLDPolicy{Escrow: []registry.EscrowRecipient{{To: "file:///deposits/"}}}})
		tx.PutRegistrar(&registry.Registrar{ID: registry.RegistrarID(id), ROID: registry.ROID("R" + id), Name: text[:250]})
		tx.PutDomain(nil, &registry.Domain{
			Provenance: registry.Provenance{ROID: registry.ROID("D" + id), Sponsor: "reg-a"}, Name: "a." + name, TLD: name, NameServers: []registry.DomainName{"ns.example.net"},
		})
		tx.PutCaseFile(&store.CaseFile{CaseFile: registry.CaseFile{ID: id, Reason: text[:250]}})
		tx.PutCaseName("id-00000", store.CaseName{Name: name})
		tx.PutPremiumName("example", &registry.PremiumName{Label: string(name)})
		tx.PutPerson(&registry.Person{Name: id, Registrar: "reg-a", OpenID: registry.OpenIDRequester{Issuer: "https://id.example", Subject: text[:250]}})
		tx.PutRevocation(string(name), sum[:], at)
		tx.PutDisclosureGrant(&registry.DisclosureGrant{ID: id, Purpose: text[:250], CertificateSHA256: sum[:]})
		tx.PutMaintenance(nil, &registry.Maintenance{ID: id, ROID: registry.ROID(id), Detail: text[:250], StartsAt: at, EndsAt: at})
		tx.PutMaintenance(nil, &registry.Maintenance{ID: "often", ROID: "often", Detail: text[:250], StartsAt: at, EndsAt: at})
		tx.PutAllocationToken(&registry.AllocationToken{SHA256: sum[:], Name: name})
		tx.PostLedger(store.LedgerRow{Kind: store.LedgerCreate, From: store.RegistrarAccount("reg-a"), To: store.AccountRevenue, Currency: "EUR", Object: string(name), At: at})
		tx.AddProposal(&registry.Proposal{Group: registry.ApproveNames, State: registry.ProposalWaits, Author: "bob", Reason: text[:250], At: at}, listedRows)
		tx.PutPortalRequest(nil, &registry.PortalRequest{ID: id[len(id)-5:] + "AAAAA", State: registry.RequestWaiting, Name: name, DecidedBy: text[:250], CreatedAt: at})
		tx.PutDataRequest(nil, &registry.DataRequest{ID: id, Purpose: text[:250], ReceivedAt: at})
		tx.BeginErasure(&registry.Erasure{ROID: registry.ROID("C" + id), At: at}, text[:250])
		tx.PutLogins(&registry.Logins{Name: id, APITokens: []registry.APIToken{{SHA256: sum[:], Label: text[:250], ExpiresAt: at.AddDate(100, 0, 0)}}})
		tx.PutWebhook(&registry.Webhook{Name: id, URL: "https://hooks.example/" + text[:250]})
		tx.PutPlan(&store.Plan{Number: uint64(i + 1), State: registry.PlanDone, Author: text[:250], CreatedAt: at.AddDate(100, 0, 0)})
		if i < 500 { // long rows, of which a fixed number does not fit
			tx.AddDisclosure(&registry.Disclosure{At: at, GrantID: id, Requester: text, Purpose: text, QueryPurpose: text})
			tx.PutApplication(&registry.Application{ID: "A" + id, Domain: registry.Domain{Name: name}, Codes: slices.Repeat([]registry.LaunchCode{{Code: text}}, 6)})
			tx.AddNote(&registry.Note{Name: "example", By: "alice", At: at, Text: strings.Repeat(text, 3)})
		}
		tx.Keep()
	}
}

// list is a request, and how many rows its answer has.
type list struct {
	request proto.Message
	field   protoreflect.Name
	rows    int
	// isPaged allows an answer that fits a message, because it is one page.
	isPaged bool
}

// filledLists are the calls that fillTables gives rows for.
func filledLists() map[protoreflect.Name]list {
	preview := &clusterpb.PlanPreviewRequest{Action: &fsmpb.PlanAction{Body: &fsmpb.PlanAction_DomainLock{DomainLock: &fsmpb.DomainLock{}}}}
	for i := range 3900 { // the request fits a message, and the answer does not
		preview.Names = append(preview.Names, string(longName(i)))
	}
	return map[protoreflect.Name]list{
		"PlanPreview":      {request: preview, field: "rows", rows: len(preview.Names)},
		"Plans":            {request: &clusterpb.PlansRequest{}, field: "plans", rows: listedRows},
		"APITokens":        {request: &clusterpb.APITokensRequest{}, field: "tokens", rows: listedRows},
		"Secrets":          {request: &clusterpb.SecretsRequest{}, field: "secrets", rows: listedRows},
		"Webhooks":         {request: &clusterpb.WebhooksRequest{All: true}, field: "webhooks", rows: listedRows},
		"AllocationTokens": {request: &clusterpb.AllocationTokensRequest{}, field: "tokens", rows: listedRows},
		"Applications":     {request: &clusterpb.ApplicationsRequest{}, field: "applications", rows: 500},
		"Audit":            {request: &clusterpb.AuditRequest{Limit: listedRows}, field: "changes", rows: listedRows},
		"CaseNames":        {request: &clusterpb.CaseNamesRequest{Id: "id-00000"}, field: "names", rows: caseNamesPage, isPaged: true},
		"CountDomains":     {request: &clusterpb.CountDomainsRequest{}, field: "counts", rows: 2 * listedRows}, // any status, and ok
		"DataRequests":     {request: &clusterpb.DataRequestsRequest{}, field: "requests", rows: listedRows},
		"PortalRequests":   {request: &clusterpb.PortalRequestsRequest{}, field: "requests", rows: listedRows},
		"Erasures":         {request: &clusterpb.ErasuresRequest{}, field: "erasures", rows: listedRows},
		"DisclosureGrants": {request: &clusterpb.DisclosureGrantsRequest{}, field: "grants", rows: listedRows},
		"Disclosures":      {request: &clusterpb.DisclosuresRequest{}, field: "entries", rows: disclosuresPerPage},
		"EscrowStatus":     {request: &clusterpb.EscrowStatusRequest{}, field: "recipients", rows: listedRows},
		"GetTLD":           {request: &clusterpb.GetTLDRequest{Name: "example"}},
		"History":          {request: &clusterpb.HistoryRequest{Name: "example"}, field: "versions", rows: 1 + 500},
		"HostUsers":        {request: &clusterpb.HostUsersRequest{Name: "ns.example.net"}, field: "users", rows: rowsPerPage, isPaged: true},
		"Ledger":           {request: &clusterpb.LedgerRequest{RegistrarId: "reg-a"}, field: "entries", rows: listedRows},
		"ListCases":        {request: &clusterpb.ListCasesRequest{}, field: "cases", rows: listedRows},
		"ListLabels":       {request: &clusterpb.ListLabelsRequest{Tld: "example"}, field: "names", rows: rowsPerPage, isPaged: true},
		"ListObjects":      {request: &clusterpb.ListObjectsRequest{Kind: uint32(registry.KindDomain)}, field: "objects", rows: listedRows},
		"ListPeople":       {request: &clusterpb.ListPeopleRequest{}, field: "people", rows: listedRows},
		"ListProposals":    {request: &clusterpb.ListProposalsRequest{}, field: "proposals", rows: listedRows},
		"ListRegistrars":   {request: &clusterpb.ListRegistrarsRequest{}, field: "registrars", rows: listedRows + 1},
		"ListRevoked":      {request: &clusterpb.ListRevokedRequest{}, field: "revoked", rows: listedRows},
		"ListTLDs":         {request: &clusterpb.ListTLDsRequest{}, field: "tlds", rows: listedRows + 1},
		"MaintenanceList":  {request: &clusterpb.MaintenanceListRequest{}, field: "maintenances", rows: listedRows + 1},
		"MaintenanceShow":  {request: &clusterpb.MaintenanceShowRequest{Id: "often"}, field: "versions", rows: listedRows},
		"Overview":         {request: &clusterpb.OverviewRequest{}, field: "zones", rows: listedRows + 1},
		"ZoneStatus":       {request: &clusterpb.ZoneStatusRequest{}, field: "zones", rows: listedRows + 1},
	}
}

// smallLists are the calls whose answers have rows and are not sent in parts, with what keeps those
// small. A bound on the number of rows is not enough where users choose their texts.
func smallLists() map[protoreflect.Name]string {
	const perNode, oneCommand, oneZone = "a row for each node", "the result of one command", "the keys of one zone"
	return map[protoreflect.Name]string{
		"Members": perNode, "Features": perNode, "Trust": perNode, "FindPeers": perNode,
		"Execute": oneCommand, "CreateToken": oneCommand, "DecideProposal": oneCommand, "SetWebhook": oneCommand,
		"KeyRoll": oneZone, "KeyImport": oneZone,
		"ZoneImport":   "a result for each command of the request",
		"EscrowWrite":  "a count for each kind of object",
		"Check":        "nothing; TestCheckSendsAnyNumberOfProblems has a state of its own",
		"ExportTables": "nothing; it sends files in chunks of a bounded size",
		"OutboxStatus": "a row for webhooks and one for mail",
	}
}

func adminMethods() (all []protoreflect.MethodDescriptor) {
	methods := (&clusterpb.CheckRequest{}).ProtoReflect().Descriptor().ParentFile().Services().ByName("Admin").Methods()
	for i := range methods.Len() {
		all = append(all, methods.Get(i))
	}
	return all
}

// hasRows reports whether a message, or one inside it, has a list or a map of messages.
func hasRows(m protoreflect.MessageDescriptor) bool {
	for i := range m.Fields().Len() {
		if f := m.Fields().Get(i); f.Message() != nil && (f.Cardinality() == protoreflect.Repeated || hasRows(f.Message())) {
			return true
		}
	}
	return false
}

func TestEveryCallWithRowsIsKnown(t *testing.T) {
	for _, m := range adminMethods() {
		_, isFilled := filledLists()[m.Name()]
		_, isSmall := smallLists()[m.Name()]
		isInParts := calls.Of(fmt.Sprintf("/%s/%s", m.Parent().FullName(), m.Name())).InParts
		if hasRows(m.Output()) && !isFilled && !isSmall && !isInParts {
			t.Errorf("%s answers with rows: set InParts in its row in cluster/calls, or say in smallLists what bounds them", m.Name())
		}
	}
}

// answersOf makes a call and returns all its messages.
func answersOf(t *testing.T, conn *grpc.ClientConn, m protoreflect.MethodDescriptor, request proto.Message) (answers []*dynamicpb.Message, err error) {
	method := fmt.Sprintf("/%s/%s", m.Parent().FullName(), m.Name())
	if !m.IsStreamingServer() {
		answer := dynamicpb.NewMessage(m.Output())
		return append(answers, answer), conn.Invoke(t.Context(), method, request, answer)
	}
	stream, err := conn.NewStream(t.Context(), &grpc.StreamDesc{ServerStreams: true}, method)
	if err != nil {
		return nil, err
	}
	if err := errors.Join(stream.SendMsg(request), stream.CloseSend()); err != nil {
		return nil, err
	}
	for {
		answer := dynamicpb.NewMessage(m.Output())
		if err := stream.RecvMsg(answer); errors.Is(err, io.EOF) {
			return answers, nil
		} else if err != nil {
			return nil, err
		}
		answers = append(answers, answer)
	}
}

func dialAs(t *testing.T, c *servingCluster, kind identity.Kind, name string) *grpc.ClientConn {
	t.Helper()
	conn, err := cluster.Dial(clustertest.Credentials(t, c.ca, kind, name), "n1", c.nodes["n1"].address)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = conn.Close() })
	return conn
}

func TestStoryNoListHasToFitOneMessage(t *testing.T) {
	c := startServing(t, "n1", "n1")
	defer clustertest.Background(t, "surveys", func(ctx context.Context) error { return c.nodes["n1"].service.RunSurveys(ctx, false) })()
	fillTables(t, c.nodes["n1"].store)
	conn := dialAs(t, c, identity.KindOperator, "alice")
	for _, m := range adminMethods() {
		want, isFilled := filledLists()[m.Name()]
		if !isFilled {
			continue
		}
		answers, err := answersOf(t, conn, m, want.request)
		if err != nil {
			t.Errorf("%s: %v", m.Name(), err)
			continue
		}
		var bytes, rows int
		for _, answer := range answers {
			if bytes += proto.Size(answer); want.field != "" {
				rows += answer.Get(m.Output().Fields().ByName(want.field)).List().Len()
			}
		}
		if rows != want.rows || (bytes <= cluster.MaxMessageBytes && !want.isPaged) {
			t.Errorf("%s: %d rows in %d bytes, want %d rows in more than one message", m.Name(), rows, bytes, want.rows)
		}
	}
}

func TestAnswersInPartsKeepToRoles(t *testing.T) {
	c := startServing(t, "n1", "n1")
	clustertest.Update(t, c.nodes["n1"].store, func(tx *store.Tx) {
		tx.SetFeatureLevel(registry.MaxFeatureLevel)
		tx.PutTLD(&registry.TLD{Name: "brand", ROID: "T1-REG"})
		tx.PutTLD(&registry.TLD{Name: "example", ROID: "T2-REG"})
		tx.PutPerson(&registry.Person{Name: "root", Roles: []registry.PersonRole{registry.KeeperRole}})
		tx.PutPerson(&registry.Person{Name: "customer", Roles: []registry.PersonRole{registry.SupportRole}, TLDs: []registry.DomainName{"brand"}})
	})
	customer := clusterpb.NewAdminClient(dialAs(t, c, identity.KindOperator, "customer"))
	if tlds, err := customer.ListTLDs(clustertest.Context(t), &clusterpb.ListTLDsRequest{}); err != nil || len(tlds.GetTlds()) != 1 {
		t.Errorf("staff of one TLD sees %v, %v", tlds, err)
	}
	if _, err := customer.GetTLD(clustertest.Context(t), &clusterpb.GetTLDRequest{Name: "example"}); !errors.Is(clusterpb.ErrorFromStatus(err), registry.CodeAuthorization) {
		t.Errorf("staff of one TLD asks for another: %v", err)
	}
	stranger := clusterpb.NewAdminClient(dialAs(t, c, identity.KindRequester, "nobody"))
	if _, err := stranger.CountDomains(clustertest.Context(t), &clusterpb.CountDomainsRequest{}); !errors.Is(clusterpb.ErrorFromStatus(err), registry.CodeAuthorization) {
		t.Errorf("a certificate of nobody counts domains: %v", err)
	}
	keeper := clusterpb.NewAdminClient(dialAs(t, c, identity.KindOperator, "root"))
	stream, err := keeper.InParts(clustertest.Context(t), &clusterpb.InPartsRequest{Method: clusterpb.Admin_CreateToken_FullMethodName})
	if err == nil {
		_, err = stream.Recv()
	}
	if status.Code(err) != codes.Unimplemented {
		t.Errorf("a call that changes something is made in parts: %v", err)
	}
}

func TestCheckSendsAnyNumberOfProblems(t *testing.T) {
	c := startServing(t, "n1", "n1")
	clustertest.Update(t, c.nodes["n1"].store, func(tx *store.Tx) {
		for i := range listedRows { // hosts of a registrar that does not exist
			tx.PutHost(nil, &registry.Host{Provenance: registry.Provenance{ROID: registry.ROID(fmt.Sprint("H", i)), Sponsor: "gone"}, Name: longName(i)})
			tx.Keep()
		}
	})
	stream, err := c.dial(t, "n1").Check(clustertest.Context(t), &clusterpb.CheckRequest{})
	if err != nil {
		t.Fatal(err)
	}
	var problems, bytes int
	for done := false; !done; {
		chunk, err := stream.Recv()
		if err != nil {
			t.Fatal(err)
		}
		problems, bytes, done = problems+len(chunk.GetProblems()), bytes+proto.Size(chunk), chunk.GetDone()
	}
	if problems != listedRows || bytes <= cluster.MaxMessageBytes {
		t.Errorf("%d problems in %d bytes, want %d in more than one message", problems, bytes, listedRows)
	}
}
