package api

import (
	"strings"

	"cadastre/admin/jsondoc"
	"cadastre/cluster/calls"
	"cadastre/cluster/clusterpb"
	"cadastre/fsm/fsmpb"
)

func portalRoutes() []route {
	return []route{
		handle("GET /v1/portal-requests", "listPortalRequests", "List what waits for staff on the site for registrants, the oldest first",
			calls.AccessTo(clusterpb.Admin_PortalRequests_FullMethodName), listPortalRequests),
		handle("GET /v1/portal-requests/{id}", "getPortalRequest", "Show a request with its personal data",
			calls.AccessTo(clusterpb.Admin_PortalRequestShow_FullMethodName), getPortalRequest).
			explained("The log of disclosures records who has read them."),
		handle("POST /v1/portal-requests/{id}/approve", "approvePortalRequest", "Register the name of an application with the house registrar",
			calls.AccessToSend(&fsmpb.PortalDecide{}), decideRequest(fsmpb.PortalDecide_APPROVE)),
		handle("POST /v1/portal-requests/{id}/refuse", "refusePortalRequest", "Refuse an application or a request for erasure",
			calls.AccessToSend(&fsmpb.PortalDecide{}), decideRequest(fsmpb.PortalDecide_REFUSE)).
			explained("The reason is mailed to who asked."),
		handle("POST /v1/portal-requests/dismiss", "dismissApplications", "Dismiss many applications at once",
			calls.AccessToSend(&fsmpb.ApplicationsDismiss{}), dismissApplications).
			explained("Those that are not confirmed are deleted. Those that wait for staff are refused, and the reason is mailed to who applied."),
		handle("POST /v1/portal-requests/{id}/erase", "erasePortalRequest", "Delete a request with its personal data, and tell nobody",
			calls.AccessToSend(&fsmpb.PortalDecide{}), decideRequest(fsmpb.PortalDecide_ERASE)),
	}
}

// PortalRequests are requests from the site for registrants.
type PortalRequests struct {
	Items []jsondoc.PortalRequest `json:"items"`
}

type listPortalRequestsInput struct {
	All bool `query:"all" doc:"Also list those that wait for a link in a mail, and those that have ended within 30 days."`
}

func listPortalRequests(c *call, in *listPortalRequestsInput) (*PortalRequests, error) {
	response, err := c.admin().PortalRequests(c.ctx, &clusterpb.PortalRequestsRequest{All: in.All})
	return &PortalRequests{Items: converted(response.GetRequests(), jsondoc.PortalRequestOf)}, err
}

type portalRequestPath struct {
	ID string `path:"id" max:"100" example:"K7M2QX9ABC" doc:"The request's reference."`
}

func getPortalRequest(c *call, in *portalRequestPath) (*jsondoc.PortalRequest, error) {
	response, err := c.admin().PortalRequestShow(c.ctx, &clusterpb.PortalRequestShowRequest{Id: strings.ToUpper(in.ID)})
	return new(jsondoc.PortalRequestOf(response)), err
}

type decideRequestInput struct {
	portalRequestPath
	reasoned
}

func decideRequest(decision fsmpb.PortalDecide_Decision) func(*call, *decideRequestInput) (*Outcome, error) {
	return func(c *call, in *decideRequestInput) (*Outcome, error) {
		return c.execute(in.Reason,
			&fsmpb.Command{Body: &fsmpb.Command_PortalDecide{PortalDecide: &fsmpb.PortalDecide{Id: strings.ToUpper(in.ID), Decision: decision}}})
	}
}
