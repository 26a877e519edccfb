package objectcmd

import (
	"fmt"

	"github.com/spf13/cobra"

	"cadastre/cmd/cadastre/cli"
	"cadastre/registry"
)

// NewObjectCommands returns a group of commands for each kind of object, with which staff act on
// registrars' objects.
func NewObjectCommands(a *cli.App) []*cobra.Command {
	var groups []*cobra.Command
	for _, object := range statusObjects {
		flags := &cli.ConnFlags{}
		group := &cobra.Command{
			Use:     object.kind.String(),
			Short:   "Show " + object.phrase() + ", and set its server statuses",
			Long:    fmt.Sprintf("Shows %s, and sets and removes the statuses that only the registry can set. The registrar gets a message.", object.phrase()),
			Example: statusExample(object),
		}
		flags.AddFlags(group)
		group.AddCommand(newStatusCommand(a, flags, object), newObjectListCommand(a, flags, object.kind))
		if object.kind == registry.KindDomain {
			group.Short = "List, diagnose, lock, transfer, change and delete domains"
			group.Long = "Shows domains, and makes the changes that only the registry can make: server statuses, and transfers, deletions and updates that override all locks. The registrar gets a message about each change."
			group.AddCommand(newDomainWhyCommand(a, flags), newDomainTestCommand(a, flags), newDomainTransferCommand(a, flags),
				newDomainDeleteCommand(a, flags), newDomainSetCommand(a, flags), newDomainLockCommand(a, flags), newDomainUnlockCommand(a, flags),
				newDomainRestoreCommand(a, flags), newDomainRenewCommand(a, flags), newDomainCountCommand(a, flags))
		}
		if object.kind == registry.KindContact {
			group.Short = "Show, verify, export and erase contacts, and set their server statuses"
			group.Long = "Shows contacts, has them verified, makes the copy for a person, erases personal data, and sets the statuses that only the registry can set."
			group.AddCommand(newContactVerifyCommand(a, flags), newContactRequestVerificationCommand(a, flags),
				newContactExportCommand(a, flags), newContactEraseCommand(a, flags), newContactErasuresCommand(a, flags))
		}
		if object.kind == registry.KindHost {
			group.Short = "Show who uses a host, and set its server statuses"
			group.AddCommand(newHostUsersCommand(a, flags), newHostReturnCommand(a, flags))
		}
		groups = append(groups, group)
	}
	return groups
}
