package document

import (
	"bytes"
	"fmt"
	"reflect"
	"slices"
	"strings"

	"github.com/pelletier/go-toml/v2"

	"cadastre/registry"
)

const escrowKey = "escrow"

// Reach says which changes of a TLD its second levels take over, if they have the old value.
type Reach struct {
	// Vital stands for the name servers and the recipients of deposits, without which a level would
	// leave the DNS, or its names be in no deposit.
	Vital bool
	// Others stands for the prices and all other settings.
	Others bool
}

// LeftBehind is a second level that has the old values of settings which change in its parent.
type LeftBehind struct {
	// Present is the level as it is.
	Present *registry.TLD
	// Keys are those settings. The change reaches the ones in Taken, and not the ones in Kept.
	Keys, Taken, Kept []string
	// Own are the changed keys for which it has a value of its own. A level may have only these.
	Own []string
	// Next has the new values of Taken. It is nil if there are none, or if they do not fit the level's other settings, and
	// Misfit then says why.
	Next   *registry.TLD
	Misfit error
}

// HasOld says that the level has the old values of some of its Keys.
func (l LeftBehind) HasOld(keys []string) string {
	return fmt.Sprintf("%s has the old value of %s", l.Present.Name, strings.Join(keys, ", "))
}

// VitalText names what the level takes over from a change that reaches only the vital settings.
func (l LeftBehind) VitalText() string {
	switch {
	case !slices.Contains(l.Taken, escrowKey):
		return "name servers"
	case len(l.Taken) == 1:
		return "recipients of deposits"
	default:
		return "name servers and recipients of deposits"
	}
}

// OwnText says which values of its own the level keeps, or is empty.
func (l LeftBehind) OwnText() string {
	if len(l.Own) == 0 {
		return ""
	}
	return fmt.Sprintf("%s has its own value of %s, and keeps it", l.Present.Name, strings.Join(l.Own, ", "))
}

// Reason returns the reason of the level's change, by which a second person sees what it belongs to.
func (l LeftBehind) Reason(given string) string {
	return strings.TrimSpace(fmt.Sprintf("%s (follows the change of %s)", given, l.Present.Name.Parent()))
}

// LevelsLeftBehind returns those of the zones that a change of a TLD from old to next leaves behind, each before the levels below it.
func LevelsLeftBehind(old, next *registry.TLD, zones []*registry.TLD, reach Reach) (levels []LeftBehind) {
	for _, zone := range zones {
		if zone.Name.Parent() != old.Name {
			continue
		}
		level := follow(old, next, zone, reach)
		if len(level.Keys)+len(level.Own) > 0 {
			levels = append(levels, level)
		}
		if level.Next != nil {
			levels = append(levels, LevelsLeftBehind(zone, level.Next, zones, reach)...)
		}
	}
	return levels
}

// follow compares a level with the copies that SecondLevel would make before and after the change.
func follow(old, next, zone *registry.TLD, reach Reach) LeftBehind {
	before := copyFor(old, zone)
	after := copyFor(next, zone)
	movesServers := hasSameHosts(zone, old) && !reflect.DeepEqual(old.Policy.ApexServers, next.Policy.ApexServers)
	if movesServers { // a copy that was made by hand may have another order, and addresses
		before.Policy.ApexServers = zone.Policy.ApexServers
		if hasAddresses(zone.Policy.ApexServers) {
			after.Policy.ApexServers = next.Policy.ApexServers
		}
	}
	oldValues := valuesOf(before)
	newValues := valuesOf(after)
	level := LeftBehind{Present: zone}
	doc := Of(zone)[0]
	var ownAmounts []string
	eachEntry(reflect.ValueOf(doc).Elem(), "", func(e Entry, place reflect.Value) {
		was := entryText(oldValues[e.Key])
		is := entryText(newValues[e.Key])
		if e.Value != was && hasAmounts(e.Key) {
			ownAmounts = append(ownAmounts, e.Key)
		}
		switch {
		case was == is, e.Value == is:
		case e.Value == was:
			level.Keys = append(level.Keys, e.Key)
			isOfServers := movesServers && (e.Key == "apex_servers" || e.Key == "soa.mname")
			isVital := isOfServers || e.Key == escrowKey
			if (isVital && reach.Vital) || (!isVital && reach.Others) {
				level.Taken = append(level.Taken, e.Key)
				place.Set(newValues[e.Key])
			} else {
				level.Kept = append(level.Kept, e.Key)
			}
		default:
			level.Own = append(level.Own, e.Key)
		}
	})
	if len(level.Taken) == 0 {
		return level
	}
	if slices.Contains(level.Taken, "currency") && len(ownAmounts) > 0 {
		level.Misfit = fmt.Errorf("its own amounts in %s would be in another currency", strings.Join(ownAmounts, ", "))
		return level
	}
	text, err := toml.Marshal(doc)
	if err == nil {
		level.Next, err = Read(bytes.NewReader(text), "the policy of "+string(zone.Name))
	}
	level.Misfit = err
	return level
}

func hasAmounts(key string) bool {
	return strings.Contains(key, "price") || slices.Contains([]string{"drop_fees", "premium_names", "promotions", "launch_phases"}, key)
}

func copyFor(parent, zone *registry.TLD) *registry.TLD {
	copied := &registry.TLD{Name: zone.Name, Policy: parent.Policy}
	clearOwnOfZone(&copied.Policy, zone.Name)
	copied.Policy.NoSacrificialDomain = false
	return copied
}

func hasSameHosts(a, b *registry.TLD) bool {
	hostsOf := func(tld *registry.TLD) (hosts []registry.DomainName) {
		for _, server := range tld.Policy.ApexServers {
			hosts = append(hosts, server.Name)
		}
		slices.Sort(hosts)
		return hosts
	}
	return slices.Equal(hostsOf(a), hostsOf(b))
}

func hasAddresses(servers []registry.ApexServer) bool {
	return slices.ContainsFunc(servers, func(s registry.ApexServer) bool { return len(s.Addresses) > 0 })
}

func valuesOf(tld *registry.TLD) map[string]reflect.Value {
	values := map[string]reflect.Value{}
	eachEntry(reflect.ValueOf(Of(tld)[0]).Elem(), "", func(e Entry, value reflect.Value) { values[e.Key] = value })
	return values
}
