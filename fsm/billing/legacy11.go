package billing

import (
	"cadastre/fsm/core"
	"cadastre/registry"
)

// longAgoMonths is the age, in whole months, from which the first month to be closed needs a
// confirmation below registry.LevelEverySaleInvoiced.
const longAgoMonths = 3

// requireRecentMonth refuses a first month that is probably mistyped, since all later months would
// have to be closed after it.
func requireRecentMonth(ctx *core.Context, month registry.Month, isConfirmed bool) error {
	monthsSince := int(ctx.Tx().Calendar().MonthOf(ctx.Now())-month) - 1
	if monthsSince >= longAgoMonths && !isConfirmed {
		return core.Refuse(registry.CodeParameterPolicy, "long_ago", month.String(),
			"this would be the first closed month, and the %d months since must then be closed and billed too; if that is meant, confirm it (--long-ago)",
			monthsSince)
	}
	return nil
}
