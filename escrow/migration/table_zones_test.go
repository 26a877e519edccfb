package migration_test

import (
	"fmt"
	"net/netip"
	"slices"
	"strings"
	"testing"

	"cadastre/escrow/migration"
	"cadastre/registry"
)

const (
	namesOfTwoLevels = "name,expires_at\nshop.example,2030-01-01\nbank.co.example,2030-01-01\n"
	// Each level has the address of the other's name server.
	upperZone = "$ORIGIN example.\n@ 60 SOA a.nic.test. h 7 1 1 1 1\nco 60 NS a.nic.test.\nshop 60 NS ns.bank.co\nns.shop 60 A 192.0.2.2\n"
	lowerZone = "@ 60 SOA a.nic.test. h 9 1 1 1 1\nbank 60 NS ns.shop.example.\nns.bank 60 A 192.0.2.1\n"
)

func liveWithTwoLevels(t testing.TB) *world {
	w := worldOfAcme(t, false)
	w.addTLD("co.example")
	return w
}

func TestOneRunTakesAZoneFileForEachLevel(t *testing.T) {
	for _, newWorld := range []func(testing.TB) *world{liveWithTwoLevels, followerWithTwoLevels} {
		source := domainRows(t, namesOfTwoLevels)
		source.Zones = []string{writeFile(t, "upper", upperZone), "co.example=" + writeFile(t, "lower", lowerZone)}
		for range 2 {
			w := newWorld(t)
			s := w.takeAsForecast(source, migration.Options{})
			want(t, "2 0 16", s.Domains.Created, s.Zone.Differences, s.Zone.Zones[0].Serial+s.Zone.Zones[1].Serial)
			want(t, "[ns.shop.example] [192.0.2.2]", w.domain("bank.co.example").NameServers, w.addresses("ns.shop.example"))
			want(t, "[ns.bank.co.example] [192.0.2.1]", w.domain("shop.example").NameServers, w.addresses("ns.bank.co.example"))
			slices.Reverse(source.Zones)
		}
	}
}

func TestTheZoneOfEachLevelIsCompared(t *testing.T) {
	source := domainRows(t, namesOfTwoLevels)
	source.Zones = []string{writeFile(t, "upper", upperZone), writeFile(t, "lower", "$ORIGIN co.example.\n"+lowerZone+"www 60 CNAME a.test.\n")}
	s := liveWithTwoLevels(t).takeAsForecast(source, migration.Options{}, "www.co.example CNAME")
	want(t, "1", s.Zone.Differences)
}

func TestZoneFilesThatDoNotFitTheLevelsAreRefused(t *testing.T) {
	w := liveWithTwoLevels(t)
	upper, lower := writeFile(t, "upper", upperZone), writeFile(t, "lower", lowerZone)
	for problem, zones := range map[string][]string{
		"has names of .co.example, and no zone file":      {upper},
		"--zone TLD=" + lower:                             {upper, lower},
		"an earlier file is the zone of .example too":     {upper, "example=" + lower},
		"is the zone of .example, and not of .co.example": {"co.example=" + upper},
	} {
		source := domainRows(t, namesOfTwoLevels)
		source.Zones = zones
		_, _, err := w.try(source, migration.Options{})
		wantAll(t, fmt.Sprint(err), problem)
	}
	want(t, "0", w.objectsSent)
}

// A parent that is unsigned and on the same servers works without delegating its second level.
func TestALevelWithoutAnyDelegationNeedsADecision(t *testing.T) {
	source := domainRows(t, namesOfTwoLevels)
	source.Zones = []string{writeFile(t, "upper", strings.Replace(upperZone, "co 60 NS a.nic.test.\n", "", 1))}
	_, report, err := liveWithTwoLevels(t).try(source, migration.Options{DryRun: true})
	require(t, err)
	firstLine, _, _ := strings.Cut(report, "\n")
	wantAll(t, firstLine, "has names of .co.example, and no zone file")
}

func TestAMissingLevelNeedsNoRow(t *testing.T) {
	source := sheetOf(t, namesOfTwoLevels, "co NS a.nic.test.\nshop NS ns.a.test.\n")
	_, report, err := worldOfAcme(t, false).try(source, migration.Options{DryRun: true})
	wantAll(t, report, "domain co.example\tthe table of domains has names below it: create co.example as a TLD first")
	want(t, "<nil> false", err, strings.Contains(report, "add its row"))
}

func TestTheReportBeginsWithWhatNeedsADecision(t *testing.T) {
	w := worldOfAcme(t, false)
	ownServer := registry.ApexServer{Name: "a.nic.example", Addresses: []netip.Addr{netip.MustParseAddr("192.0.2.53")}}
	w.setPolicy(func(p *registry.TLDPolicy) { p.ApexServers = append(p.ApexServers, ownServer) })
	source := sheetOf(t, "name,expires_at\na.example,2030-01-01\nb.example,2030-01-01\nnic.example,2030-01-01\n", "nic NS ns.a.test.\n")
	s, report, err := w.try(source, migration.Options{DryRun: true})
	require(t, err)
	const decision = "the registry's own name servers lie under it: see that its zone has the addresses of a.nic.example"
	firstLine, _, _ := strings.Cut(report, "\n")
	wantAll(t, firstLine, "note\t", decision)
	beforeCounts, rest, _ := strings.Cut(s.Text("report"), "found")
	wantAll(t, beforeCounts, decision)
	wantAll(t, rest, "2 note: domain a.example: the zone file does not delegate it")
	want(t, "0 false", s.Misfits, strings.Contains(beforeCounts, "does not delegate"))
}
