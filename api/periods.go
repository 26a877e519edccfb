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
		handle("GET /v1/lost-time", "getLostTime", "List the registrars and the names that a restore of an older copy holds",
			access{Staff: registry.ViewerRole, Registrar: calls.Technicians()}, getLostTime).
			explained("The people of a registrar see only the names that are kept for it."),
		handle("POST /v1/lost-time/release", "releaseLostTime", "Admit a registrar, or release kept names, after such a restore",
			calls.AccessToSend(&fsmpb.LostTimeRelease{}), releaseLostTime).
			explained("Give exactly one of admit, name and names_of."),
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

func getLostTime(c *call, _ *struct{}) (*holds.LostTime, error) {
	return viewed(c, func(tx *store.ReadTx) (*holds.LostTime, error) {
		return holds.ReadLostTime(tx, c.person.Registrar), nil
	})
}

type releaseLostTimeInput struct {
	Admit   registry.RegistrarID `json:"admit,omitempty" doc:"The registrar that may log in again."`
	Name    registry.DomainName  `json:"name,omitempty" example:"meadow.example" doc:"The name that anybody may register."`
	NamesOf registry.RegistrarID `json:"names_of,omitempty" doc:"The registrar whose kept names anybody may register."`
	Reason  string               `json:"reason" example:"its registrar does not want it"`
}

func releaseLostTime(c *call, in *releaseLostTimeInput) (*Outcome, error) {
	release := &fsmpb.LostTimeRelease{AdmittedRegistrar: string(in.Admit), Name: string(in.Name), NamesOfRegistrar: string(in.NamesOf)}
	return c.execute(in.Reason, &fsmpb.Command{Body: &fsmpb.Command_LostTimeRelease{LostTimeRelease: release}})
}
