package simulation_test

import (
	"net/netip"
	"slices"
	"strings"

	"cadastre/registry"
	"cadastre/store"
	"cadastre/zone"
)

// parkingPrefix begins the parking addresses, which no host has.
const parkingPrefix = "198.51.100."

func changeParking(g *dice, _ registry.DomainName, p *registry.TLDPolicy) {
	p.Parking = registry.ParkingPolicy{}
	if g.oneIn(2) && g.level >= registry.LevelDerivedPublication {
		p.Parking.Addresses = []netip.Addr{netip.MustParseAddr(parkingPrefix + pick(g, "7", "8"))}
		p.Parking.TTLSeconds = pick[uint32](g, 0, 60)
	}
}

// changeOwnRecords seldom asks for a label that registrars want too, which may be refused.
func changeOwnRecords(g *dice, tld registry.DomainName, p *registry.TLDPolicy) {
	if g.level < registry.LevelDerivedPublication {
		return
	}
	p.Records = some(g, 2,
		registry.OwnRecord{Name: tld, Type: registry.RecordTXT, Data: pick(g, "one", "two")},
		registry.OwnRecord{Name: "_nicname._tcp." + tld, Type: registry.RecordSRV, Data: "0 0 43 whois.example.net"})
	if g.tlds.get(string(tld)) != nil && g.oneIn(4) {
		p.ReservedLabels = []string{"gold"}
		p.Records = append(p.Records, registry.OwnRecord{Name: "mail.gold." + tld, Type: registry.RecordMX, Data: "0 ."})
	}
}

// checkParking compares the published zone with the rules, wherever nothing awaits publication.
func (w *world) checkParking(tx *store.ReadTx, tld *registry.TLD) {
	awaits := tx.AwaitingPublication()
	published := func(owner registry.DomainName) []string {
		packed, _ := tx.Published(tld.Name, owner)
		return zone.Texts(must(zone.Unpack(packed)))
	}
	for _, r := range tld.Policy.Records {
		if d := w.is.above(r.Name); d != nil {
			w.books.fail(parking, "", "%s is registered above the record at %s", d.Name, r.Name)
		}
		has := slices.ContainsFunc(published(r.Name), func(text string) bool { return strings.HasPrefix(text, string(r.Type)+" ") })
		if !has && !awaits(tld.Name, r.Name) {
			w.books.fail(parking, "", "the %s record at %s is not published", r.Type, r.Name)
		}
	}
	if _, isChanging := tx.Task(store.TaskParking, string(tld.Name)); isChanging {
		return
	}
	for _, name := range allNames() {
		d := w.is.domain(name)
		isParked := d != nil && d.Redirect == nil && len(d.NameServers)+len(d.HostAttributes) == 0 &&
			!d.Statuses.Has(registry.StatusClientHold, registry.StatusServerHold, registry.StatusPendingCreate) &&
			(d.Phase == registry.PhaseNone || d.Phase == registry.PhasePendingRestore)
		var want []string
		if isParked && len(tld.Policy.Parking.Addresses) > 0 && !store.IsDelegation(tx.Withheld(tld.Name, name)) { // a pause keeps what was published
			want = []string{"A " + tld.Policy.Parking.Addresses[0].String()}
		}
		for _, owner := range []registry.DomainName{name, "www." + name} {
			if name.Parent() != tld.Name || awaits(tld.Name, owner) || w.is.host(owner) != nil {
				continue
			}
			got := slices.DeleteFunc(published(owner), func(text string) bool { return !strings.Contains(text, parkingPrefix) })
			if !slices.Equal(got, want) {
				w.books.fail(parking, "", "%s has the parking addresses %v, and should have %v", owner, got, want)
			}
		}
	}
}
