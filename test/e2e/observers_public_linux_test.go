package e2e

import (
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/miekg/dns"

	"cadastre/cluster/health"
	"cadastre/cmd/cadastre/zonecmd"
	"cadastre/test/await"
	"cadastre/test/dnslab"
)

const (
	secondLevel = "co.example"
	// noticeParentWithin is what the manual promises if the parent has changed.
	noticeParentWithin = 15 * time.Minute
	// publicPace is the time between two looks during a fault of the public servers, which lasts for minutes.
	publicPace = 10 * time.Second
)

// layout is how the zones get from the nodes, at 198.18.0.11 to 13, to the resolver.
type layout struct {
	name string
	// public are the addresses of apex_servers, and fed those to which the nodes send the zones.
	public, fed []string
}

func layouts() []layout {
	provider := []string{"198.18.0.21", "198.18.0.22", "198.18.0.23"}
	return []layout{
		{"the nodes are public", []string{"198.18.0.11", "198.18.0.12", "198.18.0.13"}, nil},
		{"the nodes are hidden behind a provider", provider, provider},
		{"a distribution server feeds the provider", provider, []string{"198.18.0.30"}},
	}
}

// nodeSettings returns what a node needs to feed the provider.
func (l layout) nodeSettings() (text string) {
	for _, address := range l.fed {
		text += fmt.Sprintf("\n[[dns.transfer]]\nfrom = ['%s/32']\n[[dns.secondary]]\nname = %[1]q\naddress = '%[1]s:53'\n", address)
	}
	return text
}

// startProvider starts the secondaries of the layout, in NSD.
func (o *observed) startProvider() {
	o.secondaries = map[string]*dnslab.Server{}
	serve := func(address string, primaries, fed []string) {
		options := []string{"outgoing-interface: " + address, "allow-notify: 0.0.0.0/0 NOKEY"}
		for _, primary := range primaries {
			options = append(options, "request-xfr: "+primary+" NOKEY")
		}
		for _, secondary := range fed {
			options = append(options, "notify: "+secondary+" NOKEY", "provide-xfr: "+secondary+" NOKEY")
		}
		zones := []dnslab.Zone{{Name: "example", Options: options}, {Name: secondLevel, Options: options}}
		o.secondaries[address] = o.lab.Serve(dnslab.Server{Software: dnslab.NSD, Address: address, Zones: zones})
	}
	behind := slices.DeleteFunc(slices.Clone(o.layout.public), func(address string) bool { return slices.Contains(o.layout.fed, address) })
	for _, address := range o.layout.fed {
		serve(address, layouts()[0].public, behind)
	}
	if len(o.layout.fed) > 0 {
		for _, address := range behind {
			serve(address, o.layout.fed, nil)
		}
	}
}

// publicFault breaks the way to a zone, and returns what repairs it.
type publicFault struct {
	name, zone string
	within     time.Duration
	cause      func(*observed) (repair func())
}

func (l layout) faults() []publicFault {
	faults := []publicFault{
		{"port 53 is closed at all servers", "example", noticeWithin, func(o *observed) func() { return o.closePorts(l.public...) }},
		{"port 53 is closed at one server", "example", noticeWithin, func(o *observed) func() { return o.closePorts(l.public[o.random.IntN(3)]) }},
		{"all glue is stale, and the leader stays", "example", noticeParentWithin, func(o *observed) func() {
			o.root.Publish(strings.ReplaceAll(o.delegation(), "198.18.0.", "198.18.9."))
			return func() { o.root.Publish(o.delegation()) }
		}},
	}
	if len(l.fed) == 0 {
		return faults
	}
	return append(faults,
		publicFault{"the provider drops the second level", secondLevel, noticeWithin, (*observed).dropSecondLevel},
		publicFault{"the provider's copies expire", "example", noticeWithin, (*observed).cutTransfers},
	)
}

// refuse adds a routing rule that drops packets, and returns what removes it.
func (o *observed) refuse(selectors ...string) (repair func()) {
	change := func(verb string) {
		for _, selector := range selectors {
			o.lab.Run("", "ip", strings.Fields("rule "+verb+" pref 1 "+selector+" blackhole")...)
		}
	}
	change("add")
	return func() { change("del") }
}

func (o *observed) closePorts(addresses ...string) (repair func()) {
	var selectors []string
	for _, address := range addresses {
		selectors = append(selectors, "to "+address+" dport 53")
	}
	return o.refuse(selectors...)
}

// cutTransfers keeps the public servers from their primaries, until their zones expire after a minute.
func (o *observed) cutTransfers() (repair func()) {
	var selectors []string
	for _, address := range o.layout.public {
		selectors = append(selectors, "from "+address+" ipproto tcp dport 53")
	}
	reopen := o.refuse(selectors...)
	return func() {
		reopen()
		for _, address := range o.layout.public { // NSD would wait longer after each failure
			o.secondaries[address].Restart(o.secondaries[address].Zones...)
		}
	}
}

func (o *observed) dropSecondLevel() (repair func()) {
	zones := map[string][]dnslab.Zone{}
	for _, address := range o.layout.public {
		zones[address] = o.secondaries[address].Zones
		o.secondaries[address].Restart(zones[address][0])
	}
	return func() {
		for _, address := range o.layout.public {
			o.secondaries[address].Restart(zones[address]...)
		}
	}
}

// resolveZone has Unbound, whose cache lasts for a second, validate the SOA record of a zone.
func resolveZone(zone string) error {
	answer, err := dnslab.Ask(dnslab.Resolver, zone, dns.TypeSOA)
	if err == nil && (!answer.AuthenticatedData || len(answer.Answer) == 0) {
		err = fmt.Errorf("%s is %s, and not validated", zone, dns.RcodeToString[answer.Rcode])
	}
	return err
}

// awaitLive waits until both zones are live and resolve.
func (o *observed) awaitLive() {
	await.NoError(o.t, noticeWithin, "both zones are live", func() error {
		<-time.After(time.Second)
		var zones []zonecmd.ZoneStatusDocument
		if err := json.Unmarshal([]byte(o.try("n1", "zone", "status", "--json").Stdout), &zones); err != nil {
			return err
		}
		if len(zones) != 2 || zones[0].LiveSince == "" || zones[1].LiveSince == "" {
			return fmt.Errorf("zone status has %+v, and status %+v", zones, o.findings())
		}
		return errors.Join(resolveZone("example"), resolveZone(secondLevel))
	})
}

// requireNoFalseAlarm fails if the walk is urgent for a zone that Unbound resolves.
func (o *observed) requireNoFalseAlarm(fault string, findings []health.Finding) {
	for _, f := range findings {
		if strings.HasPrefix(f.Key, "ZoneUnreachable/") && resolveZone(f.About) == nil {
			o.t.Fatalf("%s: Unbound resolves %s, and status has %+v", fault, f.About, f)
		}
	}
}

// watchPublic requires an urgent finding if Unbound keeps failing. If it goes on resolving, there must be a
// warning of the walk, and nothing urgent for as long as that could take.
func (o *observed) watchPublic(fault publicFault) (keys []string) {
	began := time.Now()
	resolvedAt := began
	for {
		<-time.After(publicPace)
		failure := resolveZone(fault.zone)
		findings := o.findings()
		o.requireNoFalseAlarm(fault.name, findings)
		keys = nil
		isUrgent := false
		for _, f := range findings {
			isOfWalk := strings.HasPrefix(f.Key, "ZoneUnreachable/") || strings.HasPrefix(f.Key, "NameServersWrong/")
			if isOfWalk && f.About == fault.zone && f.Urgency != health.Note {
				keys = append(keys, f.Key)
				isUrgent = isUrgent || f.Urgency == health.Now
			}
		}
		failedFor := time.Since(resolvedAt).Round(time.Second)
		switch {
		case failure == nil && time.Since(began) > noticeWithin && len(keys) > 0:
			o.t.Logf("%s: Unbound resolves, and status has %v", fault.name, keys)
			return keys
		case failure == nil && time.Since(began) <= fault.within:
			resolvedAt = time.Now()
		case failure == nil, failedFor > fault.within:
			o.t.Fatalf("%s: Unbound last resolved %s ago (%v), and status has %+v", fault.name, failedFor, failure, findings)
		case isUrgent:
			o.t.Logf("%s: %s after Unbound last resolved, status has %v", fault.name, failedFor, keys)
			return keys
		}
	}
}
