package money_test

import (
	"encoding/json"
	"testing"

	"pgregory.net/rapid"

	"cadastre/registry"
	"cadastre/registry/money"
)

func thousandths(n int64) money.Amount { return money.Of(registry.FromThousandths(n)) }

// TestAmountsCalculateAsPlainThousandths compares with int64 arithmetic, in which both scales are one.
func TestAmountsCalculateAsPlainThousandths(t *testing.T) {
	number := rapid.OneOf(rapid.Int64Range(-30, 30), rapid.Int64Range(-1e12, 1e12))
	rapid.Check(t, func(t *rapid.T) {
		x, y, factor := number.Draw(t, "x"), number.Draw(t, "y"), rapid.Int64Range(-100, 100).Draw(t, "factor")
		a, b := thousandths(x), thousandths(y)
		for _, c := range []struct {
			name string
			got  money.Amount
			want int64
		}{
			{"Plus", a.Plus(b), x + y}, {"Minus", a.Minus(b), x - y}, {"Neg", a.Neg(), -x}, {"Abs", a.Abs(), max(x, -x)},
			{"AtLeastZero", a.AtLeastZero(), max(0, x)}, {"Times", a.Times(factor), x * factor},
			{"Min", money.Min(a, b), min(x, y)}, {"Max", money.Max(a, b), max(x, y)}, {"Cut", a.Cut(registry.Hundredths), x / 10 * 10},
		} {
			if c.got != thousandths(c.want) || c.got.Thousandths() != c.want {
				t.Errorf("%s gives %d thousandths, want %d", c.name, c.got.Thousandths(), c.want)
			}
		}
		var again struct{ Amount money.Amount }
		if text, err := json.Marshal(struct{ Amount money.Amount }{a}); err != nil || json.Unmarshal(text, &again) != nil || again.Amount != a {
			t.Errorf("%d thousandths come back from %s as %d: %v", x, text, again.Amount.Thousandths(), err)
		}
		got := [...]bool{a.Less(b), a.Greater(b), a.IsZero(), a.IsPositive(), a.IsNegative(), a.Fits(registry.Hundredths), a.IsBetween(b.Neg(), b)}
		if want := [...]bool{x < y, x > y, x == 0, x > 0, x < 0, x%10 == 0, -y <= x && x <= y}; got != want {
			t.Errorf("the comparisons give %v, want %v", got, want)
		}
	})
}

func TestTheReleasedFormIsKept(t *testing.T) {
	sum := money.Of(125).Plus(thousandths(5))
	if sum.Minor() != 7000000000000001255 || sum.FormatWithCurrency("KWD") != "1.255 KWD" {
		t.Errorf("1.250 + 0.005 is stored as %d and written as %s", sum.Minor(), sum.FormatWithCurrency("KWD"))
	}
}
