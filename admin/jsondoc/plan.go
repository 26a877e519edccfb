package jsondoc

import (
	"encoding/hex"

	"cadastre/admin/plans"
	"cadastre/cluster/clusterpb"
)

// PlanCounts counts the objects of a plan by their result.
type PlanCounts struct {
	Waiting   uint64 `json:"waiting" doc:"Those that are still to change, or that a stopped plan has not reached."`
	Changed   uint64 `json:"changed"`
	Partly    uint64 `json:"partly"`
	Unchanged uint64 `json:"unchanged" doc:"Those that were as wanted already."`
	Left      uint64 `json:"left"`
}

// Plan is one change to many objects.
type Plan struct {
	Number    uint64     `json:"number"`
	State     string     `json:"state" enum:"draft,running,done,stopped" doc:"A draft has not been approved."`
	Action    string     `json:"action"`
	Author    string     `json:"author"`
	Approver  string     `json:"approver,omitempty"`
	Reason    string     `json:"reason"`
	StoppedBy string     `json:"stopped_by,omitempty"`
	CreatedAt string     `json:"created_at" format:"date-time"`
	EndedAt   string     `json:"ended_at,omitempty" format:"date-time"`
	Counts    PlanCounts `json:"counts"`
}

// PlanOf converts a plan.
func PlanOf(p *clusterpb.Plan) Plan {
	return Plan{
		Number: p.GetNumber(), State: p.GetState(), Action: p.GetAction(), Author: p.GetAuthor(), Approver: p.GetApprover(), Reason: p.GetReason(),
		StoppedBy: p.GetStoppedBy(), CreatedAt: Time(p.GetCreatedAtMs()), EndedAt: Time(p.GetEndedAtMs()), Counts: PlanCounts(plans.CountsOf(p)),
	}
}

// PlanObject is one object of a plan.
type PlanObject struct {
	Name    string       `json:"name"`
	Kind    string       `json:"kind"`
	Result  string       `json:"result" enum:"waiting,changed,partly,unchanged,left"`
	Changes []PlanChange `json:"changes"`
	Left    []PlanRemark `json:"left" doc:"What stays as it is."`
}

// PlanChange is the change of one part of an object, such as its name servers. It never has the
// values of a contact's data.
type PlanChange struct {
	Part string `json:"part"`
	From string `json:"from,omitempty"`
	To   string `json:"to,omitempty"`
}

// PlanRemark says why a part of an object, or the whole object, stays unchanged.
type PlanRemark struct {
	Part    string `json:"part,omitempty"`
	Why     string `json:"why" enum:"conflict,refused,locked,transferred,gone,erased,new,money,uncovered"`
	Message string `json:"message"`
}

// PlanObjectsOf converts the rows of a plan.
func PlanObjectsOf(rows []*clusterpb.PlanRow) []PlanObject {
	objects := make([]PlanObject, 0, len(rows))
	for _, row := range rows {
		item := row.GetItem()
		o := PlanObject{Name: item.GetName(), Kind: plans.KindText(item), Result: item.GetOutcome(), Changes: []PlanChange{}, Left: []PlanRemark{}}
		for _, c := range row.GetChanges() {
			o.Changes = append(o.Changes, PlanChange{Part: c.GetPart(), From: c.GetFrom(), To: c.GetTo()})
		}
		for i, remark := range item.GetRemarks() {
			o.Left = append(o.Left, PlanRemark{Part: remark.GetPart(), Why: remark.GetWhy(), Message: row.GetRemarks()[i]})
		}
		objects = append(objects, o)
	}
	return objects
}

// PlanPreview is what a plan would do.
type PlanPreview struct {
	Action  string       `json:"action"`
	Digest  string       `json:"digest" doc:"It identifies exactly this plan."`
	Counts  PlanCounts   `json:"counts"`
	Objects []PlanObject `json:"objects"`
	Warning string       `json:"warning,omitempty" doc:"Set if the actor of an undo also made changes shortly before its time."`
}

// PlanPreviewOf converts a preview.
func PlanPreviewOf(p *plans.Preview) PlanPreview {
	return PlanPreview{
		Action: plans.ActionText(p.Action), Digest: hex.EncodeToString(p.Digest()),
		Counts: PlanCounts(p.Counts()), Objects: PlanObjectsOf(p.Rows), Warning: p.Warning,
	}
}

// Surge is a time in which a registrar changed far more delegations than usual.
type Surge struct {
	Registrar string `json:"registrar"`
	Since     string `json:"since" format:"date-time"`
	Last      string `json:"last" format:"date-time"`
	Changes   uint64 `json:"changes"`
	Usual     uint64 `json:"usual" doc:"Its changes in a usual busy hour."`
}

// SurgeOf converts a surge.
func SurgeOf(s *clusterpb.Surge) Surge {
	return Surge{Registrar: s.GetRegistrar(), Since: Time(s.GetSinceMs()), Last: Time(s.GetLastMs()), Changes: s.GetChanges(), Usual: s.GetUsual()}
}
