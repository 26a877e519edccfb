package fsm

import (
	"fmt"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

// billingGroup returns the two-person rule under which a command of the bookkeepers comes, 0 for
// none. What names no amount comes under the rule for money whatever its threshold is.
func billingGroup(command *fsmpb.Command, rules *registry.ApprovalRules) registry.ApprovalGroup {
	switch c := command.GetBody().(type) {
	case *fsmpb.Command_BillingBook:
		if minor := c.BillingBook.GetAmountMinor(); minor != 0 {
			return moneyGroup(rules, minor)
		}
		return registry.ApproveMoney
	case *fsmpb.Command_BillingImport:
		return moneyGroup(rules, importedMinor(c.BillingImport))
	case *fsmpb.Command_BillingDecide:
		return moneyGroup(rules, c.BillingDecide.GetAmountMinor())
	case *fsmpb.Command_BillingSettings, *fsmpb.Command_BillingClose, *fsmpb.Command_BillingResume:
		return registry.ApproveMoney
	case *fsmpb.Command_RegistrarUpdate:
		if c.RegistrarUpdate.GetBilling() != nil {
			return registry.ApproveMoney
		}
	}
	return 0
}

// billingVersion is baseVersion for those commands, "" for others. A booking depends only on who the
// registrar is.
func billingVersion(tx *store.ReadTx, command *fsmpb.Command) string {
	switch c := command.GetBody().(type) {
	case *fsmpb.Command_BillingBook:
		if registrar, found := tx.Registrar(registry.RegistrarID(c.BillingBook.GetRegistrar())); found {
			return string(registrar.ROID)
		}
		return noObject
	case *fsmpb.Command_BillingImport: // it books nothing twice, whatever was imported meanwhile
		return "bank statement"
	case *fsmpb.Command_BillingDecide:
		if p, found := tx.BankPayment(c.BillingDecide.GetNumber()); found {
			return "payment " + string(p.State)
		}
		return noObject
	case *fsmpb.Command_BillingSettings, *fsmpb.Command_BillingClose, *fsmpb.Command_BillingResume:
		return fmt.Sprint("billing settings ", tx.Books().SettingsRevision)
	}
	return ""
}
