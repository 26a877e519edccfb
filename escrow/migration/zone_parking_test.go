package migration_test

import (
	"net/netip"
	"testing"

	"cadastre/escrow/migration"
	"cadastre/registry"
)

// TestCompareZoneWithParking has an old zone that agrees with the policy but for one record and one
// parked name, which is on hold here.
func TestCompareZoneWithParking(t *testing.T) {
	zone := writeFile(t, "zone", "$TTL 60\n@ SOA old h 2027030101 1 1 1 1\n@ NS old\nidle A 198.51.100.7\nwww.idle A 198.51.100.7\nheld A 198.51.100.7\n"+
		"www MX 10 Mail.example.net.\nwww TXT old\n")
	w := newWorld(t, date("2027-03-01"))
	w.setPolicy(func(p *registry.TLDPolicy) {
		usualPolicy(p)
		p.Parking.Addresses = []netip.Addr{netip.MustParseAddr("198.51.100.7")}
		p.Records = []registry.OwnRecord{{Name: "www.example", Type: registry.RecordMX, Data: "10 mail.example.net"}, {Name: "www.example", Type: registry.RecordTXT, Data: "new"}}
	})
	s := w.take(tables(t, "idle.example,acme,2028-01-01,,\nheld.example,acme,2028-01-01,,,clientHold\n", "", ""), migration.Options{Zone: zone},
		"held.example A 198.51.100.7 is in the zone file", "www.example TXT old is in the zone file", "www.example TXT new is published here")
	want(t, "3", s.Zone.Differences)
}

// TestImportDoesNotHideOwnRecords: with both, the zone would have records below a delegation, and no
// policy with those records could be applied again.
func TestImportDoesNotHideOwnRecords(t *testing.T) {
	w := newWorld(t, date("2027-03-01"))
	w.setPolicy(func(p *registry.TLDPolicy) {
		usualPolicy(p)
		p.Records = []registry.OwnRecord{{Name: "_dmarc.www.example", Type: registry.RecordTXT, Data: "v=DMARC1"}}
	})
	w.take(tables(t, "www.example,acme,2028-01-01,,\n", "", ""), migration.Options{}, "has records at or below the name")
}
