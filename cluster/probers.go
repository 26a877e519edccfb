package cluster

import (
	"context"
	"math"
	"net/netip"
	"slices"
	"sync"
	"time"

	"cadastre/cluster/clusterpb"
	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

const (
	// rollCallTimeout bounds the wait for a node to say whether it has a prober. The time for the
	// link is added to it.
	rollCallTimeout = 2 * time.Second
	// noProberCacheTime is for how long commands do not ask again after no node had a prober.
	noProberCacheTime = 5 * time.Second
	// returnMargin is the part of a caller's time that is kept back so that another node's answer
	// arrives in time. The round trip to that node is kept back too.
	returnMargin = 400 * time.Millisecond
	// maxProbedServers and maxProbedRecords bound the name servers and DS records of a delegation
	// to test. No TLD allows more.
	maxProbedServers = 13
	maxProbedRecords = 16
)

// Prober asks name servers from this node.
type Prober interface {
	Test(ctx context.Context, d *registry.Delegation, urgency registry.Urgency) (*registry.DelegationTest, error)
	// Request has the periodic work for a domain done now, and reports whether there was room for it.
	Request(name registry.DomainName) bool
}

// Probers reaches the nodes that have a prober, so that any node can have a delegation tested.
type Probers struct {
	NodeID string
	Store  *store.Store
	Peers  *Peers
	// Local is nil if this node has no prober.
	Local Prober

	mu sync.Mutex
	// nearest is the other node with a prober that answered first in the last roll call. noneAt is
	// when a roll call last found no prober.
	nearest string
	noneAt  time.Time
}

func errNoProber() error {
	return Refuse(registry.CodeStatusProhibits, "prober", "",
		`no running node has a prober: set "resolver" under [prober] in the configuration of a node, and restart it`)
}

// Live returns the nodes that have a prober and answer now, by id.
func (p *Probers) Live(ctx context.Context) []string {
	var live []string
	if p.Local != nil {
		live = append(live, p.NodeID)
	}
	p.rollCall(ctx, func(id string) bool {
		live = append(live, id)
		return true
	})
	slices.Sort(live)
	return live
}

// rollCall calls found for each other node that has a prober, as they answer, until it returns false.
func (p *Probers) rollCall(ctx context.Context, found func(id string) bool) {
	var others []registry.Node
	_ = p.Store.View(func(tx *store.ReadTx) error { // it fails while the state is replaced
		others = slices.DeleteFunc(tx.Nodes(), func(n registry.Node) bool { return n.ID == p.NodeID })
		return nil
	})
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	answers := make(chan string, len(others))
	for _, node := range others {
		go func() {
			ctx, cancel := p.Peers.withTimeout(ctx, rollCallTimeout, node.ID)
			defer cancel()
			if answer, _ := p.call(ctx, node.ID, &clusterpb.ProbeRequest{}); !answer.GetHasProber() {
				node.ID = ""
			}
			answers <- node.ID
		}()
	}
	for range others {
		if id := <-answers; id != "" && !found(id) {
			return
		}
	}
}

func (p *Probers) call(ctx context.Context, nodeID string, req *clusterpb.ProbeRequest) (*clusterpb.ProbeResponse, error) {
	client, err := p.Peers.Client(ctx, nodeID)
	if err != nil {
		return nil, err
	}
	return client.Probe(ctx, req)
}

// onAny calls do with the id of this node if it has a prober, and otherwise with the nearest node
// that has one. If that call fails, it looks for another node, once.
func (p *Probers) onAny(ctx context.Context, do func(nodeID string) error) error {
	if p.Local != nil {
		return do(p.NodeID)
	}
	p.mu.Lock()
	nearest := p.nearest
	noneAt := p.noneAt
	p.mu.Unlock()
	if nearest != "" && do(nearest) == nil {
		return nil
	}
	if time.Since(noneAt) < noProberCacheTime {
		return errNoProber()
	}
	nearest = ""
	p.rollCall(ctx, func(id string) bool {
		nearest = id
		return false
	})
	p.mu.Lock()
	p.nearest = nearest
	if nearest == "" && ctx.Err() == nil {
		p.noneAt = time.Now()
	}
	p.mu.Unlock()
	if nearest == "" {
		return errNoProber()
	}
	return do(nearest)
}

// Test has a delegation tested urgently, for a caller who waits. Whatever is not done when ctx ends
// is reported as not tested.
func (p *Probers) Test(ctx context.Context, d *registry.Delegation) (test *registry.DelegationTest, err error) {
	err = p.onAny(ctx, func(nodeID string) (err error) {
		test, err = p.TestOn(ctx, nodeID, d, registry.Urgent)
		return err
	})
	return test, err
}

// TestOn has one node test a delegation.
func (p *Probers) TestOn(ctx context.Context, nodeID string, d *registry.Delegation, urgency registry.Urgency) (*registry.DelegationTest, error) {
	if nodeID == p.NodeID && p.Local != nil {
		return p.Local.Test(ctx, d, urgency)
	}
	req := &clusterpb.ProbeRequest{Delegation: DelegationToProto(d), Urgency: uint32(urgency), AskedBy: string(d.AskedBy)}
	if deadline, has := ctx.Deadline(); has {
		req.TimeoutMs = max(1, (time.Until(deadline) - returnMargin - p.Peers.links.to(nodeID)).Milliseconds())
	}
	answer, err := p.call(ctx, nodeID, req)
	if err != nil {
		return nil, err
	}
	if !answer.GetHasProber() {
		return nil, errNoProber()
	}
	return testFromProto(answer.GetTest()), nil
}

// Request has some node do the periodic work for a domain now. It does not wait for the work.
func (p *Probers) Request(ctx context.Context, name registry.DomainName) error {
	return p.onAny(ctx, func(nodeID string) (err error) {
		req := &clusterpb.ProbeRequest{Visit: string(name)}
		var answer *clusterpb.ProbeResponse
		if nodeID == p.NodeID {
			answer, err = p.answer(ctx, req)
		} else {
			answer, err = p.call(ctx, nodeID, req)
		}
		if err == nil && !answer.GetHasProber() {
			return errNoProber()
		}
		return err
	})
}

// Probe does what another node asks of this one's prober.
func (s *peerService) Probe(ctx context.Context, req *clusterpb.ProbeRequest) (*clusterpb.ProbeResponse, error) {
	if s.probers == nil {
		return &clusterpb.ProbeResponse{}, nil
	}
	return s.probers.answer(ctx, req)
}

func (p *Probers) answer(ctx context.Context, req *clusterpb.ProbeRequest) (*clusterpb.ProbeResponse, error) {
	out := &clusterpb.ProbeResponse{HasProber: p.Local != nil}
	if p.Local == nil {
		return out, nil
	}
	if name := req.GetVisit(); name != "" && !p.Local.Request(registry.DomainName(name)) {
		return nil, Refuse(registry.CodeUnavailable, "name", name, "too many names wait for the prober")
	}
	if req.GetDelegation() == nil {
		return out, nil
	}
	d, err := DelegationFromProto(req.GetDelegation())
	if err != nil {
		return nil, err
	}
	d.AskedBy = registry.RegistrarID(req.GetAskedBy())
	if ms := req.GetTimeoutMs(); ms > 0 {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, time.Duration(ms)*time.Millisecond)
		defer cancel()
	}
	test, err := p.Local.Test(ctx, d, registry.Urgency(min(req.GetUrgency(), uint32(registry.Urgent))))
	if err != nil {
		return nil, err
	}
	out.Test = TestToProto(test)
	return out, nil
}

// DelegationToProto converts a delegation to its gRPC message.
func DelegationToProto(d *registry.Delegation) *clusterpb.Delegation {
	out := &clusterpb.Delegation{Name: string(d.Name)}
	for _, s := range d.Servers {
		out.Servers = append(out.Servers, &fsmpb.HostAttribute{Name: string(s.Name), Addresses: core.AddressesToProto(s.Addresses)})
	}
	for _, ds := range d.DS {
		out.Ds = append(out.Ds,
			&fsmpb.DelegationSigner{KeyTag: uint32(ds.KeyTag), Algorithm: uint32(ds.Algorithm), DigestType: uint32(ds.DigestType), Digest: ds.Digest})
	}
	return out
}

// DelegationFromProto is the inverse of DelegationToProto. It refuses what no TLD could publish.
func DelegationFromProto(d *clusterpb.Delegation) (*registry.Delegation, error) {
	name, err := registry.ParseDomainName(d.GetName())
	if err != nil {
		return nil, err
	}
	if len(d.GetServers()) > maxProbedServers || len(d.GetDs()) > maxProbedRecords {
		return nil, Refuse(registry.CodeParameterPolicy, "name", d.GetName(), "a delegation has at most 13 name servers and 16 DS records")
	}
	out := &registry.Delegation{Name: name}
	for _, s := range d.GetServers() {
		server := registry.HostAttribute{}
		if server.Name, err = registry.ParseDomainName(s.GetName()); err != nil {
			return nil, err
		}
		for _, bytes := range s.GetAddresses() {
			addr, isAddress := netip.AddrFromSlice(bytes)
			if !isAddress {
				return nil, Refuse(registry.CodeParameterSyntax, "addr", s.GetName(), "an address has 4 or 16 bytes")
			}
			server.Addresses = append(server.Addresses, addr)
		}
		out.Servers = append(out.Servers, server)
	}
	for _, ds := range d.GetDs() {
		if ds.GetKeyTag() > math.MaxUint16 || max(ds.GetAlgorithm(), ds.GetDigestType()) > math.MaxUint8 {
			return nil, Refuse(registry.CodeParameterSyntax, "ds", "", "a key tag is at most 65535, and an algorithm or digest type at most 255")
		}
		out.DS = append(out.DS,
			registry.DelegationSigner{
				KeyTag: uint16(ds.GetKeyTag()), Algorithm: uint8(ds.GetAlgorithm()), DigestType: uint8(ds.GetDigestType()), Digest: ds.GetDigest(),
			})
	}
	return out, nil
}

// TestToProto converts the result of a test to its gRPC message.
func TestToProto(t *registry.DelegationTest) *clusterpb.DelegationTest {
	out := &clusterpb.DelegationTest{Node: t.Node, Findings: core.FindingsToProto(t.Findings)}
	for _, a := range t.Answers {
		out.Answers = append(out.Answers,
			&clusterpb.ServerAnswer{Server: string(a.Server), Address: a.Address.String(), Serial: a.Serial, TookMs: a.Took.Milliseconds()})
	}
	return out
}

func testFromProto(t *clusterpb.DelegationTest) *registry.DelegationTest {
	out := &registry.DelegationTest{Node: t.GetNode(), Findings: core.FindingsFromProto(t.GetFindings())}
	for _, a := range t.GetAnswers() {
		address, _ := netip.ParseAddr(a.GetAddress()) // as TestToProto wrote it
		out.Answers = append(out.Answers, registry.ServerAnswer{
			Server: registry.DomainName(a.GetServer()), Address: address, Serial: a.GetSerial(), Took: time.Duration(a.GetTookMs()) * time.Millisecond,
		})
	}
	return out
}
