package mistakes

import (
	"fmt"

	"cadastre/registry"
)

func mistakes(p *registry.TLDPolicy) {
	price := p.CreatePriceMinor
	p.RenewPriceMinor += price
	_ = -p.RenewPriceMinor < 100
	_ = min(p.RenewPriceMinor, 100)
	_ = float64(p.RenewPriceMinor)
	_ = fmt.Sprint(p.RenewPriceMinor)
	_ = twice(p.RenewPriceMinor)
	_ = registry.Sum(p.CreatePriceMinor, p.RenewPriceMinor)
}

func twice(n int64) int64 { return n * 2 }
