package fsm

import (
	"google.golang.org/protobuf/reflect/protoreflect"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

// launchCommands are the commands about launches, allocation tokens and trademarks.
var launchCommands = map[protoreflect.Name]commandRow{
	"allocation_token_create": {
		title: "Allocation token created", since: 4, from: fromOperator | forPolicy,
		subject: noSubject(), tld: tldOfAllocationToken,
		second: never(changesNoObject),
		rules:  rulesOf((*checker).allocationTokenCreate, (*applier).allocationTokenCreate),
	},
	"allocation_token_revoke": {
		title: "Allocation token revoked", since: 4, from: fromOperator | forPolicy,
		subject: noSubject(),
		second:  never(changesNoObject),
		rules:   rulesOf((*checker).allocationTokenRevoke, (*applier).allocationTokenRevoke),
	},
	"launch_application_create": {
		title: "Applied for", since: 4, from: fromRegistrar,
		subject: noSubject(),
		rules:   rulesOf((*checker).launchApplicationCreate, (*applier).launchApplicationCreate),
	},
	"launch_application_update": {
		title: "Application changed", since: 4, from: fromRegistrar,
		subject: named((*fsmpb.LaunchApplicationUpdate).GetApplicationId),
		rules:   rulesOf((*checker).launchApplicationUpdate, (*applier).launchApplicationUpdate),
	},
	"launch_application_delete": {
		title: "Application withdrawn", since: 4, from: fromRegistrar,
		subject: named((*fsmpb.LaunchApplicationDelete).GetApplicationId),
		rules:   rulesOf((*checker).launchApplicationDelete, (*applier).launchApplicationDelete),
	},
	"launch_application_decide": {
		title: "Application decided", since: 4, from: fromOperator | forPolicy,
		subject: about(registry.KindApplication, (*fsmpb.LaunchApplicationDecide).GetApplicationId), tld: tldOfApplication,
		second: secondPerson{request: "Decide on the application", version: versionOfSubject},
		rules:  rulesOf((*checker).launchApplicationDecide, (*applier).launchApplicationDecide),
	},
	"tmch_authority": {
		title: "Clearinghouse's CA set", since: 6, from: fromOperator,
		subject: noSubject(),
		second:  secondPerson{request: "Set the clearinghouse's CA", groups: always(registry.ApproveTLD), version: whole(versionOfAuthority)},
		rules:   rulesOf((*checker).tmchAuthority, (*applier).tmchAuthority),
	},
	"tmch_load": {
		title: "Trademark list loaded", since: 6, from: fromOperator | fromCluster, relay: leaseHolder((*fsmpb.TmchLoad).GetLease),
		traits:  ComesInBatches,
		subject: named((*fsmpb.TmchLoad).GetList),
		second:  never(changesNoObject),
		rules:   rulesOf((*checker).tmchLoad, (*applier).tmchLoad),
	},
	"lordn_step": {
		title: "Clearinghouse told", since: 6, from: fromCluster, relay: leaseHolder((*fsmpb.LordnStep).GetLease),
		subject: about(registry.KindTLD, (*fsmpb.LordnStep).GetTld),
		rules:   rulesOf((*checker).lordnStep, (*applier).lordnStep),
	},
	"lordn_decide": {
		title: "Rejected reports decided", since: 6, from: fromOperator,
		subject: about(registry.KindTLD, (*fsmpb.LordnDecide).GetTld),
		second:  never(changesNoObject),
		rules:   rulesOf((*checker).lordnDecide, (*applier).lordnDecide),
	},
}

func tldOfAllocationToken(_ *store.ReadTx, command *fsmpb.Command) registry.DomainName {
	c := command.GetAllocationTokenCreate()
	if c.GetAuction() {
		return registry.DomainName(c.GetName()).Parent()
	}
	return registry.DomainName(c.GetTld())
}

func tldOfApplication(tx *store.ReadTx, command *fsmpb.Command) registry.DomainName {
	if a, found := tx.Application(CommandSubject(command)); found {
		return a.Domain.TLD
	}
	return ""
}
