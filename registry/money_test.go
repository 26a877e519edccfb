package registry_test

import (
	"cmp"
	"math/big"
	"math/rand/v2"
	"strconv"
	"strings"
	"testing"

	"cadastre/registry"
)

func TestAmountsHaveTheDecimalsOfTheirCurrency(t *testing.T) {
	for _, test := range []struct {
		minor          int64
		currency, text string
	}{
		{135700, "JPY", "1357"}, {0, "KRW", "0"}, {-100, "ISK", "-1"}, {40, "JPY", "0.40"}, {-135740, "JPY", "-1357.40"},
		{1357, "EUR", "13.57"}, {100, "EUO", "1.00"}, {125, "KWD", "1.250"}, {-1, "BHD", "-0.010"},
		{7000000000000001255, "KWD", "1.255"}, {-7000000000000000001, "TND", "-0.001"}, // as they are stored
	} {
		back, err := registry.ParseAmount(test.text, test.currency)
		if got := registry.FormatAmount(test.minor, test.currency); got != test.text || back != test.minor || err != nil {
			t.Errorf("%+v is written as %s and read as %d, %v", test, got, back, err)
		}
	}
	for _, test := range [][3]string{{"1.250", "EUR", "two decimals"}, {"1.250", "JPY", "without"}, {"1.2500", "KWD", "three"}} {
		if _, err := registry.ParseAmount(test[0], test[1]); err == nil || !strings.Contains(err.Error(), test[2]) {
			t.Errorf("%v: %v", test, err)
		}
	}
}

func TestAmountsCalculateLikeThousandths(t *testing.T) {
	r, of := rand.New(rand.NewPCG(1, 2)), registry.FromThousandths
	random := func() int64 { return (r.Int64N(2e16) - 1e16) >> r.IntN(54) }
	for range 5000 {
		a, b, n := random(), random(), r.Int64N(41)-20
		read, err := registry.ParseHundredths(registry.HundredthsText(of(a)))
		if err != nil || read != of(a) || registry.InThousandths(of(a)) != a || registry.InHundredths(of(a)) != a/10 || (a%10 == 0 && of(a) != a/10) {
			t.Fatalf("%d is held as %d, and read as %d, %v", a, of(a), read, err)
		}
		if registry.Sum(of(a), -of(b)) != of(a-b) || registry.Times(of(a), n) != of(a*n) || registry.CompareAmounts(of(a), of(b)) != cmp.Compare(a, b) ||
			registry.Least(of(a), of(b)) != of(min(a, b)) || registry.Most(of(a), of(b)) != of(max(a, b)) {
			t.Fatalf("wrong result for %d, %d and the factor %d", a, b, n)
		}
		whole := 1 + max(b, -b)
		part := r.Int64N(whole + 1)
		for unit, step := range map[registry.Unit]int64{registry.Thousandths: 1, registry.Hundredths: 10, registry.WholeAmounts: 1000} {
			exact := new(big.Rat).Mul(big.NewRat(a, step), big.NewRat(part, whole))
			nearest, err := strconv.ParseInt(exact.FloatString(0), 10, 64) // which rounds halves away from zero
			down := new(big.Int).Quo(exact.Num(), exact.Denom()).Int64()
			if err != nil || unit.Share(of(a), of(part), of(whole)) != of(nearest*step) || unit.ShareDown(of(a), part, whole) != of(down*step) {
				t.Fatalf("wrong share %d/%d of %d in steps of %d", part, whole, a, step)
			}
		}
	}
}

func TestTaxIsRoundedOnce(t *testing.T) {
	// 4.95 percent of 10 yen are 0.495, which would become 1 by way of 0.50.
	for _, test := range []struct {
		net  int64
		rate uint32
		want int64
	}{{1000, 495, 0}, {1000, 500, 100}, {-1000, 500, -100}, {123400, 1000, 12300}, {1e18, 2100, 21e16}} {
		if got := (registry.Tax{Rate: test.rate}).InUnit(test.net, registry.WholeAmounts); got != test.want {
			t.Errorf("%+v: %d", test, got)
		}
	}
}

func TestOnlyListedCurrencies(t *testing.T) {
	for code, isListed := range map[string]bool{
		"EUR": true, "AED": true, "ZWG": true, "KWD": true, "EUO": false, "eur": false, "XXX": false, "DEM": false, "D A": false, "": false,
	} {
		if err := registry.CheckCurrency(code); (err == nil) != isListed {
			t.Errorf("%q: %v", code, err)
		}
	}
}

func TestVATNumbers(t *testing.T) {
	for typed, want := range map[string]string{
		"de 123 456 789": "DE123456789", "BE 0123.456.749": "BE0123456749", "GR123456789": "EL123456789", "ATU12345678": "ATU12345678",
		"ESX1234567X": "ESX1234567X", "FRAB123456789": "FRAB123456789", "IE1234567WA": "IE1234567WA", "nl000099998b57": "NL000099998B57",
		"CHE-123.456.789 MWST": "CHE123456789MWST", " 12-3456789 ": "12-3456789",
		"DE12345678": "", "DE12345678X": "", "NL000099998C57": "", "AT12345678": "", "NO": "",
	} {
		p := registry.Party{TaxNumber: registry.CanonicalTaxNumber(typed)}
		if err := p.Check(); (err != nil) != (want == "") || (err == nil && p.TaxNumber != want) {
			t.Errorf("%q became %q, %v; want %q", typed, p.TaxNumber, err, want)
		}
	}
}
