package api

import (
	"encoding/hex"
	"net/http"

	"cadastre/admin/jsondoc"
	"cadastre/cluster/calls"
	"cadastre/cluster/clusterpb"
	"cadastre/fsm"
	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
)

func planRoutes() []route {
	readers := calls.AccessTo(clusterpb.Admin_Plans_FullMethodName)
	makers := calls.AccessTo(clusterpb.Admin_PlanPreview_FullMethodName)
	return []route{
		handle("POST /v1/plans/preview", "previewPlan", "Show what a change to many names, or an undo, would do", makers, previewPlan).
			explained("It changes nothing. Give names or a filter, except for an undo."),
		handle("POST /v1/plans", "startPlan", "Start a change to many names, or an undo", makers, startPlan).
			explained("Repeat the request of the preview with its digest. If the plan would be another one by now, nothing is changed."),
		handle("GET /v1/plans", "listPlans", "List plans, the latest first", readers, listPlans),
		handle("GET /v1/plans/{number}", "getPlan", "Show how far a plan is", readers, getPlan),
		handle("GET /v1/plans/{number}/objects", "listPlanObjects", "List the result for each object of a plan", readers, listPlanObjects),
		handle("POST /v1/plans/{number}/stop", "stopPlan", "Stop a plan", readers, stopPlan).
			explained("This needs the role support, or policy for the move of a registrar."),
		handle("GET /v1/surges", "listSurges", "List the registrars that have changed unusually many delegations",
			calls.AccessTo(clusterpb.Admin_Surges_FullMethodName), listSurges),
		handle("POST /v1/surges/{id}/dismissal", "dismissSurge", "End the finding about a registrar's surge", calls.AccessToSend(&fsmpb.SurgeDismiss{}), dismissSurge),
	}
}

func previewPlan(c *call, in *planInput) (*jsondoc.PlanPreview, error) {
	preview, err := in.preview(c)
	if err != nil {
		return nil, err
	}
	return new(jsondoc.PlanPreviewOf(preview)), nil
}

type startPlanInput struct {
	planInput
	Digest string `json:"digest" max:"64" doc:"That of the preview."`
	urgency
	reasoned
}

func startPlan(c *call, in *startPlanInput) (*Outcome, error) {
	c.isUrgent = in.Urgent
	preview, err := in.preview(c)
	switch {
	case err != nil:
		return nil, err
	case hex.EncodeToString(preview.Digest()) != in.Digest:
		return nil, &Problem{
			Status: http.StatusConflict, Code: "conflict", Field: "digest", Detail: "the plan is not the one with this digest, so nothing was changed: preview it again",
		}
	case preview.Counts().Waiting == 0:
		return unchanged(), nil
	}
	caller := c.adminCaller()
	// The request id is kept for the command that starts the plan, so that a repeated request gets
	// that command's answer. Storing the draft a second time does no harm.
	caller.FirstRequest = nil
	admin := c.server.cfg.Cluster.Admin(caller)
	_, start, err := preview.Store(in.Reason, func(command *fsmpb.Command) (*fsmpb.Result, error) {
		command.Cltrid = c.clTRID()
		response, err := admin.Execute(c.ctx, &clusterpb.ExecuteRequest{Command: command})
		if err != nil {
			return nil, err
		}
		return response.GetResult(), fsm.ResultError(response.GetResult())
	})
	if err != nil {
		return nil, err
	}
	return c.execute(in.Reason, start)
}

func plansPage(c *call, in paging, request *clusterpb.PlansRequest) (response *clusterpb.PlansResponse, next string, err error) {
	if request.From, err = in.number(); err != nil {
		return nil, "", err
	}
	request.Limit = uint32(in.size())
	if response, err = c.admin().Plans(c.ctx, request); response.GetNext() != 0 {
		next = cursorOf(response.GetNext())
	}
	return response, next, err
}

func listPlans(c *call, in *paging) (*Page[jsondoc.Plan], error) {
	response, next, err := plansPage(c, *in, &clusterpb.PlansRequest{})
	return &Page[jsondoc.Plan]{Items: converted(response.GetPlans(), jsondoc.PlanOf), Next: next}, err
}

type planPath struct {
	Number uint64 `path:"number" example:"1"`
}

func getPlan(c *call, in *planPath) (*jsondoc.Plan, error) {
	if in.Number == 0 {
		return nil, core.NoSuchPlan(0)
	}
	response, _, err := plansPage(c, paging{Limit: 1}, &clusterpb.PlansRequest{Plan: in.Number})
	if err != nil {
		return nil, err
	}
	return new(jsondoc.PlanOf(response.GetPlans()[0])), nil
}

type listPlanObjectsInput struct {
	planPath
	Left bool `query:"left" doc:"Only the objects of which something stays as it is."`
	paging
}

func listPlanObjects(c *call, in *listPlanObjectsInput) (*Page[jsondoc.PlanObject], error) {
	if in.Number == 0 {
		return nil, core.NoSuchPlan(0)
	}
	response, next, err := plansPage(c, in.paging, &clusterpb.PlansRequest{Plan: in.Number, OnlyLeft: in.Left})
	return &Page[jsondoc.PlanObject]{Items: jsondoc.PlanObjectsOf(response.GetRows()), Next: next}, err
}

func stopPlan(c *call, in *struct {
	planPath
	reasoned
}) (*Outcome, error) {
	return c.execute(in.Reason, &fsmpb.Command{Body: &fsmpb.Command_PlanStop{PlanStop: &fsmpb.PlanStop{Plan: in.Number}}})
}

func listSurges(c *call, in *paging) (*Page[jsondoc.Surge], error) {
	response, err := c.admin().Surges(c.ctx, &clusterpb.SurgesRequest{})
	if err != nil {
		return nil, err
	}
	return pageOf(converted(response.GetSurges(), jsondoc.SurgeOf), *in, func(s jsondoc.Surge) string { return s.Registrar })
}

type dismissSurgeInput struct {
	ID string `path:"id" example:"registrar-a"`
	reasoned
}

func dismissSurge(c *call, in *dismissSurgeInput) (*Outcome, error) {
	return c.execute(in.Reason, &fsmpb.Command{Body: &fsmpb.Command_SurgeDismiss{SurgeDismiss: &fsmpb.SurgeDismiss{Registrar: in.ID}}})
}
