package simulation_test

import (
	"reflect"
	"slices"
	"time"

	"google.golang.org/protobuf/proto"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

// automation: a name follows its zone only where the policy, its registrar and its state allow that,
// and a rollback brings back exactly what it had.
const automation invariant = "automation"

func followGenerators() []generator {
	return []generator{
		{"ds_follow", "probes", 8, byCluster(), (*dice).dsFollow},
		{"ds_rollback", "probes", 1, byCluster(), func(g *dice) proto.Message {
			d := find(g, g.domains.rows, func(d *registry.Domain) bool { return !d.AutomaticDSAt.IsZero() })
			if d == nil {
				return nil
			}
			return &fsmpb.DSRollback{Name: string(d.Name), Digest: d.DelegationDigest()}
		}},
		{"servers_follow", "probes", 4, byCluster(), (*dice).serversFollow},
		{"registrar_update", "probes", 1, byStaff(registry.PolicyRole), func(g *dice) proto.Message {
			if g.level < registry.LevelDelegationChecks {
				return nil
			}
			return &fsmpb.RegistrarUpdate{Id: string(g.by), NoAutomation: new(g.oneIn(4))}
		}},
	}
}

// dsFollow is mostly about a name that may follow its zone. Now and then it is undone at once, or
// other name servers follow.
func (g *dice) dsFollow() proto.Message {
	d := find(g, g.domains.rows, func(d *registry.Domain) bool {
		a := g.tldOf(d.Name).Policy.Automation
		return (d.IsTestable() && (a.FirstDS || (a.DS && d.IsSigned()))) || g.oneIn(20)
	})
	if d == nil {
		return nil
	}
	c := &fsmpb.DSFollow{Name: string(d.Name), Digest: d.DelegationDigest(), Node: "n1", SignedAtMs: g.now.Add(-pick(g, 0, 0, 0, 100*day)).UnixMilli()}
	next := registry.Domain{Provenance: d.Provenance, NameServers: d.NameServerNames()}
	switch {
	case d.IsSigned() && g.oneIn(5):
		c.RemoveAll = true
	case g.tldOf(d.Name).Policy.KeyDataInterface:
		c.Keys = []*fsmpb.PublicKey{g.publicKey()}
	default:
		ds := registry.DelegationSigner{KeyTag: uint16(g.IntN(100)), Algorithm: 13, DigestType: 2, Digest: g.sum(2)}
		c.Ds, next.DS = []*fsmpb.DelegationSigner{{KeyTag: uint32(ds.KeyTag), Algorithm: 13, DigestType: 2, Digest: ds.Digest}}, []registry.DelegationSigner{ds}
		if g.oneIn(2) {
			g.planned = append(g.planned, command(cluster(), &fsmpb.DSRollback{Name: c.Name, Digest: next.DelegationDigest()}, "ds_rollback"))
		} else if g.tldOf(d.Name).Policy.Automation.CSYNC {
			g.planned = append(g.planned, command(cluster(), g.otherServers(d.Name, next.DelegationDigest()), "servers_follow"))
		}
	}
	return c
}

func (g *dice) serversFollow() proto.Message {
	d := find(g, g.domains.rows, func(d *registry.Domain) bool {
		return (d.IsTestable() && d.IsSigned() && g.tldOf(d.Name).Policy.Automation.CSYNC) || g.oneIn(20)
	})
	if d == nil {
		return nil
	}
	return g.otherServers(d.Name, d.DelegationDigest())
}

func (g *dice) otherServers(name registry.DomainName, digest []byte) *fsmpb.ServersFollow {
	return &fsmpb.ServersFollow{Name: string(name), Digest: digest, SignedAtMs: g.now.UnixMilli(), Servers: []*fsmpb.HostAttribute{
		{Name: pick(g, "ns1.", "ns2.") + string(name), Addresses: [][]byte{g.address()}}, {Name: "ns.followed.test"},
	}}
}

// isAutomatic reports whether the command follows a domain's own zone, or undoes that.
func (e *event) isAutomatic() bool {
	return slices.Contains([]string{"ds_follow", "ds_rollback", "servers_follow"}, e.verb)
}

// followed checks what automation has changed, and when it is suspended.
func (b *books) followed(e *event) {
	for _, d := range e.is.domains.rows {
		old := e.was.domain(d.Name)
		if old == d || roidOf(old) != d.ROID {
			continue
		}
		a, sponsor := e.is.tldOf(d.Name).Policy.Automation, e.is.registrars.get(string(d.Sponsor))
		isRemovedByHand := old.IsSigned() && !d.IsSigned() && !e.isAutomatic() && a.DS
		b.require(e, d.AutomationSuspended == (isRemovedByHand || (old.AutomationSuspended && !d.IsSigned())), automation, "automation of %s is suspended: %v", d.Name, d.AutomationSuspended)
		if !e.isAutomatic() {
			continue
		}
		b.require(e, old.Redirect == nil && old.IsDelegated() && !e.was.isFrozen(d.TLD), automation, "%s changed while it was redirected, frozen or not in the zone", d.Name)
		isAllowed := !sponsor.NoAutomation && !old.AutomationSuspended
		switch e.verb {
		case "ds_follow":
			isAllowed = isAllowed && a.DS && (old.IsSigned() || a.FirstDS) && slices.Equal(old.NameServerNames(), d.NameServerNames())
			if !reflect.DeepEqual([]any{old.DS, old.Keys}, []any{d.DS, d.Keys}) { // a repeat leaves the change before it to be undone
				b.names[d.ROID].beforeAutomation = old
			}
		case "servers_follow":
			isAllowed = isAllowed && a.CSYNC && old.IsSigned() && !old.IsLockInForce() && reflect.DeepEqual(old.DS, d.DS)
		default:
			before := b.names[d.ROID].beforeAutomation
			isAllowed = before != nil && e.is.now.Sub(old.AutomaticDSAt) < 10*time.Minute && reflect.DeepEqual([]any{before.DS, before.Keys}, []any{d.DS, d.Keys})
			b.names[d.ROID].beforeAutomation = nil
		}
		b.require(e, isAllowed, automation, "%s must not have been changed so", d.Name)
	}
}

// withUsualTTLs is a state without the short TTL that DS records have after an automatic change.
// Deposits do not carry it.
type withUsualTTLs struct{ *store.ReadTx }

func (s withUsualTTLs) Domain(name registry.DomainName) (*registry.Domain, bool) {
	d, found := s.ReadTx.Domain(name)
	if !allowed("short TTL after a change", found && !d.AutomaticDSAt.IsZero()) {
		return d, found
	}
	usual := *d
	usual.AutomaticDSAt = time.Time{}
	return &usual, true
}
