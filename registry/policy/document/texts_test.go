package document

import "testing"

func TestAmounts(t *testing.T) {
	for text, want := range map[string]int64{
		"10": 1000, "10.5": 1050, "-3.50": -350, "-150.000,00": -15000000, "10,50": 1050, "1,500.00": 150000, "1.500,00": 150000, "1'500.00": 150000, "1 234 567": 123456700, "1.234.567,8": 123456780,
	} {
		if got, err := ParseAmount(text, "EUR"); err != nil || got != want {
			t.Errorf("%q: %d, %v; want %d", text, got, err, want)
		}
	}
	for _, text := range []string{"", "1.234", "1,234", "1.234.567", "1,23.00", "1.500.00", "€ 5", "5 EUR", "1e3", "12 34.00"} {
		if got, err := ParseAmount(text, "EUR"); err == nil {
			t.Errorf("%q is taken for %d", text, got)
		}
	}
}
