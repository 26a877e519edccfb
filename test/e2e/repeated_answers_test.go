package e2e

import (
	"context"
	"fmt"
	"log/slog"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"google.golang.org/protobuf/proto"

	"cadastre/cluster"
	"cadastre/cluster/clusterpb"
	"cadastre/cluster/identity"
	"cadastre/fsm/fsmpb"
	"cadastre/internal/pause"
	"cadastre/registry"
)

const (
	// answerTimeout bounds one command with everything that is tried for it, an election among it.
	answerTimeout = 60 * time.Second
	// answerAttempt bounds one call of a node.
	answerAttempt = 5 * time.Second
)

// repeatedAnswers gives commands to whoever leads, as a node does for its clients, and asks again
// later with the same request ids: what was done or refused once has the same answer for ever
// after, whichever program leads then.
type repeatedAnswers struct {
	o     *offlineCluster
	peers []clusterpb.PeerClient
	asked []*fsmpb.Command
	first []*fsmpb.Result
	// forgotten is how many of the first commands are too old to be sent again.
	forgotten int
}

// newRepeatedAnswers speaks to the nodes with the certificate of the first.
func newRepeatedAnswers(t *testing.T, o *offlineCluster) *repeatedAnswers {
	t.Helper()
	creds, err := identity.LoadCredentials(identity.PathsIn(filepath.Join(filepath.Dir(o.node("n1").Config), "tls"), "n1"), slog.New(slog.DiscardHandler))
	if err != nil {
		t.Fatal(err)
	}
	r := &repeatedAnswers{o: o}
	for _, node := range o.info.Nodes {
		conn, err := cluster.Dial(creds, "", node.Admin)
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { _ = conn.Close() }) // nothing depends on it
		r.peers = append(r.peers, clusterpb.NewPeerClient(conn))
	}
	return r
}

// ask returns the leader's answer.
func (r *repeatedAnswers) ask(command *fsmpb.Command) *fsmpb.Result {
	r.o.t.Helper()
	ctx, cancel := context.WithTimeout(context.Background(), answerTimeout)
	defer cancel()
	var last any
	for {
		for _, peer := range r.peers {
			attempt, done := context.WithTimeout(ctx, answerAttempt)
			response, err := peer.Propose(attempt, &clusterpb.ProposeRequest{Commands: []*fsmpb.Command{command}})
			done()
			if result := response.GetOutcomes(); err == nil && len(result) == 1 && result[0].GetResult() != nil {
				return result[0].GetResult()
			}
			last = fmt.Sprint(response, err)
		}
		if pause.For(ctx, loadRetry) != nil {
			r.o.t.Fatalf("no leader answers %v: %v\n%s", command, last, r.o.readLogs())
		}
	}
}

// round sends the life of a domain, with every way to be refused that its registrars find, and keeps the answers.
func (r *repeatedAnswers) round(prefix string) {
	r.o.t.Helper()
	good, refused := commandsOf(prefix)
	for i, command := range append(good, refused...) {
		command.RequestId = &fsmpb.RequestID{OriginNode: "n1", BootEpoch: 1, Counter: uint64(len(r.asked) + 1)}
		result := r.ask(command)
		if code := registry.Code(result.GetCode()); code.IsSuccess() != (i < len(good)) {
			r.o.t.Errorf("%s: %v: %s %v", prefix, command, code, result.GetErrors())
		}
		r.asked, r.first = append(r.asked, command), append(r.first, result)
	}
}

// again sends the commands once more.
func (r *repeatedAnswers) again(when string) {
	r.o.t.Helper()
	for i := r.forgotten; i < len(r.asked); i++ {
		command := r.asked[i]
		if result := r.ask(command); !proto.Equal(result, r.first[i]) {
			r.o.t.Errorf("%s: %v was answered %v, now %v", when, command, r.first[i], result)
		}
	}
}

// names returns the domains that were registered and are there still.
func (r *repeatedAnswers) names() (names []string) {
	for i, command := range r.asked {
		if !registry.Code(r.first[i].GetCode()).IsSuccess() {
			continue
		}
		if create := command.GetDomainCreate(); create != nil {
			names = append(names, create.GetName())
		}
		if deletion := command.GetDomainDelete(); deletion != nil { // in its add grace period, so it is gone at once
			names = slices.DeleteFunc(names, func(name string) bool { return name == deletion.GetName() })
		}
	}
	return names
}

// commandsOf returns commands that succeed one after another, and then such as are refused.
func commandsOf(prefix string) (good, refused []*fsmpb.Command) {
	host, name := prefix+".host.invalid", prefix+".example"
	as := func(kind fsmpb.ActorKind, id string, command *fsmpb.Command) *fsmpb.Command {
		command.Actor, command.Cltrid = &fsmpb.Actor{Kind: kind, Id: id}, "upgrade-1"
		return command
	}
	a := func(command *fsmpb.Command) *fsmpb.Command {
		return as(fsmpb.ActorKind_ACTOR_KIND_REGISTRAR, "registrar-a", command)
	}
	b := func(command *fsmpb.Command) *fsmpb.Command {
		return as(fsmpb.ActorKind_ACTOR_KIND_REGISTRAR, "registrar-b", command)
	}
	operator := func(command *fsmpb.Command) *fsmpb.Command {
		return as(fsmpb.ActorKind_ACTOR_KIND_OPERATOR, "operator", command)
	}
	creates := 0
	create := func(domain *fsmpb.DomainCreate) *fsmpb.Command {
		creates++
		domain.Roid = fmt.Sprintf("%s%d", prefix, creates)
		return &fsmpb.Command{Body: &fsmpb.Command_DomainCreate{DomainCreate: domain}}
	}
	hostCreate := func() *fsmpb.Command {
		return &fsmpb.Command{Body: &fsmpb.Command_HostCreate{HostCreate: &fsmpb.HostCreate{Name: host, Roid: prefix + "H"}}}
	}
	remove := func(name string) *fsmpb.Command {
		return &fsmpb.Command{Body: &fsmpb.Command_DomainDelete{DomainDelete: &fsmpb.DomainDelete{Name: name}}}
	}
	renew := func(date string) *fsmpb.Command {
		return &fsmpb.Command{Body: &fsmpb.Command_DomainRenew{DomainRenew: &fsmpb.DomainRenew{Name: name, CurrentExpiryDate: date, PeriodYears: 1}}}
	}
	update := func(u *fsmpb.DomainUpdate) *fsmpb.Command {
		return &fsmpb.Command{Body: &fsmpb.Command_DomainUpdate{DomainUpdate: u}}
	}
	good = []*fsmpb.Command{
		a(hostCreate()),
		a(create(&fsmpb.DomainCreate{Name: name, NameServers: []string{host}})),
		a(create(&fsmpb.DomainCreate{Name: prefix + "-gone.example"})),
		a(remove(prefix + "-gone.example")),
		a(update(&fsmpb.DomainUpdate{Name: name, AddStatuses: []string{"clientHold"}})),
	}
	refused = []*fsmpb.Command{
		b(create(&fsmpb.DomainCreate{Name: name})),
		a(create(&fsmpb.DomainCreate{Name: prefix + "-1.example", NameServers: []string{"missing." + host}})),
		a(create(&fsmpb.DomainCreate{Name: prefix + "-2.example", Registrant: "nobody"})),
		a(create(&fsmpb.DomainCreate{Name: prefix + "-3.example", PeriodYears: 11})),
		a(create(&fsmpb.DomainCreate{Name: prefix + "-4.example", Fee: &fsmpb.Fee{AmountMinor: 1, Currency: "EUR"}})),
		a(create(&fsmpb.DomainCreate{Name: prefix + ".elsewhere"})),
		a(create(&fsmpb.DomainCreate{Name: "nic.example"})),
		b(hostCreate()),
		a(renew("2001-01-01")),
		b(renew("2001-01-01")),
		b(remove(name)),
		a(remove(prefix + "-gone.example")),
		a(update(&fsmpb.DomainUpdate{Name: name, AddStatuses: []string{"clientHold"}})),
		a(update(&fsmpb.DomainUpdate{Name: name, RemoveNameServers: []string{"missing." + host}})),
		b(update(&fsmpb.DomainUpdate{Name: name, AddStatuses: []string{"clientHold"}})),
		a(&fsmpb.Command{Body: &fsmpb.Command_HostDelete{HostDelete: &fsmpb.HostDelete{Name: host}}}),
		b(&fsmpb.Command{Body: &fsmpb.Command_DomainTransferRequest{DomainTransferRequest: &fsmpb.DomainTransferRequest{
			Name: name, AuthProof: &fsmpb.AuthProof{Salt: make([]byte, 16), Hash: make([]byte, 32)},
		}}}),
		a(&fsmpb.Command{Body: &fsmpb.Command_DomainTransferApprove{DomainTransferApprove: &fsmpb.DomainTransferApprove{Name: name}}}),
		a(&fsmpb.Command{Body: &fsmpb.Command_DomainRestoreRequest{DomainRestoreRequest: &fsmpb.DomainRestoreRequest{Name: name}}}),
		a(&fsmpb.Command{Body: &fsmpb.Command_ContactDelete{ContactDelete: &fsmpb.ContactDelete{Id: "nobody"}}}),
		a(&fsmpb.Command{Body: &fsmpb.Command_PollAck{PollAck: &fsmpb.PollAck{Sequence: 1 << 40}}}),
		operator(&fsmpb.Command{Body: &fsmpb.Command_RegistrarUpdate{RegistrarUpdate: &fsmpb.RegistrarUpdate{Id: "nobody", Name: proto.String("x")}}}),
		operator(&fsmpb.Command{Body: &fsmpb.Command_MaintenanceCancel{MaintenanceCancel: &fsmpb.MaintenanceCancel{Id: "NONE-REG"}}}),
		operator(&fsmpb.Command{Body: &fsmpb.Command_AllocationTokenRevoke{AllocationTokenRevoke: &fsmpb.AllocationTokenRevoke{TokenSha256: make([]byte, 32)}}}),
	}
	return good, refused
}
