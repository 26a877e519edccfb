package years_test

import (
	"fmt"
	"net/netip"
	"strings"
	"time"

	"github.com/miekg/dns"

	"cadastre/dnsedge"
	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
	"cadastre/zone/caches"
)

// zone is a TLD: its policy, what is published of it, and who has what of that.
type zone struct {
	*caches.Zone
	w      *world
	name   registry.DomainName
	policy *registry.TLDPolicy
	parent *parent
	caches *resolvers
	served *dnsedge.Zone
	// leaving is set if the zone is on its way out of signing.
	leaving bool
}

func newZone(w *world, name registry.DomainName) *zone {
	z := &zone{w: w, name: name, Zone: caches.NewZone(string(name) + ".")}
	z.policy = &registry.TLDPolicy{
		ROIDSuffix: "EX", Currency: "EUR", MinPeriodYears: 1, MaxPeriodYears: 10, MaxNameServers: 13, AutoRenew: true, AllowPrivateAddresses: true,
		AddGraceDays: 5, RedemptionDays: 30, PendingDeleteDays: 5, MaxRemovedPercent: 100,
		ApexServers: []registry.ApexServer{
			{Name: "a.nic." + name, Addresses: []netip.Addr{netip.MustParseAddr("192.0.2.1"), netip.MustParseAddr("2001:db8::1")}},
			{Name: "b.deep.nic." + name, Addresses: []netip.Addr{netip.MustParseAddr("192.0.2.2")}},
		},
		SOAMName: "a.nic." + name, SOARName: "h.nic." + name, SOARefreshSeconds: 1800, SOARetrySeconds: 900, SOAExpireSeconds: 604800, SOAMinimumSeconds: 900,
		ApexTTLSeconds: 3600, DelegationTTLSeconds: 3600, SacrificialDomain: "kept." + name,
	}
	z.parent = newParent(z)
	z.caches = newResolvers(z)
	z.policy.Signing = z.anySigning()
	if err := z.put(); err != nil {
		w.fail("the TLD %s: %v", name, err)
	}
	return z
}

// put has the policy applied, as "cadastre tld apply" does.
func (z *zone) put() error {
	return z.w.do(&fsmpb.Command{Body: &fsmpb.Command_TldPut{TldPut: &fsmpb.TLDPut{Name: string(z.name), Roid: "T" + string(z.name), Policy: core.PolicyToProto(z.policy)}}})
}

// change applies a changed policy and says why it is refused.
func (z *zone) change(what string, change func(p *registry.TLDPolicy)) bool {
	before := *z.policy
	change(z.policy)
	err := z.put()
	z.w.note("%s: %s: %v", z.name, what, err)
	if err != nil {
		*z.policy = before
	}
	return err == nil
}

func (z *zone) keys() (keys []registry.ZoneKey) {
	z.w.view(func(tx *store.ReadTx) { keys = tx.ZoneKeys(z.name) })
	return keys
}

// isSigned reports whether the published zone shows keys.
func (z *zone) isSigned() bool { return len(z.Set(z.apex(), dns.TypeDNSKEY)) > 0 }

func (z *zone) apex() string { return string(z.name) + "." }

// published takes up a publication.
func (z *zone) published(p *fsmpb.ZonePublish) {
	changes := make([]dnsedge.Owner, 0, len(p.GetChanges()))
	var journal []store.Publication // has the records where the publication has only their signatures
	failed := z.w.state.View(func(tx *store.ReadTx) error {
		journal, _ = tx.Journal(z.name, tx.ZoneState(z.name).Publications-1)
		return nil
	})
	if failed != nil || len(journal) != 1 || journal[0].Serial != p.GetSerial() {
		z.w.fail("read serial %d of %s from the journal: %v", p.GetSerial(), z.name, failed)
	}
	for _, o := range journal[0].Owners {
		changes = append(changes, dnsedge.Owner{Name: string(o.Owner), RRs: o.RRs, NSEC3: o.NSEC3})
		if err := z.Put(string(o.Owner)+".", o.NSEC3, o.RRs); err != nil {
			z.w.fail("%v", err)
		}
	}
	var err error
	if z.served == nil {
		z.served, err = dnsedge.BuildZone(string(z.name), func(newPart func() func(dnsedge.Owner) error) error {
			add := newPart()
			for _, c := range changes {
				if err := add(c); err != nil {
					return err
				}
			}
			return nil
		})
	} else {
		z.served, err = z.served.Apply(changes)
	}
	if err != nil {
		z.w.fail("serve serial %d of %s: %v", p.GetSerial(), z.name, err)
	}
	if z.w.recovers {
		z.w.warns()
	}
	z.caches.Look(z.w.at, z.propagation()-time.Second) // the zone is looked at up to a second after it was published
	z.ask(4)
}

// describe tells the keys and parents of all zones.
func (w *world) describe() string {
	var b strings.Builder
	for _, z := range w.zones {
		fmt.Fprintf(&b, "%s (%s, %s, opt-out %t, parent %v):", z.name, z.policy.Signing.Layout, z.policy.Signing.Denial, z.policy.Signing.OptOut, z.parent.tags())
		for _, k := range z.keys() {
			if k.State != registry.KeyRemoved {
				fmt.Fprintf(&b, " %s%d/%d %s", k.Role, k.Algorithm, k.Tag, k.State)
			}
		}
		b.WriteString("; ")
	}
	return b.String()
}

// propagation is how long the slowest server shows what was replaced.
func (z *zone) propagation() time.Duration {
	if s := z.policy.Signing.PropagationSeconds; s > 0 {
		return time.Duration(s) * time.Second
	}
	return time.Hour
}
