package console

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"cadastre/fsm/fsmpb"
	"cadastre/registry/money"
)

func depositRows(c *fsmpb.RegistrarUpdate, currency string) []difference {
	rows := []difference{{Subject: "Payment", After: signedAmount(money.Of(c.GetDepositMinor()), currency) + " " + currency}}
	return append(rows, bankRows(c.GetDepositReference(), c.GetDepositBookedOn())...)
}

// bankRows returns a row for the reference and one for the booking day, if they are given.
func bankRows(reference, day string) []difference {
	return slices.DeleteFunc([]difference{{Subject: "Reference", After: reference}, {Subject: "Booking day", After: day}},
		func(d difference) bool { return d.After == "" })
}

func bookingRows(c *fsmpb.BillingBook, subject string) []difference {
	rows := []difference{{Subject: subject, After: formatMoney(money.Of(c.GetAmountMinor()), c.GetCurrency()) + ": " + c.GetText()}}
	return append(rows, bankRows(c.GetReference(), c.GetBookedOn())...)
}

func apiTokenRows(c *fsmpb.APITokenCreate) []difference {
	const secondsOfADay = 24 * 3600
	days := (c.GetLifetimeSeconds() + secondsOfADay - 1) / secondsOfADay
	holder := c.GetName()
	if c.GetRegistrar() != "" {
		holder += " at " + c.GetRegistrar()
	}
	rows := []difference{{Subject: "Token of " + holder, After: fmt.Sprintf("May %s for %s, from %s",
		apiTokenRights(c.GetReadOnly()), counted(days, "day", "days"), cmp.Or(strings.Join(c.GetNetworks(), ", "), "anywhere"))}}
	if c.GetLabel() != "" {
		rows = append(rows, difference{Subject: "Purpose", After: c.GetLabel()})
	}
	return rows
}

// retentionRows compares the periods that set names with those in present, which may be nil.
func retentionRows(present, set *fsmpb.RetentionSet) (rows []difference) {
	for _, s := range retentionSettings {
		if period := *s.period(set); period != "" {
			row := difference{Subject: s.label, After: retentionText(period)}
			if present != nil {
				row.Before = retentionText(*s.period(present))
			}
			rows = append(rows, row)
		}
	}
	return rows
}
