package node

import (
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
)

// FirstAdministrator returns the commands that give one member of staff all roles in a new cluster,
// and unlisted staff none.
func FirstAdministrator(name string) []*fsmpb.Command {
	const reason = "the first administrator"
	actor := &fsmpb.Actor{Kind: fsmpb.ActorKind_ACTOR_KIND_OPERATOR, Id: name}
	set := &fsmpb.PersonSet{Name: name}
	for _, role := range registry.StaffRoles() {
		set.Roles = append(set.Roles, uint32(role))
	}
	return []*fsmpb.Command{
		{Actor: actor, Reason: reason, Body: &fsmpb.Command_PersonSet{PersonSet: set}},
		{Actor: actor, Reason: reason, Body: &fsmpb.Command_PersonRemove{PersonRemove: &fsmpb.PersonRemove{Name: registry.Others}}},
	}
}
