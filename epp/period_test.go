package epp

import (
	"testing"

	"cadastre/epp/eppxml"
)

func TestWholeYearsMayComeInMonths(t *testing.T) {
	for _, c := range []struct {
		period eppxml.Period
		years  uint32
	}{{eppxml.Period{Count: 12, Unit: eppxml.UnitMonth}, 1}, {eppxml.Period{Count: 24, Unit: eppxml.UnitMonth}, 2}} {
		if years, err := periodYears(c.period); years != c.years || err != nil {
			t.Errorf("%+v is %d years: %v", c.period, years, err)
		}
	}
}
