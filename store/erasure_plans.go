package store

import (
	"crypto/sha256"
	"encoding/hex"
	"math"
	"strconv"
	"strings"

	"cadastre/registry"
)

// The reason of a plan stands in the plan, in the audit log, in its proposal, and in each version that the plan has
// made. An erasure changes the first three at once. A plan can have a million versions, so ticks change those.

// TaskPlanReason gives the versions that a plan has made the plan's present reason. Its subject is a PlanReasonTask.
const TaskPlanReason TaskKind = 173

// PlanReasonTask says which versions get the reason of a plan. It has a digest of their reason instead of the erased text.
type PlanReasonTask struct {
	Plan   uint64
	digest string
}

// ParsePlanReasonTask reads the subject of a TaskPlanReason.
func ParsePlanReasonTask(subject string) PlanReasonTask {
	digits, digest, _ := strings.Cut(subject, " ")
	number, err := strconv.ParseUint(digits, 10, 64)
	if err != nil {
		corrupt("erasure of a plan's reason", errRow)
	}
	return PlanReasonTask{Plan: number, digest: digest}
}

func digestReason(reason string) string {
	sum := sha256.Sum256([]byte(reason))
	return hex.EncodeToString(sum[:8])
}

// beginPlanReason has ticks replace the former reason of a plan in its versions.
func (tx *Tx) beginPlanReason(number uint64, former string) {
	tx.PutTask(TaskPlanReason, strconv.FormatUint(number, 10)+" "+digestReason(former), "")
}

// redactReasonsOfPlan applies redact to the reason of a plan, and to what the audit log and its proposal say about it.
func (tx *Tx) redactReasonsOfPlan(number uint64, redact func(*string)) {
	isChanged := func(text *string) bool {
		former := *text
		redact(text)
		return *text != former
	}
	if p, found := tx.Plan(number); found {
		former := p.Reason
		if isChanged(&p.Reason) {
			tx.PutPlan(p)
			tx.beginPlanReason(number, former)
		}
	}
	subject := registry.PlanSubject(number)
	var indexes []uint64
	tx.scan(tableReasonOf.key().str(subject), nil, func(rest, _ []byte) bool {
		indexes = append(indexes, decodeUint("reason", rest))
		return true
	})
	for _, index := range indexes {
		entry := tx.changesOfEntry(index)
		for i := range entry.changes {
			c := &entry.changes[i]
			if c.Key != subject || !isChanged(&c.Reason) {
				continue
			}
			tx.set(tableChanges.key().uint(index), writeRow(&entry, entryChangesFields))
			if p, found := tx.Proposal(c.Proposal); found && isChanged(&p.Reason) {
				tx.PutProposal(p)
			}
		}
	}
}

// eraseReasonOfPlan erases a text wherever it is the reason of a plan.
func (tx *Tx) eraseReasonOfPlan(number uint64, reason string) {
	tx.redactReasonsOfPlan(number, func(text *string) { eraseEqual(reason, text) })
}

// findPlanReason returns a function that erases the reason of a plan, or nil if there is nothing to erase.
func findPlanReason(tx *ReadTx, e *registry.Erasure) func(*Tx) {
	p, found := tx.Plan(registry.ParsePlanSubject(e.Subject))
	if !found || p.CreatedAt.After(e.At) || p.Reason == "" || p.Reason == registry.ErasedText {
		return nil
	}
	return func(tx *Tx) { tx.eraseReasonOfPlan(p.Number, p.Reason) }
}

// CopyReasonOfPlan gives the plan's present reason to the versions that the plan has made of an object, and to those that
// it has made in the same step. It leaves out what an open case needs as evidence.
func (tx *Tx) CopyReasonOfPlan(task PlanReasonTask, p *Plan, roid registry.ROID) {
	// Another erasure may have taken more from a version than from the plan, and that must not come back.
	hasFormerReason := func(v *Version) bool {
		isFormer := p.Reason == registry.ErasedText || digestReason(v.Reason) == task.digest
		return v.Plan == p.Number && v.Reason != p.Reason && isFormer
	}
	var places []registry.LogPlace
	tx.VersionsBack(roid, math.MaxUint64, 0, func(v *Version) bool {
		if v.Index != tx.at.Index && hasFormerReason(v) {
			places = append(places, v.Place())
		}
		return !v.At.Before(p.CreatedAt)
	})
	for _, place := range places {
		for _, c := range tx.ChangesAt(place) {
			v := c.Content
			if hasFormerReason(v) && tx.OpenCaseAbout(c.Key) == nil && tx.OpenCaseAbout(v.Case) == nil {
				v.Reason = p.Reason
				tx.rewriteVersion(c.ROID, v)
			}
		}
	}
}
