package imports

import (
	"regexp"
	"slices"
	"strings"
)

// runAsForecast does a dry run and the run, and requires the same exit status, misfits and deletions.
func (s *story) runAsForecast(today int, args []string) (status int, report string) {
	dryStatus, dryReport := s.run(append(slices.Clone(args), "--dry-run"))
	status, report = s.run(args)
	forecast := consequences(dryReport)
	if differing := forecast.differences(consequences(report)); dryStatus != status || len(differing) > 0 {
		s.t.Errorf("day %d: the dry run has the exit status %d and the run %d", today, dryStatus, status)
		for _, at := range differing {
			s.t.Errorf("%s: the dry run says %q, and the run %q", at, forecast[at], consequences(report)[at])
		}
	}
	s.counts["forecasts"] += len(forecast)
	return status, report
}

// consequences returns the gist of each misfit and deletion in a report, by its object.
func consequences(report string) state {
	gist := regexp.MustCompile(`\[\w+\]$|^deleted|^.* is (in the zone file|published)`)
	found := state{}
	for line := range strings.Lines(report) {
		cells := strings.Split(strings.TrimSpace(line), "\t")
		finding, object, text := cells[0], cells[2], cells[3]
		if finding != "note" || strings.HasPrefix(text, "deleted") {
			found[finding+" "+object+" "+gist.FindString(text)] = []string{"so"}
		}
	}
	return found
}
