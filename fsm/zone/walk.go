package zone

import (
	"net/netip"
	"time"

	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

func checkZoneWalked(k *core.Checker, c *fsmpb.ZoneWalked) {
	k.Name("tld", c.GetTld())
	k.Count("answered", len(c.GetAnswered()), store.MaxWalkedAddresses)
	for _, server := range c.GetAnswered() {
		k.Name("name", server.GetName())
		address, err := netip.ParseAddr(server.GetAddress())
		k.Require(err == nil && address.Zone() == "", "address", server.GetAddress(), "this is not an IP address")
	}
}

// zoneWalked records what the walks from the parent have shown. The first report makes the zone live.
func zoneWalked(ctx *core.Context, c *fsmpb.ZoneWalked) (*fsmpb.Result, error) {
	tld, err := ctx.RequireTLD(registry.DomainName(c.GetTld()))
	if err != nil {
		return nil, err
	}
	if !ctx.Tx().MayBeLive(tld) {
		return nil, core.Refuse(registry.CodeStatusProhibits, "tld", string(tld.Name), "its parent is not watched, or it follows another registry")
	}
	guard := ctx.Tx().ZoneGuard(tld.Name)
	walk := &guard.Walk
	if !walk.IsLive() {
		walk.LiveSince = ctx.Now()
	}
	switch {
	case !c.GetFails():
		walk.FailingSince = time.Time{}
	case walk.FailingSince.IsZero():
		walk.FailingSince = ctx.Now()
	}
	walk.Answered = nil
	for _, server := range c.GetAnswered() {
		walk.Answered = append(walk.Answered, store.ServerAddress{Name: registry.DomainName(server.GetName()), Address: server.GetAddress()})
	}
	ctx.Tx().PutZoneGuard(tld.Name, &guard)
	return core.OK(), nil
}

// forgetWalksBelowNew ends the state of being live for the zones that a new TLD becomes the parent of. They follow its setting from now on.
func forgetWalksBelowNew(ctx *core.Context, old, next *registry.TLD) error {
	if old == nil {
		forgetWalks(ctx, next.Name)
	}
	return nil
}

// forgetUnwatched ends that state for a zone and those below, if its parent is no longer watched or the registry no longer runs it.
func forgetUnwatched(ctx *core.Context, old, next *registry.TLD) {
	wasWatched := old != nil && ctx.Tx().ParentServer(old) != ""
	if wasWatched && (next == nil || !ctx.Tx().MayBeLive(next)) {
		forgetWalks(ctx, old.Name)
	}
}

func forgetWalks(ctx *core.Context, top registry.DomainName) {
	if !ctx.Has(registry.LevelLiveZones) {
		return
	}
	for _, tld := range ctx.Tx().TLDs() {
		if tld.Name != top && !tld.Name.IsBelow(top) {
			continue
		}
		if guard := ctx.Tx().ZoneGuard(tld.Name); guard.Walk.IsLive() {
			guard.Walk = store.ZoneWalk{}
			ctx.Tx().PutZoneGuard(tld.Name, &guard)
		}
	}
}
