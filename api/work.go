package api

import (
	"cadastre/admin/jsondoc"
	"cadastre/cluster/calls"
	"cadastre/cluster/clusterpb"
)

func workRoutes() []route {
	return []route{
		handle("GET /v1/work", "getWork", "Show what the registry is still working on", calls.AccessTo(clusterpb.Admin_Members_FullMethodName), getWork).
			explained("Large changes, such as a new index after an upgrade, are made in steps while the registry goes on answering."),
	}
}

// Work is what the registry is still working on.
type Work struct {
	WorkingOn []jsondoc.PendingWork `json:"working_on" doc:"The list is empty when all is done."`
}

func getWork(c *call, _ *struct{}) (*Work, error) {
	members, err := c.admin().Members(c.ctx, &clusterpb.MembersRequest{Local: true})
	if err != nil {
		return nil, err
	}
	return &Work{WorkingOn: jsondoc.PendingWorkOf(members)}, nil
}
