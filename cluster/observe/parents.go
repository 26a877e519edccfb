package observe

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/miekg/dns"

	"cadastre/cluster/clusterpb"
	"cadastre/cluster/health"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
	"cadastre/zone"
	"cadastre/zone/probe"
)

// maxWalksAtOnce bounds the zones whose servers are asked at the same time.
const maxWalksAtOnce = 32

// Parents compares the registry's zones with what their parents say of them, and walks on to the name servers.
type Parents struct {
	Store *store.Store
	// Ask is AskParent, except in tests.
	Ask     func(ctx context.Context, server string, zone registry.DomainName) (*Delegation, error)
	Network Network
	// Record commits a command. If it fails, the next check tries again.
	Record func(context.Context, *fsmpb.ZoneWalked)

	watched map[registry.DomainName]*watchedZone
}

// Report is the result of a check.
type Report struct {
	Findings []*clusterpb.NodeFinding
	// Coming will be findings if their cause lasts, or cannot be judged yet. Nobody is told that they have ended.
	Coming []*clusterpb.NodeFinding
}

// round is what one check has read from the state.
type round struct {
	// now is by worldTime.
	now, registryNow time.Time
	// mayRecord is false below the feature level, where only the leader's memory says that a zone is live.
	mayRecord bool
	zones     []*watchedZone
	// nested are the findings about parents in this cluster.
	nested []*clusterpb.NodeFinding
}

// Recall returns what is known without asking anybody. With it, a new leader goes on reporting a zone that does not resolve.
func (p *Parents) Recall() (Report, error) {
	r, err := p.read()
	return r.report(), err
}

// Check asks the parents and name servers whose turn it is, and returns the findings about all zones.
func (p *Parents) Check(ctx context.Context) (Report, error) {
	r, err := p.read()
	if err != nil {
		return Report{}, err
	}
	for _, isNested := range []bool{false, true} { // a second level becomes live only after its TLD
		zones := slices.DeleteFunc(slices.Clone(r.zones), func(w *watchedZone) bool { return (w.above != nil) != isNested })
		places := make(chan struct{}, maxWalksAtOnce)
		failures := inParallel(zones, func(w *watchedZone) error {
			places <- struct{}{}
			defer func() { <-places }()
			return p.look(ctx, r, w)
		})
		if err := errors.Join(failures...); err != nil {
			return Report{}, err
		}
	}
	for _, w := range r.zones {
		if news := w.news(); news != nil && r.mayRecord {
			p.Record(ctx, news)
		}
	}
	return r.report(), ctx.Err()
}

// look asks what is due about one zone.
func (p *Parents) look(ctx context.Context, r *round, w *watchedZone) error {
	asksParent := w.isParentDue(r.now)
	if asksParent {
		delegation, err := p.Ask(ctx, w.server, w.child.Name)
		w.noteParent(delegation, err, r.now)
	}
	if !w.isWalkDue() {
		return nil
	}
	hadWrongDS := w.hasWrongDS()
	err := w.walk(ctx, p.Network, p.Store, r.now, r.registryNow)    // the leader's own clock may be the wrong one
	if err == nil && !asksParent && !hadWrongDS && w.hasWrongDS() { // the parent may have changed together with the servers
		w.askedAt = time.Time{}
		return p.look(ctx, r, w)
	}
	return err
}

func (r *round) report() Report {
	report := Report{Findings: r.nested}
	for _, w := range r.zones {
		findings, coming := w.findings(r.now)
		report.Findings = append(report.Findings, findings...)
		report.Coming = append(report.Coming, coming...)
	}
	return report
}

// read brings the watched zones up to date with the state.
func (p *Parents) read() (*round, error) {
	r := &round{}
	err := p.Store.View(func(tx *store.ReadTx) error {
		r.now = worldTime(tx, time.Now().Round(0))
		r.registryNow = tx.Now()
		r.mayRecord = tx.FeatureLevel() >= registry.LevelLiveZones
		before := p.watched
		p.watched = map[registry.DomainName]*watchedZone{}
		tlds := slices.SortedStableFunc(slices.Values(tx.TLDs()), func(a, b *registry.TLD) int { return a.Name.Labels() - b.Name.Labels() })
		for _, tld := range tlds {
			child, isPublished := readChild(tx, tld)
			parent, isNested := tx.TLDOf(tld.Name)
			if isPublished && isNested {
				r.nested = append(r.nested, compareNested(tx, parent, &child)...)
			}
			top := p.topOf(tx, tld)
			if !isPublished || tx.ParentServer(tld) == "" || (isNested && top == nil) {
				continue
			}
			w := watch(tx, tld, before[tld.Name])
			w.above = top
			if isNested {
				child.Servers = withGlueOf(tx, parent.Name, child.Servers)
				w.setDelegation(top.delegationBelow(tx, parent.Name, tld.Name))
			}
			w.setChild(child)
			p.watched[tld.Name] = w
			r.zones = append(r.zones, w)
		}
		return nil
	})
	return r, err
}

// topOf returns the watched zone above a zone whose own parent is served elsewhere, or nil.
func (p *Parents) topOf(tx *store.ReadTx, tld *registry.TLD) *watchedZone {
	parent, isNested := tx.TLDOf(tld.Name)
	if !isNested {
		return nil
	}
	above := p.watched[parent.Name]
	if above != nil && above.above != nil {
		return above.above
	}
	return above
}

// watch returns what is known of a zone. It begins anew if the setting has changed, or the zone has stopped being live.
func watch(tx *store.ReadTx, tld *registry.TLD, w *watchedZone) *watchedZone {
	server := tx.ParentServer(tld)
	stored := tx.ZoneGuard(tld.Name).Walk
	mayBeLive := tx.MayBeLive(tld)
	if w == nil || w.server != server || w.mayBeLive != mayBeLive || (w.stored.IsLive() && !stored.IsLive()) {
		w = newWatchedZone(server, stored, tx.Now())
	}
	w.stored = stored
	w.mayBeLive = mayBeLive
	return w
}

// delegationBelow returns what a zone of this cluster says of another. It gives no referral, since the NS records
// are those of the child's policy. Resolvers validate nothing below a TLD that has no DS record.
func (w *watchedZone) delegationBelow(tx *store.ReadTx, parent, child registry.DomainName) *Delegation {
	if w.delegation != nil && len(w.delegation.DS) == 0 {
		return &Delegation{}
	}
	return &Delegation{DS: publishedDS(tx, parent, child)}
}

func publishedDS(tx *store.ReadTx, parent, child registry.DomainName) []dns.RR {
	packed, _ := tx.Published(parent, child)
	records, _ := zone.Unpack(packed) // they were checked before they were published
	return slices.DeleteFunc(records, func(rr dns.RR) bool { return rr.Header().Rrtype != dns.TypeDS })
}

// withGlueOf gives servers the addresses that a zone of this cluster has for them.
func withGlueOf(tx *store.ReadTx, parent registry.DomainName, servers []registry.ApexServer) []registry.ApexServer {
	servers = slices.Clone(servers)
	for i, server := range servers {
		packed, _ := tx.Published(parent, server.Name)
		records, _ := zone.Unpack(packed) // they were checked before they were published
		glue := probe.AddressesIn(records, dns.Fqdn(string(server.Name)))
		if len(glue) > 0 {
			servers[i].Addresses = glue
		}
	}
	return servers
}

// readChild takes the keys from the published zone, since those are what resolvers get.
func readChild(tx *store.ReadTx, tld *registry.TLD) (child Child, isPublished bool) {
	packed, isPublished := tx.Published(tld.Name, tld.Name)
	apex, _ := zone.Unpack(packed) // they were checked before they were published
	child = Child{Name: tld.Name, Servers: tld.Policy.ApexServers, IsFollowing: tld.IsFollowing()}
	child.WasDelegated = slices.ContainsFunc(tx.ZoneKeys(tld.Name), func(k registry.ZoneKey) bool { return !k.DSSeenAt.IsZero() })
	for _, key := range recordsOfType[*dns.DNSKEY](apex) {
		signsKeys := func(sig *dns.RRSIG) bool {
			return sig.TypeCovered == dns.TypeDNSKEY && sig.Algorithm == key.Algorithm && sig.KeyTag == key.KeyTag()
		}
		if slices.ContainsFunc(recordsOfType[*dns.RRSIG](apex), signsKeys) {
			child.Keys = append(child.Keys, key)
		}
	}
	return child, isPublished && !tx.IsBeingRemoved(tld.Name)
}

// compareNested compares a zone with a parent in this cluster. The NS records come from the child's policy,
// but the addresses of servers in the parent's zone do not.
func compareNested(tx *store.ReadTx, parent *registry.TLD, child *Child) []*clusterpb.NodeFinding {
	isAboutToChange := tx.IsDirty(parent.Name, child.Name) || tx.IsDirty(child.Name, child.Name)
	if isAboutToChange {
		return nil
	}
	findings := child.Compare(&Delegation{DS: publishedDS(tx, parent.Name, child.Name)}, Reach{})
	for _, server := range child.Servers {
		isInParent := server.Name.IsBelow(parent.Name) && !server.Name.IsBelow(child.Name)
		if isInParent && !parent.IsFollowing() && isMissing(tx, parent.Name, server.Name) {
			return append(findings, &clusterpb.NodeFinding{
				Kind: KindParentServers, Urgency: health.Soon, About: string(child.Name),
				Text:    fmt.Sprintf("its name server %s has no address in the zone of %s", server.Name, parent.Name),
				Command: "correct apex_servers in the policy of " + string(child.Name),
			})
		}
	}
	return findings
}

// Unwatched lists the zones whose parent nobody asks.
func Unwatched(tx *store.ReadTx) (zones []string) {
	for _, tld := range tx.TLDs() {
		_, isNested := tx.TLDOf(tld.Name)
		if !isNested && tld.Policy.Signing.ParentServer == "" && !tx.IsBeingRemoved(tld.Name) {
			zones = append(zones, string(tld.Name))
		}
	}
	return zones
}
