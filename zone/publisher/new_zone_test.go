package publisher_test

import (
	"strings"
	"testing"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
)

// TestNewZoneHasItsKeysAtOnce validates the very first publication: the parent of a TLD that comes
// from elsewhere has its DS record already.
func TestNewZoneHasItsKeysAtOnce(t *testing.T) {
	for _, signing := range []registry.SigningPolicy{{Denial: registry.DenialNSEC}, {Denial: registry.DenialNSEC3}, {Denial: registry.DenialNSEC3, OptOut: true}} {
		n := newSigningNode(t, signing)
		n.addDelegation(t, "first")
		p := n.nextPublication(t)
		n.mustPropose(t, &fsmpb.Command{
			Actor: &fsmpb.Actor{Kind: fsmpb.ActorKind_ACTOR_KIND_SYSTEM, Id: "publisher"}, Body: &fsmpb.Command_ZonePublish{ZonePublish: p},
		})
		if apex, _, _ := n.published(t, "example"); !strings.Contains(apex, "IN\tDNSKEY\t") {
			t.Errorf("%s: the first apex has no keys:\n%s", signing.Denial, apex)
		}
		n.validate(t)
	}
}
