package api

import (
	"cadastre/cluster/calls"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
)

// decisionRoutes are the routes with which staff act on a domain without its registrar.
func decisionRoutes() []route {
	const kind = registry.KindDomain
	return []route{
		handle("POST /v1/domains/{name}/server-transfer", "transferDomainAsStaff", "Give a domain to another registrar",
			calls.AccessToSend(&fsmpb.DomainServerTransfer{}), transferDomainAsStaff).about(kind),
		handle("POST /v1/domains/{name}/server-delete", "deleteDomainAsStaff", "Delete a domain, overriding all locks",
			calls.AccessToSend(&fsmpb.DomainServerDelete{}), deleteDomainAsStaff).about(kind),
		handle("POST /v1/domains/{name}/server-restore", "restoreDomainAsStaff", "Take back the deletion of a domain, free of charge",
			calls.AccessToSend(&fsmpb.DomainServerRestore{}), restoreDomainAsStaff).about(kind),
		handle("POST /v1/domains/{name}/server-renew", "renewDomainAsStaff", "Renew a domain for its registrar",
			calls.AccessToSend(&fsmpb.DomainServerRenew{}), renewDomainAsStaff).about(kind),
	}
}

// decision is the part of an input that gives the reason for a decision of staff, and the case that
// it belongs to.
type decision struct {
	CaseID string `json:"case_id,omitempty" doc:"The id of the open case that this belongs to."`
	reasoned
}

func (d *decision) about() *fsmpb.Case {
	if d.CaseID == "" {
		return nil
	}
	return &fsmpb.Case{Id: d.CaseID}
}

type serverTransferInput struct {
	domainPath
	To         registry.RegistrarID `json:"to" example:"registrar-b"`
	Registrant registry.ContactID   `json:"registrant,omitempty" doc:"A contact of the new registrar that takes the place of all others."`
	decision
}

func transferDomainAsStaff(c *call, in *serverTransferInput) (*Outcome, error) {
	return c.execute(in.Reason, &fsmpb.Command{Body: &fsmpb.Command_DomainServerTransfer{DomainServerTransfer: &fsmpb.DomainServerTransfer{
		Name: string(in.Name), To: string(in.To), Registrant: string(in.Registrant), Case: in.about(),
	}}})
}

type serverDeleteInput struct {
	domainPath
	Now bool `json:"now,omitempty" doc:"Free the name within seconds. Nobody can restore it then."`
	decision
}

func deleteDomainAsStaff(c *call, in *serverDeleteInput) (*Outcome, error) {
	return c.execute(in.Reason, &fsmpb.Command{Body: &fsmpb.Command_DomainServerDelete{DomainServerDelete: &fsmpb.DomainServerDelete{
		Name: string(in.Name), Now: in.Now, Case: in.about(),
	}}})
}

func restoreDomainAsStaff(c *call, in *struct {
	domainPath
	decision
}) (*Outcome, error) {
	return c.execute(in.Reason,
		&fsmpb.Command{Body: &fsmpb.Command_DomainServerRestore{DomainServerRestore: &fsmpb.DomainServerRestore{Name: string(in.Name), Case: in.about()}}})
}

type serverRenewInput struct {
	domainPath
	Years uint32 `json:"years,omitempty" max:"10" doc:"The default, and the meaning of 0, is the TLD's usual period."`
	Free  bool   `json:"free,omitempty" doc:"Do not charge the registrar."`
	decision
}

func renewDomainAsStaff(c *call, in *serverRenewInput) (*Outcome, error) {
	return c.execute(in.Reason, &fsmpb.Command{Body: &fsmpb.Command_DomainServerRenew{DomainServerRenew: &fsmpb.DomainServerRenew{
		Name: string(in.Name), PeriodYears: in.Years, Free: in.Free, Case: in.about(),
	}}})
}
