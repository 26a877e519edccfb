package fsm

import (
	"cmp"
	"fmt"

	"google.golang.org/protobuf/reflect/protoreflect"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

// billingCommands are the commands about money.
var billingCommands = map[protoreflect.Name]commandRow{
	"billing_book": {
		title: "Money booked", since: 6, from: fromOperator | forFinance,
		subject: named((*fsmpb.BillingBook).GetRegistrar),
		second:  secondPerson{request: "Book money for", groups: groupsOfBooking, version: versionOfBooking},
		rules:   rulesOf((*checker).billingBook, (*applier).billingBook),
	},
	"billing_settings": {
		title: "Billing settings changed", since: 6, from: fromOperator | forFinance,
		subject: noSubject(),
		second:  secondPerson{request: "Change the billing settings", groups: always(registry.ApproveMoney), version: whole(versionOfBooks)},
		rules:   rulesOf((*checker).billingSettings, (*applier).billingSettings),
	},
	"billing_close": {
		title: "Month closed", since: 6, from: fromOperator | forFinance,
		subject: named((*fsmpb.BillingClose).GetMonth),
		second:  secondPerson{request: "Close the month", groups: always(registry.ApproveMoney), version: whole(versionOfBooks)},
		rules:   rulesOf((*checker).billingClose, (*applier).billingClose),
	},
	"billing_resume": {
		title: "Invoices resumed after a restore", since: 6, from: fromOperator | forFinance,
		subject: noSubject(),
		second:  secondPerson{request: "Resume invoices after a restore", groups: always(registry.ApproveMoney), version: whole(versionOfBooks)},
		rules:   rulesOf((*checker).billingResume, (*applier).billingResume),
	},
	"billing_import": {
		title: "Bank statement imported", since: 6, from: fromOperator | forFinance,
		subject: noSubject(),
		second:  secondPerson{request: "Import a bank statement", groups: groupsOfStatement, version: versionOfStatement},
		rules:   rulesOf((*checker).billingImport, (*applier).billingImport),
	},
	"billing_request": {
		title: "Payment request made", since: 7, from: fromOperator | forSupport,
		subject: named(func(c *fsmpb.BillingRequest) string { return cmp.Or(c.GetNames()...) }),
		second:  never(changesNoObject),
		rules:   rulesOf((*checker).billingRequest, (*applier).billingRequest),
	},
	"billing_decide": {
		title: "Bank payment assigned or dismissed", since: 6, from: fromOperator | forFinance,
		subject: named((*fsmpb.BillingDecide).GetRegistrar),
		second:  secondPerson{request: "Assign or dismiss a bank payment", groups: groupsOfPayment, version: versionOfPayment},
		rules:   rulesOf((*checker).billingDecide, (*applier).billingDecide),
	},
}

// groupsOfBooking puts a booking that names no amount under the rule for money, whatever its threshold is.
func groupsOfBooking(command *fsmpb.Command, rules *registry.ApprovalRules) []registry.ApprovalGroup {
	minor := command.GetBillingBook().GetAmountMinor()
	return groupsIf(minor == 0 || reachesThreshold(rules, minor), registry.ApproveMoney)
}

func groupsOfStatement(command *fsmpb.Command, rules *registry.ApprovalRules) []registry.ApprovalGroup {
	return groupsIf(reachesThreshold(rules, importedMinor(command.GetBillingImport())), registry.ApproveMoney)
}

func groupsOfPayment(command *fsmpb.Command, rules *registry.ApprovalRules) []registry.ApprovalGroup {
	return groupsIf(reachesThreshold(rules, command.GetBillingDecide().GetAmountMinor()), registry.ApproveMoney)
}

// versionOfBooking depends only on who the registrar is.
func versionOfBooking(tx *store.ReadTx, command *fsmpb.Command) string {
	if registrar, err := payerNamed(tx, CommandSubject(command)); err == nil {
		return string(registrar.ROID)
	}
	return noObject
}

// versionOfStatement never changes: a statement books nothing twice, whatever was imported meanwhile.
func versionOfStatement(*store.ReadTx, *fsmpb.Command) string { return "bank statement" }

func versionOfPayment(tx *store.ReadTx, command *fsmpb.Command) string {
	if p, found := tx.BankPayment(command.GetBillingDecide().GetNumber()); found {
		return "payment " + string(p.State)
	}
	return noObject
}

func versionOfBooks(tx *store.ReadTx) string {
	return fmt.Sprint("billing settings ", tx.Books().SettingsRevision)
}
