package simulation_test

import (
	"cmp"
	"regexp"
	"slices"
	"testing"
)

// knownFault is a wrong rule of an earlier feature level, which stays as it was released.
type knownFault struct {
	what string
	// breach matches what the simulation says of it.
	breach string
	// world is one of seed 1 in which it shows.
	world uint64
}

func faultsOfLevel5() []knownFault {
	return []knownFault{
		{"the author settles an urgent command", `^two people by approval_decide: .* has settled`, 2},
		{"one person redirects a name", `^two people by case_act: .* names`, 1},
		{"an approved call is approved again", `^once .* approved again`, 7},
		{"a host's rename passes the change limit", `^change limit by host_update: .*\(delegation`, 7},
		{"a host's rename passes manual review", `^review by host_update: .* delegation`, 4},
		{"a host's rename passes a freeze", `^freezes by host_update: .* delegation`, 8},
		{"a contact of a frozen name is changed", `^freezes by contact_update`, 0},
		{"a contact's code passes the change limit", `^change limit by contact_update: .* contact's code`, 2},
		{"unanswered transfers pass the change limit", `^change limit by tick`, 13},
		{"an import changes a locked name", `^locks by domain_import: .* delegation`, 15},
		{"a waiting update outlives its sponsor", `^pending by domain_server_transfer`, 6},
		{"an unlock is tied to no version", `^versions by approved domain_unlock`, 31},
		{"closing a case is tied to no version", `^versions by approved case_close`, 9},
		{"an approved transfer goes to a registrar without the right", `^rights by approved domain_transfer_\w+: .* any more`, 4},
		{"the proposal of a revoked operator runs", `^rights by approved .* revoked`, 2},
		{"a refused registration leaves its hosts", `^orphaned-host`, 4},
		{"a name that a case renewed is deleted", `^terms by tick: .* was deleted`, 9},
		{"money that was set aside stays so", `^stranded-reservation`, 20},
		{"a registrar's proposal waits after its end", `^endings by tick`, 2},
		{"a redirect points below a free name", `^redirects by domain_create`, 22},
		{"a redirect has a DS record that no server loads", `^invalid-ds: .* redirect`, 26},
		{"a name expires under a case's lock", `^periods by tick: .* locked by a case`, 1},
		{"the time for a restore's report runs while it is refused", `^periods by tick: the time to report .* could not use`, 2},
		{"the time to answer a transfer runs in a freeze", `^periods by tick: the time to answer .* could not use`, 39},
		{"the time to restore runs while that is refused", `^periods by tick: the time to restore .* could not use`, 0},
		{"a decision tells of a secret case", `^secret cases by domain_server_set`, 12},
		{"a case stays open to registrars though it is to be secret", `^secret cases by case_`, 9},
		{"a restore costs more than was agreed to", `^prices by domain_restore_report`, 340},
	}
}

// mostWorlds is in how many the simulation has to find each fault by itself.
const mostWorlds = 400

// TestFindsTheFaultsOfLevel5 keeps the simulation from going blind. It looks into the worlds in
// which the faults showed before and, since any change of a generator gives other worlds, then into
// others.
func TestFindsTheFaultsOfLevel5(t *testing.T) { findFaults(t, 5, faultsOfLevel5()) }

// findFaults is content with one fault under -short.
func findFaults(t *testing.T, level uint32, faults []knownFault) {
	t.Helper()
	r, missing, isUsedUp := newRun(1, level), slices.Clone(faults), map[uint64]bool{}
	r.goesOn = true
	isDone := func() bool { return len(missing) <= sized(0, len(faults)-1) }
	// look plays a world until it has shown the faults that are wanted of it.
	look := func(number uint64, isWanted func(knownFault) bool) {
		var patterns []string
		for _, fault := range missing {
			if isWanted(fault) || testing.Short() {
				patterns = append(patterns, fault.breach)
			}
		}
		if len(patterns) == 0 || isDone() || isUsedUp[number] {
			return
		}
		r.isEnough = showsSome(patterns, sized(len(patterns), 1))
		_, breaches := r.world(number, stepsOfWorld, nil)
		isUsedUp[number] = !r.isEnough(breaches)
		missing = slices.DeleteFunc(missing, func(fault knownFault) bool {
			isFound := shows(breaches, fault.breach)
			if isFound && isWanted(fault) && fault.world != number {
				t.Logf("write down world %d for: %s", number, fault.what)
			}
			return isFound
		})
	}
	slices.SortStableFunc(faults, func(a, b knownFault) int { return cmp.Compare(a.world, b.world) })
	for _, noted := range faults {
		look(noted.world, func(fault knownFault) bool { return fault.world == noted.world })
	}
	for number := range uint64(mostWorlds) {
		look(number, func(knownFault) bool { return true })
	}
	if !isDone() {
		t.Errorf("not found in %d worlds: %v", mostWorlds, missing)
	}
}

// shows reports whether one of the breaches matches the pattern.
func shows(breaches []breach, pattern string) bool {
	matcher := regexp.MustCompile(pattern)
	return slices.ContainsFunc(breaches, func(b breach) bool { return matcher.MatchString(b.String()) })
}

// showsSome returns a test of whether the growing breaches of one world match so many patterns.
func showsSome(patterns []string, count int) func([]breach) bool {
	left, seen := slices.Clone(patterns), 0
	return func(breaches []breach) bool {
		if len(breaches) > seen {
			left = slices.DeleteFunc(left, func(pattern string) bool { return shows(breaches[seen:], pattern) })
			seen = len(breaches)
		}
		return len(patterns)-len(left) >= count
	}
}
