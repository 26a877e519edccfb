package migration

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/zone"
)

// The answer to sending an object supplies the counts, the notes, and what the passing of time will
// do to the object. Whether the registry has the object as the source has it is asked afterwards,
// in the read-back, so that each run reports a difference until it is gone. A dry run has only the
// first answer.

// answer is what the registry says about one object.
type answer struct {
	outcome core.ImportOutcome
	remarks []*fsmpb.FieldError
	// forecast is the object as it would be after the import. Only a dry run gets it, from
	// fsmpb.Result.
	forecast *fsmpb.ImportedObject
}

func (a answer) isChange() bool { return isChange(byte(a.outcome)) }

// hasArrived reports whether the object is in the registry, or would be.
func (a answer) hasArrived() bool {
	outcome := a.outcome &^ core.ImportOtherID
	return outcome == core.ImportCreated || outcome == core.ImportPresent || outcome == core.ImportCorrected
}

// lastRemark is the reason of a refusal, or what a correction changes.
func (a answer) lastRemark() string {
	if len(a.remarks) == 0 {
		return ""
	}
	return a.remarks[len(a.remarks)-1].GetReason()
}

// isForecast reports whether a loss is about what the passing of time will do, rather than about a
// difference from the source.
func isForecast(loss core.ImportLoss) bool {
	return loss == core.LossExpired || loss == core.LossDeletion || loss == core.LossDueTransfer || loss == core.LossRenewal || loss == core.LossPolicy
}

// reportWork counts and reports what the run did to an object.
func (m *importer) reportWork(r *record, a answer) {
	if a.outcome == core.ImportRefused {
		return
	}
	for _, remark := range a.remarks {
		if loss := core.ImportLoss(remark.GetField()); remark.GetIsLoss() && isForecast(loss) {
			m.summary.Due.add(remark)
			m.loseNamed(loss, r, "%s", remark.GetReason())
		} else if !remark.GetIsLoss() && remark.GetField() != core.RemarkChangedHere {
			m.report(findingNote, r, "", remark.GetReason())
		}
	}
	count := m.summary.count(r.kind())
	switch a.outcome &^ core.ImportOtherID {
	case core.ImportCreated:
		count.Created++
	case core.ImportCorrected:
		if r.GetIsRemoved() && r.kind() == registry.KindDomain {
			m.summary.Following.Undelegated++
		} else {
			count.Corrected++
		}
	case core.ImportPresent:
		if !r.GetIsRemoved() && !r.GetIsUnchanged() {
			count.Present++
		}
	case core.ImportRemoved:
		m.summary.Following.Deleted.add(r.kind())
		if r.kind() == registry.KindDomain || r.kind() == registry.KindContact {
			m.note(r, "deleted: the source no longer has it")
		}
	}
}

// keepForReadBack keeps an object with what went wrong in writing it, which may explain a difference.
func (m *importer) keepForReadBack(r *record, a answer) {
	if r.GetIsUnchanged() {
		return
	}
	kept := *r
	kept.problem = ""
	kept.loss = ""
	for _, remark := range a.remarks {
		if loss := core.ImportLoss(remark.GetField()); a.outcome == core.ImportRefused {
			kept.problem = remark.GetReason()
		} else if remark.GetIsLoss() && !isForecast(loss) && m.counts(r, loss) {
			kept.addLoss(loss, remark.GetReason())
		}
	}
	m.keep(m.sent.add(fmt.Sprint(r.GetIsRemoved()), &kept))
}

// readBack compares each object that was handed over with what is stored now.
func (m *importer) readBack() error {
	defer m.sent.Remove()
	out := &outbox{importer: m, isReadBack: true}
	wasRemoved := false
	err := m.sent.Each(func(key []byte, line string) error {
		r, err := decodeRecord(key, []byte(line))
		// a host can be both sent and removed, and a command may have each object only once
		if err == nil && r.GetIsRemoved() != wasRemoved {
			wasRemoved, err = r.GetIsRemoved(), out.flush()
		}
		if err != nil {
			return err
		}
		return cmp.Or(out.queue(r), m.failed())
	})
	if err != nil {
		return err
	}
	return out.flush()
}

// reportDifferences reports how an object in the registry differs from the source.
func (m *importer) reportDifferences(r *record, a answer) {
	differs := !m.DryRun && a.isChange()
	switch {
	case a.outcome == core.ImportRefused:
		m.refuse(r, a.lastRemark())
		return
	case differs && r.problem != "":
		m.refuse(r, r.problem)
		return
	case differs:
		what, isKnown := strings.CutPrefix(a.lastRemark(), core.RemarkCorrected)
		if !isKnown {
			what = "whether it exists, or its values"
		}
		m.loseNamed(core.LossOtherData, r, "the import has not made this as the files have it: %s; run it again", what)
	case a.outcome == core.ImportDeleted:
		m.explain(r)
	}
	if at := slices.IndexFunc(a.remarks, func(e *fsmpb.FieldError) bool { return e.GetField() == core.RemarkChangedHere }); at >= 0 {
		m.note(r, "%s", a.remarks[at].GetReason())
		m.explain(r)
		return
	}
	repeated := map[core.ImportLoss]bool{}
	for _, remark := range a.remarks {
		if loss := core.ImportLoss(remark.GetField()); remark.GetIsLoss() && !isForecast(loss) && m.counts(r, loss) {
			m.reportLoss(r, loss, remark.GetReason())
			repeated[loss] = true
		}
	}
	for line := range strings.Lines(r.loss) {
		if loss, text, _ := strings.Cut(line, "\t"); !m.DryRun && !repeated[core.ImportLoss(loss)] {
			m.note(r, "%s", text)
		}
	}
}

// reportLoss reports a loss that the registry found. For a host without addresses it writes only a
// note if the zones are compared, because that comparison knows whether the host had glue.
func (m *importer) reportLoss(r *record, loss core.ImportLoss, text string) {
	isOnlyNamed := r.role == roleMention || r.GetIsRemoved()
	if loss == core.LossAddresses && isOnlyNamed && m.isCompared(registry.DomainName(r.GetKey())) &&
		m.summary.Zone.hadDelegations(m.levelOf(r.GetKey())) {
		m.note(r, "names use it, and the files have no addresses for it, so the zone has no glue for it")
		return
	}
	m.loseNamed(loss, r, "%s", text)
}

// counts reports whether a loss is to be reported. Missing addresses of a host below another TLD
// are not, unless the files had addresses for that host.
func (m *importer) counts(r *record, loss core.ImportLoss) bool {
	return loss != core.LossAddresses || r.role == roleForeign || !m.isForeignHost(r)
}

// readPublished waits until the zones of the imported TLDs are published, and reads the zones that
// are compared with the source's.
func (m *importer) readPublished() error {
	if m.IsRehearsed {
		return nil
	}
	take := func(r *zone.Record) { m.noteZoneRecord(r, inNewZone) }
	if m.DryRun {
		take = m.recordPublished
	}
	compared := m.summary.Zone
	for _, tld := range slices.Sorted(maps.Keys(m.TLDs)) {
		isCompared := compared != nil && compared.hadDelegations(tld)
		var whyNot string
		var err error
		if isCompared || m.tlds[tld] {
			whyNot, err = m.Registry.AwaitZone(m.ctx, tld)
		}
		if whyNot != "" {
			m.report(findingZone, nil, "", fmt.Sprintf("the zone of .%s does not have all changes: %s", tld, whyNot))
		}
		if err == nil && (isCompared || (compared != nil && m.DryRun)) { // names of any TLD may need glue
			err = m.Registry.EachPublished(m.ctx, tld, take)
		}
		if err != nil {
			return fmt.Errorf("read the zone of .%s back: %w", tld, err)
		}
	}
	return nil
}
