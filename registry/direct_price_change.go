package registry

import "time"

// DirectPriceChange replaces the prices of a TLD's direct customers from a time on. The prices
// include tax, and 0 stands for the registrars' price plus tax.
type DirectPriceChange struct {
	From              time.Time
	CreatePriceMinor  int64
	RenewPriceMinor   int64
	RestorePriceMinor int64
}
