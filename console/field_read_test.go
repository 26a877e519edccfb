package console

import (
	"math"
	"math/rand/v2"
	"testing"
	"time"

	"cadastre/registry"
	"cadastre/registry/money"
	"cadastre/test/size"
)

func TestFieldsReadWhatTheConsolePrints(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	var zones []timeZone
	for _, name := range []string{"UTC", "Europe/Amsterdam", "America/Santiago", "Asia/Kathmandu"} {
		location, err := time.LoadLocation(name)
		if err != nil {
			t.Fatal(err)
		}
		zones = append(zones, timeZone{location})
	}
	for range size.Of(500, 20_000) {
		zone := zones[random.IntN(len(zones))]
		req := &request{zone: zone, typedZone: zone}
		read := func(f field) string {
			t.Helper()
			r, err := req.readEntry(f)
			if err != nil {
				t.Fatalf("%+v: %v", f, err)
			}
			return r.value
		}

		currency := []string{"EUR", "JPY", "TND"}[random.IntN(3)]
		round := int64(math.Pow10(random.IntN(7)))
		thousandths := random.Int64N(int64(math.Pow10(1+random.IntN(13)))) / round * round * int64(1-2*random.IntN(2))
		amount := money.Of(registry.FromThousandths(thousandths)).Cut(registry.UnitOf(currency))
		for _, printed := range []string{
			formatAmount(amount, currency), formatMoney(amount, currency), shortAmount(amount, currency), signedAmount(amount, currency), amount.Format(currency),
		} {
			if got := read(field{Kind: fieldAmount, Currency: currency, Value: printed}); got != amount.Format(currency) {
				t.Fatalf("%q in %s is read as %s", printed, currency, got)
			}
		}

		at := time.Unix(random.Int64N(100*365*24*60)*60+time.Date(2000, 1, 1, 0, 0, 0, 0, time.UTC).Unix(), 0)
		if got := read(field{Kind: fieldDay, Value: zone.day(at)}); got != zone.format(at, time.DateOnly) {
			t.Fatalf("%q is read as %s", zone.day(at), got)
		}
		for _, printed := range []string{zone.minute(at), zone.inField(at), formatISO(at)} {
			got, err := zone.parse("at", read(field{Kind: fieldTime, Value: printed}))
			isSameClock := printed == zone.minute(at) && zone.minute(got) == printed // a minute occurs twice when the clocks go back
			if err != nil || (!got.Equal(at) && !isSameClock) {
				t.Fatalf("%q in %s is read as %s (%v), want %s", printed, zone.name(), got, err, at)
			}
		}
	}
}
