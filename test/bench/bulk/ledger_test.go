package bulk

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"

	"google.golang.org/protobuf/encoding/protojson"

	"cadastre/fsm"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/registry/money"
	"cadastre/store"
)

const (
	// A month's charges arrive a few at a time, and the ledger is stored by entry.
	ledgerRowsPerEntry = 4
	ledgerRowsPerBatch = 2000

	billingSettings = `{"billing_settings": {"seller": {"name": "Registry", "country": "NL", "tax_number": "NL000099998B57", "registration_number": "1"},
		"tax": {"category": "S", "rate": 2100}, "terms_days": 14, "number_prefix": "INV-"}}`
	billedRegistrar = `{"registrar_create": {"id": %q, "roid": "BULK%d", "currency": %q, "tlds": [%q], "public": {"country_code": "NL"}}}`
)

func billedID(n int) registry.RegistrarID { return registry.RegistrarID(fmt.Sprintf("billed-%04d", n)) }

// FillLedger makes billing settings, registrars and their charges in the state of a node that does not
// run, and returns the month of the charges, which has then ended. These are ledger rows alone, without their domains.
func FillLedger(ctx context.Context, storeDir string, registrars, rows int) (month registry.Month, err error) {
	st, err := store.Open(storeDir)
	if err != nil {
		return 0, fmt.Errorf("fill: %w", err)
	}
	defer func() { err = errors.Join(err, st.Close()) }()
	f := &filler{store: st, machine: fsm.New(st)}
	if err = f.resume(); err == nil {
		err = f.makeBilled(registrars)
	}
	random := rand.New(rand.NewPCG(1, 2))
	for from := 0; from < rows && err == nil; from += ledgerRowsPerBatch {
		err = errors.Join(ctx.Err(), st.Update(func(tx *store.Tx) error {
			for entry := from; entry < min(rows, from+ledgerRowsPerBatch); entry += ledgerRowsPerEntry {
				f.index++
				tx.BeginEntry(f.index, f.term)
				for n := entry; n < min(rows, entry+ledgerRowsPerEntry); n++ {
					tx.PostLedger(f.charge(random, billedID(random.IntN(registrars)), n))
				}
				tx.Keep()
				tx.EndEntry()
			}
			return nil
		}))
	}
	if month = registry.MonthOf(f.now); err == nil {
		err = f.endMonth(ctx, month)
	}
	if err != nil {
		return 0, fmt.Errorf("fill %s: %w", storeDir, err)
	}
	return month, st.Flush()
}

// endMonth moves the clock, and ticks until the rows are compressed. A real registry has done that day by day.
func (f *filler) endMonth(ctx context.Context, month registry.Month) error {
	err := f.apply(operator(&fsmpb.Command{Body: &fsmpb.Command_ClockSet{ClockSet: &fsmpb.ClockSet{TimeMs: month.End().UnixMilli()}}}))
	tick := &fsmpb.Command{Actor: &fsmpb.Actor{Kind: fsmpb.ActorKind_ACTOR_KIND_SYSTEM, Id: "ticker"}, Body: &fsmpb.Command_Tick{Tick: &fsmpb.Tick{}}}
	for hasWork := true; hasWork && err == nil; {
		err = errors.Join(ctx.Err(), f.apply(tick), f.store.View(func(tx *store.ReadTx) error {
			hasWork = fsm.Rules().HasWork(tx)
			return nil
		}))
	}
	return err
}

func (f *filler) makeBilled(registrars int) error {
	texts := []string{billingSettings}
	for n := range registrars {
		texts = append(texts, fmt.Sprintf(billedRegistrar, billedID(n), n, f.tld.Policy.Currency, f.tld.Name))
	}
	var commands []*fsmpb.Command
	for _, text := range texts {
		c := &fsmpb.Command{}
		if err := protojson.Unmarshal([]byte(text), c); err != nil {
			return err
		}
		commands = append(commands, operator(c))
	}
	return f.apply(commands...)
}

// charge is of one of 45 products: three operations, five terms and three first months of service.
func (f *filler) charge(random *rand.Rand, id registry.RegistrarID, n int) store.LedgerRow {
	kinds := [...]store.LedgerKind{store.LedgerCreate, store.LedgerRenew, store.LedgerAutoRen}
	years := 1 + random.Uint32N(5)
	return store.LedgerRow{
		Kind: kinds[random.IntN(len(kinds))], From: store.RegistrarAccount(id), To: store.AccountRevenue, Amount: money.Of(703 * int64(years)), Currency: f.tld.Policy.Currency,
		Object: Name(n) + "." + string(f.tld.Name), Years: years, At: f.now, PaysFrom: f.now.AddDate(0, random.IntN(3), 0),
	}
}
