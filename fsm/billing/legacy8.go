package billing

import (
	"fmt"

	"cadastre/fsm/core"
	"cadastre/registry"
	"cadastre/store"
)

// errBookedAtLevel8 refuses a decision on a booked payment at the levels where no payment can be taken back.
func errBookedAtLevel8(p *store.BankPayment) error {
	return core.Refuse(registry.CodeObjectExists, "payment", fmt.Sprint(p.Number),
		"it is already booked to %s; to undo that, run: cadastre billing reverse %[1]s %d", p.Registrar, p.Row)
}
