package core

import (
	"google.golang.org/protobuf/reflect/protoreflect"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

// tldCommands are the commands about TLDs, their lists, deposits and reports.
var tldCommands = map[protoreflect.Name]Row{
	"freeze": {
		Title: "Registrars' changes frozen or unfrozen", Since: 5, From: FromOperator,
		Target:  About(registry.KindTLD, (*fsmpb.Freeze).GetTld),
		Second:  Never(ChangesNoObject),
		Handler: Handle((*Checker).freeze, (*Context).freeze),
	},
	"report_sent": {
		Title: "Report sent to ICANN", Since: 5, From: FromOperatorCall | FromCluster, Relay: leaseHolder((*fsmpb.ReportSent).GetLease),
		Target:  About(registry.KindTLD, (*fsmpb.ReportSent).GetTld),
		Second:  Never(SentByCall),
		Handler: Handle((*Checker).reportSent, (*Context).reportSent),
	},
	"tld_put": {
		Title: "Policy set", Since: 4, From: FromOperator | ForPolicy,
		Target:  About(registry.KindTLD, (*fsmpb.TLDPut).GetName),
		Event:   ClusterEvent{Text: "The policy of @ was set"},
		Second:  SecondPerson{Request: "Set the policy of", Groups: Always(registry.ApproveTLD), Version: versionOfPolicy},
		Handler: Handle((*Checker).tldPut, (*Context).tldPut),
	},
	"tld_remove": {
		Title: "Removed", Since: 5, From: FromOperator | ForPolicy,
		Target:  About(registry.KindTLD, (*fsmpb.TLDRemove).GetTld),
		Event:   ClusterEvent{Text: "The TLD @ was removed"},
		Second:  SecondPerson{Request: "Remove the TLD", Groups: Always(registry.ApproveTLD), Version: versionOfSubject},
		Handler: Handle((*Checker).tldRemove, (*Context).tldRemove),
	},
	"idn_table_load": {
		Title: "IDN table loaded", Since: 7, From: FromOperator | ForPolicy, Traits: ComesInBatches,
		Target:  Named((*fsmpb.IDNTableLoad).GetTag),
		Event:   ClusterEvent{Text: "The IDN table @ was loaded", of: eventOfIDNTableLoad},
		Second:  Never("a table has no effect until a policy names it"),
		Handler: Handle((*Checker).idnTableLoad, (*Context).idnTableLoad),
	},
	"idn_table_remove": {
		Title: "IDN table removed", Since: 7, From: FromOperator | ForPolicy,
		Target:  Named((*fsmpb.IDNTableRemove).GetTag),
		Event:   ClusterEvent{Text: "The IDN table @ was removed"},
		Second:  Never("no policy names the table"),
		Handler: Handle((*Checker).idnTableRemove, (*Context).idnTableRemove),
	},
	"premium_load": {
		Title: "Premium prices set", Since: 4, From: FromOperator | ForPolicy, Traits: ComesInBatches,
		Target:  About(registry.KindTLD, (*fsmpb.PremiumLoad).GetTld),
		Event:   ClusterEvent{Text: "Prices of # premium names of @ were set", of: counting(rowsOfPremiumLoad)},
		Second:  SecondPerson{Request: "Set premium prices in", Groups: groupsOfList(rowsOfPremiumLoad), Version: versionOfPremiumLoad, takesParts: true},
		Handler: Handle((*Checker).premiumLoad, (*Context).premiumLoad),
	},
	"premium_remove": {
		Title: "Premium prices removed", Since: 4, From: FromOperator | ForPolicy, Traits: ComesInBatches,
		Target:  About(registry.KindTLD, (*fsmpb.PremiumRemove).GetTld),
		Event:   ClusterEvent{Text: "Premium names of @: # removed", of: counting(rowsOfPremiumRemoval)},
		Second:  SecondPerson{Request: "Remove premium names of", Groups: groupsOfList(rowsOfPremiumRemoval), Version: versionOfPremiumRemoval, takesParts: true},
		Handler: Handle((*Checker).premiumRemove, (*Context).premiumRemove),
	},
	"reserved_load": {
		Title: "Names reserved", Since: 4, From: FromOperator | ForPolicy, Traits: ComesInBatches,
		Target: About(registry.KindTLD, (*fsmpb.ReservedLoad).GetTld),
		Event:  ClusterEvent{Text: "Reserved names of @: # added", of: counting(labelCount[*fsmpb.ReservedLoad])},
		Second: SecondPerson{
			Request: "Reserve names in", Groups: groupsOfList(rowsOfReserved[*fsmpb.ReservedLoad]),
			Version: versionOfReserved[*fsmpb.ReservedLoad], takesParts: true,
		},
		Handler: Handle((*Checker).reservedLoad, (*Context).reservedLoad),
	},
	"reserved_remove": {
		Title: "Reserved names released", Since: 4, From: FromOperator | ForPolicy, Traits: ComesInBatches,
		Target: About(registry.KindTLD, (*fsmpb.ReservedRemove).GetTld),
		Event:  ClusterEvent{Text: "Reserved names of @: # removed", of: counting(labelCount[*fsmpb.ReservedRemove])},
		Second: SecondPerson{
			Request: "Release reserved names of", Groups: groupsOfList(rowsOfReserved[*fsmpb.ReservedRemove]),
			Version: versionOfReserved[*fsmpb.ReservedRemove], takesParts: true,
		},
		Handler: Handle((*Checker).reservedRemove, (*Context).reservedRemove),
	},
}

// withLabels is the body of a command that lists labels.
type withLabels interface{ GetLabels() []string }

func labelCount[C withLabels](command Command) int { return len(bodyOf[C](command).GetLabels()) }

func rowsOfPremiumLoad(command Command) int { return len(command.GetPremiumLoad().GetNames()) }

func rowsOfPremiumRemoval(command Command) int {
	return len(command.GetPremiumRemove().GetLabels())
}

func rowsOfReserved[C withLabels](command Command) int {
	return reservedRows(bodyOf[C](command).GetLabels())
}

// The version of a command that loads a part of a list depends only on the labels in that command.

func versionOfPremiumLoad(tx *store.ReadTx, command Command) string {
	var labels []string
	for _, name := range command.GetPremiumLoad().GetNames() {
		labels = append(labels, name.GetLabel())
	}
	tld := registry.DomainName(command.Target())
	return identityOfTLD(tx, tld) + tx.PremiumDigest(tld, labels)
}

func versionOfPremiumRemoval(tx *store.ReadTx, command Command) string {
	tld := registry.DomainName(command.Target())
	return identityOfTLD(tx, tld) + tx.PremiumDigest(tld, command.GetPremiumRemove().GetLabels())
}

func versionOfReserved[C withLabels](tx *store.ReadTx, command Command) string {
	tld := registry.DomainName(command.Target())
	return identityOfTLD(tx, tld) + tx.ReservedDigest(tld, bodyOf[C](command).GetLabels())
}
