package imports

import (
	"slices"
	"strings"
)

// chooseForm begins with either form, and now and then lets a second zone file follow the first.
func (s *story) chooseForm(today int) {
	switch {
	case today == 0:
		s.form = pick(s.old, zoneFile, tables)
	case s.form == tables, today == 2 && s.old.chance(60):
		s.form = zoneFile
	default:
		s.form = tables
	}
}

// shownInZone returns the names that have records in the old zone, or hosts with some.
func (s *story) shownInZone() map[string]bool {
	names := map[string]bool{}
	for record := range s.old.zone() {
		names[above(strings.Fields(record)[0])] = true
	}
	return names
}

// hasRestoredName reports whether the old zone delegates a name that the last tables had as deleted.
// A zone file cannot restore it, so the import must report it.
func (s *story) hasRestoredName() bool {
	for record := range s.old.zone() {
		if slices.Contains(s.ofTables["domain "+strings.Fields(record)[0]+" statuses"], "pendingDelete") {
			return true
		}
	}
	return false
}

// judgeTurn requires a zone file to leave all that only tables can say, and to leave no name that neither has.
func (s *story) judgeTurn(today int, stored state) {
	if s.form == tables {
		s.ofTables = stored
		return
	}
	for _, at := range keys(s.ofTables) {
		if !slices.Contains([]string{"registrar", "roid", "expiry", "holder", "person"}, strings.Fields(at)[2]) {
			continue
		}
		s.counts["values kept"]++
		if !slices.Equal(stored[at], s.ofTables[at]) {
			s.t.Errorf("day %d: a zone file changed %s from %q to %q", today, at, s.ofTables[at], stored[at])
		}
	}
	inZone := s.shownInZone()
	for _, at := range keys(stored) {
		name := strings.Fields(at)[1]
		if strings.HasSuffix(at, " expiry") && s.ofTables[at] == nil && !inZone[name] {
			s.t.Errorf("day %d: %s is registered, and neither the tables nor the zone file have it", today, name)
		}
	}
}
