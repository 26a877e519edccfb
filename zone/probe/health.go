package probe

import (
	"bytes"
	"context"
	"maps"
	"slices"
	"sync"
	"time"

	"cadastre/fsm"
	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
	"cadastre/zone"
)

const (
	// maxSuspects bounds the failing domains that a node tracks before they are recorded, which
	// take some 30 MB. Further failing domains are found again a week later.
	maxSuspects = 200_000
	// minFailureGap keeps visits that come close together, as after an outage, from counting twice.
	minFailureGap = 12 * time.Hour
	// turnSlack is by how much a visit may come earlier in the day than the visit three days
	// before.
	turnSlack = maxRound
	// suspectsFile is the file in which the suspects are saved.
	suspectsFile = "prober-suspects.json"
)

// health is the job that tests each delegation once a week, and a failing one every day.
type health struct {
	*Prober
	mu       sync.Mutex
	suspects map[registry.DomainName]suspect
	// isChanged says that the suspects differ from those in the file.
	isChanged bool
}

// suspect is a delegation that has failed or could not be tested, and is not in the state. Only the
// node that found it knows of it.
type suspect struct {
	Digest   []byte    `json:"digest"`
	Failures int       `json:"failures"`
	First    time.Time `json:"first"`
	Last     time.Time `json:"last"`
}

// healthVisit is a visit together with what the state records about the delegation.
type healthVisit struct {
	*Visit
	delegation *registry.Delegation
	// record is nil unless the delegation is recorded as failing.
	record *registry.FailingDelegation
	// wasTold is set if the state remembers a message to the registrar about a failure. mayTell is
	// set if another message may be sent.
	wasTold, mayTell bool
}

// Plan implements Job.
func (h *health) Plan(tx *store.ReadTx, visit *Visit) func(context.Context) {
	v := &healthVisit{Visit: visit}
	v.record, _ = tx.Failing(v.Domain)
	toldAt, wasTold := tx.FailingNoticeAt(v.Domain.Name)
	v.wasTold, v.mayTell = wasTold, !wasTold || v.Now.Sub(toldAt) >= registry.FailingNoticeGap
	h.mu.Lock()
	_, isSuspect := h.suspects[v.Domain.Name]
	h.mu.Unlock()
	switch isTested := v.TLD.Policy.Automation.Checks && v.Domain.IsTestable(); {
	case isTested && (v.IsWeekly || v.record != nil || (isSuspect && !v.IsRequested)):
		v.delegation = zone.DelegationOf(tx, v.Domain)
		return func(ctx context.Context) { h.test(ctx, v) }
	case v.record != nil || (!isSuspect && v.wasTold && v.mayTell):
		return func(ctx context.Context) { h.clear(ctx, v) }
	default:
		return nil
	}
}

// verdict is what one or two nodes have found.
type verdict struct {
	// isKnown is false if a node could not complete its test.
	isKnown  bool
	failures []registry.Finding
	nodes    []string
}

func (h *health) test(ctx context.Context, v *healthVisit) {
	found := h.judge(ctx, v, registry.Routine)
	since := v.Now
	if v.record == nil && ctx.Err() == nil && (!found.isKnown || len(found.failures) > 0) {
		s := h.suspect(v, found.isKnown)
		if since = s.First; s.Failures < registry.MinFailures || v.Now.Sub(since) < registry.MinFailingTime-turnSlack {
			return
		}
	}
	if len(found.failures) > 0 && !v.isRecorded(found.failures) {
		found = h.judge(ctx, v, registry.Decisive)
	}
	switch {
	case !found.isKnown:
	case len(found.failures) == 0:
		h.clear(ctx, v)
	case !v.isRecorded(found.failures):
		report := &fsmpb.DelegationReport{
			Findings: core.FindingsToProto(found.failures), Digest: v.Domain.DelegationDigest(), SinceMs: since.UnixMilli(), Nodes: found.nodes,
		}
		if h.report(ctx, v, report) {
			h.forget(v.Domain.Name)
		}
	}
}

// isRecorded reports whether a report of the failures would change nothing.
func (v *healthVisit) isRecorded(failures []registry.Finding) bool {
	return v.record != nil && !v.mayTell && slices.EqualFunc(stored(failures), v.record.Findings, registry.Finding.SameAs)
}

func stored(findings []registry.Finding) []registry.Finding {
	return findings[:min(len(findings), registry.MaxStoredFindings)]
}

// judge tests the delegation. If there is another node with a prober, it has that node confirm the
// failures.
func (h *health) judge(ctx context.Context, v *healthVisit, urgency registry.Urgency) verdict {
	own, err := h.Test(ctx, v.delegation, urgency)
	if err != nil {
		return verdict{}
	}
	failures := own.Failures()
	others := without(h.liveNodes(ctx), []string{h.NodeID})
	if len(failures) == 0 || len(others) == 0 || v.isRecorded(failures) {
		return verdict{isKnown: len(failures) > 0 || own.IsComplete(), failures: stored(failures), nodes: []string{h.NodeID}}
	}
	for len(others) > 0 {
		node := ownerOf(v.Domain.Name, others)
		others = without(others, []string{node})
		second, err := h.Peers.TestOn(ctx, node, v.delegation, urgency)
		if err != nil {
			continue
		}
		confirmed := slices.DeleteFunc(slices.Clone(failures), func(f registry.Finding) bool {
			// Resolvers in two places may be given different addresses of one server.
			return !slices.ContainsFunc(second.Findings, func(other registry.Finding) bool {
				return other.SameAs(f) || (other.Fault == f.Fault && other.Server == f.Server && !answeredAt(second, f))
			})
		})
		if len(confirmed) > 0 || second.IsComplete() {
			return verdict{isKnown: true, failures: stored(confirmed), nodes: []string{h.NodeID, node}}
		}
	}
	return verdict{}
}

// answeredAt reports whether a test had an answer from the address that the finding is about.
func answeredAt(test *registry.DelegationTest, f registry.Finding) bool {
	return slices.ContainsFunc(test.Answers, func(a registry.ServerAnswer) bool { return a.Address == f.Address })
}

// clear drops the suspect and the records of a delegation that works or is no longer tested.
func (h *health) clear(ctx context.Context, v *healthVisit) {
	h.forget(v.Domain.Name)
	if v.record != nil || (v.wasTold && v.mayTell) {
		h.report(ctx, v, &fsmpb.DelegationReport{Nodes: []string{h.NodeID}})
	}
}

// report commits a result and reports whether that worked. If not, the next visit tries again.
func (h *health) report(ctx context.Context, v *healthVisit, report *fsmpb.DelegationReport) bool {
	report.Name, report.TestedAtMs = string(v.Domain.Name), v.Now.UnixMilli()
	result, err := h.Proposer.Propose(ctx, &fsmpb.Command{
		Actor: &fsmpb.Actor{Kind: fsmpb.ActorKind_ACTOR_KIND_SYSTEM, Id: "prober"}, Body: &fsmpb.Command_DelegationReport{DelegationReport: report},
	})
	if err == nil {
		err = fsm.ResultError(result)
	}
	if err != nil && ctx.Err() == nil {
		h.Log.Info("the result of a test was not recorded", "domain", v.Domain.Name, "error", err)
	}
	return err == nil
}

// suspect makes the delegation a suspect, so that it is tested again tomorrow. It counts a failure
// if hasFailed is true, and returns the updated suspect.
func (h *health) suspect(v *healthVisit, hasFailed bool) suspect {
	h.mu.Lock()
	defer h.mu.Unlock()
	s, isKnown := h.suspects[v.Domain.Name]
	if digest := v.Domain.DelegationDigest(); !bytes.Equal(s.Digest, digest) || s.Failures == 0 || s.Last.After(v.Now) {
		s = suspect{Digest: digest, First: v.Now, Last: v.Now}
	}
	if hasFailed && (s.Failures == 0 || v.Now.Sub(s.Last) >= minFailureGap) {
		s.Failures = s.Failures + 1
		s.Last = v.Now
	}
	if isKnown || len(h.suspects) < maxSuspects {
		h.suspects[v.Domain.Name] = s
		h.isChanged = true
	}
	return s
}

func (h *health) forget(name registry.DomainName) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if _, isKnown := h.suspects[name]; isKnown {
		delete(h.suspects, name)
		h.isChanged = true
	}
}

func (h *health) count() int {
	h.mu.Lock()
	defer h.mu.Unlock()
	return len(h.suspects)
}

func (h *health) load() {
	var suspects map[registry.DomainName]suspect
	h.Prober.load(suspectsFile, &suspects)
	h.mu.Lock()
	defer h.mu.Unlock()
	maps.Copy(h.suspects, suspects)
}

// save writes the suspects to their file. It drops the suspects that have had no visit for more
// than a week, because their domains are gone or are now visited by another node.
func (h *health) save(now time.Time) {
	h.mu.Lock()
	maps.DeleteFunc(h.suspects, func(_ registry.DomainName, s suspect) bool { return now.Sub(s.Last) > week+day })
	var changed map[registry.DomainName]suspect
	if h.isChanged {
		changed = maps.Clone(h.suspects)
		h.isChanged = false
	}
	h.mu.Unlock()
	if changed != nil {
		h.Prober.save(suspectsFile, changed)
	}
}
