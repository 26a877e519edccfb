package document

import (
	"fmt"
	"slices"
	"strings"

	"cadastre/internal/tomlfile"
	"cadastre/registry"
)

// officialLabels are those of second levels that countries keep for the state, its forces and its schools.
const officialLabels = "ac edu go gob gouv gov government govt gub gv int judiciary jus leg mil mod parliament police sch"

// IsOfficial reports whether the name of a second level is one such as gov.example, whose names the
// public takes for official.
func IsOfficial(level registry.DomainName) bool {
	return slices.Contains(strings.Fields(officialLabels), level.FirstLabel())
}

// SecondLevel returns the policy of a new zone directly below the parent: a copy of the parent's with the
// settings in the place of its own. It also returns the keys that it has not copied.
func SecondLevel(parent *registry.TLD, name registry.DomainName, settings tomlfile.Settings) (*registry.TLD, []string, error) {
	if name.Labels() < 2 || name.Parent() != parent.Name {
		return nil, nil, &KeyError{Key: "name", Err: fmt.Errorf("%s is not directly under %s", name, parent.Name)}
	}
	base := &registry.TLD{Name: name, Policy: parent.Policy}
	leftOut := clearOwnOfZone(&base.Policy, name)
	ProtectLevel(base, parent)
	leftOut = slices.DeleteFunc(leftOut, func(key string) bool { return settings[key] != nil })
	if settings["apex_servers"] == nil {
		settings = tomlfile.Settings{"soa.mname": string(parent.Policy.SOAMName)}.With(settings)
	}
	tld, err := WithSettings(base, settings.With(tomlfile.Settings{"name": string(name)}))
	if err != nil {
		return nil, nil, err
	}
	if settings["sacrificial_domain"] == nil {
		tld.Policy.NoSacrificialDomain = parent.Policy.NoSacrificialDomain
	}
	return tld, leftOut, nil
}

// ProtectLevel gives a new second level the deposits of its parent. In an official one, it also has
// staff review who gets a name.
func ProtectLevel(level, parent *registry.TLD) {
	level.Policy.Escrow = slices.Clone(parent.Policy.Escrow)
	approval := &level.Policy.Approval
	for _, need := range []registry.StaffNeed{registry.NeedCreate, registry.NeedRegistrant} {
		if IsOfficial(level.Name) && !approval.Needs(need) {
			approval.NeededFor = append(slices.Clone(approval.NeededFor), need)
		}
	}
}

// clearOwnOfZone removes what makes sense only for one zone, and returns the keys that the operator had set.
func clearOwnOfZone(p *registry.TLDPolicy, zone registry.DomainName) (keys []string) {
	note := func(key string, isSet bool) {
		if isSet {
			keys = append(keys, key)
		}
	}
	note("records", len(p.Records) > 0)
	note("premium_names", len(p.PremiumNames) > 0)
	note("launch_phases", len(p.LaunchPhases) > 0)
	note("first_serial", p.FirstSerial != 0)
	note("signing.parent_server", p.Signing.ParentServer != "")
	p.Records = nil
	p.PremiumNames = nil
	p.LaunchPhases = nil
	p.FirstSerial = 0
	p.Signing.ParentServer = ""
	p.SacrificialDomain = "" // each zone gets its own

	// The addresses of servers outside the zone are the parent's business. A copy would not follow their changes.
	servers := make([]registry.ApexServer, len(p.ApexServers))
	for i, server := range p.ApexServers {
		servers[i].Name = server.Name
		if server.Name.IsBelow(zone) {
			servers[i].Addresses = server.Addresses
		}
	}
	p.ApexServers = servers
	return keys
}
