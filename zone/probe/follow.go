package probe

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net/netip"
	"sync"
	"time"

	"github.com/miekg/dns"

	"cadastre/fsm"
	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	"cadastre/internal/panics"
	"cadastre/registry"
	"cadastre/registry/policy"
	"cadastre/store"
	"cadastre/zone"
)

// followActor is who the history names as the author of automatic changes.
const followActor = "automation"

// Follower is the job that updates a domain's DS records and name servers to what the domain's own
// zone asks for, with CDS, CDNSKEY and CSYNC records. All its fields are required.
type Follower struct {
	NodeID   string
	Client   *Client
	State    State
	Proposer Proposer
	Log      *slog.Logger
	Panics   *panics.Guard
}

// Plan implements Job.
func (f *Follower) Plan(tx *store.ReadTx, v *Visit) func(context.Context) {
	sponsor, _ := tx.Registrar(v.Domain.Sponsor)
	followsDS := policy.CheckFollowDS(v.TLD, sponsor, v.Domain) == nil
	followsServers := policy.CheckFollowServers(tx.FeatureLevel(), v.TLD, sponsor, v.Domain) == nil
	if (!followsDS && !followsServers) || core.CheckMayFollowNow(tx, v.Domain) != nil {
		return nil
	}
	c := &child{Session: f.Client.Session(v.TLD, registry.Routine), Delegation: zone.DelegationOf(tx, v.Domain)}
	if v.IsRequested {
		c.urgency = registry.Urgent
		c.isNotified = true
	}
	digest := v.Domain.DelegationDigest()
	return func(ctx context.Context) {
		c.now = time.Now()
		if followsDS {
			if wish, err := c.wishedDS(ctx); err != nil {
				f.logRefusal(c.Name, "CDS", err)
			} else if wish != nil && f.propose(ctx, c.Name, "CDS", c.dsCommand(wish, f.NodeID, digest)) {
				return // the name servers have their turn with the next visit, under the new DS records
			}
		}
		if followsServers {
			if wish, err := c.wishedServers(ctx, f.State); err != nil {
				f.logRefusal(c.Name, "CSYNC", err)
			} else if wish != nil {
				f.propose(ctx, c.Name, "CSYNC", c.serversCommand(wish, f.NodeID, digest))
			}
		}
	}
}

func fromAutomation(command *fsmpb.Command) *fsmpb.Command {
	command.Actor = &fsmpb.Actor{Kind: fsmpb.ActorKind_ACTOR_KIND_SYSTEM, Id: followActor}
	return command
}

// propose commits a command, and reports whether it was done.
func (f *Follower) propose(ctx context.Context, name registry.DomainName, about string, command *fsmpb.Command) bool {
	result, err := f.Proposer.Propose(ctx, fromAutomation(command))
	if err == nil {
		err = fsm.ResultError(result)
	}
	if err != nil {
		f.logRefusal(name, about, err)
		return false
	}
	f.Log.Info("a delegation was changed automatically", "domain", name, "reason", command.GetReason())
	return true
}

func (f *Follower) logRefusal(name registry.DomainName, about string, why error) {
	f.Log.Info("a delegation does not follow its zone", "domain", name, "records", about, "reason", why)
}

// child queries the child zone, that is a domain's own zone, during one visit or test.
type child struct {
	*Session
	*registry.Delegation
	now time.Time
}

// server is one address of a name server.
type server struct {
	name registry.DomainName
	addr netip.Addr
}

func (s server) String() string { return fmt.Sprintf("%s (%s)", s.name, s.addr) }

// answer returns the authoritative answer of a server, with or without records.
func (c *child) answer(ctx context.Context, at server, name registry.DomainName, rrtype uint16) (*dns.Msg, error) {
	answer, err := c.Ask(ctx, at.addr, string(name), rrtype)
	switch {
	case err != nil:
		return nil, fmt.Errorf("no answer for %s: %w", dns.Type(rrtype), err)
	case answer.Rcode != dns.RcodeSuccess:
		return nil, fmt.Errorf("the answer for %s of %s is %s", dns.Type(rrtype), name, rcodeText(answer))
	case !answer.Authoritative:
		return nil, fmt.Errorf("the answer for %s of %s is not authoritative", dns.Type(rrtype), name)
	}
	return answer, nil
}

// glance asks one server after the other until one answers for all the types. Nearly every zone
// asks for no change, and one server that says so is enough, because a change needs the agreement
// of all servers (RFC 9975).
func (c *child) glance(ctx context.Context, rrtypes ...uint16) (answers []*dns.Msg) {
	for _, host := range c.Servers {
		addresses, _ := c.Addresses(ctx, host) // the weekly test reports such faults
		for _, addr := range addresses[:min(len(addresses), 2)] {
			answers = nil
			for _, rrtype := range rrtypes {
				answer, err := c.answer(ctx, server{host.Name, addr}, c.Name, rrtype)
				if err != nil {
					break
				}
				if answers = append(answers, answer); len(answers) == len(rrtypes) {
					return answers
				}
			}
		}
	}
	return nil
}

// reply is the value that one server has given, or the error that says why there is none.
type reply[T any] struct {
	from  server
	value T
	err   error
}

// askEach calls ask for every address of every name server at once. It leaves out the IPv6
// addresses that this node cannot reach, unless a name server has no others.
func askEach[T any](ctx context.Context, c *child, ask func(at server) (T, error)) []reply[T] {
	var all []reply[T]
	for _, host := range c.Servers {
		addresses, err := c.Addresses(ctx, host)
		if err == nil && len(addresses) > maxAddresses {
			err = fmt.Errorf("it has more than %d addresses", maxAddresses)
		}
		if err != nil {
			all = append(all, reply[T]{from: server{name: host.Name}, err: err})
			continue
		}
		for _, addr := range addresses {
			all = append(all, reply[T]{from: server{host.Name, addr}})
		}
	}
	var work sync.WaitGroup
	for i := range all {
		if r := &all[i]; r.err == nil {
			work.Go(func() {
				defer panics.Return(&r.err) // answers come from untrusted servers
				r.value, r.err = ask(r.from)
			})
		}
	}
	work.Wait()
	isReached := map[registry.DomainName]bool{}
	for _, r := range all {
		isReached[r.from.name] = isReached[r.from.name] || !errors.Is(r.err, ErrNoIPv6)
	}
	var replies []reply[T]
	for _, r := range all {
		if !errors.Is(r.err, ErrNoIPv6) || !isReached[r.from.name] {
			replies = append(replies, r)
		}
	}
	return replies
}

// wish is the change that a server's records ask the registry to make.
type wish interface {
	// text returns a string that is the same for servers that agree.
	text() string
}

// agreed returns the replies' wishes if every server has answered, and all ask for the same.
func agreed[T wish](replies []reply[T]) ([]T, error) {
	var wishes []T
	for _, r := range replies {
		switch {
		case r.err != nil && !r.from.addr.IsValid():
			return nil, fmt.Errorf("%s: %w", r.from.name, r.err)
		case r.err != nil:
			return nil, fmt.Errorf("%s: %w", r.from, r.err)
		case r.value.text() != replies[0].value.text():
			return nil, fmt.Errorf("%s and %s ask for different things", replies[0].from, r.from)
		}
		wishes = append(wishes, r.value)
	}
	if len(wishes) == 0 {
		return nil, errors.New("there is no name server to ask")
	}
	return wishes, nil
}

// signedZone is the apex of a zone as one server has it.
type signedZone struct {
	name         registry.DomainName
	dnskey, soa  *dns.Msg
	verifiableAt time.Time
}

func (c *child) signedZone(ctx context.Context, at server) (z *signedZone, err error) {
	z = &signedZone{name: c.Name, verifiableAt: c.now}
	if z.soa, err = c.answer(ctx, at, c.Name, dns.TypeSOA); err != nil {
		return nil, err
	}
	z.dnskey, err = c.answer(ctx, at, c.Name, dns.TypeDNSKEY)
	return z, err
}

// trusted returns the zone's keys if a validator would accept the zone under the DS records. With
// isStrict, every algorithm of the DS records must be in use, as the strictest validators require.
func (z *signedZone) trusted(ds []registry.DelegationSigner, isStrict bool) (Keys, error) {
	keys, findings := TrustKeys(z.name, z.dnskey, ds, z.verifiableAt)
	for _, f := range findings {
		if isStrict || f.Fault != registry.FaultUnusedAlgorithm {
			return nil, errors.New(f.String())
		}
	}
	if f := keys.Verify(z.soa, string(z.name), dns.TypeSOA, z.verifiableAt); f != nil {
		return nil, errors.New(f.String())
	}
	return keys, nil
}

// signedAt verifies a set of records, and returns the inception of the newest valid signature. A
// signature over a wildcard does not count, because nothing proves that the name has no records of
// its own.
func (k Keys) signedAt(records []dns.RR, signatures []*dns.RRSIG, now time.Time) (newest time.Time, isValid bool) {
	for _, sig := range signatures[:min(len(signatures), maxVerifications)] {
		if int(sig.Labels) != dns.CountLabel(sig.Hdr.Name) || k.verify(records, []*dns.RRSIG{sig}, now) != nil {
			continue
		}
		inception := time.Unix(now.Unix()+int64(int32(sig.Inception-uint32(now.Unix()))), 0) // RFC 4034 section 3.1.5
		isValid = true
		if inception.After(newest) {
			newest = inception
		}
	}
	return newest, isValid
}
