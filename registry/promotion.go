package registry

import "time"

// Operation is something for which a name has a price. The values are stored.
type Operation string

// The operations. OperationRenew covers automatic renewals, those by staff and cases, and the one
// that a restore brings.
const (
	OperationCreate   Operation = "create"
	OperationRenew    Operation = "renew"
	OperationTransfer Operation = "transfer"
	OperationRestore  Operation = "restore"
)

// Promotion lowers prices from From until just before Until, without a token.
type Promotion struct {
	Name        string
	From, Until time.Time
	Operations  []Operation
	// Years and Registrars limit it to some terms and some registrars, unless they are empty.
	Years      []uint32
	Registrars []RegistrarID
	// PriceMinor is the price of a year, or of a restore. It counts if DiscountPercent is 0.
	PriceMinor      int64
	DiscountPercent uint32
	IncludesPremium bool
}
