package promises

import (
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"cadastre/internal/pause"
)

const (
	// shortestOutage is the published time from which periods stand still.
	shortestOutage = 5 * time.Minute
	// outageTolerance covers the ticks by which the registry knows when an outage began and ended.
	outageTolerance = 30 * time.Second
)

// loseQuorum kills two nodes for at least the given time. Meanwhile the third must answer DNS and report the loss.
func (s *story) loseQuorum(length time.Duration) {
	s.auditDNS()
	s.failed = s.cluster.Others(s.anyNodes()[0].ID, false)
	s.note("loses the quorum", s.failed)
	for _, id := range s.failed {
		s.require(s.cluster.Kill(id))
	}
	end := time.Now().Add(length)
	for {
		s.awaitFinding("^NoLeader/")
		s.auditDNS()
		if time.Now().After(end) {
			break
		}
		s.require(pause.For(s.t.Context(), length/10))
	}
	for _, id := range s.failed {
		s.require(s.cluster.StartNode(id))
	}
	s.failed = nil
	s.awaitNodes()
}

// TestStoryOutage loses the quorum for five real minutes, since a manual clock has no outages. The sponsor of a
// name gets that time back to answer a transfer, and a drop that was announced for a later day stays.
func TestStoryOutage(t *testing.T) {
	if !enterNetwork(t, buildPresent) {
		return
	}
	s := newStory(startRegistry(t, os.Getenv(programVariable), time.Time{}), *firstSeed)
	s.awaitCleanStatus()
	s.mustOperate("tld", "set", lapsingTLD, "--yes",
		"add_grace_days=0", "redemption_days=0", "drop_list=true", "purge_time_seconds=50400")
	const moving, dropping = "moving.test", "dropping.test"
	send := func(who, line string, body object) string {
		a := s.call(who, line, body)
		s.hold(othersCarryOn, a.isOK(), line, "it gets %v", a)
		return a.body
	}
	for _, text := range []string{moving, dropping} {
		send(registrarA, "POST /domains", object{"name": text})
	}
	send(registrarA, "DELETE /domains/"+dropping, nil)
	code := member(send(registrarA, "POST /domains/"+moving+"/transfer-code", nil), "code")
	send(registrarB, "POST /domains/"+moving+"/transfer", object{"code": code})
	answerBy := s.timeOf(moving, "act_at")
	freeAt := s.timeOf(dropping, "free_at")

	s.now = time.Now()
	s.loseQuorum(shortestOutage)
	length := time.Since(s.now)

	s.holdSoon(periodsAreKept, moving, func() error {
		given := s.timeOf(moving, "act_at").Sub(answerBy)
		if given < shortestOutage || given > length+outageTolerance {
			return fmt.Errorf("an outage of %v has moved its transfer by %v", length, given)
		}
		return nil
	})
	after := s.timeOf(dropping, "free_at")
	s.hold(periodsAreKept, after.Equal(freeAt), dropping, "its drop has moved from %v to %v", freeAt, after)
	s.awaitCleanStatus()
	all, _, err := s.findings()
	s.require(err)
	isShown := slices.ContainsFunc(all, func(f finding) bool { return strings.HasPrefix(f.Key, "RecentOutage/") })
	s.hold(periodsAreKept, isShown, "the status", "it does not show the outage: %+v", all)
	s.checkData()
}

// timeOf returns the time under a key of a domain's document.
func (s *story) timeOf(text, key string) time.Time {
	document := s.must("GET /domains/"+text, nil)
	found := regexp.MustCompile(`"` + key + `": ?"([^"]+)"`).FindStringSubmatch(document)
	s.hold(periodsAreKept, found != nil, text, "it has no %s: %s", key, document)
	at, err := time.Parse(time.RFC3339, found[1])
	s.require(err)
	return at
}
