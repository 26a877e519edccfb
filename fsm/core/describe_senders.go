package core

import (
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
)

// StaffSenders says which staff can send a command with a body of this type. role is the role that
// they need, or 0 if staff cannot send the command. ofSomeTLDs reports whether a role that is
// limited to some TLDs can be enough. The content of a command may require more, which is checked
// when it is applied.
func (rules *Rules) StaffSenders(body proto.Message) (role registry.PersonRole, ofSomeTLDs bool) {
	command := (&fsmpb.Command{}).ProtoReflect()
	bodies := command.Descriptor().Oneofs().Get(0).Fields()
	for i := range bodies.Len() {
		if field := bodies.Get(i); field.Message() == body.ProtoReflect().Descriptor() {
			command.Set(field, protoreflect.ValueOfMessage(body.ProtoReflect()))
		}
	}
	whole := rules.Lookup(command.Interface().(*fsmpb.Command))
	row := whole.row
	if row.From&FromOperatorCall == 0 {
		return 0, false
	}
	role = registry.ViewerRole
	if needed := rolesFor(whole, row.From); len(needed) > 0 {
		role = needed[0]
	}
	kind := row.Target.kind
	hasTLD := row.tld != nil || kind == registry.KindTLD || kind == registry.KindDomain || kind == registry.KindHost
	return role, hasTLD || row.within != nil || row.From&ForAnyStaff != 0
}
