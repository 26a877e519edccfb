package core

import (
	"google.golang.org/protobuf/reflect/protoreflect"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
)

// hostCommands are the commands about hosts.
var hostCommands = map[protoreflect.Name]Row{
	"host_create": {
		Title: "Created", Since: 4, From: fromRegistrar, Traits: isNeededInEveryTLD,
		Target:  About(registry.KindHost, (*fsmpb.HostCreate).GetName),
		Handler: Handle((*Checker).hostCreate, (*Context).hostCreate),
	},
	"host_update": {
		Title: "Changed", Since: 4, From: fromRegistrar, Traits: IsEdit,
		Target:  About(registry.KindHost, (*fsmpb.HostUpdate).GetName),
		Handler: Handle((*Checker).hostUpdate, (*Context).hostUpdate),
	},
	"host_delete": {
		Title: "Deleted", Since: 4, From: fromRegistrar,
		Target:  About(registry.KindHost, (*fsmpb.HostDelete).GetName),
		Handler: Handle(nil, (*Context).hostDelete),
	},
	"host_server_update": {
		Title: "Locks changed", Since: 4, From: FromOperator | ForSupport, Traits: TellsReason | IsEdit | SetsServerStatuses,
		Target:  About(registry.KindHost, (*fsmpb.HostServerUpdate).GetName),
		Second:  SecondPerson{Request: "Change the locks of", Groups: groupsOfStatuses[*fsmpb.HostServerUpdate], Version: versionOfSubject},
		Handler: Handle((*Checker).hostServerUpdate, (*Context).hostServerUpdate),
	},
	"host_return": {
		Title: "Name given back", Since: 4, From: FromOperator,
		Target: About(registry.KindHost, (*fsmpb.HostReturn).GetName),
		Second: SecondPerson{
			Request: "Give its former name back to", Later: func(*Context, Command) Effect { return effectDelegation },
			Version: versionOfSubject,
		},
		Handler: Handle(checkName, (*Context).hostReturn),
	},
}
