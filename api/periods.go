package api

import (
	"cadastre/cluster/calls"
	"cadastre/fsm/fsmpb"
	"cadastre/query/holds"
	"cadastre/registry"
	"cadastre/store"
)

func periodRoutes() []route {
	return []route{
		handle("GET /v1/periods", "getPeriods", "Show whether a restore holds the periods, and the names that this protects",
			access{Staff: registry.ViewerRole, Registrar: calls.Technicians()}, getPeriods).
			explained("The people of a registrar see only its own names."),
		handle("POST /v1/periods/resume", "resumePeriods", "Let periods run again after a restore, now or later",
			calls.AccessToSend(&fsmpb.PeriodsResume{}), resumePeriods),
	}
}

func getPeriods(c *call, _ *struct{}) (*holds.HeldPeriods, error) {
	return viewed(c, func(tx *store.ReadTx) (*holds.HeldPeriods, error) {
		return holds.ReadPeriods(tx, c.person.Registrar), nil
	})
}

type resumePeriodsInput struct {
	InHours int    `json:"in_hours,omitempty" max:"720" doc:"End the hold so many hours from now. The default is at once."`
	Reason  string `json:"reason" example:"all registrars have repeated their changes"`
}

func resumePeriods(c *call, in *resumePeriodsInput) (*Outcome, error) {
	resume := &fsmpb.PeriodsResume{InHours: uint32(in.InHours)}
	return c.execute(in.Reason, &fsmpb.Command{Body: &fsmpb.Command_PeriodsResume{PeriodsResume: resume}})
}
