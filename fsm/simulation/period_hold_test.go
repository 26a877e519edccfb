package simulation_test

import (
	"strings"
	"time"

	"google.golang.org/protobuf/proto"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

func (g *dice) restoreBackup() proto.Message {
	raise := &fsmpb.NumbersRaise{Floor: uint64(g.number + g.IntN(50))}
	if g.level >= registry.LevelRestoreHolds {
		raise.Periods = &fsmpb.PeriodsHold{FromMs: g.now.UnixMilli(), Hours: pick[uint32](g, 1, 72, 720)}
	}
	if g.level >= registry.LevelRestoredAccess && g.oneIn(2) {
		raise.LoginsFromMs = g.now.UnixMilli()
		raise.Periods.ReviewsRegistrations = g.oneIn(2)
	}
	return raise
}

func (g *dice) periodsResume() proto.Message {
	return &fsmpb.PeriodsResume{InHours: pick[uint32](g, 0, 0, 0, 48)}
}

// lostTimeHold keeps a name, and sometimes shuts out a registrar.
func (g *dice) lostTimeHold() proto.Message {
	id := pick(g, g.registrars.keys...)
	hold := &fsmpb.LostTimeHold{Sales: []*fsmpb.LostSale{{Name: string(pick(g, g.names...)), Registrar: id}}}
	if g.oneIn(3) {
		hold.Registrars = []*fsmpb.LostAccess{{Registrar: id, Changes: []string{string(pick(g, registry.AccessChanges()...))}}}
	}
	return hold
}

// lostTimeRelease returns one of the commands that would end something, or nil.
func (g *dice) lostTimeRelease() proto.Message {
	if releases := g.w.listLostTimeReleases(); len(releases) > 0 {
		return pick(g, releases...)
	}
	return nil
}

func (w *world) listLostTimeReleases() (releases []*fsmpb.LostTimeRelease) {
	for _, r := range w.is.registrars.rows {
		if r.IsAccessHeld() {
			releases = append(releases, &fsmpb.LostTimeRelease{AdmittedRegistrar: string(r.ID)})
		}
	}
	for _, sale := range w.is.lostSales {
		releases = append(releases, &fsmpb.LostTimeRelease{Name: string(sale.Name)}, &fsmpb.LostTimeRelease{NamesOfRegistrar: string(sale.Registrar)})
	}
	return releases
}

// lostSales: a name that is kept after a restore goes only to its registrar, unless staff import it.
const lostSales invariant = "lost sales"

func (b *books) lostSale(e *event, t *touch) {
	if t.old != nil || t.next == nil || strings.Contains(e.does, "import") {
		return
	}
	for _, sale := range e.was.lostSales {
		b.require(e, sale.Name != t.next.Name || sale.Registrar == t.next.Sponsor, lostSales,
			"%s is kept for %s, and went to %s", sale.Name, sale.Registrar, t.next.Sponsor)
	}
}

// isTimeStopped reports whether no period runs under the TLD.
func (s *state) isTimeStopped(tld registry.DomainName) bool {
	return s.holdsPeriods || s.isOut || s.isFrozen(tld)
}

// outageEvery is how many steps apart those are before which the registry may be down.
const outageEvery = 13

// passOutage has the registry down for up to 30 hours of the time until the target.
func (w *world) passOutage(target time.Time) {
	isManual := false
	w.view(func(tx *store.ReadTx) { isManual = tx.ClockMode() == registry.ClockManual })
	if isManual || target.Sub(w.now) < time.Hour || !w.hasLevel(registry.LevelOutages) || !w.settle() {
		return
	}
	w.send(command(cluster(), &fsmpb.Tick{IsRegular: true}, "tick"))
	w.is.isOut, w.now = true, w.now.Add(min(target.Sub(w.now), 30*time.Hour))
	w.settle()
}

// timeOfCodes returns the time at which a transfer code must have been valid to be accepted now.
func (s *state) timeOfCodes() time.Time {
	if s.holdsPeriods {
		return s.hold.From
	}
	return s.now
}

// noteRestore writes down when the names of the house registrar came from a backup.
func (b *books) noteRestore(e *event) {
	if house, found := e.tx.HouseRegistrar(); found && e.does == "numbers_raise" && e.isDone() && e.tx.FeatureLevel() >= registry.LevelRestoreEndsCodes {
		if b.houseRestored == nil {
			b.houseRestored = map[registry.RegistrarID]time.Time{}
		}
		b.houseRestored[house.ID] = e.is.now
	}
}
