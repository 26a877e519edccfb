package promises

import (
	"encoding/json"
	"errors"
	"fmt"
	"regexp"
	"slices"
)

// finding is one as `cadastre status --json` prints it.
type finding struct {
	Key, Urgency, Text string
}

// findings returns what the status lists, and reports whether its exit status calls for a person.
func (r *registry) findings() (all []finding, needsPerson bool, err error) {
	out, exit := r.operate("status", "--json")
	var status struct {
		ToDo []finding `json:"to_do"`
	}
	if err := json.Unmarshal([]byte(out), &status); err != nil {
		return nil, false, errors.Join(exit, err)
	}
	return status.ToDo, exit != nil, nil
}

// auditStatus now and then has more than a node fail, and requires a clean status afterwards.
func (s *story) auditStatus() {
	if s.isTimeFor("loses the secondary", 2) {
		s.loseSecondary()
	}
	if s.isTimeFor("loses the quorum", 5) {
		s.loseQuorum(0)
	}
	s.awaitCleanStatus()
}

// awaitFinding requires that the status calls for a person, with a finding whose key matches the pattern.
func (s *story) awaitFinding(pattern string) {
	s.t.Helper()
	key := regexp.MustCompile(pattern)
	s.holdSoon(dnsIsTrue, "the status", func() error {
		all, needsPerson, err := s.findings()
		if err != nil {
			return err
		}
		if !needsPerson || !slices.ContainsFunc(all, func(f finding) bool { return key.MatchString(f.Key) && f.Urgency != "note" }) {
			return fmt.Errorf("it does not warn of %s: %+v", pattern, all)
		}
		return nil
	})
}

// awaitCleanStatus requires that the status warns of nothing present. It rightly still counts the elections,
// stalled disks, slow commits and copies of the state of the last hour, into which the story packs the faults of years.
// It also rightly warns of the backups, since the nodes have a storage for backups only before a restore.
func (s *story) awaitCleanStatus() {
	expected := regexp.MustCompile(`^(Elections|DiskStalls|CommitSlow|RepeatedInstalls|OffsiteStopped)/`)
	isWarning := func(f finding) bool { return f.Urgency != "note" }
	isPresent := func(f finding) bool { return isWarning(f) && !expected.MatchString(f.Key) }
	s.t.Helper()
	s.holdSoon(othersCarryOn, "the status", func() error {
		all, needsPerson, err := s.findings()
		if slices.ContainsFunc(all, isPresent) {
			return fmt.Errorf("no fault is left, and it lists %+v", all)
		}
		if needsPerson != slices.ContainsFunc(all, isWarning) {
			return fmt.Errorf("its exit status does not fit %+v", all)
		}
		return err
	})
}
