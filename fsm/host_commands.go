package fsm

import (
	"google.golang.org/protobuf/reflect/protoreflect"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
)

// hostCommands are the commands about hosts.
var hostCommands = map[protoreflect.Name]commandRow{
	"host_create": {
		title: "Created", since: 4, from: fromRegistrar, traits: isNeededInEveryTLD,
		subject: about(registry.KindHost, (*fsmpb.HostCreate).GetName),
		site:    siteOrder{may: contactMayCreateHost, changes: changesOfHost},
		rules:   rulesOf((*checker).hostCreate, (*applier).hostCreate),
	},
	"host_update": {
		title: "Changed", since: 4, from: fromRegistrar, traits: IsEdit,
		subject: about(registry.KindHost, (*fsmpb.HostUpdate).GetName),
		site:    siteOrder{may: contactMayChangeHost, changes: changesOfHost},
		rules:   rulesOf((*checker).hostUpdate, (*applier).hostUpdate),
	},
	"host_delete": {
		title: "Deleted", since: 4, from: fromRegistrar,
		subject: about(registry.KindHost, (*fsmpb.HostDelete).GetName),
		site:    siteOrder{may: contactMayChangeHost, changes: changesOfHost},
		rules:   rulesOf(nil, (*applier).hostDelete),
	},
	"host_server_update": {
		title: "Locks changed", since: 4, from: fromOperator | forSupport, traits: TellsReason | IsEdit | SetsServerStatuses,
		subject: about(registry.KindHost, (*fsmpb.HostServerUpdate).GetName),
		second:  secondPerson{request: "Change the locks of", groups: groupsOfStatuses[*fsmpb.HostServerUpdate], version: versionOfSubject},
		rules:   rulesOf((*checker).hostServerUpdate, (*applier).hostServerUpdate),
	},
	"host_return": {
		title: "Name given back", since: 4, from: fromOperator,
		subject: about(registry.KindHost, (*fsmpb.HostReturn).GetName),
		second: secondPerson{
			request: "Give its former name back to", later: func(*applier, *fsmpb.Command) effect { return effectDelegation },
			version: versionOfSubject,
		},
		rules: rulesOf(checkName, (*applier).hostReturn),
	},
}
