package billing

import (
	"fmt"

	"google.golang.org/protobuf/reflect/protoreflect"

	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/registry/money"
	"cadastre/store"
)

// commands returns the commands about money.
func commands(customers Customers) map[protoreflect.Name]core.Row {
	return map[protoreflect.Name]core.Row{
		"billing_book": {
			Title: "Money booked", Since: 6, From: core.FromOperator | core.ForFinance,
			Target:  core.Named((*fsmpb.BillingBook).GetRegistrar),
			Second:  core.SecondPerson{Request: "Book money for", Groups: groupsOfBooking, Version: versionOfBooking},
			Handler: core.Handle(checkBillingBook, core.Using(customers, billingBook)),
		},
		"billing_settings": {
			Title: "Billing settings changed", Since: 6, From: core.FromOperator | core.ForFinance,
			Target:  core.NoTarget(),
			Second:  secondForBooks("Change the billing settings"),
			Handler: core.Handle(checkBillingSettings, billingSettings),
		},
		"billing_close": {
			Title: "Month closed", Since: 6, From: core.FromOperator | core.ForFinance,
			Target:  core.Named((*fsmpb.BillingClose).GetMonth),
			Second:  secondForBooks("Close the month"),
			Handler: core.Handle(checkBillingClose, billingClose),
		},
		"billing_resume": {
			Title: "Invoices resumed after a restore", Since: 6, From: core.FromOperator | core.ForFinance,
			Target:  core.NoTarget(),
			Second:  secondForBooks("Resume invoices after a restore"),
			Handler: core.Handle(checkBillingResume, core.Using(customers, billingResume)),
		},
		"billing_import": {
			Title: "Bank statement imported", Since: 6, From: core.FromOperator | core.ForFinance,
			Target: core.NoTarget(),
			Second: core.SecondPerson{
				Request: "Import a bank statement", Groups: groupsOfStatement, Version: versionOfStatement, Forget: forgetPayers,
			},
			Handler: core.Handle(checkBillingImport, core.Using(customers, billingImport)),
		},
		"billing_decide": {
			Title: "Bank payment assigned or dismissed", Since: 6, From: core.FromOperator | core.ForFinance,
			Target: core.Named((*fsmpb.BillingDecide).GetRegistrar),
			Second: core.SecondPerson{
				Request: "Assign or dismiss a bank payment", Groups: groupsOfPayment, Version: versionOfPayment,
			},
			Handler: core.Handle(checkBillingDecide, core.Using(customers, billingDecide)),
		},
	}
}

// secondForBooks puts a command that concerns the books as a whole under the two-person rule for money.
func secondForBooks(request string) core.SecondPerson {
	return core.SecondPerson{Request: request, Groups: core.Always(registry.ApproveMoney), Version: core.Whole(versionOfBooks)}
}

// groupsOfBooking puts a large booking under the two-person rule for money. A booking that names no
// amount falls under the rule whatever the threshold is.
func groupsOfBooking(command core.Command, rules *registry.ApprovalRules) []registry.ApprovalGroup {
	amount := money.Of(command.GetBillingBook().GetAmountMinor())
	return core.GroupsIf(amount.IsZero() || core.ReachesThreshold(rules, amount), registry.ApproveMoney)
}

func groupsOfStatement(command core.Command, rules *registry.ApprovalRules) []registry.ApprovalGroup {
	return core.GroupsIf(core.ReachesThreshold(rules, importedAmount(command.GetBillingImport())), registry.ApproveMoney)
}

func groupsOfPayment(command core.Command, rules *registry.ApprovalRules) []registry.ApprovalGroup {
	c := command.GetBillingDecide()
	isLarge := core.ReachesThreshold(rules, money.Of(c.GetAmountMinor()))
	return core.GroupsIf(isLarge || c.GetTakeBack(), registry.ApproveMoney)
}

// versionOfBooking depends only on who the registrar is.
func versionOfBooking(tx *store.ReadTx, command core.Command) string {
	if registrar, err := payerNamed(tx, nil, command.Target()); err == nil {
		return string(registrar.ROID)
	}
	return core.NoObject
}

// versionOfStatement never changes: a statement books nothing twice, whatever was imported meanwhile.
func versionOfStatement(*store.ReadTx, core.Command) string { return "bank statement" }

func versionOfPayment(tx *store.ReadTx, command core.Command) string {
	p, found := tx.BankPayment(command.GetBillingDecide().GetNumber())
	if !found {
		return core.NoObject
	}
	version := "payment " + string(p.State)
	if len(p.Shares) > 0 || command.GetBillingDecide().GetTakeBack() {
		for _, share := range p.Bookings() {
			version += fmt.Sprint(" ", share.Row)
		}
	}
	return version
}

func versionOfBooks(tx *store.ReadTx) string {
	return fmt.Sprint("billing settings ", tx.Books().SettingsRevision)
}
