package publisher_test

import (
	"fmt"
	"runtime"
	"runtime/debug"
	"slices"
	"testing"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/test/size"
)

// TestChainAndBackCost takes a zone from one denial chain to the other and back, which signs a
// record for each name like the first signing: it may take twice as much. Allocations measure it,
// whatever else the machine does.
func TestChainAndBackCost(t *testing.T) {
	n := newSigningNode(t, registry.SigningPolicy{})
	n.asRegistrar(t, &fsmpb.Command{Body: &fsmpb.Command_HostCreate{HostCreate: &fsmpb.HostCreate{Name: "ns.shared.net", Roid: "HSHARED"}}})
	for i := range size.Of(500, 2000) {
		create := &fsmpb.DomainCreate{Name: fmt.Sprintf("n%d.example", i), Roid: fmt.Sprintf("N%d", i), NameServers: []string{"ns.shared.net"}}
		n.asRegistrar(t, &fsmpb.Command{Body: &fsmpb.Command_DomainCreate{DomainCreate: create}})
	}
	n.settle(t)
	cost := func(denial registry.Denial) uint64 {
		n.sign(t, registry.SigningPolicy{Denial: denial})
		var before, after runtime.MemStats
		runtime.ReadMemStats(&before)
		n.settle(t)
		runtime.ReadMemStats(&after)
		return after.Mallocs - before.Mallocs
	}
	factor := uint64(2)
	if build, _ := debug.ReadBuildInfo(); slices.Contains(build.Settings, debug.BuildSetting{Key: "-race", Value: "true"}) {
		factor = 3 // sync.Pool then drops iterators at random, so that reading allocates too
	}
	first := cost(registry.DenialNSEC3)
	for _, denial := range []registry.Denial{registry.DenialNSEC, registry.DenialNSEC3} {
		if took := cost(denial); took > factor*first {
			t.Errorf("to %s takes %d allocations, the first signing %d", denial, took, first)
		}
	}
}
