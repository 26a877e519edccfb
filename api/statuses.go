package api

import (
	"cadastre/cluster/calls"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
)

func statusRoutes() []route {
	return append(decisionRoutes(), []route{
		handle("POST /v1/domains/{name}/server-statuses", "setDomainStatuses", "Set and remove server statuses of a domain",
			calls.AccessToSend(&fsmpb.DomainServerUpdate{}), setDomainStatuses).about(registry.KindDomain),
		handle("POST /v1/hosts/{name}/server-statuses", "setHostStatuses", "Set and remove server statuses of a host",
			calls.AccessToSend(&fsmpb.HostServerUpdate{}), setHostStatuses).about(registry.KindHost),
		handle("POST /v1/contacts/{id}/server-statuses", "setContactStatuses", "Set and remove server statuses of a contact",
			calls.AccessToSend(&fsmpb.ContactServerUpdate{}), setContactStatuses).
			about(registry.KindContact),
		handle("POST /v1/domains/{name}/lock", "lockDomain", "Put a domain under registry lock",
			calls.AccessToSend(&fsmpb.DomainLock{}), lockDomain).about(registry.KindDomain),
		handle("POST /v1/domains/{name}/unlock", "unlockDomain", "Lift a registry lock",
			access{Staff: registry.SupportRole, Scoped: true, Registrar: calls.Technicians()}, unlockDomain).
			about(registry.KindDomain).explained("For a registrar, two people must ask for the same number of seconds within 24 hours. The first gets the status pending."),
	}...)
}

type statusChange struct {
	Add    []string `json:"add,omitempty" example:"[\"serverUpdateProhibited\"]" doc:"Statuses such as serverHold."`
	Remove []string `json:"remove,omitempty"`
	decision
}

func setDomainStatuses(c *call, in *struct {
	domainPath
	statusChange
	urgency
}) (*Outcome, error) {
	c.isUrgent = in.Urgent
	return c.execute(in.Reason, &fsmpb.Command{Body: &fsmpb.Command_DomainServerUpdate{DomainServerUpdate: &fsmpb.DomainServerUpdate{
		Name: string(in.Name), AddStatuses: in.Add, RemoveStatuses: in.Remove, Case: in.about(),
	}}})
}

func setHostStatuses(c *call, in *struct {
	hostPath
	statusChange
}) (*Outcome, error) {
	return c.execute(in.Reason, &fsmpb.Command{Body: &fsmpb.Command_HostServerUpdate{HostServerUpdate: &fsmpb.HostServerUpdate{
		Name: string(in.Name), AddStatuses: in.Add, RemoveStatuses: in.Remove, Case: in.about(),
	}}})
}

func setContactStatuses(c *call, in *struct {
	contactPath
	statusChange
}) (*Outcome, error) {
	return c.execute(in.Reason, &fsmpb.Command{Body: &fsmpb.Command_ContactServerUpdate{ContactServerUpdate: &fsmpb.ContactServerUpdate{
		Id: string(in.ID), AddStatuses: in.Add, RemoveStatuses: in.Remove, Case: in.about(),
	}}})
}

func lockDomain(c *call, in *struct {
	domainPath
	reasoned
}) (*Outcome, error) {
	return c.execute(in.Reason, &fsmpb.Command{Body: &fsmpb.Command_DomainLock{DomainLock: &fsmpb.DomainLock{Name: string(in.Name)}}})
}

type unlockDomainInput struct {
	domainPath
	Seconds uint32 `json:"seconds,omitempty" example:"3600" doc:"When the lock comes back. Only staff can lift it for good, by leaving this out."`
	reasoned
}

func unlockDomain(c *call, in *unlockDomainInput) (*Outcome, error) {
	return c.execute(in.Reason, &fsmpb.Command{Body: &fsmpb.Command_DomainUnlock{DomainUnlock: &fsmpb.DomainUnlock{Name: string(in.Name), Seconds: in.Seconds}}})
}
