package privacy

import (
	"time"

	"cadastre/fsm/core"
)

// afterFreezesAtLevel6 is afterFreezes below registry.LevelRestoreHolds.
func afterFreezesAtLevel6(ctx *core.Context, begin, end time.Time) time.Time {
	for _, freeze := range ctx.Tx().Freezes() {
		if freeze.TLD == "" && freeze.From.Before(end) && freeze.Until.After(begin) {
			end = end.Add(freeze.Until.Sub(core.Later(freeze.From, begin)))
		}
	}
	return end
}
