package migration

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"google.golang.org/protobuf/proto"

	"cadastre/fsm/core"
	"cadastre/registry"
)

// In a live TLD, an object that is past its dates is charged, expires or is transferred as soon as it
// has arrived, and a corrected file does not take that back. So before its first change, the import asks
// the registry about the objects whose dates could have passed. It stops unless these losses are accepted.

// readingTime is more than it takes to read the largest source. Dates that pass meanwhile count too.
const readingTime = 24 * time.Hour

// UnacceptedError is the error of an import that has changed nothing, because it would have carried out
// losses that nobody has accepted. The report has a line for each.
type UnacceptedError struct {
	// Losses counts them by name.
	Losses map[string]int
	Due    Due
}

func (e *UnacceptedError) Error() string {
	var effects []string
	if e.Due.Renewed > 0 {
		effects = append(effects, fmt.Sprintf("%d would be renewed and charged at once%s", e.Due.Renewed, e.Due.chargedText()))
	}
	if e.Due.Expired > 0 {
		effects = append(effects, fmt.Sprintf("%d would leave the zone unless they are renewed in time", e.Due.Expired))
	}
	if e.Due.Transferred > 0 {
		effects = append(effects, fmt.Sprintf("%d would go to another registrar at once", e.Due.Transferred))
	}
	return fmt.Sprintf("nothing was imported, because objects are past their dates: %s. Correct the dates, or add --accept %s",
		strings.Join(effects, "; "), strings.Join(slices.Sorted(maps.Keys(e.Losses)), ","))
}

// needsConsent reports whether an import into a live TLD stops for a loss that is not accepted.
func needsConsent(name string) bool {
	loss := core.ImportLoss(name)
	return loss == core.LossRenewal || loss == core.LossExpired || loss == core.LossDueTransfer
}

// keepIfDue keeps a copy of a domain or a contact that may be past its dates.
func (m *importer) keepIfDue(r *record) {
	expires := r.kind() == registry.KindDomain && r.GetExpiresAtMs() <= m.Now.Add(readingTime).UnixMilli()
	hasDeadline := r.GetExpiryGraceEndsAtMs() != 0 || r.GetDeadline() != nil || r.GetTransfer().GetStatus() == uint32(registry.TransferPending)
	if (expires || hasDeadline) && m.mirror == nil && !m.DryRun {
		m.keep(m.due.add(r.group(), r))
	}
}

// requireConsent returns an *UnacceptedError if the import would carry out a loss that needs consent.
func (m *importer) requireConsent() error {
	unaccepted := &UnacceptedError{Losses: map[string]int{}, Due: newSummary(false).Due}
	var batch []*record
	bytes := 0
	ask := func() error {
		answers, err := m.askAboutBothDates(batch, Check)
		for i, a := range answers {
			m.reportUnaccepted(unaccepted, batch[i], a)
		}
		batch, bytes = nil, 0
		return err
	}
	err := m.eachGroup(&m.due, func(records []*record) error {
		r := records[0]
		if !m.prepareQuestion(r) {
			return nil
		}
		batch = append(batch, r)
		if bytes += proto.Size(r.ImportedObject); len(batch) < callObjects && bytes < callBytes {
			return nil
		}
		return ask()
	}, nil)
	if err == nil {
		err = ask()
	}
	if err != nil || len(unaccepted.Losses) == 0 {
		return err
	}
	return unaccepted
}

// prepareQuestion makes a record fit to be sent before its contacts have arrived. It reports false for
// one that the import refuses anyway.
func (m *importer) prepareQuestion(r *record) bool {
	for _, id := range registrarFields(r) {
		*id = m.localID(*id)
	}
	r.VariantOrigin = "" // it changes no date, and what becomes of it is reported when the name is sent
	(&outbox{importer: m}).prepareCorrection(r)
	if d := r.GetDomain(); d != nil && core.ValidateImported(r.ImportedObject) != nil { // its contacts may still get valid ids
		d.Contacts = nil
		if d.GetRegistrant() != "" {
			d.Registrant = "holder"
		}
	}
	return core.ValidateImported(r.ImportedObject) == nil
}

func (m *importer) reportUnaccepted(unaccepted *UnacceptedError, r *record, a answer) {
	if !a.isChange() { // the finding of an earlier run is repeated for a name that it has brought
		return
	}
	for _, remark := range a.remarks {
		if name := remark.GetField(); remark.GetIsLoss() && needsConsent(name) && !slices.Contains(m.accepted, name) {
			unaccepted.Losses[name]++
			unaccepted.Due.add(remark)
			m.loseNamed(core.ImportLoss(name), r, "%s", remark.GetReason())
		}
	}
}

// consentText tells the reader of a dry run which losses would stop the import.
func (s *Summary) consentText() string {
	names := slices.DeleteFunc(slices.Sorted(maps.Keys(s.Losses)), func(name string) bool { return !needsConsent(name) })
	if !s.DryRun || s.Following != nil || len(names) == 0 {
		return ""
	}
	return "The import charges, expires and transfers nothing without --accept " + strings.Join(names, ",") + ": it stops before its first change.\n"
}
