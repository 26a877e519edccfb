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

// LeftBehind is a second level that has the old values of settings which change in its parent.
type LeftBehind struct {
	// Present is the level as it is.
	Present *registry.TLD
	Keys    []string
	// Own are the changed keys for which it has a value of its own. A level may have only these.
	Own []string
	// Next has the new values of those keys. It is nil if they do not fit the level's other settings, and Misfit then says why.
	Next   *registry.TLD
	Misfit error
}

// String says what the level has.
func (l LeftBehind) String() string {
	return fmt.Sprintf("%s has the old value of %s", l.Present.Name, strings.Join(l.Keys, ", "))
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
func LevelsLeftBehind(old, next *registry.TLD, zones []*registry.TLD) (levels []LeftBehind) {
	for _, zone := range zones {
		if zone.Name.Parent() != old.Name {
			continue
		}
		level := follow(old, next, zone)
		if len(level.Keys)+len(level.Own) > 0 {
			levels = append(levels, level)
		}
		if level.Next != nil {
			levels = append(levels, LevelsLeftBehind(zone, level.Next, zones)...)
		}
	}
	return levels
}

// follow compares a level with the copies that SecondLevel would make before and after the change.
func follow(old, next, zone *registry.TLD) LeftBehind {
	before := copyFor(old, zone)
	after := copyFor(next, zone)
	if reflect.DeepEqual(zone.Policy.ApexServers, old.Policy.ApexServers) && hasAddresses(zone.Policy.ApexServers) { // copied by hand
		before.Policy.ApexServers = old.Policy.ApexServers
		after.Policy.ApexServers = next.Policy.ApexServers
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
			place.Set(newValues[e.Key])
		default:
			level.Own = append(level.Own, e.Key)
		}
	})
	if len(level.Keys) == 0 {
		return level
	}
	if slices.Contains(level.Keys, "currency") && len(ownAmounts) > 0 {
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

func hasAddresses(servers []registry.ApexServer) bool {
	return slices.ContainsFunc(servers, func(s registry.ApexServer) bool { return len(s.Addresses) > 0 })
}

func valuesOf(tld *registry.TLD) map[string]reflect.Value {
	values := map[string]reflect.Value{}
	eachEntry(reflect.ValueOf(Of(tld)[0]).Elem(), "", func(e Entry, value reflect.Value) { values[e.Key] = value })
	return values
}
