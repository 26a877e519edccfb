package api

import (
	"strings"

	"cadastre/fsm/fsmpb"
)

type dismissInput struct {
	IDs []string `json:"ids" max:"500" example:"[\"K7QW2M4A\"]" doc:"At least one reference. Those that cannot be dismissed come back in left_out."`
	reasoned
}

func dismissAbuseReports(c *call, in *dismissInput) (*Outcome, error) {
	dismiss := &fsmpb.AbuseReportsDismiss{Ids: converted(in.IDs, strings.ToUpper)}
	return c.execute(in.Reason, &fsmpb.Command{Body: &fsmpb.Command_AbuseReportsDismiss{AbuseReportsDismiss: dismiss}})
}

func dismissApplications(c *call, in *dismissInput) (*Outcome, error) {
	dismiss := &fsmpb.ApplicationsDismiss{Ids: converted(in.IDs, strings.ToUpper)}
	return c.execute(in.Reason, &fsmpb.Command{Body: &fsmpb.Command_ApplicationsDismiss{ApplicationsDismiss: dismiss}})
}
