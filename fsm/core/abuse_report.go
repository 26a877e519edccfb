package core

import (
	"cmp"
	"crypto/sha256"
	"encoding/base32"
	"fmt"
	"slices"
	"strings"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
)

const (
	// maxOpenAbuseReports is far more than staff can work through in a week. The public form fills
	// at most half of the queue, so that a flood there leaves room for feeds and staff.
	maxOpenAbuseReports = 5000
	// maxPublicReportsOfName is the number of open reports about one name at which the public form
	// accepts no more reports about it.
	maxPublicReportsOfName = 20
	// abuseIDBytes is the length of a report's id in bytes. It gives a reference of eight
	// characters, which can be read out on the telephone.
	abuseIDBytes = 5
)

// abuseReportAdd puts a report about a registered name into the queue.
func (r *Context) abuseReportAdd(c *fsmpb.AbuseReportAdd) (*fsmpb.Result, error) {
	d, found := r.tx.Domain(registry.DomainName(c.GetName()))
	if !found {
		return nil, Refuse(registry.CodeObjectDoesNotExist, "name", c.GetName(),
			"the name is not registered here; give the registered name, without the labels in front of it")
	}
	report := &registry.AbuseReport{
		ID: r.newAbuseID(), Name: d.Name, Registrar: d.Sponsor, Category: c.GetCategory(), Details: c.GetDetails(), Reporter: c.GetReporter(), ReceivedAt: r.now,
	}
	all, aboutName := r.tx.CountOpenAbuseReports(d.Name)
	isPublic := r.actor.GetKind() != fsmpb.ActorKind_ACTOR_KIND_OPERATOR
	switch {
	case isPublic && aboutName >= maxPublicReportsOfName:
		return nil, Refuse(registry.CodeParameterPolicy, "name", c.GetName(), "many reports about this name wait for a decision already")
	case all >= maxOpenAbuseReports, isPublic && all >= maxOpenAbuseReports/2:
		return nil, Refuse(registry.CodeParameterPolicy, "report", "", "too many reports wait for a decision; try again when staff have decided some")
	case !isPublic:
		report.RecordedBy = r.actor.GetId()
	}
	r.tx.PutAbuseReport(nil, report)
	result := OK()
	result.AbuseReport = report.ID
	return result, nil
}

// newAbuseID returns a reference that does not tell the reporter how many reports there are.
func (r *Context) newAbuseID() string {
	for attempt := 0; ; attempt++ {
		sum := sha256.Sum256(fmt.Appendf(nil, "%d %d %d", r.tx.At().Index, r.now.UnixMilli(), attempt))
		id := base32.StdEncoding.EncodeToString(sum[:abuseIDBytes])
		if _, isTaken := r.tx.AbuseReport(id); !isTaken {
			return id
		}
	}
}

// abuseReportDecide records the staff's decision about a report, which takes the report out of the
// queue.
func (r *Context) abuseReportDecide(c *fsmpb.AbuseReportDecide) (*fsmpb.Result, error) {
	old, err := r.requireAbuseReport(c.GetId())
	if err != nil {
		return nil, err
	}
	if old.Decision != "" {
		return nil, Refuse(registry.CodeStatusProhibits, "id", c.GetId(), "%s has decided about the report already", old.DecidedBy)
	}
	next := *old
	next.Decision = c.GetDecision()
	next.DecidedAt = r.now
	next.DecidedBy = r.actor.GetId()
	next.Reason = r.reason
	if next.Decision == registry.AbuseCase {
		next.CaseID = cmp.Or(c.GetCaseId(), r.tx.OpenAbuseCase(old.Name), old.DefaultCaseID())
		if err := r.caseForReport(&next); err != nil {
			return nil, err
		}
	}
	r.tx.PutAbuseReport(old, &next)
	return OK(), nil
}

// caseForReport opens the case that the report names. If the case exists, it must be open and
// already contain the reported name. The function never adds a name to an open case, because
// applying the measures of that case to another name may need a second person's approval.
func (r *Context) caseForReport(report *registry.AbuseReport) error {
	if d, found := r.tx.Domain(report.Name); found && d.CreatedAt.After(report.ReceivedAt) {
		return Refuse(registry.CodeStatusProhibits, "name", string(report.Name),
			"the name was deleted and registered again after this report came; dismiss the report, and record a new one if the abuse goes on")
	}
	file, found := r.tx.CaseFile(report.CaseID)
	switch {
	case !found:
		opened, err := r.caseOpen(&fsmpb.CaseOpen{Id: report.CaseID, Type: registry.CaseAbuse, Names: []string{string(report.Name)}})
		if err == nil && len(opened.GetErrors()) > 0 {
			err = Refuse(registry.CodeParameterPolicy, "name", string(report.Name), "%s; dismiss the report", opened.GetErrors()[0].GetReason())
		}
		return err
	case !file.ClosedAt.IsZero():
		return Refuse(registry.CodeStatusProhibits, "case", report.CaseID, "the case is closed; choose another id")
	case !r.tx.HasCaseName(file.ID, report.Name):
		return Refuse(registry.CodeStatusProhibits, "case", report.CaseID,
			"%s is not in this case: add it first with \"cadastre case open\", or choose another id", report.Name)
	}
	return nil
}

// abuseReportErase removes what the reporter wrote. The record that there was a report stays, and
// so does the decision.
func (r *Context) abuseReportErase(c *fsmpb.AbuseReportErase) (*fsmpb.Result, error) {
	old, err := r.requireAbuseReport(c.GetId())
	switch {
	case err != nil:
		return nil, err
	case old.Decision == "":
		return nil, Refuse(registry.CodeStatusProhibits, "id", c.GetId(), "the report is open: decide about it first")
	case r.tx.IsAbuseCaseOpen(old):
		return nil, Refuse(registry.CodeStatusProhibits, "id", c.GetId(), "the report is evidence in the case %s: close that first", old.CaseID)
	}
	r.tx.EraseRecord(&registry.Erasure{Kind: registry.ErasureOfAbuseReport, Subject: old.ID, At: Later(r.now, old.ReceivedAt)}, r.actor.GetId())
	return OK(), nil
}

func (r *Context) requireAbuseReport(id string) (*registry.AbuseReport, error) {
	report, found := r.tx.AbuseReport(id)
	if !found {
		return nil, Refuse(registry.CodeObjectDoesNotExist, "id", id, "there is no such report; see: cadastre abuse list")
	}
	return report, nil
}

func (k *Checker) abuseReportAdd(c *fsmpb.AbuseReportAdd) {
	k.Name("name", c.GetName())
	categories := registry.AbuseCategories()
	k.Require(slices.Contains(categories, c.GetCategory()), "category", "", "choose one of: %s", strings.Join(categories, ", "))
	k.Require(IsLine(strings.ReplaceAll(c.GetDetails(), "\n", " ")), "details", "", "describe the abuse in plain text, without control characters")
	k.chars("details", c.GetDetails(), registry.MaxAbuseDetailsChars)
	k.Require(c.GetReporter() == "" || IsLine(c.GetReporter()), "reporter", "", "say who reports in one line")
	k.chars("reporter", c.GetReporter(), registry.MaxAbuseReporterChars)
}

func (k *Checker) abuseReportID(id string) {
	k.Require(IsLine(id) && len(id) <= MaxTextChars, "id", "", "give the reference of a report")
}

func (k *Checker) abuseReportDecide(c *fsmpb.AbuseReportDecide) {
	k.abuseReportID(c.GetId())
	decisions := registry.AbuseDecisions()
	k.Require(slices.Contains(decisions, c.GetDecision()), "decision", "", "choose one of: %s", strings.Join(decisions, ", "))
	if c.GetCaseId() != "" {
		k.Require(c.GetDecision() == registry.AbuseCase, "case", "", "only the decision %s takes the id of a case", registry.AbuseCase)
		k.caseID(c.GetCaseId())
	}
	k.Require(k.Reason != "", "reason", "", "say why the report is decided so")
}

func (k *Checker) abuseReportErase(c *fsmpb.AbuseReportErase) {
	k.abuseReportID(c.GetId())
	k.Require(k.Reason != "", "reason", "", "say why the report is erased")
}
