package observe

import (
	"context"
	"fmt"
	"reflect"
	"slices"
	"time"

	"github.com/miekg/dns"

	"cadastre/cluster/clusterpb"
	"cadastre/cluster/health"
	"cadastre/registry"
	"cadastre/store"
	"cadastre/zone"
)

const (
	// parentInterval is how often a parent is asked about a zone that has not changed.
	parentInterval = 10 * time.Minute
	// repairInterval is how often it is asked while its answer is urgent, so that a repair shows soon.
	repairInterval = time.Minute
	// maxParentSilence is how long a parent may give no answer before that is a warning.
	maxParentSilence = 24 * time.Hour
)

// Parents compares the registry's zones with what their parents say of them.
type Parents struct {
	Store *store.Store
	// Ask is AskParent, except in tests.
	Ask func(ctx context.Context, server string, zone registry.DomainName) (*Delegation, error)

	watched map[registry.DomainName]*watchedZone
}

// watchedZone is a zone whose parent is served elsewhere.
type watchedZone struct {
	child  Child
	server string
	// askedAt is by the machine's clock, and askedAtWorld by worldTime.
	askedAt, askedAtWorld time.Time
	// findings are those of the latest answer.
	findings    []*clusterpb.NodeFinding
	hasAnswered bool
	// failure is why there has been no answer since silentSince.
	failure     error
	silentSince time.Time
}

// Check asks the parents whose turn it is, and returns the findings about all zones.
func (p *Parents) Check(ctx context.Context) (findings []*clusterpb.NodeFinding, err error) {
	var (
		now     time.Time
		watched []*watchedZone
	)
	err = p.Store.View(func(tx *store.ReadTx) error {
		now = worldTime(tx, time.Now().Round(0))
		for _, tld := range tx.TLDs() {
			child, isPublished := readChild(tx, tld)
			parent, isNested := tx.TLDOf(tld.Name)
			switch {
			case !isPublished:
			case isNested:
				findings = append(findings, compareNested(tx, parent, &child)...)
			case tld.Policy.Signing.ParentServer != "":
				watched = append(watched, p.watch(child, tld.Policy.Signing.ParentServer))
			}
		}
		return nil
	})
	if err != nil {
		return nil, err
	}
	p.watched = map[registry.DomainName]*watchedZone{}
	for _, w := range watched {
		p.watched[w.child.Name] = w
		if max(time.Since(w.askedAt), now.Sub(w.askedAtWorld)) >= w.interval() {
			delegation, err := p.Ask(ctx, w.server, w.child.Name)
			w.note(delegation, err, now)
		}
		findings = slices.Concat(findings, w.findings, w.silence(now))
	}
	return findings, ctx.Err()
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
	packed, _ := tx.Published(parent.Name, child.Name)
	records, _ := zone.Unpack(packed) // they were checked before they were published
	ds := slices.DeleteFunc(records, func(rr dns.RR) bool { return rr.Header().Rrtype != dns.TypeDS })
	findings := child.Compare(&Delegation{DS: ds})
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

// watch returns what is known of a zone. After a change of the zone, an earlier answer proves nothing.
func (p *Parents) watch(child Child, server string) *watchedZone {
	w := p.watched[child.Name]
	if w == nil || w.server != server {
		return &watchedZone{child: child, server: server}
	}
	if !reflect.DeepEqual(w.child, child) {
		w.child = child
		w.askedAt = time.Time{}
		w.findings = nil
	}
	return w
}

func (w *watchedZone) interval() time.Duration {
	isUrgent := func(f *clusterpb.NodeFinding) bool { return f.GetUrgency() == health.Now }
	if w.failure == nil && slices.ContainsFunc(w.findings, isUrgent) {
		return repairInterval
	}
	return parentInterval
}

func (w *watchedZone) note(delegation *Delegation, err error, now time.Time) {
	w.askedAt = time.Now()
	w.askedAtWorld = now
	if w.failure == nil {
		w.silentSince = now
	}
	w.failure = err
	if err == nil {
		w.hasAnswered = true
		w.findings = w.child.Compare(delegation)
	}
}

// silence notes at once a server that has never answered, which may be mistyped.
func (w *watchedZone) silence(now time.Time) []*clusterpb.NodeFinding {
	isLong := now.Sub(w.silentSince) >= maxParentSilence
	if w.failure == nil || w.hasAnswered && !isLong {
		return nil
	}
	urgency := health.Note
	if isLong && !w.child.IsFollowing {
		urgency = health.Soon
	}
	return []*clusterpb.NodeFinding{{
		Kind: KindParentSilent, Urgency: urgency, About: string(w.child.Name),
		Text: fmt.Sprintf("its parent's server %s has given no usable answer since %s: %v",
			w.server, w.silentSince.UTC().Format(time.RFC3339), w.failure),
		Command: "check signing.parent_server in the TLD's policy, and that the voters can reach it over TCP",
	}}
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
