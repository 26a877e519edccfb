package core

import (
	"google.golang.org/protobuf/reflect/protoreflect"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

// launchCommands are the commands about launches, allocation tokens and trademarks.
var launchCommands = map[protoreflect.Name]Row{
	"allocation_token_create": {
		Title: "Allocation token created", Since: 4, From: FromOperator | ForPolicy,
		Target: NoTarget(), tld: tldOfAllocationToken,
		Second:  Never(ChangesNoObject),
		Handler: Handle((*Checker).allocationTokenCreate, (*Context).allocationTokenCreate),
	},
	"allocation_token_revoke": {
		Title: "Allocation token revoked", Since: 4, From: FromOperator | ForPolicy,
		Target:  NoTarget(),
		Second:  Never(ChangesNoObject),
		Handler: Handle((*Checker).allocationTokenRevoke, (*Context).allocationTokenRevoke),
	},
	"launch_application_create": {
		Title: "Applied for", Since: 4, From: fromRegistrar,
		Target:  NoTarget(),
		Handler: Handle((*Checker).launchApplicationCreate, (*Context).launchApplicationCreate),
	},
	"launch_application_update": {
		Title: "Application changed", Since: 4, From: fromRegistrar,
		Target:  Named((*fsmpb.LaunchApplicationUpdate).GetApplicationId),
		Handler: Handle((*Checker).launchApplicationUpdate, (*Context).launchApplicationUpdate),
	},
	"launch_application_delete": {
		Title: "Application withdrawn", Since: 4, From: fromRegistrar,
		Target:  Named((*fsmpb.LaunchApplicationDelete).GetApplicationId),
		Handler: Handle((*Checker).launchApplicationDelete, (*Context).launchApplicationDelete),
	},
	"launch_application_decide": {
		Title: "Application decided", Since: 4, From: FromOperator | ForPolicy,
		Target: About(registry.KindApplication, (*fsmpb.LaunchApplicationDecide).GetApplicationId), tld: tldOfApplication,
		Second:  SecondPerson{Request: "Decide on the application", Version: versionOfSubject},
		Handler: Handle((*Checker).launchApplicationDecide, (*Context).launchApplicationDecide),
	},
	"tmch_authority": {
		Title: "Clearinghouse's CA set", Since: 6, From: FromOperator,
		Target:  NoTarget(),
		Second:  SecondPerson{Request: "Set the clearinghouse's CA", Groups: Always(registry.ApproveTLD), Version: Whole(versionOfAuthority)},
		Handler: Handle((*Checker).tmchAuthority, (*Context).tmchAuthority),
	},
	"tmch_load": {
		Title: "Trademark list loaded", Since: 6, From: FromOperator | FromCluster, Relay: leaseHolder((*fsmpb.TmchLoad).GetLease),
		Traits:  ComesInBatches,
		Target:  Named((*fsmpb.TmchLoad).GetList),
		Second:  Never(ChangesNoObject),
		Handler: Handle((*Checker).tmchLoad, (*Context).tmchLoad),
	},
	"lordn_step": {
		Title: "Clearinghouse told", Since: 6, From: FromCluster, Relay: leaseHolder((*fsmpb.LordnStep).GetLease),
		Target:  About(registry.KindTLD, (*fsmpb.LordnStep).GetTld),
		Handler: Handle((*Checker).lordnStep, (*Context).lordnStep),
	},
	"lordn_decide": {
		Title: "Rejected reports decided", Since: 6, From: FromOperator,
		Target:  About(registry.KindTLD, (*fsmpb.LordnDecide).GetTld),
		Second:  Never(ChangesNoObject),
		Handler: Handle((*Checker).lordnDecide, (*Context).lordnDecide),
	},
}

func tldOfAllocationToken(_ *store.ReadTx, command Command) registry.DomainName {
	c := command.GetAllocationTokenCreate()
	if c.GetAuction() {
		return registry.DomainName(c.GetName()).Parent()
	}
	return registry.DomainName(c.GetTld())
}

func tldOfApplication(tx *store.ReadTx, command Command) registry.DomainName {
	if a, found := tx.Application(command.Target()); found {
		return a.Domain.TLD
	}
	return ""
}
