package fsm

import (
	"google.golang.org/protobuf/reflect/protoreflect"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

// tldCommands are the commands about TLDs, their lists, deposits and reports.
var tldCommands = map[protoreflect.Name]commandRow{
	"freeze": {
		title: "Registrars' changes frozen or unfrozen", since: 5, from: fromOperator,
		subject: about(registry.KindTLD, (*fsmpb.Freeze).GetTld),
		second:  never(changesNoObject),
		rules:   rulesOf((*checker).freeze, (*applier).freeze),
	},
	"report_sent": {
		title: "Report sent to ICANN", since: 5, from: fromOperatorCall | fromCluster, relay: leaseHolder((*fsmpb.ReportSent).GetLease),
		subject: about(registry.KindTLD, (*fsmpb.ReportSent).GetTld),
		second:  never(sentByCall),
		rules:   rulesOf((*checker).reportSent, (*applier).reportSent),
	},
	"tld_put": {
		title: "Policy set", since: 4, from: fromOperator | forPolicy,
		subject: about(registry.KindTLD, (*fsmpb.TLDPut).GetName),
		event:   clusterEvent{text: "The policy of @ was set"},
		second:  secondPerson{request: "Set the policy of", groups: always(registry.ApproveTLD), version: versionOfPolicy},
		rules:   rulesOf((*checker).tldPut, (*applier).tldPut),
	},
	"tld_remove": {
		title: "Removed", since: 5, from: fromOperator | forPolicy,
		subject: about(registry.KindTLD, (*fsmpb.TLDRemove).GetTld),
		event:   clusterEvent{text: "The TLD @ was removed"},
		second:  secondPerson{request: "Remove the TLD", groups: always(registry.ApproveTLD), version: versionOfSubject},
		rules:   rulesOf((*checker).tldRemove, (*applier).tldRemove),
	},
	"idn_table_load": {
		title: "IDN table loaded", since: 7, from: fromOperator | forPolicy, traits: ComesInBatches,
		subject: named((*fsmpb.IDNTableLoad).GetTag),
		event:   clusterEvent{text: "The IDN table @ was loaded", of: eventOfIDNTableLoad},
		second:  never("a table has no effect until a policy names it"),
		rules:   rulesOf((*checker).idnTableLoad, (*applier).idnTableLoad),
	},
	"idn_table_remove": {
		title: "IDN table removed", since: 7, from: fromOperator | forPolicy,
		subject: named((*fsmpb.IDNTableRemove).GetTag),
		event:   clusterEvent{text: "The IDN table @ was removed"},
		second:  never("no policy names the table"),
		rules:   rulesOf((*checker).idnTableRemove, (*applier).idnTableRemove),
	},
	"escrow_send": {
		title: "Deposit ordered", since: 5, from: fromOperator,
		subject: about(registry.KindTLD, (*fsmpb.EscrowSend).GetTld),
		second:  never(changesNoObject),
		rules:   rulesOf((*checker).escrowSend, (*applier).escrowSend),
	},
	"escrow_step": {
		title: "Deposit under way", since: 5, from: fromCluster, relay: ownNode((*fsmpb.EscrowStep).GetNode),
		subject: about(registry.KindTLD, (*fsmpb.EscrowStep).GetTld),
		rules:   rulesOf((*checker).escrowStep, (*applier).escrowStep),
	},
	"premium_load": {
		title: "Premium prices set", since: 4, from: fromOperator | forPolicy, traits: ComesInBatches,
		subject: about(registry.KindTLD, (*fsmpb.PremiumLoad).GetTld),
		event:   clusterEvent{text: "Prices of # premium names of @ were set", of: counting(rowsOfPremiumLoad)},
		second:  secondPerson{request: "Set premium prices in", groups: groupsOfList(rowsOfPremiumLoad), version: versionOfPremiumLoad},
		rules:   rulesOf((*checker).premiumLoad, (*applier).premiumLoad),
	},
	"premium_remove": {
		title: "Premium prices removed", since: 4, from: fromOperator | forPolicy, traits: ComesInBatches,
		subject: about(registry.KindTLD, (*fsmpb.PremiumRemove).GetTld),
		event:   clusterEvent{text: "Premium names of @: # removed", of: counting(rowsOfPremiumRemoval)},
		second:  secondPerson{request: "Remove premium names of", groups: groupsOfList(rowsOfPremiumRemoval), version: versionOfPremiumRemoval},
		rules:   rulesOf((*checker).premiumRemove, (*applier).premiumRemove),
	},
	"reserved_load": {
		title: "Names reserved", since: 4, from: fromOperator | forPolicy, traits: ComesInBatches,
		subject: about(registry.KindTLD, (*fsmpb.ReservedLoad).GetTld),
		event:   clusterEvent{text: "Reserved names of @: # added", of: counting(labelCount[*fsmpb.ReservedLoad])},
		second: secondPerson{
			request: "Reserve names in", groups: groupsOfList(rowsOfReserved[*fsmpb.ReservedLoad]),
			version: versionOfReserved[*fsmpb.ReservedLoad],
		},
		rules: rulesOf((*checker).reservedLoad, (*applier).reservedLoad),
	},
	"reserved_remove": {
		title: "Reserved names released", since: 4, from: fromOperator | forPolicy, traits: ComesInBatches,
		subject: about(registry.KindTLD, (*fsmpb.ReservedRemove).GetTld),
		event:   clusterEvent{text: "Reserved names of @: # removed", of: counting(labelCount[*fsmpb.ReservedRemove])},
		second: secondPerson{
			request: "Release reserved names of", groups: groupsOfList(rowsOfReserved[*fsmpb.ReservedRemove]),
			version: versionOfReserved[*fsmpb.ReservedRemove],
		},
		rules: rulesOf((*checker).reservedRemove, (*applier).reservedRemove),
	},
}

// withLabels is the body of a command that lists labels.
type withLabels interface{ GetLabels() []string }

func labelCount[C withLabels](command *fsmpb.Command) int { return len(bodyOf[C](command).GetLabels()) }

func rowsOfPremiumLoad(command *fsmpb.Command) int { return len(command.GetPremiumLoad().GetNames()) }

func rowsOfPremiumRemoval(command *fsmpb.Command) int {
	return len(command.GetPremiumRemove().GetLabels())
}

func rowsOfReserved[C withLabels](command *fsmpb.Command) int {
	return reservedRows(bodyOf[C](command).GetLabels())
}

// The version of a part of a list depends on its own labels only.

func versionOfPremiumLoad(tx *store.ReadTx, command *fsmpb.Command) string {
	var labels []string
	for _, name := range command.GetPremiumLoad().GetNames() {
		labels = append(labels, name.GetLabel())
	}
	tld := registry.DomainName(CommandSubject(command))
	return identityOfTLD(tx, tld) + tx.PremiumDigest(tld, labels)
}

func versionOfPremiumRemoval(tx *store.ReadTx, command *fsmpb.Command) string {
	tld := registry.DomainName(CommandSubject(command))
	return identityOfTLD(tx, tld) + tx.PremiumDigest(tld, command.GetPremiumRemove().GetLabels())
}

func versionOfReserved[C withLabels](tx *store.ReadTx, command *fsmpb.Command) string {
	tld := registry.DomainName(CommandSubject(command))
	return identityOfTLD(tx, tld) + tx.ReservedDigest(tld, bodyOf[C](command).GetLabels())
}
